"""A team is set up while the daemon runs."""

import json
import os

from node import main, read, same, scenario, until, write
from voting import cell


@scenario
def a_team_with_roles_rules_and_quotas(node):
    # The list of a daemon that knew no teams.
    os.makedirs(node.root + "/issuer", 0o700)
    users = {"format": 1, "users": [{"name": "ada", "roles": [], "createdAt": 1, "tokens": []}]}
    os.chmod(write(node.root + "/issuer/users.json", json.dumps(users)), 0o600)
    node.start(agents={"spares": 0})
    tokens = {"ada": node.sh("aether user token ada")}
    for name, options in [("bob", "--team shop"), ("vic", "--team shop --role viewer")]:
        tokens[name] = node.sh(f"aether user add {name} {options} >&2; aether user token {name}")

    def run(name, command, documents="", status=0):
        line = f"AETHER_TOKEN={tokens[name]} aether {command} 2>&1"
        return node.sh(line, documents and json.dumps(documents), status)

    def secret(name):
        return {"kind": "Secret", "metadata": {"name": name}, "spec": {"data": {"a": "b"}}}

    web = cell("web", "echo up; exec sleep 999")
    run("ada", "apply -f -", secret("mine"))
    run("bob", "apply --wait --set web -f -", web + [secret("db")])
    run("ada", "get cell web --owner shop", status=6)
    node.sh("aether user team ada shop")
    same(run("ada", "exec web -- echo inside"), "inside")
    same(
        (run("ada", "get secrets -o name"), run("ada", "get secrets -o name --owner ada")), ("secret db", "secret mine")
    )
    run("bob", "get secrets --owner ada", status=6)

    same(run("vic", "user show").split(), ["user:", "vic", "team:", "shop", "roles:", "viewer"])
    assert "web/main" in run("vic", "get all")
    until(lambda: run("vic", "logs web/main") == "up")
    for command in ["apply -f -", "diff -f -", "apply --owner vic -f -", "delete cell web", "exec web -- true"]:
        assert "the role viewer: get, logs" in run("vic", command, web, 6), command
    for command in ["user team vic none", "user allow vic --reset", "user quota shop memory=1Ti"]:
        run("vic", command, status=6)
        run("bob", command, status=6)

    node.refuses("aether user allow bob --kinds cels", "cells, processes")
    node.sh(
        "aether user allow bob --actions get; aether user allow bob --actions apply --kinds processes --names 'web/*'"
    )
    run("bob", "apply -f -", web[1])
    assert "apply of Process named web/*" in run("bob", "apply -f -", secret("new"), 6)
    # Nothing is written if a part of the pruning is not allowed.
    changed = cell("web", "sleep 1")[1]
    assert "may not delete Secret" in run("bob", "apply --set web --prune -f -", changed, 6)
    same(node.get("process web/main --owner shop")["metadata"]["generation"], 1)

    node.refuses("aether user quota shop memroy=1Gi", "accepted: agents")
    assert "no user or team shpo" in node.result("aether user quota shpo memory=1Gi").stderr
    same(node.result("aether user quota shop").stderr, "")
    node.sh("aether user quota shop resources=3 requestBytes=1")
    request = f"AETHER_TOKEN={tokens['ada']} aether secret create large a=b"
    node.refuses(request, "set with: aether user quota shop requestBytes=AMOUNT")
    node.sh("aether user quota shop requestBytes=default")
    account = node.sh("id -un")
    node.refuses(f"aether user team bob {account}", "need the role admin or viewer")
    node.sh(f"aether user team vic {account}")
    node.refuses("aether user role vic none", "need the role admin or viewer")

    entries = until(lambda: [line for line in read(node.root + "/audit/audit.jsonl").split("\n") if "/exec" in line])
    same({key: json.loads(entries[0])[key] for key in ["user", "owner"]}, {"user": "ada", "owner": "shop"})

    node.kill()
    node.start()
    assert "aether user quota shop resources=" in run("ada", "apply -f -", secret("new"), 6)
    run("bob", "delete secret db", status=6)
    node.sh("aether user allow bob --reset; aether user team ada none")
    run("bob", "delete secret db")
    run("ada", "get cell web", status=4)


if __name__ == "__main__":
    main()
