"""docs/guides/cold-room.md works as it is written, and only a vote lets its agent change the set point."""

import json
import re

from guides import blocks, follow
from node import PROJECT, main, read, same, scenario, until, write
from voting import approve, number_in, show

SIMULATE = "aether device simulate --count 1 --prefix room"


def steps(node):
    """The page's console blocks, adapted to this daemon."""
    page = read(PROJECT + "/docs/guides/cold-room.md")
    for old, new in {
        "--user plant": f"--user plant --server https://127.0.0.1:{node.port} --ca {node.root}/pki/bundle.pem",
        f"$ {SIMULATE} &\n": "",
        "create -f Examples/cold-room.yaml": "create -f Examples/cold-room.yaml 2>&1 || test $? = 8",
    }.items():
        assert old in page, f"the page no longer has {old}"
        page = page.replace(old, new)
    return [f"```console\n{block}```" for block in blocks(page, "console")]


def setpoint(node):
    """Asks the device itself."""
    return float(re.search(r"setpoint = (\S+)", node.sh("aether device shell room-0 automaton show thermostat"))[1])


def proposed(node, number):
    until(lambda: node.succeeds(f"aether swarm show staff {number}"))
    initiative = show(node, number, "staff")
    same((initiative["proposer"], initiative["phase"]), ("advisor", "voting"))
    return float(re.search(r"approved: (\S+)", node.sh(f"aether swarm show staff {number}"))[1])


def status_for_agent(node, method, path, body):
    """Sends a request from the agent's sandbox, with its certificate."""
    curl = "curl -sS --cacert advisor/authority.pem --cert advisor/certificate.pem --key advisor/key.pem"
    curl += " -H 'Content-Type: application/json' -d @- -o /dev/null -w '%{http_code}'"
    request = f"-X {method} https://127.0.0.1:{node.port}/v1/{path}"
    return int(node.sh(f"aether agent exec -i advisor -- {curl} {request}", json.dumps(body)))


@scenario
def from_alarm_to_set_point(node):
    node.start(options="--dev-issuer")
    del node.environment["AETHER_SERVER"]
    manifest = read(PROJECT + "/Examples/cold-room.yaml").replace("7443", str(node.port))
    node.sh("mkdir Examples")
    write(node.folder + "/Examples/cold-room.yaml", manifest + "\n")
    login, credentials, install, alarm, proposal, vote, result = steps(node)

    follow(node, login)
    node.spawn(SIMULATE + " >>log 2>&1")
    until(lambda: "Online" in node.sh("aether get devices"))
    follow(node, credentials + install + alarm)
    same(proposed(node, 2), 2)
    follow(node, proposal)
    same(setpoint(node), 4)
    follow(node, vote)
    until(lambda: setpoint(node) == 2)
    follow(node, result)

    # Another temperature gives another proposal, and people reject it.
    node.sh("aether automaton set thermostat probe=4")
    until(lambda: node.get("wire pager")["status"].get("value") == "ok")
    node.sh("aether automaton set thermostat probe=10")
    same(proposed(node, 3), 3)
    node.sh("aether swarm vote staff 3 reject --as ada; aether swarm vote staff 3 reject --as bob")
    same(show(node, 3, "staff")["phase"], "rejected")

    panel, thermostat = node.get("automaton panel"), node.get("automaton thermostat")
    unguarded = {"kind": "Automaton", "metadata": {"name": "panel"}, "spec": panel["spec"]}
    for method, path, body, status in [
        ("POST", "automata/panel/inputs", {"approved": 0}, 403),
        ("POST", "automata/panel/variables", {"setpoint": 0}, 403),
        ("POST", "automata/thermostat/inputs", {"setpoint": 0}, 403),
        ("POST", "devices/room-0/shell", {"line": "automaton set thermostat setpoint 0"}, 403),
        ("PUT", "automata/thermostat", thermostat, 403),
        ("PUT", "automata/panel", unguarded, 423),
        # The egress proxy connects from loopback, as the local accounts do that get a token.
        ("POST", "dev/token", {"user": "root", "roles": ["admin"]}, 403),
    ]:
        same((path, status_for_agent(node, method, path, body)), (path, status))
    same((node.get("automaton panel")["spec"]["inputs"], setpoint(node)), ({"approved": 2}, 2))

    approve(node, number_in(node.result("aether delete automaton panel").stderr), "staff")
    until(lambda: not node.succeeds("aether get automaton panel"))
    node.sh("aether delete -f Examples/cold-room.yaml --ignore-missing")


main()
