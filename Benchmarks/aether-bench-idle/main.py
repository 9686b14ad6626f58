"""Measures what an idle daemon and its children use, with no resources and with one of every kind."""

import argparse
import base64
import platform
import sys
import time
from pathlib import Path

sys.path += [
    str(folder)
    for name in ["Benchmarks", "Tests/**/Scenarios"]
    for folder in Path(__file__).resolve().parents[2].glob(name)
]

import wasmtime
from fleet import Fleet
from holders import NGINX
from node import PROJECT, Node, free_port
from single_run import report, save

WAITING_APP = """(module
  (import "env" "delay" (func $delay (param i32) (result i32)))
  (memory (export "memory") 1 1)
  (func (export "main") (result i32)
    (loop (drop (call $delay (i32.const 2000000000))) (br 0))
    (i32.const 0)))"""
SETTLING_SECONDS = 15


def add_everything(node: Node, fleet: Fleet) -> None:
    examples = PROJECT + "/Examples"
    node.sh("aether secret create backups password=idle")
    node.apply("Config", "site", wait=None, data={"motto": "rest"})
    node.apply("Volume", "data", wait=None)
    node.apply("Network", "backend", wait=None, internal=True)
    server = {"name": "main", "command": NGINX, "user": 65534}
    node.apply("Pod", "web", containers=[server], ports=[{"port": 8000, "hostPort": free_port()}])
    node.apply("Route", "web", wait="Ready", host="web.test", paths=[{"pod": "web", "port": 8000}])
    node.apply("Deployment", "worker", wait=None, process={"command": ["sleep", "infinity"]})
    node.sh(f"aether apply -f {examples}/jobs.yaml -f {examples}/automata/thermostat.yaml")
    topic = {"mqtt": {"broker": fleet.servers["mqtt"], "topic": "heater"}}
    ends = {"from": {"automaton": "thermostat/heater"}, "to": topic}
    node.apply("Wire", "heater", wait="Connected", allowLocal=True, **ends)
    node.apply("App", "waiter", source={"data": base64.b64encode(wasmtime.wat2wasm(WAITING_APP)).decode()})
    node.sh("aether agent create scout --isolation cell; aether agent chat scout -m hello")
    node.sh(f"aether swarm create -f {examples}/swarm/grants.yaml --members 4")
    node.sh(f"aether swarm propose grants -f {examples}/swarm/initiative.yaml")
    node.apply("Alert", "all", wait="Ready", webhook={"url": f"http://127.0.0.1:{free_port()}", "private": True})
    node.apply(
        "Backup", "nightly", wait=None, repository=node.folder + "/backups", secret="backups", schedule="@yearly"
    )
    fleet.linux("sensor")
    node.sh("head -c 4096 /dev/zero >code.bin; aether firmware keygen release.pem")
    node.sh("aether firmware sign code.bin -k release.pem -r 1.0.0 -o release.akfw")
    node.refuses("aether rollout start release.akfw --label site=none", "no device matches")
    node.apply("Machine", "box", memory="192Mi")
    node.sh("aether machine snapshot box first")


def own_processes(node: Node) -> list[int]:
    """Returns the PIDs of the daemon, its confined children and the supervisors of its cells, but not of workloads."""
    children = node.sh(f"pgrep -P {node.daemon.pid} ^aether- || true").split()
    members = [pid for group in node.groups() for pid in Path(group, "cgroup.procs").read_text().split()]
    supervisors = [pid for pid in members if Path(f"/proc/{pid}/comm").read_text() == "aether-init\n"]
    return [node.daemon.pid, *sorted({int(pid) for pid in children + supervisors})]


def processor_seconds(pid: int) -> float:
    # This is the ID of a whole process's clock, as clock_getcpuclockid(3) computes it. It includes ended threads.
    return time.clock_gettime(~pid << 3 | 2)


def mebibytes(pid: int) -> float:
    """Returns the proportional set size of a process, which counts shared pages only once in a sum."""
    return int(Path(f"/proc/{pid}/smaps_rollup").read_text().split("Pss:")[1].split()[0]) / 1024


def measure(node: Node, what: str, seconds: int) -> None:
    time.sleep(SETTLING_SECONDS)
    before = {pid: processor_seconds(pid) for pid in own_processes(node)}
    time.sleep(seconds)
    shares = {pid: 100 * (processor_seconds(pid) - start) / seconds for pid, start in before.items()}
    report(f"{what}: processor time", "% of a core", sum(shares.values()))
    report("  of which the daemon", "% of a core", shares[node.daemon.pid])
    report(f"{what}: memory", "MiB", sum(map(mebibytes, before)))
    report("  of which the daemon", "MiB", mebibytes(node.daemon.pid))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=int, default=30)
    parser.add_argument("--output")
    options = parser.parse_args()
    node = Node()
    try:
        routes = {"http": f"127.0.0.1:{free_port()}"}
        fleet = Fleet(node, mqtt=True, routes=routes, apps={"allowUnsigned": True}, agents={"spares": 0})
        measure(node, "no resources", options.seconds)
        add_everything(node, fleet)
        measure(node, "one of every kind", options.seconds)
    finally:
        node.remove()
    save(options.output, platform.platform())


if __name__ == "__main__":
    main()
