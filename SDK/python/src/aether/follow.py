# Written by scripts/generate from aio/follow.py; do not edit.
# fmt: off
# ruff: noqa
"""Follows a swarm's audit log by long polling: the daemon holds each request until there is a new event."""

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

LONG_POLL_SECONDS = 30
# A response that is this much overdue counts as a lost connection.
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
        """Waits for the events after a number, or without one returns the kept events. The list can be empty."""
        while not self.has_ended():
            try:
                state = self._get("state")
                self._require_same_swarm(state["id"])
                held_seconds = 0 if after is None else int(self._cap_wait(LONG_POLL_SECONDS))
                answer = self._get("audit", {"after": after, "wait": held_seconds}, held_seconds)
                events: list[SwarmEvent] = answer["items"]
            except ApiError as error:
                self._back_off_or_raise(error)
                continue
            self._pause = PAUSE_MIN_SECONDS
            if not events:
                sleep(self._cap_wait(PAUSE_MIN_SECONDS))
            return events
        return []

    def initiative(self, id: int) -> Initiative | None:
        """Returns an initiative, or None once the time is up or `stop` is set."""
        while not self.has_ended():
            try:
                initiative: Initiative = self._get(path("initiatives/{}", id))
            except ApiError as error:
                self._back_off_or_raise(error)
                continue
            self._require_same_swarm(initiative["swarm"])
            return initiative
        return None

    def _cap_wait(self, seconds: float) -> float:
        """Shortens a wait so that it ends by the deadline, and by the next check of `stop`."""
        remaining = max(0, self._deadline - time.monotonic())
        return min(seconds, remaining, math.inf if self._stop is None else STOP_CHECK_SECONDS)

    def _require_same_swarm(self, swarm_id: str) -> None:
        """Raises ApiError if the swarm has been recreated, and otherwise reports that the connection is up.

        A recreated swarm numbers its events and initiatives from 1 again.
        """
        self._swarm_id = self._swarm_id or swarm_id
        if swarm_id != self._swarm_id:
            raise ApiError(409, "CONFLICT", f"swarm {self.name} has been recreated")
        self._report_connection(True)

    def _report_connection(self, connected: bool) -> None:
        if self._on_state and connected != self._connected:
            self._on_state(connected)
        self._connected = connected

    def _back_off_or_raise(self, error: ApiError) -> None:
        is_unreported_first_failure = self._connected is None and not self._on_state
        if not is_transient(error) or is_unreported_first_failure:
            raise error
        self._report_connection(False)
        sleep(self._cap_wait(self._pause))
        self._pause = min(self._pause * 2, PAUSE_MAX_SECONDS)

    def _get(self, route: str, query: Query | None = None, held_seconds: int = 0) -> Any:
        address = path("/v1/swarms/{}/", self.name) + route
        return self._connection._get_within(held_seconds + GRACE_SECONDS, address, query)


def follow(
    follower: Follower, after: int | None, on_gap: Callable[[Gap], object] | None
) -> Generator[SwarmEvent, None, None]:
    """Yields a swarm's events in order, and reports gaps. See `SwarmHandle.follow`."""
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
