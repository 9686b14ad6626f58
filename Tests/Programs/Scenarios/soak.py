"""Mixed use of one daemon for $AETHER_SOAK_MINUTES (60), during which nothing may keep growing. Part of `make soak`."""

import itertools
import os
import random
import signal
import time
from collections import Counter

import everyday_use
import footprint
from holders import trash
from node import Node, main, same, scenario, until

SEED = int(os.environ.get("AETHER_SEED") or random.randrange(1 << 32))
SECONDS = float(os.environ.get("AETHER_SOAK_MINUTES") or 60) * 60
CORE_SHARE = 0.2
# The first period is the warm-up.
PERIODS = 4
ROUNDS_MIN = 3 * PERIODS
# By how much a measure may rise from one period to the next. The first prefix that matches applies.
TOLERANCES = {
    "KiB of memory": 1024,
    # RocksDB frees space only when it compacts.
    "KiB in store": 4096,
    "KiB in history": 4096,
    "KiB": 64,
    "memory mappings": 16,
    # Dispatch keeps a varying number of idle workers.
    "threads, daemon": 8,
    "files in store": 8,
    "": 2,
}
# These have fixed limits that take longer than an hour to reach.
LIMITS = {
    "KiB in audit": (8 + 2) * 16 * 1024,
    "files in audit": 8 + 2,
    # restic spreads its cache over three times 256 directories of 4 KiB.
    "files in backup-work": 1000,
    "KiB in backup-work": 4096,
}
PROGRESS = ["KiB of memory, daemon", "KiB of memory, children", "descriptors, daemon", "threads, daemon", "processes", "mounts"]


def cpu_seconds(node: Node) -> float:
    return sum(os.times()[:4]) + footprint.cpu_seconds(node.daemon.pid)


def lows(values: list[int]) -> list[int]:
    """The lowest value of each period after the warm-up. A leak raises it; a cache that fills and empties does not."""
    bounds = [len(values) * period // PERIODS for period in range(1, PERIODS + 1)]
    return [min(values[first:end]) for first, end in itertools.pairwise(bounds)]


def grows(measure: str, values: list[int]) -> bool:
    if measure in LIMITS:
        return max(values) > LIMITS[measure]
    tolerance = next(value for prefix, value in TOLERANCES.items() if measure.startswith(prefix))
    return all(later - earlier > tolerance for earlier, later in itertools.pairwise(lows(values)))


def play_round(node: Node, number: int, generator: random.Random) -> None:
    """Every activity once and some twice, in random order, and then a rest."""
    began, cpu_before = time.monotonic(), cpu_seconds(node)
    chosen = everyday_use.activities + generator.sample(everyday_use.activities, 3)
    generator.shuffle(chosen)
    for step, activity in enumerate(chosen):
        activity(node, f"r{number}-{step}", generator)
    until(lambda: not trash(node))
    time.sleep(max(0, began + (cpu_seconds(node) - cpu_before) / CORE_SHARE - time.monotonic()))


@scenario
def nothing_keeps_growing(node: Node) -> None:
    print(f"AETHER_SEED={SEED}; {SECONDS / 60:g} minutes", flush=True)
    generator = random.Random(SEED)
    everyday_use.start(node)
    samples: list[Counter[str]] = []
    began = time.monotonic()
    while time.monotonic() - began < SECONDS or len(samples) < ROUNDS_MIN:
        # The time limit of a scenario applies to each round.
        signal.alarm(600)
        play_round(node, len(samples), generator)
        samples.append(footprint.of_processes(node) + footprint.of_files(node))
        figures = "; ".join(f"{samples[-1][measure]} {measure}" for measure in PROGRESS)
        print(f"round {len(samples)}, {(time.monotonic() - began) / 60:.1f} min: {figures}", flush=True)

    series = {measure: [sample[measure] for sample in samples] for measure in sorted(set().union(*samples))}
    print("The lowest values in each period after the warm-up:")
    for measure, values in series.items():
        print(f"  {measure:32}" + "".join(f"{low:10,}" for low in lows(values)))
    same({measure: values for measure, values in series.items() if grows(measure, values)}, {})


main()
