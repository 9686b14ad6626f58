"""Times the restart of a daemon with many automata. --peer compares another build on the same state."""

import argparse
import json
import platform
import sys
import time
from collections.abc import Callable
from pathlib import Path

sys.path += [
    str(folder)
    for name in ["Benchmarks", "Tests/**/Scenarios"]
    for folder in Path(__file__).resolve().parents[2].glob(name)
]

from node import PROGRAMS, Node, same
from single_run import report, save

BATCH = 2500
PRESS = {"triggers": [{"signal": "button", "trigger": "on_rise"}]}
LAMP = {
    "config": {"name": "lamp"},
    "automata": {
        "states": {"off": {}, "on": {}},
        "transitions": {
            "press": {"from": "off", "to": "on", "type": "event", "event": PRESS},
            "late": {"from": "on", "to": "off", "type": "timed", "timed": {"mode": "after", "after": "5m"}},
        },
    },
    "variables": {"button": {"type": "bool", "direction": "input"}, "lit": {"type": "bool", "direction": "output"}},
}


def wait(condition: Callable[[], bool], pause: float) -> None:
    deadline = time.monotonic() + 1800
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError("the daemon takes more than half an hour")
        time.sleep(pause)


def running_count(node: Node) -> int:
    lines = node.sh("curl -s --unix-socket state/run/aetherd.sock localhost/metrics").splitlines()
    return sum(int(float(line.split()[1])) for line in lines if line.startswith("aether_automata "))


def fill(node: Node, count: int) -> None:
    """Applies the automata, waits until all of them run, and stops the daemon."""
    node.start(agents={"spares": 0})
    for start in range(0, count, BATCH):
        names = [f"lamp-{number}" for number in range(start, min(start + BATCH, count))]
        documents = [{"kind": "Automaton", "metadata": {"name": name}, "spec": {"source": LAMP}} for name in names]
        node.sh("aether apply -f -", json.dumps(documents))
        print(f"{start + len(names)} of {count} applied", file=sys.stderr)
    wait(lambda: running_count(node) == count, 2)
    node.daemon.terminate()
    same(node.daemon.wait(), 0)


def restart(node: Node, programs: str) -> float:
    """Starts the daemon, and returns the seconds until it answers a read."""
    began = time.monotonic()
    options = f"--root {node.root} -c aetherd.yaml --listen 127.0.0.1:{node.port}"
    node.daemon = node.spawn(f"{programs}/aetherd run {options} >>log 2>&1")
    wait(lambda: node.daemon.poll() is not None or node.succeeds("aether get automaton lamp-7"), 0.1)
    same(node.daemon.poll(), None)
    return time.monotonic() - began


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--count", type=int, default=100_000)
    parser.add_argument("--peer", help="a folder with aetherd")
    parser.add_argument("--output")
    options = parser.parse_args()
    node = Node()
    try:
        began = time.monotonic()
        fill(node, options.count)
        report(
            f"apply {options.count:,} automata, wait until they run, and stop the daemon", "s", time.monotonic() - began
        )
        began = time.monotonic()
        ours = restart(node, PROGRAMS)
        report("restart until it answers", "s", ours)
        wait(lambda: running_count(node) == options.count, 2)
        report("restart until all run again", "s", time.monotonic() - began)
        if options.peer:
            node.kill()
            peer = restart(node, str(Path(options.peer).resolve()))
            report("restart until the peer answers", "s", peer)
            report("  ours against that", "%", 100 * ours / peer)
    finally:
        node.remove()
    save(options.output, platform.platform())


if __name__ == "__main__":
    main()
