"""Lets one test drive both Python clients."""

import asyncio
import contextlib
import inspect
import threading
import unittest
from collections.abc import Iterator
from typing import Any

from aether import ApiError, AsyncClient, AsyncSwarmHandle, Client

same = unittest.TestCase().assertEqual


@contextlib.contextmanager
def refused(code: str, field: str | None = None) -> Iterator[None]:
    with unittest.TestCase().assertRaises(ApiError) as caught:
        yield
    same((caught.exception.code, caught.exception.field), (code, field), caught.exception.message)


class Blocking:
    """Calls the methods of an asyncio object on an event loop in another thread."""

    def __init__(self, target: Any, loop: asyncio.AbstractEventLoop) -> None:
        self.target = target
        self.loop = loop

    def __getattr__(self, name: str) -> Any:
        member = getattr(self.target, name)
        if not callable(member):
            return member
        return lambda *arguments, **options: self.resolve(member(*arguments, **options))

    def resolve(self, result: Any) -> Any:
        if inspect.iscoroutine(result):
            result = asyncio.run_coroutine_threadsafe(result, self.loop).result()
        if inspect.isasyncgen(result):
            return iter(lambda: self.resolve(next_or_none(result)), None)
        return Blocking(result, self.loop) if isinstance(result, AsyncSwarmHandle) else result


async def next_or_none(generator: Any) -> Any:
    return await anext(generator, None)


def client_of(kind: str) -> Any:
    """`kind` is blocking or asyncio."""
    if kind == "blocking":
        return Client()
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    return Blocking(AsyncClient(), loop)
