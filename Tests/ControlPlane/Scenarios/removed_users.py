"""Removing a user grants nothing, and what goes on with their permissions is listed and can be stopped."""

import json
import time

import jwt
from chats import User
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from holders import document
from node import PROJECT, free_port, main, same, scenario, until, write


def workloads(node, user):
    items = json.loads(node.sh(f"aether user workloads {user} -o json"))["items"]
    return {f"{item['kind'].lower()}/{item['name']}": item for item in items}


def phase(node, what):
    return node.get(f"{what} --owner ada")["status"].get("phase")


@scenario
def the_token_of_another_issuer_is_refused(node):
    key = Ed25519PrivateKey.generate()
    public_key = jwt.algorithms.OKPAlgorithm.to_jwk(key.public_key(), as_dict=True)
    node.start(
        tokens={
            "issuer": "https://login.test",
            "keySet": write(node.folder + "/keys.json", json.dumps({"keys": [public_key]})),
        }
    )
    claims = {"iss": "https://login.test", "aud": "aether", "sub": "eve", "exp": int(time.time()) + 900}
    eve = User(node, "eve", token=jwt.encode(claims, key, algorithm="EdDSA"))

    def statuses():
        config = document("Config", "a", data={})
        return [eve.send("GET", "/v1/configs").status_code, eve.send("PUT", "/v1/configs/a", config).status_code]

    node.sh("aether user add eve --role viewer")
    same(statuses(), [200, 403])
    node.sh("aether user delete eve")
    same(statuses(), [403, 403])
    node.kill()
    node.start()
    assert "user eve was removed" in eve.call("GET", "/v1/configs", status=403)["error"]["message"]
    assert "eve" in node.result("aether user list").stderr
    node.refuses("aether pki issue eve --to eve", "aether user add eve")
    node.refuses("aether user delete eve", "does not exist")
    node.refuses("aether user delete nobody --stop", "does not exist")
    node.sh("aether user add eve")
    same(statuses(), [200, 201])
    eve.call("GET", "/v1/users/eve/workloads", status=403)


@scenario
def workloads_are_listed_and_stopped_without_loss(node):
    node.start(routes={"http": f"127.0.0.1:{free_port()}"})
    ada = User(node, "ada", role="admin")
    node.environment["AETHER_TOKEN"] = ada.token
    sleep = ["sleep", "999"]
    documents = [
        document("Agent", "scout", isolation="cell"),
        document("Alert", "all", webhook={"url": "https://chat.test/hook"}, watch={"names": ["none"]}),
        document("Backup", "nightly", repository=node.folder + "/repository", secret="restic", schedule="0 3 1 1 *"),
        document("Cell", "host", namespaces={"user": False}),
        document("Job", "host/nightly", command=["true"], schedule="0 3 1 1 *"),
        document("Cell", "plain"),
        document("Job", "plain/nightly", command=["true"], schedule="0 3 1 1 *"),
        document("Config", "settings", data={}),
        document("Device", "pump"),
        document("Pod", "shop", containers=[{"name": "web", "command": sleep}]),
        document("Route", "site", host="site.test", paths=[{"pod": "shop", "port": 80}]),
        document("Wire", "probe", to={"automaton": "thermostat/temp"}, **{"from": {"webhook": {}}}),
    ]
    node.sh(f"aether apply -f - -f {PROJECT}/Examples/automata/thermostat.yaml", json.dumps(documents))
    node.sh("aether run -d --rm --name once -v data:/srv -- sh -c 'echo rows >/srv/note; exec sleep 999'")
    until(lambda: node.succeeds("aether exec once -- test -s /srv/note"))
    node.sh("aether job run host/nightly")
    del node.environment["AETHER_TOKEN"]

    result = node.result("aether user delete ada")
    assert "job/host/nightly" in result.stdout and "aether user delete ada --stop" in result.stderr, result
    listed = workloads(node, "ada")
    expected = {f"{each['kind'].lower()}/{each['metadata']['name']}" for each in documents} - {"config/settings"}
    same(listed.keys(), expected | {"automaton/thermostat", "cell/once"})
    same(
        [name for name, item in listed.items() if item["forbiddenFields"]],
        ["cell/host", "route/site", "backup/nightly"],
    )
    node.sh("aether --owner ada job run plain/nightly")
    node.refuses("aether --owner ada job run host/nightly", "is from before ada was removed")
    node.kill()
    node.start()
    until(lambda: node.succeeds("grep 'workloads of a removed user' log"))

    node.sh("aether user delete ada --stop")
    for what in [
        "agent scout",
        "alert all",
        "backup nightly",
        "automaton thermostat",
        "cell host",
        "cell once",
        "pod shop",
        "route site",
        "wire probe",
    ]:
        until(lambda what=what: phase(node, what) == "Stopped")
    until(lambda: phase(node, "job plain/nightly") == "Suspended")
    same({name: item["stopped"] for name, item in workloads(node, "ada").items()}, dict.fromkeys(listed, True))

    node.environment["AETHER_TOKEN"] = User(node, "ada").token
    node.sh("aether start once")
    until(lambda: node.result("aether exec once -- cat /srv/note").stdout == "rows\n")
    node.refuses("aether job run host/nightly", "is from before ada lost a role")


@scenario
def permissions_that_a_user_or_a_team_has_lost(node):
    node.start()
    node.sh("aether user add ada --role admin; aether user add bob --role admin --team shop")
    for owner in ["ada", "shop"]:
        cells = [document("Cell", "host", namespaces={"user": False}), document("Cell", "plain")]
        node.sh(f"aether apply --owner {owner} -f -", json.dumps(cells))
    assert "cell/host goes on" in node.result("aether user role ada none").stderr
    same(workloads(node, "bob"), {})
    assert "belongs to team shop" in node.sh("aether user delete bob --stop")
    same([(name, item["stopped"]) for name, item in workloads(node, "bob").items()], [("cell/host", False)])


main()
