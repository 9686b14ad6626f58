"""The MCP server, with the official client over both transports."""

import base64
import contextlib
import functools
import json
import os
import random
import socket
import subprocess
import sys
import urllib.parse

import anyio
import httpx2
import jsonschema
from chats import FAST, User
from mcp import Client, MCPError, StdioServerParameters
from mcp.client.auth import OAuthClientProvider
from mcp.client.streamable_http import streamable_http_client
from mcp.shared.auth import OAuthClientMetadata
from node import (
    PATIENCE,
    PROGRAMS,
    PROJECT,
    Collected,
    free_port,
    main,
    read,
    same,
    scenario,
    until,
)

NEWEST = "2026-07-28"
META = {"io.modelcontextprotocol/protocolVersion": NEWEST, "io.modelcontextprotocol/clientCapabilities": {}}
BOX = {"kind": "agent", "name": "box"}
IN_CELL = {"isolation": "cell"}


class Assistant:
    def __init__(self, client):
        self.client = client

    async def __call__(self, tool, **arguments):
        result = await self.client.call_tool(tool, arguments)
        assert not result.is_error, (tool, result.content)
        same(json.loads(result.content[0].text), result.structured_content)
        return result.structured_content

    async def fails(self, message, tool, **arguments):
        result = await self.client.call_tool(tool, arguments)
        assert result.is_error and message in result.content[0].text, (tool, result)
        # Clients check structured content against the schema of a success.
        same(result.structured_content, None)

    async def sh(self, command, target=BOX):
        result = await self("run", **target, command=command)
        assert result["exitCode"] == 0, result
        return result["stdout"].strip()


@contextlib.asynccontextmanager
async def over_http(user, query="", **options):
    headers = {"Authorization": "Bearer " + user.token}
    async with httpx2.AsyncClient(verify=user.tls, headers=headers, timeout=600, trust_env=False) as http:
        transport = streamable_http_client(f"https://127.0.0.1:{user.node.port}/mcp{query}", http_client=http)
        async with Client(transport, **options) as client:
            yield Assistant(client)


@contextlib.asynccontextmanager
async def over_stdio(node, *words, **options):
    server = StdioServerParameters(command=PROGRAMS + "/aether", args=["mcp", *words], env=node.environment)
    async with Client(server, **options) as client:
        yield Assistant(client)


def asynchronous(function):
    return functools.wraps(function)(lambda node: anyio.run(function, node))


async def refused(call):
    try:
        result = await call
    except MCPError as error:
        return error.error
    raise AssertionError(result)


def sleepers(mark):
    return subprocess.run(["pgrep", "-f", f"^sleep {mark}$"], capture_output=True, check=False).stdout.split()


async def commands(ai):
    result = await ai(
        "run", **BOX, command='cat; echo "$A" >&2; pwd; exit 3', input="é\n", environment={"A": "b&c=d"}, directory="/"
    )
    same(result, {"exitCode": 3, "stdout": "é\n/\n", "stderr": "b&c=d\n", "timedOut": False, "truncated": False})
    result = await ai("run", **BOX, command="seq 50000; head -c 99999 /dev/zero >&2; kill -9 $$")
    assert result["stdout"].startswith("1\n2\n") and result["stdout"].endswith("\n50000\n"), result
    same((result["truncated"], result["exitCode"], len(result["stdout"]) < 33000), (True, 137, True))
    mark = random.randrange(10**6, 10**7)
    result = await ai("run", **BOX, command=f"sleep {mark}; true", timeoutSeconds=1)
    same((result["timedOut"], "exitCode" in result), (True, False))
    until(lambda: not sleepers(mark))
    await ai.sh(f"sleep {mark} >log 2>&1 &")
    until(lambda: sleepers(mark))


async def files(ai, target=BOX, folder="d"):
    name, data = folder + "/-a 'b'\n$c", random.Random(1).randbytes(70000)
    for part in data[:100], data[100:]:
        await ai(
            "write_file", **target, path=name, content=base64.b64encode(part).decode(), encoding="base64", append=True
        )
    first = await ai("read_file", **target, path=name, length=65536)
    rest = await ai("read_file", **target, path=name, offset=first["nextOffset"])
    same(base64.b64decode(first["content"]) + base64.b64decode(rest["content"]), data)
    same((rest["size"], "nextOffset" in rest), (70000, False))

    await ai.sh(f"cd {folder}; touch s; chmod 750 s; ln -s s link; mkdir empty; mkfifo pipe", target)
    await ai("write_file", **target, path=folder + "/link", content="a世界")
    same(await ai.sh(f"stat -c %a {folder}/s", target), "750")
    part = await ai("read_file", **target, path=folder + "/s", length=5)
    same((part["content"], part["encoding"], part["nextOffset"]), ("a世", "text", 4))
    entries = (await ai("read_file", **target, path=folder))["entries"]
    same(
        [(entry["name"], entry["type"]) for entry in entries],
        [("-a 'b'\n$c", "file"), ("empty", "directory"), ("link", "link"), ("pipe", "other"), ("s", "file")],
    )
    await ai.fails("neither a regular file", "read_file", **target, path=folder + "/pipe")
    return name, data


async def workloads(ai):
    """Any kind, by its name alone."""
    containers = [{"name": name, "command": ["sh", "-c", f"echo {name}; exec sleep 999"]} for name in ["api", "side"]]
    await ai("apply", yaml=json.dumps({"kind": "Pod", "metadata": {"name": "shop"}, "spec": {"containers": containers, "rollout": {"minReady": "0s"}}}))
    same(await ai("control", name="shop", action="scale", replicas=2), {"kind": "pod", "name": "shop", "phase": "Running"})
    rows = {row["name"]: row for row in (await ai("get"))["items"]}
    same((rows["box"]["kind"], rows["shop"]["kind"], rows["shop"]["ready"]), ("Agent", "Pod", 2))
    same(await ai.sh("echo inside", {"name": "shop/side"}), "inside")
    for name, words in [("shop", {"api", "side"}), ("pod/shop/side", {"side"})]:
        same({line.split()[-1] for line in (await ai("read_logs", name=name))["log"].splitlines()}, words)
    before = (await ai("get", name="shop"))["resource"]["status"]["revision"]
    same((await ai("control", name="pod/shop", action="restart"))["phase"], "Running")
    found = await ai("get", name="shop")
    same((found["resource"]["status"]["revision"], bool(found["events"])), (before + 1, True))
    for name in "shop", "c", "box":
        same((await ai("control", name=name, action="stop"))["phase"], "Stopped")
    same((await ai("control", name="box", action="start"))["phase"], "Running")
    await ai.fails("arguments.replicas", "control", name="shop", action="scale")
    await ai.fails("not possible for agents", "control", name="box", action="scale", replicas=2)
    await ai.fails("is not for pod shop", "control", name="shop", action="hibernate")
    await ai.fails("get lists", "read_logs", name="nobody")


async def cancellation(ai):
    """Progress arrives while the command runs; giving up ends the command, and nothing else."""
    mark = random.randrange(10**6, 10**7)
    with anyio.CancelScope() as scope:

        async def progress(_count, _total, message):
            if message == "begun":
                until(lambda: sleepers(mark))
                scope.cancel()

        arguments = BOX | {"command": f"echo begun; sleep {mark}; true", "timeoutSeconds": 300}
        await ai.client.call_tool("run", arguments, progress_callback=progress)
    assert scope.cancelled_caught
    await anyio.to_thread.run_sync(until, lambda: not sleepers(mark))
    same(await ai.sh("echo on"), "on")


@scenario
@asynchronous
async def an_assistant_works_in_sandboxes(node):
    node.start(rate=FAST)
    ada = User(node, "ada")
    async with over_http(ada) as ai:
        same((ai.client.protocol_version, ai.client.server_info.name), (NEWEST, "aether"))
        assert "create an agent" in ai.client.instructions
        for tool in (await ai.client.list_tools()).tools:
            for schema in tool.input_schema, tool.output_schema:
                jsonschema.Draft202012Validator.check_schema(schema)
        same(await ai("create", **BOX, spec=IN_CELL), BOX | IN_CELL | {"phase": "Running"})
        await ai.fails("choose another name", "create", **BOX, spec=IN_CELL)
        await ai.fails("explain lists", "create", kind="agent", name="bad", spec={"memroy": "1Gi"})
        await ai.fails("arguments.command", "run", **BOX)
        await ai.fails("get lists", "run", kind="agent", name="nobody", command="true")
        await ai.fails("NOT_FOUND", "read_logs", kind="agent", name="nobody")
        await commands(ai)
        await cancellation(ai)
        name, data = await files(ai)
        await ai.fails("NOT_FOUND", "read_file", **BOX, path="nothing")
        await ai.fails("not a regular file", "write_file", **BOX, path="d", content="")
        await ai.fails("Base64", "write_file", **BOX, path="d/s", content="*", encoding="base64")
        await ai.sh("mkdir many; cd many; touch $(seq 100 349)")
        page = await ai("read_file", **BOX, path="many")
        rest = await ai("read_file", **BOX, path="many", offset=page["nextOffset"])
        same([int(entry["name"]) for entry in page["entries"] + rest["entries"]], list(range(100, 350)))
        # As models and clients send them: null for what is absent, JSON in strings, a kind as resources spell it.
        loose = {"kind": "Agent", "name": "box", "input": None, "timeoutSeconds": "30", "environment": '{"A": "1"}'}
        same(await ai.sh("echo $A", loose), "1")

        logs = "aether://agent/box/logs"
        same([str(resource.uri) for resource in (await ai.client.list_resources()).resources], [logs])
        same(len((await ai.client.list_resource_templates()).resource_templates), 2)
        found = await ai.client.read_resource("aether://agent/box/files/" + urllib.parse.quote(name))
        same(base64.b64decode(found.contents[0].blob), data)
        same((await refused(ai.client.read_resource("aether://agent/box/files/nothing"))).code, -32602)
        async with ai.client.listen(resource_subscriptions=[logs]) as changes:
            same(await ai("prompt", name="box", prompt="read d/s"), {"answer": "a世界\n"})
            same((await anext(changes)).uri, logs)
        assert "fs.read" in (await ai.client.read_resource(logs)).contents[0].text
        same((await ai("read_logs", **BOX, lines=2))["log"].count("\n"), 2)

        mark = random.randrange(10**6, 10**7)
        async with anyio.create_task_group() as group:
            group.start_soon(functools.partial(ai, "prompt", name="box", prompt=f"run sleep {mark}"))
            await anyio.to_thread.run_sync(until, lambda: sleepers(mark))
            group.cancel_scope.cancel()
        await anyio.to_thread.run_sync(until, lambda: '"cancelled"' in ada.send("GET", "/v1/agents/box/record").text)

        copy = {"kind": "agent", "name": "copy"}
        await ai("fork", **BOX, newName="copy")
        await ai.sh("rm d/s")
        same(await ai.sh("cat d/s", copy), "a世界")
        same((await ai("control", **BOX, action="rollback"))["checkpoint"], "fork")
        same((await ai("control", **BOX, action="checkpoint"))["checkpoint"], "last")
        same((await ai("control", **BOX, action="hibernate"))["phase"], "Hibernating")
        same(await ai.sh("cat d/s"), "a世界")
        same(await ai("delete", **copy), {"gone": True})
        same([item["name"] for item in (await ai("get", kind="agents"))["items"]], ["box"])

        assert "Cell" in [kind["kind"] for kind in (await ai("explain"))["kinds"]]
        same((await ai("explain", kind="agent", field="spec.egress.host"))["schema"]["type"], "string")
        yaml = """{kind: Cell, metadata: {name: c}, spec: {}}\n---
            {kind: Process, metadata: {name: c/p}, spec: {command: [sh, -c, "echo hello; sleep 999"]}}"""
        same([result["planned"] for result in (await ai("apply", yaml=yaml, dryRun=True))["results"]], ["created"] * 2)
        same(await ai("get", kind="cell"), {"items": []})
        await ai("apply", yaml=yaml)
        node.sh("aether --owner ada wait process c/p --for phase=Running --timeout 60s")
        same((await ai("get", kind="process", name="c/p"))["resource"]["status"]["phase"], "Running")
        same(await ai.sh("echo inside", {"kind": "cell", "name": "c"}), "inside")
        until(lambda: ada.send("GET", "/v1/processes/c%2Fp/logs").text)
        assert (await ai("read_logs", kind="process", name="c/p"))["log"].endswith(" hello\n")
        await workloads(ai)

    async with over_http(ada, mode="legacy") as ai:
        same(ai.client.protocol_version, "2025-11-25")
        await cancellation(ai)
    for mode in "auto", "legacy":
        async with over_stdio(node, "--owner", "ada", mode=mode) as ai:
            await cancellation(ai)

    # A client that dies leaves neither the server nor its command behind. Node.js connects to both by a socket.
    client, server = socket.socketpair()
    with client, server:
        bridge = node.spawn("aether mcp --owner ada", stdin=server, stdout=server)
        call = message("tools/call", name="run", arguments=BOX | {"command": f"sleep {mark}", "timeoutSeconds": 999})
        until(lambda: not sleepers(mark))
        client.sendall(json.dumps(call).encode() + b"\n")
        until(lambda: sleepers(mark))
    until(lambda: bridge.poll() is not None and not sleepers(mark))

    # The route behind the tools, as curl uses it.
    curl = f"curl -sS --cacert {ada.authority} -H 'Authorization: Bearer {ada.token}' -H 'Expect: 100-continue'"
    url = f"https://127.0.0.1:{node.port}/v1/cells/c/exec?command=sh&command=-c&command=wc+-c%3Bexit+4"
    for version in "1.1", "2":
        output = node.sh(f"head -c 3000000 /dev/zero | {curl} --http{version} --data-binary @- '{url}'")
        same(output, "3000000\naether: exit code 4")


@scenario
@asynchronous
async def rights_hold_and_restarts_go_unnoticed(node):
    policy = {"access": [{"users": ["ci"], "actions": ["get", "logs"]}]}
    node.start(rate=FAST, policy=policy, quotas={"agents": 1})
    ada, cell = User(node, "ada"), {"kind": "cell", "name": "c"}
    async with over_http(ada, mode="legacy") as ai, over_stdio(node, "--owner", "ada", mode="legacy") as bridged:
        await ai("create", **BOX, spec=IN_CELL)
        await ai("apply", yaml="{kind: Cell, metadata: {name: c}, spec: {}}")
        await ai.fails("quota", "fork", **BOX, newName="second")
        assert any(
            (entry.get("user"), entry.get("method"), entry.get("path")) == ("ada", "POST", "/v1/resources/agents")
            for entry in json.loads(node.sh("aether audit -o json"))["items"]
        )
        async with over_http(User(node, "bob")) as other:
            await other.fails("NOT_FOUND", "run", **BOX, command="true")
            await other.fails("NOT_FOUND", "delete", **cell)
            same((await other.client.list_resources()).resources, [])
        for user in User(node, "eve", role="viewer --team ada"), User(node, "ci", role="builder --team ada"):
            async with over_http(user) as limited:
                same((await limited("get", **BOX))["resource"]["metadata"]["owner"], "ada")
                for target in BOX, cell:
                    await limited.fails("FORBIDDEN", "run", **target, command="true")
                    await limited.fails("FORBIDDEN", "delete", **target)
                await limited.fails("FORBIDDEN", "prompt", name="box", prompt="say no")
                assert (
                    "FORBIDDEN" in (await refused(limited.client.read_resource("aether://agent/box/files/x"))).message
                )
        for connection in over_http(ada, "?readOnly=true"), over_stdio(node, "--owner", "ada", "--read-only"):
            async with connection as reader:
                tools = (await reader.client.list_tools()).tools
                same([tool.name for tool in tools], ["read_file", "get", "read_logs", "explain"])
                assert "read-only" in (await refused(reader.client.call_tool("delete", BOX))).message

        # A request that the daemon's end breaks off is answered, and is not carried out twice.
        async with anyio.create_task_group() as group:
            call = bridged.client.call_tool("run", BOX | {"command": "echo once >>runs; sleep 99"})
            group.start_soon(refused, call)
            await ai.sh("until [ -s runs ]; do sleep 0.05; done")
            node.kill()
        policy["approvals"] = [{"approval": "swarm/release", "kinds": ["cells"], "owners": ["ada"]}]
        node.start(rate=FAST, policy=policy)
        same(await bridged.sh("cat runs"), "once")
        await ai.fails("must approve", "run", **cell, command="true")
        await ai.fails("must approve", "delete", **cell)


def message(method, number=1, **parameters):
    return {"jsonrpc": "2.0", "id": number, "method": method, "params": parameters}


def mutated(value, chance):
    if chance.random() < 0.12:
        return chance.choice([None, True, -1, 2**63 - 1, 1.5, "", "\0", "é/../%", "x" * 300, [], [[]], {}, {"": None}])
    if isinstance(value, dict):
        return {name: mutated(inner, chance) for name, inner in value.items() if chance.random() > 0.04}
    return value


@scenario
@asynchronous
async def the_transports_follow_the_specification(node):
    port = free_port()
    issuer, origin = f"http://127.0.0.1:{port}", f"https://127.0.0.1:{node.port}"
    node.spawn(f"{sys.executable} {PROJECT}/Tests/Systems/Operations/Console/Scenarios/provider.py {port} 2>/dev/null >&2")
    node.start(rate=FAST, tokens={"issuer": issuer, "keySet": issuer + "/jwks"})
    ada, ping = User(node, "ada"), message("ping")

    def post(body, status=200, **headers):
        headers = {"Accept": "application/json"} | {name.replace("_", "-"): text for name, text in headers.items()}
        return ada.call("POST", "/mcp", body, status, headers=headers)

    for revision in "2024-11-05", "2025-03-26", "2025-06-18", "2025-11-25":
        same(post(message("initialize", protocolVersion=revision))["result"]["protocolVersion"], revision)
    same(post(message("initialize", protocolVersion="1999"))["result"]["protocolVersion"], "2025-11-25")
    same(post(ping, Origin=origin, Mcp_Session_Id="from-before-a-restart")["result"], {})
    same(post({"jsonrpc": "2.0", "method": "notifications/initialized"}, 202), None)
    same([answer["id"] for answer in post([ping, message("nothing", "b"), 5])], [1, "b", None])
    same(post(message("tools/call", name="explain"))["result"]["isError"], False)
    listing, newest = message("tools/list", _meta=META), {"MCP_Protocol_Version": NEWEST}
    for body, status, code, headers in [
        (ping, 403, -32600, {"Origin": "https://other.example"}),
        (ping, 415, -32600, {"Content_Type": "text/plain"}),
        (ping, 400, -32022, {"MCP_Protocol_Version": "2099-01-01"}),
        ([ping], 400, -32600, {"MCP_Protocol_Version": "2025-06-18"}),
        (message("nothing"), 200, -32601, {}),
        (message("tools/call", name="get", arguments=[]), 200, -32602, {}),
        (message("resources/read", uri="file:///etc/passwd"), 200, -32002, {}),
        (message("tools/list"), 400, -32602, newest),
        (listing, 400, -32020, {}),
        (listing, 400, -32020, newest | {"Mcp_Method": "ping"}),
        (message("tools/call", name="delete", _meta=META), 400, -32020, newest | {"Mcp_Method": "tools/call", "Mcp_Name": "get"}),
        (message("ping", _meta=META), 404, -32601, newest | {"Mcp_Method": "ping"}),
    ]:  # fmt: skip
        same((body, post(body, status, **headers)["error"]["code"]), (body, code))
    same(
        ada.call("POST", "/mcp", None, 400, data="{", headers={"Content-Type": "application/json"})["error"]["code"],
        -32700,
    )
    ada.call("POST", "/mcp?readonly=true", ping, 400)
    ada.call("GET", "/mcp", status=405)
    node.sh("aether pki issue ada")
    call = json.dumps(message("tools/call", name="get", arguments={"kind": "cell"}))
    curl = f"curl -sS --cacert {ada.authority} --cert ada/certificate.pem --key ada/key.pem --json @- {origin}/mcp"
    assert '{"items":[]}' in node.sh(curl, call)

    # Whatever comes in, each request gets one answer, and standard output has nothing else.
    seed = int(os.environ.get("AETHER_SEED", random.randrange(2**32)))
    print(f"AETHER_SEED={seed}")
    chance, samples = random.Random(seed), [
        message("initialize", protocolVersion="2025-03-26"),
        message("resources/list", cursor="app:x"),
        message("resources/read", uri="aether://cell/c/files/a", _meta=META),
        message("tools/call", name="read_file", arguments=BOX | {"path": "a", "offset": 1}, _meta=META),
        message("tools/call", name="get", arguments={"kind": "cell", "selector": "a=b", "cursor": "c"}),
        message("tools/call", name="explain", arguments={"kind": "cell", "field": "spec.mounts.target"}),
        message("tools/call", name="control", arguments=BOX | {"action": "checkpoint", "checkpoint": "c"}),
    ]  # fmt: skip
    lines = [json.dumps(mutated(chance.choice(samples), random.Random(chance.random()))) for _ in range(20)]
    for number in range(1000, 1150):
        sample = chance.choice(samples)
        lines.append(json.dumps(sample | {"id": number, "params": mutated(sample["params"], chance)}))
    answers = [
        json.loads(line) for line in node.sh("aether mcp", "\r\n".join(["{", "x" * 5_000_000, *lines])).split("\n")
    ]
    same([answer["error"]["code"] for answer in answers[:2]], [-32700, -32600])
    numbers = [answer["id"] for answer in answers if isinstance(answer, dict) and answer["id"] in range(1000, 1150)]
    same(sorted(numbers), list(range(1000, 1150)))
    assert "INTERNAL" not in json.dumps(answers) and "request failed" not in read(node.folder + "/log")
    bridge = node.spawn(
        f"env AETHER_TOKEN=wrong aether --server {origin} --ca {ada.authority} mcp",
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
    )
    print(json.dumps(ping), file=bridge.stdin, flush=True)
    answer = json.loads(Collected(bridge.stdout).until(bool))
    same((answer["id"], answer["error"]["data"]["code"]), (1, "UNAUTHENTICATED"))

    # Without a token, an OAuth client gets as far as the issuer's page for signing in.
    class Storage:
        async def nothing(self, *_):
            return None

        get_tokens = set_tokens = get_client_info = set_client_info = nothing

    def listens():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    until(listens)
    pages = []
    with anyio.CancelScope() as scope:

        async def show(url):
            pages.append(url)
            scope.cancel()

        metadata = OAuthClientMetadata(redirect_uris=[issuer + "/back"])
        oauth = OAuthClientProvider(origin + "/mcp", metadata, Storage(), show, anyio.sleep_forever)
        async with httpx2.AsyncClient(verify=ada.tls, auth=oauth, timeout=PATIENCE, trust_env=False) as http:
            await http.post(origin + "/mcp", json=ping)
    page = urllib.parse.urlparse(pages[0])
    same((page.port, urllib.parse.parse_qs(page.query)["resource"]), (port, [origin + "/mcp"]))


@asynchronous
async def on_a_machine(node):
    """An agent in a machine, through `aether mcp`."""
    agent, copy = {"kind": "agent", "name": "mcp"}, {"kind": "agent", "name": "mcp-copy"}
    async with over_stdio(node) as ai:
        same((await ai("create", **agent, memory="256Mi"))["isolation"], "machine")
        assert "cloud" in await ai.sh("uname -r", agent)
        await ai.sh("sleep 999 >/dev/null 2>&1 & echo $! >pid", agent)
        await ai("write_file", **agent, path="d/notes", content="kept")
        same((await ai("read_file", **agent, path="d"))["entries"], [{"name": "notes", "type": "file", "size": 4}])
        await ai("fork", **agent, newName=copy["name"])
        same((await ai("read_file", **copy, path="d/notes", offset=1))["content"], "ept")
        await ai.sh("kill $(cat pid)", copy)
        for target in copy, agent:
            same(await ai("delete", **target), {"gone": True})


if __name__ == "__main__":
    main()
