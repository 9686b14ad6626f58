import contextlib
import json
from collections.abc import AsyncGenerator, Callable, Sequence
from datetime import datetime, timezone
from typing import Any, Literal, cast

from typing_extensions import Unpack

from .. import contract
from ..endpoint import path
from ..errors import ApiError, invalid
from ..messages import LogEntry, Progress, Sandboxes
from ..resource import Resource, has_reached, state_of
from .agent import AsyncAgentHandle
from .command import PROTOCOL, AsyncExec, ExecOptions, RunOptions, RunResult
from .connection import lines_of
from .swarm import AsyncSwarmHandle, create_swarm
from .transport import AsyncBody, sleep
from .typed import AsyncTyped
from .watch import WatchEvent, watch
from .workload import AsyncWorkloadHandle

__all__ = ["AsyncClient", "LogEntry", "Progress", "Sandboxes"]

PART_BYTES = 1 << 20
PART_ATTEMPTS_MAX = 20


class AsyncClient(AsyncTyped):
    """A client of a daemon. `get`, `list` and `call` have the types of the kind or operation that they are given."""

    async def apply(
        self,
        documents: contract.Manifest | Resource | Sequence[contract.Manifest | Resource] | str | bytes,
        *,
        dry_run: bool = False,
        set: str | None = None,
        prune: bool = False,
    ) -> contract.ApplyResults:
        """Creates or updates resources, all or none. Text is YAML or JSON. `prune` deletes the other members of `set`."""
        query = {"dryRun": dry_run or None, "set": set, "prune": prune or None}
        if isinstance(documents, str | bytes):
            content: dict[str, Any] = {"body": documents, "headers": {"content-type": "application/yaml"}}
        else:
            content = {"json": list(documents) if isinstance(documents, Sequence) else [documents]}
        return cast(contract.ApplyResults, await self.request("POST", "/v1/apply", query=query, **content))

    async def delete(self, plural: str, name: str, *, revision: int | None = None) -> Resource:
        """Deletes a resource and what is inside it. It may still be stopping when this returns.

        revision: delete it only if it still has this revision.
        """
        headers = {} if revision is None else {"if-match": f'"{revision}"'}
        return cast(Resource, await self.request("DELETE", path("/v1/resources/{}/{}", plural, name), headers=headers))

    def watch(
        self,
        kinds: Sequence[str] = (),
        *,
        selector: str | None = None,
        since: int | None = None,
        seconds: float | None = None,
        on_state: Callable[[bool], object] | None = None,
    ) -> AsyncGenerator[WatchEvent, None]:
        """Yields the existing resources, then every change, for `seconds` or forever. It reconnects without a gap.

        since: begin after this revision instead of with a listing.
        on_state: called when the connection is made or lost. Without it, a failure of the first attempt is raised.
        """
        return watch(self, [kinds] if isinstance(kinds, str) else kinds, selector, since, seconds, on_state)

    async def wait(
        self, plural: str, name: str, until: str | Callable[[Resource], object], *, timeout: float = 60
    ) -> Resource:
        """Waits until a resource is "ready" or in a phase with its current specification, or until a condition holds.

        Unless `until` is a function, it fails at once if the resource has failed permanently or ended in another
        phase, or for "ready" and Running, was rolled back.
        """
        if not timeout > 0:
            raise invalid("timeout", f"is {timeout}", "more than 0 seconds")
        title = f"{plural}/{name}"

        def is_reached(resource: Resource) -> object:
            return until(resource) if callable(until) else has_reached(resource, until, title)

        last: Resource | None = None
        async with contextlib.aclosing(self.watch([plural], seconds=timeout)) as events:
            async for event in events:
                if event["type"] == "reset":
                    last = None
                    continue
                if event["type"] != "synced":
                    if event["resource"]["metadata"]["name"] != name:
                        continue
                    last = None if event["type"] == "deleted" else event["resource"]
                    if last and is_reached(last):
                        return last
                if not last:
                    raise ApiError(404, "NOT_FOUND", f"{title} does not exist")
        raise ApiError(408, "REQUEST_TIMEOUT", f"after {timeout} s {title} is {state_of(last)}")

    async def logs(
        self,
        plural: str,
        name: str,
        *,
        follow: bool = False,
        tail: int | None = None,
        since: datetime | str | None = None,
        stream: Literal["stdout", "stderr", "all"] | None = None,
        console: bool = False,
        container: str | None = None,
        previous: bool = False,
    ) -> AsyncGenerator[LogEntry, None]:
        """Yields the log of a workload. `console` applies to machines, `container` to pods, and `stream` not to apps.

        previous: read the log of the previous run, such as before a crash or a rollback.
        """
        if isinstance(since, datetime):
            since = since.astimezone(timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        query = {"follow": follow, "tail": tail, "since": since, "stream": stream, "console": console or None}
        query |= {"container": container, "previous": previous or None}
        headers = {"accept": "application/x-ndjson"}
        exchange = await self._send("GET", path("/v1/{}/{}/logs", plural, name), query=query, headers=headers)
        async with contextlib.aclosing(exchange):
            async for line in lines_of(exchange):
                if line:
                    yield json.loads(line)

    async def exec(
        self, plural: Sandboxes, name: str, command: Sequence[str], **options: Unpack[ExecOptions]
    ) -> AsyncExec:
        """Starts a command in a container, a machine or an agent."""
        if isinstance(command, str):
            raise invalid("command", "is one string", 'a list of words, such as ["sh", "-c", "ls /"]')
        variables = [f"{key}={value}" for key, value in options.get("env", {}).items()]
        query = {**options, "command": list(command), "env": variables}
        socket = await self.socket(path("/v1/{}/{}/exec", plural, name), query=query, protocols=[PROTOCOL])
        running = AsyncExec(socket, waits_for_ready=plural == "machines")
        await running._wait_until_ready()
        return running

    async def run(
        self,
        plural: Sandboxes,
        name: str,
        command: Sequence[str],
        *,
        input: str | bytes | None = None,
        **options: Unpack[RunOptions],
    ) -> RunResult:
        """Runs a command until it exits, and returns its output as text. A nonzero exit code raises no error."""
        async with await self.exec(plural, name, command, stdin=input is not None, **options) as running:
            return await running.communicate(input)

    async def upload_app(self, content: bytes, *, on_progress: Progress | None = None) -> contract.AppArtifact:
        """Uploads a WebAssembly module or a package. The result's `artifact` is for `spec.source` of an app."""
        return cast(contract.AppArtifact, await self._upload(content, None, on_progress))

    async def install_app(self, content: bytes, *, name: str = "", on_progress: Progress | None = None) -> contract.App:
        """Uploads an app and installs it, or replaces its code. Without `name` it gets the one in its manifest."""
        installed = await self._upload(content, name, on_progress)
        return cast(contract.App, installed["resource"])

    async def _upload(self, content: bytes, install: str | None, on_progress: Progress | None) -> Any:
        """Uploads content in parts. A part that does not arrive is sent again, even after a restart of the daemon.

        install: the name to install the app under. If it is empty, the manifest's name is used. None installs nothing.
        """
        upload = await self.call("POST /v1/app-uploads", json={"size": len(content)})
        address = path("/v1/app-uploads/{}", upload["id"])
        try:
            for offset in range(0, len(content), PART_BYTES):
                await self._upload_part(address, offset, content[offset : offset + PART_BYTES])
                if on_progress:
                    on_progress(min(offset + PART_BYTES, len(content)), len(content))
            return await self.request("POST", address + "/commit", query={"install": install})
        except BaseException:
            # An owner can have only a few open uploads. The daemon deletes this one by itself if the request fails.
            with contextlib.suppress(ApiError):
                await self.request("DELETE", address)
            raise

    async def _upload_part(self, address: str, offset: int, part: bytes) -> None:
        """Sends one part, and retries while the daemon is unavailable."""
        for attempt in range(1, PART_ATTEMPTS_MAX + 1):
            try:
                await self.request("PUT", address, query={"offset": offset}, body=part)
                return
            except ApiError as error:
                if error.code != "UNAVAILABLE" or attempt == PART_ATTEMPTS_MAX:
                    raise
                await sleep(attempt / 10)

    async def load_image(self, archive: AsyncBody, *, name: str | None = None) -> contract.Image:
        """Uploads what `docker save` writes, or an archive of an OCI layout or of a root file system."""
        return await self.call("POST /v1/images", query={"name": name} if name else {}, body=archive)

    async def download_engine(self) -> bytes:
        """Returns toolchain.wasm for `aether.engine.Engine`. The daemon serves it as a part of its console."""
        return await self._read("GET", "/console/toolchain.wasm")

    async def workloads(self, *, selector: str | None = None, all: bool = False) -> list[contract.WorkloadRow]:
        """Returns a row for each declared workload, as `aether ps` does. `all` adds their cells and processes."""
        query: contract.ListWorkloadsQuery = {"all": all}
        if selector is not None:
            query["selector"] = selector
        return (await self.call("GET /v1/workloads", query=query))["items"]

    def workload(self, name: str) -> AsyncWorkloadHandle:
        """Returns a handle to a workload of any kind, named as NAME, KIND/NAME or POD/CONTAINER."""
        return AsyncWorkloadHandle(self, name)

    def agent(self, name: str) -> AsyncAgentHandle:
        """Returns a handle to an existing agent."""
        return AsyncAgentHandle(self, name)

    async def create_agent(self, name: str, spec: contract.AgentSpec | None = None) -> AsyncAgentHandle:
        """Creates an agent and waits until it is ready."""
        await self.request(
            "POST", "/v1/resources/agents", json={"kind": "Agent", "metadata": {"name": name}, "spec": spec or {}}
        )
        agent = self.agent(name)
        await agent.settle()
        return agent

    def swarm(self, name: str) -> AsyncSwarmHandle:
        """Returns a handle to an existing swarm."""
        return AsyncSwarmHandle(self, name)

    async def create_swarm(self, name: str, spec: contract.SwarmSpec, *, timeout: float = 60) -> AsyncSwarmHandle:
        """Creates a swarm and waits until it has a quorum. Without `members` it gets m1 to m4."""
        return await create_swarm(self, name, spec, timeout)
