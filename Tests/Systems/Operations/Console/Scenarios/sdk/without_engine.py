"""A package without the engine has a working client, and can load the engine. Arguments: AUTOMATON [MODULE]"""

import asyncio
import sys
import unittest
from pathlib import Path

from aether import AsyncClient, Client
from aether.engine import Engine, EngineError

refused = unittest.TestCase().assertRaisesRegex

client = Client()
assert client.list("cells") == []
with refused(EngineError, r"without the engine.*Engine\(Client\(\)\)"):
    Engine()
with refused(EngineError, "none.wasm does not exist.*/console/toolchain.wasm"):
    Engine("none.wasm")

assert asyncio.run(AsyncClient().download_engine()) == Path("toolchain.wasm").read_bytes()
engine = Engine(sys.argv[2] if sys.argv[2:] else client)
assert engine.check({"text": Path(sys.argv[1]).read_bytes()})["valid"]
print("done")
