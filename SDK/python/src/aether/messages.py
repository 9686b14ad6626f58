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
    # The name of the process, if the log merges several.
    process: NotRequired[str]


class LogOptions(TypedDict, total=False):
    follow: bool
    tail: int
    since: datetime | str
    # Apps have no streams.
    stream: Literal["stdout", "stderr", "all"]
    # Whether to read the log of the previous run, such as before a crash or a rollback.
    previous: bool
    # Whether to read a machine's console instead of the output of its process.
    console: bool
    # Limits the log of a pod to this container.
    container: str


class RunOptions(TypedDict, total=False):
    user: str
    directory: str
    env: Mapping[str, str]
    # The container of a pod to run in. The default is the first.
    container: str


class ExecOptions(RunOptions, total=False):
    # Whether input will be sent with `write`.
    stdin: bool
    tty: bool
    columns: int
    rows: int


@dataclass(frozen=True)
class Exit:
    """How a command has ended. Either `code` or `signal` is set."""

    code: int | None
    signal: int | None
    message: str | None


@dataclass(frozen=True)
class RunResult(Exit):
    """How a command has ended, and its output as text."""

    stdout: str
    stderr: str


class Change(TypedDict):
    """An event of a watch, which says that a resource was created, updated or deleted."""

    type: Literal["created", "updated", "deleted"]
    resource: Resource
    revision: int


class Reset(TypedDict):
    """Tells the caller to forget all resources. The existing ones follow as "created" events, and then "synced"."""

    type: Literal["reset"]


class Synced(TypedDict):
    """Marks the end of the initial listing."""

    type: Literal["synced"]
    revision: int


WatchEvent: TypeAlias = Change | Reset | Synced


class TurnMark(TypedDict):
    """Says that an agent's turn has started or was cancelled."""

    type: Literal["turn_start", "cancelled"]


class StepStart(TypedDict):
    """Begins a step of a turn. If the number has been seen before, the text of that step starts over."""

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
    """A flag that tells a loop to stop, such as `threading.Event`."""

    def is_set(self) -> bool: ...
