"""CRI's streaming server, with Python's websockets, a small SPDY client, and kubectl where that is installed."""

import base64
import contextlib
import http.server
import json
import os
import shutil
import socket
import struct
import subprocess
import threading
import urllib.parse
import zlib

from cri_client import runtime
from forwarded import SERVER, ask, check_connections, descriptors, forwarding
from node import PATIENCE, Skipped, free_port, main, same, scenario, until, write
from websockets.exceptions import InvalidStatus
from websockets.sync.client import connect


class Pod:
    """The container `main` is a shell; the other one has the server, which needs this machine's Python."""

    def __init__(self, node):
        self.cri = runtime(node, isolated=False)
        self.id = self.cri.pod(hostname="shop")
        self.main = self.cri.start(self.id, ["sh"], stdin=True)
        folders = {"/usr": "/usr", "/lib": "/usr/lib", "/lib64": "/usr/lib64"}
        mounts = [
            {"container_path": inside, "host_path": outside, "readonly": True}
            for inside, outside in folders.items()
            if os.path.isdir(outside)
        ]
        server = self.cri.start(self.id, ["/usr/bin/python3", "-c", SERVER], mounts=mounts)
        until(lambda: "stdout F listening" in self.cri.log(server))

    def exec(self, line, stdin=False, tty=False):
        streams = {"stdin": stdin, "stdout": True, "stderr": not tty, "tty": tty}
        return self.cri.Exec(container_id=self.main, cmd=["sh", "-c", line], **streams).url

    def attach(self, stdin):
        return self.cri.Attach(container_id=self.main, stdin=stdin, stdout=True, stderr=True).url

    def port_forward(self, *ports):
        return self.cri.PortForward(pod_sandbox_id=self.id, port=ports).url



def websocket(url, *protocols):
    return connect(url.replace("http", "ws", 1), subprotocols=protocols or None, proxy=None, max_size=None, legacy=True)


def channels(peer):
    """What arrives on each channel until the end."""
    found = {}
    for message in peer:
        is_text = isinstance(message, str)
        number, content = (int(message[0]), base64.b64decode(message[1:])) if is_text else (message[0], message[1:])
        found[number] = found.get(number, b"") + content
    return found


def dial(url, headers, method="POST"):
    address = urllib.parse.urlsplit(url)
    peer = socket.create_connection((address.hostname, address.port), timeout=PATIENCE)
    lines = [f"{method} {address.path} HTTP/1.1", *(f"{name}: {value}" for name, value in headers), "", ""]
    peer.sendall("\r\n".join(lines).encode())
    return peer


class SPDY:
    def __init__(self, url, protocol, *streams):
        upgrade = [("Host", "node"), ("Connection", "Upgrade"), ("Upgrade", "SPDY/3.1")]
        self.peer = dial(url, [*upgrade, ("X-Stream-Protocol-Version", protocol)])
        self.input, deflate = self.peer.makefile("rb"), zlib.compressobj()
        self.head = b"".join(iter(self.input.readline, b"\r\n")).decode()
        self.streams = {2 * index + 1: name for index, name in enumerate(streams)}
        for number, name in self.streams.items():
            block = struct.pack(">II", 1, 10) + b"streamtype" + struct.pack(">I", len(name)) + name.encode()
            content = struct.pack(">IIH", number, 0, 0) + deflate.compress(block) + deflate.flush(zlib.Z_SYNC_FLUSH)
            self.send(0x80030001, content)

    def send(self, first, content, flags=0):
        self.peer.sendall(struct.pack(">II", first, flags << 24 | len(content)) + content)

    def close(self):
        self.input.close()
        self.peer.close()

    def result(self):
        """What arrives on each stream until all have ended; pings are under their frame's first word."""
        found, waiting = {}, set(self.streams)
        with contextlib.closing(self):
            while waiting:
                first, second = struct.unpack(">II", self.input.read(8))
                name = self.streams.get(first, first)
                found[name] = found.get(name, b"") + self.input.read(second & 0xFFFFFF)
                waiting -= {first} if second >> 24 else set()
        return found


def exit_code(status):
    status = json.loads(status)
    return 0 if status["status"] == "Success" else int(status["details"]["causes"][0]["message"])


@scenario
def every_version_of_the_protocols(node):
    pod = Pod(node)
    talk = "echo out; echo err >&2; exit 3"
    for name in ["v5.channel.k8s.io", "v4.channel.k8s.io", "v4.base64.channel.k8s.io"]:
        found = channels(websocket(pod.exec(talk), name))
        same((found[1], found[2], exit_code(found[3])), (b"out\n", b"err\n", 3))
    for names in [[], ["channel.k8s.io"], ["base64.channel.k8s.io"]]:
        same(channels(websocket(pod.exec(talk), *names))[3], b"command terminated with non-zero exit code: 3")
    for name in ["v3.channel.k8s.io", "v2.channel.k8s.io", "channel.k8s.io"]:
        found = SPDY(pod.exec(talk), name, "error", "stdout", "stderr").result()
        same((found["stdout"], found["stderr"], found["error"][-7:]), (b"out\n", b"err\n", b"code: 3"))
    same(exit_code(channels(websocket(pod.exec("kill -9 $$"), "v4.channel.k8s.io"))[3]), 137)

    peer = websocket(pod.exec("wc -c", stdin=True), "v5.channel.k8s.io")
    peer.send(bytes(3_000_001))
    peer.send(b"\xff\x00")
    same(channels(peer)[1], b"3000000\n")
    client = SPDY(pod.exec("wc -c", stdin=True), "v4.channel.k8s.io", "error", "stdin", "stdout", "stderr")
    client.send(0x80030006, b"\0\0\0\7")
    client.send(3, bytes(3_000_000), flags=1)
    found = client.result()
    same((found["stdout"], exit_code(found["error"]), found[0x80030006]), (b"3000000\n", 0, b"\0\0\0\7"))

    resized = "until [ \"$(stty size)\" = '30 100' ]; do sleep 0.05; done; echo fits"
    peer = websocket(pod.exec(resized, tty=True), "v4.channel.k8s.io")
    peer.send(b'\4{"Width":100,"Height":30}')
    assert b"fits" in channels(peer)[1]

    missing = pod.cri.Exec(container_id=pod.main, cmd=["missing"], stdout=True).url
    assert "missing" in json.loads(channels(websocket(missing, "v4.channel.k8s.io"))[3])["message"]

    peer = websocket(pod.port_forward(81, 82), "v4.channel.k8s.io")
    peer.send(b"\0n")
    found = channels(peer)
    same((found[0], found[1], found[2]), (b"Q\0shop", b"Q\0", b"R\0"))
    assert b"nothing accepts connections on port 82" in found[3], found

    url = pod.exec("true")
    same(exit_code(channels(websocket(url, "v5.channel.k8s.io"))[3]), 0)
    for refused, names, status in [(url, [], 404), (url[:-1] + "x", [], 404), (pod.exec("true"), ["v9"], 403)]:
        try:
            websocket(refused, *names)
            raise AssertionError(f"{refused} is accepted")
        except InvalidStatus as error:
            same(error.response.status_code, status)


@scenario
def nothing_stays_when_clients_vanish(node):
    pod = Pod(node)

    def sleepers():
        # Process 1 inherits a killed orphan, and this one does not reap.
        count = "cat /proc/[0-9]*/stat | grep -F '(sleep) ' | grep -Fvc ') Z 1 '"
        return channels(websocket(pod.exec(count)))[1]

    sleepers()
    before = descriptors(node)
    streams = ["error", "stdin", "stdout", "stderr"]
    idle, flooding, unread, broken = (
        SPDY(pod.exec(command, stdin=True), "v4.channel.k8s.io", *streams)
        for command in ["exec sleep 3600"] * 2 + ["sleep 3600 & yes", "exec sleep 3600"]
    )
    unfinished = SPDY(pod.exec("true"), "v4.channel.k8s.io", "error")
    peer = websocket(pod.exec("exec sleep 3600", stdin=True), "v5.channel.k8s.io")
    until(lambda: sleepers() == b"5\n")
    flooding.peer.settimeout(0.3)
    with contextlib.suppress(TimeoutError):
        for _ in range(256):
            flooding.send(3, bytes(1 << 20))
        raise AssertionError("256 MiB were taken that nobody reads")
    broken.peer.sendall(b"\xff" * 64)
    until(lambda: sleepers() == b"4\n")
    peer.socket.shutdown(socket.SHUT_RDWR)
    for client in [idle, flooding, unread, broken, unfinished]:
        client.close()
    until(lambda: sleepers() == b"0\n")
    until(lambda: descriptors(node) <= before)


def api_server(pod):
    """As much of Kubernetes as kubectl needs. Like a kubelet, it passes upgrades on to the runtime's URL."""
    container = {"name": "main", "stdin": True}
    documents = {
        "/version": {"major": "1", "minor": "32", "gitVersion": "v1.32.0"},
        "/api": {"kind": "APIVersions", "versions": ["v1"]},
        "/apis": {"kind": "APIGroupList", "groups": []},
        "/api/v1": {"groupVersion": "v1", "resources": [{"name": "pods", "namespaced": True, "kind": "Pod"}]},
        "/api/v1/namespaces/default/pods/shop": {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": "shop", "namespace": "default"},
            "spec": {"containers": [container]},
            "status": {"phase": "Running"},
        },
    }

    def copy(source, target):
        with contextlib.suppress(OSError):
            while piece := source.recv(65536):
                target.sendall(piece)
        for peer in [source, target]:
            with contextlib.suppress(OSError):
                peer.shutdown(socket.SHUT_RDWR)

    class Handler(http.server.BaseHTTPRequestHandler):
        def log_message(self, *_):
            pass

        def do_GET(self):
            path, _, query = self.path.partition("?")
            query = urllib.parse.parse_qs(query)
            flags = {name: query.get(name) == ["true"] for name in ["stdin", "tty"]}
            urls = {
                "exec": lambda: pod.exec(query["command"][-1], **flags),
                "attach": lambda: pod.attach(flags["stdin"]),
                "portforward": pod.port_forward,
            }
            if url := urls.get(path.rpartition("/")[2]):
                with dial(url(), self.headers.items(), self.command) as runtime:
                    threading.Thread(target=copy, args=[self.connection, runtime], daemon=True).start()
                    return copy(runtime, self.connection)
            self.send_response(200 if path in documents else 404)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            return self.wfile.write(json.dumps(documents.get(path, {})).encode())

        do_POST = do_GET

    server = http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}"


@scenario
def kubectl_runs_attaches_and_forwards(node):
    if not shutil.which("kubectl"):
        raise Skipped("kubectl is not installed")
    pod = Pod(node)
    context = {"name": "own", "context": {"cluster": "own"}}
    cluster = {"name": "own", "cluster": {"server": api_server(pod)}}
    settings = {"kind": "Config", "clusters": [cluster], "contexts": [context], "current-context": "own"}
    node.environment |= {"KUBECONFIG": write(node.folder + "/kube.json", json.dumps(settings)), "HOME": node.folder}
    with open(node.folder + "/data", "wb") as file:
        file.write(os.urandom(4 << 20))
    for uses_websockets in ["false", "true"]:
        node.environment |= {f"KUBECTL_{name}_WEBSOCKETS": uses_websockets for name in ["REMOTE_COMMAND", "PORT_FORWARD"]}
        result = node.result("kubectl exec shop -- 'echo out; echo err >&2; exit 3'")
        same((result.returncode, result.stdout, result.stderr[:4]), (3, "out\n", "err\n"))
        # The reader is late, so that the command ends long before its output has been taken.
        node.sh("kubectl exec -i shop -- cat <data | (sleep 0.3; cmp - data)")
        typed = "script -qec \"stty rows 30 cols 100; kubectl exec -it shop -- '$WAIT'\" /dev/null"
        node.environment["WAIT"] = 'until stty size | grep "30 100"; do sleep 0.05; done'
        assert "30 100" in node.spawn(typed, stdin=subprocess.PIPE, stdout=subprocess.PIPE).stdout.read()

        attached = node.spawn("kubectl attach -i shop", stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        attached.stdin.write("echo attached $((6 * 7))\n")
        attached.stdin.flush()
        assert "attached 42\n" in iter(attached.stdout.readline, "")
        attached.kill()

        child, ports, errors = forwarding(node, "kubectl port-forward shop :80 :81 :82", 3)
        check_connections(ports, b"shop")
        same(ask(ports[82], b""), b"")
        errors.until(lambda line: "nothing accepts connections on port 82" in line)
        child.kill()


if __name__ == "__main__":
    main()
