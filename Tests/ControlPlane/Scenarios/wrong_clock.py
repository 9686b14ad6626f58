"""A wrong wall clock destroys nothing, and logins work as soon as it is corrected."""

import json
from datetime import datetime

from chats import User
from holders import trash
from node import free_port, main, same, scenario, until
from wall_clock import DAY, WallClock


def restart(node, clock, passing=0):
    node.daemon.terminate()
    node.daemon.wait()
    clock.let_pass(passing)
    node.start(clock.prefix)


def delete_volume(node, name):
    """Every deletion also causes a sweep of the trash."""
    node.sh(
        f"aether volume create {name}; aether run --rm -v {name}:/srv -- touch /srv/note; aether delete volume {name}"
    )
    until(lambda: f"volume/{name}" in trash(node))


def login(node, token):
    server = f"https://127.0.0.1:{node.port}"
    return node.result(
        f"env -u AETHER_SERVER AETHER_CONFIG=ada.yaml aether login --server {server} --token - --timeout 1s", token
    )


@scenario
def the_trash_counts_only_time_that_has_passed(node):
    clock = WallClock(node)
    node.start(clock.prefix)
    delete_volume(node, "before")
    clock.shift(400 * DAY)
    delete_volume(node, "ahead")
    restart(node, clock)
    clock.shift(-400 * DAY)
    delete_volume(node, "behind")
    clock.shift(0)
    restart(node, clock, passing=4 * DAY)
    delete_volume(node, "later")
    items = json.loads(node.sh("aether trash list -o json"))["items"]
    same([item["name"] for item in items], ["before", "ahead", "behind", "later"])
    deleted_at = datetime.fromisoformat(items[-1]["deletedAt"])
    days_left = [
        round((datetime.fromisoformat(item["expiresAt"]) - deleted_at).total_seconds() / DAY) for item in items
    ]
    same(days_left, [3, 3, 3, 7])

    restart(node, clock, passing=4 * DAY)
    until(lambda: trash(node) == ["volume/later"])
    node.sh("aether trash restore volume/later")


@scenario
def logins_follow_the_clock(node):
    clock = WallClock(node)
    clock.shift(400 * DAY)
    node.start(clock.prefix)
    token = node.sh("aether user add ada >&2; aether user token ada")
    for days, problem in [(400, "is not valid yet"), (-400, "has expired")]:
        clock.shift(days * DAY)
        until(lambda problem=problem: f"{problem} by this host's clock" in login(node, token).stderr)
        clock.shift(0)
        until(lambda: login(node, token).returncode == 0)


@scenario
def tokens_and_sandboxes_outlast_a_clock_that_was_ahead(node):
    clock = WallClock(node)
    node.start(clock.prefix, agents={"e2b": {"isolation": "cell"}, "spares": 0}, policy={"root": "overlay"})
    ada = User(node, "ada")
    sandbox = ada.call("POST", "/e2b/sandboxes", {"templateID": "base", "timeout": 3000}, 201)["sandboxID"]
    node.sh("aether device token")
    enrolment_tokens = node.sh("aether device token --list -o json")
    clock.shift(400 * DAY)
    restart(node, clock)
    node.sh(f"aether user token ada; aether --owner ada agent exec {sandbox} -- true")
    clock.shift(0)
    until(lambda: login(node, ada.token).returncode == 0)
    same(ada.call("GET", f"/e2b/sandboxes/{sandbox}")["state"], "running")
    same(node.sh("aether device token --list -o json"), enrolment_tokens)

    restart(node, clock, passing=3000)
    until(lambda: not node.succeeds(f"aether --owner ada get agent {sandbox}"))


@scenario
def the_ca_of_routes_keeps_its_key(node):
    clock = WallClock(node)
    port = free_port()
    node.start(clock.prefix, routes={"http": f"127.0.0.1:{free_port()}", "https": f"127.0.0.1:{port}"})
    node.apply(
        "Route", "site", wait=None, host="site.test", tls={"issuer": "node"}, paths=[{"cell": "web", "port": 80}]
    )
    until(lambda: node.succeeds("openssl x509 -in state/routes/authority.pem -out trusted.pem"))
    clock.shift(20 * 365 * DAY)
    restart(node, clock)
    until(lambda: not node.succeeds("openssl x509 -in state/routes/authority.pem | cmp - trusted.pem"))
    clock.shift(0)
    until(
        lambda: node.succeeds(
            f"curl --noproxy '*' --cacert trusted.pem --resolve site.test:{port}:127.0.0.1 https://site.test:{port}"
        )
    )


main()
