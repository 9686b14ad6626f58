"""Times the work of the daemon's confined children. --peer compares another build, such as one without them."""

import argparse
import base64
import platform
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path

sys.path += [
    str(folder)
    for name in ["Benchmarks", "Tests/**/Scenarios"]
    for folder in Path(__file__).resolve().parents[2].glob(name)
]

import wasmtime
from holders import NGINX
from node import PROJECT, Node, free_port, same
from single_run import report, save

APP = """(module
  (import "akira_time" "get_time_ms" (func $now (result i64)))
  (memory (export "memory") 1 1)
  (func (export "main") (result i32) (local $left i32)
    (local.set $left (i32.const 10000000))
    (loop
      (drop (call $now))
      (br_if 0 (local.tee $left (i32.sub (local.get $left) (i32.const 1)))))
    (i32.const 0)))"""


def prepare(node: Node) -> dict[str, Callable[[], float]]:
    """Starts a daemon with its workloads, and returns the measurements by name. Each returns milliseconds."""
    route_port = free_port()
    pod_port = free_port()
    node.start(
        routes={"http": f"127.0.0.1:{route_port}"},
        apps={"allowUnsigned": True},
        agents={"spares": 0},
        trash={"keep": "0s"},
    )
    server = {
        "name": "main",
        "command": [word.replace("requests 20", "requests 1000") for word in NGINX],
        "user": 65534,
    }
    node.apply("Pod", "web", containers=[server], ports=[{"port": 8000, "hostPort": pod_port}])
    node.apply("Route", "web", wait="Ready", host="web.test", paths=[{"pod": "web", "port": 8000}])
    files_port = free_port()
    node.sh("truncate -s 512M large")
    node.spawn(f"busybox httpd -f -p 127.0.0.1:{files_port}")
    egress = [{"host": f"127.0.0.1:{port}", "private": True} for port in [pod_port, files_port]]
    node.apply("Agent", "scout", wait=None, isolation="cell", egress=egress)
    source = {"data": base64.b64encode(wasmtime.wat2wasm(APP)).decode()}
    node.apply("App", "calls", wait=None, source=source, autostart=False)
    node.sh("aether wait agent/scout app/calls --for ready")
    image = node.sh(f"cd {PROJECT}; realpath $(scripts/testing/debian-image)")

    def time_command(command: str, cleanup: str = ":") -> float:
        start = time.monotonic()
        same(node.spawn(f"{command} >/dev/null").wait(), 0)
        seconds = time.monotonic() - start
        node.sh(cleanup)
        return seconds * 1000

    def time_requests(options: str) -> float:
        """Returns the milliseconds that 10,000 requests take at the rate that wrk measures."""
        output = node.sh(f"wrk -t1 -c64 -d2 {options} -H 'Host: web.test' http://127.0.0.1:{route_port}")
        assert "Non-2xx" not in output, output
        requests_per_second = float(output.split("Requests/sec:")[1].split()[0])
        return 1000 * 10_000 / requests_per_second

    curl = "aether agent exec scout -- curl -fsS --noproxy '' -o /dev/null"
    return {
        "10,000 requests through a route": lambda: time_requests(""),
        "the same, with a connection for each": lambda: time_requests("-H 'Connection: close'"),
        "1,000 requests of an agent, one after the other": lambda: time_command(
            f"{curl} 127.0.0.1:{pod_port}/[1-1000]"
        ),
        "the same with POST, which connects each time": lambda: time_command(
            f"{curl} -d x 127.0.0.1:{pod_port}/[1-1000]"
        ),
        "an agent downloads 512 MiB": lambda: time_command(f"{curl} 127.0.0.1:{files_port}/large"),
        "import of Debian's image": lambda: time_command(
            f"aether image import {image} --name debian", "aether image remove --purge debian; sync"
        ),
        "an app starts, makes 10 million calls and ends": lambda: time_command(
            "timeout 60 sh -ec 'aether app start calls; until aether get app calls | grep -q Completed; do sleep 0.01; done'"
        ),
    }


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--peer", help="a folder with aetherd, aether and aether-agent")
parser.add_argument("--runs", type=int, default=3)
parser.add_argument("--output")
options = parser.parse_args()
nodes = [Node() for _ in range(2 if options.peer else 1)]
if options.peer:
    nodes[1].environment["PATH"] = f"{Path(options.peer).resolve()}:{nodes[1].environment['PATH']}"
try:
    builds = [prepare(node) for node in nodes]
    for metric in builds[0]:
        runs = [[jobs[metric]() for jobs in builds] for _ in range(options.runs)]
        report(metric, "ms", statistics.median(run[0] for run in runs))
        if options.peer:
            report(metric + ", against the peer", "%", statistics.median(100 * ours / peer for ours, peer in runs))
finally:
    for node in nodes:
        node.remove()
save(options.output, platform.platform())
