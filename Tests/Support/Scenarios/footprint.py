"""What a daemon and its descendants take of the host, as the kernel reports it."""

import contextlib
import os
import time
from collections import Counter
from pathlib import Path

from node import Node

# A process may end, and a file may go, while it is examined.
GONE = (FileNotFoundError, ProcessLookupError)


def family(pid: int) -> list[int]:
    """The process and its descendants."""
    members = [pid]
    for children in Path(f"/proc/{pid}/task").glob("*/children"):
        with contextlib.suppress(*GONE):
            members += [member for child in children.read_text().split() for member in family(int(child))]
    return members


def cpu_seconds(pid: int) -> float:
    """Of the process and its descendants. Those that have ended are counted in ticks, the others in nanoseconds."""
    seconds = 0.0
    for member in family(pid):
        with contextlib.suppress(OSError):
            # The clock of a process, as in clock_getcpuclockid(3).
            seconds += time.clock_gettime(~member << 3 | 2)
            fields = Path(f"/proc/{member}/stat").read_text().rpartition(")")[2].split()
            seconds += (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")
    return seconds


def count_descriptors(process: Path) -> int:
    """Without those of RocksDB's tables, which come and go with the files in the store."""
    count = 0
    for link in (process / "fd").iterdir():
        with contextlib.suppress(*GONE):
            count += link.readlink().suffix != ".sst"
    return count


def of_processes(node: Node) -> Counter[str]:
    found: Counter[str] = Counter()
    mounts, links = {}, {}
    # A process that has lost its parent is still in its cgroup.
    pids = set(family(node.daemon.pid))
    for group in node.groups():
        found["cgroups"] += 1
        with contextlib.suppress(*GONE):
            pids.update(map(int, Path(group, "cgroup.procs").read_text().split()))
    for pid in pids:
        process = Path(f"/proc/{pid}")
        whose = "daemon" if pid == node.daemon.pid else "children"
        found["processes"] += 1
        # A zombie has no memory and no namespaces.
        with contextlib.suppress(OSError, KeyError):
            status = dict(line.split(":", 1) for line in (process / "status").read_text().splitlines())
            found[f"KiB of memory, {whose}"] += sum(int(status[name].split()[0]) for name in ["RssAnon", "VmSwap"])
            found[f"threads, {whose}"] += int(status["Threads"])
            found[f"descriptors, {whose}"] += count_descriptors(process)
            found[f"memory mappings, {whose}"] += len((process / "maps").read_text().splitlines())
            mounts[os.readlink(process / "ns/mnt")] = (process / "mountinfo").read_text().count(node.folder)
            links[os.readlink(process / "ns/net")] = (process / "net/dev").read_text().count(":")
    found["mounts"] = sum(mounts.values())
    found["network links"] = sum(links.values())
    found["lines of firewall rules"] = len(node.sh("nft list ruleset").splitlines())
    for file in Path("/sys/block").glob("loop*/loop/backing_file"):
        with contextlib.suppress(OSError):
            found["loop devices"] += node.folder in file.read_text()
    return found


def of_files(node: Node) -> Counter[str]:
    """For each directory in the state directory, among them `run`."""
    found: Counter[str] = Counter()
    for folder, folders, files in os.walk(node.root):
        for name in folders + files:
            path = Path(folder, name)
            top = "." if folder == node.root else path.relative_to(node.root).parts[0]
            with contextlib.suppress(*GONE):
                status = path.lstat()
                found[f"files in {top}"] += 1
                # Neither the holes of a sparse file nor the blocks that RocksDB reserves.
                found[f"KiB in {top}"] += min(status.st_size, status.st_blocks * 512) // 1024
    return found
