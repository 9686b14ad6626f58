"""Twenty users at work while every part is killed at random. AETHER_SEED repeats their choices."""

import collections
import json
import os
import random
import threading
from concurrent.futures import ThreadPoolExecutor

import requests
from chats import FAST, User, events, kill, nothing_is_left, pids, prompt
from node import main, same, scenario, until
from websockets.exceptions import WebSocketException

SEED = int(os.environ.get("AETHER_SEED", random.randrange(1 << 32)))
OPERATIONS = ["chat"] * 6 + [
    "hibernate",
    "wake",
    "stop",
    "restart",
    "fork",
    "delete",
    "pry",
]
ids = {}


def patiently(user, method, path, body=None):
    def attempt():
        try:
            return [user.send(method, path, body)]
        except requests.RequestException:
            return None

    [response] = until(attempt)
    assert response.status_code != 500, (path, response.headers)
    return response


def work(user, isolation, done):
    """Returns the acknowledged prompts, and the intended state, of each agent."""
    choices, agents, goals = random.Random(f"{SEED} {user.name}"), {}, {}

    def create(name, prompts, **spec):
        assert patiently(
            user,
            "PUT",
            "/v1/resources/agents/" + name,
            {"kind": "Agent", "metadata": {"name": name}, "spec": spec},
        ).ok
        until(
            lambda: (
                patiently(user, "GET", f"/v1/agents/{name}/state")
                .json()
                .get("isolation")
            )
        )
        agents[name], goals[name] = list(prompts), "wake"
        ids[patiently(user, "GET", "/v1/agents/" + name).json()["agent_id"]] = user

    create("first", [], isolation=isolation, memory="256Mi")
    for number in range(25):
        name, operation = choices.choice(sorted(agents)), choices.choice(OPERATIONS)
        if operation == "chat":
            text = f"say {user.name} {number}\nrun echo {user.name} >>file\ncount 10 10"
            if goals[name] == "stop":
                assert patiently(
                    user, "POST", f"/v1/agents/{name}/control", {"action": "start"}
                ).ok
            goals[name] = None
            try:
                with user.chat(name) as socket:
                    prompt(socket, text)
                    events(socket, ["turn_start"])
                    agents[name].append(text)
                    goals[name] = "wake"
            except (OSError, WebSocketException):
                pass
        elif operation == "delete" and len(agents) > 1:
            assert patiently(
                user, "DELETE", "/v1/resources/agents/" + name
            ).status_code in [202, 404]
            del agents[name]
        elif operation == "fork" and len(agents) < 3:
            create(f"fork-{number}", agents[name], **{"from": {"agent": name}})
        elif operation in ["pry", "fork", "delete"]:
            for id in [id for id, owner in list(ids.items()) if owner is not user][-3:]:
                assert patiently(
                    user, "GET", f"/v1/agents/{id}/record"
                ).status_code in [403, 404]
        else:
            assert patiently(
                user, "POST", f"/v1/agents/{name}/control", {"action": operation}
            ).ok
            goals[name] = operation
        done.release()
    return {name: (prompts, goals[name]) for name, prompts in agents.items()}


def check(node, user, name, prompts, goal):
    expected = {
        "hibernate": ["hibernating"],
        "stop": ["stopped"],
        None: ["hibernating", "running"],
    }.get(goal, ["running"])
    until(
        lambda: (
            (state := user.state(name)) in expected
            and bool(pids(node, user.status(name)["sandbox"])) == (state == "running")
        )
    )
    user.control(name, "wake")
    same(set(user.ask(name, f"run echo {user.name} >>file; cat file").split()), {user.name})
    record = [
        json.loads(line)
        for line in user.send("GET", f"/v1/agents/{name}/record").text.splitlines()
    ]
    taken = {
        entry["seq"]: entry["prompt"] for entry in record if entry["type"] == "prompt"
    }
    same([text for text in taken.values() if text in prompts], prompts)
    assert all(user.name in text for text in taken.values())
    same(
        [entry["turn"] for entry in record if entry["type"] == "turn_complete"],
        list(taken),
    )
    user.call("DELETE", f"/v1/agents/{name}?force=true", status=204)


@scenario
def nothing_is_lost_or_mixed_up(node):
    print(f"AETHER_SEED={SEED}", flush=True)
    node.start(rate=FAST, agents={"spares": 0})
    users, choices = (
        [User(node, f"user{number:02}") for number in range(20)],
        random.Random(SEED),
    )
    for user in users[:2]:
        user.create("first", isolation="machine", memory="256Mi")
    done, kills = threading.Semaphore(0), collections.Counter()
    with ThreadPoolExecutor(20) as pool:
        runs = [
            pool.submit(work, user, "machine" if user in users[:2] else "cell", done)
            for user in users
        ]
        while not all(run.done() for run in runs):
            if not done.acquire(timeout=1) or choices.random() > 0.12:
                continue
            part = choices.choice(
                [
                    "aetherd",
                    "aether-init",
                    "aether-init",
                    "aether-agent",
                    "aether-agent",
                    "qemu",
                ]
            )
            if part == "aetherd":
                node.kill()
                node.start()
            elif victims := pids(node, program=part):
                kill([choices.choice(victims)])
            else:
                continue
            kills[part] += 1
    agents = [
        (user, name, *rest)
        for user, run in zip(users, runs)
        for name, rest in run.result().items()
    ]
    print(
        f"killed {dict(kills)}; {sum(len(agent[2]) for agent in agents)} acknowledged prompts in {len(agents)} agents"
    )
    for agent in agents:
        check(node, *agent)
    until(lambda: not node.get("agents -A")["items"])
    nothing_is_left(node)


main()
