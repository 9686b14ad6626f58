"""Where work runs in a cluster: labels, taints, spreading, drain and the loss of a node."""

import collections
import json

from cluster import clustered
from node import main, same, until

SLEEPER = {"name": "a", "command": ["/bin/sleep", "9999"], "stop": {"gracePeriod": "1s"}}
COUNTER = """config: {name: counter}
automata:
  states: {counting: {}}
  transitions:
    add: {from: counting, to: counting, type: event, event: amount, body: "sum = sum + amount"}
variables:
  amount: {type: int, direction: input}
  sum: {type: int, direction: output}
"""


def pod(cluster, name, replicas, wait="Running", **placement):
    spec = {"replicas": replicas, "rollout": {"minReady": "0s"}, "containers": [SLEEPER]}
    cluster.leader.apply("Pod", name, wait, placement, **spec)


def running(cluster, name):
    """How many replicas run on each node."""
    processes = cluster.leader.get("processes")["items"]
    return collections.Counter(
        each["metadata"]["labels"]["aether/node"]
        for each in processes
        if each["metadata"]["name"].startswith(name + "/") and each["status"].get("phase") == "Running"
    )


def total(cluster, name):
    return json.loads(cluster.leader.sh(f"aether automaton state {name} -o json"))["outputs"]["sum"]


@clustered(workers=2)
def placed_drained_and_lost(cluster):
    leader = cluster.leader
    pod(cluster, "web", 3, moveAfter="6s")
    same(running(cluster, "web"), {"c1": 1, "w1": 1, "w2": 1})
    assert " NODE " in leader.sh("aether get cells")

    leader.sh("aether node label w1 disk=ssd; aether node taint w1 storage:NoSchedule")
    pod(cluster, "db", 1, None, selector="disk=ssd")
    why = "no node fits: labels do not match (c1, w2), taint storage (w1)"
    until(lambda: why in leader.sh("aether describe pod db"))
    pod(cluster, "db", 1, selector="disk=ssd", tolerations=["storage"])
    same(running(cluster, "db"), {"w1": 1})
    leader.refuses("aether node taint w1 a:never", "spec.taints[1].effect")
    leader.refuses("aether node cordon w9", "does not exist")
    document = {"kind": "Cell", "metadata": {"name": "c", "placement": {"onNodeLoss": "stay"}}}
    leader.refuses("aether apply -f -", "metadata.placement.onNodeLoss", json.dumps(document))

    # Only the scheduler says where something is, and only administrators see nodes.
    document = {"kind": "Cell", "metadata": {"name": "c", "labels": {"aether/node": "w1"}}}
    leader.sh("aether apply --wait -f -", json.dumps(document))
    assert cluster.node_of("cell c") != "w1"
    leader.sh("aether user add ada")
    ada = f"AETHER_TOKEN={leader.sh('aether user token ada')} aether"
    same(leader.sh(f"{ada} get nodes -o name"), "")
    leader.refuses(f"{ada} apply -f -", "admin", json.dumps({"kind": "Node", "metadata": {"name": "w1"}}))

    leader.sh("aether node cordon c1; aether node cordon w2; aether node taint w1 storage-")
    leader.apply("Automaton", "counter", source=COUNTER)
    same(cluster.node_of("automaton counter"), "w1")
    leader.sh("aether automaton set counter amount=7; aether node uncordon w2")
    leader.refuses("aether node drain w1 --timeout 3s", "timed out")
    until(lambda: "cell db/v1-1 of root cannot leave" in cluster.status("w1").get("message", ""))
    leader.sh("aether delete pod db; aether node drain w1 --timeout 120s")
    until(lambda: running(cluster, "web") == {"c1": 1, "w2": 2})
    until(lambda: leader.succeeds("aether automaton state counter"))
    same((cluster.node_of("automaton counter"), total(cluster, "counter")), ("w2", 7))
    until(lambda: not cluster["w1"].groups())

    leader.sh("aether node uncordon w1")
    cluster["w2"].kill()
    until(lambda: running(cluster, "web") == {"c1": 1, "w1": 2})
    leader.sh("aether wait automaton counter --for phase=Unknown --timeout 60s")
    cluster["w2"].start()
    leader.sh("aether wait automaton counter --for phase=Running --timeout 60s")
    same(total(cluster, "counter"), 7)
    until(lambda: "9999" not in "".join(commands(cluster["w2"])))


@clustered(workers=1)
def a_drain_grants_the_grace_period(cluster):
    leader = cluster.leader
    leader.sh("mkdir -m 777 out; aether node cordon w1")
    program = "trap 'sleep 0.5; echo flushed >>/mnt/log; exit' TERM; echo started >>/mnt/log; sleep 9999 & wait"
    mounts = [{"source": leader.folder + "/out", "target": "/mnt", "mode": "readWrite"}]
    container = {"name": "a", "command": ["/bin/sh", "-c", program], "mounts": mounts, "stop": {"gracePeriod": "60s"}}
    leader.apply("Pod", "db", placement={"onNodeLoss": "wait"}, containers=[container], rollout={"minReady": "0s"})
    leader.sh("aether node uncordon w1; aether node drain c1 --no-wait")
    until(lambda: "writes to a host directory on node c1" in cluster.status("c1").get("message", ""))
    # Both nodes have the same directory.
    leader.sh("aether node uncordon c1")
    leader.apply("Pod", "db", containers=[container], rollout={"minReady": "0s"})
    until(lambda: "writes to a host directory" in leader.sh("aether node drain c1 --dry-run"))
    same(leader.get("node c1")["spec"].get("drain", False), False)
    same(leader.sh("aether node drain w1 --dry-run"), "no replica stops before its successor starts")
    log = "started"
    for source, target in [("c1", "w1"), ("w1", "c1")]:
        until(lambda log=log: leader.result("cat out/log").stdout.strip() == log)
        said = leader.sh(f"aether node uncordon {target}; aether node drain {source} 2>&1")
        assert said.index("stops before its successor starts") < said.index("is draining"), said
        log += "\nflushed\nstarted"
    until(lambda: leader.sh("cat out/log") == log)


@clustered(workers=1)
def a_worker_that_boots_asks_its_leader_first(cluster):
    leader, worker = cluster.leader, cluster["w1"]
    leader.sh("mkdir -m 777 out; aether node cordon c1")
    mounts = [{"source": leader.folder + "/out", "target": "/mnt", "mode": "readWrite"}]
    for name, placement in [("moves", {"moveAfter": "1s"}), ("stays", {"onNodeLoss": "wait"})]:
        leader.apply("Cell", name, placement=placement, mounts=mounts)
        program = f"echo started >>/mnt/{name}; exec sleep 9999"
        leader.apply("Process", f"{name}/main", command=["/bin/sh", "-c", program])
    leader.sh("aether node uncordon c1")

    def starts():
        return [len(leader.result(f"cat out/{name}").stdout.split()) for name in ["moves", "stays"]]

    def power_off():
        worker.kill()
        worker.sh(f"aetherd end-work --root {worker.root}")

    until(lambda: starts() == [1, 1])
    power_off()
    until(lambda: starts() == [2, 1])
    worker.start()
    until(lambda: starts()[1] == 2)
    until(lambda: worker.sh("aether get cells -o name") == "cell stays")
    same(starts(), [2, 2])

    # Without a leader, it starts what it has.
    leader.kill()
    power_off()
    worker.start()
    until(lambda: starts() == [2, 3])


def commands(member):
    for group in member.groups():
        yield member.result(f"for pid in $(cat {group}/cgroup.procs); do cat /proc/$pid/cmdline; done").stdout


main()
