"""Compares backup and restore of a node that has one volume of random data with restic alone on the same files."""

import argparse
import platform
import sys
import time
from pathlib import Path

sys.path += [
    str(folder)
    for name in ["Benchmarks", "Tests/**/Scenarios"]
    for folder in Path(__file__).resolve().parents[2].glob(name)
]

from holders import declare_backup
from node import Node, read, same
from single_run import report, save

RESTIC = "restic --quiet --cache-dir cache -r peer"


def time_command(node: Node, command: str) -> float:
    """Returns the seconds until the command has exited and all that it wrote is on disk."""
    start = time.monotonic()
    same(node.spawn(f"sh -ec '{command}; sync -f .' >&2").wait(), 0)
    return time.monotonic() - start


def peak_mebibytes(node: Node) -> float:
    return int(read(f"/proc/{node.daemon.pid}/status").split("VmHWM:")[1].split()[0]) / 1024


def compare(metric: str, peer: float, ours: float) -> None:
    report(metric + ", restic alone", "s", peer)
    report(metric, "s", ours)
    report(metric + ", against restic alone (aim: up to 120)", "%", 100 * ours / peer)


def measure(node: Node, gibibytes: int) -> None:
    node.start()
    node.sh("aether volume create data")
    folder = node.sh("echo state/volumes/*/live/files/data")
    time_command(node, f"head -c {gibibytes}G /dev/urandom | split -b 16M - {folder}/")
    declare_backup(node)
    report("peak memory of the daemon before", "MiB", peak_mebibytes(node))
    peer = time_command(node, f"{RESTIC} init; {RESTIC} backup {folder}")
    compare(f"backup of {gibibytes} GiB", peer, time_command(node, "aether backup run all"))
    report("peak memory of the daemon after", "MiB", peak_mebibytes(node))
    peer = time_command(node, f"{RESTIC} restore latest --target copy")
    time_command(node, "rm -r copy peer")
    compare(f"restore of {gibibytes} GiB", peer, time_command(node, "aetherd restore --root copy repository"))
    time_command(node, "diff -r state/volumes copy/volumes")


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--gibibytes", type=int, default=2)
parser.add_argument("--output")
options = parser.parse_args()
daemon = Node()
try:
    measure(daemon, options.gibibytes)
finally:
    daemon.remove()
save(options.output, platform.platform())
