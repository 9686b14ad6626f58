"""What the scenarios of swarms share."""

import json
import re

from answers import described
from node import read, same, until

PEOPLE = [{"name": name} for name in ["ada", "bob", "cy"]]


def found(node, name="s", prefix="", **spec):
    spec = {"voters": PEOPLE, "voting": {"threshold": "2/3"}} | spec
    swarm = {"kind": "Swarm", "metadata": {"name": name}, "spec": spec}
    node.sh(prefix + "aether swarm create -f -", json.dumps(swarm))


def status(node, swarm="s"):
    return described(json.loads(node.result(f"aether swarm status {swarm} -o json").stdout), "swarms", "SwarmState")


def show(node, number, swarm="s"):
    return described(json.loads(node.sh(f"aether swarm show {swarm} {number} -o json")), "swarms", "Initiative")


def propose(node, swarm="s", **fields):
    text = node.sh(f"aether swarm propose {swarm} -f - -o json", json.dumps({"title": "t"} | fields))
    return json.loads(text)["id"]


def number_in(text):
    return int(re.search(r"initiative (\d+)", text)[1])


def approve(node, number, swarm="s", prefix="", ends="executed"):
    for name in ["ada", "bob"]:
        node.sh(f"{prefix}aether swarm vote {swarm} {number} approve --as {name}")
    if ends:
        result = node.result(f"{prefix}aether swarm wait {swarm} {number} --timeout 90s")
        assert f"is {ends}" in result.stdout, result
        same(result.returncode, ends != "executed")


def all_vote(node, count, swarm="s"):
    """Waits until the swarm has that many members, all in its epoch and close to one height."""

    def holds():
        members = status(node, swarm)["members"]
        return len(members) == count and all(
            member["mode"] in ["normal", "reachable"] and member["weight"] == member["stake"] and member["lag"] < 2
            for member in members
        )

    try:
        until(holds)
    except TimeoutError as error:
        raise TimeoutError(f"not all vote: {status(node, swarm)}\n{read(node.folder + '/log')[-1500:]}") from error


def cell(name, command, approval=None, **process):
    metadata = {"name": name} | ({"approval": approval} if approval else {})
    spec = {"command": ["/bin/sh", "-c", command], "stop": {"gracePeriod": "1s"}} | process
    return [
        {"kind": "Cell", "metadata": metadata},
        {"kind": "Process", "metadata": {"name": name + "/main"}, "spec": spec},
    ]


def held(node, command, documents=""):
    result = node.result(command, documents and json.dumps(documents))
    assert result.returncode == 8 and "waits for a quorum" in result.stderr, result
    return number_in(result.stderr)
