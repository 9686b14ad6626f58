# Written by scripts/generate from aio/agent.py; do not edit.
# fmt: off
# ruff: noqa
import json
import uuid
from collections.abc import Generator, Sequence
from typing import TYPE_CHECKING, Literal

from typing_extensions import Unpack
from websockets.exceptions import ConnectionClosed

from .endpoint import path
from .errors import ApiError, invalid, unavailable
from .messages import (
    ChatEvent,
    FileEntry,
    StepStart,
    TextDelta,
    ThinkingDelta,
    ToolComplete,
    ToolStart,
    TurnComplete,
    TurnMark,
)
from .command import Exec, ExecOptions, RunOptions, RunResult
from .transport import Body, WebSocket, close_websocket, sleep

if TYPE_CHECKING:
    from .client import Client

__all__ = [
    "AgentHandle",
    "ChatEvent",
    "FileEntry",
    "StepStart",
    "TextDelta",
    "ThinkingDelta",
    "ToolComplete",
    "ToolStart",
    "TurnComplete",
    "TurnMark",
]

PROMPT_BYTES_MAX = 1 << 20
ATTEMPTS_MAX = 60
# After these close codes the turn continues: the connection broke, or the agent or the daemon is restarting.
INTERRUPTIONS = (1006, 4012)


class AgentHandle:
    """A handle to an agent. Every request wakes the agent if it is hibernated."""

    def __init__(self, client: "Client", name: str) -> None:
        self.client = client
        self.name = name
        self._path = path("/v1/agents/{}", name)

    def chat(self, prompt: str, *, workspace: str | None = None) -> Generator[ChatEvent, None, None]:
        """Runs one turn and yields its events. A turn that fails raises ApiError; closing the generator cancels it.

        After a lost connection it resumes the turn, without running the prompt twice or repeating an event.
        """
        key = str(uuid.uuid4())
        fields = {"type": "prompt", "request_id": key, "key": key, "prompt": prompt, "workspace": workspace}
        message = json.dumps(fields, ensure_ascii=False)
        if len(message.encode()) > PROMPT_BYTES_MAX:
            raise invalid("prompt", "is too long", "1 MiB as JSON")
        last_seq = 0
        failures = 0
        while failures < ATTEMPTS_MAX:
            if socket := self._open_chat(is_retry=failures > 0):
                has_ended = False
                try:
                    socket.send(message)
                    while not has_ended:
                        event = json.loads(socket.recv())
                        is_repeated = 0 < event.get("seq", 0) <= last_seq
                        if is_repeated:
                            continue
                        last_seq = event.get("seq", last_seq)
                        failures = 0
                        has_ended = event["type"] in ("turn_complete", "cancelled", "error")
                        if event["type"] == "error":
                            raise ApiError(422, event.get("code", "TURN_ERROR"), event["error"])
                        yield event
                    return
                except ConnectionClosed as error:
                    if (end := error.rcvd) and end.code not in INTERRUPTIONS:
                        raise ApiError(409, "CONFLICT", end.reason or f"the chat ended with {end.code}") from None
                finally:
                    cancel = json.dumps({"type": "cancel", "request_id": key})
                    close_websocket(socket, None if has_ended else cancel)
            failures += 1
            sleep(min(failures / 10, 2))
        raise unavailable("the connection to the agent keeps dropping")

    def _open_chat(self, *, is_retry: bool) -> WebSocket | None:
        """Opens the chat's WebSocket. On a retry it returns None if the daemon is still unavailable."""
        try:
            agent = self.client.get("agents", self.name) if is_retry else None
            # An image's own runtime ignores idempotency keys, and would run the prompt again.
            if agent and agent["spec"].get("speaks") == "websocket":
                raise ApiError(409, "CONFLICT", "the connection broke, and this agent's runtime cannot resume a turn")
            return self.client.socket(self._path + "/chat")
        except ApiError as error:
            if is_retry and error.code == "UNAVAILABLE":
                return None
            raise

    def ask(self, prompt: str, *, workspace: str | None = None) -> str:
        """Runs one turn, and returns the text of its last step."""
        parts: list[str] = []
        for event in self.chat(prompt, workspace=workspace):
            if event["type"] == "step_start":
                parts = []
            elif event["type"] == "text_delta":
                parts.append(event["text"])
            elif event["type"] == "cancelled":
                raise ApiError(409, "CONFLICT", "the turn was cancelled")
        return "".join(parts)

    def run(
        self, command: Sequence[str], *, input: str | bytes | None = None, **options: Unpack[RunOptions]
    ) -> RunResult:
        """Runs a command in the default workspace, and waits until it exits."""
        return self.client.run("agents", self.name, command, input=input, **options)

    def exec(self, command: Sequence[str], **options: Unpack[ExecOptions]) -> Exec:
        """Starts a command in the agent, and streams its input and output."""
        return self.client.exec("agents", self.name, command, **options)

    def list_files(self, folder: str | None = None, *, workspace: str | None = None) -> list[FileEntry]:
        answer = self.client.request("GET", self._path + "/files", query={"path": folder, "workspace": workspace})
        return list(answer["items"])

    def read_file(self, file: str, *, workspace: str | None = None) -> bytes:
        query = {"path": file, "workspace": workspace}
        return self.client._read("GET", self._path + "/file", query=query)

    def write_file(self, file: str, content: Body, *, workspace: str | None = None) -> None:
        self.client.request(
            "PUT", self._path + "/file", query={"path": file, "workspace": workspace}, body=content
        )

    def delete_file(self, file: str, *, workspace: str | None = None) -> None:
        """Deletes a file or a folder."""
        self.client.request("DELETE", self._path + "/file", query={"path": file, "workspace": workspace})

    def control(self, action: Literal["start", "stop", "restart", "hibernate", "wake"]) -> None:
        """Requests an action, and returns when it has taken effect."""
        self.client.call("POST /v1/agents/{name}/control", name=self.name, json={"action": action})
        self.settle()

    def settle(self) -> None:
        """Waits until the agent is in its desired state, and raises ApiError if it fails to get there."""
        while True:
            # The daemon holds this request for up to a second.
            state = self.client.call("GET /v1/agents/{name}/state", name=self.name)
            if state["phase"] == "Error":
                raise ApiError(422, "FAILED_PRECONDITION", state["message"])
            if state["settled"]:
                return

    def delete(self) -> None:
        """Deletes the agent with its files and its record."""
        self.client.delete("agents", self.name)
