"""MCP servers as tools of agents."""

import atexit
import functools
import http.server
import importlib.metadata
import json
import os
import re
import shlex
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
from pathlib import Path

import requests
from chats import FAST, User, ask, events, nothing_is_left, pids, prompt
from guests import image
from node import PATIENCE, free_port, main, read, same, scenario, until, write
from voting import approve, found

HERE = os.path.dirname(os.path.abspath(__file__))
TOKEN = "token-" + os.urandom(8).hex()
# Servers without an image have the node's Python, whose version the packages fit.
PYTHON = "/usr/bin/python3"


@functools.cache
def real():
    """The server of tool_server.py, with its packages in a place that cells see, unlike /home and /tmp."""
    folder = tempfile.mkdtemp(prefix="aether-scenario-", dir="/var/tmp")
    atexit.register(shutil.rmtree, folder)
    os.chmod(folder, 0o755)
    wanted, paths = ["mcp", "cryptography"], {HERE + "/tool_server.py"}
    for name in wanted:
        # What other platforms need is not installed.
        for package in importlib.metadata.distributions(name=name):
            paths |= {package.locate_file(file.parts[0]) for file in package.files if file.parts[0] != ".."}
            needs = {re.match(r"[\w.-]+", need)[0] for need in package.requires or [] if "extra ==" not in need}
            wanted += needs - set(wanted)
    subprocess.run(["cp", "-a", *filter(os.path.exists, paths), folder], check=True)
    return {"command": [PYTHON, folder + "/tool_server.py"], "environment": {"PYTHONPATH": folder}, "cpu": 2}


def odd(name, version="2024-11-05", **fields):
    return {"name": name, "command": [PYTHON, "-c", read(HERE + "/odd_tool_server.py"), version]} | fields


def call(user, agent, tool, **arguments):
    turn = user.turn(agent, f"call {tool} {json.dumps(arguments)}")
    same(turn[-1]["type"], "turn_complete")
    result = next(event for event in turn if event["type"] == "tool_complete")
    return "error: " * result["is_error"] + result["result"]


def cancel(user, agent, tool, has_begun):
    with user.chat(agent) as chat:
        prompt(chat, f"call {tool} {{}}", request_id="r")
        until(has_begun)
        chat.send(json.dumps({"type": "cancel", "request_id": "r"}))
        same(events(chat)[-1]["type"], "cancelled")


def secret(user, name="token", value=TOKEN + "\n"):
    resource = {"kind": "Secret", "metadata": {"name": name}, "spec": {"data": {"key": value}}}
    user.call("PUT", "/v1/resources/secrets/" + name, resource, 201)


class Provider(http.server.BaseHTTPRequestHandler):
    """A model that keeps its requests, and a page."""

    def do_POST(self):
        self.server.seen.append(json.loads(self.rfile.read(int(self.headers["content-length"]))))
        self.do_GET({"choices": [{"message": {"content": "done"}, "finish_reason": "stop"}]})

    def do_GET(self, body=None):
        self.server.keys.append(self.headers["authorization"])
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(json.dumps(body or "page").encode())


def provider(node=None):
    """With a node: over TLS, with the certificate mock.pem in its folder."""
    server = http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Provider)
    server.seen, server.keys = [], []
    if node:
        node.sh("""openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out mock.pem \
            -subj /CN=mock -addext subjectAltName=DNS:localhost""")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(node.folder + "/mock.pem", node.folder + "/key.pem")
        server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server, f"localhost:{server.server_port}"


def on_a_machine(node):
    write(node.folder + "/servers.json", json.dumps({"mcpServers": {"box": real()}}))
    node.sh("aether agent create tooled --memory 256Mi --mcp-config servers.json")
    same(ask(node, "tooled", 'call box__add {"a": 2, "b": 3}'), "5")
    same(ask(node, "tooled", 'call box__sh {"command": "uname -r"}'), os.uname().release)
    node.sh("aether agent delete tooled")
    same(pids(node, program="python3"), [])


@scenario
def a_server_lives_in_a_cell_of_its_own(node):
    site, host = provider(node)
    node.start(rate=FAST, agents={"spares": 0, "authorities": node.folder + "/mock.pem"})
    ada, access = User(node, "ada", role="admin"), {"private": True, "secret": "token"}
    secret(ada)
    box = real() | {"name": "box", "secrets": {"TOKEN": {"secret": "token"}}, "egress": [{"host": host} | access]}
    ada.create("scout", tools={"servers": [box, {"name": "site", "url": f"https://{host}"} | access]})
    servers = functools.partial(pids, node, program="python3")
    use = functools.partial(call, ada, "scout")
    same(servers(), [])
    same(use("box__add", a=2, b=3), "5")
    same(use("box__picture"), "[image, image/png, 1000 bytes, not shown]")
    same(use("box__ping"), "pong")
    assert re.match("error: .*out of paper", use("box__fail"))
    assert "accepted: box__add" in use("box__nothing")
    use("box__grow")
    listed = ada.call("GET", "/v1/agents/scout/tools")
    same((listed["items"][0]["name"], listed["servers"][0]["protocolVersion"]), ("fs.ls", "2025-11-25"))
    same(use(listed["items"][-1]["name"]), "grown")
    cancel(ada, "scout", "box__wait", lambda: "box: waiting" in ada.log("scout"))
    until(lambda: use("box__noted") == "waiting cancelled")

    # Neither sees what the other has.
    ada.ask("scout", "write private.txt mine")
    look = f"find /state /tmp /run {node.root} -name private.txt 2>/dev/null; cat /proc/*/comm | grep -c aether-agent"
    same(use("box__sh", command=look), "0")
    same(use("box__sh", command="echo ${#TOKEN} $TOKEN"), f"{len(TOKEN)} {'*' * len(TOKEN)}")
    found = ada.ask("scout", "run env; cat /proc/*/environ /proc/*/comm /state/db/*")
    assert "AGENT_ID" in found and TOKEN not in found and "PYTHONPATH" not in found, found
    assert "box: running echo" in ada.log("scout")
    assert not node.succeeds(f"grep -rqD skip {TOKEN} {node.root} log")
    get = f"{PYTHON} -Sc 'import sys, urllib.request as u; print(u.urlopen(sys.argv[1]).read())' "
    assert "page" in use("box__sh", command=get + f"https://{host}/")
    assert "not MCP" in listed["servers"][1]["error"]
    same(set(site.keys), {"Bearer " + TOKEN})
    assert "403" in use("box__sh", command=get + "http://127.0.0.53:3128/internal/tools")
    assert "403" in ada.ask("scout", f"fetch https://{host}/")

    first = servers()
    assert re.match("error: MCP server box: it has ended with .*3", use("box__crash"))
    same(use("box__add", a=1, b=1), "2")
    assert len(servers()) == 1 and servers() != first

    # This one ignores both the end of its input and SIGTERM.
    ada.declare("scout", 200, isolation="cell", tools={"servers": [odd("odd")]})
    until(lambda: not servers())
    ada.settle("scout")
    same(use("odd__bare"), "bare -32601")
    ada.create("twin", **{"from": {"agent": "scout"}})
    same((call(ada, "twin", "odd__bare"), len(servers())), ("bare -32601", 2))
    ada.control("twin", "hibernate")
    same(len(servers()), 1)
    node.kill()
    node.start()
    same((servers(), len(os.listdir(node.root + "/agents/cells"))), ([], 2))
    same(use("odd__bare"), "bare -32601")
    for name in ["scout", "twin"]:
        ada.call("DELETE", "/v1/resources/agents/" + name, status=202)
    until(lambda: not ada.call("GET", "/v1/resources/agents")["items"])
    nothing_is_left(node)


def remote_servers(node, ada, port):
    def answers():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    until(answers)
    base, access = f"http://127.0.0.1:{port}", {"private": True, "secret": "token"}
    servers = [
        {"name": "web", "url": base + "/mcp/"} | access,
        {"name": "new", "url": base + "/new", "enabled": ["where", "wait", "noted", "typo"]} | access,
        {"name": "locked", "url": base + "/mcp", "private": True},
        {"name": "near", "url": f"http://localhost:{port}/mcp"},
        {"name": "brief", "url": base + "/mcp", "timeout": "10s"} | access,
    ]
    ada.create("far", tools={"servers": servers})
    use, hidden = functools.partial(call, ada, "far"), "Bearer " + "*" * len(TOKEN)
    same(use("web__where", region="Köln"), f"2025-11-25 Köln {hidden}")
    same(use("new__where", region="Köln"), f"2026-07-28 Köln {hidden}")
    same((use("web__ping"), use("web__later")), ("pong", "resumed"))
    assert "has no tool new__add" in use("new__add", a=1, b=2)
    assert "401" in use("locked__add") and "needs private: true" in use("near__add")
    assert "typo is in enabled" in ada.call("GET", "/v1/agents/far/tools")["servers"][1]["warnings"][0]
    requests.get(base + "/forget", timeout=PATIENCE)
    same(use("web__add", a=1, b=2), "3")
    cancel(ada, "far", "new__wait", lambda: read(node.folder + "/remote.log").endswith("waiting"))
    assert "more than 10 s" in use("brief__wait")
    until(lambda: use("new__noted").count("cancelled") == 2)
    assert TOKEN not in ada.log("far")


def faulty_servers(ada):
    mock, host = provider()
    faults = {
        "missing": (["no-such-program"], "no-such-program"),
        "failing": (["sh", "-c", "printf 'no database' >&2; exit 7"], "no database"),
        "flooding": (["yes"], "floods its standard output"),
        "endless": (["cat", "/dev/zero"], "more than 8 MiB"),
        "silent": (["sh", "-c", "yes >&2"], "within its timeout of 1 s"),
    }
    servers = [{"name": name, "command": command} for name, (command, _) in faults.items()]
    servers[-1]["timeout"] = "1s"
    model = {"provider": "openai", "name": "m", "url": f"http://{host}", "private": True}
    ada.create("shaky", model=model, tools={"enabled": [], "servers": [*servers, odd("odd"), odd("future", "2099-01-01")]})
    same(ada.ask("shaky", "hello"), "done")
    offered = {tool["function"]["name"]: tool["function"] for tool in mock.seen[0]["tools"]}
    same((len(offered), len(mock.seen[0]["tools"])), (16, 16))
    for name, (_, reason) in (faults | {"future": (None, "2099-01-01")}).items():
        assert reason in offered[name + "__unavailable"]["description"], offered[name + "__unavailable"]
    assert all(re.fullmatch(r"[A-Za-z][\w-]{0,63}", name, re.ASCII) for name in offered), offered
    same(offered["odd__bare"]["parameters"]["properties"], {})
    array = {"type": "array", "items": {}}
    same(offered["odd__either"]["parameters"], {"type": "object", "properties": {"a": array, "b": array}})

    ada.create("rough", tools={"servers": [odd("odd", "2025-03-26"), odd("slow", "2025-06-18", timeout="10s")]})
    use = functools.partial(call, ada, "rough")
    names = [name for name in offered if re.match("odd__(a_b|x)", name)]
    same([use(name).split()[0] for name in names], ["a.b", "a/b", "a_b", "x" * 99 + "1", "x" * 99 + "2"])
    same(use("odd__echo", structuredContent={"n": 1}), '{"n":1}')
    content = [
        {"type": "resource", "resource": {"uri": "file:///a", "text": "text"}},
        {"type": "resource_link", "uri": "file:///b", "name": "b"},
    ]
    same(use("odd__echo", content=content, isError=True), "error: [resource file:///a]\ntext\n[link file:///b] b")
    assert use("odd__huge", size=1 << 20).endswith(f"x\n[{(1 << 20) - (32 << 10)} bytes left out]")
    assert "more than 10 s, the limit spec.tools.servers[].timeout" in use("slow__hang")
    same(use("slow__bare"), "bare -32601")
    for line in ["odd: not MCP, on standard output: Odd server", "scalar is left out", "slow: restarting:"]:
        assert line in ada.log("rough"), line


def commands(node):
    image(node)
    answers = [{"protocolVersion": "2025-06-18"}, {"tools": [{"name": "t", "description": "$A $B"}]}]
    first, second = (json.dumps({"jsonrpc": "2.0", "id": n, "result": result}) for n, result in enumerate(answers, 1))
    script = f"read a; echo >/written && echo {json.dumps(first)}; read a; read a; echo {json.dumps(second)}; cat"
    entry = {"image": "box", "command": "sh", "args": ["-c", script], "env": {"B": "file"}, "autoApprove": []}
    servers = json.dumps({"a.": entry | {"transportType": "stdio"}, "off": {"disabled": True}, "no": {"enabled": False}})
    write(node.folder + "/mcp.json", f'// "mine"\n{{"mcp": /* }} */ {{"servers": {servers}, // last\n}},}}')
    for content, reason in [
        (b'{"servers": {"a": {"cwd": "//"}}}', "bad.json: a: cwd is not supported"),
        (b"\n```json", "bad.json:2: "),
        ("{}".encode("utf-16"), "save it as UTF-8"),
        (b'{"a": "\\', "bad.json:1: "),
        (b"/*", "bad.json:1: "),
    ]:
        Path(node.folder, "bad.json").write_bytes(content)
        node.refuses("aether agent create x --mcp-config bad.json", reason)
    failing = shlex.quote("b=image:box sh -c 'echo \"not today\" >&2'")
    node.sh(f"aether agent create cli --isolation cell --mcp-config mcp.json --mcp {failing}")
    result = node.result("aether agent tools cli")
    assert re.search("a__t +a +image file", result.stdout) and result.returncode == 1, result
    assert re.search("server b: has no tools: .*not today", result.stderr), result
    assert "b: not today" in node.sh("aether agent logs cli --source tools")
    node.refuses("aether agent create x --mcp 'a=sh \"'", "closed quotes")
    node.refuses("aether agent create x --mcp a__b=sh", "spec.tools.servers[0].name")
    node.refuses("aether agent create x --mcp a=sh --mcp a=sh", "spec.tools.servers[1].name")
    node.refuses("aether agent create x --mcp a=sh -- cat", "has no effect with spec.speaks")


def guards(node, ada):
    bob, viewer, limited = User(node, "bob"), User(node, "eve", role="viewer"), User(node, "limited")
    bob.call("GET", f"/v1/agents/{ada.status('far')['id']}/tools", status=403)
    viewer.call("GET", "/v1/agents/far/tools", status=403)

    def refused(user, words, **server):
        resource = {"kind": "Agent", "metadata": {"name": "x"}, "spec": {"tools": {"servers": [{"name": "s"} | server]}}}
        response = user.send("PUT", "/v1/resources/agents/x", resource)
        assert 400 <= response.status_code < 500 and words in response.text.lower(), response.text

    refused(bob, "servers[0].private", url="http://localhost/", private=True)
    refused(bob, "servers[0].egress[0].private", command=["sh"], egress=[{"host": "localhost", "private": True}])
    refused(bob, "without tls", url="http://mcp.test/", secret="token")
    refused(bob, "has no effect with url", url="https://mcp.test/", command=["sh"])
    refused(bob, "names no server")
    refused(bob, "quota", command=["sh"], memory="8Gi")
    refused(limited, "secret", command=["sh"], secrets={"A": {"secret": "token"}})
    refused(limited, "secret", command=["sh"], egress=[{"host": "mcp.test", "secret": "token"}])
    refused(limited, "secret", url="https://mcp.test/", secret="token")
    limited.create("x", tools={"servers": [{"name": "s", "command": ["sh"]}]})
    bob.create("x", tools={"servers": [{"name": "s", "command": ["sh"], "secrets": {"A": {"secret": "token"}}}]})
    assert "token" in bob.call("GET", "/v1/agents/x/tools")["servers"][0]["error"]


@scenario
def servers_are_remote_faulty_and_guarded(node):
    port = free_port()
    node.spawn(f"env TOKEN={TOKEN} {sys.executable} -B {HERE}/tool_server.py {port} 2>remote.log")
    access = [{"users": ["limited"], "kinds": ["agents"]}]
    node.start(rate=FAST, agents={"spares": 0}, policy={"access": access}, quotas={"memory": "8Gi"})
    ada = User(node, "ada", role="admin")
    secret(ada)
    faulty_servers(ada)
    remote_servers(node, ada, port)
    commands(node)
    guards(node, ada)


@scenario
def rules_for_votes_know_both_names_of_a_tool(node):
    node.start(agents={"spares": 0})
    ada = User(node, "ada")
    node.environment["AETHER_TOKEN"] = ada.token
    found(node)
    for name, rule in [("careful", "odd__a.b"), ("misspelt", "odd__a-b")]:
        ada.create(name, isolation="cell", tools={"servers": [odd("odd")], "approval": {"swarm": "s", "tools": [rule]}})
    assert "odd__a-b in spec.tools.approval matches no tool" in call(ada, "misspelt", "odd__bare")
    assert call(ada, "careful", "odd__a_b").startswith("a_b")
    dotted = re.findall(r"odd__a_b_\w+", node.sh("aether agent tools careful"))[0]
    chat = node.spawn(f"aether agent chat careful -m 'call {dotted} {{}}'", stdout=subprocess.PIPE)
    until(lambda: node.succeeds("aether swarm show s 1"))
    approve(node, 1)
    assert "a.b" in chat.communicate(timeout=PATIENCE)[0]


if __name__ == "__main__":
    main()
