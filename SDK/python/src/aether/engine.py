"""The code of `aether automaton` as WebAssembly. It needs no daemon, and does no I/O."""

import base64
import contextlib
import json
import os
import threading
from collections.abc import Mapping
from importlib import resources
from pathlib import Path
from typing import Any, Literal, TypeAlias, cast

from typing_extensions import NotRequired, Required, TypedDict

from .ballots import Choice
from .client import Client
from .contract import InitiativeSummary, Receipt

try:
    import wasmtime
    from cryptography.exceptions import InvalidSignature
    from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
except ModuleNotFoundError as missing:
    raise ModuleNotFoundError(
        f"the engine needs the package {missing.name}: run `pip install wasmtime cryptography`, the extra [engine]"
    ) from missing

# toolchain.wasm: its path, its content, or a client of a daemon to download it from.
Module: TypeAlias = str | os.PathLike[str] | bytes | Client
# Text, or the bytes of a file in any encoding or binary format.
Content: TypeAlias = str | bytes
Value: TypeAlias = bool | int | float | str | None
Format: TypeAlias = Literal["yaml", "folder", "project", "json", "model", "device", "device-names", "svg", "dot"]


class Source(TypedDict, total=False):
    """An automaton, a system, a project or an artifact, with the files that it refers to."""

    text: Required[Content]
    # Its path; problems name it, and the paths in it are relative to its folder.
    file: str
    # Other files by path: members of a system, scripts, readings, faults.
    files: Mapping[str, Content]
    # Which automaton of a project with several.
    id: str


class Problem(TypedDict, total=False):
    severity: Required[Literal["error", "warning"]]
    rule: Required[str]
    message: Required[str]
    file: str
    line: int
    column: int
    fix: str
    accepted: list[str]


class Report(TypedDict):
    file: str
    valid: bool
    problems: list[Problem]
    contents: str


# The options of `aether automaton run`; `input` has TICK:NAME=VALUE, `inputs` and `faults` name entries of `files`.
RunOptions = TypedDict(
    "RunOptions",
    {
        "seed": int | str,
        "ticks": int,
        "for": str,
        "tick": str,
        "input": list[str],
        "inputs": list[str],
        "map": dict[str, str],
        "faults": str,
        "start": str,
        "epoch": int,
        "semantics": Literal["strict", "compat"],
        "instructions": int,
        "toTheEnd": bool,
        "trace": bool,
    },
    total=False,
)


class AutomatonSummary(TypedDict):
    name: str
    execution: str
    states: list[str]
    transitions: int
    errors: int
    variables: dict[str, Value]


class Run(TypedDict):
    ticks: int
    automata: list[AutomatonSummary]
    traceHash: str
    trace: NotRequired[str]
    notes: list[str]


class Replay(TypedDict):
    identical: bool
    lines: int
    # The first line that differs.
    line: NotRequired[int]
    recorded: NotRequired[str | None]
    now: NotRequired[str | None]


class ReceiptMember(TypedDict):
    id: str
    # Ed25519, in hex.
    key: str
    stake: int
    signed: bool


class CertifiedTask(TypedDict):
    name: str
    state: str


class CertifiedInitiative(InitiativeSummary):
    """An initiative as the members have signed it."""

    # Its digest.
    subject: str
    attestations: dict[str, Choice]
    votes: dict[str, Choice]
    tasks: list[CertifiedTask]


class ValidReceipt(TypedDict):
    valid: Literal[True]
    # Anybody can found a swarm: the receipt is worth something only if this is the expected one.
    fingerprint: str
    epoch: int
    height: int
    # Of those who have signed.
    stake: int
    totalStake: int
    members: list[ReceiptMember]
    initiative: CertifiedInitiative


class InvalidReceipt(TypedDict):
    valid: Literal[False]
    reason: str


class EngineError(Exception):
    """Refused input, or with `trapped` a failure of the module itself, after which it starts afresh."""

    def __init__(self, message: str, problems: list[Problem] | None = None, trapped: bool = False) -> None:
        super().__init__(message)
        self.problems, self.trapped = problems or [], trapped


def encoded(value: object) -> object:
    if isinstance(value, bytes | bytearray):
        return {"base64": base64.b64encode(value).decode()}
    if isinstance(value, Mapping):
        return dict(value)
    raise TypeError(f"the engine takes JSON and bytes, not {type(value).__name__}")


def is_signed(claim: Mapping[str, str]) -> bool:
    key, message, signature = (bytes.fromhex(claim[name]) for name in ("key", "message", "signature"))
    try:
        Ed25519PublicKey.from_public_bytes(key).verify(signature, message)
    except (InvalidSignature, ValueError):
        return False
    return True


def read_module(module: Module | None) -> bytes:
    if isinstance(module, bytes):
        return module
    if isinstance(module, Client):
        return module.download_engine()
    file = resources.files("aether") / "toolchain.wasm" if module is None else Path(module)
    if not file.is_file():
        problem = "this package was built without the engine" if module is None else f"{file} does not exist"
        raise EngineError(
            f"{problem}; load the engine from a daemon with Engine(Client()), "
            "or save the daemon's /console/toolchain.wasm and pass its path to Engine"
        )
    return file.read_bytes()


class Engine:
    """Threads can share it; their calls take turns."""

    def __init__(self, module: Module | None = None, *, cache: bool = True) -> None:
        """module: by default the one in this package. cache: keep its machine code in Wasmtime's cache."""
        content = read_module(module)
        configuration = wasmtime.Config()
        if cache:
            # An account without a home folder has no cache.
            with contextlib.suppress(wasmtime.WasmtimeError):
                configuration.cache = True
        self._runtime = wasmtime.Engine(configuration)
        self._module = wasmtime.Module(self._runtime, content)
        self._lock = threading.Lock()
        self._instance: tuple[wasmtime.Store, Any] | None = None
        # Counts the traps. Each discards the module's memory, and with it all simulations.
        self.generation = 0

    def call(self, op: str, request: Mapping[str, object] | None = None) -> Any:
        """Runs any operation of the module; `bytes` anywhere in the request are sent as Base64."""
        # None is an option that is not set, except as the value of a variable.
        members = {name: given for name, given in (request or {}).items() if given is not None or name == "value"}
        text = json.dumps(members | {"op": op}, default=encoded).encode()
        with self._lock:
            answer = json.loads(self._exchange(op, text))
        if "error" in answer:
            raise EngineError(answer["error"]["message"], answer["error"]["problems"])
        return answer["result"]

    def _exchange(self, op: str, request: bytes) -> bytes:
        if not self._instance:
            store = wasmtime.Store(self._runtime)
            self._instance = store, wasmtime.Instance(store, self._module, []).exports(store)
        store = self._instance[0]
        exports: Any = self._instance[1]
        try:
            exports["memory"].write(store, request, exports["aether_request"](store, len(request)) & 0xFFFFFFFF)
            length = exports["aether_run"](store) & 0xFFFFFFFF
            start = exports["aether_answer"](store) & 0xFFFFFFFF
            return bytes(exports["memory"].read(store, start, start + length))
        except (wasmtime.Trap, wasmtime.WasmtimeError) as error:
            self._instance, self.generation = None, self.generation + 1
            raise EngineError(f'the engine failed in "{op}" and starts afresh: {error}', trapped=True) from error

    def check(self, source: Source, *, lint: bool = True, strict_units: bool = False) -> Report:
        """All problems, as `aether automaton validate` reports them. A refused file is a result, not an error."""
        return cast(Report, self.call("check", {**source, "lint": lint, "strictUnits": strict_units}))

    def describe(self, source: Source) -> dict[str, Any]:
        """The automata and wires as plain data. Like all that follow, raises EngineError for a refused file."""
        return dict(self.call("describe", source))

    def compile(
        self, source: Source, *, format: Literal["bytecode", "yaml", "model"] | None = None, strip: bool = False
    ) -> bytes:
        """The artifact that is sent to devices."""
        return base64.b64decode(self.call("compile", {**source, "format": format, "strip": strip}))

    def decompile(self, artifact: bytes) -> str:
        return str(self.call("decompile", {"text": artifact}))

    def convert(self, source: Source, format: Format) -> tuple[dict[str, bytes], list[str]]:
        """The files by path, and notes on what the conversion changed in meaning."""
        result = self.call("convert", {**source, "format": format})
        return {file["path"]: base64.b64decode(file["base64"]) for file in result["files"]}, result["notes"]

    def run(self, source: Source, options: RunOptions | None = None) -> Run:
        """Runs with the virtual clock."""
        return cast(Run, self.call("run", {**source, **(options or {})}))

    def replay(self, trace: Content, automaton: Source | None = None) -> Replay:
        """Runs a trace again and compares. `automaton` is for traces that do not hold theirs."""
        return cast(Replay, self.call("replay", {"trace": trace, "automaton": automaton}))

    def test(self, source: Source, tests: Content) -> list[dict[str, Any]]:
        """Runs a file of `aether automaton test`; each result has `name` and `passed`, and otherwise `message`."""
        return list(self.call("test", {**source, "tests": tests})["tests"])

    def analyze(self, source: Source, options: Mapping[str, object] | None = None) -> dict[str, Any]:
        """What `aether automaton analyze -o json` prints, with the Petri net. Options: invariants, goals, maxMarkings."""
        return dict(self.call("analyze", {**source, **(options or {})}))

    def verify_receipt(
        self, receipt: Content | Receipt, *, fingerprint: str | None = None
    ) -> ValidReceipt | InvalidReceipt:
        """`receipt` is what `aether swarm receipt` prints or `SwarmHandle.receipt` returns.

        With `fingerprint`, the receipt of another swarm is not valid.
        """
        request = {
            "receipt": json.dumps(receipt) if isinstance(receipt, Mapping) else receipt,
            "fingerprint": fingerprint,
        }
        verdict = self.call("receipt", request)
        # The module has the rules, and asks its host about the signatures.
        if "signatures" in verdict:
            verdict = self.call("receipt", {**request, "checked": list(map(is_signed, verdict["signatures"]))})
        return cast(ValidReceipt | InvalidReceipt, verdict)
