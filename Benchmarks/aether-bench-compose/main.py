"""Times `compose up` of 10 and of 100 services. --peer compares another build in the same run."""

import argparse
import json
import platform
import statistics
import sys
import time
from pathlib import Path

sys.path += [
    str(folder)
    for name in ["Benchmarks", "Tests/**/Scenarios"]
    for folder in Path(__file__).resolve().parents[2].glob(name)
]

from holders import import_box
from node import Node, same, write
from single_run import report, save

SIZES = [10, 100]
STEPS = ["first up", "up without a change", "up that changes all"]


def time_up(node: Node, size: int, version: int) -> float:
    """Deploys one version of the project, and returns the seconds that this takes."""
    service = {"image": "box", "command": "sleep 999", "stop_signal": "SIGKILL", "environment": {"V": str(version)}}
    services = {f"s{number}": service for number in range(size)}
    write(node.folder + "/compose.yaml", json.dumps({"name": "shop", "services": services}))
    began = time.monotonic()
    same(node.spawn("aether compose up -d >/dev/null 2>&1").wait(), 0)
    return time.monotonic() - began


def time_steps(programs: str | None, size: int) -> list[float]:
    """Takes all steps with a new daemon."""
    node = Node()
    if programs:
        folder = Path(programs).resolve()
        node.environment["PATH"] = f"{folder}:{node.environment['PATH']}"
        node.environment["AETHER_INIT"] = str(folder / "aether-init")
    try:
        node.start()
        import_box(node, "one")
        return [time_up(node, size, version) for version in [1, 1, 2]]
    finally:
        node.remove()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--peer", help="a folder with aetherd, aether and aether-init")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--output")
    options = parser.parse_args()
    builds = [None, options.peer] if options.peer else [None]
    for size in SIZES:
        runs = [[time_steps(programs, size) for programs in builds] for _ in range(options.runs)]
        for index, step in enumerate(STEPS):
            metric = f"{size} services: {step}"
            report(metric, "s", statistics.median(run[0][index] for run in runs))
            if options.peer:
                ratios = [100 * ours[index] / peer[index] for ours, peer in runs]
                report(metric + ", against the peer", "%", statistics.median(ratios))
    save(options.output, platform.platform())


if __name__ == "__main__":
    main()
