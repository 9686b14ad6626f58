"""Certificates by ACME for several names, through DNS with lego and BIND, and renewals that the CA asks for."""

import base64
import datetime
import http.server
import json
import os
import ssl
import threading

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from node import free_port, main, read, same, scenario, scenarios, until, write
from routes import Pebble, curl, is_open, make_certificate, served, start, status

scenarios.clear()

PATHS = [{"redirect": {"to": "/elsewhere"}}]
ACME = {"issuer": "acme"}
ZONE = "$TTL 1\n@ SOA ns admin 1 1 1 1 1\n@ NS ns\nns A 127.0.0.1\n"


def names(node, host):
    certificate = x509.load_pem_x509_certificate(served(node, host).encode())
    return sorted(
        name.value for name in certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    )


@scenario
def one_certificate_has_all_names(node):
    pebble = Pebble(node, domainBlocklist=["blocked.test"])
    start(node, acme=pebble.acme)
    pebble.start(httpPort=node.http)
    spec = {"host": "shop.test", "paths": PATHS, "tls": ACME, "allow": ["192.0.2.1"], "redirectAliases": True}
    node.apply("Route", "shop", wait="Ready", aliases=["www.shop.test"], **spec)
    same(names(node, "www.shop.test"), ["shop.test", "www.shop.test"])

    # A name that the CA refuses costs the others nothing, also after a restart.
    node.apply("Route", "shop", wait=None, aliases=["www.shop.test", "blocked.test"], **spec)
    until(lambda: "rejectedIdentifier" in status(node, "shop").get("message", ""))
    node.kill()
    node.sh(f"aetherd end-work --root {node.root}")
    node.start()
    until(lambda: node.succeeds(curl(node, "shop.test", "root.pem")))
    node.apply("Route", "shop", wait=None, aliases=["shop.example"], **spec)
    until(lambda: node.succeeds(curl(node, "shop.example", "root.pem")))
    wildcard = {"kind": "Route", "metadata": {"name": "b"}, "spec": spec | {"host": "b.test", "aliases": ["*.b.test"]}}
    node.refuses("aether apply -f -", "routes.acme.dns", json.dumps(wildcard))


def start_bind(node):
    """Starts an authoritative server for `test`, and returns its address and the key for updates."""
    port, key = free_port(), base64.b64encode(os.urandom(32)).decode()
    write(node.folder + "/test.zone", ZONE)
    configuration = f"""
        options {{ directory "{node.folder}"; listen-on port {port} {{ 127.0.0.1; }}; listen-on-v6 {{ none; }};
            recursion no; dnssec-validation no; pid-file none; session-keyfile none; }};
        controls {{ }};
        key "lego." {{ algorithm hmac-sha256; secret "{key}"; }};
        zone "test" {{ type primary; file "test.zone"; update-policy {{ grant lego. zonesub TXT; }}; }};"""
    # AppArmor confines the program by its path, and would keep it from the scenario's folder.
    node.sh("cp /usr/sbin/named named")
    node.spawn(f"./named -g -n 1 -c {write(node.folder + '/named.conf', configuration)} >named.log 2>&1")
    until(lambda: node.result(f"dig +short -p {port} @127.0.0.1 ns.test").stdout.strip() == "127.0.0.1")
    return f"127.0.0.1:{port}", key


@scenario
def wildcards_and_private_hosts(node):
    binding = "c2l4dGVlbiBieXRlcyBvciBtb3JlIG9mIGEga2V5IGhlcmU"
    address, key = start_bind(node)
    pebble = Pebble(node, externalAccountBindingRequired=True, externalAccountMACKeys={"id": binding})
    pebble.command = f"pebble -strict -config pebble.json -dnsserver {address} >pebble.log 2>&1"

    def write_credentials(secret):
        lines = f"\ufeff# For BIND\r\nRFC2136_NAMESERVER={address}\r\nexport RFC2136_TSIG_KEY=lego\r\n"
        lines += f'RFC2136_TSIG_ALGORITHM=hmac-sha256. # as in BIND\nRFC2136_TSIG_SECRET="{secret}" # a key\n'
        lines += "RFC2136_SEQUENCE_INTERVAL=1\nRFC2136_POLLING_INTERVAL=1\n"
        os.chmod(write(node.folder + "/dns.env", lines), 0o600)

    write_credentials(key)
    dns = {"provider": "rfc2136", "environmentFile": node.folder + "/dns.env", "domains": ["home.test"]}
    dns |= {"resolvers": [address], "waitForAllServers": False}
    account = {"keyID": "id", "keyFile": write(node.folder + "/binding", binding)}
    start(node, acme=pebble.acme | {"dns": dns, "externalAccount": account})
    # The CA cannot reach the proxy.
    pebble.start(httpPort=free_port())
    aliases = ["*.shop.test", "www.shop.test"]
    node.apply("Route", "shop", wait="Ready", host="shop.test", aliases=aliases, paths=PATHS, tls=ACME)
    same(names(node, "a.shop.test"), ["*.shop.test", "shop.test"])
    node.sh(curl(node, "www.shop.test", "root.pem"))
    node.apply("Route", "nas", wait="Ready", host="nas.home.test", paths=PATHS, tls=ACME)
    node.sh(curl(node, "nas.home.test", "root.pem"))
    same(node.sh(f"dig +short -p {address.split(':')[1]} @127.0.0.1 TXT _acme-challenge.nas.home.test"), "")

    wrong = base64.b64encode(os.urandom(32)).decode()
    write_credentials(wrong)
    node.apply("Route", "bad", wait="Failed", host="bad.home.test", paths=PATHS, tls=ACME)
    assert "lego has failed" in status(node, "bad")["message"], status(node, "bad")
    os.chmod(node.folder + "/dns.env", 0o644)
    node.apply("Route", "open", wait="Failed", host="open.home.test", paths=PATHS, tls=ACME)
    assert "environmentFile cannot be used" in status(node, "open")["message"], status(node, "open")
    node.holds_nowhere(key, wrong)


def encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def decoded(text):
    return base64.urlsafe_b64decode(text + "==")


def day(number):
    return datetime.datetime.now(datetime.UTC).replace(microsecond=0) + datetime.timedelta(days=number)


class Authority(http.server.BaseHTTPRequestHandler):
    """A CA with the renewal information of RFC 9773, which Debian's Pebble lacks. It validates no names."""

    def log_message(self, *_):
        pass

    def reply(self, code, body, **headers):
        content = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(code)
        for name, value in (headers | {"Replay-Nonce": os.urandom(8).hex(), "Content-Length": len(content)}).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(content)

    def do_GET(self):
        server = self.server
        if self.path == "/directory":
            resources = ["newNonce", "newAccount", "newOrder", "renewalInfo"]
            return self.reply(200, {name: f"{server.url}/{name}" for name in resources})
        if self.path == "/newNonce":
            return self.reply(200, b"")
        window = server.windows.get(self.path.removeprefix("/renewalInfo/"))
        if not window:
            return self.reply(404, {})
        start, end = (day(number).isoformat() for number in window)
        return self.reply(200, {"suggestedWindow": {"start": start, "end": end}}, **{"Retry-After": 21600})

    do_HEAD = do_GET

    def do_POST(self):
        server = self.server
        payload = json.loads(
            decoded(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["payload"]) or "{}"
        )
        if self.path == "/newOrder":
            server.replaced.append(payload.get("replaces"))
            server.chain = None
        elif self.path == "/finalize":
            server.issue(x509.load_der_x509_csr(decoded(payload["csr"])))
        elif self.path == "/certificate":
            return self.reply(200, server.chain)
        order = {"status": "valid" if server.chain else "ready", "authorizations": []}
        order |= {name: f"{server.url}/{name}" for name in ["finalize", "certificate"]}
        return self.reply(200, order, Location=server.url + "/order")


class AuthorityServer(http.server.ThreadingHTTPServer):
    def __init__(self, node):
        super().__init__(("127.0.0.1", free_port()), Authority)
        self.url = f"https://127.0.0.1:{self.server_address[1]}"
        self.root = x509.load_pem_x509_certificate(make_certificate(node, "ca", "IP:127.0.0.1").encode())
        self.key = serialization.load_pem_private_key(read(node.folder + "/ca.key").encode(), None)
        self.windows, self.replaced, self.chain, self.next_window = {}, [], None, (70, 72)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(node.folder + "/ca.pem", node.folder + "/ca.key")
        self.socket = context.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def issue(self, request):
        # Its first bit is set, so that its DER form begins with a zero byte.
        serial = b"\x00\x87" + os.urandom(8)
        identifier = x509.AuthorityKeyIdentifier.from_issuer_public_key(self.key.public_key())
        builder = x509.CertificateBuilder(
            self.root.subject, self.root.subject, request.public_key(), int.from_bytes(serial, "big")
        )
        builder = builder.not_valid_before(day(-1)).not_valid_after(day(89)).add_extension(identifier, critical=False)
        builder = builder.add_extension(request.extensions[0].value, critical=False)
        self.chain = builder.sign(self.key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)
        self.windows[f"{encoded(identifier.key_identifier)}.{encoded(serial)}"] = self.next_window


@scenario
def the_ca_decides_when_to_renew(node):
    authority = AuthorityServer(node)
    start(
        node,
        acme={"directory": authority.url + "/directory", "authority": node.folder + "/ca.pem", "agreeToTerms": True},
    )
    node.apply("Route", "shop", wait="Ready", host="shop.test", paths=PATHS, tls=ACME)

    def certificate(field):
        return status(node, "shop")["certificate"].get(field)

    until(lambda: day(69) < datetime.datetime.fromisoformat(certificate("renewAt")) < day(73))
    first, [identifier] = served(node, "shop.test"), authority.windows

    # The CA is going to revoke it, and has the same opinion of the next one.
    authority.windows[identifier] = authority.next_window = (-2, -1)
    node.kill()
    node.start()
    until(lambda: is_open(node.https) and served(node, "shop.test") != first)
    until(lambda: certificate("retryAt"))
    same(authority.replaced, [None, identifier])
    same(status(node, "shop")["phase"], "Ready")


main()
