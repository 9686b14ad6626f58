"""Counts the instructions of a board in QEMU (-icount, QMP's query-replay)."""

import json
import os
import shutil
import socket
from typing import Any, TextIO

from node import Node, write

# The NUCLEO's clock. Times that are derived from it assume one instruction per cycle.
NUCLEO_HERTZ = 400e6


class Counter:
    """Puts a QEMU that counts before the real one in the scenario's PATH."""

    monitor: TextIO

    def __init__(self, node: Node) -> None:
        self.path = node.folder + "/qmp"
        os.mkdir(node.folder + "/bin")
        command = f'exec {shutil.which("qemu-system-arm")} "$@" -icount shift=2 -qmp unix:{self.path},server,nowait'
        os.chmod(write(node.folder + "/bin/qemu-system-arm", f"#!/bin/sh\n{command}\n"), 0o755)
        node.environment["PATH"] = f"{node.folder}/bin:{node.environment['PATH']}"

    def connect(self) -> None:
        connection = socket.socket(socket.AF_UNIX)
        connection.connect(self.path)
        self.monitor = connection.makefile("rw")
        self.ask("qmp_capabilities")

    def ask(self, command: str, **arguments: object) -> Any:
        self.monitor.write(json.dumps({"execute": command, "arguments": arguments}) + "\n")
        self.monitor.flush()
        answer = next(
            answer for answer in map(json.loads, self.monitor) if "event" not in answer and "QMP" not in answer
        )
        assert "return" in answer, answer
        return answer["return"]

    def read(self) -> int:
        return int(self.ask("query-replay")["icount"])
