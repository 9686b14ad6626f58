# Written by scripts/generate from aio/workload.py; do not edit.
# fmt: off
# ruff: noqa
import contextlib
from collections.abc import Generator, Callable, Sequence
from typing import TYPE_CHECKING, Literal, cast

from typing_extensions import Unpack

from . import contract
from .messages import ExecOptions, LogEntry, LogOptions, RunOptions, RunResult, Sandboxes
from .resource import Resource, is_observed
from .command import Exec
from .transport import Body

if TYPE_CHECKING:
    from .client import Client

__all__ = ["WorkloadHandle"]

Verb = Literal["logs", "exec", "copy", "start", "stop", "restart", "scale", "events"]
TAR = "application/x-tar"
# These restart after the response, and keep their generation.
RESTARTED_LATER = {"start": ("Process", "Deployment", "Pod"), "restart": ("Process", "Deployment", "Pod", "Machine")}


def plural_of(part: contract.WorkloadPart) -> str:
    return part["route"].split("/")[2]


def run_of(resource: Resource) -> list[object]:
    """What tells one run from the next."""
    return [resource["status"].get(field) for field in ("phase", "pid", "startedAt", "finishedAt", "restartCount")]


class WorkloadHandle:
    """A workload of any kind, by NAME, KIND/NAME or POD/CONTAINER. The daemon resolves the name for every call."""

    def __init__(self, client: "Client", name: str) -> None:
        self.client = client
        self.name = name

    def get(self) -> Resource:
        return cast(Resource, self.client.request("GET", (self._itself())["path"]))

    def events(self) -> list[contract.EventListItemsItem]:
        """Its recent events, oldest first."""
        answer: contract.EventList = self.client.request("GET", (self._itself())["route"])
        return answer["items"]

    def wait(self, until: str | Callable[[Resource], object] = "ready", *, timeout: float = 60) -> Resource:
        """Waits until it is ready or in a phase, or until a condition holds. See `wait` of the client."""
        part = self._itself()
        return self.client.wait(plural_of(part), part["name"], until, timeout=timeout)

    def logs(self, **options: Unpack[LogOptions]) -> Generator[LogEntry, None, None]:
        """Its output. If it has several processes, each entry names its `process`."""
        match = self._find("logs")
        part = self._whole(match)
        container = self.name.rpartition("/")[2]
        if (
            match["kind"] == "Pod"
            and self.name != "pod/pod"
            and f"/{self.name}".endswith(f"/{match['name']}/{container}")
        ):
            options["container"] = container
        with contextlib.closing(self.client.logs(plural_of(part), part["name"], **options)) as entries:
            for entry in entries:
                yield entry

    def exec(self, command: Sequence[str], **options: Unpack[ExecOptions]) -> Exec:
        """Starts a command; with several replicas, in one that runs."""
        part = self._place("exec", options.pop("container", None))
        return self.client.exec(cast(Sandboxes, plural_of(part)), part["name"], command, **options)

    def run(
        self, command: Sequence[str], *, input: str | bytes | None = None, **options: Unpack[RunOptions]
    ) -> RunResult:
        """Runs a command to its end, and returns its output as text. An exit code other than 0 is no error."""
        part = self._place("exec", options.pop("container", None))
        return self.client.run(cast(Sandboxes, plural_of(part)), part["name"], command, input=input, **options)

    def download(self, path: str, *, user: str | None = None) -> bytes:
        """A file or directory as a tar archive, whose names begin with the last part of `path`."""
        route = (self._place("copy"))["route"]
        return self.client._read("GET", route, query={"path": path, "user": user}, headers={"accept": TAR})

    def upload(self, path: str, archive: Body, *, user: str | None = None) -> None:
        """Unpacks a tar archive into the directory `path`, or else writes its single file or directory as `path`."""
        route = (self._place("copy"))["route"]
        query = {"path": path, "user": user}
        self.client.request("PUT", route, query=query, body=archive, headers={"content-type": TAR})

    def start(self, *, timeout: float = 60) -> None:
        """Returns when it has begun to start; `wait` tells when it is ready."""
        self._control("start", timeout)

    def stop(self) -> None:
        """It may still be stopping afterwards."""
        self._control("stop", 0)

    def restart(self, *, timeout: float = 60) -> None:
        """Returns when it has begun to restart; `wait` tells when it is ready."""
        self._control("restart", timeout)

    def scale(self, replicas: int) -> Resource:
        """Sets the number of replicas; `wait` tells when they are ready."""
        route = (self._place("scale"))["route"]
        return cast(Resource, self.client.request("POST", route, json={"replicas": replicas}))

    def _control(self, action: Literal["start", "stop", "restart"], timeout: float) -> None:
        for part in (self._find(action))["parts"]:
            answer = self.client.request("POST", part["route"], json={"action": action})
            if part["kind"] not in RESTARTED_LATER.get(action, ()) or not is_observed(answer):
                continue
            if action == "restart" or answer["status"].get("phase") in ("Completed", "Failed"):
                self._wait_for_next_run(part, answer, timeout)

    def _wait_for_next_run(self, part: contract.WorkloadPart, before: Resource, timeout: float) -> None:
        """Otherwise a following `wait` would judge the previous run."""
        self.client.wait(
            plural_of(part), part["name"], lambda now: run_of(now) != run_of(before), timeout=timeout
        )

    def _find(self, verb: Verb, name: str | None = None) -> contract.WorkloadMatch:
        return self.client.call("GET /v1/workloads/{name}", name=name or self.name, query={"verb": verb})

    def _place(self, verb: Verb, container: str | None = None) -> contract.WorkloadPart:
        return (self._find(verb, container and f"{self.name}/{container}"))["parts"][0]

    def _itself(self) -> contract.WorkloadPart:
        return self._whole(self._find("events"))

    def _whole(self, match: contract.WorkloadMatch) -> contract.WorkloadPart:
        """Its only part, or else the resource that its parts belong to."""
        if match["several"]:
            query: contract.FindWorkloadQuery = {"verb": "events", "kind": match["kind"]}
            match = self.client.call("GET /v1/workloads/{name}", name=match["name"], query=query)
        return match["parts"][0]
