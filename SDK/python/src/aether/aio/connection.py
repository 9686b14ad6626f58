import contextlib
import json as jsonlib
import random
import re
from collections.abc import AsyncGenerator, AsyncIterator, Sequence
from typing import Any

from websockets.exceptions import InvalidStatus

from ..endpoint import MESSAGE_BYTES_MAX, Endpoint, File, Headers, Query, path, segment, target
from ..errors import ApiError, invalid, refusal
from ..resource import Resource
from .transport import AsyncBody, Exchange, Response, WebSocket, open_websocket, reaching, send_request, sleep

__all__ = ["AsyncBody", "AsyncConnection", "AsyncUntyped", "File", "Headers", "Query", "lines_of", "path"]

ATTEMPTS_MAX = 5
RETRY_AFTER_MAX_SECONDS = 30


async def lines_of(exchange: Exchange) -> AsyncIterator[str]:
    """Leaves closing to its caller: at its end an event loop closes all generators at once, also nested ones."""
    rest = b""
    while True:
        with reaching():
            piece = await exchange.read_piece()
        if not piece:
            break
        *lines, rest = (rest + piece).split(b"\n")
        if len(rest) > MESSAGE_BYTES_MAX:
            raise ApiError(413, "TOO_LARGE", "the answer has a line of more than 16 MiB")
        for line in lines:
            yield line.decode(errors="replace")
    if rest:
        yield rest.decode(errors="replace")


async def refusal_of(exchange: Exchange) -> ApiError:
    answer = b""
    with reaching():
        while len(answer) < MESSAGE_BYTES_MAX and (piece := await exchange.read_piece()):
            answer += piece
    return refusal(exchange.response.status, answer)


class AsyncConnection:
    """Requests, streams and WebSockets with the caller's credentials.

    Each has a connection of its own, so threads and tasks can share a client, and it does not have to be closed.
    """

    def __init__(
        self,
        url: str | None = None,
        *,
        token: str | None = None,
        owner: str | None = None,
        ca: File | None = None,
        cert: File | None = None,
        key: File | None = None,
    ) -> None:
        """Connects with the first request.

        url: https://HOST:PORT or unix:///PATH; by default AETHER_SERVER, or else the daemon of this machine.
        token: by default AETHER_TOKEN.
        owner: act for this owner; for administrators.
        ca: file of the daemon's authority; by default the one in the token, or else those of the system.
        cert, key: files of a client certificate, in place of a token.
        """
        self._endpoint = Endpoint(url, token=token, owner=owner, ca=ca, cert=cert, key=key)
        self.url = self._endpoint.url

    async def request(
        self,
        method: str,
        path: str,
        *,
        query: Query | None = None,
        json: object = None,
        body: AsyncBody | None = None,
        headers: Headers | None = None,
    ) -> Any:
        """Sends a request and reads the answer as JSON; an empty answer is None."""
        answer = await self._read(method, path, query=query, json=json, body=body, headers=headers)
        return jsonlib.loads(answer) if answer else None

    @contextlib.asynccontextmanager
    async def fetch(
        self,
        method: str,
        path: str,
        *,
        query: Query | None = None,
        json: object = None,
        body: AsyncBody | None = None,
        headers: Headers | None = None,
    ) -> AsyncIterator[Response]:
        """Raises ApiError for an error status. When the caller is rate limited it waits and tries again, four times."""
        exchange = await self._send(method, path, query=query, json=json, body=body, headers=headers)
        async with contextlib.aclosing(exchange):
            yield exchange.response

    async def lines(
        self, path: str, *, query: Query | None = None, headers: Headers | None = None
    ) -> AsyncGenerator[str, None]:
        """The lines of the answer to a GET as they arrive. Leaving the loop ends the request."""
        exchange = await self._send("GET", path, query=query, headers=headers)
        async with contextlib.aclosing(exchange):
            async for line in lines_of(exchange):
                yield line

    async def socket(self, path: str, *, query: Query | None = None, protocols: Sequence[str] = ()) -> WebSocket:
        """An open WebSocket; use it as a context manager."""
        address = self._endpoint.prefix + target(path, query)
        with reaching():
            try:
                return await open_websocket(self._endpoint, address, protocols)
            except InvalidStatus as error:
                raise refusal(error.response.status_code, bytes(error.response.body)) from None

    async def _read(self, method: str, path: str, **options: Any) -> bytes:
        async with self.fetch(method, path, **options) as response:
            with reaching():
                return await response.read()

    async def _get_within(self, seconds: float, path: str, query: Query | None) -> Any:
        """A daemon that is silent for `seconds` counts as unreachable."""
        exchange = await self._send("GET", path, query=query, silence_seconds=seconds)
        async with contextlib.aclosing(exchange):
            with reaching():
                answer = await exchange.response.read()
        return jsonlib.loads(answer)

    async def _send(
        self,
        method: str,
        path: str,
        *,
        query: Query | None = None,
        json: object = None,
        body: AsyncBody | None = None,
        headers: Headers | None = None,
        silence_seconds: float | None = None,
    ) -> Exchange:
        fields = self._endpoint.credentials | {"host": self._endpoint.authority}
        if json is not None:
            body = jsonlib.dumps(json)
            fields["content-type"] = "application/json"
        elif body is not None:
            fields["content-type"] = "application/octet-stream"
        fields |= {name.lower(): value for name, value in (headers or {}).items()}
        content = body.encode() if isinstance(body, str) else body
        address = self._endpoint.prefix + target(path, query)
        # A stream can be sent only once.
        attempts = ATTEMPTS_MAX if content is None or isinstance(content, bytes) else 1
        attempt = 1
        while True:
            with reaching():
                exchange = await send_request(self._endpoint, method, address, content, fields, silence_seconds)
            if exchange.response.status < 400:
                return exchange
            async with contextlib.aclosing(exchange):
                error = await refusal_of(exchange)
            seconds = exchange.response.headers.get("retry-after", "")
            if (
                error.status != 429
                or attempt == attempts
                or not seconds.isdecimal()
                or int(seconds) > RETRY_AFTER_MAX_SECONDS
            ):
                raise error
            # At random, so that requests that were refused together do not come back together.
            await sleep(int(seconds) + random.uniform(0, attempt / 4))
            attempt += 1


class AsyncUntyped(AsyncConnection):
    """What `call`, `get` and `list` do; `AsyncTyped` gives them their types."""

    async def _call(self, operation: str, /, **options: Any) -> Any:
        method, _, template = operation.partition(" ")

        def fill(match: re.Match[str]) -> str:
            if match[1] not in options:
                raise invalid(match[1], "is missing", f"a value for {match[0]} in {template}")
            return segment(options.pop(match[1]))

        filled = re.sub(r"\{(\w+)\}", fill, template)
        return await self.request(method, filled, **options)

    async def _get(self, plural: str, name: str) -> Any:
        return await self.request("GET", path("/v1/resources/{}/{}", plural, name))

    async def _list(self, plural: str, *, selector: str | None = None) -> Any:
        items: list[Resource] = []
        page: dict[str, Any] = {}
        while not page or page.get("continue"):
            query = {"selector": selector, "limit": 1000, "continue": page.get("continue")}
            page = await self.request("GET", path("/v1/resources/{}", plural), query=query)
            items += page["items"]
        return items
