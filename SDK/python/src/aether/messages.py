"""The types that `Client` and `AsyncClient` take and return, besides those of the contract."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal, Protocol, TypeAlias

from typing_extensions import NotRequired, TypedDict

from .resource import Resource

Sandboxes: TypeAlias = Literal["cells", "processes", "deployments", "pods", "machines", "agents"]
Progress: TypeAlias = Callable[[int, int], object]


class LogEntry(TypedDict):
    time: str
    line: str
    # Apps have a level and a number instead of a stream.
    stream: NotRequired[Literal["stdout", "stderr"]]
    level: NotRequired[str]
    number: NotRequired[int]
    # Where the log is that of several.
    process: NotRequired[str]


class LogOptions(TypedDict, total=False):
    follow: bool
    tail: int
    since: datetime | str
    # Not for apps.
    stream: Literal["stdout", "stderr", "all"]
    # The log of the previous run, such as before a crash or a rollback.
    previous: bool
    # Of a machine: its console instead of its process.
    console: bool
    # Of a pod: only this one.
    container: str


class RunOptions(TypedDict, total=False):
    user: str
    directory: str
    env: Mapping[str, str]
    # Of a pod; otherwise its first.
    container: str


class ExecOptions(RunOptions, total=False):
    # Whether input will be sent with `write`.
    stdin: bool
    tty: bool
    columns: int
    rows: int


@dataclass(frozen=True)
class Exit:
    """Has `code` or `signal`."""

    code: int | None
    signal: int | None
    message: str | None


@dataclass(frozen=True)
class RunResult(Exit):
    stdout: str
    stderr: str


class Change(TypedDict):
    type: Literal["created", "updated", "deleted"]
    resource: Resource
    revision: int


class Reset(TypedDict):
    """Forget all resources; those that exist follow as "created", then "synced"."""

    type: Literal["reset"]


class Synced(TypedDict):
    type: Literal["synced"]
    revision: int


WatchEvent: TypeAlias = Change | Reset | Synced


class TurnMark(TypedDict):
    type: Literal["turn_start", "cancelled"]


class StepStart(TypedDict):
    """With a number that was there before, the text of this step starts over."""

    type: Literal["step_start"]
    step: int


class TextDelta(TypedDict):
    type: Literal["text_delta"]
    text: str


class ThinkingDelta(TypedDict):
    type: Literal["thinking_delta"]
    thinking: str


class ToolStart(TypedDict):
    type: Literal["tool_start"]
    tool_id: str
    tool_name: str
    args: Any


class ToolComplete(TypedDict):
    type: Literal["tool_complete"]
    tool_id: str
    result: Any
    is_error: bool


class TurnComplete(TypedDict):
    type: Literal["turn_complete"]
    steps: int
    input_tokens: int
    output_tokens: int


ChatEvent: TypeAlias = TurnMark | StepStart | TextDelta | ThinkingDelta | ToolStart | ToolComplete | TurnComplete


class FileEntry(TypedDict):
    name: str
    type: str
    size: int
    modified: int


class Gap(TypedDict):
    """The numbers of the first and the last event of a swarm that were missed."""

    first: int
    last: int


class StopEvent(Protocol):
    """Such as `threading.Event`."""

    def is_set(self) -> bool: ...
