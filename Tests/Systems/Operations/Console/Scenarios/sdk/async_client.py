"""The installed AsyncClient against a daemon. Its logic is that of Client, so this is mostly about its I/O.

With the argument `local`, only what can differ on the Unix socket.
"""

import asyncio
import contextlib
import hashlib
import inspect
import os
import sys
import threading
import unittest
import warnings
from pathlib import Path

import aether
from aether import ApiError, AsyncClient

same = unittest.TestCase().assertEqual
client = AsyncClient()


@contextlib.contextmanager
def refused(text="", **fields):
    with unittest.TestCase().assertRaisesRegex(ApiError, text) as caught:
        yield
    same({name: getattr(caught.exception, name) for name in fields}, fields)


def config(name):
    return {"kind": "Config", "metadata": {"name": name}, "spec": {"data": {"a": "ü"}}}


def open_files():
    return len(os.listdir("/proc/self/fd"))


async def until(condition):
    while not condition():
        await asyncio.sleep(0.02)


def check_methods():
    def methods(kind):
        return {name: list(inspect.signature(each).parameters) for name, each in inspect.getmembers(kind, callable) if name[0] != "_"}

    for name in ["Client", "AgentHandle", "Exec", "SwarmHandle", "WorkloadHandle"]:
        same(methods(getattr(aether, "Async" + name)), methods(getattr(aether, name)))


async def check_concurrency():
    """No watch ends before all are open and all calls are answered."""
    synced = asyncio.Semaphore(0)

    async def watch():
        async with contextlib.aclosing(client.watch(["configs"])) as events:
            async for event in events:
                if event["type"] == "synced":
                    synced.release()
                elif event["type"] == "deleted":
                    return event["resource"]["metadata"]["name"]

    await client.apply(config("shared"))
    watches = asyncio.gather(*(watch() for _ in range(50)))
    for _ in range(50):
        await synced.acquire()
    found = await asyncio.gather(*(client.get("configs", "shared") for _ in range(200)))
    same([each["spec"]["data"] for each in found], [{"a": "ü"}] * 200)
    same(threading.active_count(), 1)
    await client.delete("configs", "shared")
    same(await watches, ["shared"] * 50)


async def check_errors():
    with refused("limits.memory", status=400, code="INVALID"):
        await client.apply({"kind": "Cell", "metadata": {"name": "x"}, "spec": {"limits": {"memory": "1Q"}}})
    with refused(status=404, code="NOT_FOUND"):
        await client.exec("cells", "none", ["true"])
    with refused(field="kinds"):
        await anext(client.watch(["cels"]))
    with refused(status=413):
        await client.apply("#" * (20 << 20))
    absent = AsyncClient(f"unix://{os.getcwd()}/none.sock")
    with refused("none.sock", status=0, code="UNAVAILABLE"):
        await absent.list("cells")
    with refused("none.sock", status=0, code="UNAVAILABLE"):
        await absent.wait("cells", "box", "Running")


async def check_commands():
    await client.apply({"kind": "Cell", "metadata": {"name": "box"}})
    await client.wait("cells", "box", "Running")
    with refused(status=408):
        await client.wait("cells", "box", "Stopped", timeout=0.1)
    text = "näher " * (1 << 20)
    assert (await client.run("cells", "box", ["/bin/cat"], input=text)).stdout == text
    async with await client.exec("cells", "box", ["/bin/cat"], stdin=True) as cat:
        await cat.write("x")
        same(await anext(aiter(cat)), ("stdout", b"x"))
        await cat.signal(15)
        same((await cat.wait()).signal, 15)


async def check_cancellation():
    process = {"command": ["/bin/sh", "-c", "echo hello; exec sleep 600"]}
    await client.apply({"kind": "Process", "metadata": {"name": "box/main"}, "spec": process})
    await client.wait("processes", "box/main", "Running")
    lines = []

    async def follow():
        async for entry in client.logs("processes", "box/main", follow=True):
            lines.append(entry["line"])

    async def endless():
        yield b"x"
        await asyncio.Event().wait()

    async def is_sleeping():
        return (await client.run("cells", "box", ["/usr/bin/pgrep", "-f", "sleep 601"])).code == 0

    tasks = [
        asyncio.create_task(follow()),
        asyncio.create_task(client.load_image(endless())),
        asyncio.create_task(client.wait("cells", "box", "Stopped", timeout=600)),
        asyncio.create_task(client.run("cells", "box", ["/bin/sleep", "601"])),
        # It does not read, so the connection is full.
        asyncio.create_task(client.run("cells", "box", ["/bin/sleep", "602"], input=bytes(32 << 20))),
    ]
    await until(lambda: lines == ["hello"])
    while not await is_sleeping():
        await asyncio.sleep(0.1)
    for task in tasks:
        task.cancel()
    await asyncio.wait(tasks)
    assert all(task.cancelled() for task in tasks), tasks
    while await is_sleeping():
        await asyncio.sleep(0.1)


async def check_tls():
    with refused("certificate", code="UNAVAILABLE"):
        await AsyncClient(token="a.b.c").list("cells")
    with refused("certificate", code="UNAVAILABLE"):
        await anext(AsyncClient(token="a.b.c").watch())
    with refused(status=401):
        await AsyncClient(token="a.b.c", ca="state/pki/bundle.pem").list("cells")
    same((await client.call("GET /v1/caller"))["name"], "asyncio")


async def check_wait():
    container = {"name": "a", "command": ["/bin/false"], "restart": {"policy": "never"}}
    await client.apply({"kind": "Pod", "metadata": {"name": "once"}, "spec": {"containers": [container]}})
    with refused("pods/once is Failed", code="FAILED_PRECONDITION"):
        await client.workload("once").wait("Completed")
    same([entry async for entry in client.workload("once").logs()], [])


async def check_uploads(agent):
    with await asyncio.to_thread(open, "root.tar", "rb") as archive:
        same((await client.load_image(archive, name="mine:1"))["layers"], 1)
    large = Path("large.wasm").read_bytes()
    app = await client.install_app(large)
    same(app["spec"]["source"]["artifact"], "sha256:" + hashlib.sha256(large).hexdigest())

    async def pieces():
        yield large[:100]
        yield large[100:]

    for body in [large, [large[:100], large[100:]], pieces()]:
        await agent.write_file("a dir/ü?.bin", body)
        assert await agent.read_file("a dir/ü?.bin") == large
        await agent.delete_file("a dir")


async def check_chat(agent):
    """Unless the first two turns are cancelled, the last one waits for hours."""
    async for event in agent.chat("count 10000 1000"):
        if event["type"] == "text_delta":
            break
    types = []

    async def chat():
        async for event in agent.chat("count 10000 1000"):
            types.append(event["type"])

    task = asyncio.create_task(chat())
    await until(lambda: "text_delta" in types)
    task.cancel()
    same((await agent.ask("say next")).strip(), "next")


async def check_restart(agent):
    states = []
    async with contextlib.aclosing(client.watch(["configs"], on_state=states.append)) as watch:
        same([(await anext(watch))["type"] for _ in range(2)], ["reset", "synced"])
        async for event in agent.chat("run echo once >>runs; until [ -e go ]; do sleep 0.05; done"):
            if event["type"] == "tool_start":
                await asyncio.to_thread(input, "restart\n")
                await client.apply(config("later"))
                await agent.write_file("go", "")
        same((await agent.run(["cat", "runs"])).stdout, "once\n")
        same(((await anext(watch))["resource"]["metadata"]["name"], states), ("later", [True, False, True]))
    # More requests than the rate limit allows at once.
    await asyncio.gather(*(client.get("configs", "later") for _ in range(100)))


async def main():
    files = open_files()
    check_methods()
    await check_concurrency()
    await check_errors()
    await check_commands()
    await check_cancellation()
    if sys.argv[1:] != ["local"]:
        await check_tls()
        await check_wait()
        agent = await client.create_agent("worker", {"isolation": "cell"})
        await check_uploads(agent)
        await check_chat(agent)
        await check_restart(agent)
        await agent.delete()
    # No connection and no task is left.
    await until(lambda: open_files() == files and len(asyncio.all_tasks()) == 1)

    # Streams that are still open when the event loop ends must close without an error. Python may warn about them.
    warnings.filterwarnings("ignore", ".* after loop.shutdown_asyncgens", ResourceWarning)
    streams = [client.logs("processes", "box/main", follow=True), client.watch(["cells"])]
    for stream in streams:
        await anext(stream)
    return streams


asyncio.run(main())
print("done")
