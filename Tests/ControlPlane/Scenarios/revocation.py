"""What a user has opened or derived ends with the user's rights."""

import contextlib
import json
import socket
import time
from subprocess import PIPE

import jwt
import requests
import yaml
from chats import FAST, User
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from fleet import Fleet
from holders import declare_backup, document, fill, import_box
from node import PATIENCE, free_port, main, same, scenario, until, write

STREAMS = {"application/x-ndjson", "application/x-tar", "application/octet-stream", "text/event-stream"}
UPGRADE = "Connection: upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n"
NAMES = {"agents": "scout", "apps": "ledger", "automata": "thermostat", "cells": "web", "devices": "pump"}
NAMES |= {"images": "box", "machines": "dev", "processes": "web%2Fmain", "volumes": "data", "{kinds}": "shop"}
# More than sockets hold for a client that does not read.
LARGE = "head -c 48000000 /dev/urandom >"


def lasting_routes(user):
    """All that stream or upgrade. ContractTests shows that the description has every route of the daemon."""
    description = yaml.safe_load(user.send("GET", "/v1/openapi.yaml").text)

    def resolved(item):
        return description["components"][item["$ref"].split("/")[2]][item["$ref"].split("/")[3]] if "$ref" in item else item

    for path, operations in description["paths"].items():
        for method in operations.keys() & {"get", "post", "put", "patch", "delete"}:
            responses = {str(code): resolved(one) for code, one in operations[method]["responses"].items()}
            follows = any(resolved(one)["name"] == "follow" for one in operations[method].get("parameters", []))
            if follows or "101" in responses or any(STREAMS & set(one.get("content", [])) for one in responses.values()):
                yield method.upper(), path, "101" in responses, follows


def send(user, method, target, upgrades=False, body=b"", kind="application/json"):
    connection = user.tls.wrap_socket(socket.create_connection(("127.0.0.1", user.node.port), PATIENCE), server_hostname="localhost")
    more = UPGRADE if upgrades else f"Connection: close\r\nContent-Type: {kind}\r\nContent-Length: {len(body)}\r\n"
    connection.sendall(f"{method} {target} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {user.token}\r\n{more}\r\n".encode() + body)
    return connection


def listed(node, name):
    items = json.loads(node.sh("aether user connections -o json"))["items"]
    return {item["path"]: item["id"] for item in items if item["user"] == name}


def rest(connection):
    """Until the daemon closes the connection."""
    pieces = []
    with connection, contextlib.suppress(ConnectionError):
        while piece := connection.recv(1 << 20):
            pieces.append(piece)
    return b"".join(pieces)


@scenario
def every_route_that_streams_or_upgrades(node):
    node.environment["HOME"] = node.folder
    node.start(apps={"allowUnsigned": True}, rate=FAST)
    ada = User(node, "ada", role="admin")
    node.environment["AETHER_TOKEN"] = ada.token
    fill(node)
    node.sh(f"mkdir files; {LARGE}files/large")
    import_box(node, 1)
    node.apply("Cell", "web", root={"image": "box"}, mounts=[{"volume": "data", "target": "/srv"}])
    node.apply("Process", "web/main", command=["httpd", "-f", "-p", "8000"], probes={"readiness": {"tcp": 8000}})
    node.apply("Device", "pump", wait=None)
    node.apply("Deployment", "shop", cell={"root": {"image": "box"}}, process={"command": ["httpd", "-f", "-p", "8000"]})
    node.sh(f"aether exec web -- cp /large /srv; aether agent exec scout -- sh -c '{LARGE}large'")
    silent = socket.create_server(("127.0.0.1", free_port()))
    address = f"127.0.0.1:{silent.getsockname()[1]}"
    for purpose in ["runs", "verifications", "restores"]:
        declare_backup(node, f"s3:http://{address}/{purpose}", {"AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "b"}, name=purpose)
    session = ada.call("POST", "/v1/agents/scout/sessions", status=201)["session_id"]
    for _ in range(10):
        ada.turn("scout", "x" * 900_000)
    # The run lasts as long as the pull of its image, which nobody answers.
    files = [{"path": "compose.yaml", "text": json.dumps({"services": {"web": {"image": address + "/service"}}})}]
    # Another user begins it, since a run of hers would itself end with her revocation.
    request = {"action": "up", "name": "blog", "files": files}
    run = User(node, "eve", role="admin").call("POST", "/v1/compose/runs", request, headers={"Aether-Owner": "ada"})["run"]
    parameters = {"kinds": "deployments", "project": "blog", "run": run, "session": session}
    sleep = {"query": "command=sleep&command=999"}
    particulars = {
        "/v1/agents/{name}/exec": sleep,
        "/v1/agents/{name}/file": {"query": "path=large"},
        "/v1/backups/{name}/restores": {"body": b'{"kind": "Volume", "name": "data", "as": "copy"}'},
        "/v1/cells/{name}/exec": sleep,
        "/v1/cells/{name}/files": {"query": "path=/large"},
        "/v1/cells/{name}/port-forward": {"query": "port=8000"},
        "/v1/image-builds": {"body": b'{"containerfile": "FROM box\\nRUN sleep 999"}\n' + bytes(1024), "kind": "application/octet-stream"},
        "/v1/image-pulls": {"body": json.dumps({"name": address + "/none"}).encode()},
        "/v1/image-pushes": {"body": json.dumps({"name": "box", "destination": address + "/none"}).encode()},
        "/v1/machines/{name}/exec": sleep,
        "/v1/{kinds}/{name}/exec": sleep,
        "/v1/{kinds}/{name}/files": {"query": "path=/large"},
        "/v1/{kinds}/{name}/port-forward": {"query": "port=8000"},
    }
    opened = {}
    for method, pattern, upgrades, follows in lasting_routes(ada):
        # It takes its token in a message, and is tried below.
        if pattern == "/socket/websocket":
            continue
        options = {"query": "follow=true" if follows else ""} | particulars.get(pattern, {})
        path = pattern.format(name=NAMES.get(pattern.split("/")[2], pattern.split("/")[-1]), **parameters)
        opened[path] = send(ada, method, f"{path}?{options.pop('query')}", upgrades, **options)
    del node.environment["AETHER_TOKEN"]
    with ada.socket("/socket/websocket?token=" + ada.token) as phoenix:
        phoenix.send(json.dumps(["1", "1", "gateway:control", "phx_join", {}]))
        assert '"ok"' in (joined := phoenix.recv()), joined
        until(lambda: opened.keys() <= listed(node, "ada").keys())
        # Removing her would also stop her agent, and so end its streams for another reason.
        node.sh("aether user revoke ada")
        until(lambda: "phx_error" in phoenix.recv(PATIENCE))
    until(lambda: not listed(node, "ada"))
    for path, connection in opened.items():
        response = rest(connection)
        assert response[9:12] in [b"101", b"200", b"401"] and not response.endswith(b"\r\n0\r\n\r\n"), (path, response[:400])


@scenario
def every_change_of_rights(node):
    node.start()
    for number, change in enumerate(["remove {0}", "team {0} shop", "role {0} viewer", "revoke {0}", "disconnect {1}"]):
        user = User(node, f"user{number}")
        watch = send(user, "GET", "/v1/watch", upgrades=True)
        assert watch.recv(12).endswith(b"101")
        node.sh("aether user " + change.format(user.name, listed(node, user.name)["/v1/watch"]))
        rest(watch)


@scenario
def what_a_member_of_a_team_has_derived(node):
    fleet = Fleet(node, agents={"e2b": {"isolation": "cell"}, "spares": 0}, policy={"root": "overlay"})
    ada, bob = User(node, "ada"), User(node, "bob")
    node.sh("aether user team ada shop; aether user team bob shop")
    name = ada.call("POST", "/e2b/sandboxes", {"templateID": "base", "timeout": 600}, 201)["sandboxID"]
    serve = f"aether --owner shop agent exec {name} -- sh -c 'echo hello >/tmp/index.html; busybox httpd -p 8000 -h /tmp'"
    node.sh(serve)

    def derive(user):
        sandbox = user.call("POST", f"/e2b/sandboxes/{name}/connect", {"timeout": 600})["envdAccessToken"]
        url = user.call("POST", f"/v1/agents/{name}/ports", {"port": 8000}, 201)["url"]
        enrolment = node.sh(f"AETHER_TOKEN={user.token} aether device token --uses 9")
        headers = {"x-access-token": sandbox, "e2b-sandbox-id": name, "e2b-sandbox-port": "49983"}
        return lambda device: [
            requests.get(f"https://127.0.0.1:{node.port}/e2b/envd/files?path=/tmp/index.html", headers=headers, verify=user.authority, timeout=PATIENCE).text == "hello\n",
            requests.get(url, verify=user.authority, timeout=PATIENCE).text == "hello\n",
            node.succeeds(f"aether device enrol --once --server {fleet.servers['udp']} --name {device} --token {enrolment} --state {device}"),
        ]

    hers, his = derive(ada), derive(bob)
    same([hers("a"), his("b")], [[True] * 3] * 2)
    node.sh("aether user remove bob")
    # The sandbox restarts, to end whatever he has started in it.
    until(lambda: node.result(f"aether --owner shop agent exec {name} -- sh -c 'pidof busybox || echo ended'").stdout == "ended\n")
    node.sh(serve)
    node.sh("aether user add bob --team shop")
    same([hers("c"), his("d")], [[True] * 3, [False] * 3])
    # The access also ends for a user who is added again at once.
    node.sh("aether user remove ada; aether user add ada --team shop")
    same(hers("e"), [False] * 3)


@scenario
def a_command_that_has_outlived_its_token(node):
    node.start()
    node.sh("aether user add eve; aether apply --owner eve --wait -f -", "{kind: Cell, metadata: {name: web}}")
    eve = "env -u AETHER_SERVER AETHER_CONFIG=eve.yaml aether"
    server = f"--server https://localhost:{node.port}"
    # The daemon accepts a token for 30 more seconds, in case clocks differ.
    token = node.sh("aether user token eve --for 1s")
    # Many issuers create tokens that are valid for minutes, while a backup takes longer.
    options = f"{server} --ca {node.root}/pki/bundle.pem -i"
    backup = node.spawn(f"env AETHER_TOKEN={token} aether exec {options} web -- cat", stdin=PIPE, stdout=PIPE)
    node.sh(f"{eve} login {server} --token -", token)
    command = node.spawn(f"{eve} exec web -- sleep 900")
    until(lambda: listed(node, "eve"))
    until(lambda: "expired" in node.result(f"{eve} get cells").stderr)
    node.sh("sleep 3")
    same(command.poll(), None)
    same((backup.communicate("whole\n", PATIENCE)[0], backup.returncode), ("whole\n", 0))
    node.sh("aether user revoke eve")
    assert command.wait(PATIENCE) != 0


@scenario
def users_of_another_issuer_and_of_certificates(node):
    key = Ed25519PrivateKey.generate()
    keys = write(node.folder + "/keys.json", json.dumps({"keys": [jwt.algorithms.OKPAlgorithm.to_jwk(key.public_key(), as_dict=True)]}))
    node.start(tokens={"issuer": "https://login.test", "keySet": keys})
    claims = {"iss": "https://login.test", "aud": "aether", "sub": "zoe", "exp": int(time.time()) + 900}
    zoe = User(node, "zoe", token=jwt.encode(claims, key, algorithm="EdDSA"))
    zoe.create("scout")
    serve = "aether --owner zoe agent exec scout -- sh -c 'echo hello >/tmp/index.html; busybox httpd -p 8000 -h /tmp'"
    node.sh(serve)

    def works(url):
        return requests.get(url, verify=zoe.authority, timeout=PATIENCE).text == "hello\n"

    for ending in ["revoke zoe", "add zoe", "revoke zoe", "remove zoe"]:
        url = zoe.call("POST", "/v1/agents/scout/ports", {"port": 8000}, 201)["url"]
        watch = send(zoe, "GET", "/v1/watch", upgrades=True)
        assert watch.recv(12).endswith(b"101") and works(url), ending
        node.sh("aether user " + ending)
        rest(watch)
        assert not works(url), ending

    node.sh("aether user add zoe; aether pki issue zoe --to zoe")
    # Her removal has stopped the agent.
    until(lambda: node.get("agent scout --owner zoe")["status"]["phase"] == "Stopped")
    node.sh("aether --owner zoe agent start scout; " + serve)
    url = requests.post(
        f"https://127.0.0.1:{node.port}/v1/agents/scout/ports",
        json={"port": 8000},
        cert=(node.folder + "/zoe/certificate.pem", node.folder + "/zoe/key.pem"),
        verify=zoe.authority,
        timeout=PATIENCE,
    ).json()["url"]
    assert works(url)
    node.sh("aether pki revoke zoe")
    assert not works(url)


@scenario
def what_a_former_administrator_has_declared(node):
    node.start()
    token = node.sh("aether user add ada --role admin >&2; aether user token ada")
    node.environment["AETHER_TOKEN"] = token
    node.apply("Cell", "host", namespaces={"user": False})
    node.apply("Cell", "plain")
    declare_backup(node)
    node.sh("aether exec host -- true; env -u AETHER_TOKEN aether user role ada none")
    node.sh("aether exec plain -- true")
    node.refuses("aether exec host -- true", "is from before ada lost a role")
    node.refuses("aether apply -f -", "is from before ada lost a role", json.dumps(document("Process", "host/new", command=["true"])))
    del node.environment["AETHER_TOKEN"]
    node.refuses("aether --owner ada backup run all >&2", "is not an administrator")
    assert not node.succeeds("ls repository")
    # What an administrator declares for her from now on is hers to use.
    node.sh("aether delete --owner ada cell host; sleep 1")
    node.sh("aether apply --owner ada --wait -f -", json.dumps(document("Cell", "host", namespaces={"user": False})))
    node.sh(f"AETHER_TOKEN={token} aether exec host -- true")


main()
