"""Runs of the engine that can be paused, given inputs, and turned back."""

from collections.abc import Iterator, Sequence
from typing import Any, cast

from typing_extensions import NotRequired, Self, TypedDict

from .engine import Engine, EngineError, RunOptions, Source, Value

UNLIMITED = 2**30


class Breakpoint(TypedDict, total=False):
    """A state or a transition, in a system with its automaton; or a condition in the language of scripts."""

    state: str
    transition: str
    automaton: str
    condition: str


class AutomatonView(TypedDict):
    execution: str
    states: list[str]
    transitions: int
    errors: int
    # In the order of the variables in `Simulation.about`.
    values: list[Value]


class View(TypedDict):
    tick: int
    time: int
    # The hash in the last line of the trace if the run ended here.
    hash: str
    automata: list[AutomatonView]
    # Why `run` returned early.
    pause: NotRequired[dict[str, Any]]


class Simulation:
    """Lives in the engine's memory until it is closed. Methods that return a view also store it in `view`."""

    def __init__(self, engine: Engine, source: Source, options: RunOptions | None = None) -> None:
        opened = engine.call("simulation", {**source, **(options or {}), "action": "open"})
        self._engine, self._generation, self._session = engine, engine.generation, opened["session"]
        # The names of the automata with their states, transitions and variables.
        self.about: dict[str, Any] = opened["about"]
        self.view: View = opened["view"]

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        if self._engine.generation == self._generation:
            self._call("close")

    def run(self, tick: int) -> View:
        """Runs up to a tick, unless a breakpoint pauses it or all automata have stopped."""
        return self._change("run", tick=tick, work=UNLIMITED)

    def step(self) -> View:
        return self.run(self.view["tick"] + 1)

    def seek(self, tick: int) -> View:
        """Goes to a tick that has been run."""
        return self._change("seek", tick=tick, work=UNLIMITED)

    def set(self, name: str, value: Value, automaton: str | None = None) -> View:
        """Sets an input, which the next tick sees."""
        return self._change("send", name=name, value=value, automaton=automaton)

    def raise_event(self, event: str, automaton: str | None = None) -> View:
        return self._change("send", event=event, automaton=automaton)

    def set_breakpoints(self, breakpoints: Sequence[Breakpoint]) -> None:
        self._call("breakpoints", breakpoints=list(breakpoints))

    def explain(self) -> list[list[dict[str, Any]]]:
        """For each automaton and transition, the `reason` why it was taken in the current tick or was not."""
        return list(self._call("explain"))

    def trace(self) -> Iterator[str]:
        """The complete trace up to the current tick, in parts."""
        part: dict[str, Any] = {}
        while not part.get("last"):
            part = self._call("export", work=UNLIMITED, first=not part)
            yield part["text"]

    def _change(self, action: str, **request: object) -> View:
        self.view = cast(View, self._call(action, **request))
        return self.view

    def _call(self, action: str, **request: object) -> Any:
        if self._engine.generation != self._generation:
            raise EngineError("the engine has started afresh, and the simulation is lost", trapped=True)
        return self._engine.call("simulation", {**request, "action": action, "session": self._session})
