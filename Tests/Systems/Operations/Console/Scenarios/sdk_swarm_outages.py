"""What the SDKs do when a swarm has dropped events, is silent, was recreated, cannot start, or is still validating."""

import signal
import subprocess

from node import PROJECT, Node, main, scenario, until
from sdk_sources import CLIENTS, NODE, PYTHON, converse, expect_line, prepare

# A swarm drops its oldest events when it has 4,096. Every ballot is one, also if it replaces another.
CHANGE_VOTES = """
import { digestOf, generateKey, signBallot } from "aether";
import { connect } from "aether/node";

const client = connect();
const voters = await Promise.all(Array.from({ length: 64 }, (_, index) => generateKey(`v${index}`)));
const swarm = await client.createSwarm("club", { voters });
const subject = await digestOf(await swarm.propose({ title: "a" }));
await Promise.all(voters.slice(0, 32).map(async (key) => {
  for (let number = 1; number <= 130; number++) {
    const json = await signBallot({ subject, role: "voter", name: key.name, choice: "approve", number }, key);
    await client.call("POST /v1/swarms/{name}/initiatives/{id}/ballots", { params: { name: "club", id: 1 }, json });
  }
}));
"""


def start(node: Node) -> None:
    prepare(node)
    node.start(agents={"spares": 0}, rate={"requestsPerSecond": 10000, "burst": 10000})


def run_case(node: Node, case: str) -> list[subprocess.Popen[str]]:
    python = [f"{PYTHON} {CLIENTS}/swarm_outages.py {kind}" for kind in ["blocking", "asyncio"]]
    return [converse(node, f"{program} {case}") for program in [f"{NODE} swarm_outages.mjs", *python]]


def all_say(children: list[subprocess.Popen[str]], line: str) -> None:
    for child in children:
        expect_line(child, line)


@scenario
def dropped_events_are_reported(node: Node) -> None:
    start(node)
    node.sh(f"{NODE} --input-type=module", CHANGE_VOTES)
    all_say(run_case(node, "gap"), "done")


@scenario
def a_silent_daemon_counts_as_lost(node: Node) -> None:
    start(node)
    node.sh("aether swarm create club --voter ada")
    children = run_case(node, "silence")
    all_say(children, "up")
    node.daemon.send_signal(signal.SIGSTOP)
    all_say(children, "down")
    node.daemon.send_signal(signal.SIGCONT)
    all_say(children, "up")
    node.sh("aether swarm propose club --title a")
    all_say(children, "done")


@scenario
def a_recreated_swarm_is_not_followed(node: Node) -> None:
    start(node)
    node.sh("aether swarm create club --voter ada")
    children = run_case(node, "recreated")
    all_say(children, "recreate")
    node.sh("aether delete swarm club")
    until(lambda: not node.succeeds("aether get swarm club"))
    node.sh("aether swarm create club --voter ada; aether swarm propose club --title b; aether swarm propose club --title c")
    for child in children:
        print(file=child.stdin, flush=True)
    all_say(children, "done")


@scenario
def creating_reports_a_member_that_cannot_listen(node: Node) -> None:
    start(node)
    node.sh("aether swarm key ada")
    node.environment["OCCUPIED"] = f"127.0.0.1:{node.port}"
    all_say(run_case(node, "occupied"), "done")


@scenario
def a_vote_waits_for_an_automaton(node: Node) -> None:
    start(node)
    node.sh(f"aether swarm create club -f {PROJECT}/Examples/swarm/grants.yaml")
    node.sh("aether wait automaton grants-budget --for phase=Running")
    all_say(run_case(node, "automaton"), "done")


main()
