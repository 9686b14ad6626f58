"""Every token has an owner: counts, quotas, lists of models, and removed users."""

import concurrent.futures
import json
import os
import random
import re
import shlex
import threading

from chats import FAST, User, events, pids, prompt
from node import PATIENCE, main, read, same, scenario, until
from vendors import VENDORS, Plan, Vendors

SPENDER = read(os.path.dirname(__file__) + "/spender.py")
PRICES = {"cheap*": {"input": 2, "output": 10, "cacheRead": 0.5}, "cheap-mini": {"input": 1, "output": 1}}


def request(vendors, vendor, model="cheap", **fields):
    messages = [{"role": "user", "content": "Hello " * fields.pop("words", 20)}]
    body = {"model": model, "input" if vendor == "responses" else "messages": messages}
    return [vendors.url(vendor), body | ({"max_tokens": 100} if vendor == "anthropic" else {}) | fields]


def spend(node, user, agent, *requests):
    command = f"AETHER_TOKEN={user.token} aether agent exec {agent} -i -- python3 -c {shlex.quote(SPENDER)}"
    return [json.loads(line) for line in node.sh(command, json.dumps(requests)).splitlines()]


def used(user, quota="tokens"):
    return user.call("GET", "/v1/quota")["quotas"][quota]["used"]


def total(bills):
    return sum(bill.input + bill.output for bill in bills)


@scenario
def the_count_equals_the_bill_across_crashes(node):
    seed = int(os.environ.get("AETHER_SEED", random.randrange(1 << 32)))
    print(f"note  seed {seed}", flush=True)
    chance, count = random.Random(seed), int(os.environ.get("AETHER_REQUESTS", "1000"))
    node.start(rate=FAST, agents={"spares": 0, "prices": PRICES})
    # An argument called `usage` must not be taken for a count.
    vendors = Vendors(lambda _, body: Plan("word " * len(body["user"]), [("note", {"usage": {"total_tokens": 9999}})]))
    users = [User(node, name, role="admin") for name in ["ada", "bob", "cy"]]
    shares = [list(range(count))[index::6] for index in range(6)]
    for index, share in enumerate(shares):
        user, requests = users[index % 3], []
        if index < 3:
            user.create("a", model=vendors.model("openai"))
        for number in share:
            fields = {"user": f"{user.name}/{number}", "words": chance.randint(1, 300), "stream": chance.random() < 0.6}
            requests.append(request(vendors, chance.choice(VENDORS), **fields))
        user.call("PUT", f"/v1/agents/a/file?path=in{index}", requests)
    for index in range(6):
        line = f"setsid python3 -c {shlex.quote(SPENDER)} <in{index} >out{index} 2>&1 && touch end{index}"
        users[index % 3].call("PUT", f"/v1/agents/a/file?path=run{index}", data=line)
    for index in range(6):
        node.sh(
            f"AETHER_TOKEN={users[index % 3].token} aether agent exec a -- setsid -f sh -c 'sh run{index} >/dev/null 2>&1'"
        )
    for share in [chance.uniform(0.2, 0.4), chance.uniform(0.6, 0.8)]:
        until(lambda share=share: len(vendors.bills) > share * count)
        node.kill()
        node.start()

    answered = {}
    for index in range(6):
        user = users[index % 3]
        until(lambda user=user, index=index: user.send("GET", f"/v1/agents/a/file?path=end{index}").ok)
        lines = user.send("GET", f"/v1/agents/a/file?path=out{index}").text.splitlines()
        answered |= {each["user"]: each for each in map(json.loads, lines)}
    same({each["status"] for each in answered.values()}, {200})
    same(len(answered), count)
    in_flight = [bill for bill in vendors.bills if bill.body["user"] not in answered]
    assert len(in_flight) <= 2 * len(shares), len(in_flight)
    metrics = users[0].send("GET", "/metrics").text
    for user in users:
        bills = [bill for bill in vendors.bills if bill.body["user"].startswith(user.name + "/")]
        doubt = total(bill for bill in bills if bill in in_flight)
        (item,) = user.call("GET", "/v1/spending")["items"]
        counted = item["inputTokens"] + item["outputTokens"]
        assert total(bills) - doubt <= counted - item["estimatedTokens"] <= total(bills), (item, total(bills), doubt)
        usage = user.call("GET", "/v1/agents/a/usage")
        same(used(user), counted)
        assert counted - doubt <= usage["inputTokens"] + usage["outputTokens"] <= counted
        series = re.findall(rf'aether_model_tokens_total{{owner="{user.name}".*}} (\S+)', metrics)
        same(sum(map(float, series)), counted)
        cached = item["cacheReadTokens"]
        cost = (2 * (item["inputTokens"] - cached) + 0.5 * cached + 10 * item["outputTokens"]) / 1e6
        assert cached > 0 and abs(item["cost"] - cost) < 1e-9, (item, cost)
        print(
            f"note  {user.name}: {counted} tokens counted, {total(bills)} billed, {doubt} of those in flight",
            flush=True,
        )
    # A client that has not asked for counts gets no chunk without choices.
    assert not any('"choices": []' in each["text"] for each in answered.values())
    same(vendors.mistakes, [])


def start_with_shared_key(node, vendors, quotas=(), **fields):
    agents = {"spares": 0, "prices": PRICES, "model": vendors.model("openai", name="cheap", secret="key", **fields)}
    node.start(rate=FAST, agents=agents, quotas=dict(quotas))
    node.sh("aether secret create key value=sk-of-the-operator")


@scenario
def quotas_end_spending(node):
    release = threading.Event()
    vendors = Vendors(lambda *_: Plan() if release.wait(PATIENCE) else None)
    release.set()
    start_with_shared_key(node, vendors, {"tokens": "1K"})
    node.sh("aether user add ada --team shop; aether user add bob --team shop")
    ada, bob = (User(node, name, node.sh("aether user token " + name)) for name in ["ada", "bob"])
    ada.create("a")
    bob.create("b")

    # The members of a team share its quota, and the request that reaches it is the last.
    answers = spend(node, ada, "a", *[request(vendors, "openai", words=200)] * 6)
    allowed = len(vendors.bills)
    same([each["status"] for each in answers], [200] * allowed + [403] * (6 - allowed))
    assert total(vendors.bills[:-1]) < 1000 <= total(vendors.bills) == used(bob)
    assert "the quota tokens of shop is used up" in bob.turn("b", "Hello")[-1]["error"]
    bob.call("POST", "/v1/openai/responses", {"model": "b", "input": "Hello"}, 429)
    assert re.search(rf"tokens +{used(bob)} +1000\b", node.sh(f"AETHER_TOKEN={bob.token} aether quota"))

    # Requests that are in flight finish, and none begins after them.
    node.sh(f"aether user quota shop tokens={used(bob) + 1}")
    release.clear()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        runs = [pool.submit(spend, node, ada, "a", *[request(vendors, "openai")] * 3) for _ in range(4)]
        until(lambda: sum("process_request" in each.name for each in threading.enumerate()) == 4)
        release.set()
        same([[each["status"] for each in run.result()] for run in runs], [[200, 403, 403]] * 4)
    same(used(ada), total(vendors.bills))

    node.sh("aether user quota shop tokens=unlimited cost=0.5")
    same(bob.ask("b", "Again"), "Done.")
    assert "has no price" in spend(node, ada, "a", request(vendors, "openai", "dear"))[0]["text"]
    node.sh(f"aether user quota shop cost={used(ada, 'cost') / 1e6:f}")
    assert "the quota cost of shop is used up" in bob.turn("b", "More")[-1]["error"]
    node.refuses("aether user quota shop cost=5EUR", "without a currency")

    # The bill outlasts its agents, and only administrators see those of others.
    node.sh("aether delete agent a b --owner shop")
    same(used(ada), total(vendors.bills))
    assert re.search(r"shop +cheap +\d+", node.sh("aether agent spending --all-owners"))
    assert "other owners (shop) are not shown" in node.result("aether agent spending").stderr
    same(User(node, "cy").call("GET", "/v1/spending")["items"], [])
    same(ada.call("GET", "/v1/spending?month=2020-01")["items"], [])
    node.refuses("aether agent spending --month 2020-13", "such as 2027-01")


@scenario
def a_program_gets_only_the_listed_models_and_the_limit(node):
    vendors = Vendors()
    start_with_shared_key(node, vendors, allowed=["small-*"], maxTokens=50)
    ada = User(node, "ada")
    ada.create("a", speaks="text", command=["cat"])
    url = vendors.url("openai")
    cases = [
        ({"model": "cheap", "max_tokens": 20}, 200),
        ({"model": "small-1", "max_completion_tokens": 9000}, 200),
        ({}, 200),
        ({"model": "dear"}, 403),
        ({"models": ["dear"]}, 403),
        ({"MODEL": "dear"}, 403),
        ({"model": None}, 403),
    ]
    answers = spend(node, ada, "a", *[[url, request(vendors, "openai")[1] | fields] for fields, _ in cases])
    same([each["status"] for each in answers], [status for _, status in cases])
    assert "agents.model.allowed has cheap, small-*" in answers[3]["text"]
    limits = [bill.body.get("max_tokens") or bill.body["max_completion_tokens"] for bill in vendors.bills]
    same((limits, {bill.key for bill in vendors.bills}), ([20, 50, 50], {"Bearer sk-of-the-operator"}))

    spec = {"speaks": "text", "command": ["cat"], "model": vendors.model("openai", instructions="Be brief.")}
    manifest = json.dumps({"kind": "Agent", "metadata": {"name": "b"}, "spec": spec | {"state": "stopped"}})
    assert "spec.model.instructions has no effect" in node.sh("aether apply -f - 2>&1", manifest)


@scenario
def the_shared_key_pays_for_no_answer_in_the_background(node):
    """The provider would not report its tokens."""
    vendors = Vendors()
    node.start(rate=FAST, agents={"spares": 0, "model": vendors.model("responses", secret="key")})
    node.sh("aether secret create key value=sk-of-the-operator")
    ada = User(node, "ada")
    ada.create("a")
    url, body = request(vendors, "responses", "responses-model")
    allowed, refused = spend(node, ada, "a", [url, body], [url, body | {"background": True}])
    same((allowed["status"], refused["status"], len(vendors.bills)), (200, 403, 1))
    assert "cannot be used with background" in refused["text"], refused


@scenario
def any_rule_with_a_key_is_counted(node):
    vendors = Vendors(lambda _, body: Plan("word " * 400, failure=body.get("failure")))
    node.start(rate=FAST, agents={"spares": 0, "allowedModels": ["cheap"]})
    ada = User(node, "ada", role="admin")
    ada.create("a", model=vendors.model("openai", name="cheap"))
    url, body = request(vendors, "openai")
    spellings = [url + "/", url.replace("completions", "%63ompletions"), url + "/x/..", url + ";v=1"]
    same({each["status"] for each in spend(node, ada, "a", *[[each, body] for each in spellings])}, {200})
    same(used(ada), total(vendors.bills))
    assert (
        "agents.allowedModels has cheap" in spend(node, ada, "a", [spellings[1], body | {"model": "dear"}])[0]["text"]
    )

    # An error costs nothing. An answer that breaks off before its count is estimated.
    before = used(ada)
    same(spend(node, ada, "a", [url, body | {"failure": 500}])[0]["status"], 500)
    same(used(ada), before)
    spend(node, ada, "a", [url, body | {"failure": "break", "stream": True}])
    estimated = ada.call("GET", "/v1/agents/a/usage")["estimatedTokens"]
    assert used(ada) - before == estimated and 400 < estimated < 700, estimated


@scenario
def memory_does_not_grow_with_an_answer(node):
    sizes = [4_000_000, 40_000_000]
    vendors = Vendors(lambda _, body: Plan("x" * body["size"]))
    node.start(rate=FAST, agents={"spares": 0})
    ada = User(node, "ada", role="admin")
    ada.create("a", model=vendors.model("openai"))
    peaks = []
    for size in sizes:
        for stream in [True, False]:
            url, body = request(vendors, "openai", size=size, stream=stream)
            command = f"AETHER_TOKEN={ada.token} aether agent exec a -i -- sh -c 'curl -s {url} --json @- | wc -c'"
            assert int(node.sh(command, json.dumps(body))) > size
        proxy = node.sh(f"pgrep -P {node.daemon.pid} -f egress")
        peaks.append(int(re.search(r"VmHWM:\s+(\d+)", read(f"/proc/{proxy}/status"))[1]) * 1024)
    same(used(ada), total(vendors.bills))
    print(f"note  the proxy's peak memory: {peaks} bytes after answers of {sizes} bytes")
    assert peaks[1] - peaks[0] < sizes[0], peaks


@scenario
def removing_a_user_ends_their_work(node):
    vendors = Vendors(lambda *_: Plan(calls=[("cmd_run", {"command": f"sleep 600 # {len(vendors.bills)}"})]))
    start_with_shared_key(node, vendors)
    node.sh("aether user add ada --team shop; aether user add bob --team shop")
    ada, bob = (User(node, name, node.sh("aether user token " + name)) for name in ["ada", "bob"])
    eve = User(node, "eve")
    for user, name in [(eve, "own"), (ada, "shared"), (bob, "other")]:
        user.create(name, tools={"timeout": "1h"})
        with user.chat(name) as socket:
            prompt(socket, "Work")
            events(socket, ["tool_start"])
    until(lambda: len(pids(node, program="sleep")) == 3)

    node.sh("aether user delete eve")
    until(lambda: node.get("agent own --owner eve")["status"]["phase"] == "Stopped")
    same(len(pids(node, program="sleep")), 2)

    # A team keeps its agents and their files, and loses the turns and processes of the member, also detached ones.
    bob.create("third")
    detach = "sh -c 'echo kept > file; setsid sleep 600 >/dev/null 2>&1 </dev/null &'"
    node.sh(f"AETHER_TOKEN={ada.token} aether agent exec third -- {detach}")
    until(lambda: len(pids(node, program="sleep")) == 3)
    bob.create("asleep")
    node.sh(f"AETHER_TOKEN={ada.token} aether agent exec asleep -- true")
    node.sh(f"AETHER_TOKEN={ada.token} aether agent hibernate asleep")
    node.sh("aether user team ada elsewhere; aether user delete ada")
    until(lambda: len(pids(node, program="sleep")) == 1)
    until(lambda: "restartedAt" in node.get("agent asleep --owner shop")["spec"])
    same(node.get("agent asleep --owner shop")["spec"]["state"], "hibernated")
    same(node.sh(f"AETHER_TOKEN={bob.token} aether agent exec third -- cat file"), "kept")
    until(lambda: bob.status("shared")["phase"] in ("Running", "Idle") and not bob.status("shared").get("busy"))
    same((bob.status("other")["busy"], len(vendors.bills)), (["turn"], 3))


if __name__ == "__main__":
    main()
