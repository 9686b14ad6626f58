"""python receipt.py receipt.json FINGERPRINT: verifies what `aether swarm receipt` has printed, without a daemon."""

import sys
from pathlib import Path

from aether.engine import Engine

verdict = Engine().verify_receipt(Path(sys.argv[1]).read_bytes(), fingerprint=sys.argv[2])
print(f"valid: {verdict['initiative']['title']}" if verdict["valid"] is True else f"not valid: {verdict['reason']}")
