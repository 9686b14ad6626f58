"""Routes that ask for a login: by password, and by asking an auth service."""

import base64
import concurrent.futures
import hashlib
import http.server
import json
import os
import queue
import signal
import socket
import threading

from chats import User
from grpc_peers import Code, Service, call, channel, outcome
from node import PATIENCE, free_port, main, same, scenario, scenarios, until
from routes import WEB, ask, seen, serve, share_the_network, start, status
from websockets.exceptions import InvalidStatus
from websockets.sync.client import connect

scenarios.clear()

# All three have the password "open sesame".
USERS = """# From htpasswd -B, -m and -s.
ada:$2y$05$abcdefghijklmnopqrstuupx2xBUC4954936wVIjyyPHmUBFu0wCW
bob:$apr1$r31abcde$d8RsIe2Ue0JdIKEmsSwqv/
eve:{SHA}W8r/fyL/UzygmbNAjq2HbA67qac=
"""
SLOW = "slow:$2y$12$abcdefghijklmnopqrstuuvhqlfa3SToYAWnpQD0wYcoxAD7y2cEy"
BASIC = {"basic": {"secret": "staff"}}


def login(user, password="open sesame"):
    return {"authorization": "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()}


def values(answer, *names):
    return [value for name, value in answer["headers"] if name.replace("_", "-").replace(".", "-") in names]


def greeting(node, headers):
    """The first message of a WebSocket, or the status that refuses it."""
    link = socket.create_connection(("127.0.0.1", node.http))
    try:
        with connect("ws://shop.test/socket", sock=link, subprotocols=["chat"], additional_headers=headers) as chat:
            return chat.recv(PATIENCE)
    except InvalidStatus as error:
        return error.response.status_code


def start_targets(node):
    start(node)
    serve(node)
    share_the_network(node)
    node.service = Service()
    calls = {"path": "/shop.Orders", "cell": "host", "port": node.service.port, "protocol": "h2c"}
    return [*WEB, calls, {"path": "/open", "public": True} | WEB[0], {"path": "/open/admin"} | WEB[0]]


def check_other_protocols(node, right, identity):
    same([greeting(node, {}), greeting(node, right)], [401, "hi"])
    link = channel(node, "shop.test")
    same(outcome(call(link, "echo", [b"a"]))[0], Code.UNAUTHENTICATED)
    same(list(call(link, "echo", [b"a", b"b"], metadata=list(right.items()))), [b"a", b"b"])
    assert identity in list(call(link, "metadata", metadata=list(right.items())))
    content = os.urandom(1 << 20)
    same(seen(node, "/", "POST", headers=right, body=content)["digest"], hashlib.sha256(content).hexdigest())


@scenario
def passwords(node):
    node.apply("Route", "shop", wait="Failed", host="shop.test", paths=start_targets(node), auth=BASIC)
    same(status(node, "shop")["message"], "the secret staff does not exist")
    same([ask(node, "/", headers=login("ada"))[0], ask(node, "/open")[0]], [503, 200])
    node.apply("Secret", "staff", wait=None, data={"users": USERS + SLOW})
    node.sh("aether wait route shop --for phase=Ready --timeout 60s")

    same(ask(node, "/")[2]["WWW-Authenticate"], 'Basic realm="shop.test", charset="UTF-8"')
    forged = dict.fromkeys(["X-Forwarded-User", "X_Forwarded_User", "X.Forwarded.User", "X-Original-URL"], "root")
    for user in ["ada", "bob", "eve", "ada"]:
        answer = seen(node, "/", headers=login(user) | forged)
        same(values(answer, "x-forwarded-user", "x-original-url", "authorization"), [user])
        same([ask(node, "/", headers=login(user, wrong))[0] for wrong in ["", "open sesame!"]], [401, 401])
    for headers in [login("nobody"), login(""), {"Authorization": "Basic !"}, {"Authorization": "Bearer a"}, forged]:
        same(ask(node, "/", headers=headers)[0], 401)
    same(values(seen(node, "/open/100%25.png", headers=forged), "x-forwarded-user", "x-original-url"), [])
    for rest in ["ADMIN", "%61dmin", "%2561dmin", "admin.", "admin%20/x", "%252e%252e/x", "..%20/x"]:
        same((rest, ask(node, "/open/" + rest)[0]), (rest, 401))
    check_other_protocols(node, login("ada"), b"x-forwarded-user=ada")
    check_guessing(node)

    node.apply("Secret", "staff", wait=None, data={"users": USERS.replace("ada:", "amy:")})
    until(lambda: ask(node, "/", headers=login("ada"))[0] == 401)
    node.kill()
    same([ask(node, "/", headers=login(user))[0] for user in ["ada", "amy"]], [401, 200])
    node.start()
    node.apply("Secret", "staff", wait=None, data={"users": USERS + "zoe:hunter2"})
    until(lambda: "line 5 has no valid hash" in status(node, "shop").get("message", ""))
    assert "hunter2" not in json.dumps(status(node, "shop"))
    same(ask(node, "/", headers=login("bob"))[0], 503)


def check_guessing(node):
    """While the guesses of one client wait for their hashes, other requests and other clients' logins are served."""
    guesses = [socket.create_connection(("127.0.0.1", node.http), source_address=("127.0.0.2", 0)) for _ in range(100)]
    for index, guess in enumerate(guesses):
        header = login("slow", index)["authorization"]
        guess.sendall(f"GET / HTTP/1.1\r\nHost: shop.test\r\nAuthorization: {header}\r\n\r\n".encode())
    for headers in [login("ada"), login("slow", "slow")]:
        seen(node, "/", headers=headers)
    unanswered = 0
    for guess in guesses:
        with guess:
            try:
                assert guess.recv(100, socket.MSG_DONTWAIT).startswith(b"HTTP/1.1 401")
            except BlockingIOError:
                unanswered += 1
    assert unanswered > 50, unanswered


class AuthService(http.server.BaseHTTPRequestHandler):
    """Answers as Authelia does."""

    protocol_version = "HTTP/1.1"
    questions = queue.Queue()

    def log_message(self, *_):
        pass

    def do_GET(self):
        self.questions.put((self.path, dict(self.headers)))
        user = self.headers.get("Cookie", "").removeprefix("session=")
        if user == "crash":
            self.close_connection = True
            return
        if user == "ada":
            code, headers = 200, {"Remote-User": user, "Remote-Other": "a", "Set-Cookie": "session=ada; Max-Age=60"}
        elif user:
            code, headers = 403, {}
        elif self.headers["Accept"] == "text/html":
            code, headers = 302, {"Location": "https://login.test/?rd=" + self.headers["X-Forwarded-Uri"]}
        else:
            code, headers = 401, {}
        self.send_response(code)
        for name, value in (headers | {"Content-Length": "7"}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(b"verdict")


@scenario
def an_auth_service(node):
    paths, port, ada = start_targets(node), free_port(), {"cookie": "session=ada"}
    server = http.server.ThreadingHTTPServer(("127.0.0.1", port), AuthService)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    forward = {"port": port, "path": "/verify?a=b", "headers": ["Remote-User", "Remote-Groups"]}
    node.apply("Route", "shop", "Degraded", host="shop.test", paths=paths, auth={"forward": forward | {"pod": "gone"}})
    same(status(node, "shop")["message"], "the auth service pod/gone does not exist")
    same(ask(node, "/", headers=ada)[:2], (503, "auth service: the target is not ready"))
    node.apply("Route", "shop", None, host="shop.test", paths=paths, auth={"forward": forward | {"cell": "host"}})
    until(lambda: status(node, "shop")["phase"] == "Ready")

    names = ["Remote-User", "Remote_Groups", "Remote.Groups", "X-Forwarded-Uri", "X-Forwarded-Method", "X-Original-URL"]
    forged = dict.fromkeys(names, "root") | {"Connection": "remote-user"}
    code, text, headers = ask(node, "/a//%62?c=%2F", "POST", "SHOP.test.", ada | forged, body=b"content")
    same((code, headers["Set-Cookie"]), (200, "session=ada; Max-Age=60"))
    same(values(json.loads(text), "remote-user", "remote-groups", "remote-other"), ["ada"])
    path, asked = AuthService.questions.get(timeout=PATIENCE)
    assert "root" not in asked.values() and "content-length" not in asked, asked
    same(
        [path, *(asked["x-forwarded-" + name] for name in ["method", "proto", "host", "uri", "for"])],
        ["/verify?a=b", "POST", "http", "shop.test", "/a/b?c=%2F", "127.0.0.1"],
    )
    same(values(seen(node, "/open", headers=forged), "remote-user", "remote-groups"), [])
    assert AuthService.questions.empty()

    code, text, headers = ask(node, "/cart", headers={"Accept": "text/html"} | forged)
    same((code, text, headers["Location"]), (302, "verdict", "https://login.test/?rd=/cart"))
    same([ask(node, "/", headers={"Cookie": "session=" + user})[0] for user in ["eve", "crash"]], [403, 502])
    check_other_protocols(node, ada, b"remote-user=ada")
    refused = call(channel(node, "shop.test"), "echo", metadata=[("cookie", "session=eve")])
    same(outcome(refused), (Code.PERMISSION_DENIED, "the auth service answered 403"))
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        codes = pool.map(lambda user: ask(node, "/", headers={"Cookie": "session=" + user})[0], ["ada", "eve"] * 20)
        same(list(codes), [200, 403] * 20)
    check_owners(node, forward | {"cell": "host"})


def check_owners(node, forward):
    bob = User(node, "bob")

    def declare(auth):
        spec = {"host": "bob.localhost", "paths": WEB, "auth": auth}
        return bob.send("POST", "/v1/apply", {"kind": "Route", "metadata": {"name": "site"}, "spec": spec})

    same(declare({"forward": forward}).status_code, 200)
    until(lambda: bob.call("GET", "/v1/routes/site")["status"].get("message") == "the auth service cell/host does not exist")
    same(ask(node, "/", host="bob.localhost", headers={"Cookie": "session=ada"})[0], 503)
    node.sh("aether user allow bob --actions get,apply,exec --names site,web")
    for auth, name in [(BASIC, "staff"), ({"forward": forward | {"cell": "other"}}, "other")]:
        response = declare(auth)
        assert response.status_code == 403 and name in response.text, response.text


@scenario
def an_earlier_proxy_keeps_no_route_open(node):
    start(node)
    serve(node)
    node.apply("Route", "shop", wait="Ready", host="shop.test", paths=WEB)
    [earlier], port, door = node.confined("routes"), node.http, node.root + "/run/routes.sock"
    link = socket.create_connection(("127.0.0.1", port))
    with connect("ws://shop.test/socket", sock=link, subprotocols=["chat"]) as chat:
        same(chat.recv(PATIENCE), "hi")
        # It misses the change, as a proxy does that has not been replaced yet.
        node.kill()
        os.rename(door, door + ".earlier")
        start(node)
        node.apply("Secret", "staff", wait=None, data={"users": USERS})
        node.apply("Route", "shop", wait=None, host="shop.test", paths=WEB, auth=BASIC)
        [between] = until(lambda: node.confined("routes"))
        node.kill()
        os.kill(between, signal.SIGKILL)
        os.rename(door + ".earlier", door)
        node.http = port
        seen(node, "/")
        node.start(routes={"http": f"127.0.0.1:{port}", "connections": 100})
        # Otherwise it would have ten minutes for the WebSocket.
        until(lambda: node.result(f"ps -o stat= {earlier}").stdout[:1] in "Z")
    same([ask(node, "/")[0], ask(node, "/", headers=login("ada"))[0]], [401, 200])


if __name__ == "__main__":
    main()
