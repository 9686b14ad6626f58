"""Routes: the proxy with real clients and servers, its certificates, and who may declare what."""

import concurrent.futures
import hashlib
import http.client
import json
import os
import re
import signal
import socket
import ssl
import subprocess

from chats import User
from node import PATIENCE, free_port, main, read, same, scenario, until, write
from websockets.sync.client import connect

# Ends at once at its stop signal, so that a rollout depends on the proxy alone.
SERVER = r"""
import base64, hashlib, http.server, json, socket, threading, time

go, sent = threading.Event(), [0]
RAW = {
    "/garbage": b"hello\r\n\r\n",
    "/cut": b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n",
    "/old": b"HTTP/1.0 200 OK\r\n\r\nuntil the end",
    "/hints": b"HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok",
    "/twice": b"HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\noneHTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\ntwo",
    "/cached": b"HTTP/1.1 304 Not Modified\r\nContent-Length: 9\r\n\r\n",
    "/h2c": b"HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: h2c\r\n\r\n",
    "/refuse": b"HTTP/1.1 413 Too Large\r\nContent-Length: 2\r\nConnection: close\r\n\r\nno",
    "/drop": b"",
}

class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm, is_stale = "HTTP/1.1", True, False

    def log_message(self, *_): pass

    def content(self):
        if self.headers["Transfer-Encoding"]:
            while size := int(self.rfile.readline(), 16):
                yield self.rfile.read(size + 2)[:-2]
            self.rfile.readline()
        else:
            yield self.rfile.read(int(self.headers["Content-Length"] or 0))

    def answer(self):
        send = self.wfile.write
        if self.path in RAW or self.is_stale:
            self.close_connection = self.path not in ["/twice", "/cached"]
            return send(RAW.get(self.path, b""))
        if self.path == "/socket":
            key = self.headers["Sec-WebSocket-Key"] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
            send(b"HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Protocol: chat\r\n"
                 b"Sec-WebSocket-Accept: %s\r\n\r\n\x81\x02hi" % base64.b64encode(hashlib.sha1(key.encode()).digest()))
            while len(head := self.rfile.read(6)) == 6:
                text = bytes(byte ^ head[2 + at % 4] for at, byte in enumerate(self.rfile.read(head[1] & 127)))
                send(bytes([head[0], len(text)]) + text)
                if head[0] == 0x88: break
            self.close_connection = True
            return
        if self.path == "/events":
            send(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n9\r\ndata: 1\n\n\r\n")
            go.wait()
            return send(b"9\r\ndata: 2\n\n\r\n0\r\n\r\n")
        if self.path == "/endless":
            send(b"HTTP/1.1 200 OK\r\n\r\n")
            for _ in range(16384): sent[0] += send(bytes(65536))
        if self.path == "/go": go.set()
        time.sleep({"/never": 600, "/slow": 0.05}.get(self.path, 0))
        self.is_stale = self.path == "/stale"
        digest = hashlib.sha256()
        for piece in self.content(): digest.update(piece)
        body = json.dumps({
            "path": self.path, "headers": self.headers.items(), "digest": digest.hexdigest(), "sent": sent[0],
            "replica": socket.gethostname(), "connection": self.client_address[1]}).encode()
        send(b"HTTP/1.1 200 OK\r\nConnection: x-hop\r\nX-Hop: 1\r\nContent-Length: %d\r\n\r\n%s"
             % (len(body), b"" if self.command == "HEAD" else body))

    do_GET = do_HEAD = do_POST = answer

class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128
    def server_bind(self): self.socket.bind(self.server_address)
    def handle_error(self, *_): pass

Server(("127.0.0.1", 8000), Handler).serve_forever()
"""
PROCESS = {"command": ["/usr/bin/python3", "-Sc", SERVER]}
PROBED = PROCESS | {"probes": {"readiness": {"tcp": 8000, "interval": "100ms"}}}
WEB = [{"cell": "web", "port": 8000}]


def start(node, policy=None, **routes):
    node.http, node.https = free_port(), free_port()
    addresses = {"http": f"127.0.0.1:{node.http}", "https": f"127.0.0.1:{node.https}"}
    node.start(routes=addresses | routes, policy=policy or {})


def serve(node):
    node.apply("Cell", "web", wait=None)
    node.apply("Process", "web/main", **PROBED)


def share_the_network(node):
    """The ports of the cell `host` are those of the scenario's own servers."""
    node.apply("Cell", "host", wait=None, namespaces={"network": False})
    node.apply("Process", "host/main", command=["sleep", "600"])


def status(node, name):
    return node.get(f"route {name}")["status"]


def ask(node, path, method="GET", host="shop.test", headers=(), **options):
    connection = http.client.HTTPConnection("127.0.0.1", node.http, timeout=PATIENCE)
    connection.request(method, path, headers={"Host": host} | dict(headers), **options)
    with connection.getresponse() as response:
        return response.status, response.read().decode().strip(), response.headers


def seen(node, path, *arguments, **options):
    code, text, _ = ask(node, path, *arguments, **options)
    assert code == 200, (path, code, text)
    return json.loads(text)


def raw(node, text):
    with socket.create_connection(("127.0.0.1", node.http), timeout=PATIENCE) as connection:
        connection.sendall(text.encode())
        return connection.makefile("rb").read().decode()


def is_open(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def curl(node, host, authority, path="/"):
    return f"curl -sS --cacert {authority} --resolve {host}:{node.https}:127.0.0.1 https://{host}:{node.https}{path}"


def served(node, host):
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    with context.wrap_socket(socket.create_connection(("127.0.0.1", node.https)), server_hostname=host) as connection:
        return ssl.DER_cert_to_PEM_cert(connection.getpeercert(True)).strip()


def make_certificate(node, name, alternative):
    node.sh(
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 "
        f"-subj /CN={name} -addext subjectAltName={alternative} -keyout {name}.key -out {name}.pem"
    )
    return read(f"{node.folder}/{name}.pem")


@scenario
def requests_pass(node):
    start(node)
    assert not is_open(node.http)
    paths = [
        {"path": "/api", "strip": True} | WEB[0],
        {"path": "/api/closed", "match": "exact", "cell": "web", "port": 9},
        {"path": "/admin", "deployment": "web", "port": 8000},
    ]
    with socket.create_server(("127.0.0.1", node.http)):
        node.apply("Route", "shop", wait="Failed", host="shop.test", paths=WEB + paths)
        assert "is in use" in status(node, "shop")["message"]
        serve(node)
    node.apply("Route", "any", wait="Ready", host="*.shop.test", timeout="200ms", paths=[{"path": "/never"} | WEB[0]])
    until(lambda: status(node, "shop")["message"] == "deployment/web does not exist")
    assert not is_open(node.https)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        closed = pool.submit(ask, node, "/api/closed")
        check_routing(node)
        check_headers(node)
        check_responses(node)
        check_streams(node)
        same(closed.result()[:2], (502, "the target does not accept connections on its port"))

    # Counts that the proxy reports late are in the next scrape.
    root, counted = User(node, "root", role="admin"), r'aether_route_requests_total\{owner="\w+",route="any",code="5xx"\} (.*)\n'
    same(until(lambda: re.search(counted, root.send("GET", "/metrics").text))[1], "1")
    node.sh("aether delete route shop; aether delete route any")
    until(lambda: not is_open(node.http))


def check_routing(node):
    for path, passed in [
        ("/api/a%2Fb?c=%2e%2e", "/a%2Fb?c=%2e%2e"),
        ("/api", "/"),
        ("/%61pi/closed/", "/closed/"),
        ("/apis", "/apis"),
    ]:
        same(seen(node, path, host="SHOP.test.:80")["path"], passed)
    for path in ["/api/../admin", "/api/%2e%2E/admin", "/x/..;/admin", "/admin%2fx", "/admin\\x", "//admin", "/%zz"]:
        same((path, ask(node, path)[0]), (path, 400))
    same(ask(node, "/admin/x")[:2], (503, "the target is not ready"))
    same(ask(node, "/", host="a.shop.test")[:2], (404, "the route has no such path"))
    same(ask(node, "/never", host="a.b.shop.test")[:2], (404, "no route has this host name"))
    same(ask(node, "/never", host="a.shop.test")[0], 504)


def check_headers(node):
    forged = [
        "Forwarded",
        "X-Forwarded-For",
        "X_Forwarded_For",
        "X-Forwarded-Port",
        "X-Real-IP",
        "Proxy",
        "X-Hop",
        "TE",
    ]
    headers = dict.fromkeys(forged, "forged") | {"Connection": "x-hop, x-forwarded-proto, upgrade", "Upgrade": "h2c"}
    _, text, answered = ask(node, "/api/", headers=headers)
    assert "X-Hop" not in answered
    same(
        json.loads(text)["headers"],
        [
            ["host", "shop.test"],
            ["accept-encoding", "identity"],
            ["forwarded", 'for=127.0.0.1;host="shop.test";proto=http'],
            ["x-forwarded-for", "127.0.0.1"],
            ["x-forwarded-host", "shop.test"],
            ["x-forwarded-proto", "http"],
            ["x-real-ip", "127.0.0.1"],
            ["x-forwarded-prefix", "/api"],
        ],
    )
    split = node.sh(
        f"nghttp -H ':authority: shop.test' -H 'cookie: a=1' -H 'cookie: b=2' http://127.0.0.1:{node.http}/"
    )
    assert ["cookie", "a=1; b=2"] in json.loads(split)["headers"], split

    post = "POST / HTTP/1.1\r\nHost: shop.test\r\n"
    for framing in ["Content-Length: 5\r\nTransfer-Encoding: chunked", "Content-Length: 5\r\nContent-Length: 0"]:
        assert raw(node, f"{post}{framing}\r\n\r\n0\r\n\r\n").startswith("HTTP/1.1 400")
    # The length survives being named as a field of the connection; requests in a row are answered in order.
    last = "GET /last HTTP/1.1\r\nHost: shop.test\r\nConnection: close\r\n\r\n"
    inner = last.replace("last", "inner")
    answers = raw(node, f"{post}Connection: content-length\r\nContent-Length: {len(inner)}\r\n\r\n{inner}{last}")
    same(re.findall(r'"path": "(.*?)"', answers), ["/", "/last"])


def check_responses(node):
    connection = http.client.HTTPConnection("127.0.0.1", node.http, timeout=PATIENCE)

    def get(path, method="GET"):
        connection.request(method, path, headers={"Host": "shop.test"})
        response = connection.getresponse()
        return response.status, response.read(), response.headers["Content-Length"]

    first = json.loads(get("/")[1])["connection"]
    assert int(get("/", "HEAD")[2]) > 0
    same(get("/cached"), (304, b"", "9"))
    same(json.loads(get("/stale")[1])["connection"], first)
    # The server closes that connection at the next request, which is then repeated.
    assert json.loads(get("/")[1])["connection"] != first
    same(get("/twice")[1], b"one")
    same(json.loads(get("/next")[1])["path"], "/next")
    same([get(path)[1] for path in ["/old", "/hints"]], [b"until the end", b"ok"])
    same([get("/garbage")[0], get("/h2c")[0], get("/drop", "POST")[0]], [502] * 3)
    assert not node.succeeds(f"curl -s -H 'Host: shop.test' http://127.0.0.1:{node.http}/cut")


def check_streams(node):
    content = os.urandom(3 << 20)
    with open(node.folder + "/content", "wb") as file:
        file.write(content)
    client = f"curl -sS -H 'Host: shop.test' http://127.0.0.1:{node.http}"
    for version in ["--http1.1", "--http2-prior-knowledge"]:
        for upload in ["--data-binary @content", "-X POST -T - <content"]:
            same(json.loads(node.sh(f"{client}/up {version} {upload}"))["digest"], hashlib.sha256(content).hexdigest())
    same(node.sh(f"{client}/refuse --data-binary @content"), "no")

    events = node.spawn(f"{client}/events -N", stdout=subprocess.PIPE)
    same(events.stdout.readline(), "data: 1\n")
    seen(node, "/go")
    same(events.stdout.read(), "\ndata: 2\n\n")

    # Of 1 GiB for a client that does not read, the server gets rid of what the kernel's buffers take.
    with socket.create_connection(("127.0.0.1", node.http)) as idle:
        idle.sendall(b"GET /endless HTTP/1.1\r\nHost: shop.test\r\n\r\n")
        counts = [0]
        until(lambda: counts.append(seen(node, "/")["sent"]) or counts[-1] == counts[-2] > 0)
        assert counts[-1] < 64 << 20, counts

    link = socket.create_connection(("127.0.0.1", node.http))
    with connect("ws://shop.test/socket", sock=link, subprotocols=["chat"]) as chat:
        chat.send("ping")
        same([chat.subprotocol, chat.recv(PATIENCE), chat.recv(PATIENCE)], ["chat", "hi", "ping"])
    with socket.create_connection(("127.0.0.1", node.http), timeout=PATIENCE) as firefox:
        firefox.sendall(
            b"GET /socket HTTP/1.1\r\nHost: shop.test\r\nConnection: keep-alive, Upgrade\r\nUpgrade: websocket\r\n"
            b"Sec-WebSocket-Key: a\r\n\r\n"
        )
        assert firefox.recv(100).startswith(b"HTTP/1.1 101")


@scenario
def no_request_fails_in_a_rollout(node):
    start(node)
    # These requests cannot be repeated, and each replica has some when it is told to stop.
    write(node.folder + "/post.lua", 'wrk.method = "POST"; wrk.body = "a"; wrk.headers.Host = "shop.test"')
    kinds, loads = ["deployment", "pod"], []

    def declare(version):
        process, common = PROBED | {"environment": {"V": version}}, {"replicas": 2, "rollout": {"minReady": "100ms"}}
        node.apply("Deployment", "deployment", wait=None, process=process, **common)
        node.apply("Pod", "pod", wait=None, containers=[{"name": "api"} | process], **common)

    declare("1")
    paths = [{"path": "/" + kind, "strip": True, kind: kind, "port": 8000} for kind in kinds]
    node.apply("Route", "shop", wait="Ready", host="shop.test", paths=paths)
    until(lambda: [path["replicas"] for path in status(node, "shop")["paths"]] == [2, 2])
    for kind in kinds:
        same(len({seen(node, "/" + kind)["replica"] for _ in range(2)}), 2)
        command = f"wrk -t1 -c8 -d600 --timeout 60s -s post.lua http://127.0.0.1:{node.http}/{kind}/slow"
        loads.append(node.spawn(command, stdout=subprocess.PIPE))
    declare("2")
    for kind, load in zip(kinds, loads, strict=True):
        until(lambda kind=kind: node.get(f"{kind} {kind}")["status"]["revision"] == 2)
        node.sh(f"aether wait {kind} {kind} --for phase=Running --timeout 60s")
        load.send_signal(signal.SIGINT)
        report = load.communicate()[0]
        assert re.search(r"[1-9]\d* requests in", report) and not re.search("Non-2xx|errors", report), report

    node.daemon.terminate()
    same(node.daemon.wait(), 0)
    node.start()
    until(lambda: is_open(node.http))
    until(lambda: ask(node, "/pod")[0] == 200)


@scenario
def certificates(node):
    start(node, trustedProxies=["127.0.0.2", "10.0.0.0/8"])
    serve(node)
    node.apply("Route", "own", wait="Ready", host="*.own.test", paths=WEB, tls={"issuer": "node"})
    write(node.folder + "/routes.pem", status(node, "own")["certificate"]["authority"])
    answer = node.sh(curl(node, "a.own.test", "routes.pem") + " -w '%{http_version}'")
    assert answer.endswith("}2") and '["x-forwarded-proto", "https"]' in answer, answer
    node.sh(curl(node, "a.own.test", "routes.pem") + " --http1.1 --tls-max 1.2")
    node.refuses(curl(node, "other.test", "routes.pem"), "unrecognized name")
    code, _, headers = ask(node, "/a?b", host=f"a.own.test:{node.http}")
    same((code, headers["Location"]), (308, f"https://a.own.test:{node.https}/a?b"))
    check_front_proxy(node)

    # Neither does a client of the gateway accept what this authority signs, nor the gateway.
    node.apply("Route", "local", wait="Ready", host="localhost", paths=WEB, tls={"issuer": "node", "redirect": False})
    seen(node, "/", host="localhost")
    node.refuses(curl(node, "localhost", node.root + "/pki/bundle.pem"), "certificate")
    node.sh(
        "openssl req -x509 -newkey ed25519 -nodes -subj /CN=root -keyout as.key -out as.pem -addext "
        f"subjectAltName=URI:spiffe://aether.local/client/root -CA {node.root}/routes/authority.pem"
    )
    assert not node.succeeds(f"curl -fk --cert as.pem --key as.key https://127.0.0.1:{node.port}/v1/cells")

    first = make_certificate(node, "site", "DNS:files.test,DNS:secret.test")
    files = {"certificate": node.folder + "/site.pem", "key": node.folder + "/site.key"}
    node.apply("Route", "files", wait="Ready", host="files.test", paths=WEB, tls={"files": files})
    node.apply("Route", "secret", wait="Failed", host="secret.test", paths=WEB, tls={"secret": "site"})

    def keep():
        values = {"tls.crt": read(files["certificate"]), "tls.key": read(files["key"])}
        node.apply("Secret", "site", wait=None, data=values)

    keep()
    write(files["key"], "half written")
    until(lambda: [status(node, name)["phase"] for name in ["files", "secret"]] == ["Degraded", "Ready"])
    same([served(node, "files.test"), served(node, "secret.test")], [first, first])
    second = make_certificate(node, "site", "DNS:files.test,DNS:secret.test")
    keep()
    until(lambda: [served(node, "files.test"), served(node, "secret.test")] == [second, second])

    node.apply("Route", "secret", wait="Failed", host="bank.test", paths=WEB, tls={"secret": "site"})
    until(lambda: "does not have bank.test" in status(node, "secret")["message"])
    os.symlink(node.root + "/pki/server.key", node.folder + "/link.key")
    node.apply(
        "Route", "files", wait=None, host="a.test", paths=WEB, tls={"files": files | {"key": node.folder + "/link.key"}}
    )
    until(lambda: "belongs to the daemon" in status(node, "files")["message"])


def check_front_proxy(node):
    def through(address, *headers):
        options = " ".join(f"-H '{header}'" for header in [f"Host: a.own.test:{node.http}", *headers])
        return node.sh(f"curl -sS --interface {address} {options} -w '%{{redirect_url}}' 127.0.0.1:{node.http}/a")

    usual = ["X-Forwarded-For: 192.0.2.66, 192.0.2.7, 10.1.1.1", "X-Forwarded-Proto: https", "X-Forwarded-Host: b.test"]
    for headers in [usual, ["Forwarded: for=192.0.2.66, for=192.0.2.7;proto=https;host=b.test, for=10.1.1.1;proto=http"]]:
        same(
            json.loads(through("127.0.0.2", *headers))["headers"][-5:],
            [
                ["forwarded", 'for=192.0.2.7;host="b.test";proto=https'],
                ["x-forwarded-for", "192.0.2.7"],
                ["x-forwarded-host", "b.test"],
                ["x-forwarded-proto", "https"],
                ["x-real-ip", "192.0.2.7"],
            ],
        )
        same(through("127.0.0.3", *headers), f"use HTTPS\nhttps://a.own.test:{node.https}/a")
    same(through("127.0.0.2", "X-Forwarded-Proto: http", usual[2]), "use HTTPS\nhttps://b.test/a")


class Pebble:
    """An ACME authority that refuses every third nonce, with a name server that answers 127.0.0.1."""

    def __init__(self, node, **settings):
        self.node, names = node, f"127.0.0.1:{free_port()}"
        self.port, self.management = free_port(), free_port()
        make_certificate(node, "pebble", "IP:127.0.0.1")
        self.settings = {
            "listenAddress": f"127.0.0.1:{self.port}",
            "managementListenAddress": f"127.0.0.1:{self.management}",
            "certificate": "pebble.pem",
            "privateKey": "pebble.key",
        } | settings
        self.acme = {
            "directory": f"https://127.0.0.1:{self.port}/dir",
            "authority": node.folder + "/pebble.pem",
            "contact": "admin@shop.test",
            "agreeToTerms": True,
        }
        unused = "-http01 '' -https01 '' -tlsalpn01 '' -defaultIPv6 ''"
        node.spawn(f"pebble-challtestsrv -dns01 {names} -management 127.0.0.1:{free_port()} {unused} >/dev/null 2>&1")
        self.command = f"pebble -strict -config pebble.json -dnsserver {names} >pebble.log 2>&1"
        until(lambda: is_open(int(names.split(":")[1])))

    def start(self, **ports):
        write(self.node.folder + "/pebble.json", json.dumps({"pebble": self.settings | ports}))
        self.process = self.node.spawn("env PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=33 " + self.command)
        until(lambda: is_open(self.port) and is_open(self.management))
        self.node.sh(f"curl -sS --cacert pebble.pem https://127.0.0.1:{self.management}/roots/0 >root.pem")


@scenario
def acme_over_http(node):
    key = "c2l4dGVlbiBieXRlcyBvciBtb3JlIG9mIGEga2V5IGhlcmU"
    pebble = Pebble(
        node, externalAccountBindingRequired=True, externalAccountMACKeys={"id": key}, domainBlocklist=["blocked.test"]
    )
    account = {"keyID": "id", "keyFile": write(node.folder + "/binding", key + "\n")}
    start(node, acme=pebble.acme | {"externalAccount": account})
    pebble.start(httpPort=node.http)
    serve(node)
    # Longer than a common name may be.
    host = "a" * 60 + ".shop.test"
    node.apply("Route", "shop", wait="Ready", host=host, paths=WEB, tls={"issuer": "acme"})
    node.sh(curl(node, host, "root.pem"))
    node.apply("Route", "bad", wait="Failed", host="blocked.test", paths=WEB, tls={"issuer": "acme"})
    refused, certificate = status(node, "bad")["certificate"], served(node, host)
    assert "rejectedIdentifier" in refused["message"] and refused["retryAt"], refused
    same(node.sh(f"find {node.root}/routes -ignore_readdir_race -perm /077"), "")

    # The next daemon has the certificate, and waits as long as this one would have.
    pebble.process.kill()
    node.kill()
    node.start()
    until(lambda: is_open(node.https))
    same(served(node, host), certificate)
    node.apply("Route", "away", wait="Failed", host="away.test", paths=WEB, tls={"issuer": "acme"})
    assert "cannot reach" in status(node, "away")["message"]
    same(status(node, "bad")["certificate"], refused)


@scenario
def acme_over_tls_renews(node):
    pebble = Pebble(node, certificateValidityPeriod=4)
    start(node, http=[], acme=pebble.acme)
    pebble.start(tlsPort=node.https)
    node.apply("Route", "shop", wait=None, host="shop.test", paths=WEB, tls={"issuer": "acme"})
    until(lambda: "notAfter" in status(node, "shop").get("certificate", {}))
    first = served(node, "shop.test")
    # On a slow machine it is due as it arrives, and its renewal is put off.
    until(lambda: served(node, "shop.test") != first or status(node, "shop")["certificate"].get("retryAt"))
    same(status(node, "shop")["certificate"].get("message"), None)


@scenario
def hosts_have_owners(node):
    start(node, policy={"users": {name: {"hosts": ["*.team.test"]} for name in ["ada", "bob"]}})
    serve(node)
    ada, bob, eve = (User(node, name) for name in ["ada", "bob", "eve"])

    def declare(user, code, message="", name="site", **spec):
        body = {"kind": "Route", "metadata": {"name": name}, "spec": {"paths": WEB} | spec}
        response = user.send("POST", "/v1/apply", body)
        assert response.status_code == code and message in response.text, response.text
        return response.text

    declare(eve, 403, "hosts: [a.team.test]", host="a.team.test")
    declare(ada, 403, host="team.test")
    declare(ada, 403, host="evilteam.test")
    declare(ada, 200, host="*.team.test")
    assert "ada" not in declare(bob, 409, "another owner", host="b.team.test")
    declare(ada, 409, "add the paths there", name="second", host="*.team.test")
    declare(ada, 200, name="second", host="a.team.test")
    bob.call("DELETE", "/v1/routes/site", status=404)
    declare(
        eve, 403, "hostPaths", host="eve.localhost", tls={"files": {"certificate": "/etc/passwd", "key": "/etc/passwd"}}
    )
    declare(eve, 400, "routes.acme", host="eve.localhost", tls={"issuer": "acme"})
    # The cell of that name is another owner's.
    declare(eve, 200, host="eve.localhost")
    until(lambda: eve.call("GET", "/v1/routes/site")["status"].get("message") == "cell/web does not exist")
    same(ask(node, "/", host="eve.localhost")[0], 503)

    node.sh("aether user allow eve --actions get,logs")
    declare(eve, 403, name="viewer", host="viewer.localhost")
    node.sh("aether user allow bob --actions get,apply")
    declare(bob, 403, "exec", host="bob.localhost")


if __name__ == "__main__":
    main()
