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
TAR_MEDIA_TYPE = "application/x-tar"
# These kinds restart only after the response to the action, and keep their generation.
RESTARTED_LATER = {"start": ("Process", "Deployment", "Pod"), "restart": ("Process", "Deployment", "Pod", "Machine")}


def plural_of(part: contract.WorkloadPart) -> str:
    """Returns the plural of the part's kind, from a route such as /v1/pods/shop/logs."""
    return part["route"].split("/")[2]


def run_identity(resource: Resource) -> list[object]:
    """Returns the status fields that differ between one run of a workload and the next."""
    return [resource["status"].get(field) for field in ("phase", "pid", "startedAt", "finishedAt", "restartCount")]


class WorkloadHandle:
    """A workload of any kind, by NAME, KIND/NAME or POD/CONTAINER. The daemon resolves the name for every call."""

    def __init__(self, client: "Client", name: str) -> None:
        self.client = client
        self.name = name

    def get(self) -> Resource:
        return cast(Resource, self.client.request("GET", (self._own_part())["path"]))

    def events(self) -> list[contract.EventListItemsItem]:
        """Returns the workload's recent events, oldest first."""
        answer: contract.EventList = self.client.request("GET", (self._own_part())["route"])
        return answer["items"]

    def wait(self, until: str | Callable[[Resource], object] = "ready", *, timeout: float = 60) -> Resource:
        """Waits until the workload is ready or in a phase, or until a condition holds. See the client's `wait`."""
        part = self._own_part()
        return self.client.wait(plural_of(part), part["name"], until, timeout=timeout)

    def logs(self, **options: Unpack[LogOptions]) -> Generator[LogEntry, None, None]:
        """Yields the workload's output. If it has several processes, each entry names its `process`."""
        match = self._find("logs")
        part = self._enclosing_part(match)
        container = self.name.rpartition("/")[2]
        ends_with_container = f"/{self.name}".endswith(f"/{match['name']}/{container}")
        # "pod/pod" is KIND/NAME for a pod called "pod", although it looks like POD/CONTAINER.
        if match["kind"] == "Pod" and ends_with_container and self.name != "pod/pod":
            options["container"] = container
        with contextlib.closing(self.client.logs(plural_of(part), part["name"], **options)) as entries:
            for entry in entries:
                yield entry

    def exec(self, command: Sequence[str], **options: Unpack[ExecOptions]) -> Exec:
        """Starts a command. If the workload has several replicas, a running one is chosen."""
        part = self._part_for("exec", options.pop("container", None))
        return self.client.exec(cast(Sandboxes, plural_of(part)), part["name"], command, **options)

    def run(
        self, command: Sequence[str], *, input: str | bytes | None = None, **options: Unpack[RunOptions]
    ) -> RunResult:
        """Runs a command until it exits, and returns its output as text. A nonzero exit code raises no error."""
        part = self._part_for("exec", options.pop("container", None))
        return self.client.run(cast(Sandboxes, plural_of(part)), part["name"], command, input=input, **options)

    def download(self, path: str, *, user: str | None = None) -> bytes:
        """Returns a file or directory as a tar archive, whose names begin with the last part of `path`."""
        route = (self._part_for("copy"))["route"]
        return self.client._read(
            "GET", route, query={"path": path, "user": user}, headers={"accept": TAR_MEDIA_TYPE}
        )

    def upload(self, path: str, archive: Body, *, user: str | None = None) -> None:
        """Unpacks a tar archive into the directory `path`, or else writes its single file or directory as `path`."""
        route = (self._part_for("copy"))["route"]
        query = {"path": path, "user": user}
        self.client.request("PUT", route, query=query, body=archive, headers={"content-type": TAR_MEDIA_TYPE})

    def start(self, *, timeout: float = 60) -> None:
        """Starts the workload, and returns once it has begun to start. Use `wait` to wait until it is ready."""
        self._control("start", timeout)

    def stop(self) -> None:
        """Stops the workload. It may still be stopping when this returns."""
        self._control("stop", 0)

    def restart(self, *, timeout: float = 60) -> None:
        """Restarts the workload, and returns once it has begun to restart. Use `wait` to wait until it is ready."""
        self._control("restart", timeout)

    def scale(self, replicas: int) -> Resource:
        """Sets the number of replicas. Use `wait` to wait until they are ready."""
        route = (self._part_for("scale"))["route"]
        return cast(Resource, self.client.request("POST", route, json={"replicas": replicas}))

    def _control(self, action: Literal["start", "stop", "restart"], timeout: float) -> None:
        for part in (self._find(action))["parts"]:
            answer = self.client.request("POST", part["route"], json={"action": action})
            if part["kind"] not in RESTARTED_LATER.get(action, ()) or not is_observed(answer):
                continue
            if action == "restart" or answer["status"].get("phase") in ("Completed", "Failed"):
                self._wait_for_next_run(part, answer, timeout)

    def _wait_for_next_run(self, part: contract.WorkloadPart, before: Resource, timeout: float) -> None:
        """Waits until the previous run is over, so that a following `wait` does not judge that one."""
        self.client.wait(
            plural_of(part), part["name"], lambda now: run_identity(now) != run_identity(before), timeout=timeout
        )

    def _find(self, verb: Verb, name: str | None = None) -> contract.WorkloadMatch:
        """Asks the daemon which resources, or parts, the verb applies to for this name."""
        return self.client.call("GET /v1/workloads/{name}", name=name or self.name, query={"verb": verb})

    def _part_for(self, verb: Verb, container: str | None = None) -> contract.WorkloadPart:
        """Returns the first part that the verb applies to."""
        name = f"{self.name}/{container}" if container else self.name
        match = self._find(verb, name)
        return match["parts"][0]

    def _own_part(self) -> contract.WorkloadPart:
        """Returns the part that stands for the workload itself."""
        return self._enclosing_part(self._find("events"))

    def _enclosing_part(self, match: contract.WorkloadMatch) -> contract.WorkloadPart:
        """Returns the only part of a match, or else the resource that its parts belong to."""
        if match["several"]:
            query: contract.FindWorkloadQuery = {"verb": "events", "kind": match["kind"]}
            match = self.client.call("GET /v1/workloads/{name}", name=match["name"], query=query)
        return match["parts"][0]
