"""Every kind of work answers the same verbs, by the command line and by the API."""

import json
import re
import subprocess

import jsonschema
import requests
import yaml
from answers import closed
from chats import FAST, User
from holders import document, fill, import_box
from node import Collected, free_port, main, same, scenario, until

SERVER = "echo up $(hostname); exec httpd -f -p 8000 -h /"
SEGMENTS = {"logs": "logs", "exec": "exec", "files": "copy", "port-forward": "ports", "control": "start", "usage": "usage"}


def start(node):
    node.environment["HOME"] = node.folder
    node.start(apps={"allowUnsigned": True}, rate=FAST)
    ada = User(node, "ada", role="admin")
    node.environment["AETHER_TOKEN"] = ada.token
    import_box(node, 1)
    containers = [
        {"name": "api", "image": "box", "command": ["sh", "-c", SERVER]},
        {"name": "side", "image": "box", "command": ["sh", "-c", "echo side >/who; echo beside; sleep 999"]},
    ]
    documents = [
        document("Deployment", "web", replicas=2, cell={"root": {"image": "box"}}, process={"command": ["sh", "-c", SERVER]}),
        document("Pod", "shop", containers=containers),
        document("Cell", "chores", root={"image": "box"}),
        document("Process", "chores/server", command=["sh", "-c", SERVER]),
        document("Job", "chores/once", command=["echo", "done"]),
    ]
    node.sh("aether apply --wait -f -", json.dumps(documents))
    return ada


def text(user, method, path, **options):
    response = user.send(method, "/v1/" + path, headers={"Accept": "text/plain"}, **options)
    assert response.status_code == 200, (path, response.status_code, response.text)
    return response.text


def copies_and_forwards(node, name):
    node.sh(f"""head -c 3000000 /dev/urandom >sent; rm -f back; aether exec {name} -- mkdir -p /tmp
        aether cp sent {name}:/tmp/copy; aether cp {name}:/tmp/copy back; cmp sent back""")
    same(node.sh(f"aether exec {name} -- md5sum /tmp/copy")[:32], node.sh("md5sum sent")[:32])
    same(node.sh(f"aether exec -i {name} -- wc -c <sent"), "3000000")
    node.refuses(f"aether cp {name}:/none back", "No such file")
    port = free_port()
    forward = node.spawn(f"aether port-forward {name} {port}:8000 >/dev/null")
    until(lambda: node.succeeds(f"curl -sf --noproxy '*' http://127.0.0.1:{port}/tmp/copy | cmp sent"))
    forward.kill()


@scenario
def containers_pass_requests_to_their_parts(node):
    ada = start(node)
    until(lambda: len(re.findall(r"(?m)^web/v1-\S+/main \| up \S+$", text(ada, "GET", "deployments/web/logs"))) == 2)
    until(lambda: re.fullmatch(r"shop/\S+/side/main \| beside\n", text(ada, "GET", "pods/shop/logs?container=side")))
    lines = ada.send("GET", "/v1/pods/shop/logs", headers={"Accept": "application/x-ndjson"}).text.splitlines()
    same({(line["process"].split("/")[2], line["line"].split()[0]) for line in map(json.loads, lines)}, {("api", "up"), ("side", "beside")})
    same(text(ada, "GET", "jobs/chores%2Fonce/logs"), "done\n")
    same(node.sh("aether logs job/chores/once"), "done")
    same(text(ada, "POST", "pods/shop/exec?container=side&command=cat&command=/who"), "side\n")
    same(text(ada, "POST", "deployments/web/exec?command=wc&command=-c", data=b"12345").strip(), "5")
    for name in ["pod/shop", "process/chores/server"]:
        copies_and_forwards(node, name)
    until(lambda: ada.call("GET", "/v1/deployments/web/usage")["memoryBytes"] > 0)

    for path, status, message in [
        ("pods/shop/logs?container=db", 404, "pod shop has no container db; it has api, side"),
        ("deployments/web/logs?container=db", 400, "container"),
        ("deployments/web/logs?tail=many", 400, "tail"),
        ("secrets/any/logs", 404, "logs is not possible for secrets, only for deployments, pods,"),
        ("workloads/none?verb=exec", 404, "cell, machine or agent none"),
        ("workloads/chores%2Fonce?verb=exec", 404, "exec is not possible for jobs"),
    ]:
        assert message in ada.call("GET", "/v1/" + path, status=status)["error"]["message"], path

    tool = {"name": "run", "arguments": {"kind": "pod", "name": "shop/side", "command": "cat /who"}}
    call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": tool}
    headers = {"Accept": "application/json, text/event-stream", "MCP-Protocol-Version": "2025-06-18"}
    assert '"stdout":"side\\n"' in (answer := ada.send("POST", "/mcp", call, headers).text), answer

    node.apply("Cell", "pod", root={"image": "box"})
    node.apply("Process", "pod/shop", wait="Completed", command=["sh", "-c", "printf out; printf err >&2"], restart={"policy": "never"})
    assert "beside" in node.sh("aether logs pod/shop")
    same(sorted(line.split()[1] for line in node.sh("aether logs -t process/pod/shop").splitlines()), ["err", "out"])

    same([part["route"] for part in ada.call("GET", "/v1/workloads/web?verb=events")["parts"]], ["/v1/deployments/web/events"])
    ada.call("POST", "/v1/cells/chores/control", {"action": "stop"})
    node.sh("aether wait process chores/server --for phase=Stopped")

    response = ada.send("GET", "/v1/deployments/web/logs?follow=true&tail=0", headers={"Accept": "text/plain"}, stream=True)
    ended = []

    def read():
        yield from response.iter_lines(1, decode_unicode=True)
        ended.append(True)

    followed = Collected(read())
    node.sh("aether restart web")
    followed.until(lambda line: "web/v2-" in line)
    node.sh("aether delete deployment web")
    until(lambda: ended)
    assert not any("v1-" in line for line in followed.seen), followed.seen


@scenario
def parts_decide_about_rights(node):
    start(node)
    node.sh("aether user add bob; aether user team bob ada; aether user allow bob --actions get,logs,exec,control --kinds pods,deployments")
    bob = User(node, token=node.sh("aether user token bob"))
    calls = [("GET", "pods/shop/logs"), ("POST", "pods/shop/exec?command=true"), ("GET", "deployments/web/files?path=/version")]
    same([bob.send(method, "/v1/" + path).status_code for method, path in calls], [403] * 3)
    bob.call("POST", "/v1/cells/chores/control", {"action": "stop"}, 403)
    bob.call("GET", "/v1/cells/chores/usage", status=403)
    node.refuses(f"AETHER_TOKEN={bob.token} aether logs web", "may not logs Process")
    node.sh("aether user allow bob --actions logs,exec --kinds cells,processes")
    same([bob.send(method, "/v1/" + path).status_code for method, path in calls], [200] * 3)
    node.sh("aether user allow bob --reset --actions get,logs --kinds processes")
    same([bob.send(method, "/v1/" + path).status_code for method, path in calls], [403] * 3)
    assert "beside" in node.sh(f"AETHER_TOKEN={bob.token} aether logs shop")
    follower = node.spawn(f"env AETHER_TOKEN={bob.token} aether logs -f shop", stdout=subprocess.PIPE)
    Collected(follower.stdout).until(lambda line: "beside" in line)
    node.sh("aether user remove bob")
    assert follower.wait(60) != 0


@scenario
def machines_agents_apps_and_automata(node):
    ada = start(node)
    fill(node)
    for name in ["machine/dev", "scout"]:
        server = node.spawn(f"aether exec {name} -- busybox httpd -f -p 8000 -h /")
        copies_and_forwards(node, name)
        server.kill()
        until(
            lambda name=name: (
                ada.call("GET", ada.call("GET", f"/v1/workloads/{requests.utils.quote(name, '')}?verb=usage")["parts"][0]["route"])[
                    "memoryBytes"
                ]
                > 0
            )
        )
    node.sh("echo 42 >answer; aether cp answer scout:relative")
    same(node.sh("aether agent exec scout -- cat relative"), "42")
    assert "first" in node.sh("aether logs ledger --since 1h")
    same(node.sh("aether logs ledger --since 2099-01-01T00:00:00Z"), "")
    same(node.sh("aether logs agent/scout -t").splitlines()[0].split()[:2], node.sh("aether agent logs scout").split()[:2])

    follower = node.spawn("aether logs -f scout --tail 0", stdout=subprocess.PIPE)
    for name in ["agent/scout", "app/ledger", "automaton/thermostat"]:
        for verb, phases in [("stop", ["Stopped"]), ("start", ["Running", "Idle"]), ("restart", ["Running", "Idle"])]:
            node.sh(f"aether {verb} {name}")
            assert node.get(name)["status"]["phase"] in phases, (name, verb)
    Collected(follower.stdout).until(lambda line: "node: " in line)
    boot = "aether exec dev -- cat /proc/sys/kernel/random/boot_id /root/note"
    before = node.sh(boot).split()
    node.sh("aether restart dev")
    after = node.sh(boot).split()
    assert node.sh("aether logs --previous machine/dev")
    for command in ["logs app/ledger", "logs agent/scout", "app logs ledger", "agent logs scout"]:
        node.refuses(f"aether {command} -t --since 1h -n 5 -o json -p", "its log includes earlier runs")
    assert after[0] != before[0] and after[1] == "4711", (before, after)

    node.refuses("aether exec ledger -- true", "exec is not possible for apps")
    node.refuses("aether reload ledger", "cannot be reloaded")
    node.sh("aether agent create ledger --isolation cell")
    node.refuses("aether stop ledger", "app/ledger, agent/ledger")
    node.apply("Cell", "dev", root={"image": "box"})
    same(node.sh("aether exec dev -- cat /version"), "1")

    description = yaml.safe_load(ada.send("GET", "/v1/openapi.yaml").text)
    components = description["components"]["schemas"]
    for kind in ada.call("GET", "/v1/kinds")["items"]:
        for segment, verb in SEGMENTS.items():
            is_own_route = not kind["verbs"] or (kind["kind"], verb) in [("Job", "start"), ("Device", "start")]
            assert f"/v1/{kind['plural']}/{{name}}/{segment}" not in description["paths"] or verb in kind["verbs"] or is_own_route
        schema = closed(components.get(kind["kind"] + "ResourceStatus", components["ResourceStatus"]), components)
        for resource in ada.call("GET", kind["path"])["items"]:
            jsonschema.validate(resource.get("status", {}), schema)


main()
