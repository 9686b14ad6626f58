"""`ADD` of URLs and repositories, from a server in a network namespace of the test."""

import ctypes
import http.server
import os
import shutil
import socket
import ssl
import subprocess
import threading

from building import BUILDAH, build, fails, nothing_is_left, put, start, unpacked, user
from node import PROGRAMS, free_port, main, read, same, scenario, write

# All are addresses of that server. To the daemon, the first three are public.
PUBLIC, PROXIED, DENIED, PRIVATE = (
    "203.0.113.7",
    "203.0.113.8",
    "203.0.113.9",
    "192.168.77.2",
)
WEB = f"http://{PUBLIC}"
GIT = "git -c user.name=Ada -c user.email=ada@example.com -c protocol.file.allow=always"


class Handler(http.server.SimpleHTTPRequestHandler):
    """Files and repositories of the scenario's folder `www`; `/to/URL` redirects."""

    folder, requests = "", ()

    def __init__(self, *arguments):
        super().__init__(*arguments, directory=self.folder)

    def log_message(self, *_):
        pass

    def do_GET(self):
        Handler.requests += (
            (
                self.connection.getsockname()[0],
                self.path,
                self.headers["authorization"],
            ),
        )
        path, _, query = self.path.partition("?")
        if path.startswith("/to/"):
            self.wfile.write(
                f"HTTP/1.0 302 \r\nContent-Length: 0\r\nLocation: {self.path[4:]}\r\n\r\n".encode()
            )
        elif ".git/" in path:
            variables = {
                "GIT_PROJECT_ROOT": self.folder,
                "GIT_HTTP_EXPORT_ALL": "1",
                "REQUEST_METHOD": self.command,
            }
            variables |= {
                "PATH_INFO": path,
                "QUERY_STRING": query,
                "CONTENT_TYPE": self.headers["content-type"] or "",
            }
            variables["GIT_PROTOCOL"] = self.headers["git-protocol"] or ""
            body = self.rfile.read(int(self.headers["content-length"] or 0))
            backend = ["git", "-c", "safe.directory=*", "http-backend"]
            answer = subprocess.run(
                backend, input=body, env=variables, capture_output=True, check=False
            ).stdout
            status = 404 if answer.startswith(b"Status") else 200
            length = len(answer.partition(b"\r\n\r\n")[2])
            self.wfile.write(
                b"HTTP/1.0 %d \r\nContent-Length: %d\r\n" % (status, length) + answer
            )
        else:
            super().do_GET()

    do_POST = do_GET


def far_sockets():
    """Sockets for ports 80 and 443 at the other end of a link."""
    sockets = []

    def make():
        # A thread has a network namespace of its own.
        same(ctypes.CDLL(None).unshare(0x40000000), 0)
        addresses = "".join(
            f"ip addr add {address}/24 dev far; "
            for address in [PUBLIC, PROXIED, DENIED, PRIVATE]
        )
        subprocess.run(
            [
                "sh",
                "-ec",
                f"ip link add far up type veth peer name near netns {os.getpid()}; {addresses}",
            ],
            check=True,
        )
        sockets.extend(socket.create_server(("", port)) for port in [80, 443])

    thread = threading.Thread(target=make)
    thread.start()
    thread.join()
    near = "ip addr add 203.0.113.1/24 dev near; ip addr add 192.168.77.1/24 dev near; ip link set near up"
    subprocess.run(["sh", "-ec", near], check=True)
    return sockets


def run(listener):
    server = http.server.ThreadingHTTPServer(None, Handler, bind_and_activate=False)
    server.socket = listener
    threading.Thread(target=server.serve_forever, daemon=True).start()


def serve(node):
    """Returns the first commit of the repository `shop`, which has the tag v1 and a submodule."""
    Handler.folder, Handler.requests = node.folder + "/www", ()
    return node.sh(f"""mkdir -p www/files; cd www; echo one >files/tool; touch -d @1000000000 files/tool; cp -p files/tool 'files/a b'
        tar -czf files/packed.tgz -C files tool
        git init -q -b main lib.git; cd lib.git; echo lib >lib; git add .; {GIT} commit -qm lib; cd ..
        git init -q -b main shop.git; cd shop.git; mkdir docs; echo 1 >docs/page; echo run >run; chmod +x run; ln -s /etc etc
        {GIT} submodule -q add ../lib.git lib; git add .; {GIT} commit -qm one; {GIT} tag -am v1 v1; git rev-parse HEAD
        echo 2 >docs/page; {GIT} commit -qam two""")


def files(node, text, options="", prefix=""):
    """Builds on `scratch`, and returns the files of the image with their contents."""
    build(node, "FROM scratch\n" + text, options, prefix)
    node.sh(f"rm -rf ours; {prefix} aether image export app -o app.tar")
    listed, _ = unpacked(node, "oci-archive:app.tar", "ours")
    top = node.folder + "/ours/rootfs/"
    return listed, lambda *names: [read(top + name) for name in names]


PLAIN, SECURE = far_sockets()
run(PLAIN)


@scenario
def files_and_repositories(node):
    first = serve(node)
    start(node)
    put(node, {"local": "local"})
    digest = "sha256:" + node.sh("sha256sum www/files/tool")[:64]
    text = f"""ADD {WEB}/files/tool /renamed
ADD --chmod=755 --chown=33:50 {WEB}/files/tool /bin/
ADD {WEB}/files/packed.tgz local /mixed/
"""
    ours, _ = files(node, text)
    same(node.sh("stat -c '%a %Y' ours/rootfs/renamed"), "600 1000000000")
    put(node, {"Dockerfile": "FROM scratch\n" + text})
    node.sh(
        f"env -u http_proxy -u HTTP_PROXY {BUILDAH} build -q --isolation chroot -t oci:peer app"
    )
    same(ours, unpacked(node, "oci:peer", "theirs")[0])

    text = f"""ADD --unpack=true --checksum={digest} {WEB}/to//files/a%20b?token=1 /
ADD --unpack=true {WEB}/files/packed.tgz /unpacked
ADD {WEB}/shop.git /head
ADD --keep-git-dir --checksum={first[:7]} {WEB}/shop.git#v1 /tagged
ADD {WEB}/shop.git#{first[:9]}:docs /short
ADD --chown=33 --exclude=run {WEB}/shop.git?ref={first}&submodules=false /pinned
"""
    listed, contents = files(node, text)
    same(contents("a b", "unpacked/tool", "head/lib/lib"), ["one", "one", "lib"])
    same(
        contents(
            "head/docs/page", "tagged/docs/page", "short/page", "pinned/docs/page"
        ),
        ["2", "1", "1", "1"],
    )
    expected = [
        "./head/run f 755 0:0  1",
        "./head/etc l 777 0:0 /etc 1",
        "./pinned/docs/page f 644 33:33  1",
    ]
    same(set(expected) - listed, set())
    same(
        {line.split()[0] for line in listed}
        & {"./head/.git", "./head/lib/.git", "./pinned/run", "./pinned/lib/lib"},
        set(),
    )
    same(
        node.sh(
            "cd ours/rootfs/tagged; git describe; git status --short; git remote get-url origin"
        ),
        f"v1\n{WEB}/shop.git",
    )

    options = f"--build-context shop={WEB}/shop.git#v1:docs --build-context packed={WEB}/files/packed.tgz"
    _, contents = files(
        node, "COPY --from=shop page /\nCOPY --from=packed tool /", options
    )
    same(contents("page", "tool"), ["1", "one"])

    # Contents decide, not times. What is pinned needs no network.
    text = f"FROM scratch\nADD {WEB}/shop.git /a\nADD {WEB}/files/tool /b\n"
    pinned = f"FROM scratch\nADD --checksum={digest} {WEB}/files/tool /\nADD {WEB}/shop.git#{first} /\n"
    before = build(node, text).stdout, build(node, pinned).stdout
    node.sh("touch www/files/tool")
    same(
        (build(node, text).stdout, build(node, pinned, "--network none").stdout), before
    )
    node.sh("echo two >www/files/tool")
    same(build(node, text).stderr.count("cached"), 1)
    node.sh(f"cd www/shop.git; echo 3 >docs/page; {GIT} commit -qam three")
    same(build(node, text).stderr.count("cached"), 0)

    fails(node, pinned, f"-:2: {WEB}/files/tool: its checksum is sha256:", "--no-cache")
    fails(
        node, f"FROM scratch\nADD --checksum={first} {WEB}/shop.git /", f"not {first}"
    )
    fails(
        node,
        f"FROM scratch\nADD {WEB}/missing?token=1 /",
        f"/missing: {PUBLIC} answers with status 404",
    )
    fails(node, f"FROM scratch\nADD {WEB}/shop.git#missing /", "remote ref missing")
    fails(node, f"FROM scratch\nADD {WEB}/shop.git#:run /", "has no folder run")
    fails(
        node,
        f"FROM scratch\nADD {WEB}{'/to/' * 11}/files/tool /",
        "more than 10 redirects",
    )
    nothing_is_left(node)


@scenario
def addresses_logins_and_quota(node):
    serve(node)
    node.sh(f"""openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out company.pem \
        -subj /CN=company -addext subjectAltName=IP:{PROXIED}; printf hunter2 >token""")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(node.folder + "/company.pem", node.folder + "/key.pem")
    run(tls.wrap_socket(SECURE, server_side=True))
    own = socket.create_server(("127.0.0.1", free_port()))
    run(own)
    local, proxy = f"127.0.0.1:{own.getsockname()[1]}", free_port()
    write(
        node.folder + "/tinyproxy.conf",
        f"Port {proxy}\nListen 127.0.0.1\nBasicAuth ada secret\nLogLevel Connect\n",
    )
    node.spawn("stdbuf -oL tinyproxy -d -c tinyproxy.conf >tinyproxy.log")
    outbound = {
        "proxy": f"http://127.0.0.1:{proxy}",
        "proxyLoginFile": write(node.folder + "/login", "ada:secret"),
    }
    start(
        node,
        outbound=outbound
        | {"noProxy": [PUBLIC], "deny": [DENIED], "ca": node.folder + "/company.pem"},
    )
    ada = user(node, "ada")

    for path in ["files/tool", "lib.git"]:
        Handler.requests = ()
        for origin, message, options in [
            (PUBLIC, "has no network", "--network none"),
            (PUBLIC, "not among the hosts of --egress", f"--egress {PUBLIC}:443"),
            (PRIVATE, "is in a private network, which needs --egress", ""),
            (local, "is the node itself", ""),
            (DENIED, "outbound.deny", f"--egress {DENIED}"),
            (f"{PUBLIC}/to/http://{local}", "is the node itself", ""),
            (local, "namespaces.network", "--network host"),
        ]:
            fails(
                node,
                f"FROM scratch\nADD http://{origin}/{path} /",
                message,
                options,
                ada,
            )
        same(
            [
                request
                for request in Handler.requests
                if not request[1].startswith("/to/")
            ],
            [],
        )
        build(
            node,
            f"FROM scratch\nADD http://{PRIVATE}/{path} /",
            f"--egress {PRIVATE}:80",
            ada,
        )
        build(node, f"FROM scratch\nADD http://{local}/{path} /", "--network host")
        count = read(node.folder + "/tinyproxy.log").count(f"CONNECT {PROXIED}:443")
        build(node, f"FROM scratch\nADD https://{PROXIED}/{path} /", prefix=ada)
        assert (
            read(node.folder + "/tinyproxy.log").count(f"CONNECT {PROXIED}:443") > count
        )
    fails(
        node,
        f"FROM scratch\nADD https://{PROXIED}/to/{WEB}/files/tool /",
        "from HTTPS to HTTP",
    )
    for url, message in [
        (f"http://{local}/lib.git", "is the node itself"),
        ("file:///tmp/checkout/files", "not allowed"),
    ]:
        node.sh(
            f"cd www/shop.git; git config -f .gitmodules submodule.lib.url {url}; {GIT} commit -qam moved"
        )
        fails(node, f"FROM scratch\nADD {WEB}/shop.git /", message)

    # A login goes to its own server only.
    node.sh(
        f"cd www/shop.git; git config -f .gitmodules submodule.lib.url http://{PROXIED}/lib.git; {GIT} commit -qam moved"
    )
    Handler.requests = ()
    text = f"ADD {WEB}/to/http://{PROXIED}/files/tool /\nADD --keep-git-dir {WEB}/shop.git /"
    files(
        node,
        text,
        f"--secret id=HTTP_AUTH_TOKEN_{PUBLIC},src=token --secret id=GIT_AUTH_TOKEN,src=token",
    )
    basic = "Basic " + node.sh("printf x-access-token:hunter2 | base64")
    logins = {(PUBLIC, "Bearer hunter2"), (PUBLIC, basic), (PROXIED, None)}
    same({(address, login) for address, _, login in Handler.requests}, logins)
    node.sh(f"grep -q -e hunter2 -e '{basic}' app.tar log", status=1)

    node.sh("aether user quota ada disk=8Mi; head -c 16M /dev/urandom >www/files/large")
    fails(node, f"FROM scratch\nADD {WEB}/files/large /", "quota", prefix=ada)
    node.sh("aether user allow ada --actions get,apply")
    fails(node, f"FROM scratch\nADD {WEB}/files/tool /", "may not exec", prefix=ada)
    nothing_is_left(node)


@scenario
def without_root(node):
    serve(node)
    node.sh("mkdir app programs; cp $AETHER_INIT programs/aether-init")
    shutil.copy(PROGRAMS + "/aetherd", node.folder + "/programs")
    node.sh("chown 65534:65534 .")
    nobody = "setpriv --reuid 65534 --regid 65534 --clear-groups env AETHER_INIT=$PWD/programs/aether-init PATH=programs"
    node.start(prefix=nobody)
    _, contents = files(node, f"ADD {WEB}/files/tool {WEB}/shop.git /")
    same(contents("tool", "lib/lib"), ["one", "lib"])


main()
