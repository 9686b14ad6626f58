"""A control plane of this release with a worker of the one in $AETHER_EARLIER, a directory of programs."""

import json
import os

import wires
from cluster import clustered
from node import PROGRAMS, main, same, scenarios, until

# Those of the imported file run with their file.
scenarios.clear()


@clustered(workers=0)
def requests_reach_a_worker_before_and_after_its_upgrade(cluster):
    leader, worker = cluster.leader, cluster.machine("w1")
    worker.environment["PATH"] = os.path.abspath(os.environ["AETHER_EARLIER"]) + ":" + os.environ["PATH"]
    worker.start()
    worker.sh("aether node join - --name w1", leader.sh("aether node token"))
    cluster.wait_connected("w1")
    leader.sh("aether node cordon c1; aether run -d --name web -- sh -c 'echo up; exec sleep 999'")
    wires.automaton(leader)
    same({cluster.node_of("cell web"), cluster.node_of("automaton a")}, {"w1"})

    def requests_work(temperature):
        until(lambda: leader.sh("aether logs web/main") == "up")
        same(leader.sh("aether exec -i web -- cat", "hi"), "hi")
        wires.put(leader, temp=temperature)
        until(lambda: json.loads(wires.api(leader, "/v1/automata/a/state"))["outputs"]["power"] == temperature)

    requests_work(21.5)
    worker.kill()
    cluster.wait_connected("w1", False)
    worker.environment["PATH"] = PROGRAMS + ":" + os.environ["PATH"]
    worker.start()
    cluster.wait_connected("w1")
    until(lambda: leader.succeeds("aether automaton state a"))
    requests_work(22.5)


if __name__ == "__main__":
    main()
