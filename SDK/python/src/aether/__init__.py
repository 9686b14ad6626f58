"""A client of the Aether daemon. Types of kinds and operations are in `aether.contract`, the engine in `aether.engine`."""

from .agent import AgentHandle, ChatEvent
from .client import Client, LogEntry
from .command import Exec, Exit, RunResult
from .connection import path
from .errors import ApiError
from .resource import Resource, ResourceOf
from .watch import WatchEvent

__all__ = [
    "AgentHandle",
    "ApiError",
    "ChatEvent",
    "Client",
    "Exec",
    "Exit",
    "LogEntry",
    "Resource",
    "ResourceOf",
    "RunResult",
    "WatchEvent",
    "path",
]
