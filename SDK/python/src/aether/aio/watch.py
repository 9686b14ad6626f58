import json
import time
from collections.abc import AsyncGenerator, Callable, Sequence

from websockets.exceptions import ConnectionClosed

from ..errors import ApiError, error_of, is_transient
from ..messages import Change, Reset, Synced, WatchEvent
from .connection import AsyncConnection
from .transport import close_websocket, receive_message, sleep

__all__ = ["Change", "Reset", "Synced", "WatchEvent", "watch"]

PAUSE_MIN_SECONDS = 0.1
PAUSE_MAX_SECONDS = 3.0


async def watch(
    connection: AsyncConnection,
    kinds: Sequence[str],
    selector: str | None,
    since: int | None,
    seconds: float | None,
    on_state: Callable[[bool], object] | None,
) -> AsyncGenerator[WatchEvent, None]:
    """Yields the events of a watch, and reconnects with back-off. See `AsyncClient.watch`."""
    deadline = None if seconds is None else time.monotonic() + seconds
    pause = PAUSE_MIN_SECONDS
    connected: bool | None = None

    def remaining_seconds() -> float | None:
        return None if deadline is None else max(0, deadline - time.monotonic())

    def report_connection(state: bool) -> None:
        nonlocal connected
        if on_state and state != connected:
            on_state(state)
        connected = state

    while remaining_seconds() != 0:
        attempt_start = time.monotonic()
        query = {"kinds": ",".join(kinds) or None, "selector": selector, "since": since}
        try:
            socket = await connection.socket("/v1/watch", query=query)
            try:
                report_connection(True)
                if since is None:
                    yield {"type": "reset"}
                while remaining_seconds() != 0:
                    event = json.loads(await receive_message(socket, remaining_seconds()))
                    if event["type"] == "error":
                        raise error_of(event["error"])
                    # A listing is not in the order of revisions, so there is none to resume from until it is complete.
                    if since is not None or event["type"] == "synced":
                        since = event["revision"]
                    yield event
                return
            finally:
                await close_websocket(socket)
        except TimeoutError:
            return
        except ConnectionClosed:
            pass
        except ApiError as error:
            if since is not None and error.code == "COMPACTED":
                since = None
                continue
            is_retryable = is_transient(error) or error.status == 410
            is_unreported_first_failure = connected is None and not on_state
            if not is_retryable or is_unreported_first_failure:
                raise
        report_connection(False)
        if time.monotonic() - attempt_start > PAUSE_MAX_SECONDS:
            pause = PAUSE_MIN_SECONDS
        remaining = remaining_seconds()
        await sleep(pause if remaining is None else min(pause, remaining))
        pause = min(pause * 2, PAUSE_MAX_SECONDS)
