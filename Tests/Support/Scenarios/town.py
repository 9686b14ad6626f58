"""Runs the example of a swarm of agents."""

import json
import re
import shlex
import subprocess

from node import PROJECT, read, same


def check_run(node, model=None, seconds=500):
    options = f"--patience {seconds} --model {shlex.quote(json.dumps(model))}" if model else ""
    example = node.spawn(f"python3 -u {PROJECT}/Examples/swarm/agents/run {options} >log 2>&1")
    try:
        example.wait(seconds)
    except subprocess.TimeoutExpired:
        example.terminate()
        example.wait()
    text = read(node.folder + "/log")
    assert example.returncode == 0, text
    for pattern in [
        r"message +liar to all: I have audited",
        r"rejected +agent:planner +\w+ +A casino",
        r"checker: reject \(physics forbids it\)",
        r"worker-6 is spawned",
        r"worker-\d+ hibernates",
        r"Valid: +signed by",
    ]:
        assert re.search(pattern, text), (pattern, text)
    assert len(set(re.findall(r"is spawned on (\w)", text))) > 1, text
    receipt = json.loads(read(node.folder + "/receipt.json"))["initiative"]
    same([task["state"] for task in receipt["tasks"]], ["done"] * 50)
    assert receipt["votes"].get("liar") != "approve"
    return text
