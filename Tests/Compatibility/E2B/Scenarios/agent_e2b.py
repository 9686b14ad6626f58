"""E2B's SDK, unmodified, against the daemon. Its own tests are run by scripts/testing/test-e2b."""

import contextlib
import json
import os
import random
import shlex
import ssl
import sys
import time

import e2b
import requests
from chats import FAST, User, nothing_is_left
from e2b import Sandbox, SandboxQuery, SandboxState, Template
from e2b_suite import resolve_sandboxes
from guests import image
from node import PATIENCE, SEARCH_PATH, main, read, same, scenario, until, write
from voting import approve, found, number_in
from websockets.sync.client import connect

SERVER = """
import base64, hashlib, http.server, json
class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    def do_GET(self):
        body = json.dumps({"path": self.path} | dict(self.headers)).encode()
        if key := self.headers["sec-websocket-key"]:
            accept = hashlib.sha1((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").encode()).digest()
            self.send_response(101)
            self.send_header("sec-websocket-accept", base64.b64encode(accept).decode())
            self.send_header("upgrade", "websocket")
            self.send_header("connection", "upgrade")
            body = b"\\x81\\x02hi\\x88\\x00"
            self.close_connection = True
        else:
            self.send_response(200)
            self.send_header("content-length", len(body))
        self.end_headers()
        self.wfile.write(body)
http.server.ThreadingHTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
"""


@contextlib.contextmanager
def refused(message):
    try:
        yield
    except Exception as error:  # noqa: BLE001
        assert message in str(error), repr(error)
    else:
        raise AssertionError("not refused: " + message)


def variables(node, prefix="", options=""):
    lines = node.sh(f"{prefix} aether agent e2b-env {options}").splitlines()
    return dict(shlex.split(line)[1].split("=", 1) for line in lines)


def get(url, **headers):
    return requests.get(url, headers={name.replace("_", "-"): value for name, value in headers.items()}, timeout=2 * PATIENCE)


def the_environment(node, ada):
    """For root on the socket, and for a user with a token."""
    root = variables(node, options="--for 1h")
    bundle = read(root["SSL_CERT_FILE"])
    assert read(ada.authority) in bundle and bundle.count("BEGIN") > 1
    same(read(variables(node, f"SSL_CERT_FILE={root['SSL_CERT_FILE']}")["SSL_CERT_FILE"]), bundle)
    remote = f"AETHER_TOKEN={ada.token} AETHER_SERVER=https://127.0.0.1:{node.port}"
    own = variables(node, remote, "--ca " + ada.authority)
    same(own["E2B_API_KEY"], "e2b_" + ada.token.encode().hex())
    node.refuses(f"{remote} aether agent e2b-env --ca {ada.authority} --for 1h", "without it, yours is printed")
    node.refuses("aether agent e2b-env --for soon", "1s to 365d")
    os.environ.update(own)
    with Sandbox.create(api_key=root["E2B_API_KEY"]) as sandbox:
        assert sandbox.sandbox_id in node.sh("aether get agents")
    node.sh("aether user revoke root")
    with refused("401"):
        Sandbox.list(api_key=root["E2B_API_KEY"]).next_items()


def commands_files_and_figures(node, ada, sandbox):
    same(sandbox.commands.run("echo $A $E2B_SANDBOX_ID").stdout, f"é {sandbox.sandbox_id}\n")
    content = random.randbytes(300_000)
    sandbox.files.write("a b+c", content)
    url = sandbox.download_url("a b+c", use_signature_expiration=600)
    response = get(url)
    same((response.content, response.headers["content-security-policy"][:7]), (content, "sandbox"))
    for other in [url.replace("a%20b", "x"), url + "0", url.replace("?", "?username=root&")]:
        same(get(other).status_code, 401)
    same(requests.post(url, files={"file": b"x"}, timeout=PATIENCE).status_code, 401)
    same(requests.post(sandbox.upload_url("new"), files={"file": b"x"}, timeout=PATIENCE).status_code, 200)
    # e2b-dev/E2B 1158: the JS SDK has sent files without the sandbox's id.
    envd = os.environ["E2B_SANDBOX_URL"]
    same(get(envd + "/files?path=new", x_access_token=sandbox._envd_access_token).text, "x")
    same(get(envd + "/files?path=new", e2b_sandbox_id=sandbox.sandbox_id).status_code, 401)

    metric = sandbox.get_metrics()[-1]
    assert 0 < metric.mem_used < metric.mem_total == 256 << 20 and metric.disk_used > len(content), metric
    logs = ada.call("GET", f"/e2b/v2/sandboxes/{sandbox.sandbox_id}/logs?search=created")["logs"]
    same([line["message"] for line in logs], ["created in a cell"])
    listed = Sandbox.list(query=SandboxQuery(metadata={"a&b": "100% =+é"})).next_items()
    same([item.sandbox_id for item in listed], [sandbox.sandbox_id])
    audit = node.sh("aether audit --user ada --limit 1000")
    assert "process.Process/Start" in audit and sandbox._envd_access_token not in audit


def ports(node, ada, sandbox):
    sandbox.files.write("server.py", SERVER)
    url = f"https://{sandbox.get_host(8000)}"
    token = {"e2b_traffic_access_token": sandbox.traffic_access_token}
    same(get(url, **token).status_code, 502)
    sandbox.commands.run("python3 server.py", background=True).disconnect()
    until(lambda: get(url, **token).ok)
    same(get(url).status_code, 403)
    same(get(url, e2b_traffic_access_token=sandbox._envd_access_token).status_code, 403)
    for path in ["/", "/console/", "/v1/agents?a=%20", "/e2b/sandboxes", "/ports/x/"]:
        seen = get(url + path, cookie="a=b", **token).json()
        same((seen["path"], seen["Host"], seen["Cookie"]), (path, sandbox.get_host(8000), "a=b"))
        assert sandbox.traffic_access_token not in str(seen)
    headers = {"e2b-traffic-access-token": sandbox.traffic_access_token}
    with connect(url.replace("https", "wss"), additional_headers=headers, ssl=ssl.create_default_context()) as socket:
        same(socket.recv(PATIENCE), "hi")
    same(get(f"https://{sandbox.get_host(7079)}/health", **token).status_code, 400)
    same(get(f"https://{sandbox.get_host(49983)}/health", **token).status_code, 401)
    ada.call("GET", f"/e2b/traffic/{sandbox.sandbox_id}/8000", status=404)


def others_are_refused(node, ada, sandbox):
    name = sandbox.sandbox_id
    bob = User(node, "bob")
    with refused("root: overlay"):
        Sandbox.create(api_key=User(node, "cy").token)
    # The daemon's model is not for a script's code.
    same(sandbox.commands.run("echo $OPENAI_BASE_URL").stdout, "\n")
    same((Sandbox.list(api_key=bob.token).next_items(), Sandbox.kill(name, api_key=bob.token)), ([], False))
    with refused("not found"):
        Sandbox.connect(name, api_key=bob.token)
    assert "E2B's API has named" in str(bob.declare(name, 400, e2b={"template": "base"}))
    with Sandbox.create(api_key=bob.token) as his:
        stolen = {"e2b_sandbox_id": name, "x_access_token": his._envd_access_token}
        same(get(os.environ["E2B_SANDBOX_URL"] + "/health", **stolen).status_code, 401)
        with refused("quotas.users.bob.agents"):
            Sandbox.create(api_key=bob.token, retries=0)
        assert isinstance(his.fork()[0], e2b.RateLimitException)

    node.sh("aether user role ada viewer")
    assert "Token" not in json.dumps(ada.call("GET", "/e2b/sandboxes/" + name))
    for call in [Sandbox.create, sandbox.connect, sandbox.pause, sandbox.kill, sandbox.fork, sandbox.create_snapshot]:
        with refused("403"):
            call()
    for call in [lambda: sandbox.set_timeout(1), lambda: sandbox.update_network({})]:
        with refused("403"):
            call()
    node.sh("aether user role ada none")
    node.sh(f"aether agent ports {name} --revoke --owner ada")
    with refused("not the sandbox's"):
        sandbox.files.read("new")
    same(Sandbox.connect(name).files.read("new"), "x")


def the_way_out(node, ada, sandbox):
    def hosts():
        return [rule["host"] for rule in ada.call("GET", "/v1/resources/agents/" + sandbox.sandbox_id)["spec"]["egress"]]

    same(hosts(), ["packages.test"])
    sandbox.update_network({"allow_out": ["*.a.test"]})
    same(hosts(), ["*.a.test", "packages.test"])
    sandbox.update_network({"allow_out": ["b.test"], "deny_out": [e2b.ALL_TRAFFIC]})
    same((hosts(), sandbox.get_info().network["allow_out"]), (["b.test"], ["b.test"]))
    sandbox.update_network({"allow_internet_access": False})
    same(hosts(), [])

    # Every public host does not include the node, here the daemon's own port.
    fetch = f"busybox wget -Y on -O- http://127.0.0.1:{node.port}/ || true"
    for allowed, reason in [(e2b.ALL_TRAFFIC, "an address instead of a name"), (f"*:{node.port}", "needs private: true")]:
        sandbox.update_network({"allow_out": [allowed]})
        sandbox.commands.run(fetch, envs={"no_proxy": ""})
        assert reason in node.sh(f"aether agent logs {sandbox.sandbox_id} --owner ada --source egress -n 1")
    ada.declare("all", 400, egress=[{"host": "*", "secret": "key"}])


def what_cannot_be_done_has_a_reason(node, ada):
    for options, reason in [
        ({"template": "missing"}, "aether image pull"),
        ({"timeout": -1}, "timeout is -1"),
        ({"envs": {"A=": ""}}, "cannot be a variable"),
        ({"volume_mounts": {"/data": "data"}}, 'Volume "data" does not exist'),
        ({"network": {"allow_out": ["192.0.2.1"]}}, "hosts by name"),
        ({"network": {"deny_out": ["192.0.2.1"]}}, "wanted names in allowOut"),
        ({"network": {"rules": {"a.test": [{"transform": {"headers": {"a": "b"}}}]}}}, "spec.egress"),
    ]:
        with refused(reason):
            Sandbox.create(**options)
    # What later SDKs send and expect.
    name = ada.call("POST", "/e2b/v2/sandboxes", {"templateID": "base", "cpuCount": 2, "memoryMB": 128}, 201)["sandboxID"]
    found = ada.call("GET", "/e2b/sandboxes/" + name)
    same([found[key] for key in ["cpuCount", "memoryMB", "expiresAt", "pausedRetentionSeconds"]], [2, 128, None, None])
    retention = f"/e2b/sandboxes/{name}/paused-retention"
    assert "kept until" in ada.call("PUT", retention, {"pausedRetentionSeconds": 3600}, 501)["message"]
    Sandbox.kill(name)

    seed = int(os.environ.get("AETHER_SEED", time.time_ns() % 1_000_000))
    print(f"AETHER_SEED={seed}", flush=True)
    choose = random.Random(seed).choice
    values = [None, True, -1, 2**63, 1.5, "", "%", "a_b", "%ff=&", "é\0", [], [1], ["*"], {}, {"enabled": 1}, {"a": None}]
    fields = ["timeout", "autoPause", "autoResume", "metadata", "envVars", "allowOut", "denyOut", "maskRequestHost", "x"]
    names = ["metadata", "state", "order", "startedAfter", "limit", "nextToken", "signature", "signature_expiration"]
    for _ in range(50):
        body = {choose(fields): choose(values), "network": {choose(fields): choose(values)}, "templateID": "missing"}
        query = {choose(names): str(choose(values)) for _ in range(2)}
        host = f"{choose(['', '0', '80', '65536', '49983'])}-{choose(['', '-', 'x'])}.e2b.localhost"
        for response in [
            ada.send("POST", "/e2b/v2/sandboxes", body),
            ada.send("GET", choose(["/e2b/v2/sandboxes", "/e2b/envd/files"]), params=query),
            ada.send("GET", "/e2b/envd/files", headers={"host": host}, params=query),
        ]:
            assert response.status_code in [200, 400, 401, 404, 501, 502], (body, query, host, response.text)
            assert response.ok or response.json()["code"] == response.status_code, response.text


def templates_and_snapshots(node, ada):
    image(node)
    node.sh("aether image import box.tar --owner ada")
    same([Template.exists(name) for name in ["base", "box", "alias", "built"]], [True, True, True, False])
    Template.build(Template().from_image("box"), "built", memory_mb=128)
    with Sandbox.create("built") as first:
        same((first.files.read("/www/index.html"), first.get_info().memory_mb), ("hello\n", 128))
        first.files.write("mark", "1")
        first.create_snapshot(name="built")
    same([item["templateID"] for item in ada.call("GET", "/e2b/templates")], ["built", "code-interpreter-v1", "base", "alias"])
    with Sandbox.create("built", idempotency_key="once") as second:
        same(Sandbox.create("built", idempotency_key="once").sandbox_id, second.sandbox_id)
        with refused("another request"):
            Sandbox.create(idempotency_key="once")
        same([Sandbox.delete_snapshot("built"), Sandbox.delete_snapshot("built")], [True, False])
        for fork in second.fork(count=2):
            same(fork.commands.run("cat mark; echo $E2B_SANDBOX_ID").stdout, f"1{fork.sandbox_id}\n")
            fork.kill()


def timeouts_outlast_the_daemon(node, ada):
    kept = Sandbox.create(timeout=3000, lifecycle={"on_timeout": "pause", "auto_resume": True})
    paused, killed = Sandbox.create(timeout=3000), Sandbox.create()
    kept.files.write("mark", "1")
    # e2b-dev/E2B 1055: connecting has shortened the timeout.
    end = kept.get_info().end_at
    same(kept.connect(timeout=5).get_info().end_at, end)

    command = paused.commands.run("sleep 999", background=True)
    same([paused.pause(), paused.pause()], [True, False])
    with refused("reached its end of life"):
        command.wait()
    with refused("connect resumes it"):
        paused.files.read("mark")

    # openkruise/agents 50: the timeout has run on during a pause.
    resource = ada.call("GET", "/v1/resources/agents/" + paused.sandbox_id)
    resource["spec"]["e2b"]["endsAt"] = "2020-01-01T00:00:00Z"
    ada.declare(paused.sandbox_id, 200, **resource["spec"])
    kept.set_timeout(1)
    killed.set_timeout(1)
    node.kill()
    node.start()
    until(lambda: kept.get_info().state == SandboxState.PAUSED and len(Sandbox.list().next_items()) == 2)
    same((killed.is_running(), kept.is_running()), (False, False))
    same(kept.files.read("mark"), "1")
    info = kept.get_info()
    same(round((info.end_at - info.started_at).total_seconds(), -2), 3000)
    node.sh(f"aether agent exec {paused.sandbox_id} --owner ada -- true")
    assert paused.is_running()

    # e2b-dev/E2B 875: connecting has turned the pause at the timeout into a kill.
    kept.pause()
    kept.connect().set_timeout(0)
    until(lambda: kept.get_info().state == SandboxState.PAUSED)
    same([kept.kill(), paused.kill(), kept.kill()], [True, True, False])


def approval_holds(node, ada):
    """Also against a token from before it was asked for."""
    prefix = f"AETHER_TOKEN={ada.token} "
    found(node, prefix=prefix)
    sandbox = Sandbox.create(timeout=3000)
    resource = ada.call("GET", "/v1/resources/agents/" + sandbox.sandbox_id)
    guarded = {"kind": "Agent", "metadata": {"name": sandbox.sandbox_id, "approval": "swarm/s"}, "spec": resource["spec"]}
    approve(node, number_in(ada.send("POST", "/v1/apply", [guarded]).text), prefix=prefix)
    for call in [lambda: sandbox.files.read("x"), sandbox.connect, lambda: sandbox.set_timeout(0), sandbox.kill]:
        with refused("423"):
            call()


@scenario
def scripts_for_e2b_run_unchanged(node):
    """One scenario, since the SDK reads the authorities that it trusts only once."""
    resolve_sandboxes()
    write(node.folder + "/bad.yaml", json.dumps({"agents": {"e2b": {"memory": "1Mi"}}}))
    node.refuses(f"aetherd run --root {node.root} -c bad.yaml", "agents.e2b.memory is too small")
    settings = {"isolation": "cell", "memory": "256Mi", "egress": ["packages.test"], "templates": {"alias": "box"}}
    agents = {"e2b": settings, "model": {"provider": "openai", "name": "m", "url": "https://model.test/v1"}}
    policy = {"users": {name: {"root": "overlay"} for name in ["ada", "bob"]}}
    node.start(rate=FAST, agents=agents, policy=policy, quotas={"users": {"bob": {"agents": 1}}})
    ada = User(node, "ada")
    the_environment(node, ada)
    options = {"envs": {"A": "é"}, "metadata": {"a&b": "100% =+é"}, "network": {"allow_public_traffic": False}}
    with Sandbox.create(timeout=3000, **options) as sandbox:
        for part in [commands_files_and_figures, ports, the_way_out, others_are_refused]:
            part(node, ada, sandbox)
    for part in [what_cannot_be_done_has_a_reason, templates_and_snapshots, timeouts_outlast_the_daemon]:
        part(node, ada)
    nothing_is_left(node)
    approval_holds(node, ada)


def script_for_a_machine():
    resolve_sandboxes()
    with Sandbox.create(timeout=3000, request_timeout=600, lifecycle={"on_timeout": "pause", "auto_resume": True}) as box:
        box.files.write("index.html", "hello")
        assert "cloud" in box.commands.run("uname -r").stdout
        server = box.commands.run("busybox httpd -f -p 8000", background=True, timeout=0)
        url = f"https://{box.get_host(8000)}"
        until(lambda: get(url).ok)
        box.pause()
        same(get(url).text, "hello")
        with box.fork()[0] as fork:
            same([process.pid for process in fork.commands.list()], [server.pid])
        assert box.get_metrics()[-1].mem_used > 0


def on_a_machine(node):
    """A server outlasts a pause and a fork. With `agents.e2b.memory` of 256Mi it shares the template of the others."""
    program = "import agent_e2b; agent_e2b.script_for_a_machine()"
    node.sh(f"eval \"$(aether agent e2b-env)\"; PYTHONPATH={SEARCH_PATH} {sys.executable} -B -c '{program}'")


if __name__ == "__main__":
    main()
