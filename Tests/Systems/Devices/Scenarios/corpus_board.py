"""Has an emulated board answer the requests of the automata's corpus: corpus_board.py BOARD REQUESTS ANSWERS"""

import os
import select
import shlex
import subprocess
import sys
import tempfile
import tty
from pathlib import Path

from emulators import NRF52840DK, NucleoH753ZI, Pico
from node import PATIENCE, PROJECT, until


class Host:
    """What an emulator needs of a node."""

    def __init__(self, folder):
        self.folder, self.processes = folder, []

    def spawn(self, command, **options):
        self.processes.append(subprocess.Popen(shlex.split(command), text=True, **options))
        return self.processes[-1]


class Line:
    def __init__(self, path):
        self.descriptor, self.received = os.open(path, os.O_RDWR | os.O_NOCTTY), b""
        tty.setraw(self.descriptor)

    def receive(self):
        assert select.select([self.descriptor], [], [], 2 * PATIENCE)[0], f"the board is silent after {self.received[-200:]}"
        self.received += os.read(self.descriptor, 4096)

    def skip(self, mark):
        for _ in range(5000):
            if mark in self.received:
                self.received = self.received.partition(mark)[2]
                return
            self.receive()
        raise AssertionError(f"the board never said {mark}")

    def take(self, count):
        while len(self.received) < count:
            self.receive()
        taken, self.received = self.received[:count], self.received[count:]
        return taken


def ask(line, requests, answers):
    line.skip(b"ready\n")
    while header := requests.read(4):
        rest = header + requests.read(int.from_bytes(header, "little"))
        while rest:
            rest = rest[os.write(line.descriptor, rest) :]
        print(f"asked up to byte {requests.tell()}", file=sys.stderr)
        line.skip(b"answer\n")
        header = line.take(4)
        answers.write(header + line.take(int.from_bytes(header, "little")))


def main(board, requests, answers):
    kind = next(kind for kind in [NRF52840DK, NucleoH753ZI, Pico] if kind.name == board)
    with tempfile.TemporaryDirectory() as folder, open(requests, "rb") as asked, open(answers, "wb", buffering=0) as answered:
        host, program = Host(folder), os.environ.get("AETHER_PROGRAMS", f"{PROJECT}/.build/debug") + "/aether"
        image = [program, "device", "image", board, folder, "--no-enrol", "--firmware", f"{PROJECT}/.build/board-corpus"]
        subprocess.run(image, env={"HOME": folder}, check=True)
        try:
            emulated = kind(host, next(Path(folder).glob(board + ".*")), folder + "/line")
            until(lambda: os.path.exists(folder + "/line"))
            ask(Line(folder + "/line"), asked, answered)
            assert emulated.faults() == []
        finally:
            for process in host.processes:
                process.stdin.close()
                process.kill()


if __name__ == "__main__":
    main(*sys.argv[1:])
