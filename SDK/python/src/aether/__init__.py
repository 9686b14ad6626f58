"""A client of the Aether daemon. Types of kinds and operations are in `aether.contract`, the engine in `aether.engine`."""

import importlib
from typing import TYPE_CHECKING

from .agent import AgentHandle, ChatEvent
from .ballots import BallotFields, Choice, Signer, digest_of, is_open, latest_ballots, sign_ballot, subject_of
from .client import Client, LogEntry
from .command import Exec, Exit, RunResult
from .connection import path
from .errors import ApiError
from .messages import Gap
from .resource import Resource, ResourceOf
from .swarm import SwarmHandle
from .watch import WatchEvent
from .workload import WorkloadHandle

if TYPE_CHECKING:
    from .aio.agent import AsyncAgentHandle
    from .aio.client import AsyncClient
    from .aio.command import AsyncExec
    from .aio.swarm import AsyncSwarmHandle
    from .aio.workload import AsyncWorkloadHandle
else:

    def __getattr__(name):
        """Imports the async client when it is first used, since aiohttp takes longer to load than all the rest."""
        modules = {
            "AsyncAgentHandle": "agent",
            "AsyncClient": "client",
            "AsyncExec": "command",
            "AsyncSwarmHandle": "swarm",
            "AsyncWorkloadHandle": "workload",
        }
        if name not in modules:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(importlib.import_module(f".aio.{modules[name]}", __name__), name)


__all__ = [
    "AgentHandle",
    "ApiError",
    "AsyncAgentHandle",
    "AsyncClient",
    "AsyncExec",
    "AsyncSwarmHandle",
    "AsyncWorkloadHandle",
    "BallotFields",
    "ChatEvent",
    "Choice",
    "Client",
    "Exec",
    "Exit",
    "Gap",
    "LogEntry",
    "Resource",
    "ResourceOf",
    "RunResult",
    "Signer",
    "SwarmHandle",
    "WatchEvent",
    "WorkloadHandle",
    "digest_of",
    "is_open",
    "latest_ballots",
    "path",
    "sign_ballot",
    "subject_of",
]
