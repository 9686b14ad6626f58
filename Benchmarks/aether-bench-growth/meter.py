"""Runs a daemon, and measures the CPU time that operations cost it."""

import http.client
import json
import socket
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from chats import FAST
from footprint import cpu_seconds
from node import Node, free_port

REPEATS = 10
IDLE_SECONDS = 2


@dataclass
class Cost:
    milliseconds: float
    # Whether the work itself is ten times as much at ten times the size.
    scales: bool


class Meter:
    """A daemon, and the costs that have been measured on it, by name."""

    def __init__(self) -> None:
        self.node = Node()
        self.route_port = free_port()
        self.costs: dict[str, Cost] = {}

    def start(self) -> None:
        routes = {"http": f"127.0.0.1:{self.route_port}", "https": []}
        self.node.start(rate=FAST, routes=routes, agents={"spares": 0})

    def call(self, method: str, path: str, body: object = None) -> Any:
        """Sends a request over the daemon's Unix socket, and returns the JSON of the response."""
        connection = http.client.HTTPConnection("localhost")
        with socket.socket(socket.AF_UNIX) as connection.sock:
            connection.sock.connect(self.node.root + "/run/aetherd.sock")
            connection.request(
                method, path, None if body is None else json.dumps(body), {"content-type": "application/json"}
            )
            response = connection.getresponse()
            text = response.read()
        assert response.status < 300, text
        return json.loads(text or "null")

    def apply(self, *documents: object) -> None:
        self.node.sh("aether apply --wait -f -", json.dumps(documents))

    def cpu_milliseconds(self) -> float:
        """Returns the CPU time that the daemon and its children have used so far."""
        return float(cpu_seconds(self.node.daemon.pid)) * 1000

    def wait_until_idle(self) -> None:
        """Waits for work that continues after a request has been answered."""
        for _ in range(100):
            before = self.cpu_milliseconds()
            time.sleep(0.2)
            if self.cpu_milliseconds() - before < 10:
                return

    def measure(self, name: str, work: str | Callable[[], object], scales: bool = True) -> None:
        """Records the cost of a function or a shell command. `scales` says whether its work grows with the size."""
        before = self.cpu_milliseconds()
        if isinstance(work, str):
            self.node.sh(work)
        else:
            work()
        self.wait_until_idle()
        self.costs[name] = Cost(self.cpu_milliseconds() - before, scales)

    def measure_each(self, name: str, operation: Callable[[int], object], repeats: int = REPEATS) -> None:
        """Records the mean cost of an operation on one item. The operation receives the number of its repetition."""
        self.measure(name, lambda: [operation(number) for number in range(repeats)], scales=False)
        self.costs[name].milliseconds /= repeats

    def measure_idle(self, scales: bool = False) -> None:
        self.measure(f"idle for {IDLE_SECONDS} s", lambda: time.sleep(IDLE_SECONDS), scales)
