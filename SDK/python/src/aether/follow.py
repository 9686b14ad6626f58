# Written by scripts/generate from aio/follow.py; do not edit.
# fmt: off
# ruff: noqa
"""Following a swarm's audit log, with requests that the daemon holds until there is a new event."""

import math
import time
from collections.abc import Generator, Callable
from typing import Any

from .ballots import NUMBER_MAX, require_integer
from .contract import Initiative, SwarmEvent
from .endpoint import Query, path
from .errors import ApiError, is_transient
from .messages import Gap, StopEvent
from .connection import Connection
from .transport import sleep

__all__ = ["Follower", "follow"]

HOLD_SECONDS = 30
# An answer that is this late counts as a lost connection.
GRACE_SECONDS = 15
STOP_CHECK_SECONDS = 1
PAUSE_MIN_SECONDS = 0.1
PAUSE_MAX_SECONDS = 3.0


class Follower:
    """Reads from one swarm, and tries again when the connection is lost, until the time is up or `stop` is set."""

    def __init__(
        self,
        connection: Connection,
        name: str,
        seconds: float | None,
        stop: StopEvent | None = None,
        on_state: Callable[[bool], object] | None = None,
    ) -> None:
        self.name = name
        self._connection = connection
        self._deadline = math.inf if seconds is None else time.monotonic() + seconds
        self._stop = stop
        self._on_state = on_state
        self._connected: bool | None = None
        self._swarm_id: str | None = None
        self._pause = PAUSE_MIN_SECONDS

    def is_stopped(self) -> bool:
        return self._stop is not None and self._stop.is_set()

    def has_ended(self) -> bool:
        return self.is_stopped() or time.monotonic() >= self._deadline

    def next(self, after: int | None) -> list[SwarmEvent]:
        """Waits for events after a number, or without one returns those that are kept. The list can be empty."""
        while not self.has_ended():
            try:
                self._confirm((self._get("state"))["id"])
                held = 0 if after is None else int(self._capped(HOLD_SECONDS))
                events: list[SwarmEvent] = (self._get("audit", {"after": after, "wait": held}, held))["items"]
            except ApiError as error:
                self._recover(error)
                continue
            self._pause = PAUSE_MIN_SECONDS
            if not events:
                sleep(self._capped(PAUSE_MIN_SECONDS))
            return events
        return []

    def initiative(self, id: int) -> Initiative | None:
        """None once it has ended."""
        while not self.has_ended():
            try:
                initiative: Initiative = self._get(path("initiatives/{}", id))
            except ApiError as error:
                self._recover(error)
                continue
            self._confirm(initiative["swarm"])
            return initiative
        return None

    def _capped(self, seconds: float) -> float:
        """No longer than until it has to check whether to end."""
        left = max(0, self._deadline - time.monotonic())
        return min(seconds, left, math.inf if self._stop is None else STOP_CHECK_SECONDS)

    def _confirm(self, swarm_id: str) -> None:
        """Another swarm of the same name numbers its events and initiatives from 1 again."""
        self._swarm_id = self._swarm_id or swarm_id
        if swarm_id != self._swarm_id:
            raise ApiError(409, "CONFLICT", f"swarm {self.name} has been recreated")
        self._report(True)

    def _report(self, connected: bool) -> None:
        if self._on_state and connected != self._connected:
            self._on_state(connected)
        self._connected = connected

    def _recover(self, error: ApiError) -> None:
        if not is_transient(error) or (self._connected is None and not self._on_state):
            raise error
        self._report(False)
        sleep(self._capped(self._pause))
        self._pause = min(self._pause * 2, PAUSE_MAX_SECONDS)

    def _get(self, route: str, query: Query | None = None, held_seconds: int = 0) -> Any:
        address = path("/v1/swarms/{}/", self.name) + route
        return self._connection._get_within(held_seconds + GRACE_SECONDS, address, query)


def follow(
    follower: Follower, after: int | None, on_gap: Callable[[Gap], object] | None
) -> Generator[SwarmEvent, None, None]:
    if after is not None:
        require_integer("after", after, 0, NUMBER_MAX)
    while not follower.has_ended():
        for event in follower.next(after):
            if after is not None and event["number"] > after + 1:
                gap = Gap(first=after + 1, last=event["number"] - 1)
                if not on_gap:
                    message = f"swarm {follower.name} no longer keeps events {gap['first']} to {gap['last']}"
                    raise ApiError(410, "COMPACTED", message)
                on_gap(gap)
            if follower.is_stopped():
                return
            after = event["number"]
            yield event
        # A swarm that had no events begins with 1.
        after = after or 0
