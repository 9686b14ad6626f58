"""Sources of a swarm, and Aether Swarm's templates, commands and API."""

import http.server
import json
import subprocess
import threading
import uuid
from datetime import UTC, datetime

from answers import described
from chats import User
from node import (
    PATIENCE,
    Collected,
    free_port,
    main,
    read,
    same,
    scenario,
    until,
    write,
)
from websockets.exceptions import InvalidStatus

KEY = "apiKey=hush-hush"
NOW = datetime.now(UTC).isoformat(timespec="seconds")
ABOUT = "Measures the carbon in the air of every street of the old town."


class Feeds(http.server.BaseHTTPRequestHandler):
    """Serves `server.pages`: JSON, bytes, a status, or the target of a redirect."""

    def do_GET(self):
        path = self.path.split("?")[0]
        self.server.asked.append(path)
        page = self.server.pages.get(path, 404)
        self.send_response(page if isinstance(page, int) else 302 if isinstance(page, str) else 200)
        if isinstance(page, str):
            self.send_header("Location", page)
        self.end_headers()
        if path == "/slow":
            self.rfile.read(1)
        try:
            self.wfile.write(page if isinstance(page, bytes) else json.dumps(page).encode())
        except OSError:
            pass

    def log_message(self, *_):
        pass


def serve(**pages):
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Feeds)
    server.pages, server.asked = {"/" + name: page for name, page in pages.items()}, []
    server.url = f"http://127.0.0.1:{server.server_port}"
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server


def item(url, **fields):
    return {"title": "Air sensors " + url[-1], "url": url, "description": ABOUT} | fields


def source(server, name, **fields):
    return {"name": name, "url": f"{server.url}/{name}?{KEY}"} | fields


def report(node, command):
    return json.loads(node.sh(f"aether swarm {command} -o json"))


def set_sources(node, name, sources):
    node.apply("Swarm", name, wait=None, **node.get("swarm " + name)["spec"] | {"sources": sources})


@scenario
def long_titles_are_cut(node):
    node.start()
    titles = ["before", "界" * 70, "after"]
    feeds = serve(plain=[item(f"https://goods.invalid/{index}", title=title) for index, title in enumerate(titles)])
    node.sh("aether swarm create goods --voter ada")
    set_sources(node, "goods", [source(feeds, "plain", proposeFrom=0)])
    until(lambda: sorted(one["title"] for one in report(node, "show goods")["items"]) == ["after", "before", "界" * 66])


@scenario
def sources(node):
    node.start()
    repository = {"full_name": "a/b", "html_url": "https://github.com/a/b", "stargazers_count": 900}
    feeds = serve(
        github={"items": [repository | {"updated_at": NOW, "description": ABOUT, "topics": ["climate"]}]},
        plain=[item(f"https://goods.invalid/?{KEY}&id=1")],
        moved="/plain",
        loop="/loop",
        local=f"file://{node.folder}/log",
        broken=b'{"items": [',
        strange={"message": KEY},
        huge=b"[" + b" " * (5 << 20) + b"]",
        refusing=429,
        slow=b"[]",
    )
    node.sh("aether swarm create goods --voter ada")
    same(report(node, "discoveries goods --scout")["items"], [])
    failures = {
        "loop": "more than 5 redirects",
        "local": '"file"',
        "broken": "not valid JSON",
        "strange": "not a known feed",
        "huge": "larger than 4 MiB",
        "refusing": "HTTP status 429",
        "slow": "within 10 s",
        "closed": "connect",
    }
    good = [source(feeds, "github", proposeFrom=85, every="1s"), source(feeds, "moved", proposeFrom=51, every="1s")]
    closed = {"name": "closed", "url": f"http://127.0.0.1:{free_port()}/?{KEY}"}
    set_sources(node, "goods", good + [source(feeds, name) for name in failures if name != "closed"] + [closed])
    until(lambda: len(report(node, "discoveries goods")["items"]) == 2 and report(node, "show goods")["items"])
    found = {one["source"]: described(one, "swarms", "SwarmDiscovery") for one in report(node, "discoveries goods")["items"]}
    same([found["github"][field] for field in ["score", "category", "initiative"]], [85, "climate", 1])
    same([found["moved"].get(field) for field in ["url", "initiative"]], ["https://goods.invalid/?id=1", None])

    node.sh("aether swarm vote goods 1 reject")
    feeds.pages["/plain"].append(item("https://goods.invalid/2", publishedAt=NOW))
    until(lambda: report(node, "discoveries goods -l 1")["items"][0].get("initiative") == 2)
    until(lambda: len(report(node, "status goods")["problems"]) == len(failures))
    problems = dict(line.split(": ", 1) for line in report(node, "status goods")["problems"])
    for name, text in failures.items():
        assert text in problems["source " + name], problems
    same(feeds.asked.count("/refusing"), 1)
    task = {
        "name": "copy",
        "apply": [{"kind": "Swarm", "metadata": {"name": "copy"}, "spec": node.get("swarm goods")["spec"]}],
    }
    node.refuses("aether swarm propose goods --title Copy -f -", "may hold a key", json.dumps({"tasks": [task]}))
    assert "hush" not in str(problems) + read(node.folder + "/log")
    node.holds_nowhere("hush", paths="state/swarms")

    set_sources(node, "goods", [*good, source(feeds, "refusing")])
    node.refuses("aether swarm discoveries goods --scout", "source refusing: the response has HTTP status 429")
    feeds.pages["/refusing"] = []
    node.kill()
    node.start()
    node.sh("aether swarm discoveries goods --scout")
    until(lambda: report(node, "status goods")["problems"] == [])
    same([one["phase"] for one in report(node, "show goods")["items"]], ["rejected", "voting"])
    counters = report(node, "analytics goods")
    same([counters["total_" + name] for name in ["tasks", "discoveries", "consensus"]], [2, 3, 1])
    for bad, message in [
        ([good[0], good[0]], "sources[1].name is used twice"),
        ([{"name": "a", "url": "ftp://goods.invalid/"}], "sources[0].url is not a URL"),
        ([good[0] | {"every": "10ms"}], "sources[0].every is too short"),
    ]:
        swarm = node.get("swarm goods")
        swarm["spec"]["sources"] = bad
        node.refuses("aether apply -f -", message, json.dumps(swarm))


@scenario
def commands(node):
    node.sh("aether swarm template -o basic.json; aether swarm template -t advanced -o advanced.json")
    node.refuses("aether swarm template -t other -o other.json", "public-goods")
    result = node.result("aether swarm validate -c basic.json")
    assert "depin, climate, education" in result.stdout and "no effect here" in result.stderr, result
    write(node.folder + "/bad.json", read(node.folder + "/basic.json").replace("0.7", "7"))
    node.refuses("aether swarm validate -c bad.json", "consensus.threshold is 7")
    node.refuses("aether swarm spawn", "-c FILE is missing")

    node.start()
    node.sh("sed -i 's/_ms\": 30000/_ms\": 900000/' basic.json; aether swarm create -f basic.json")
    state = report(node, "status basic-swarm")
    same([one["stake"] for one in state["voters"]], [3333] * 3)
    same(
        [state["voting"][name] for name in ["tally", "threshold", "period", "quadratic"]], ["hybrid", 0.7, "900s", True]
    )
    assert "already" in node.sh("aether swarm update basic-swarm -c basic.json")
    log = Collected(node.spawn("aether swarm logs basic-swarm -f 2>&1", stdout=subprocess.PIPE).stdout)
    node.sh("aether swarm update basic-swarm -c advanced.json")
    same(report(node, "status basic-swarm")["voting"]["tally"], "hybrid")
    node.sh("for _ in 1 2 3; do aether swarm vote basic-swarm 1 approve; done")
    log.until(lambda line: "initiative 1 executed" in line)
    state = report(node, "status basic-swarm")
    same([state["voting"]["tally"], [one["stake"] for one in state["voters"]]], ["pbft", [7142] * 7])
    assert "keys and logs are kept" in node.sh("aether swarm stop basic-swarm")
    assert "stopped" in node.sh("aether swarm list")
    node.sh("aether delete swarm basic-swarm")
    node.refuses("aether swarm stop basic-swarm", "basic-swarm")

    node.sh("aether swarm init -t 'Find 007 sensors'; aether swarm spawn -c basic.json -n second")
    same(report(node, "show production-swarm 1")["title"], "Find 007 sensors")
    assert "initiative 1 is executed" in node.sh("aether swarm demo")
    assert "Running" in node.sh("aether swarm demo -d full")
    node.refuses("aether swarm demo -d cortensor-integration", "does not use Cortensor")
    swarms = [(one["name"], one["status"], one["voters"]) for one in report(node, "list")["items"]]
    same(swarms, [("production-swarm", "running", 5), ("second", "running", 3)])
    until(lambda: not node.get("automata")["items"])


@scenario
def dashboard(node):
    node.start(policy={"access": [{"users": ["limited"], "kinds": ["cells"]}]})
    ada, bob, limited = User(node, "ada", role="admin"), User(node, "bob"), User(node, "limited")
    node.sh("aether login --token - --ca state/pki/bundle.pem --server " + f"https://127.0.0.1:{node.port}", ada.token)
    del node.environment["AETHER_SERVER"]
    path, task = "/api/swarm/execute", {"task": "Find sensors"}
    same(ada.call("POST", path, {}, 400), {"error": "Task is required"})
    same(ada.call("POST", path, task, 404)["success"], False)
    assert "categories" in ada.call("POST", path, task | {"categories": "depin"}, 400)["error"]
    ada.call("POST", path, task, 401, headers={"Authorization": "Bearer no"})
    limited.call("POST", path, task, 403)
    for user, options, status in [(ada, {"additional_headers": {}}, 401), (limited, {}, 403)]:
        try:
            user.socket("/api/ws", **options).close()
            raise AssertionError("it was let in")
        except InvalidStatus as error:
            same(error.response.status_code, status)

    with ada.socket("/api/ws") as socket, bob.socket("/api/ws") as other:
        frames = Collected(map(json.loads, socket))

        def receive(kind):
            frames.seen.clear()
            return frames.until(lambda one: one["payload"].get("event_type", one["type"]) == kind)["payload"]

        def send(kind, **payload):
            socket.send(json.dumps({"type": kind, "payload": payload}))

        node.sh("aether swarm create goods --voter ada")
        spawned = receive("AgentSpawned")
        same([uuid.UUID(spawned["id"]).version, spawned["data"]["agent_count"]], [8, 1])
        feeds, elsewhere = serve(here=b""), serve(there=b"")
        feeds.pages["/feed"] = [
            item(feeds.url + "/here", publishedAt=NOW),
            item(feeds.url + "/gone"),
            item(elsewhere.url + "/there"),
        ]
        set_sources(node, "goods", [source(feeds, "feed")])
        for _ in range(2):
            answer = ada.call("POST", path, task)
            same([one["confidence"] for one in answer["verified"]], [0.85])
            same([(one["success"], one["initiative"]) for one in answer["executed"]], [(True, 1)])
        same(elsewhere.asked, [])
        same(answer["executed"][0]["discoveryId"], answer["discoveries"][0]["id"])
        same([answer["phases"]["verification"][name] for name in ["totalChecked", "verified", "rejected"]], [3, 1, 2])
        same([answer["phases"]["execution"]["blockchainConnected"], answer["cortensor"]["total_cost_cor"]], [False, 0])
        same(ada.call("POST", path, task | {"categories": ["education"]})["discoveries"], [])
        same(receive("ProposalCreated")["data"]["categories"], ["climate"])
        node.sh("aether swarm vote goods 1 approve")
        same(receive("consensus_update")["vote_summary"]["approve_stake"], 1000)
        same(receive("ConsensusReached")["data"]["decision"], "Approved")

        work = {"name": "tidy", "delete": [{"kind": "Cell", "name": "old"}]}
        send("swarm_command", swarm_id="goods", command="propose", params={"title": "Tidy", "tasks": [work]})
        same(receive("command_result")["result"]["id"], 2)
        node.sh("aether swarm vote goods 2 approve")
        same(receive("TaskExecuted")["data"]["task_id"], "2")
        send("subscribe", swarm_id="goods")
        metrics = receive("metrics_update")
        same([metrics[name] for name in ["active_agents", "tasks_completed", "consensus_rate"]], [1, 1, 1])
        for text in ["{", "[]", '{"type": "subscribe", "swarm_id": 1}', '{"type": "swarm_command"}']:
            socket.send(text)
            assert "accepted" in receive("error")["message"]
        send("swarm_command", swarm_id="goods", command="propose", params={"title": "Pay", "data": {"n": 2**64 - 1}})
        assert f"{2**64 - 1}, which would be rounded" in receive("error")["message"]
        send("swarm_command", swarm_id="goods", command="propose", params={"title": "Pay", "data": {"n": 10**400}})
        assert "which would be rounded" in receive("error")["message"]

        bob.call("POST", path, task | {"swarm_id": "goods"}, 404)
        other.send(json.dumps({"type": "swarm_command", "payload": {"swarm_id": "goods", "command": "stop"}}))
        same(json.loads(other.recv(PATIENCE))["payload"]["code"], "NOT_FOUND")
        feeds.pages["/feed"] = [item("https://goods.invalid/arxiv.org", publishedAt=NOW)]
        for number, ending in [(3, "withdraw goods 3"), (4, "vote goods 4 reject")]:
            same(ada.call("POST", path, task)["executed"][0]["initiative"], number)
            node.sh("aether swarm " + ending)
        same(ada.call("POST", path, task)["executed"][0]["error"], "initiative 4 is rejected")
        feeds.pages["/feed"] = 503
        same(
            ada.call("POST", path, task, 500),
            {"success": False, "error": "source feed: the response has HTTP status 503"},
        )
        send("swarm_command", swarm_id="goods", command="stop")
        same(receive("SwarmStopped")["data"]["swarm_id"], "goods")


main()
