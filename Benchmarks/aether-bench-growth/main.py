"""Measures the CPU time of a daemon and its children, at a usual size of each system and at ten times that size."""

import argparse
import platform
import sys
from collections.abc import Callable
from pathlib import Path

sys.path += [
    str(folder)
    for name in ["Benchmarks", "Tests/**/Scenarios"]
    for folder in Path(__file__).resolve().parents[2].glob(name)
]

from meter import Cost, Meter
from parts import PARTS
from single_run import report, save

FACTOR = 10


def measure(part: Callable[[Meter, int], None], size: int) -> dict[str, Cost]:
    meter = Meter()
    try:
        meter.start()
        part(meter, size)
    finally:
        meter.node.remove()
    return meter.costs


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--only", choices=PARTS, action="append", help="may be repeated")
parser.add_argument("--output")
options = parser.parse_args()
for name in options.only or PARTS:
    part, size, unit = PARTS[name]
    usual = measure(part, size)
    large = measure(part, size * FACTOR)
    for metric, cost in usual.items():
        report(f"{size:,} {unit}: {metric}", "ms", cost.milliseconds)
        report(f"{size * FACTOR:,} {unit}: {metric}", "ms", large[metric].milliseconds)
        growth = f"{unit}: {metric}, growth (the job's: {FACTOR if cost.scales else 1})"
        report(growth, "times", large[metric].milliseconds / cost.milliseconds)
save(options.output, platform.platform())
