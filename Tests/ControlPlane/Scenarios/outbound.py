"""One policy, proxy and CA for what the daemon calls. Tinyproxy alone knows the name of the server."""

import base64
import http.server
import json
import ssl
import threading

from holders import declare_backup
from node import free_port, main, read, same, scenario, until, write


def serve(node):
    """Returns the port of a server with the company's certificate, and the paths that it is asked for."""
    paths = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.rfile.read(int(self.headers["content-length"] or 0))
            paths.append(self.path)
            self.wfile.write(b"HTTP/1.0 %d \r\nContent-Length: 2\r\n\r\n{}" % (404 if "manifests" in self.path else 200))

        do_POST = do_GET

    node.sh("""openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out company.pem \
        -subj /CN=company -addext subjectAltName=DNS:far.test""")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(node.folder + "/company.pem", node.folder + "/key.pem")
    server = http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Handler)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_port, paths


@scenario
def through_the_proxy_of_a_company(node):
    port, paths = serve(node)
    proxy = free_port()
    write(node.folder + "/hosts", "127.0.0.1 far.test\n")
    write(node.folder + "/tinyproxy.conf", f"Port {proxy}\nListen 127.0.0.1\nBasicAuth ada hunter2\n")
    node.spawn("unshare -m sh -c 'mount --bind hosts /etc/hosts; exec tinyproxy -d -c tinyproxy.conf' >tinyproxy.log")
    outbound = {"proxy": f"http://127.0.0.1:{proxy}", "proxyLoginFile": write(node.folder + "/login", "ada:hunter2\r\n")}
    node.start(outbound=outbound | {"ca": node.folder + "/company.pem", "deny": ["203.0.113.0/24"]})
    node.sh("aether secret create key value=0123456789")
    far, denied = f"far.test:{port}", "203.0.113.7"
    node.sh(f"aether agent create scout --isolation cell --egress {far}=key --egress {denied}")

    same(node.sh(f"aether agent exec scout -- curl -sS https://{far}/agent"), "{}")
    # Without a secret, the agent's own programs see the company's certificate.
    node.sh(f"aether agent create plain --isolation cell --egress {far}")
    same(node.sh(f"aether agent exec plain -- curl -sS https://{far}/plain"), "{}")
    declare_backup(node, f"s3:https://{far}/bucket", {"AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "b"})
    node.spawn("aether backup list all >>log 2>&1")
    until(lambda: any(path.startswith("/bucket") for path in paths))
    node.apply("Alert", "all", wait="Ready", webhook={"url": f"https://{far}/alert"})
    node.sh("aether alert test all")
    node.result(f"aether image pull {far}/shop")
    until(lambda: {"/agent", "/alert", "/v2/shop/manifests/latest"} <= set(paths))

    assert "outbound.deny" in node.sh(f"aether agent exec scout -- curl -sS {denied}")
    node.refuses(f"aether image pull {denied}/shop", "outbound.deny")
    node.apply("Backup", "denied", wait=None, **node.get("backup all")["spec"] | {"repository": f"s3:https://{denied}/bucket"})
    node.refuses("aether backup list denied", "outbound.deny")
    for host in [denied, denied + "."]:
        node.apply("Alert", "all", wait=None, webhook={"url": f"https://{host}/"})
        node.refuses("aether alert test all >&2", "outbound.deny")
    assert "hunter2" not in read(node.folder + "/log")


@scenario
def local_addresses_of_apps_need_a_right(node):
    def manifest(is_local):
        source = {"data": base64.b64encode(b"\0asm\1\0\0\0").decode()}
        spec = {"source": source, "network": {"allowLocal": is_local}}
        return json.dumps({"kind": "App", "metadata": {"name": "fetcher"}, "spec": spec})

    def apply_as(user):
        token = node.sh(f"aether user add {user} >/dev/null; aether user token {user}")
        return f"AETHER_TOKEN={token} aether --server https://127.0.0.1:{node.port} --ca state/pki/bundle.pem apply -f -"

    node.start(policy={"users": {"bob": {"namespaces": ["network"]}}})
    ada = apply_as("ada")
    node.refuses(ada, "spec.network.allowLocal", manifest(True))
    node.sh(ada, manifest(False))
    node.refuses(ada, "namespaces: [network]", manifest(True))
    same(node.get("app fetcher --owner ada")["spec"]["network"]["allowLocal"], False)
    node.sh(apply_as("bob"), manifest(True))
    # What an administrator has declared, its owner can apply again.
    node.sh("aether apply --owner ada -f -", manifest(True))
    node.sh(ada, manifest(True))


main()
