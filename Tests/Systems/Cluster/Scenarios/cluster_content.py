"""Secrets, images and artifacts on the nodes of a cluster, and data that moves with its resource."""

import base64
import glob
import json
import os
import random
import signal
import time

import wasmtime
from cluster import Cluster, clustered
from node import free_port, main, read, same, scenario, until, write

SEED = int(os.environ.get("AETHER_SEED") or random.randrange(1 << 32))
BOX = {"image": "box", "pull": "never"}
COUNTER = """config: {name: counter}
automata:
  states: {counting: {}}
  transitions:
    add: {from: counting, to: counting, type: event, event: amount, body: "sum = sum + amount"}
variables:
  amount: {type: int, direction: input}
  sum: {type: int, direction: output, safe: 0}
"""
# Appends a byte to the file "starts" each time it starts.
STARTS = """(module
  (import "env" "storage_open" (func $open (param i32 i32) (result i32)))
  (import "env" "storage_write" (func $write (param i32 i32 i32) (result i32)))
  (import "env" "delay" (func $delay (param i32) (result i32)))
  (memory (export "memory") 1) (data (i32.const 16) "starts\\00")
  (func (export "main") (result i32)
    (drop (call $write (call $open (i32.const 16) (i32.const 2)) (i32.const 16) (i32.const 1)))
    (loop $ever (drop (call $delay (i32.const 50000))) (br $ever))
    (i32.const 0)))"""
UNSIGNED = {"apps": {"allowUnsigned": True}}


def build(member, page):
    """The image `box`, whose upper layers hide a file and the contents of a folder."""
    member.sh(f"""rm -rf files more oci; mkdir -p files/bin files/etc files/www/old more
        cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin; echo root:x:0:0::/:/bin/sh >files/etc/passwd
        touch files/gone files/www/old/file more/new; chown 33:34 files/www; echo {page} >page
        find files more -exec touch -h -d @1 {{}} +
        umoci init --layout oci; umoci new --image oci:1; umoci insert --image oci:1 files /
        umoci insert --image oci:1 --whiteout /gone; umoci insert --image oci:1 --opaque more /www/old
        umoci insert --image oci:1 page /www/page""")


def load(member, page):
    build(member, page)
    member.sh("aether image import --name box oci")


def document(kind, name, node=None, **spec):
    placement = {"placement": {"node": node}} if node else {}
    return {"kind": kind, "metadata": {"name": name} | placement, "spec": spec}


def declare(member, documents):
    member.sh("aether apply -f -", json.dumps(documents))


def inside(member, cell, script):
    return member.sh(f"aether exec -i {cell} -- sh -e", script)


def arrived(cluster, what, node, phase="Running"):
    def is_there():
        result = cluster[node].result(f"aether get {what} -o json")
        found = (
            json.loads(result.stdout) if result.returncode == 0 else {"metadata": {}}
        )
        return (
            found["metadata"].get("labels", {}).get("aether/node") == node
            and found["status"].get("phase") == phase
        )

    try:
        until(is_there)
    except TimeoutError:
        raise TimeoutError(cluster.leader.sh(f"aether describe {what}")) from None
    return cluster[node]


def data_of(member):
    folders = [
        "volumes",
        "automata/snapshots",
        "automata/traces",
        "agents/agents",
        "agents/cells",
        "apps/owners/*/apps/apps",
    ]
    paths = [
        path
        for folder in folders + ["*/arriving"]
        for path in glob.glob(f"{member.root}/{folder}/*")
    ]
    return [path for path in paths if not path.endswith("/arriving")]


def total(member, name):
    return json.loads(member.sh(f"aether automaton state {name} -o json"))["outputs"][
        "sum"
    ]


def add(member, name, amount):
    before = total(member, name)
    member.sh(f"aether automaton set {name} amount={amount}")
    until(lambda: total(member, name) == before + amount)


@scenario
def secrets_and_images_reach_their_node(_):
    host = f"127.0.0.1:{free_port()}"
    with Cluster() as cluster:
        leader = cluster.control_plane()
        worker = cluster.worker(
            "w1", relayed=True, images={"registries": {host: {"plainHTTP": True}}}
        )
        load(leader, "first")
        leader.sh(
            "aether image import --name unused oci; aether secret create other a=b"
        )
        leader.sh("aether secret create db password=-", "hunter2-value")
        mounts = [{"secret": "db", "target": "/run/db"}]
        declare(
            leader,
            [document("Cell", name, "w1", root=BOX, mounts=mounts) for name in "abc"],
        )
        leader.apply(
            "Process",
            "a/main",
            args=["sleep", "999"],
            environment={"P": {"secret": "db", "key": "password"}},
        )
        script = "cat /run/db/password; echo; cat /www/page; ls /www/old; stat -c %u:%g /www; test ! -e /gone"
        same(
            inside(arrived(cluster, "cell c", "w1"), "c", script),
            "hunter2-value\nfirst\nnew\n33:34",
        )
        same(
            [
                each["names"]
                for each in json.loads(worker.sh("aether image list -o json"))["items"]
            ],
            [["box:latest"]],
        )
        same(worker.sh("aether get secrets -o name"), "secret db")
        assert worker.get("secret db")["spec"] != leader.get("secret db")["spec"]

        # Neither new keys nor a new link are a change.
        before = (
            worker.get("process a/main")["status"]["pid"],
            worker.get("secret db")["spec"],
        )
        worker.relay.cut()
        leader.sh("aether secret rotate")
        worker.relay.heal()
        generation = leader.get("secret db")["metadata"]["generation"]
        until(lambda: worker.get("secret db")["metadata"]["generation"] == generation)
        same(
            (
                worker.get("process a/main")["status"]["pid"],
                worker.get("secret db")["spec"],
            ),
            before,
        )

        # As in moby/moby#36401.
        load(leader, "second")
        leader.apply("Cell", "d", placement={"node": "w1"}, root=BOX)
        same(
            [inside(worker, name, "cat /www/page") for name in "ad"],
            ["first", "second"],
        )

        # As in moby/moby#36045: the node has joined before there was a login, and gets it when it pulls.
        leader.sh(
            """perl -e 'print "ada:", crypt("sesame", q($2b$04$abcdefghijklmnopqrstuu)), "\\n"' >users"""
        )
        storage, auth = (
            {"filesystem": {"rootdirectory": "blobs"}},
            {"htpasswd": {"realm": "test", "path": "users"}},
        )
        write(
            leader.folder + "/registry.yml",
            json.dumps(
                {
                    "version": 0.1,
                    "storage": storage,
                    "http": {"addr": host},
                    "auth": auth,
                }
            ),
        )
        leader.spawn("docker-registry serve registry.yml >/dev/null 2>&1")
        until(
            lambda: leader.succeeds(
                f"skopeo copy --dest-tls-verify=false --dest-creds ada:sesame oci:oci:1 docker://{host}/far:1"
            )
        )
        leader.sh(
            f"aether secret create login --registry {host} --username ada", "sesame"
        )
        leader.apply(
            "Cell", "e", placement={"node": "w1"}, root={"image": f"{host}/far:1"}
        )
        assert "far" not in leader.sh("aether image list")
        worker.holds_nowhere("hunter2-value", "sesame")

        # Another owner's work does not get the image.
        leader.sh("aether user add ada")
        ada = f"AETHER_TOKEN={leader.sh('aether user token ada')} aether"
        leader.sh(
            f"{ada} apply -f -", json.dumps(document("Cell", "a", "w1", root=BOX))
        )
        until(lambda: "there is no image box" in leader.sh(f"{ada} get cell a -o json"))


@scenario
def a_worker_gets_the_image_of_the_revision(_):
    with Cluster() as cluster:
        leader = cluster.control_plane()
        cluster.worker("w1")
        load(leader, "first")
        container = BOX | {"name": "main", "command": ["sleep", "999"]}
        # There is no such node, so the worker has never seen the first image.
        leader.apply("Pod", "web", None, {"node": "w2"}, containers=[container])
        until(lambda: leader.succeeds("aether get cell web/v1-1/main"))
        load(leader, "second")
        leader.sh("aether image prune")
        leader.sh("EDITOR='sed -i s/w2/w1/' aether edit pod/web; aether scale pod/web 2")
        worker = arrived(cluster, "cell web/v1-2/main", "w1")
        same(inside(worker, "web/v1-2/main", "cat /www/page"), "first")
        # Only an apply takes the tag's new image.
        leader.apply("Pod", "web", None, {"node": "w1"}, containers=[container], replicas=2)
        arrived(cluster, "cell web/v2-2/main", "w1")
        same(inside(worker, "web/v2-2/main", "cat /www/page"), "second")


FILL = """cd /data; mkdir -m 2750 folder; echo text >folder/file; chown -R 33:34 folder; ln folder/file same; ln -s /etc link
    mkfifo fifo; cp /bin/busybox program; chmod 4711 program; truncate -s 1G sparse; echo end >>sparse
    head -c 3000000 /dev/urandom >/sized/random; chmod 700 /sized"""
LIST = """cd /data; stat -c '%N %a %u:%g %h %Y' folder/file same link fifo program; stat -c '%a %u' folder /sized
    tail -c 4 sparse; du -k sparse; md5sum /sized/random; df /sized | tail -1 | tr -s ' ' | cut -d ' ' -f 2"""


@clustered(workers=2)
def volumes_move_with_their_cell(cluster):
    """As in hashicorp/nomad#2053 and #2685, with owners, modes and links."""
    leader = cluster.leader
    load(leader, "first")
    mounts = [
        {"volume": "data", "target": "/data"},
        {"volume": "sized", "target": "/sized"},
    ]
    program = "trap 'echo stopped >>/data/log; exit' TERM; echo started >>/data/log; while :; do sleep 0.05; done"
    volumes = [document("Volume", "data"), document("Volume", "sized", size="16Mi")]
    processes = [
        document(
            "Process",
            "db/main",
            args=["sh", "-c", program],
            restart={"policy": "never"},
        ),
        document(
            "Process",
            "db/once",
            args=["sh", "-c", "echo once >>/data/once"],
            restart={"policy": "never"},
        ),
    ]
    declare(
        leader,
        volumes + [document("Cell", "db", "w1", root=BOX, mounts=mounts)] + processes,
    )
    arrived(cluster, "process db/once", "w1", "Completed")
    inside(cluster["w1"], "db", FILL)
    file = (
        f"volumes/{leader.get('volume data')['metadata']['uid']}/live/files/data/same"
    )
    os.setxattr(f"{cluster['w1'].root}/{file}", "user.note", b"kept")
    listing, log = inside(cluster["w1"], "db", LIST), "started"
    for node in ["w2", "c1", "w1"]:
        declare(leader, [document("Cell", "db", node, root=BOX, mounts=mounts)])
        member, log = (
            arrived(cluster, "process db/main", node),
            log + "\nstopped\nstarted",
        )
        until(
            lambda member=member, log=log: (
                inside(member, "db", "cat /data/once /data/log") == "once\n" + log
            )
        )
        same(inside(member, "db", LIST), listing)
        same(os.getxattr(f"{member.root}/{file}", "user.note"), b"kept")
    same(leader.get("process db/main")["status"]["restarts"], 0)
    until(lambda: not data_of(leader) + data_of(cluster["w2"]))


@clustered(workers=2)
def a_restore_deletes_no_data(cluster):
    leader = cluster.leader

    def counter(name, node):
        declare(leader, [document("Automaton", name, node, source=COUNTER)])
        arrived(cluster, f"automaton {name}", node)

    def restore():
        leader.kill()
        leader.sh(f"rm -r {leader.root}/store; aetherd restore backup --root {leader.root}")
        leader.start()
        until(lambda: cluster.status("w2").get("phase") == "Cordoned")
        assert "aether node recover" in cluster.status("w2")["message"]

    for name in ["stays", "moves", "climbs", "again"]:
        counter(name, "w1")
    leader.sh(f"aetherd backup backup --root {leader.root}; aether delete automaton again")
    for name, node in {"moves": "w2", "climbs": "c1", "again": "w2", "new": "w2"}.items():
        counter(name, node)
    names = ["stays", "moves", "climbs", "again", "new"]
    for number, name in enumerate(names):
        add(leader, name, number + 1)
    declare(leader, [document("Volume", "files", "w2")])
    arrived(cluster, "volume files", "w2", "Ready")
    leader.sh("mkdir own; echo kept >own/file; tar -cf own.tar -C own .; aether volume restore files own.tar")
    until(lambda: not os.path.getsize(leader.root + "/moves.json") > 2)
    # It writes the snapshots of its automata.
    leader.daemon.terminate()
    leader.daemon.wait()
    restore()
    until(lambda: cluster.status("w1").get("phase") == "Cordoned")
    cluster["w2"].refuses("aether node recover", "is not a control plane")
    listed = [line.split()[2:] for line in leader.sh("aether node recover --dry-run").splitlines()[1:-1]]
    changes = {"files": "created", "again": "replaced", "moves": "moved", "new": "created"}
    same(listed, [[name, "w2", change, "yes", "-"] for name, change in changes.items()])
    declare(leader, [document("Volume", "files", "c1")])
    arrived(cluster, "volume files", "c1", "Ready")
    leader.refuses("aether node recover", "is on the nodes w2 and c1")
    leader.refuses("aether node recover --prefer w3", "names of nodes")
    assert leader.sh("aether node recover --prefer w2").endswith("w1, w2: 4 of 4 kept")
    # The backup's placement takes two of them back, with their data.
    for name, node in zip(names, ["w1", "w1", "w1", "w2", "w2"], strict=True):
        until(lambda name=name, node=node: cluster.node_of(f"automaton {name}") == node)
        arrived(cluster, f"automaton {name}", node)
    same([total(leader, name) for name in names], [1, 2, 3, 4, 5])
    same(leader.sh("aether volume backup files - | zstd -dcf | tar -xO --wildcards '*file'"), "kept")
    same(leader.sh("aether node recover"), "no connected worker waits for recovery")
    restore()
    leader.sh("aether node recover --discard")
    until(lambda: not data_of(cluster["w2"]))


@clustered(workers=0)
def deleting_makes_room_on_a_worker(cluster):
    leader, worker = cluster.leader, cluster.machine("w1")
    worker.sh(f"mkdir {worker.root}; mount -t tmpfs -o size=400m,mode=0711 tmpfs {worker.root}")
    try:
        worker.start()
        worker.sh("aether node join - --name w1", leader.sh("aether node token"))
        declare(leader, [document("Volume", "big", "w1")])
        arrived(cluster, "volume big", "w1", "Ready")
        (folder,) = data_of(worker)
        # A node that has reported its full disk gets no new work, so this is placed first and arrives afterwards.
        worker.daemon.send_signal(signal.SIGSTOP)
        declare(leader, [document("Volume", "next", "w1")])
        until(lambda: cluster.node_of("volume next") == "w1")
        worker.refuses(f"cat /dev/zero >{folder}/filler", "No space")
        worker.daemon.send_signal(signal.SIGCONT)
        # In its next session the store tries to compact, and fails every second.
        until(lambda: worker.log().count("cannot store a resource") >= 2)
        time.sleep(8)
        same(worker.daemon.poll(), None)
        assert "cannot save this node's cluster membership" not in worker.log()
        leader.sh("aether delete volume big --purge")
        assert not os.path.exists(folder)
    finally:
        worker.kill()
        worker.result(f"aetherd end-work --root {worker.root}; umount --lazy {worker.root}")


def starts(member):
    return "".join(
        map(
            read, glob.glob(member.root + "/apps/owners/*/apps/apps/starts/data/starts")
        )
    )


@scenario
def a_worker_that_boots_starts_only_the_apps_that_are_still_its_own(_):
    with Cluster() as cluster:
        leader = cluster.control_plane(**UNSIGNED)
        worker = cluster.worker("w1", **UNSIGNED)
        leader.sh("aether node cordon c1")
        source = {"data": base64.b64encode(wasmtime.wat2wasm(STARTS)).decode()}
        placements = {"moves": {"onNodeLoss": "move", "moveAfter": "1s"}, "stays": {"onNodeLoss": "wait"}}
        for name, placement in placements.items():
            leader.apply("App", name, placement=placement, source=source, capabilities=["storage.write"], autostart=True)
            pattern = f"{worker.root}/apps/owners/*/apps/apps/{name}/data/starts"
            [counter] = until(lambda pattern=pattern: glob.glob(pattern))
            # The link keeps the count after the worker has deleted the app's data.
            os.link(counter, f"{worker.folder}/{name}")
        leader.sh("aether node uncordon c1")

        def start_counts():
            return [len(read(f"{worker.folder}/{name}")) for name in placements]

        until(lambda: start_counts() == [1, 1])
        worker.kill()
        arrived(cluster, "app moves", "c1")
        worker.start()
        until(lambda: start_counts()[1] == 2)
        until(lambda: worker.sh("aether get apps -o name") == "app stays")
        same(start_counts(), [1, 2])

        # Without a leader, it starts what it has.
        leader.kill()
        worker.restart()
        until(lambda: start_counts() == [1, 3])


@scenario
def a_drain_takes_automata_apps_and_agents(_):
    with Cluster() as cluster:
        leader = cluster.control_plane(**UNSIGNED)
        old = cluster.worker("w1", **UNSIGNED)
        leader.sh("aether node cordon c1")
        load(leader, "first")
        with open(leader.folder + "/starts.wasm", "wb") as file:
            file.write(wasmtime.wat2wasm(STARTS))
        leader.sh("aether app install starts.wasm --name starts")
        source = leader.get("app starts")["spec"]["source"]
        assert "artifact" in source
        leader.apply(
            "App",
            "starts",
            source=source,
            capabilities=["storage.write"],
            autostart=True,
        )
        idle = {"data": base64.b64encode(wasmtime.wat2wasm(STARTS)).decode()}
        leader.apply("App", "idle", source=idle, autostart=True)
        old.sh("aether app restart starts; aether app stop idle")
        count = int(os.environ.get("AETHER_AUTOMATA") or 20)
        reader = document(
            "Automaton",
            "reader",
            source=COUNTER,
            connections=[{"from": "a0/sum", "to": "amount"}],
        )
        declare(
            leader,
            [document("Automaton", f"a{n}", source=COUNTER) for n in range(count)]
            + [reader],
        )
        leader.apply("Agent", "scout", image="box", isolation="cell")
        old.sh(
            "aether agent exec scout -- sh -c 'echo early >note; rm /www/page; rm -r /www/old; mkdir /www/old'"
        )
        old.sh(
            "aether agent checkpoint scout early; aether agent exec scout -- sh -c 'echo late >note'"
        )
        old.sh("aether agent chat scout -m 'remember this'")
        load(leader, "second")
        arrived(cluster, "automaton reader", "w1")
        add(old, "a0", 7)
        until(lambda: total(old, "reader") == 7)
        until(lambda: starts(old))
        begun = starts(old)

        new = cluster.worker("w2", **UNSIGNED)
        old.sh("aether automaton set a1 amount=5")
        began = time.monotonic()
        leader.sh("aether node drain w1 --timeout 170s")
        print(f"drained {count} automata in {time.monotonic() - began:.1f} s")
        for what in [
            "automaton a0",
            "automaton a1",
            "automaton reader",
            "app starts",
            "agent scout",
        ]:
            arrived(cluster, what, "w2")
        until(
            lambda: [total(new, name) for name in ["a0", "a1", "reader"]] == [7, 5, 7]
        )
        until(lambda: starts(new) == begun + "s")
        arrived(cluster, "app idle", "w2", "Stopped")
        same(
            new.sh("aether agent exec scout -- sh -c 'cat note; ls /www /www/old'"),
            "late\n/www:\nold\n\n/www/old:",
        )
        assert "remember this" in new.sh("aether agent chat scout -m history")
        new.sh("aether agent rollback scout early")
        same(new.sh("aether agent exec scout -- cat note"), "early")
        until(lambda: not data_of(old))


@clustered(workers=2)
def a_link_in_an_archive_is_refused(cluster):
    leader = cluster.leader
    leader.apply("Automaton", "a", placement={"node": "w1"}, source=COUNTER)
    add(cluster["w1"], "a", 3)
    traces = f"{cluster['w1'].root}/automata/traces/{leader.get('automaton a')['metadata']['uid']}"
    os.makedirs(traces, exist_ok=True)
    os.symlink(write(cluster["w2"].folder + "/own", "own"), traces + "/link")
    declare(leader, [document("Automaton", "a", "w2", source=COUNTER)])
    until(
        lambda: (
            "automaton a: /link is neither a file nor a folder"
            in leader.sh("aether describe automaton a")
        )
    )
    until(
        lambda: (
            cluster["w1"].succeeds("aether automaton state a")
            and total(cluster["w1"], "a") == 3
        )
    )
    until(lambda: not data_of(cluster["w2"]))


@clustered(workers=2)
def crashes_during_a_move_lose_nothing(cluster):
    """AETHER_ROUNDS adds moves during which a daemon is killed at a random moment."""
    print("seed", SEED)
    leader, chance = cluster.leader, random.Random(SEED)
    load(leader, "first")
    program = "trap 'until [ ! -e /data/stay ]; do sleep 0.05; done; exit' TERM; echo x >>/data/log; while :; do sleep 0.05; done"

    def place(node):
        declare(
            leader,
            [
                document(
                    "Cell",
                    "db",
                    node,
                    root=BOX,
                    mounts=[{"volume": "data", "target": "/data"}],
                )
            ],
        )

    declare(leader, [document("Volume", "data")])
    place("w1")
    leader.apply(
        "Process", "db/main", args=["sh", "-c", program], stop={"gracePeriod": "10m"}
    )
    inside(
        cluster["w1"],
        "db",
        "head -c 5000000 /dev/urandom >/data/random; touch /data/stay",
    )
    digest = inside(cluster["w1"], "db", "md5sum /data/random")
    place("w2")
    until(
        lambda: (
            cluster["w1"].get("process db/main")["status"].get("reason") == "Halting"
        )
    )
    # Without a leader the source cannot know whether the move was completed, so it stays halted.
    leader.kill()
    cluster["w1"].restart()
    os.remove(glob.glob(cluster["w1"].root + "/volumes/*/live/files/data/stay")[0])
    until(lambda: cluster["w1"].get("cell db")["status"].get("reason") == "Moving")
    same(cluster["w1"].groups(), [])
    cluster["w2"].restart()
    leader.start()
    node = "w2"
    for number in range(int(os.environ.get("AETHER_ROUNDS") or 0), -1, -1):
        member = arrived(cluster, "process db/main", node)
        same(inside(member, "db", "md5sum /data/random"), digest)
        if number:
            digest = inside(
                member, "db", "echo more >>/data/random; md5sum /data/random"
            )
            node = chance.choice(sorted(set(cluster.members) - {node}))
            place(node)
            time.sleep(chance.random() ** 2 * 1.5)
            cluster[chance.choice(sorted(cluster.members))].restart()
    until(
        lambda: (
            not [
                path
                for name in set(cluster.members) - {node}
                for path in data_of(cluster[name])
            ]
        )
    )


@scenario
def work_starts_afresh_without_its_data(_):
    with Cluster() as cluster:
        leader = cluster.control_plane(**UNSIGNED)
        old = cluster.worker("w1", **UNSIGNED)
        leader.sh("aether node cordon c1")
        load(leader, "first")
        source = {"data": base64.b64encode(wasmtime.wat2wasm(STARTS)).decode()}
        documents = [
            document("Volume", "data"),
            document(
                "Cell", "db", root=BOX, mounts=[{"volume": "data", "target": "/data"}]
            ),
            document("Automaton", "a", source=COUNTER),
            document(
                "App",
                "starts",
                source=source,
                capabilities=["storage.write"],
                autostart=True,
            ),
            document("Agent", "scout", isolation="cell"),
        ]
        for each in documents:
            each["metadata"]["placement"] = {"onNodeLoss": "move", "moveAfter": "1s"}
        declare(leader, documents)
        work = ["cell db", "automaton a", "app starts", "agent scout"]
        for what in work:
            arrived(cluster, what, "w1")
        inside(old, "db", "touch /data/old")
        add(old, "a", 3)
        old.sh("aether agent exec scout -- touch old")
        old.kill()
        leader.sh("aether node uncordon c1")
        for what in work:
            arrived(cluster, what, "c1")
        same(
            (inside(leader, "db", "ls /data; touch /data/new"), total(leader, "a")),
            ("", 0),
        )
        same(leader.sh("aether agent exec scout -- sh -c 'ls; touch new'"), "")
        add(leader, "a", 4)

        # The copies that the lost node still has give way to those that come back.
        old.start()
        leader.sh("aether node drain c1 --timeout 170s")
        for what in work:
            arrived(cluster, what, "w1")
        same(
            (
                inside(old, "db", "ls /data"),
                total(old, "a"),
                old.sh("aether agent exec scout -- ls"),
            ),
            ("new", 4, "new"),
        )
        until(lambda: not data_of(leader))


@clustered(workers=1)
def a_machine_moves_with_its_disk(cluster):
    """It is never booted."""
    leader, worker = cluster.leader, cluster["w1"]
    leader.sh(
        "for node in c1 w1; do aether node label $node aether/machines=true; done"
    )
    leader.apply(
        "Machine", "vm", "Stopped", {"node": "w1"}, state="stopped", disk="256Mi"
    )
    disk = (
        f"machines/machines/{leader.get('machine vm')['metadata']['uid']}/files/disk.0"
    )
    describe = f"stat -c '%a %s' state/{disk}; cksum state/{disk}"
    before = worker.sh(describe)
    declare(leader, [document("Machine", "vm", "c1", state="stopped", disk="256Mi")])
    arrived(cluster, "machine vm", "c1", "Stopped")
    same(leader.sh(describe), before)
    assert os.stat(f"{leader.root}/{disk}").st_blocks * 512 < 64 << 20
    until(lambda: not os.listdir(worker.root + "/machines/machines"))


if __name__ == "__main__":
    main()
