import base64
import contextlib
import http.client
import json as jsonlib
import os
import random
import re
import socket as sockets
import ssl
import time
from collections.abc import Generator, Iterable, Iterator, Mapping, Sequence
from typing import IO, Any, TypeAlias
from urllib.parse import quote, urlsplit

from websockets.exceptions import InvalidStatus, WebSocketException
from websockets.sync.client import ClientConnection, connect
from websockets.typing import Subprotocol

from .errors import ApiError, invalid, refusal, unavailable

Body: TypeAlias = str | bytes | IO[bytes] | Iterable[bytes]
Headers: TypeAlias = Mapping[str, str]
# A list repeats the parameter; None leaves it out.
Query: TypeAlias = Mapping[str, object]
File: TypeAlias = str | os.PathLike[str]

ATTEMPTS_MAX = 5
RETRY_AFTER_MAX_SECONDS = 30
CONNECT_SECONDS = 10
MESSAGE_BYTES_MAX = 16 << 20
PIECE_BYTES = 64 << 10


def path(template: str, *parts: str | int) -> str:
    """Fills in and encodes: `path("/v1/cells/{}", "shop/web")` is "/v1/cells/shop%2Fweb"."""
    return template.format(*map(segment, parts))


def segment(part: str | int) -> str:
    if part in ("", ".", ".."):
        raise invalid("name", f'is "{part}"', "the name of something")
    return quote(str(part), safe="")


def target(path: str, query: Query | None) -> str:
    if not re.fullmatch(r"/[\w.][!-~]*", path, re.ASCII):
        raise invalid("path", f'is "{path}"', "a percent-encoded path such as /v1/cells")
    pairs = [
        f"{quote(name)}={quote(str(item).lower() if isinstance(item, bool) else str(item), safe='')}"
        for name, value in (query or {}).items()
        for item in (value if isinstance(value, list | tuple) else [value])
        if item is not None
    ]
    return path + (("&" if "?" in path else "?") + "&".join(pairs) if pairs else "")


def authority_of(token: str) -> bytes | None:
    """The authority in a token of the daemon. It is trusted like the source of the token."""
    try:
        return base64.b64decode(jsonlib.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))["ca"]) or None
    except (ValueError, LookupError, TypeError):
        # The daemon says what is wrong with the token.
        return None


def local_daemon(token: str | None) -> str:
    if token:
        # On its socket the caller would be an administrator, and not who the token says.
        raise invalid("url", "is missing, and there is a token", "the argument url, or AETHER_SERVER")
    own = os.path.expanduser("~/.local/share/aether/run/aetherd.sock")
    return "unix://" + (own if os.path.exists(own) and os.geteuid() != 0 else "/run/aether/aetherd.sock")


@contextlib.contextmanager
def reaching() -> Iterator[None]:
    try:
        yield
    except (OSError, http.client.HTTPException, WebSocketException) as error:
        raise unavailable(f"cannot reach the daemon: {error}") from error


class Connection:
    """Requests, streams and WebSockets with the caller's credentials. Threads can share it."""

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
        token = (os.environ.get("AETHER_TOKEN") or None) if token is None else token
        self.url = url or os.environ.get("AETHER_SERVER") or local_daemon(token)
        self._credentials = {"aether-owner": quote(owner, safe="*")} if owner else {}
        if token is not None:
            if not re.fullmatch(r"[\w.~+/=-]+", token := token.strip(), re.ASCII):
                raise invalid(
                    "token", "is empty or has other characters than a token", "what `aether user token` prints"
                )
            self._credentials["authorization"] = "Bearer " + token
        self._tls: ssl.SSLContext | None = None
        self._host, self._port, self._authority, self._prefix = "localhost", 0, "localhost", ""
        if self.url.startswith("unix:///"):
            return
        try:
            parts = urlsplit(self.url)
            if parts.scheme != "https" or not parts.hostname or parts.username:
                raise ValueError
            self._host, self._port = parts.hostname, parts.port or 443
        except ValueError:
            raise invalid("url", f'is "{self.url}"', "https://HOST:PORT or unix:///PATH") from None
        self._authority, self._prefix = parts.netloc, parts.path.rstrip("/")
        self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        field = "ca"
        try:
            if ca:
                self._tls.load_verify_locations(ca)
            elif authority := authority_of(token or ""):
                self._tls.load_verify_locations(cadata=authority)
            else:
                self._tls.load_default_certs()
            field = "cert"
            if cert:
                self._tls.load_cert_chain(cert, key)
        except OSError as error:
            raise invalid(field, f"cannot be read: {error}", "the path of a PEM file") from error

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
        with self.fetch(method, path, query=query, json=json, body=body, headers=headers) as response, reaching():
            answer = response.read()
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
    ) -> Iterator[http.client.HTTPResponse]:
        """Raises ApiError for an error status. When the caller is rate limited it waits and tries again, four times."""
        fields = self._credentials | {"host": self._authority}
        if json is not None:
            body, fields["content-type"] = jsonlib.dumps(json), "application/json"
        elif body is not None:
            fields["content-type"] = "application/octet-stream"
        fields |= {name.lower(): value for name, value in (headers or {}).items()}
        content = body.encode() if isinstance(body, str) else body
        address = self._prefix + target(path, query)
        # A stream can be sent only once.
        attempts = ATTEMPTS_MAX if content is None or isinstance(content, bytes) else 1
        for attempt in range(1, attempts + 1):
            with contextlib.closing(http.client.HTTPConnection(self._host, blocksize=PIECE_BYTES)) as connection:
                with reaching():
                    connection.sock = self._open()
                    if self._tls:
                        connection.sock = self._tls.wrap_socket(connection.sock, server_hostname=self._host)
                    connection.sock.settimeout(None)
                    # The daemon may refuse a body before it has all of it; its answer says why.
                    with contextlib.suppress(ConnectionError, ssl.SSLEOFError):
                        connection.request(method, address, content, fields)
                    response = connection.getresponse()
                with response:
                    if response.status < 400:
                        yield response
                        return
                    with reaching():
                        error = refusal(response.status, response.read(MESSAGE_BYTES_MAX))
            seconds = response.getheader("retry-after", "")
            if (
                error.status != 429
                or attempt == attempts
                or not seconds.isdecimal()
                or int(seconds) > RETRY_AFTER_MAX_SECONDS
            ):
                raise error
            # At random, so that requests that were refused together do not come back together.
            time.sleep(int(seconds) + random.uniform(0, attempt / 4))

    def lines(
        self, path: str, *, query: Query | None = None, headers: Headers | None = None
    ) -> Generator[str, None, None]:
        """The lines of the answer to a GET as they arrive. Leaving the loop ends the request."""
        with self.fetch("GET", path, query=query, headers=headers) as response:
            rest = b""
            while True:
                with reaching():
                    piece = response.read1(PIECE_BYTES)
                if not piece:
                    break
                *lines, rest = (rest + piece).split(b"\n")
                if len(rest) > MESSAGE_BYTES_MAX:
                    raise ApiError(413, "TOO_LARGE", "the answer has a line of more than 16 MiB")
                yield from (line.decode(errors="replace") for line in lines)
            if rest:
                yield rest.decode(errors="replace")

    def socket(self, path: str, *, query: Query | None = None, protocols: Sequence[str] = ()) -> ClientConnection:
        """An open WebSocket; use it in a `with`."""
        address = f"{'wss' if self._tls else 'ws'}://{self._authority}{self._prefix}{target(path, query)}"
        with reaching():
            try:
                # Without pings: a client that reads slowly would not see their answers in time.
                return connect(
                    address,
                    sock=self._open(),
                    ssl=self._tls,
                    unix=self._tls is None,
                    additional_headers=self._credentials,
                    subprotocols=[Subprotocol(name) for name in protocols] or None,
                    compression=None,
                    open_timeout=None,
                    close_timeout=2,
                    ping_interval=None,
                    max_size=MESSAGE_BYTES_MAX,
                ).__enter__()
            except InvalidStatus as error:
                raise refusal(error.response.status_code, bytes(error.response.body)) from None

    def _open(self) -> sockets.socket:
        if self._tls:
            opened = sockets.create_connection((self._host, self._port), CONNECT_SECONDS)
            opened.setsockopt(sockets.IPPROTO_TCP, sockets.TCP_NODELAY, 1)
            opened.setsockopt(sockets.SOL_SOCKET, sockets.SO_KEEPALIVE, 1)
            if idle := getattr(sockets, "TCP_KEEPIDLE", None):
                opened.setsockopt(sockets.IPPROTO_TCP, idle, 15)
            return opened
        opened = sockets.socket(sockets.AF_UNIX)
        try:
            opened.connect(self.url.removeprefix("unix://"))
        except OSError as error:
            opened.close()
            raise OSError(f"{self.url}: {error.strerror or error}") from error
        return opened
