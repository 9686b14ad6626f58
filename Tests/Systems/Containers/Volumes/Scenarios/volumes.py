"""Volumes, their backups, and `aether cp`."""

import glob
import io
import json
import os
import random
import subprocess
import tarfile

from node import PATIENCE, main, read, same, scenario, until, write

SEED = int(os.environ.get("AETHER_SEED") or random.randrange(1 << 32))
BOX = {"image": "box", "pull": "never"}


def start(node, **configuration):
    """A daemon with the image `box`, whose /www comes from four layers."""
    node.sh("""mkdir -p files/bin files/etc files/www/replaced files/var files/db more
        cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
        printf 'root:x:0:0::/root:\\nweb:x:33:34::/www:\\n' >files/etc/passwd
        cd files; echo old >www/index; touch www/gone www/replaced/old; ln www/index www/same; ln -s ../www var/www
        chown 33:34 www db; chmod 750 www; chmod 700 db; cd ..; touch more/new; echo new >page
        umoci init --layout oci; umoci new --image oci:1; umoci insert --image oci:1 files /
        umoci insert --image oci:1 --whiteout /www/gone; umoci insert --image oci:1 page /www/page
        umoci insert --image oci:1 --opaque more /www/replaced""")
    node.start(**configuration)
    node.sh("aether image import --name box oci")


def cell(node, name, *mounts, wait="Running"):
    node.apply("Cell", name, wait=wait, root=BOX, mounts=list(mounts))


def run(node, script, volume="data:/data"):
    return node.sh(f"aether run --rm -i -v {volume} box sh -e", script)


def inside(node, script, name="box"):
    return node.sh(f"aether exec -i {name} -- sh -e", script)


def status(node, what):
    return node.get(what)["status"]


def data(node, name):
    return f"{node.root}/volumes/{node.get('volume ' + name)['metadata']['uid']}/live/files/data"


def left_after_purge(node):
    node.sh("aether trash purge --all; rmdir state/volumes/trash")
    return os.listdir(node.root + "/volumes")


def loops(node):
    """Other programs detach theirs at any moment."""
    files = node.result("cat /dev/null /sys/block/loop*/loop/backing_file").stdout
    return [line for line in files.splitlines() if node.folder in line]


def archive(*entries):
    """Each entry is a name, a type, and contents or the target of a link."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as tar:
        for name, kind, text in entries:
            entry = tarfile.TarInfo(name)
            entry.type = kind
            entry.size, entry.linkname = (
                (len(text), "") if kind == tarfile.REGTYPE else (0, text)
            )
            tar.addfile(entry, io.BytesIO(text.encode()))
    return buffer.getvalue()


def save(node, name, content):
    with open(f"{node.folder}/{name}", "wb") as file:
        file.write(content)


@scenario
def filled_once_from_the_image(node):
    start(node)
    mounts = [{"volume": "site", "target": "/var/www"}]
    cells = [
        {
            "kind": "Cell",
            "metadata": {"name": f"c{n}"},
            "spec": {"root": BOX, "mounts": mounts},
        }
        for n in range(4)
    ]
    node.sh("aether apply -f -", "\n---\n".join(map(json.dumps, cells)))
    until(lambda: "waiting for volume site" in status(node, "cell c0").get("message", ""))
    for command in ["exec c0 -- true", "cp c0:/www out"]:
        node.refuses(f"aether {command}", "cell c0 is not running: waiting for volume site")
    node.sh("aether volume create site --shared; aether wait cells c0 c1 c2 c3")
    same(
        inside(node, "cd /www; find . | sort | xargs", "c3"),
        ". ./index ./page ./replaced ./replaced/new ./same",
    )
    same(
        inside(
            node, "stat -c '%u:%g %a' /www; stat -c %h /www/same; rm -r /www/*", "c0"
        ),
        "33:34 750\n2",
    )
    same(status(node, "volume site")["users"], ["c0", "c1", "c2", "c3"])
    same(run(node, "ls /www", "site:/www"), "")
    # What a database wants: the image's owner and mode, and nothing in it. A later owner stays.
    node.sh("aether volume create db --size 16Mi")
    same(run(node, "stat -c '%u %a' /db; ls -A /db; chown 7 /db", "db:/db"), "33 700")
    same(run(node, "stat -c %u /db", "db:/db"), "7")
    node.sh("aether volume create plain")
    cell(
        node,
        "plain",
        {"volume": "plain", "target": "/www", "copy": False, "mode": "readOnly"},
    )
    same(
        inside(node, "ls /www; touch /www/x 2>/dev/null || echo refused", "plain"),
        "refused",
    )


@scenario
def nested_mounts_and_sub_paths(node):
    start(node)
    write(node.folder + "/secret", "of the node")
    node.sh("aether volume create data --shared")
    run(
        node,
        f"cd /data; echo file >file; ln -s {node.folder} out; ln -s {node.folder} \u0301; chown 33 .",
    )
    cell(
        node,
        "box",
        {"tmpfs": "1Mi", "target": "/a/b/c"},
        {"volume": "data", "target": "/a/b", "subPath": "new/inner"},
        {"tmpfs": "1Mi", "target": "/a"},
        {"volume": "data", "target": "/etc/file", "subPath": "file"},
    )
    same(
        inside(node, "touch /a/b/x /a/b/c/y; stat -c %u /a/b; cat /etc/file"),
        "33\nfile",
    )
    same(
        run(node, "cd /data/new; find . | sort | xargs"),
        ". ./inner ./inner/c ./inner/x",
    )
    for path in ["out", "out/secret", "\u0301"]:
        cell(
            node,
            "bad",
            {"volume": "data", "target": "/x", "subPath": path},
            wait="Failed",
        )
        assert "subPath" in status(node, "cell bad")["message"]
        node.sh("aether delete cell bad")
    for path in ["../x", "/etc", "a/../../x"]:
        spec = {"mounts": [{"volume": "data", "target": "/x", "subPath": path}]}
        node.refuses(
            "aether apply -f -",
            "subPath",
            json.dumps({"kind": "Cell", "metadata": {"name": "x"}, "spec": spec}),
        )
    # One cell swaps a directory and a link while others mount that name.
    swap = f"cd /data; mkdir d; ln -s {node.folder} l; while :; do mv -T d r; mv -T r d; mv -T l r; mv -T r l; done"
    node.sh(f"aether run -d --name swap -v data:/data box sh -c '{swap} 2>/dev/null'")
    spec = {"root": BOX, "mounts": [{"volume": "data", "target": "/x", "subPath": "r"}]}
    cells = [
        {"kind": "Cell", "metadata": {"name": f"r{n}"}, "spec": spec} for n in range(6)
    ]
    node.sh("aether apply -f -", "\n---\n".join(map(json.dumps, cells)))
    for n in range(6):
        until(
            lambda n=n: status(node, f"cell r{n}").get("phase") in ["Running", "Failed"]
        )
        assert not node.succeeds(f"aether exec r{n} -- cat /x/secret")


@scenario
def size_survives_and_grows(node):
    start(node)
    node.refuses("aether volume create tiny --size 1Mi", "16Mi")
    node.sh("aether volume create data --size 24Mi; aether volume create free")
    cell(node, "box", {"volume": "data", "target": "/data"})
    inside(node, "echo kept >/data/file")
    node.refuses(
        "aether exec box -- dd if=/dev/zero of=/data/big bs=1M count=24", "No space"
    )
    assert status(node, "volume data")["used"] > 12 << 20
    for name, spec, message in [
        ("data", {"size": "16Mi"}, "lowered"),
        ("data", {}, "removed"),
        ("free", {"size": "1Gi"}, "added"),
    ]:
        node.refuses(
            "aether apply -f -",
            message,
            json.dumps({"kind": "Volume", "metadata": {"name": name}, "spec": spec}),
        )
    # A cell that has a parent directory sees nothing of it.
    cell(node, "parent", {"source": node.folder, "target": "/node"})
    same(inside(node, "ls /node/state", "parent"), "")
    node.kill()
    node.start()
    until(lambda: status(node, "volume data").get("users") == ["box"])
    node.apply("Volume", "data", wait=None, size="64Mi")
    until(
        lambda: (
            (found := status(node, "volume data"))["size"] == 64 << 20
            or found["phase"] == "Degraded"
        )
    )
    # Without CAP_SYS_RESOURCE it grows when its cell is created anew.
    cell(node, "box", {"volume": "data", "target": "/other"})
    inside(
        node, "dd if=/dev/zero of=/other/big bs=1M count=32 2>/dev/null; rm /other/big"
    )
    node.sh("aether wait volume data --for phase=Ready")
    same(len(loops(node)), 1)
    # As at a reboot.
    node.kill()
    node.sh(f"aetherd end-work --root {node.root}")
    until(lambda: not loops(node))
    node.start()
    until(lambda: node.result("aether exec box -- cat /other/file").stdout == "kept\n")
    node.refuses("aether delete volume data --timeout 100ms", "waiting up to 100ms until volume data is no longer used by cell box")
    until(lambda: status(node, "volume data").get("message") == "used by cell box")
    node.kill()
    node.start()
    node.refuses("aether run --rm -v data:/x box true", "used by cell box")
    same(inside(node, "cat /other/file"), "kept")
    node.sh("aether delete cell box; aether wait volume data --for deleted")
    until(lambda: not loops(node))
    same(len(left_after_purge(node)), 1)


@scenario
def volumes_of_replicas_grow(node):
    node.start()
    container = {
        "name": "main",
        "command": ["/bin/sleep", "9999"],
        "stop": {"signal": "SIGKILL"},
        "mounts": [{"volume": "data", "target": "/srv"}],
    }

    def pod(replicas, **size):
        spec = {"replicas": replicas, "replicaVolumes": [{"name": "data"} | size], "containers": [container]}
        return json.dumps({"kind": "Pod", "metadata": {"name": "db"}, "spec": spec | {"rollout": {"minReady": "0s"}}})

    def sizes():
        return [node.get(f"volume db-data-{number}")["spec"]["size"] for number in [1, 2]]

    node.sh("aether apply --wait -f -", pod(2, size="16Mi"))
    node.sh("aether apply --wait -f -", pod(1, size="32Mi"))
    same(sizes(), ["32Mi", "16Mi"])
    node.sh("aether apply --wait -f -", pod(2, size="32Mi"))
    same(sizes(), ["32Mi", "32Mi"])
    node.refuses("aether apply -f -", "db-data-1, whose spec.size cannot be lowered", pod(2, size="24Mi"))
    node.refuses("aether apply -f -", "db-data-1, whose spec.size cannot be removed", pod(2))


@scenario
def data_is_not_deleted_by_surprise(node):
    start(node)
    write(node.folder + "/a.yaml", "kind: Volume\nmetadata: {name: data}\nspec: {}")
    write(node.folder + "/b.yaml", "kind: Cell\nmetadata: {name: other}\nspec: {}")
    node.sh("aether apply -f a.yaml --set app --wait")
    run(node, "head -c 100000 /dev/zero >/data/file")
    until(lambda: status(node, "volume data").get("used", 0) > 100000)
    assert (
        "holds data" in node.result("aether apply -f b.yaml --set app --prune").stderr
    )
    assert "--with-data" in node.sh("aether delete -f a.yaml")
    path = data(node, "data")
    # Neither by a daemon whose store is lost.
    node.kill()
    node.sh("mv state/store store")
    node.start(options="--new-store")
    node.sh("aether volume create data; aether delete volume data")
    node.kill()
    node.sh("rm -r state/store; mv store state/store")
    node.start()
    same(os.listdir(path), ["file"])
    run(
        node,
        "cd /data; mkdir -p $(yes d/ | head -1500 | tr -d '\\n'); mv d e; mv e $(mktemp -dp .)",
    )
    # Nested too deeply for a backup, but not for a deletion.
    os.makedirs(path + "/d" * 520)
    node.refuses("aether volume backup data deep.tar", "incomplete")
    until(lambda: "512 parts" in read(node.folder + "/log"))
    same(glob.glob(node.folder + "/deep*"), [])
    node.sh("aether delete -f a.yaml --with-data")
    same(left_after_purge(node), [])


@scenario
def backup_and_restore(node):
    start(node)
    node.sh("aether volume create data; aether volume create copy --size 32Mi")
    run(
        node,
        """cd /data; mkdir -m 2750 dir; head -c 3000000 /dev/urandom >dir/random; ln dir/random hard; mkfifo pipe
        ln -s /etc/passwd link; truncate -s 1G sparse; echo end >>sparse; touch "$(printf 'not\\377utf8')"
        chown -hR 33:34 . ; chmod 4711 hard; chmod 700 .""",
    )
    os.setxattr(data(node, "data") + "/hard", "user.note", b"kept")
    listing = "cd /data; find . | sort | xargs stat -c '%N %F %a %u:%g %h %Y' | od -c; md5sum hard; tail -c 4 sparse"
    expected = run(node, listing)
    node.sh(
        "aether volume backup data b.tar.zst; zstd -qd b.tar.zst; aether volume restore copy b.tar.zst"
    )
    same(run(node, listing, "copy:/data"), expected)
    same(os.getxattr(data(node, "copy") + "/dir/random", "user.note"), b"kept")
    same(
        node.sh("stat -c %a b.tar.zst; aether volume backup data - | cmp - b.tar"),
        "600",
    )
    node.sh(
        "head -c 2000000 b.tar >cut; head -c -1024 b.tar >unended; head -c -2 b.tar.zst >cut.zst; touch empty"
    )
    node.sh("head -c 40000000 /dev/zero >big; tar cf big.tar big; mkdir outside")
    save(node, "dots", archive(("../x", tarfile.REGTYPE, "x")))
    save(
        node,
        "link",
        archive(
            ("l", tarfile.SYMTYPE, node.folder + "/outside"),
            ("l/x", tarfile.REGTYPE, "x"),
        ),
    )
    save(
        node,
        "hard",
        archive(("l", tarfile.SYMTYPE, node.folder), ("h", tarfile.LNKTYPE, "l/page")),
    )
    for name in ["cut", "unended", "empty", "page", "big.tar", "dots", "link", "hard"]:
        node.refuses(f"aether volume restore copy {name}", "is unchanged")
    node.refuses("aether volume restore copy cut.zst", "ends early")
    # The client has given up before the daemon has.
    until(lambda: "is unchanged" in node.result("aether volume restore copy empty").stderr)
    same(os.listdir(node.folder + "/outside"), [])
    # The daemon is killed in the middle of one.
    staged = data(node, "copy").replace("/live/", "/new/")
    until(lambda: not os.path.exists(staged))
    client = node.spawn(
        "aether volume restore copy - 2>/dev/null", stdin=subprocess.PIPE
    )
    with open(node.folder + "/b.tar", "rb") as file:
        client.stdin.buffer.write(file.read(2000000))
    client.stdin.flush()
    until(lambda: glob.glob(staged + "/dir/*"))
    node.kill()
    node.start()
    until(lambda: not os.path.exists(staged) and "users" in status(node, "volume copy"))
    same(run(node, listing, "copy:/data"), expected)
    until(lambda: len(loops(node)) == 1)
    cell(node, "box", {"volume": "data", "target": "/data"})
    node.refuses("aether volume restore data b.tar", "used by cell box")
    # Its cells are paused for as long as the client reads, also if it never finishes.
    inside(node, "head -c 30000000 /dev/zero >/data/large")
    client = node.spawn("aether volume backup data - --pause", stdout=subprocess.PIPE)
    client.stdout.buffer.read(1)
    same(status(node, "cell box")["phase"], "Paused")
    node.refuses("aether volume backup data other.tar", "is running")
    client.kill()
    node.sh("aether wait cell box --for phase=Running; test ! -e other.tar")


@scenario
def copies_as_docker_does(node):
    start(node)
    node.sh("aether volume create data --shared")
    cell(
        node,
        "box",
        {"volume": "data", "target": "/data"},
        {"volume": "data", "target": "/ro", "mode": "readOnly"},
    )
    long = "n" * 150
    node.sh(f"""mkdir -p src/sub. out; echo a >src/a; echo b >src/sub./{long}; ln src/a src/hard; ln -s a src/link
        truncate -s 5M src/holes; echo end >>src/holes; chmod 640 src/a; chown 33:34 src/a; touch -d @1000000000 src/a""")
    listing = "find . ! -type d | sort | xargs stat -c '%n %F %a %h %s %Y'; cat holes | md5sum"
    node.sh("aether cp src box:/data/; aether cp box:/data/src out")
    same(inside(node, "cd /data/src;" + listing), node.sh("cd src;" + listing))
    same(node.sh("cd out/src;" + listing), node.sh("cd src;" + listing))
    # Both directions give the same tree.
    node.sh("mkdir -p t/{in,contents,dot}; echo old >t/old; aether cp t box:/data")
    for source, target in [
        ("src/a", "new"), ("src/a", "old"), ("src/a", "in/"), ("src", "renamed"), ("src/", "slash/"),
        ("src/.", "contents"), ("src/.", "made"), ("src/sub.", "dot"), ("src/link", "l"),
    ]:  # fmt: skip
        node.sh(
            f"aether cp {source} box:/data/t/{target}; aether cp box:/data/{source} t/{target}"
        )
    node.sh(
        "aether cp -L src/link box:/data/t/in; aether cp -L box:/data/src/link t/in"
    )
    listing = "find . -maxdepth 2 | sort | xargs stat -c '%n %F' | grep -v 'holes\\|hard'; cat old in/link"
    found = node.sh("cd t;" + listing)
    same(inside(node, "cd /data/t;" + listing), found)
    for line in [
        "new reg",
        "in/a reg",
        "in/link reg",
        "renamed/a",
        "slash/a",
        "contents/a",
        "made/a",
        "dot/sub.",
        "l sym",
    ]:
        assert "./" + line in found, line
    for source, target in [
        ("src/a", "missing/"),
        ("src", "old"),
        ("src/a", "no/parent"),
        ("none", "x"),
    ]:
        assert not node.succeeds(f"aether cp {source} box:/data/t/{target}")
        assert not node.succeeds(f"aether cp box:/data/{source} t/{target}")
    same(
        (node.sh("cd t;" + listing), inside(node, "cd /data/t;" + listing)),
        (found, found),
    )
    node.sh(
        "aether cp -a src/a box:/data/owned; aether cp -u web src/a box:/db; aether cp -a box:/data/owned owned"
    )
    same(
        inside(node, "stat -c %u:%g /data/src/a /data/owned /db/a"), "0:0\n33:34\n33:34"
    )
    same(node.sh("stat -c %u:%g out/src/a owned"), "0:0\n33:34")
    same(
        node.sh(
            "tar cz src/a page | aether cp - box:/db; aether cp box:/db/src - | tar t | xargs"
        ),
        "src src/a",
    )
    node.refuses("tar c src | aether cp - box:/missing", "No such file")
    node.refuses("aether cp page box:/ro/", "Read-only")
    node.refuses("aether cp -u web page box:/etc/", "Permission denied")
    node.refuses("aether cp page nobody:/", "nobody")
    inside(node, "ln -s /data/nowhere /data/dangling")
    node.refuses("aether cp page box:/data/dangling/", "No such file")
    mounts = [{"volume": "data", "target": "/data"}]
    containers = [
        {"name": name, "command": ["sleep", "1000"], "mounts": mounts, **BOX}
        for name in ["api", "log"]
    ]
    node.apply("Pod", "shop", wait=None, containers=containers)
    same(
        node.sh(
            "aether wait pod shop >&2; aether cp page shop/api:/data/; aether cp shop/log:/data/page - | tar xO"
        ),
        "new",
    )
    node.refuses("aether cp page other", "NAME:PATH")
    # An image without any program.
    node.sh("aether image import --name bare more")
    node.apply("Cell", "bare", root={"image": "bare", "pull": "never"})
    same(node.sh("aether cp page bare:/; aether cp bare:page - | tar xO"), "new")


@scenario
def copies_give_no_more_than_exec(node):
    start(node)
    node.sh("mkdir -m 777 outside; mkdir out; echo secret >private; chmod 600 private")
    cell(node, "box")
    inside(
        node,
        f"ln -s {node.folder}/outside /link; ln -s {node.folder}/private /file; ln -s /etc /db/sub",
    )
    node.refuses("aether cp page box:/link/", "No such file")
    node.refuses("aether cp -L box:/file got", "No such file")
    node.refuses("tar c --transform s,^,sub/, page | aether cp - box:/db", "leads out")
    for path in [
        "/proc/1/environ",
        "/proc/sys/kernel/hostname",
        "/sys/kernel",
        "/dev/zero",
        "/proc/1/root/etc",
    ]:
        assert not node.succeeds(f"aether cp box:{path} got")
    node.refuses("aether cp page box:/proc/sys/kernel/hostname", "/proc and /sys")
    node.sh(
        "aether cp box:/ - | tar t >names; grep -q bin/busybox names; ! grep 'proc/.' names"
    )
    node.apply("Cell", "host", mounts=[{"source": node.folder, "target": "/mnt"}])
    same(node.sh("aether cp host:/mnt/page - | tar xO"), "new")
    node.refuses("aether cp host:/mnt/private got", "Permission denied")
    node.refuses("aether cp host:/etc got", "Permission denied")
    node.refuses("aether cp page host:/etc/", "Read-only")
    # A cell that has its own /proc decides what the client gets.
    node.sh("mkdir -p fake/self/fd")
    write(node.folder + "/fake/self/fd/0", "#!/bin/sh\ncat /answers/$2")
    node.sh("chmod +x fake/self/fd/0; mkdir answers")
    outside = node.folder + "/outside"
    answers = {
        "a": [("a", tarfile.REGTYPE, "x"), ("neighbour", tarfile.REGTYPE, "x")],
        "b": [("b/../../outside/x", tarfile.REGTYPE, "x")],
        "c": [("c", tarfile.SYMTYPE, outside), ("c/x", tarfile.REGTYPE, "x")],
        "d": [("d", tarfile.LNKTYPE, "../private")],
        "e": [
            ("e", tarfile.SYMTYPE, outside),
            ("e", tarfile.DIRTYPE, ""),
            ("e/x", tarfile.REGTYPE, "x"),
        ],
    }
    for name, entries in answers.items():
        save(node, "answers/" + name, archive(*entries))
    cell(
        node,
        "liar",
        *[
            {"source": f"{node.folder}/{a}", "target": b}
            for a, b in [("fake", "/proc"), ("answers", "/answers")]
        ],
    )
    for name in answers:
        assert not node.succeeds(f"aether cp liar:{name} out")
    same(
        (sorted(os.listdir(node.folder + "/out")), os.listdir(outside)),
        (["a", "c", "e"], []),
    )
    assert not os.path.exists(node.folder + "/got")


@scenario
def damaged_archives(node):
    """The reader in aether-init ends with an error number or succeeds, and stays in its directory."""
    print("AETHER_SEED", SEED)
    chance = random.Random(SEED)
    node.sh(f"""mkdir -p s/d jail/in; echo a >s/d/{"n" * 120}; ln s/d/n* s/h; ln -s .. s/l; truncate -s 1M s/holes; echo >>s/holes
        tar cSf pax --format=pax -b 1 s; tar cf gnu --format=gnu -b 1 --exclude holes s""")
    for _ in range(300):
        with open(f"{node.folder}/{chance.choice(['pax', 'gnu'])}", "rb") as file:
            content = bytearray(file.read())
        used = [at for at, byte in enumerate(content) if byte]
        for at in chance.sample(used, chance.randint(1, 6)):
            content[at] = chance.choice(
                [0, 255, chance.choice(b"./ \n=0123456789xLK"), chance.randrange(256)]
            )
        for at in range(0, len(content), 512):
            if content[at + 257 : at + 262] == b"ustar":
                content[at + 148 : at + 156] = b"%06o\0 " % (
                    sum(content[at : at + 148] + content[at + 156 : at + 512]) + 256
                )
        words = [os.environ["AETHER_INIT"], "put", node.folder + "/jail/in", "-", ""]
        result = subprocess.run(
            words, input=content, capture_output=True, timeout=PATIENCE, check=False
        )
        assert result.returncode == 0 or (result.returncode > 0 and result.stderr), (
            result
        )
        same(os.listdir(node.folder + "/jail"), ["in"])


@scenario
def owners_rules_and_quotas(node):
    start(
        node,
        quotas={"users": {"ada": {"volumes": "40Mi"}}},
        policy={"access": [{"users": ["ada"], "names": ["ada-*"]}]},
    )
    run(node, "echo mine >/data/file")
    cell(node, "box")
    node.sh(
        "aether user add ada; aether user add bob; aether user add eve --role viewer"
    )

    def client(user):
        token = node.sh(f"aether user token {user}")
        return f"AETHER_TOKEN={token} aether --server https://127.0.0.1:{node.port} --ca state/pki/bundle.pem"

    ada, bob, eve = map(client, ["ada", "bob", "eve"])
    node.refuses(f"{ada} volume create ada-0", "spec.size")
    node.sh(f"{ada} volume create ada-1 --size 32Mi")
    node.refuses(f"{ada} volume create ada-2 --size 16Mi", "quotas.volumes")
    node.sh(f"{ada} run --rm --name ada-run -v ada-1:/tmp -- touch /tmp/x")
    spec = {"mounts": [{"volume": "data", "target": "/tmp"}]}
    node.refuses(
        f"{ada} apply -f -",
        "policy.access",
        json.dumps({"kind": "Cell", "metadata": {"name": "ada-c"}, "spec": spec}),
    )
    same(node.sh(f"{bob} run --rm -v data:/tmp -- ls /tmp"), "")
    owner = node.get("volume data")["metadata"]["owner"]
    node.sh("aether volume backup data b.tar")
    for command in [
        "volume backup data x.tar",
        "volume restore data b.tar",
        "cp box:/www x",
        "cp page box:/",
    ]:
        for other in [bob, eve]:
            assert not node.succeeds(f"{other} --owner {owner} {command}")
    node.sh("aether --owner eve volume create data")
    node.refuses(f"{eve} volume backup data x.tar", "exec")
    same(read(data(node, "data") + "/file"), "mine")


@scenario
def without_root(node):
    node.sh("chown nobody .; chmod 666 log; echo page >page")
    node.start(prefix="setpriv --reuid nobody --regid nogroup --clear-groups")
    node.refuses("aether volume create sized --size 16Mi", "runs as root")
    node.sh(
        "aether run --name box -v data:/tmp/data -- sh -c 'mkdir /tmp/data/d; touch /tmp/data/d/f; chmod 555 /tmp/data/d'"
    )
    same(
        node.sh(
            "aether cp page box:/tmp/data; aether cp box:/tmp/data/page - | tar xO"
        ),
        "page",
    )
    node.sh(
        "aether delete cell box; aether volume backup data b.tar; aether volume restore data b.tar"
    )
    same(node.sh("aether volume backup data - | tar t | xargs"), "./ d/ d/f page")
    node.sh("aether delete volume data")
    same(left_after_purge(node), [])


if __name__ == "__main__":
    main()
