# Written by scripts/generate from aio/connection.py; do not edit.
# fmt: off
# ruff: noqa
import contextlib
import json as jsonlib
import random
import re
from collections.abc import Generator, Iterator, Sequence
from typing import Any

from websockets.exceptions import InvalidStatus

from .endpoint import MESSAGE_BYTES_MAX, Endpoint, File, Headers, Query, path, segment, target
from .errors import ApiError, invalid, refusal
from .resource import Resource
from .transport import (
    Body,
    Exchange,
    Response,
    WebSocket,
    open_websocket,
    send_request,
    sleep,
    translating_network_errors,
)

__all__ = ["Body", "Connection", "Untyped", "File", "Headers", "Query", "lines_of", "path"]

ATTEMPTS_MAX = 5
RETRY_AFTER_MAX_SECONDS = 30
PAGE_SIZE = 1000


def lines_of(exchange: Exchange) -> Iterator[str]:
    """Yields the lines of a response as they arrive.

    The caller must close the exchange, because an event loop that ends closes all generators at once, even nested ones.
    """
    rest = b""
    while True:
        with translating_network_errors():
            chunk = exchange.read_chunk()
        if not chunk:
            break
        *lines, rest = (rest + chunk).split(b"\n")
        if len(rest) > MESSAGE_BYTES_MAX:
            raise ApiError(413, "TOO_LARGE", "the answer has a line of more than 16 MiB")
        for line in lines:
            yield line.decode(errors="replace")
    if rest:
        yield rest.decode(errors="replace")


def read_error(exchange: Exchange) -> ApiError:
    """Reads the body of an error response, and returns it as an ApiError."""
    answer = b""
    with translating_network_errors():
        while len(answer) < MESSAGE_BYTES_MAX and (chunk := exchange.read_chunk()):
            answer += chunk
    return refusal(exchange.response.status, answer)


class Connection:
    """Sends requests and opens streams and WebSockets, with the caller's credentials.

    Each request has its own connection, so threads and tasks can share a client, and it does not have to be closed.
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
        """Stores the address and the credentials. No connection is made until the first request.

        url: https://HOST:PORT or unix:///PATH; by default AETHER_SERVER, or else the daemon of this host.
        token: by default AETHER_TOKEN.
        owner: the owner to act for. Only administrators may set it.
        ca: the file with the daemon's CA; by default the CA in the token, or else the CAs of the system.
        cert, key: files of a client certificate, in place of a token.
        """
        self._endpoint = Endpoint(url, token=token, owner=owner, ca=ca, cert=cert, key=key)
        self.url = self._endpoint.url

    def request(
        self,
        method: str,
        path: str,
        *,
        query: Query | None = None,
        json: object = None,
        body: Body | None = None,
        headers: Headers | None = None,
    ) -> Any:
        """Sends a request and reads the answer as JSON; an empty answer is None."""
        answer = self._read(method, path, query=query, json=json, body=body, headers=headers)
        return jsonlib.loads(answer) if answer else None

    @contextlib.contextmanager
    def fetch(
        self,
        method: str,
        path: str,
        *,
        query: Query | None = None,
        json: object = None,
        body: Body | None = None,
        headers: Headers | None = None,
    ) -> Iterator[Response]:
        """Sends a request and yields its response. An error status raises ApiError.

        If the caller is rate limited, it waits and retries up to four times.
        """
        exchange = self._send(method, path, query=query, json=json, body=body, headers=headers)
        with contextlib.closing(exchange):
            yield exchange.response

    def lines(
        self, path: str, *, query: Query | None = None, headers: Headers | None = None
    ) -> Generator[str, None, None]:
        """Sends a GET request, and yields the lines of the response as they arrive. Leaving the loop ends it."""
        exchange = self._send("GET", path, query=query, headers=headers)
        with contextlib.closing(exchange):
            for line in lines_of(exchange):
                yield line

    def socket(self, path: str, *, query: Query | None = None, protocols: Sequence[str] = ()) -> WebSocket:
        """Opens a WebSocket. Use the result as a context manager."""
        address = self._endpoint.prefix + target(path, query)
        with translating_network_errors():
            try:
                return open_websocket(self._endpoint, address, protocols)
            except InvalidStatus as error:
                raise refusal(error.response.status_code, bytes(error.response.body)) from None

    def _read(self, method: str, path: str, **options: Any) -> bytes:
        with self.fetch(method, path, **options) as response:
            with translating_network_errors():
                return response.read()

    def _get_within(self, seconds: float, path: str, query: Query | None) -> Any:
        """Gets JSON from a path. A daemon that is silent for `seconds` counts as unreachable."""
        exchange = self._send("GET", path, query=query, silence_seconds=seconds)
        with contextlib.closing(exchange):
            with translating_network_errors():
                answer = exchange.response.read()
        return jsonlib.loads(answer)

    def _send(
        self,
        method: str,
        path: str,
        *,
        query: Query | None = None,
        json: object = None,
        body: Body | None = None,
        headers: Headers | None = None,
        silence_seconds: float | None = None,
    ) -> Exchange:
        """Sends a request, retries it if it is rate limited, and raises ApiError for an error status."""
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
            with translating_network_errors():
                exchange = send_request(self._endpoint, method, address, content, fields, silence_seconds)
            if exchange.response.status < 400:
                return exchange
            with contextlib.closing(exchange):
                error = read_error(exchange)
            retry_after = exchange.response.headers.get("retry-after", "")
            can_retry_soon = retry_after.isdecimal() and int(retry_after) <= RETRY_AFTER_MAX_SECONDS
            if error.status != 429 or attempt == attempts or not can_retry_soon:
                raise error
            # The jitter keeps requests that were refused together from coming back together.
            sleep(int(retry_after) + random.uniform(0, attempt / 4))
            attempt += 1


class Untyped(Connection):
    """Implements `call`, `get` and `list`. The generated subclass `Typed` adds their types."""

    def _call(self, operation: str, /, **options: Any) -> Any:
        method, _, template = operation.partition(" ")

        def fill(match: re.Match[str]) -> str:
            if match[1] not in options:
                raise invalid(match[1], "is missing", f"a value for {match[0]} in {template}")
            return segment(options.pop(match[1]))

        filled = re.sub(r"\{(\w+)\}", fill, template)
        return self.request(method, filled, **options)

    def _get(self, plural: str, name: str) -> Any:
        return self.request("GET", path("/v1/resources/{}/{}", plural, name))

    def _list(self, plural: str, *, selector: str | None = None) -> Any:
        items: list[Resource] = []
        page: dict[str, Any] = {}
        while not page or page.get("continue"):
            query = {"selector": selector, "limit": PAGE_SIZE, "continue": page.get("continue")}
            page = self.request("GET", path("/v1/resources/{}", plural), query=query)
            items += page["items"]
        return items
