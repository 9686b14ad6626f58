import contextlib
from collections.abc import AsyncGenerator, Callable, Sequence
from typing import TYPE_CHECKING, Literal, cast

from typing_extensions import Unpack

from .. import contract
from ..messages import ExecOptions, LogEntry, LogOptions, RunOptions, RunResult, Sandboxes
from ..resource import Resource, is_observed
from .command import AsyncExec
from .transport import AsyncBody

if TYPE_CHECKING:
    from .client import AsyncClient

__all__ = ["AsyncWorkloadHandle"]

Verb = Literal["logs", "exec", "copy", "start", "stop", "restart", "scale", "events"]
TAR = "application/x-tar"
# These restart after the response, and keep their generation.
RESTARTED_LATER = {"start": ("Process", "Deployment", "Pod"), "restart": ("Process", "Deployment", "Pod", "Machine")}


def plural_of(part: contract.WorkloadPart) -> str:
    return part["route"].split("/")[2]


def run_of(resource: Resource) -> list[object]:
    """What tells one run from the next."""
    return [resource["status"].get(field) for field in ("phase", "pid", "startedAt", "finishedAt", "restartCount")]


class AsyncWorkloadHandle:
    """A workload of any kind, by NAME, KIND/NAME or POD/CONTAINER. The daemon resolves the name for every call."""

    def __init__(self, client: "AsyncClient", name: str) -> None:
        self.client = client
        self.name = name

    async def get(self) -> Resource:
        return cast(Resource, await self.client.request("GET", (await self._itself())["path"]))

    async def events(self) -> list[contract.EventListItemsItem]:
        """Its recent events, oldest first."""
        answer: contract.EventList = await self.client.request("GET", (await self._itself())["route"])
        return answer["items"]

    async def wait(self, until: str | Callable[[Resource], object] = "ready", *, timeout: float = 60) -> Resource:
        """Waits until it is ready or in a phase, or until a condition holds. See `wait` of the client."""
        part = await self._itself()
        return await self.client.wait(plural_of(part), part["name"], until, timeout=timeout)

    async def logs(self, **options: Unpack[LogOptions]) -> AsyncGenerator[LogEntry, None]:
        """Its output. If it has several processes, each entry names its `process`."""
        match = await self._find("logs")
        part = await self._whole(match)
        container = self.name.rpartition("/")[2]
        if (
            match["kind"] == "Pod"
            and self.name != "pod/pod"
            and f"/{self.name}".endswith(f"/{match['name']}/{container}")
        ):
            options["container"] = container
        async with contextlib.aclosing(self.client.logs(plural_of(part), part["name"], **options)) as entries:
            async for entry in entries:
                yield entry

    async def exec(self, command: Sequence[str], **options: Unpack[ExecOptions]) -> AsyncExec:
        """Starts a command; with several replicas, in one that runs."""
        part = await self._place("exec", options.pop("container", None))
        return await self.client.exec(cast(Sandboxes, plural_of(part)), part["name"], command, **options)

    async def run(
        self, command: Sequence[str], *, input: str | bytes | None = None, **options: Unpack[RunOptions]
    ) -> RunResult:
        """Runs a command to its end, and returns its output as text. An exit code other than 0 is no error."""
        part = await self._place("exec", options.pop("container", None))
        return await self.client.run(cast(Sandboxes, plural_of(part)), part["name"], command, input=input, **options)

    async def download(self, path: str, *, user: str | None = None) -> bytes:
        """A file or directory as a tar archive, whose names begin with the last part of `path`."""
        route = (await self._place("copy"))["route"]
        return await self.client._read("GET", route, query={"path": path, "user": user}, headers={"accept": TAR})

    async def upload(self, path: str, archive: AsyncBody, *, user: str | None = None) -> None:
        """Unpacks a tar archive into the directory `path`, or else writes its single file or directory as `path`."""
        route = (await self._place("copy"))["route"]
        query = {"path": path, "user": user}
        await self.client.request("PUT", route, query=query, body=archive, headers={"content-type": TAR})

    async def start(self, *, timeout: float = 60) -> None:
        """Returns when it has begun to start; `wait` tells when it is ready."""
        await self._control("start", timeout)

    async def stop(self) -> None:
        """It may still be stopping afterwards."""
        await self._control("stop", 0)

    async def restart(self, *, timeout: float = 60) -> None:
        """Returns when it has begun to restart; `wait` tells when it is ready."""
        await self._control("restart", timeout)

    async def scale(self, replicas: int) -> Resource:
        """Sets the number of replicas; `wait` tells when they are ready."""
        route = (await self._place("scale"))["route"]
        return cast(Resource, await self.client.request("POST", route, json={"replicas": replicas}))

    async def _control(self, action: Literal["start", "stop", "restart"], timeout: float) -> None:
        for part in (await self._find(action))["parts"]:
            answer = await self.client.request("POST", part["route"], json={"action": action})
            if part["kind"] not in RESTARTED_LATER.get(action, ()) or not is_observed(answer):
                continue
            if action == "restart" or answer["status"].get("phase") in ("Completed", "Failed"):
                await self._wait_for_next_run(part, answer, timeout)

    async def _wait_for_next_run(self, part: contract.WorkloadPart, before: Resource, timeout: float) -> None:
        """Otherwise a following `wait` would judge the previous run."""
        await self.client.wait(
            plural_of(part), part["name"], lambda now: run_of(now) != run_of(before), timeout=timeout
        )

    async def _find(self, verb: Verb, name: str | None = None) -> contract.WorkloadMatch:
        return await self.client.call("GET /v1/workloads/{name}", name=name or self.name, query={"verb": verb})

    async def _place(self, verb: Verb, container: str | None = None) -> contract.WorkloadPart:
        return (await self._find(verb, container and f"{self.name}/{container}"))["parts"][0]

    async def _itself(self) -> contract.WorkloadPart:
        return await self._whole(await self._find("events"))

    async def _whole(self, match: contract.WorkloadMatch) -> contract.WorkloadPart:
        """Its only part, or else the resource that its parts belong to."""
        if match["several"]:
            query: contract.FindWorkloadQuery = {"verb": "events", "kind": match["kind"]}
            match = await self.client.call("GET /v1/workloads/{name}", name=match["name"], query=query)
        return match["parts"][0]
