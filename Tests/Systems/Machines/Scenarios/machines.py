"""Machines as their users see them."""

import glob
import json
import os
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from guests import image, inside, nothing_is_left, status
from node import PATIENCE, Collected, free_port, main, read, same, scenario, until


@scenario
def clones_sleep_and_survive_kills(node):
    node.start()
    image(node)
    port = free_port()
    # The secret and the count are in memory only.
    work = "httpd -p 127.0.0.1:80 -h /www; s=$RANDOM; while :; do n=$((n+1)); echo $s $n; sleep 2; done"
    node.sh(f"aether machine run -d --name dev -m 256Mi --image box --network lab -p {port}:80 -- sh -c '{work}'")
    same(node.sh(f"curl -s --retry 30 --retry-all-errors 127.0.0.1:{port}"), "hello")
    same(
        inside(node, "dev", "echo $A $(hostname) $(ls /hidden); echo dev >/mine; ls /old || exit 7", 7), "image dev new"
    )

    def progress(name):
        secret, count = until(lambda: node.sh(f"aether machine logs {name} --tail 1")).split()
        return secret, int(count)

    api = "aether machine api dev -- aether"
    cell = {"kind": "Cell", "metadata": {"name": "inner"}, "spec": {"limits": {"memory": "32Mi"}}}
    node.sh(f"{api} apply -f - && {api} wait cell inner --for phase=Running --timeout 120s", json.dumps(cell))
    same(node.sh(f"{api} exec inner -- cat /sys/fs/cgroup/memory.max"), str(32 << 20))
    same(node.get("cells")["items"], [])

    secret = progress("dev")[0]
    node.sh("aether machine snapshot dev base")
    until(lambda: node.get("snapshot base")["status"]["spares"] == 1)

    node.refuses("aether machine run --from base -m 1Gi", "would lose the memory")

    def clone(name):
        node.sh(f"aether machine run --name {name} --from base --network lab")
        before = int(time.time())
        script = """od -An -N16 -tx8 /dev/urandom; ip -4 -o addr show scope global | awk '{print $4}'; hostname; date +%s
            cat /mine; hostname >/mine; cat /run/identity/svid.pem"""
        entropy, address, hostname, now, mine, identity = inside(node, name, script).split("\n", 5)
        machine = node.get(f"machine {name}")
        same((address, hostname, mine), (machine["status"]["addresses"][0] + "/32", name, "dev"))
        assert before - 60 < int(now) <= time.time() + 1
        assert f"/machine/{machine['metadata']['uid']}" in node.sh("openssl x509 -noout -text", identity)
        return entropy, address

    with ThreadPoolExecutor(10) as pool:
        same([len(set(column)) for column in zip(*pool.map(clone, [f"c{n}" for n in range(10)]))], [10, 10])
    for n in range(3, 10):
        node.sh(f"aether delete machine c{n}")
    inside(node, "c0", "httpd -p 81 -h /")
    same(node.sh("aether run --rm --network lab box wget -qO- http://c0:81/mine"), "c0")
    same(inside(node, "c1", "wget -qO- http://c0:81/mine; sync"), "c0")

    # One connection leads out of the machine, the other stays in it.
    inside(node, "c2", "nc -ll -p 82 -e cat &>/dev/null &")
    inside(node, "c0", "nc -l -p 82 -e cat &>/dev/null &")
    inside(
        node,
        "c0",
        'for h in c2 localhost; do (until nc $h 82 -e sh -c "cat 2>&-; touch /end-$h"; do sleep 1; done) &>/dev/null & done',
    )
    until(lambda: inside(node, "c0", "netstat -tn").count("ESTABLISHED") == 3)
    counts = {name: progress(name)[1] for name in ["dev", "c0", "c2"]}
    pids = {name: status(node, name)["pid"] for name in ["dev", "c0", "c1", "c2"]}
    node.sh("aether machine hibernate dev c0; aether machine pause c2")
    same([os.path.exists(f"/proc/{pid}") for pid in pids.values()], [False, False, True, True])
    node.refuses("aether machine exec c0 -- true", "aether machine wake")
    node.kill()
    os.kill(pids["c1"], 9)
    node.start()
    node.sh("aether machine snapshot c0 second; aether delete snapshot base")
    node.sh("aether machine wake dev c0; aether machine resume c2")
    for name, count in counts.items():
        until(lambda name=name, count=count: progress(name)[1] > count + 1)
        same((progress(name)[0], inside(node, name, "cat /mine")), (secret, name))
    same(inside(node, "c0", "ls /end-*"), "/end-c2")
    same(status(node, "c2")["pid"], pids["c2"])
    same(node.sh(f"curl -s 127.0.0.1:{port}; {api} exec inner -- hostname"), "hello\ninner")
    same(node.sh("aether machine run --rm --from second -- cat /mine"), "c0")
    # The one whose emulator was killed boots again from its disk.
    node.sh("aether wait machine c1 --for phase=Running --timeout 150s")
    same((inside(node, "c1", "cat /mine"), status(node, "c1")["restarts"]), ("c1", 1))

    node.kill()
    node.sh(f"echo x | dd of=$(echo {node.root}/machines/snapshots/*/files/memory) bs=1M seek=100 conv=notrunc")
    node.start()
    node.refuses("aether machine run --from second", "its file memory has changed")
    nothing_is_left(node)


@scenario
def sizes_disks_console_and_power(node):
    node.start()
    node.sh("truncate -s 6G data.img; chmod 600 data.img; mkfs.ext4 -q data.img")
    script = "trap 'echo orderly >>/data/end; exit' TERM; sleep 9999 & wait"
    disks = [{"source": node.folder + "/data.img", "target": "/data", "mode": "readWrite"}]
    node.apply("Machine", "big", None, memory="5Gi", cpus=2, disks=disks, process={"command": ["sh", "-c", script]})
    sizes = "nproc; awk '/MemTotal/ {print int($2 / 1048576 + .4)}' /proc/meminfo"
    same(
        inside(node, "big", f"{sizes}; blockdev --getsize64 /dev/vdc; echo kept >/root/file").split(),
        ["2", "5", str(6 << 30)],
    )
    node.sh("head -c 5000000 /dev/urandom >bytes; aether machine exec -i big -- cat <bytes | cmp - bytes")
    assert "/dev/pts/" in node.sh("script -qec 'aether machine exec -it big -- tty' /dev/null")
    node.sh("aether machine exec big -- missing", status=127)

    console = node.spawn("aether machine console big", stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=1)
    console.stdin.write(
        "p=$(sh -c 'sleep 1 >&2 & echo $!'); while [ -d /proc/$p ]; do sleep 1; done; cat /proc/1/comm\n"
    )
    Collected(console.stdout).until(lambda line: line == "aetherd\n")
    console.stdin.write("\x1d\n")
    same(console.wait(PATIENCE), 0)

    node.refuses("aether machine snapshot big no", "has no snapshots")
    node.refuses("aether machine resize big --cpus 3", "--reboot")
    node.sh("aether machine resize big --cpus 1 --memory 4Gi; aether machine hibernate big; aether machine wake big")
    until(lambda: inside(node, "big", sizes).split() == ["1", "4"])
    until(lambda: "big" in node.sh("aether machine top big"))
    node.refuses("aether machine resize big --memory 128Mi", "the guest needs")
    node.apply("Machine", "big", None, **node.get("machine big")["spec"], network={"name": "lab"})
    until(lambda: status(node, "big").get("addresses"))
    node.sh("aether machine hibernate big; touch -r data.img stamp; touch data.img")
    node.refuses("aether machine wake big", "changed while it was hibernated")
    node.sh("touch -r stamp data.img; aether machine stop big")
    same(glob.glob(node.root + "/machines/machines/*/files/memory"), [])
    node.sh("aether machine resize big --memory 128Mi; aether machine start big")
    same(inside(node, "big", "cat /root/file /data/end; until pidof sleep >/dev/null; do :; done"), "kept\norderly")
    # As at the shutdown of the node.
    node.kill()
    node.sh(f"aetherd end-work --root {node.root}; e2fsck -fn data.img")
    same(node.sh("debugfs -R 'cat /end' data.img"), "orderly\norderly")
    same(node.groups() + glob.glob(node.root + "/machines/machines/*/files/memory"), [])


@scenario
def a_pod_in_a_machine_is_a_pod(node):
    node.start()
    image(node)
    port = free_port()
    node.sh("mkdir given; echo given >given/file")
    node.apply("Secret", "key", None, data={"word": "sesame"})
    node.apply("Volume", "data", None)
    site = {"emptyDir": "site", "target": "/site"}
    write_page = "cat /www/index.html /run/key/word >/site/index.html; echo kept >/data/file; chown web /data/file"
    node.apply(
        "Pod",
        "shop",
        None,
        isolation="machine",
        limits={"memory": "64Mi"},
        ports=[{"port": 8080, "hostPort": port}],
        rollout={"timeout": "8m"},
        initContainers=[
            {
                "name": "prepare",
                "image": "box",
                "command": ["sh", "-c", write_page],
                "mounts": [
                    site,
                    {"secret": "key", "target": "/run/key"},
                    {"volume": "data", "target": "/data", "mode": "readWrite"},
                ],
            }
        ],
        containers=[
            {
                "name": "web",
                "image": "box",
                "readOnly": True,
                "command": ["httpd", "-f", "-v", "-p", "8080", "-h", "/site"],
                "mounts": [site, {"source": node.folder + "/given", "target": "/tmp/given"}],
                "probes": {"readiness": {"http": "/", "port": 8080, "timeout": "30s"}},
            },
            {"name": "side", "command": ["sleep", "1000"]},
        ],
    )
    node.sh("aether wait pod shop --for phase=Running --timeout 170s")
    same(node.sh(f"curl -s 127.0.0.1:{port}"), "hello\nsesame")
    look = "cat /proc/sys/kernel/random/boot_id; hostname; touch /dev/shm/$$; ls /dev/shm | wc -l"
    web, side = (node.sh(f"aether exec shop/{name} -- sh -c '{look}'").split() for name in ["web", "side"])
    assert web[:2] == side[:2] and web[0] != read("/proc/sys/kernel/random/boot_id"), (web, side)
    same(node.sh("aether exec shop/web -- sh -c 'cat /tmp/given/file; ls /old /usr; true'"), "given")
    node.refuses("aether exec shop/web -- touch /x", "Read-only")
    node.refuses("aether exec shop/side -- cat /etc/shadow", "Permission denied")
    same(node.sh("aether run --rm -v data:/data:ro box stat -c %U /data/file"), "web")
    # The guest sees no file of the node's kernel.
    jail = next(path for path in node.groups() if path.endswith("/hypervisor"))
    shared = f"/proc/{read(jail + '/cgroup.procs').split()[0]}/root/share"
    same((len(os.listdir(shared)), glob.glob(shared + "/*/proc/*") + glob.glob(shared + "/*/sys/*")), (3, []))
    node.kill()
    node.start()
    same(node.sh("aether exec shop/side -- busybox wget -qO - 127.0.0.1:8080"), "hello\nsesame")
    assert "response:200" in node.sh("aether logs shop/web 2>&1")
    same(node.sh("aether cp shop/web:/site/index.html page; cat page"), "hello\nsesame")
    node.sh("aether delete pod shop")
    until(lambda: not node.groups() + os.listdir(node.root + "/images/snapshots"))


@scenario
def a_cell_in_a_machine_is_a_cell(node):
    node.start()
    port = free_port()
    node.sh("mkdir www; echo hello >www/index.html")
    node.apply("Secret", "key", None, data={"word": "sesame"})
    mounts = [
        {"source": node.folder + "/www", "target": "/www", "mode": "readWrite"},
        {"secret": "key", "target": "/run/key"},
    ]
    spec = {
        "isolation": "machine",
        "limits": {"memory": "48Mi"},
        "mounts": mounts,
        "ports": [{"port": 8080, "hostPort": port}],
    }
    node.apply("Cell", "shop", None, **spec)
    node.sh("aether wait cell shop --for phase=Running --timeout 150s")
    node.apply("Process", "shop/web", command=["busybox", "httpd", "-f", "-p", "127.0.0.1:8080", "-h", "/www"])
    same(node.sh(f"curl -s --retry 30 --retry-all-errors 127.0.0.1:{port}"), "hello")
    assert node.sh("aether exec shop -- cat /proc/sys/kernel/random/boot_id") != read("/proc/sys/kernel/random/boot_id")
    same(
        node.sh("aether exec shop -- sh -c 'cat /run/key/word; hostname >/www/name; ls -A /root; touch /tmp/x'"),
        "sesame",
    )
    same((read(node.folder + "/www/name"), os.stat(node.folder + "/www/name").st_uid), ("shop", 0))
    mapped = "import mmap; f = open('/www/name', 'a+b'); m = mmap.mmap(f.fileno(), 0); m[0] = 83; m.flush()"
    node.sh("aether exec -i shop -- /usr/bin/python3 -S", mapped)
    same(read(node.folder + "/www/name"), "Shop")
    node.refuses("aether exec shop -- cat /etc/shadow", "Permission denied")
    node.refuses("aether exec shop -- touch /usr/x", "Read-only")

    environment = {"WORD": {"secret": "key", "key": "word"}}
    node.apply(
        "Process",
        "shop/job",
        "Failed",
        command=["sh", "-c", "echo $WORD; exit 3"],
        environment=environment,
        restart={"limit": 1},
    )
    same(
        (node.sh("aether logs -f shop/job"), node.get("process shop/job")["status"]["lastExit"]["exitCode"]),
        ("sesame\nsesame", 3),
    )
    node.apply("Process", "shop/hog", "Failed", command=["tail", "/dev/zero"], restart={"policy": "never"})
    same(node.get("process shop/hog")["status"]["lastExit"]["reason"], "OOMKilled")
    until(lambda: node.get("process shop/web")["status"].get("usage"))
    node.apply("Cell", "shop", "Paused", paused=True, **spec)
    node.refuses("aether exec shop -- true", "paused")
    node.kill()
    node.start()
    node.apply("Cell", "shop", **spec)
    same((node.sh(f"curl -s 127.0.0.1:{port}"), node.get("process shop/web")["status"]["restarts"]), ("hello", 0))

    group = next(path for path in node.groups() if path.endswith("/hypervisor"))
    os.kill(int(read(group + "/cgroup.procs")), 9)
    same(node.sh(f"curl -s --retry 150 --retry-delay 1 --retry-all-errors 127.0.0.1:{port}"), "hello")
    nothing_is_left(node)


main()
