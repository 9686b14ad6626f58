"""A daemon whose processor time is measured."""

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
    def __init__(self) -> None:
        self.node = Node()
        self.route_port = free_port()
        self.costs: dict[str, Cost] = {}

    def start(self) -> None:
        routes = {"http": f"127.0.0.1:{self.route_port}", "https": []}
        self.node.start(rate=FAST, routes=routes, agents={"spares": 0})

    def call(self, method: str, path: str, body: object = None) -> Any:
        connection = http.client.HTTPConnection("localhost")
        with socket.socket(socket.AF_UNIX) as connection.sock:
            connection.sock.connect(self.node.root + "/run/aetherd.sock")
            connection.request(method, path, None if body is None else json.dumps(body), {"content-type": "application/json"})
            response = connection.getresponse()
            text = response.read()
        assert response.status < 300, text
        return json.loads(text or "null")

    def declare(self, *documents: object) -> None:
        self.node.sh("aether apply --wait -f -", json.dumps(documents))

    def used(self) -> float:
        """Milliseconds of the daemon and its children."""
        return float(cpu_seconds(self.node.daemon.pid)) * 1000

    def settle(self) -> None:
        """Waits for work that goes on after a request is answered."""
        for _ in range(100):
            before = self.used()
            time.sleep(0.2)
            if self.used() - before < 10:
                return

    def job(self, name: str, work: str | Callable[[], object], scales: bool = True) -> None:
        """Work on everything: a function or a shell command."""
        before = self.used()
        if isinstance(work, str):
            self.node.sh(work)
        else:
            work()
        self.settle()
        self.costs[name] = Cost(self.used() - before, scales)

    def single(self, name: str, operation: Callable[[int], object], repeats: int = REPEATS) -> None:
        """An operation on one thing, which gets the number of its repetition."""
        self.job(name, lambda: [operation(number) for number in range(repeats)], scales=False)
        self.costs[name].milliseconds /= repeats

    def idle(self, scales: bool = False) -> None:
        self.job(f"idle for {IDLE_SECONDS} s", lambda: time.sleep(IDLE_SECONDS), scales)
