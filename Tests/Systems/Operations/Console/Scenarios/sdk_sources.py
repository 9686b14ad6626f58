"""Runs programs on the SDKs' sources, which is faster than installing their packages as sdk.py does."""

import os
import subprocess
import sys

from node import PATIENCE, PROJECT, Node

CLIENTS = os.path.dirname(os.path.abspath(__file__)) + "/sdk"
PYTHON = f"env PYTHONPATH={PROJECT}/SDK/python/src {sys.executable} -B -W error"
# As in Node 18.
NODE = "node --no-experimental-global-webcrypto"


def prepare(node: Node) -> None:
    """Puts the package `aether` and the programs for Node into the scenario's folder."""
    source = PROJECT + "/SDK/typescript"
    files = f"$(find {source}/src -name '*.ts' ! -name '*.d.ts')"
    node.sh(f"esbuild {files} --outdir=node_modules/aether/dist --target=es2020 --log-level=error")
    node.sh(f"cp {source}/package.json node_modules/aether; cp {CLIENTS}/swarm*.mjs .")
    # Wasmtime's cache outlasts the test, since compiling the engine takes seconds.
    node.environment["XDG_CACHE_HOME"] = PROJECT + "/.build/cache"


def converse(node: Node, command: str) -> subprocess.Popen[str]:
    """What asyncio only logs, such as an unclosed connection, becomes part of the output."""
    return node.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def expect_line(child: subprocess.Popen[str], expected: str) -> None:
    assert child.stdout
    line = child.stdout.readline()
    assert line == expected + "\n", f"{child.args}: {line}{child.communicate(timeout=PATIENCE)[0]}"
