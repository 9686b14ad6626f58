"""What somebody with a stolen token can do to resources that need approval: propose."""

import json

from chats import User
from node import PROJECT, main, read, same, scenario, until, write
from voting import PEOPLE, approve, cell, found, held, show


def command_of(node, name):
    return node.get(f"process {name}/main")["spec"]["command"][2]


@scenario
def a_token_alone_changes_nothing(node):
    node.start(agents={"spares": 0})
    user = User(node, "ci")
    node.environment["AETHER_TOKEN"] = user.token
    apply, first = "aether apply -f -", cell("shop", "sleep 991", "swarm/s")
    node.refuses(apply, "swarm/s must approve this, and does not exist", json.dumps(first))
    node.refuses(apply, "accepted: swarm/NAME", json.dumps(cell("shop", "true", "s")))
    found(node)
    found(node, "own", voters=[{"name": "thief"}])

    number = held(node, apply, first)
    same((held(node, apply, first), node.get("cells")["items"]), (number, []))
    approve(node, number)
    same((node.get("cell shop")["metadata"]["approval"], command_of(node, "shop")), ("swarm/s", "sleep 991"))
    assert "unchanged" in node.sh(apply, json.dumps(first))
    node.sh("aether get cell shop -o yaml | aether apply -f -; aether logs shop/main")
    node.sh(apply, json.dumps(cell("free", "sleep 991")))

    sibling = first[1] | {"metadata": {"name": "shop/shell"}}
    attempts = [
        held(node, apply, cell("shop", "sleep 666", "swarm/s")),
        held(node, apply, cell("shop", "sleep 991")),
        held(node, apply, cell("shop", "sleep 991", "swarm/own")),
        held(node, apply, sibling),
        held(node, apply, {"kind": "Cell", "metadata": {"name": "shop/inner"}}),
        held(node, "aether delete process shop/main"),
        held(node, "aether delete cell shop"),
        held(node, "aether exec shop -- true"),
    ]
    same(len(set(attempts)), len(attempts))
    for method, path, body in [
        ("PUT", "/v1/processes/shop%2Fshell", sibling),
        ("POST", "/v1/resources/processes", sibling),
        ("DELETE", "/v1/resources/cells/shop", None),
    ]:
        same(user.call(method, path, body, 423)["error"]["code"], "APPROVAL_PENDING")
    node.refuses("aether delete swarm s", "cell shop relies on it")
    node.refuses(apply, "spec.voters differs", json.dumps(node.get("swarm own") | {"metadata": {"name": "s"}}))
    # Another swarm's quorum counts for nothing.
    task = {"name": "t", "delete": [{"kind": "Cell", "name": "shop"}]}
    node.sh("aether swarm propose own -f -", json.dumps({"title": "t", "tasks": [task]}))
    node.sh("aether swarm vote own 1 approve")
    until(lambda: "waits for a quorum" in show(node, 1, "own")["tasks"][0]["message"])
    node.sh("aether delete swarm own")
    same(command_of(node, "shop"), "sleep 991")

    for name in ["ada", "bob"]:
        node.sh(f"aether swarm vote s {attempts[0]} reject --as {name}")
    node.refuses(apply, "has just rejected this", json.dumps(cell("shop", "sleep 666", "swarm/s")))
    approve(node, attempts[-1])
    same(node.sh("aether exec shop -- echo inside"), "inside")
    node.kill()
    node.start()
    approve(node, held(node, apply, cell("shop", "sleep 992", "swarm/s")))
    same(command_of(node, "shop"), "sleep 992")

    # A guarded process guards its cell.
    approve(node, held(node, apply, cell("free", "")[1] | {"metadata": {"name": "free/main", "approval": "swarm/s"}}))
    held(node, "aether delete cell free")
    held(node, "aether exec free -- true")

    secret = {
        "kind": "Secret",
        "metadata": {"name": "db", "approval": "swarm/s"},
        "spec": {"data": {"password": "hunter2"}},
    }
    number = held(node, apply, secret)
    assert "hunter2" not in json.dumps(show(node, number))
    approve(node, number)

    agent = {"kind": "Agent", "metadata": {"name": "a", "approval": "swarm/s"}, "spec": {"isolation": "cell"}}
    approve(node, held(node, apply, agent))
    for command in ["chat a -m 'run id'", "stop a", "fork a", "delete a"]:
        held(node, "aether agent " + command)
    # Its checkpoint needs access, then the fork is a change; it is guarded like its source.
    for _ in range(2):
        approve(node, held(node, "aether agent fork a twin"))
    held(node, "aether agent chat twin -m 'run id'")
    assert user.send("DELETE", "/v1/agents/a?force=true").status_code >= 400
    assert "deletedAt" not in node.get("agent a")["metadata"]

    # Approved late, it would undo the newer change.
    assert "superseded: process shop/main has changed since" in node.sh(f"aether swarm wait s {attempts[1]}", status=1)
    approve(node, held(node, apply, cell("shop", "sleep 992")))
    node.sh("aether delete cell shop")


@scenario
def apps_cannot_stop_what_is_guarded(node):
    node.start(apps={"allowUnsigned": True})
    found(node)
    for name, body in [("prod", "for (;;) delay(100000);"), ("tool", 'return -app_stop("prod");')]:
        node.sh(f"aether app new {name}")
        write(f"{node.folder}/{name}/main.c", f'#include "aether_app.h"\nint32_t main(void) {{ {body} }}')
        manifest = json.loads(read(f"{node.folder}/{name}/app.json")) | {"capabilities": ["app.control"]}
        write(f"{node.folder}/{name}/app.json", json.dumps(manifest))
        node.sh(f"aether app build {name}")
    spec = {"capabilities": ["app.control"], "autostart": True, "restart": {"policy": "never"}}
    prod = {"kind": "App", "metadata": {"name": "prod", "approval": "swarm/s"}}
    source = {"file": node.folder + "/prod/build/prod.wasm"}
    approve(node, held(node, "aether apply -f -", prod | {"spec": spec | {"source": source}}))
    node.sh("aether wait app prod --for phase=Running")
    node.apply("App", "tool", wait="Failed", source={"file": node.folder + "/tool/build/tool.wasm"}, **spec)
    same((node.get("app prod")["status"]["phase"], show(node, 2)["proposer"]), ("Running", "apps:root"))
    approve(node, 2)
    node.sh("aether app start tool; aether wait app prod --for phase=Stopped")


@scenario
def the_policy_requires_approval(node):
    rule = {"approval": "swarm/s", "kinds": ["automata", "cells"], "names": ["prod-*", "thermostat"], "owners": ["ci"]}
    node.start(policy={"approvals": [rule]})
    prefix = f"AETHER_TOKEN={User(node, 'ci').token} "
    apply = prefix + "aether apply -f -"
    node.sh(apply, json.dumps(cell("test-1", "sleep 991")))
    node.sh("aether apply -f -", json.dumps(cell("prod-1", "sleep 991")))
    node.refuses(apply, "does not exist", json.dumps(cell("prod-1", "sleep 991")))
    swarm = {"kind": "Swarm", "metadata": {"name": "s"}, "spec": {"voters": PEOPLE, "voting": {"threshold": "2/3"}}}
    node.refuses(prefix + "aether swarm create -f -", "only an administrator", json.dumps(swarm))
    node.sh("aether --owner ci swarm create -f -", json.dumps(swarm))
    node.refuses(prefix + "aether delete swarm s", "policy.approvals[0] relies on it")

    approve(node, held(node, f"{prefix}aether apply -f {PROJECT}/Examples/automata/thermostat.yaml"), prefix=prefix)
    held(node, prefix + "aether automaton control thermostat pause")
    held(node, prefix + "aether delete automaton thermostat")

    # What an administrator proposes is carried out with an administrator's rights.
    open_cell = {"kind": "Cell", "metadata": {"name": "prod-2"}, "spec": {"namespaces": {"network": False}}}
    node.refuses(apply, "only administrators", json.dumps(open_cell))
    approve(node, held(node, "aether --owner ci apply -f -", open_cell), prefix=prefix)

    node.kill()
    node.start(policy={"approvals": [rule]}, swarms={"approvals": False})
    node.sh(prefix + "aether delete cell prod-2")


main()
