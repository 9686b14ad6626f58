"""Generates the blocking client of the Python SDK from its client for asyncio."""

import re

MODULES = [
    "agent.py",
    "client.py",
    "command.py",
    "connection.py",
    "follow.py",
    "swarm.py",
    "typed.py",
    "watch.py",
    "workload.py",
]
RULES = [
    (r"\b(async|await) ", ""),
    (r"\bAsyncGenerator\[(\w+), None\]", r"Generator[\1, None, None]"),
    (r"\bAsync(?=[A-Z])", ""),
    (r"\b__a(enter|exit|iter)__\b", r"__\1__"),
    (r"\bcontextlib\.(?:async(contextmanager)|a(closing))\b", r"contextlib.\1\2"),
    # The blocking module is one package further up. There, `.transport` is the blocking one.
    (r"(?m)^from \.\.", "from ."),
]


def blocking(name: str, source: str) -> str:
    """Returns the source of the blocking counterpart of the module aio/NAME."""
    for pattern, replacement in RULES:
        source = re.sub(pattern, replacement, source)
    return f"# Written by scripts/generate from aio/{name}; do not edit.\n# fmt: off\n# ruff: noqa\n{source}"
