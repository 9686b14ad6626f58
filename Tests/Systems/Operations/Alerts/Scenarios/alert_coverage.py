"""What an administrator's alert sees on one daemon: other owners' workloads, and tokens and certificates that expire."""

import json

from chats import FAST, User
from node import free_port, main, same, scenario, until
from webhook import Hook

NEW_CERTIFICATE = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3"


def webhook(hook):
    return {"url": f"http://127.0.0.1:{hook.port}", "private": True}


def fail(node, owner, name):
    spec = {"command": ["false"], "restart": {"policy": "never"}}
    cell = {"kind": "Cell", "metadata": {"name": "shop"}}
    process = {"kind": "Process", "metadata": {"name": f"shop/{name}"}, "spec": spec}
    node.sh(f"aether apply --owner {owner} -f -", json.dumps([cell, process]))
    node.sh(f"aether wait --owner {owner} process shop/{name} --for phase=Failed")


def firing(hook):
    """The labels of what the last notice lists as firing."""
    alerts = hook.seen[-1]["alerts"] if hook.seen else []
    return [alert["labels"] for alert in alerts if alert["status"] == "firing"]


def names(hook):
    return {(labels.get("resourceOwner"), labels["name"], labels["alertname"]) for labels in firing(hook)}


@scenario
def other_owners_while_the_owner_is_an_administrator(node):
    node.start(rate=FAST, agents={"spares": 0})
    User(node, "ada", role="admin")
    everyone = Hook(None)
    own = Hook(None)
    for name, hook, watch in [("everyone", everyone, {"owners": ["*"]}), ("own", own, {})]:
        spec = {"groupWait": 0, "when": {"failed": True}, "watch": watch, "webhook": webhook(hook)}
        node.sh(
            "aether apply --owner ada --wait -f -",
            json.dumps({"kind": "Alert", "metadata": {"name": name}, "spec": spec}),
        )
    fail(node, "bob", "web")
    fail(node, "ada", "web")
    until(lambda: names(everyone) == {("bob", "shop/web", "Failed"), (None, "shop/web", "Failed")})
    assert "process shop/web of bob failed" in everyone.seen[-1]["text"]
    until(lambda: own.seen)
    same([len(notice["alerts"]) for notice in own.seen], [1])

    until(lambda: all(problem["told"] for problem in node.get("--owner ada alert everyone")["status"]["problems"]))
    told = len(everyone.seen)
    node.sh("aether user role ada viewer")
    fail(node, "bob", "database")
    until(lambda: names(everyone) == {(None, "everyone", "Forbidden"), (None, "shop/web", "Failed")})
    status = node.get("--owner ada alert everyone")["status"]
    same(status["phase"], "Degraded")
    assert "bob" not in json.dumps([status, everyone.seen[told:]])

    node.sh("aether user role ada admin")
    until(lambda: {("bob", "shop/web", "Failed"), ("bob", "shop/database", "Failed")} < names(everyone))
    assert (None, "everyone", "Forbidden") not in names(everyone)


@scenario
def tokens_and_certificates(node):
    node.sh(f"{NEW_CERTIFICATE} -keyout other.key -out other.pem -subj /CN=other")
    node.sh(f"{NEW_CERTIFICATE} -keyout key.pem -out site.pem -subj /CN=site -addext subjectAltName=DNS:given.example")
    routes = {"http": [f"127.0.0.1:{free_port()}"], "https": [f"127.0.0.1:{free_port()}"]}
    node.start(rate=FAST, agents={"spares": 0}, routes=routes, authorities=[{"file": node.folder + "/other.pem"}])
    node.sh(
        "aether user add ada; aether user token ada --for 2d; aether user add bob; aether user token bob --for 365d"
    )
    node.sh("aether pki issue ci --ttl 2d")
    files = {"certificate": node.folder + "/site.pem", "key": node.folder + "/key.pem"}
    for name, tls in [("given", {"files": files}), ("renewed", {"issuer": "node"})]:
        node.apply("Route", name, wait=None, host=f"{name}.example", tls=tls, paths=[{"pod": "web", "port": 80}])
        until(lambda name=name: node.get(f"route {name}").get("status", {}).get("certificate", {}).get("notAfter"))

    def expiring(hook):
        return {(labels["kind"], labels["name"].split("/")[0]) for labels in firing(hook)}

    # The daemon's certificates and the second route's also end within this time, but their renewal is not due yet.
    spec = {"groupWait": 0, "when": {"expiring": "100d"}}
    administrator = Hook(None)
    user = Hook(None)
    node.apply("Alert", "all", wait="Firing", webhook=webhook(administrator), **spec)
    alert = {"kind": "Alert", "metadata": {"name": "mine"}, "spec": spec | {"webhook": webhook(user)}}
    node.sh("aether apply --owner ada -f -", json.dumps(alert))
    lasting = {("Certificate", "authorities"), ("Route", "given")}
    same(until(lambda: expiring(administrator)), lasting | {("Token", "ada"), ("Certificate", "ci")})
    same(until(lambda: expiring(user)), {("Token", "ada")})

    node.sh("aether user token ada --for 365d; aether pki revoke ci")
    until(lambda: expiring(administrator) == lasting)


if __name__ == "__main__":
    main()
