"""Pods: containers in order, what they share, rollouts, pods that end, and who may do what."""

import json
import os
import re
import shutil
import signal
import subprocess
import urllib.request

from node import (
    PATIENCE,
    PROGRAMS,
    PROJECT,
    free_port,
    main,
    read,
    same,
    scenario,
    until,
    write,
)

QUICK = {"minReady": "0s"}
NEVER = {"policy": "never"}


def container(name, script, **fields):
    return {"name": name, "command": ["/bin/sh", "-c", script]} | fields


def document(name, **spec):
    return json.dumps({"kind": "Pod", "metadata": {"name": name}, "spec": {"rollout": QUICK} | spec})


def apply(node, name, **spec):
    node.sh("aether apply --wait -f -", document(name, **spec))


def status(node, what):
    return node.get(what)["status"]


def fetch(port):
    with urllib.request.urlopen(f"http://127.0.0.1:{port}/", timeout=PATIENCE) as answer:
        return answer.read().decode().strip()


def the_example_runs(node):
    port = free_port()
    example = read(PROJECT + "/Examples/pod.yaml").replace("8089", str(port)).replace(" /data}", " /tmp/data}")
    node.sh("aether apply --wait -f -", example)
    same(fetch(port), "hello from shop-v1-1")
    until(lambda: "hello from shop-v1-1" in node.sh("aether logs shop/visitor"))
    node.refuses("aether exec shop -- touch /tmp/site/new", "Read-only")
    node.sh("aether exec pod/shop/visitor -- touch /dev/shm/shared")
    same(node.sh("aether exec shop/v1-1 -- ls /dev/shm"), "shared")
    return port


@scenario
def without_root(node):
    for program in [PROGRAMS + "/aetherd", os.environ["AETHER_INIT"]]:
        shutil.copy(program, node.folder)
    os.chown(node.folder, 65534, 65534)
    nobody = "setpriv --reuid 65534 --regid 65534 --clear-groups"
    node.start(prefix=f"{nobody} env PATH={node.folder}:/usr/bin:/bin AETHER_INIT={node.folder}/aether-init")
    port = the_example_runs(node)

    # No control group ends the containers with their pod, whose next cell has other namespaces.
    pods = node.sh(f"pgrep -P {node.daemon.pid} -f ' shop/v1-1 '")
    os.kill(int(pods), signal.SIGKILL)
    until(lambda: status(node, "pod shop")["instances"]["shop/v1-1"]["containers"]["api"]["restarts"] == 1)
    same(fetch(port), "hello from shop-v1-1")

    mounts = [{"emptyDir": "work", "target": "/tmp/work"}]
    # Deeper than a path can be long, and closed to its owner.
    script = "cd /tmp/work; mkdir -p $(printf d/%.0s $(seq 2100)); chmod 0 d"
    apply(node, "disk", containers=[container("a", script, mounts=mounts, restart=NEVER)])
    node.sh("aether wait pod disk --for phase=Completed; aether delete pod disk shop")

    # A daemon can die after it has started a supervisor, and before it has written the cell's record.
    node.apply("Cell", "unrecorded")
    supervisor = node.sh(f"pgrep -P {node.daemon.pid} -f ' unrecorded '")
    record = f"{node.root}/node/cells/{node.get('cell unrecorded')['metadata']['uid']}/cell.json"
    node.kill()
    os.remove(record)
    node.start(prefix=f"{nobody} env PATH={node.folder}:/usr/bin:/bin AETHER_INIT={node.folder}/aether-init")
    until(lambda: not node.succeeds(f"grep -qa unrecorded /proc/{supervisor}/cmdline"))
    node.sh("aether delete cell unrecorded")
    same(os.listdir(node.root + "/node/cells"), [])


@scenario
def containers_start_and_end_in_order(node):
    node.start()
    os.mkdir(node.folder + "/out")
    mounts = [
        {"source": node.folder + "/out", "target": "/tmp/out", "mode": "readWrite"},
        {"emptyDir": "disk", "target": "/tmp/disk"},
        {"emptyDir": "memory", "target": "/tmp/memory"},
    ]

    def lasting(name, first="", **fields):
        # The later ones take longer to end, and the earlier ones to start.
        pause = {"a": 0, "b": 0.1, "c": 0.2}[name]
        script = f"trap 'sleep {pause}; echo -{name} >>/tmp/out/log; exit' TERM; {first} sleep 999 & wait"
        return container(name, script, mounts=mounts, **fields)

    def log():
        return read(node.folder + "/out/log").split()

    started = {"startup": {"exec": ["test", "-e", "/tmp/started"], "interval": "1s"}}
    retried = "echo one >>/tmp/out/log; test -e /tmp/disk/tried || ! touch /tmp/disk/tried"
    apply(
        node,
        "shop",
        shmSize="1Mi",
        limits={"memory": "200Mi"},
        emptyDirs=[{"name": "disk", "size": "16Mi"}, {"name": "memory", "medium": "memory", "size": "1Mi"}],
        initContainers=[
            container("one", retried, mounts=mounts),
            container("two", "echo two >>/tmp/out/log; echo again >>/tmp/memory/runs", mounts=mounts),
        ],
        containers=[
            lasting("a", "sleep 0.2; echo a >>/tmp/out/log; touch /tmp/started;", probes=started),
            lasting("b", "echo b >>/tmp/out/log; touch /tmp/started;", probes=started, limits={"memory": "16Mi"}),
            lasting("c", "echo c >>/tmp/out/log;"),
        ],
    )
    until(lambda: len(log()) == 6)
    same(log(), ["one", "one", "two", "a", "b", "c"])
    shown = status(node, "pod shop")["instances"]["shop/v1-1"]["containers"]
    same((shown["one"]["phase"], shown["one"]["restarts"], shown["one"]["lastExit"]["exitCode"]), ("Completed", 1, 0))

    for place in ["/tmp/disk", "/tmp/memory", "/dev/shm"]:
        node.refuses(f"aether exec shop/a -- dd if=/dev/zero of={place}/big bs=1M count=20", "No space left")
        node.sh(f"aether exec shop/c -- rm {place}/big")
    pid = status(node, "process shop/v1-1/b/main")["pid"]
    assert re.search(r"shop/v1-1/b/main .* 16(\.0)? ?Mi", until(lambda: "b/main" in (top := node.sh("aether top --all")) and top))

    # Every user may write in them.
    node.sh("aether exec -u 1000 shop/a -- touch /tmp/disk/x /tmp/memory/x /dev/shm/x")
    same(node.sh("aether exec shop/c -- stat -c %u /tmp/disk/x"), "1000")

    # Another daemon changes nothing.
    node.kill()
    node.start()
    same(node.sh("aether exec shop/b -- cat /tmp/memory/runs"), "again")
    node.sh("aether wait pod shop")
    same((len(log()), status(node, "process shop/v1-1/b/main")["pid"]), (6, pid))

    # A reboot: the init containers run again, and only the disk has kept its files.
    node.kill()
    node.sh(f"aetherd end-work --root {node.root}")
    same(log()[6:], ["-c", "-b", "-a"])
    node.start()
    until(lambda: len(log()) == 14)
    same(log()[9:], ["one", "two", "a", "b", "c"])
    same(node.sh("aether exec shop -- cat /tmp/memory/runs"), "again")

    node.sh("aether delete pod shop")
    same(log()[14:], ["-c", "-b", "-a"])
    same((node.get("cells")["items"], os.listdir(node.root + "/node/cells"), node.groups()), ([], [], []))
    assert node.root not in read("/proc/self/mounts")

    # A container that never starts does not keep the signal from the one before it.
    never = {"startup": {"tcp": 1}}
    node.sh("aether apply -f -", document("stuck", containers=[lasting("a", "echo a >/tmp/out/log;", probes=never), lasting("b")]))
    until(lambda: log() == ["a"])
    node.sh("aether delete pod stuck")
    same(log(), ["a", "-a"])

    # Without surge a replica that is still ending holds up the next.
    apply(node, "db", rollout=QUICK | {"surge": 0}, containers=[lasting("c", "echo c >>/tmp/out/log;")])
    until(lambda: len(log()) == 3)
    node.sh("aether restart db")
    until(lambda: len(log()) == 5)
    same(log()[2:], ["c", "-c", "c"])


def web(port, word, server="exec /bin/busybox httpd -f -p 80 -h /tmp/site"):
    mounts = [{"emptyDir": "site", "target": "/tmp/site"}]
    return {
        "replicas": 2,
        "ports": [{"port": 80, "hostPort": port, "protocol": "http"}],
        "initContainers": [container("fill", f"echo {word} $(uname -n) >/tmp/site/index.html", mounts=mounts)],
        "containers": [container("server", server, mounts=mounts), container("side", "exec sleep 999")],
    }


@scenario
def no_request_fails(node):
    node.start()
    port = free_port()
    apply(node, "web", **web(port, "one"))
    until(lambda: {fetch(port) for _ in range(10)} == {"one web-v1-1", "one web-v1-2"})
    loop = f"n=0; until test -e done; do curl -fsS http://127.0.0.1:{port}/ >/dev/null || exit; n=1; done; echo $n"
    load = node.spawn(f"sh -c '{loop}'", stdout=subprocess.PIPE)

    apply(node, "web", **web(port, "two"))
    assert fetch(port).startswith("two web-v2")
    bad = web(port, "three", "exit 3")
    bad["containers"][0]["restart"] = {"limit": 0}
    refusal = "rolled back to 2: web/v3-1 did not become ready: container server"
    node.refuses("aether apply --wait -f -", refusal, document("web", **bad))
    assert re.search(r"3 .* RolledBack +changed server.command", node.sh("aether rollout history pod/web"))
    assert "runs revision 4" in node.sh("aether rollout undo web --to 1")
    write(node.folder + "/done", "")
    same((load.communicate()[0], load.returncode), ("1\n", 0))

    # A replica gets no more clients when any of its containers dies, also while the daemon is away.
    pid = status(node, "process web/v4-1/side/main")["pid"]
    node.kill()
    os.kill(pid, signal.SIGKILL)
    until(lambda: {fetch(port) for _ in range(10)} == {"one web-v4-2"})
    node.start()
    until(lambda: fetch(port) == "one web-v4-1")

    node.sh("aether restart web/side")
    node.sh("aether stop web/side; aether wait pod web --for phase=Degraded; aether start web/side")
    node.refuses("aether exec web/nobody -- true", "it has server, side, fill")
    assert re.search(r"web +\w+ +\d/2", node.sh("aether get pods,secrets"))
    node.sh("aether stop web")
    node.refuses("aether exec web -- true", "has no replica")


@scenario
def pods_that_end(node):
    node.start()
    node.sh("aether secret create db password=first")
    environment = {"P": {"secret": "db", "key": "password"}}
    apply(node, "once", containers=[container("a", "echo $P", restart=NEVER, environment=environment)])
    node.sh("aether wait pod once --for phase=Completed; aether wait pod once --for ready")
    node.refuses("aether wait pod once", "is Completed")
    node.apply("Secret", "db", wait=None, data={"password": "second"})
    node.kill()
    node.sh(f"aetherd end-work --root {node.root}")
    node.start()
    node.sh("aether wait cell once/v1-1/a")
    same((status(node, "pod once")["phase"], status(node, "pod once")["revision"]), ("Completed", 1))
    assert node.sh("aether logs once").endswith("first")
    node.sh("aether start once; aether wait pod once --for phase=Completed")
    assert node.sh("aether logs once/a").endswith("second")

    # Neither is the earlier revision run again, nor does anything start after an init container has failed.
    failing = document(
        "once", initContainers=[container("first", "exit 3", restart=NEVER)], containers=[container("a", "true", restart=NEVER)]
    )
    node.refuses("aether apply --wait -f -", "container first: ", failing)
    node.refuses("aether wait pod once --for phase=Completed", "exited with code 3")
    same(status(node, "pod once")["replicas"]["cells"], ["once/v3-1"])
    until(lambda: status(node, "process once/v3-1/a/main").get("message") == "waiting for container first")


@scenario
def rights_and_quotas(node):
    access = [{"users": ["bob"], "kinds": ["pods"]}]
    node.start(quotas={"users": {"ada": {"memory": "100Mi"}}}, policy={"access": access})
    tokens = {}
    for name, options in [("ada", ""), ("bob", ""), ("vic", "--role viewer")]:
        tokens[name] = node.sh(f"aether user add {name} {options} >&2; aether user token {name}")
    ada, bob, vic = (f"AETHER_TOKEN={token} aether" for token in tokens.values())
    sleeping = [container(name, "exec sleep 999", limits={"memory": "60Mi"}) for name in "ab"]

    node.refuses(f"{ada} apply -f -", "spec.limits.memory", document("shop", containers=sleeping))
    node.sh(f"{ada} apply --wait -f -", document("shop", containers=sleeping, limits={"memory": "100Mi"}))
    for fields, field in [
        ({"mounts": [{"source": "/etc", "target": "/tmp/e", "mode": "readWrite"}]}, "spec.initContainers[0].mounts[0].source"),
        ({"capabilities": ["SYS_ADMIN"]}, "spec.initContainers[0].capabilities[0]"),
        ({"environment": {"P": {"secret": "db", "key": "p"}}}, "may not get Secret"),
    ]:
        node.refuses(f"{bob} apply -f -", field, document("x", containers=sleeping, initContainers=[container("i", "", **fields)]))
    node.refuses(f"{vic} apply -f -", "viewer", document("x", containers=sleeping))
    node.refuses(f"{vic} restart shop", "there is no")
    node.refuses(f"{bob} exec shop/v1-1/a --owner ada -- true", "ada")

    # What an administrator has granted to a program is not for the commands of its owner.
    eve = "AETHER_TOKEN=" + node.sh("aether user add eve >&2; aether user token eve") + " aether"
    granted = container("a", "exec sleep 999", capabilities=["CHOWN", "SYS_ADMIN"], seccomp="unconfined")
    node.sh("aether apply --owner eve --wait -f -", document("tool", containers=[granted]))
    privileges = "tool/v1-1/a -- grep -E '^(CapEff|Seccomp):' /proc/self/status"
    same(node.sh(f"{eve} exec {privileges}").split()[1::2], ["0000000000000001", "2"])
    same(node.sh(f"aether exec --owner eve {privileges}").split()[1], "0000000000200001")

    # The pod's own cell runs nothing.
    url = f"https://127.0.0.1:{node.port}/v1/cells/shop%2Fv1-1/exec?command=/bin/sh"
    assert "name one of its containers" in node.sh(f"curl -sk -X POST -H 'Authorization: Bearer {tokens['ada']}' '{url}'")

    for kind, name, spec, message in [
        ("Cell", "shop", {}, "is the name of a pod"),
        ("Deployment", "shop", {"process": {"command": ["x"]}}, "is the name of a pod"),
        ("Cell", "shop/x", {"replica": True}, "spec.pod"),
        ("Cell", "shop/v1-1/x", {"hostname": "x"}, "spec.hostname is not accepted for a container"),
        ("Cell", "shop/v1-1/x", {"mounts": [{"emptyDir": "d", "target": "/d"}]}, "emptyDirs of the pod"),
        ("Cell", "shop/v1-1/x", {}, "is not a container of shop/v1-1"),
        ("Cell", "x", {"mounts": [{"emptyDir": "d", "target": "/d"}]}, "for containers of a pod"),
        ("Pod", "x", {"containers": [sleeping[0]] * 2}, "spec.containers[1] has the same name"),
        ("Pod", "x", {"containers": [{"name": "a"}]}, "spec.containers[0].command is required"),
        ("Pod", "x", {"containers": [{"name": "a", "image": "A B"}]}, "spec.containers[0].image cannot"),
        ("Pod", "x", {"containers": [container("a/b", "")]}, "spec.containers[0] has the name"),
        ("Pod", "x", {"containers": sleeping, "emptyDirs": [{"name": "m", "medium": "memory"}]}, "emptyDirs[0].size"),
        ("Pod", "x", {"containers": sleeping, "initContainers": [container("i", "", probes={})]}, "probes"),
    ]:
        (spec if kind != "Deployment" else spec.setdefault("cell", {}))["limits"] = {"memory": "1Mi"}
        node.refuses(f"{ada} apply -f -", message, json.dumps({"kind": kind, "metadata": {"name": name}, "spec": spec}))


main()
