"""One swarm with members of this release and of the one in $AETHER_EARLIER, a directory of programs."""

import json
import os

from node import PROGRAMS, Node, free_port, main, same, scenario, until
from voting import all_vote, approve, cell, found, held, number_in, propose, status


def run_release(node, programs):
    if node.daemon:
        node.kill()
    node.environment["PATH"] = programs + ":" + os.environ["PATH"]
    node.start()


def decide_past_a_checkpoint(new, old):
    """A member whose state differs from the quorum's halts at the next checkpoint."""
    height = status(new)["height"]
    while status(new)["checkpoint"] <= height:
        new.sh("for n in $(seq 20); do aether swarm receipt s 1; done")
    until(lambda: status(old)["checkpoint"] > height)
    for each in [new, old]:
        all_vote(each, 5)


@scenario
def a_rolling_upgrade(node):
    earlier = os.path.abspath(os.environ["AETHER_EARLIER"])
    other = Node()
    try:
        for each in [node, other]:
            run_release(each, earlier)
        found(node, voting={})
        added = node.result(f"aether swarm member add s m5 --address 127.0.0.1:{free_port()}")
        other.sh("aether swarm join s -", added.stdout)
        node.sh(f"aether swarm vote s {number_in(added.stderr)} approve --as cy")
        approve(node, number_in(added.stderr))
        rules = propose(node, rules={"voting": {"threshold": "2/3"}})
        node.sh(f"aether swarm vote s {rules} approve --as cy")
        approve(node, rules)

        run_release(node, PROGRAMS)
        all_vote(node, 5)
        found(node, voting={})
        tasks = [{"name": f"t{n}", "apply": [{"kind": "Config", "metadata": {"name": f"c{n}"}, "spec": {"data": {}}}]} for n in range(8)]
        approve(node, propose(node, tasks=tasks))
        number = held(node, "aether apply -f -", cell("shop", "sleep 991", "swarm/s"))
        assert "+ cell shop" in node.sh(f"aether swarm show s {number}")
        node.sh(f"aether swarm vote s {number} approve --as cy")
        node.refuses(f"aether swarm withdraw s {number}", "aether swarm upgrade")
        node.refuses("aether swarm upgrade s", "on the nodes of m5")
        until(lambda: other.succeeds(f"aether swarm show s {number}"))
        approve(node, propose(other, title="from the earlier release"))
        decide_past_a_checkpoint(node, other)

        run_release(other, PROGRAMS)
        all_vote(node, 5)
        other.refuses("aether swarm upgrade s", "on the nodes of m1, m2, m3, m4")
        assert "has version 2" in node.sh("aether swarm upgrade s")
        until(lambda: status(other)["version"] == 2)
        node.sh(f"aether swarm withdraw s {number}")
        decide_past_a_checkpoint(node, other)
        token = node.sh(f"aether swarm member add s m6 --address 127.0.0.1:{free_port()}")
        other.sh("aether delete swarm s")
        run_release(other, earlier)
        other.refuses("aether swarm join s -", "not a join token", token)
        same(json.loads(node.sh("aether swarm receipt s 1 | aether swarm verify - -o json"))["initiative"]["phase"], "executed")
    finally:
        other.remove()


main()
