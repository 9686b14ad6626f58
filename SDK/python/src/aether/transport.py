"""Does the blocking I/O of `Client`. aio/transport.py defines the same names for asyncio."""

import contextlib
import http.client
import selectors
import socket
import ssl
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import IO, TypeAlias

from websockets.exceptions import WebSocketException
from websockets.sync.client import ClientConnection, connect

from .endpoint import CHUNK_BYTES, CONNECT_SECONDS, Endpoint, Headers, set_tcp_options
from .errors import unavailable

Body: TypeAlias = str | bytes | IO[bytes] | Iterable[bytes]
Response: TypeAlias = http.client.HTTPResponse
WebSocket: TypeAlias = ClientConnection


@contextlib.contextmanager
def translating_network_errors() -> Iterator[None]:
    """Turns the errors of sockets and of the HTTP and WebSocket libraries into an UNAVAILABLE ApiError."""
    try:
        yield
    except (OSError, http.client.HTTPException, WebSocketException) as error:
        raise unavailable(f"cannot reach the daemon: {error}") from error


def sleep(seconds: float) -> None:
    time.sleep(seconds)


@contextlib.contextmanager
def in_background(function: Callable[[], None]) -> Iterator[None]:
    """Runs the function in a thread. A thread cannot be cancelled, so the function must return by itself."""
    threading.Thread(target=function, daemon=True).start()
    yield


class Exchange:
    """A request whose response has begun, on a connection of its own."""

    def __init__(self, connection: http.client.HTTPConnection, response: Response) -> None:
        self._connection = connection
        self.response = response

    def read_chunk(self) -> bytes:
        """Returns the next bytes of the body, or no bytes at its end."""
        return self.response.read1(CHUNK_BYTES)

    def close(self) -> None:
        self.response.close()
        self._connection.close()


def send_request(
    endpoint: Endpoint, method: str, address: str, body: Body | None, headers: Headers, seconds: float | None = None
) -> Exchange:
    """Sends a request on a new connection. `seconds` is how long the daemon may be silent."""
    connection = http.client.HTTPConnection(endpoint.host, blocksize=CHUNK_BYTES)
    try:
        connection.sock = open_socket(endpoint)
        if endpoint.tls:
            connection.sock = endpoint.tls.wrap_socket(connection.sock, server_hostname=endpoint.host)
        connection.sock.settimeout(seconds)
        # The daemon may refuse a body before it has all of it; its answer says why.
        with contextlib.suppress(ConnectionError, ssl.SSLEOFError):
            connection.request(method, address, body, headers)
        return Exchange(connection, connection.getresponse())
    except BaseException:
        connection.close()
        raise


def open_socket(endpoint: Endpoint) -> socket.socket:
    """Connects to the daemon, and returns the plain socket, on which TLS has not been started."""
    if endpoint.tls:
        opened = socket.create_connection((endpoint.host, endpoint.port), CONNECT_SECONDS)
        set_tcp_options(opened)
        return opened
    opened = socket.socket(socket.AF_UNIX)
    try:
        opened.connect(endpoint.socket_path)
    except OSError as error:
        opened.close()
        raise OSError(f"{endpoint.url}: {error.strerror or error}") from error
    return opened


def open_websocket(endpoint: Endpoint, address: str, protocols: Sequence[str]) -> WebSocket:
    options = endpoint.websocket_options(address, protocols)
    websocket: WebSocket = connect(sock=open_socket(endpoint), unix=endpoint.tls is None, **options).__enter__()
    return websocket


def receive_message(websocket: WebSocket, seconds: float | None) -> str | bytes:
    """Returns the next message, or raises TimeoutError after `seconds`."""
    return websocket.recv(seconds)


def send_message(websocket: WebSocket, message: bytes) -> None:
    """Sends a message. Other threads can receive while it waits for the daemon to read."""
    with selectors.DefaultSelector() as selector:
        # A blocked send keeps the library from receiving. That would deadlock with a command whose output is unread.
        selector.register(websocket.socket, selectors.EVENT_WRITE)
        while not selector.select(1) and websocket.socket.fileno() >= 0:
            pass
    websocket.send(message)


def close_websocket(websocket: WebSocket, last_message: str | None = None) -> None:
    """Sends `last_message`, if any, and closes the WebSocket."""
    with websocket, contextlib.suppress(WebSocketException):
        if last_message:
            websocket.send(last_message)
