"""Measures how much longer the debug programs of `make run` take than those of a release. Needs nginx and wrk."""

import argparse
import json
import os
import platform
import re
import statistics
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path += [str(folder) for name in ["Benchmarks", "Tests/**/Scenarios"] for folder in ROOT.glob(name)]

from node import PROGRAMS, Node, free_port, until, write
from single_run import report, save

START_NGINX = 'echo "$0" >/dev/shm/conf; exec /usr/sbin/nginx -e stderr -c /dev/shm/conf'
NGINX_SETTINGS = """user root; daemon off; master_process off; pid /dev/null; events {}
    http { access_log off; keepalive_requests 100000000; server { listen 8000; return 200 hello; }
    client_body_temp_path /tmp; proxy_temp_path /tmp; fastcgi_temp_path /tmp; uwsgi_temp_path /tmp; scgi_temp_path /tmp; }"""


class Build:
    """A daemon of one build, with a route to nginx."""

    def __init__(self, programs: str) -> None:
        self.programs = os.path.abspath(programs)
        self.port = free_port()
        self.applied_count = 0
        self.node = Node()
        self.node.environment["PATH"] = f"{self.programs}:{os.environ['PATH']}"

    def start(self) -> None:
        self.node.start(routes={"http": f"127.0.0.1:{self.port}", "https": f"127.0.0.1:{free_port()}"})
        self.node.apply(
            "Pod", "web", containers=[{"name": "main", "command": ["/bin/sh", "-c", START_NGINX, NGINX_SETTINGS]}]
        )
        paths = [{"pod": "web", "port": 8000}]
        self.node.apply(
            "Route", "web", wait="Ready", host="localhost", paths=paths, tls={"issuer": "node", "redirect": False}
        )
        until(lambda: self.node.succeeds(f"curl -fs --noproxy '*' http://localhost:{self.port}/"))

    def time_command(self, *arguments: str) -> float:
        begin = time.perf_counter()
        subprocess.run(
            [f"{self.programs}/aether", *arguments], env=self.node.environment, capture_output=True, check=True
        )
        return time.perf_counter() - begin

    def time_run(self) -> float:
        return self.time_command("run", "--rm", "--", "true")

    def time_apply(self) -> float:
        self.applied_count += 1
        cell = {"kind": "Cell", "metadata": {"name": f"cell-{self.applied_count}"}, "spec": {"stopped": True}}
        return self.time_command("apply", "-f", write(self.node.folder + "/cell.json", json.dumps(cell)))

    def time_request(self) -> float:
        """Returns the inverse of the rate of requests, with 16 connections."""
        text = self.node.sh(f"wrk -t1 -c16 -d2 http://localhost:{self.port}/")
        assert not re.search("Socket errors|Non-2xx", text), text
        return 1 / float(text.split("Requests/sec:")[1].split()[0])


def compare(title: str, measure: Callable[[Build], float], debug: Build, release: Build, runs: int) -> None:
    pairs = [(measure(debug), measure(release)) for _ in range(runs)]
    report(f"{title}, debug", "µs", 1e6 * statistics.median(ours for ours, _ in pairs))
    report(f"{title}, release", "µs", 1e6 * statistics.median(peer for _, peer in pairs))
    report(
        f"{title}, debug : release (aim: at most 150)",
        "%",
        statistics.median(100 * ours / peer for ours, peer in pairs),
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--debug", default=".build/debug", help="the folder of the debug programs")
    parser.add_argument("--output", help="write the results as JSON")
    options = parser.parse_args()
    debug = Build(options.debug)
    release = Build(PROGRAMS)
    try:
        debug.start()
        release.start()
        compare("aether run --rm -- true", Build.time_run, debug, release, runs=40)
        compare("aether apply of a cell", Build.time_apply, debug, release, runs=40)
        compare("a request through a route", Build.time_request, debug, release, runs=5)
    finally:
        debug.node.remove()
        release.node.remove()
    save(options.output, f"{os.cpu_count()} CPUs, Linux {platform.release()}")


if __name__ == "__main__":
    main()
