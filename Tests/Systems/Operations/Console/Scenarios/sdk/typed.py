"""For mypy --strict, which reports an `ignore` that is not needed: what is right is accepted, and each mistake is an error."""

from aether import AsyncClient, Client
from aether.contract import Cell

client = Client()
cell: Cell = client.get("cells", "a")
token: str = client.call("POST /v1/users/{name}/tokens", name="a", json={})["token"]
client.apply(cell)
state: str = client.workloads()[0]["state"]
client.workload("a").logs(tial=1)  # type: ignore[call-arg]
client.list("cells")[0]["spec"]["command"]  # type: ignore[typeddict-item]
client.apply({"kind": "Cell", "metadata": {"name": "a"}, "spec": {"limits": {"memry": "1Gi"}}})  # type: ignore[arg-type]
client.call("DELETE /v1/users/{name}")  # type: ignore[call-overload]


async def asynchronously(client: AsyncClient) -> int:
    await client.apply(await client.get("cells", "a"))
    (await client.list("cells"))[0]["spec"]["command"]  # type: ignore[typeddict-item]
    await client.call("DELETE /v1/users/{name}")  # type: ignore[call-overload]
    client.delete("cells", "a")  # type: ignore[unused-coroutine]
    return (await client.get("pods", "a"))["status"]["replicas"]["ready"]
