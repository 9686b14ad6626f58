"""For mypy --strict, which reports an `ignore` that is not needed: what is right is accepted, and each mistake is an error."""

from aether import AsyncClient, Client
from aether.contract import Cell
from aether.engine import Engine
from aether.keys import generate_key

client = Client()
cell: Cell = client.get("cells", "a")
token: str = client.call("POST /v1/users/{name}/tokens", name="a", json={})["token"]
client.apply(cell)
state: str = client.workloads()[0]["state"]
client.workload("a").logs(tial=1)  # type: ignore[call-arg]
client.list("cells")[0]["spec"]["command"]  # type: ignore[typeddict-item]
client.apply({"kind": "Cell", "metadata": {"name": "a"}, "spec": {"limits": {"memry": "1Gi"}}})  # type: ignore[arg-type]
client.call("DELETE /v1/users/{name}")  # type: ignore[call-overload]

key = generate_key("ada")
swarm = client.create_swarm("a", {"voters": [{"name": key.name, "key": key.public_key}]})
number: int = next(swarm.follow(on_gap=lambda gap: gap["first"]))["number"]
swarm.propose({"titel": "a"})  # type: ignore[arg-type]
swarm.vote(1, "yes", key=key)  # type: ignore[arg-type]
swarm.vote(1, "approve", key=key, impact=1)  # type: ignore[call-arg]
verdict = Engine().verify_receipt(swarm.receipt(1))
if verdict["valid"] is True:
    choice: str = verdict["initiative"]["votes"]["ada"]
    verdict["initiative"]["vots"]  # type: ignore[typeddict-item]


async def asynchronously(client: AsyncClient) -> int:
    await client.apply(await client.get("cells", "a"))
    (await client.list("cells"))[0]["spec"]["command"]  # type: ignore[typeddict-item]
    await client.call("DELETE /v1/users/{name}")  # type: ignore[call-overload]
    await client.swarm("a").attest(1, "approve", key=key, impact="high")  # type: ignore[arg-type]
    client.delete("cells", "a")  # type: ignore[unused-coroutine]
    return (await client.get("pods", "a"))["status"]["replicas"]["ready"]
