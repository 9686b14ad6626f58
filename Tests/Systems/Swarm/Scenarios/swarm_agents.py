"""Agents in swarms, with the scripted model: the example, their keys and roles, and tool calls that wait for a vote."""

import json
import re
import subprocess

from answers import described
from chats import User
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
from node import PATIENCE, PROJECT, main, same, scenario, until
from town import check_run
from voting import approve, found, held, propose, show, status

SMALL = {"isolation": "cell", "memory": "128Mi", "cpu": 1}


def agents(node):
    report = described(json.loads(node.sh("aether swarm agents s -o json")), "swarms", "SwarmAgents")
    return {agent["name"]: agent for agent in report["items"]}


def names(node):
    return sorted(agent["metadata"]["name"] for agent in node.get("agents")["items"])


@scenario
def the_example(node):
    check_run(node)


@scenario
def agents_are_the_swarms_own(node):
    node.start(agents={"spares": 0})
    user = User(node, "ci")
    node.environment["AETHER_TOKEN"] = user.token
    private = SMALL | {"egress": [{"host": "127.0.0.1:1", "private": True}]}
    for entry, message in [
        ({"template": private}, "spec.agents[0].template.egress[0].private"),
        ({"template": {"memory": "1Ki"}}, "spec.agents[0].template.memory"),
        ({"scale": {"max": 3}}, "only with roles: [executor]"),
        ({"name": "ada"}, "is used twice"),
        ({"member": "nobody"}, "one of the members"),
    ]:
        spec = {"voters": [{"name": "ada"}], "agents": [{"name": "x", "roles": ["voter"]} | entry]}
        node.refuses("aether swarm create -f -", message, json.dumps({"kind": "Swarm", "metadata": {"name": "s"}, "spec": spec}))

    orders = ['call swarm__report {"succeeded": true}', 'call swarm__send {"to": "mute", "text": "héllo\\nrun id"}', "say APPROVE: fine"]
    judge = {"name": "judge", "roles": ["voter"], "stake": 500, "template": SMALL, "instructions": "\n".join(orders)}
    mute = {"name": "mute", "member": "m2", "roles": ["executor"], "template": SMALL}
    found(node, agents=[judge, mute], voting={"threshold": "3/4", "tally": "pbft"}, execution={"attempts": 1})
    until(lambda: [agent["state"] for agent in agents(node).values()] == ["idle", "idle"])
    for command in ["chat s-judge -m 'say APPROVE'", "delete s-judge"]:
        node.sh(f"aether swarm withdraw s {held(node, 'aether agent ' + command)}")

    # Its ballot and its message are signed by a key that is in no sandbox.
    tasks = [{"name": "a", "prompt": "say DONE: 42"}, {"name": "b", "prompt": "say I am not sure"}]
    number = propose(node, tasks=tasks)
    [ballot] = until(lambda: show(node, number)["votes"])
    message = json.loads(node.sh("aether swarm messages s -o json"))["items"][-1]
    key = Ed25519PublicKey.from_public_bytes(bytes.fromhex(agents(node)["judge"]["key"]))
    key.verify(bytes.fromhex(ballot["signature"]), b"aether ballot\n" + ballot["text"].encode())
    key.verify(bytes.fromhex(described(message, "swarms", "SwarmMessage")["signature"]), b"aether message\n" + message["signed"].encode())
    same((json.loads(ballot["text"])["reason"], message["text"]), ("fine", "héllo\nrun id"))
    approve(node, number, ends="failed: task b: mute has not said how it went")
    same([(task["state"], task["agents"]) for task in show(node, number)["tasks"]], [("done", ["mute"]), ("failed", ["mute"])])
    same(show(node, number)["tasks"][0]["message"], "42")
    until(lambda: not json.loads(node.sh("aether swarm messages s -o json"))["items"][-1]["unread"])

    # An agent that only names the swarm gets none of its tools.
    node.apply("Agent", "s-fake", wait=None, **SMALL, tools={"swarm": "s"})
    assert "is not one that swarm s has made" in user.ask("s-fake", 'call swarm__vote {"choice": "approve", "initiative": 1}')

    node.refuses("aether swarm propose s -f -", "only administrators", json.dumps({"title": "t", "agents": [mute | {"template": private}]}))
    node.refuses("aether swarm propose s -f -", "is that of an agent", json.dumps({"title": "t", "voters": [{"name": "judge", "stake": 0}]}))
    pool = {"name": "pool", "roles": ["executor"], "scale": {"min": 2, "max": 2}, "template": SMALL}
    approve(node, propose(node, agents=[{"name": "mute"}, pool]))
    until(lambda: names(node) == ["s-fake", "s-judge", "s-pool-1", "s-pool-2"])
    node.kill()
    node.start()
    approve(node, propose(node, tasks=tasks[:1], agents=[pool | {"scale": {"max": 1, "idle": "1s"}}]))
    until(lambda: [node.get(f"agent s-pool-{n}")["spec"].get("state") for n in [1, 2]] == ["hibernated"] * 2)
    # What an Agent cannot change, a new one gets.
    uid = node.get("agent s-pool-1")["metadata"]["uid"]
    approve(node, propose(node, agents=[pool | {"template": SMALL | {"disk": "1Gi"}}]))
    until(lambda: any(a["metadata"]["name"] == "s-pool-1" and a["metadata"]["uid"] != uid for a in node.get("agents")["items"]))
    same([voter["stake"] for voter in status(node)["voters"] if voter.get("agent")], [500])
    node.sh("aether delete swarm s")
    until(lambda: names(node) == ["s-fake"])


@scenario
def agents_stop_at_their_budget_of_turns(node):
    node.start(agents={"spares": 0})
    orders = 'call swarm__send {"to": "all", "text": "again"}'
    pair = [{"name": name, "roles": ["scout"], "every": "1s", "turnsPerHour": 3, "template": SMALL, "instructions": orders} for name in "ab"]
    found(node, agents=pair)
    until(lambda: ["3 prompts in an hour" in agent.get("problem", "") for agent in agents(node).values()] == [True, True])
    record = node.sh("aether swarm messages s -o json")
    assert 1 <= len(json.loads(record)["items"]) <= 6, record


@scenario
def a_raised_minimum_wakes_an_agent(node):
    def pool(minimum):
        return [{"name": "w", "roles": ["executor"], "template": SMALL, "scale": {"min": minimum, "max": 1, "idle": "1s"}}]

    def phases():
        return [agent.get("status", {}).get("phase") for agent in node.get("agents")["items"]]

    node.start(agents={"spares": 0})
    found(node, agents=pool(1))
    until(lambda: phases() == ["Running"] and agents(node)["w-1"]["state"] == "idle")
    approve(node, propose(node, agents=pool(0)))
    until(lambda: phases() == ["Hibernating"])
    approve(node, propose(node, agents=pool(1)))
    until(lambda: phases() == ["Running"])


@scenario
def a_tool_call_waits_for_a_vote(node):
    node.start(agents={"spares": 0})
    found(node)
    node.sh(f"aether apply --wait -f {PROJECT}/Examples/automata/thermostat.yaml")
    tools = {"automata": ["thermostat"], "approval": {"swarm": "s", "tools": ["fs.write", "automaton.*"]}}
    agent = {"kind": "Agent", "metadata": {"name": "a"}, "spec": SMALL | {"tools": {"approval": {"swarm": "s", "tools": ["cmd_run"]}}}}
    node.refuses("aether apply -f -", "matches no tool", json.dumps(agent))
    agent["spec"]["tools"] = tools
    node.refuses("aether apply -f -", "guards fs.write, but cmd.run can do the same", json.dumps(agent))
    node.apply("Agent", "a", wait=None, **SMALL, tools=tools | {"enabled": ["fs.read", "fs.write"]})

    def ask(order):
        count = status(node)["totals"].get("proposed", 0)
        chat = node.spawn(f"aether agent chat a -m '{order}'", stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        until(lambda: status(node)["totals"].get("proposed", 0) > count)
        return chat, count + 1

    chat, number = ask("write note one")
    same(json.loads(show(node, number)["proposal"])["data"]["arguments"], {"path": "note", "content": "one\n"})
    assert any(f"waits for a vote: aether swarm show s {number}" in line for line in chat.stdout)
    assert chat.poll() is None
    approve(node, number)
    same(chat.wait(PATIENCE), 0)

    # An approval is for one call.
    for order in ["write note one", "write note two"]:
        chat, number = ask(order)
        node.sh(f"for name in ada bob; do aether swarm vote s {number} reject --as $name --reason enough; done")
        assert re.search(r"has not approved this call: .* rejected; enough", chat.communicate(timeout=PATIENCE)[0])
    assert "one" in node.sh("aether agent chat a -m 'read note'")

    chat, number = ask('call automaton.call {"name": "thermostat"}')
    approve(node, number)
    assert "inputs" in chat.communicate(timeout=PATIENCE)[0]
    direct = "curl -s --noproxy '*' ${HTTP_PROXY}/v1/automata/thermostat/state"
    assert "has not approved this call" in node.sh("aether agent exec a -- sh -c \"$(cat)\"", direct)

    node.refuses("aether delete swarm s", "agent a relies on it")
    chat, number = ask("write note three")
    node.sh("aether agent stop a")
    assert "withdrawn" in node.sh(f"aether swarm wait s {number} --timeout 60s", status=1)


main()
