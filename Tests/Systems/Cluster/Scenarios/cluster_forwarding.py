"""Through one gateway, every command works for the work of another node."""

import concurrent.futures
import glob
import hashlib
import json
import os
import random
import re
import subprocess

import requests
import routes
import wires
from agent_e2b import variables
from chats import FAST, User, events, prompt, said
from cluster import clustered
from e2b import Sandbox
from e2b_suite import resolve_sandboxes
from node import PATIENCE, Collected, free_port, main, same, scenarios, until

# Those of the imported files run with their files.
scenarios.clear()

ON_W1 = {"node": "w1"}
TALKER = ["sh", "-c", "trap 'echo reloaded' HUP; echo up; while :; do sleep 0.1; done"]


def declare(user, kind, name, **spec):
    metadata = {"name": name} | ({} if "/" in name else {"placement": ON_W1})
    user.call("POST", "/v1/apply", {"kind": kind, "metadata": metadata, "spec": spec})


def lines(node, command):
    return Collected(node.spawn(command, stdout=subprocess.PIPE).stdout)


def cells(leader):
    services = [{"name": "site", "port": 8000}]
    leader.apply(
        "Cell", "web", None, ON_W1, services=services, root={"mode": "overlay"}
    )
    leader.apply("Process", "web/main", None, command=TALKER)
    followed = lines(leader, "aether logs -f web/main")
    followed.until(lambda line: line == "up\n")
    leader.sh("aether reload web/main")
    followed.until(lambda line: line == "reloaded\n")
    pid = until(lambda: leader.get("process web/main")["status"].get("pid"))
    leader.sh("aether restart web/main")
    until(lambda: leader.get("process web/main")["status"].get("pid", pid) != pid)

    same(leader.sh("aether exec -i web -- sh -c 'cat; exit 7'", "hi", status=7), "hi")
    assert "/dev/pts/" in leader.sh(
        "script -qec 'aether exec -it web -- tty' /dev/null"
    )
    # hashicorp/nomad 27146: the end of a long output was lost.
    slowly = "aether exec web -- seq 500000 | (sleep 0.5; tail -n 1)"
    same(leader.sh(slowly), "500000")
    content = random.randbytes(3 << 20)
    with open(leader.folder + "/blob", "wb") as file:
        file.write(content)
    same(
        leader.sh("aether cp blob web:/; aether cp web:/blob - | tar xO | sha256sum"),
        hashlib.sha256(content).hexdigest() + "  -",
    )

    leader.apply("Process", "web/site", **routes.PROBED)
    port = free_port()
    lines(leader, f"aether port-forward web {port}:8000").until(bool)
    until(lambda: leader.succeeds(f"curl -sf http://127.0.0.1:{port}/"))
    until(lambda: "site" in leader.sh("aether discover"))
    until(lambda: "usage" in leader.get("cell web")["status"])
    until(lambda: "web" in leader.sh("aether top"))
    # These leave out a node that takes more than a second to answer.
    until(lambda: "main" in leader.sh("aether events"))
    until(lambda: json.loads(wires.api(leader, "/v1/processes/web%2Fmain/events"))["items"])
    assert 'cell="web"' in wires.api(leader, "/v1/nodes/w1/metrics")
    assert 'cell="web"' not in wires.api(leader, "/v1/nodes/c1/metrics")
    happenings = lines(leader, "aether events -f -o json")
    until(
        lambda: (
            leader.succeeds("aether restart web/main")
            and any('"w1"' in str(line) for line in list(happenings.queue.queue))
        )
    )


def runs(cluster):
    leader = cluster.leader
    leader.sh("aether node cordon c1; aether volume create data")
    leader.sh("aether secret create door word=-", "sesame")
    script = "cat >/tmp/d/note; echo $WORD; exit 3"
    options = "--rm -i -v data:/tmp/d --secret WORD=door:word"
    same(leader.sh(f"aether run {options} -- sh -c '{script}'", "kept", 3), "sesame")
    same(cluster.node_of("volume data"), "w1")
    same(leader.sh("aether volume backup data - | tar xO --wildcards '*note'"), "kept")
    leader.sh("aether run -d --name once -- echo done")
    same(leader.sh("aether logs -f once/main"), "done")
    leader.apply("Job", "web/job", None, command=["echo", "ran"])
    until(lambda: leader.result("aether job logs web/job").stdout == "ran\n")
    leader.sh("aether node uncordon c1")


def previous_logs(cluster):
    leader = cluster.leader
    kept = cluster["w1"].root + "/**/previous/*"
    for word in ["old", "new"]:
        containers = [{"name": "app", "command": ["sh", "-c", f"echo {word}; exec sleep 999"]}]
        leader.apply("Pod", "far", None, ON_W1, containers=containers)
        leader.sh("aether wait pod far")
    same(leader.sh("aether logs --previous far"), "far/v1-1/app/main | old")
    assert glob.glob(kept, recursive=True)
    leader.sh("aether delete pod far")
    until(lambda: not glob.glob(kept, recursive=True))


def automata_and_wires(cluster):
    leader = cluster.leader
    leader.sh("aether node cordon c1")
    wires.automaton(leader)
    token = "0123456789abcdef"
    leader.apply("Secret", "hook", None, data={"token": token})
    wires.apply(leader, wires.wire("hook", {"webhook": {"secret": "hook"}}, "a/on"))
    same(cluster.node_of("wire hook"), "w1")
    path = "/v1/wires/hook/values"
    User(leader, token=token[1:]).call("POST", path, True, 401)
    same(User(leader, token=token).call("POST", path, True), {"value": True})
    wires.has(leader, on=True)
    wires.put(leader, temp=21.5)
    until(lambda: "21.5" in wires.api(leader, "/v1/automata/a/trace"))
    leader.sh("aether node uncordon c1")


@clustered(workers=1, rate=FAST)
def commands_reach_a_worker(cluster):
    previous_logs(cluster)
    cells(cluster.leader)
    runs(cluster)
    automata_and_wires(cluster)


@clustered(workers=0, rate=FAST)
def rights_and_failures(cluster):
    leader = cluster.leader
    # What the gateway has allowed is not limited again.
    worker = cluster.worker(
        "w1", relayed=True, rate={"requestsPerSecond": 1, "burst": 30}
    )
    ada, bob = User(leader, "ada"), User(leader, "bob")
    eve = User(leader, "eve", role="viewer")
    leader.sh("aether user team ada blue; aether user team eve blue")
    declare(ada, "Cell", "web")
    declare(ada, "Process", "web/main", command=TALKER)
    declare(ada, "Process", "web/flood", command=["sh", "-c", "seq 2000000; sleep 999"])
    logs, run = "/v1/processes/web%2Fmain/logs", "/v1/cells/web/exec?command=true"
    until(lambda: eve.send("GET", logs).text == "up\n")
    same({ada.send("GET", logs).status_code for _ in range(40)}, {200})
    headers = ada.send("GET", logs).headers
    assert headers["content-security-policy"].startswith("sandbox")
    bob.call("GET", logs, status=404)
    bob.call("GET", logs, status=403, headers={"Aether-Owner": "blue"})
    eve.call("POST", run, status=403)
    ada.call("GET", "/v1/nodes/w1/metrics", status=403)
    same(ada.call("GET", logs + "?tail=x", status=400)["error"]["field"], "tail")
    assert logs in leader.sh("aether audit --user eve")
    call = {"name": "read_logs", "arguments": {"kind": "process", "name": "web/main"}}
    message = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call}
    answer = ada.call("POST", "/mcp", message, headers={"Accept": "application/json"})
    assert "up" in answer["result"]["content"][0]["text"], answer

    # The revision is the cluster's, and so is good for If-Match.
    control = "/v1/processes/web%2Fmain/control"
    before = ada.call("GET", "/v1/processes/web%2Fmain")["metadata"]["revision"]
    assert (
        ada.call("POST", control, {"action": "reload"})["metadata"]["revision"]
        >= before
    )

    # Short requests share streams, whoever sends them, and each gets its own answer.
    source = {"config": {"name": "sink"}, "automata": {"states": {"on": {}}}}
    source["variables"] = {"amount": {"type": "int", "direction": "input"}}

    def mixed(number):
        user, path = [ada, bob][number % 2], f"/v1/automata/a{number // 2}"
        declare(user, "Automaton", f"a{number // 2}", source=source)
        until(lambda: user.send("GET", path + "/state").ok)
        for size in [0, 4000, 20000]:
            padded = json.dumps({"amount": number + size}) + " " * size
            user.call("POST", path + "/inputs", data=padded, headers={"content-type": "application/json"})
            until(lambda size=size: user.call("GET", path + "/state")["inputs"]["amount"] == number + size)
            user.call("POST", path + "/inputs", {"nothing": 1}, 400)
            same(ada.send("POST", run[:-4] + "cat", data=padded, headers={"expect": "100-continue"}).text, padded)

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(mixed, range(8)))
    until(lambda: bob.call("GET", "/v1/quota")["quotas"]["requests"]["used"] == 1)

    # kubernetes-sigs/apiserver-network-proxy 180: readers that had stalled blocked the whole tunnel.
    flood = "/v1/processes/web%2Fflood/logs?follow=true"
    stalled = [ada.send("GET", flood, stream=True) for _ in range(4)]
    same(ada.send("POST", run).status_code, 200)
    for response in stalled:
        response.close()
    # kubernetes/kubernetes 67659: requests stayed open on the node after their clients had left.
    until(lambda: ada.call("GET", "/v1/quota")["quotas"]["requests"]["used"] == 1)
    with ada.socket("/v1/cells/web/exec?command=sleep&command=4711"):
        until(lambda: "4711" in ada.send("POST", run[:-4] + "ps&command=ax").text)
    until(lambda: "4711" not in ada.send("POST", run[:-4] + "ps&command=ax").text)

    worker.relay.blackhole()
    same(len(ada.call("GET", "/v1/processes")["items"]), 2)
    worker.relay.heal()
    # kubernetes/kubernetes 124571: output that had been cut off looked complete.
    followed = Collected(
        ada.send("GET", logs + "?follow=true", stream=True).iter_lines(1)
    )
    followed.until(lambda line: line == b"up")
    merged = Collected(
        ada.send("GET", "/v1/cells/web/logs?follow=true&tail=1", stream=True).iter_lines(1)
    )
    merged.until(lambda line: line.startswith(b"web/main | "))
    worker.relay.cut()
    for log in [followed, merged]:
        log.until(lambda line: isinstance(line, requests.RequestException))
    leader.refuses("aether --owner blue logs web", "node w1")
    assert "node w1" in ada.call("GET", logs, status=503)["error"]["message"]
    assert ada.call("POST", control, {"action": "stop"})["spec"]["stopped"]
    worker.relay.heal()
    until(
        lambda: (
            ada.call("GET", "/v1/processes/web%2Fmain")["status"]["phase"] == "Stopped"
        )
    )
    assert ada.token not in worker.log()


@clustered(workers=0, start=False, rate=FAST)
def routes_and_rollouts(cluster):
    leader = cluster.leader
    leader.http = free_port()
    leader.start(routes={"http": f"127.0.0.1:{leader.http}"})
    worker = cluster.worker("w1", relayed=True)

    def deploy(version):
        process = routes.PROBED | {"environment": {"VERSION": version}}
        leader.apply("Deployment", "shop", None, process=process, replicas=2)
        leader.sh("aether rollout status shop")
        until(lambda: routes.status(leader, "shop")["paths"][0].get("replicas") == 2)

    def replicas():
        return {routes.seen(leader, "/")["replica"] for _ in range(4)}

    paths = [{"deployment": "shop", "port": 8000}]
    leader.apply("Route", "shop", None, host="shop.test", paths=paths)
    deploy("1")
    nodes = [
        cell["metadata"]["labels"]["aether/node"]
        for cell in leader.get("cells")["items"]
    ]
    same((sorted(nodes), len(replicas())), (["c1", "w1"], 2))
    content = random.randbytes(1 << 20)
    for _ in range(2):
        digest = routes.seen(leader, "/", "POST", body=content)["digest"]
        same(digest, hashlib.sha256(content).hexdigest())

    with concurrent.futures.ThreadPoolExecutor() as pool:
        rollout = pool.submit(deploy, "2")
        until(lambda: routes.seen(leader, "/slow") and rollout.done())
        rollout.result()
    leader.sh("aether stop shop; aether start shop; aether rollout status shop")
    until(lambda: len(replicas()) == 2)
    worker.relay.cut()
    same(len(replicas()), 1)


@clustered(workers=0, start=False, rate=FAST)
def agents_on_a_worker(cluster):
    leader, settings = cluster.leader, {"spares": 0, "e2b": {"isolation": "cell"}}
    leader.start(agents=settings, policy={"root": "overlay"})
    cluster.worker("w1", agents=settings)
    leader.sh("aether node cordon c1")
    ada, bob = User(leader, "ada"), User(leader, "bob")
    agent = ada.create("scout")
    same(ada.status("scout")["id"], agent)
    ada.ask(agent, "write note.txt hello")
    same(ada.send("GET", "/v1/agents/scout/file?path=note.txt").text.strip(), "hello")
    same(
        [
            item["status"] in ["running", "idle"]
            for item in ada.call("GET", "/v1/agents")["agents"]
        ],
        [True],
    )
    session = ada.call("POST", f"/v1/agents/{agent}/sessions", status=201)
    with ada.socket(session["ws_url"]) as socket:
        prompt(socket, "run cat note.txt")
        assert "hello" in said(events(socket))
    for path in [f"/v1/agents/{agent}/logs", "/v1/sessions/" + session["session_id"]]:
        bob.call("GET", path, status=403)
    refusal = ada.call("POST", f"/v1/agents/{agent}/wake", status=409)["error"]
    assert re.fullmatch("conflict: cannot transition[^:]*", refusal["message"]), refusal
    ada.control(agent, "stop")
    until(lambda: ada.status("scout")["phase"] == "Stopped")
    ada.call("DELETE", "/v1/agents/" + agent, status=204)

    resolve_sandboxes()
    remote = f"AETHER_TOKEN={ada.token} AETHER_SERVER=https://127.0.0.1:{leader.port}"
    os.environ.update(variables(leader, remote, "--ca " + ada.authority))
    with Sandbox.create() as sandbox:
        name = sandbox.sandbox_id
        same(cluster.node_of(f"agent {name} --owner ada"), "w1")
        sandbox.files.write("index.html", "<p>hi")
        same(sandbox.commands.run("cat index.html").stdout, "<p>hi")
        envd = os.environ["E2B_SANDBOX_URL"] + "/files?path=index.html"
        same(
            requests.get(
                envd, headers={"e2b-sandbox-id": name}, timeout=PATIENCE
            ).status_code,
            401,
        )
        sandbox.commands.run("python3 -m http.server 8000", background=True)
        url = ada.call("POST", f"/v1/agents/{name}/ports", {"port": 8000}, 201)["url"]
        page = until(lambda: requests.get(url, timeout=PATIENCE))
        same(
            (page.text, page.headers["content-security-policy"][:7]),
            ("<p>hi", "sandbox"),
        )
        same(requests.get(url[:-2] + "x/", timeout=PATIENCE).status_code, 404)
        forks = ada.call("POST", f"/e2b/sandboxes/{name}/fork", {"count": 2}, 201)
        for fork in forks:
            with Sandbox.connect(fork["sandbox"]["sandboxID"]) as copy:
                same(copy.files.read("index.html"), "<p>hi")
        ada.call("POST", "/e2b/relayed/" + name, {}, 501)
        assert (
            name
            in ada.call("GET", "/e2b/sandboxes/metrics?sandbox_ids=" + name)[
                "sandboxes"
            ]
        )


if __name__ == "__main__":
    main()
