"""What a large app costs on an emulated board: prints rows as JSON.

The firmware and the daemon are the real ones. Each count covers everything that the board executes meanwhile, including its
network stack. Times are derived from the counts, at the NUCLEO's clock.
"""

import http.client
import json
import re
import sys
import time
from collections.abc import Iterator
from pathlib import Path

sys.path += map(str, Path(__file__).resolve().parents[2].glob("Tests/**/Scenarios"))

from boards import Boards
from counter import NUCLEO_HERTZ, Counter
from fleet import Fleet
from large_app import large_app
from node import Node, free_port, until

TOKEN = "0123456789abcdef"

Row = dict[str, object]


def row(metric: str, unit: str, ours: float, aim: str = "") -> Row:
    return {"metric": metric, "unit": unit, "ours": ours, "aim": aim, "runs": 1, "spread": 0}


def number(label: str, text: str) -> int:
    """Returns the number after a label in the output of the board's shell."""
    return int(re.findall(label + r": (\d+)", text)[0])


class Board:
    def __init__(self, node: Node) -> None:
        self.node = node
        self.fleet = Fleet(node)
        self.counter = Counter(node)
        self.port = free_port()
        self.boards = Boards(node, options=f"--http 127.0.0.1:{self.port}")
        self.counter.connect()
        self.shell(f"settings set secret.http {TOKEN}")

    def shell(self, line: str) -> str:
        return str(self.node.sh(f"aether device shell board-1 -- {line}"))

    def heap_bytes(self) -> int:
        return number("heap", self.shell("board info"))

    def settled_count(self) -> int:
        """Returns the count of instructions once the board has become idle."""
        while True:
            count = self.counter.read()
            time.sleep(0.3)
            if self.counter.read() - count < 100_000:
                return count

    def upload(self, name: str, module: bytes) -> tuple[int, int]:
        """Returns the instructions for receiving and storing a module, and those for validating and installing it."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=300)
        connection.putrequest("POST", f"/api/apps/install?name={name}")
        connection.putheader("Authorization", "Bearer " + TOKEN)
        connection.putheader("Content-Length", str(len(module)))
        start = self.counter.read()
        connection.endheaders(module[:-1])
        received = self.settled_count()
        connection.send(module[-1:])
        with connection.getresponse() as response:
            assert response.status == 200, response.read()
        return received - start, self.counter.read() - received

    def has_run(self, name: str, checksum: int) -> bool:
        return f"checksum {checksum}" in "".join(line for line in self.shell("log").splitlines() if name in line)


def times(board: Board) -> Iterator[Row]:
    module, checksum = large_app(100 << 10)
    receiving, installing = board.upload("timed", module)
    yield row("HTTP upload of an app: received, hashed, written", "instr./byte", receiving / len(module))
    yield row("  at 400 MHz", "MB/s", NUCLEO_HERTZ * len(module) / receiving / 1e6, ">= 2")
    yield row("installing 100 KiB: all functions validated, at 400 MHz", "ms", installing / NUCLEO_HERTZ * 1000)
    # An app whose entry point is not exported is loaded, and ends at once.
    board.upload("loaded", module.replace(b"\x04main", b"\x04idle"))
    for name, metric, aim in [
        ("loaded", "loading 100 KiB, at 400 MHz", "< 50"),
        ("timed", "loading 100 KiB and running all of its functions once, at 400 MHz", ""),
    ]:
        start = board.settled_count()
        board.shell(f"app start {name}")
        yield row(metric, "ms", (board.settled_count() - start) / NUCLEO_HERTZ * 1000, aim)
    assert board.has_run("timed", checksum)
    for name in ["loaded", "timed"]:
        board.shell(f"app uninstall {name}")


def overhead(board: Board, kibibytes: int, calls_all: bool) -> Row:
    """With all functions called, the figure includes the allocator's header and padding for each block of cached code."""
    name = f"app-{kibibytes}-{'all' if calls_all else 'one'}"
    module, checksum = large_app(kibibytes << 10, calls_all=calls_all)
    before = board.heap_bytes()
    board.upload(name, module)
    board.shell(f"app start {name}")
    until(lambda: board.has_run(name, checksum))
    description = board.shell(f"app info {name}")
    memory = number("memory", description)
    code = number("cached code", description)
    taken = board.heap_bytes() - before - memory - code
    board.shell(f"app uninstall {name}")
    called = "all functions" if calls_all else "one function"
    metric = f"RAM of an app of {kibibytes} KiB besides its memory and its cached code, {called} called"
    return row(metric, "bytes", taken, "< 24000")


def measure(node: Node) -> Iterator[Row]:
    board = Board(node)
    yield from times(board)
    # The heap grows with the first few dozen shell commands, which must not count as an app's RAM.
    for _ in range(64):
        board.heap_bytes()
    for kibibytes in [50, 100, 200]:
        yield overhead(board, kibibytes, calls_all=False)
        yield overhead(board, kibibytes, calls_all=True)
    board.boards.stop()


node = Node()
try:
    print(json.dumps(list(measure(node))))
finally:
    node.remove()
