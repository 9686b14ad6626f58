"""Does the I/O of `AsyncClient` with asyncio. ../transport.py defines the same names for the blocking client."""

import asyncio
import contextlib
import io
import socket
import weakref
from collections.abc import AsyncIterable, AsyncIterator, Callable, Coroutine, Iterator, Sequence
from typing import Any, TypeAlias, TypeVar

import aiohttp
from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import WebSocketException
from websockets.protocol import State
from yarl import URL

from ..endpoint import CHUNK_BYTES, CLOSE_SECONDS, CONNECT_SECONDS, Endpoint, Headers, set_tcp_options
from ..errors import unavailable
from ..transport import Body

AsyncBody: TypeAlias = Body | AsyncIterable[bytes]
Response: TypeAlias = aiohttp.ClientResponse
WebSocket: TypeAlias = ClientConnection
Result = TypeVar("Result")

HANDSHAKES_MAX = 32
CLOSING_ITERATIONS_MAX = 20
# An entry exists for as long as a task holds it or waits for it.
handshake_limits: weakref.WeakValueDictionary[object, asyncio.Semaphore] = weakref.WeakValueDictionary()


def handshake_limit(scheme: str, destination: str) -> asyncio.Semaphore:
    """Returns the semaphore that limits concurrent handshakes with one destination.

    Hundreds of handshakes that share one thread would all be slow, and the daemon gives each only 10 seconds.
    """
    key = (asyncio.get_running_loop(), scheme, destination)
    return handshake_limits.setdefault(key, asyncio.Semaphore(HANDSHAKES_MAX))


class TLSConnector(aiohttp.TCPConnector):
    """A connector that limits the number of concurrent TLS handshakes."""

    async def connect(self, req: aiohttp.ClientRequest, *arguments: Any, **options: Any) -> Any:
        async with handshake_limit("https", req.url.raw_authority):
            return await super().connect(req, *arguments, **options)


@contextlib.contextmanager
def translating_network_errors() -> Iterator[None]:
    """Turns the errors of sockets and of the HTTP and WebSocket libraries into an UNAVAILABLE ApiError."""
    try:
        yield
    except (OSError, aiohttp.ClientError, WebSocketException) as error:
        raise unavailable(f"cannot reach the daemon: {error}") from error


async def sleep(seconds: float) -> None:
    await asyncio.sleep(seconds)


async def with_timeout(seconds: float | None, operation: Coroutine[Any, Any, Result]) -> Result:
    """Runs an operation, and raises TimeoutError after `seconds`.

    This replaces `asyncio.wait_for`, which before Python 3.12 loses a cancellation that coincides with the result.
    """
    task = asyncio.create_task(operation)
    try:
        await asyncio.wait([task], timeout=seconds)
        if not task.done():
            raise TimeoutError("timed out")
        return task.result()
    finally:
        task.cancel()


@contextlib.contextmanager
def in_background(function: Callable[[], Coroutine[Any, Any, None]]) -> Iterator[None]:
    """Runs the function in a task, which is cancelled when the block ends."""
    task = asyncio.create_task(function())
    try:
        yield
    finally:
        task.cancel()


class Exchange:
    """A request whose response has begun, on a connection of its own."""

    def __init__(self, session: aiohttp.ClientSession, response: Response) -> None:
        self._session = session
        self.response = response

    async def read_chunk(self) -> bytes:
        """Returns the next bytes of the body, or no bytes at its end."""
        return await self.response.content.read(CHUNK_BYTES)

    async def aclose(self) -> None:
        # The session goes first, since it drops the connection without waiting for the daemon.
        with contextlib.closing(self.response):
            await self._session.close()


async def send_request(
    endpoint: Endpoint,
    method: str,
    address: str,
    body: AsyncBody | None,
    headers: Headers,
    seconds: float | None = None,
) -> Exchange:
    """Sends a request on a new connection. `seconds` is how long the daemon may be silent."""
    sockets: list[socket.socket] = []

    def create_tracked_socket(address: aiohttp.AddrInfoType) -> socket.socket:
        sockets.append(tcp_socket(address))
        return sockets[-1]

    connector: aiohttp.BaseConnector
    if endpoint.tls:
        connector = TLSConnector(ssl=endpoint.tls, socket_factory=create_tracked_socket)
    else:
        connector = aiohttp.UnixConnector(endpoint.socket_path)
    session = aiohttp.ClientSession(
        connector=connector,
        timeout=aiohttp.ClientTimeout(sock_connect=CONNECT_SECONDS, sock_read=seconds),
        skip_auto_headers=["accept-encoding", "content-type"],
        auto_decompress=False,
        middlewares=[send_without_retry],
    )
    try:
        url = URL(f"{'https' if endpoint.tls else 'http'}://{endpoint.authority}{address}", encoded=True)
        response = await session.request(method, url, data=payload(body), headers=headers, allow_redirects=False)
        return Exchange(session, response)
    except BaseException:
        await session.close()
        await abort_sockets(sockets)
        raise


async def abort_sockets(sockets: list[socket.socket]) -> None:
    """Shuts down the sockets of a request that failed or was cancelled.

    Otherwise they would be closed with a TLS exchange, which could outlast the event loop.
    """
    for opened in sockets:
        with contextlib.suppress(OSError):
            opened.shutdown(socket.SHUT_RDWR)
    # The event loop closes each socket once it has noticed the shutdown.
    for _ in range(CLOSING_ITERATIONS_MAX):
        if all(opened.fileno() < 0 for opened in sockets):
            return
        await asyncio.sleep(0)


async def send_without_retry(request: aiohttp.ClientRequest, send: aiohttp.ClientHandlerType) -> Response:
    """Sends a request, and turns network errors into ApiError before aiohttp sees them.

    Otherwise aiohttp would repeat a request that the daemon may have carried out.
    """
    with translating_network_errors():
        return await send(request)


def tcp_socket(address: aiohttp.AddrInfoType) -> socket.socket:
    opened = socket.socket(*address[:3])
    set_tcp_options(opened)
    return opened


def payload(body: AsyncBody | None) -> object:
    """Returns the body in a form that aiohttp can stream."""
    if isinstance(body, str):
        body = body.encode()
    if isinstance(body, bytes | bytearray | memoryview):
        # aiohttp warns about large bytes, which it writes in one go.
        return io.BytesIO(body)
    return None if body is None else chunks_of(body)


async def chunks_of(body: Any) -> AsyncIterator[bytes]:
    """Yields the bytes of a body that is an iterable, an asynchronous iterable or a file."""
    if isinstance(body, AsyncIterable):
        async for chunk in body:
            yield chunk
    elif hasattr(body, "read"):
        # Reading can block, for example from the pipe of `docker save`.
        while chunk := await asyncio.to_thread(body.read, CHUNK_BYTES):
            yield chunk
    else:
        for chunk in body:
            yield chunk


async def open_socket(endpoint: Endpoint) -> socket.socket:
    """Connects to the daemon, and returns the plain socket, on which TLS has not been started."""
    loop = asyncio.get_running_loop()
    if endpoint.tls:
        transport, _ = await loop.create_connection(asyncio.Protocol, endpoint.host, endpoint.port)
    else:
        try:
            transport, _ = await loop.create_unix_connection(asyncio.Protocol, endpoint.socket_path)
        except OSError as error:
            raise OSError(f"{endpoint.url}: {error.strerror or error}") from error
    with contextlib.closing(transport):
        opened: socket.socket = transport.get_extra_info("socket").dup()
    if endpoint.tls:
        set_tcp_options(opened)
    return opened


async def open_websocket(endpoint: Endpoint, address: str, protocols: Sequence[str]) -> WebSocket:
    async with handshake_limit("websocket", endpoint.url):
        # Given a socket, websockets uses no proxy and follows no redirect.
        opened = await with_timeout(CONNECT_SECONDS, open_socket(endpoint))
        return await connect(sock=opened, **endpoint.websocket_options(address, protocols))


async def receive_message(websocket: WebSocket, seconds: float | None) -> str | bytes:
    """Returns the next message, or raises TimeoutError after `seconds`."""
    return await (websocket.recv() if seconds is None else with_timeout(seconds, websocket.recv()))


async def send_message(websocket: WebSocket, message: bytes) -> None:
    """Sends a message. Other tasks can receive while it waits for the daemon to read."""
    await websocket.send(message)


async def close_websocket(websocket: WebSocket, last_message: str | None = None) -> None:
    """Sends `last_message`, if any, and closes the WebSocket. It aborts the connection if that takes too long."""

    async def close() -> None:
        if last_message:
            await websocket.send(last_message)
        await websocket.close()

    try:
        # The library's own timeout does not apply while the daemon is not reading.
        with contextlib.suppress(TimeoutError, WebSocketException):
            await with_timeout(CLOSE_SECONDS, close())
    finally:
        if websocket.state is not State.CLOSED:
            websocket.transport.abort()
        # Python 3.10 warns about a TLS transport that only the peer has closed.
        websocket.transport.close()
