import collections
import contextlib
import json
from collections.abc import AsyncIterator
from enum import IntEnum
from typing import Literal

from typing_extensions import Self
from websockets.exceptions import ConnectionClosed

from ..errors import ApiError, error_of, invalid, unavailable
from ..messages import ExecOptions, Exit, RunOptions, RunResult
from .transport import WebSocket, close_websocket, in_background, send_message

__all__ = ["PROTOCOL", "AsyncExec", "ExecOptions", "Exit", "RunOptions", "RunResult"]

PROTOCOL = "aether.exec.v1"
MESSAGE_BYTES_MAX = 8 << 10
OUTPUT_BYTES_MAX = 64 << 20
TERMINAL_SIZE_MAX = 65535
SIGNAL_MAX = 64


class Channel(IntEnum):
    """The first byte of each message of the exec protocol, which says what the rest is."""

    STDIN = 0
    STDOUT = 1
    STDERR = 2
    END_OF_INPUT = 3
    SIZE = 4
    EXIT = 5
    SIGNAL = 6
    READY = 7


def require_in_range(field: str, value: int, maximum: int) -> int:
    """Returns the value if it is between 1 and `maximum`, and raises ApiError otherwise."""
    if not 1 <= value <= maximum:
        raise invalid(field, f"is {value}", f"1 to {maximum}")
    return value


class AsyncExec:
    """A running command. Iterating over it yields its output, and leaving its `with` block ends it.

    Input can be written while the output is being read.
    """

    def __init__(self, socket: WebSocket, *, waits_for_ready: bool = False) -> None:
        self._socket = socket
        self._is_starting = waits_for_ready
        self._exit: Exit | None = None
        # The messages that a machine sends before it is ready are kept here until the caller reads them.
        self._startup_messages: collections.deque[bytes] = collections.deque(maxlen=1024)

    async def _wait_until_ready(self) -> None:
        try:
            while self._is_starting:
                message = await self._receive()
                self._startup_messages.append(message)
                self._is_starting = message[0] not in (Channel.READY, Channel.EXIT)
        except BaseException:
            await self.close()
            raise

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def __aiter__(self) -> AsyncIterator[tuple[Literal["stdout", "stderr"], bytes]]:
        await self._wait_until_ready()
        while self._exit is None:
            message = self._startup_messages.popleft() if self._startup_messages else await self._receive()
            if message[0] in (Channel.STDOUT, Channel.STDERR):
                yield "stdout" if message[0] == Channel.STDOUT else "stderr", message[1:]
            elif message[0] == Channel.EXIT:
                await self.close()
                end = json.loads(message[1:])
                if "error" in end:
                    raise error_of(end["error"])
                self._exit = Exit(end.get("code"), end.get("signal"), end.get("message"))

    async def wait(self) -> Exit:
        """Waits until the command has exited. Output that has not been read is dropped."""
        while self._exit is None:
            async for _ in self:
                pass
        return self._exit

    async def write(self, content: str | bytes) -> None:
        """Writes to standard input, and waits while the command does not read. Input after its exit is dropped."""
        content = content.encode() if isinstance(content, str) else content
        for start in range(0, len(content), MESSAGE_BYTES_MAX):
            await self._send(Channel.STDIN, content[start : start + MESSAGE_BYTES_MAX])

    async def end(self) -> None:
        """Closes standard input."""
        await self._send(Channel.END_OF_INPUT, b"")

    async def resize(self, columns: int, rows: int) -> None:
        require_in_range("columns", columns, TERMINAL_SIZE_MAX)
        require_in_range("rows", rows, TERMINAL_SIZE_MAX)
        size = columns << 16 | rows
        await self._send(Channel.SIZE, size.to_bytes(4, "big"))

    async def signal(self, number: int) -> None:
        await self._send(Channel.SIGNAL, bytes([require_in_range("signal", number, SIGNAL_MAX)]))

    async def close(self) -> None:
        """Closes the connection; the daemon then ends the command."""
        await close_websocket(self._socket)

    async def communicate(self, input: str | bytes | None = None) -> RunResult:
        """Sends all input, and returns the output as text when the command has ended."""

        async def write_input() -> None:
            if input is not None:
                await self.write(input)
                await self.end()

        await self._wait_until_ready()
        output = {"stdout": bytearray(), "stderr": bytearray()}
        with in_background(write_input):
            async for stream, chunk in self:
                output[stream] += chunk
                if len(output[stream]) > OUTPUT_BYTES_MAX:
                    raise ApiError(
                        413, "TOO_LARGE", "the command wrote more than 64 MiB; use exec, which streams its output"
                    )
        end = await self.wait()
        stdout = output["stdout"].decode(errors="replace")
        stderr = output["stderr"].decode(errors="replace")
        return RunResult(end.code, end.signal, end.message, stdout, stderr)

    async def _receive(self) -> bytes:
        try:
            return await self._socket.recv(decode=False)
        except ConnectionClosed as error:
            reason = error.rcvd.reason if error.rcvd else ""
            raise unavailable(f"the connection ended before the command did: {reason or 'it was lost'}") from None

    async def _send(self, channel: Channel, content: bytes) -> None:
        await self._wait_until_ready()
        # The reader reports a lost connection.
        with contextlib.suppress(ConnectionClosed, OSError, ValueError):
            await send_message(self._socket, bytes([channel]) + content)
