"""Pushes, pulls and logins, with Docker's registry and skopeo as oracles, and a registry that is as odd as some are."""

import base64
import json
import os
import tarfile
import threading
import urllib.parse

from node import free_port, main, read, same, scenario, until, write
from registry_server import Registry, digest, layer


def start(node, **configuration):
    """With the image `box`, and a Docker configuration of its own."""
    node.environment |= {"DOCKER_CONFIG": node.folder + "/docker", "PATH": node.folder + "/helpers:" + node.environment["PATH"]}
    node.sh("""mkdir -p files/bin docker helpers app; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
        echo old >files/old; tar -C files -cf box.tar .""")
    node.start(**configuration)
    node.sh("aether image import box.tar")


def docker(node, **configuration):
    write(node.folder + "/docker/config.json", json.dumps(configuration))


def encoded(login):
    return base64.b64encode(login.encode()).decode()


def docker_registry(node):
    """Its user is ada, with the password sesame."""
    host = f"127.0.0.1:{free_port()}"
    node.sh("""perl -e 'print "ada:", crypt("sesame", q($2b$04$abcdefghijklmnopqrstuu)), "\\n"' >users""")
    write(
        node.folder + "/registry.yml",
        f"{{version: 0.1, storage: {{filesystem: {{rootdirectory: blobs}}}}, http: {{addr: '{host}'}}, "
        "auth: {htpasswd: {realm: test, path: users}}}",
    )
    node.spawn("docker-registry serve registry.yml >requests 2>/dev/null")
    until(lambda: node.succeeds(f"curl -s {host}"))
    return host


def uploads(node):
    return node.sh("find blobs -name data -path '*/sha256/*' -printf '%i %T@\\n' | sort; find blobs -name startedat")


@scenario
def what_is_pushed_is_what_others_pull(node):
    host = docker_registry(node)
    start(node)
    text = "FROM box\nRUN rm /old && echo new >/a && ln /a /b && chown 33:34 /a && chmod 4755 /a\nSTOPSIGNAL SIGQUIT"
    built = node.sh("aether image build -q --network none -f - app", text).split()[1]
    same(node.sh(f"aether image tag app {host}/app:1"), f"{host}/app:1 {built}")
    details = json.loads(node.sh("aether image inspect app"))
    same((details["names"], details["ociConfiguration"]["config"]["StopSignal"]), ([f"{host}/app:1", "app:latest"], "SIGQUIT"))
    same(len(json.loads(node.sh("aether image inspect app box"))["items"]), 2)
    steps = json.loads(node.sh("aether image history app -o json"))["items"]
    same([(step["createdBy"][:6], min(step["size"], 5)) for step in steps], [("STOPSI", 0), ("RUN rm", 4), ("", 5)])
    assert "STOPSIGNAL SIGQUIT" in node.sh("aether image history app").splitlines()[1]
    node.refuses("aether image tag app Upper", "lower case")
    node.refuses(f"aether image tag app a@{built}", "without a digest")
    node.refuses("aether image tag none a", "there is no image")
    node.refuses(f"aether image push {built[7:19]}", "destination")
    node.refuses(f"aether image push {host}/app:1", "pushing needs a login")
    node.refuses(f"aether image push app 127.0.0.1:{free_port()}/app", "connect")

    docker(node, auths={f"http://{host}/v2/": {"auth": encoded("ada:sesame")}})
    pushed = node.sh(f"aether image push {host}/app:1").split()[1]
    source = f"docker://{host}/app:1"
    same(json.loads(node.sh(f"skopeo inspect --tls-verify=false --creds ada:sesame {source}"))["Digest"], pushed)
    node.sh(f"skopeo copy -q --src-tls-verify=false --src-creds ada:sesame {source} oci:layout:1; umoci unpack --image layout:1 out")
    same(node.sh("cd out/rootfs; ls; stat -c '%a %u:%g %h' a; cat b; cmp bin/busybox /bin/busybox"), "a\nb\nbin\n4755 33:34 2\nnew")
    # Neither a restart nor a round trip changes the digests, so nothing is uploaded again.
    before = uploads(node)
    node.sh(f"aether image delete --purge {built} box; aether image prune")
    node.kill()
    node.start()
    same(node.sh(f"aether run --rm {host}/app:1 cat /b"), "new")
    same(node.sh(f"aether image push {host}/app:1 {host}/app:2"), f"{host}/app:2 {pushed}")
    same(uploads(node), before)

    # Helpers are asked for one registry each, and only when something must be pulled.
    answer = json.dumps({"Username": "ada", "Secret": "sesame"})
    write(node.folder + "/helpers/docker-credential-one", f"#!/bin/sh\necho $1 $(cat) >>asked\necho '{answer}'\n")
    node.sh(f"chmod +x helpers/*; aether image delete --purge {pushed}")
    docker(node, credsStore="missing", credHelpers={host: "one", "other.example": "one"})
    for _ in range(2):
        node.sh("aether image build -q -f - app", f"ARG TAG=2\nFROM {host}/app:$TAG")
    same(read(node.folder + "/asked"), f"get {host}")
    write(node.folder + "/compose.yaml", f"services: {{web: {{image: '{host}/app:1'}}}}")
    node.sh("aether compose -p shop pull")
    # A login that is broken or refused does not hide the secret.
    node.sh(f"aether secret create login --registry {host} --username ada", "sesame")
    docker(node, credsStore="missing")
    result = node.result(f"aether image pull {host}/app:1")
    assert result.returncode == 0 and "docker-credential-missing: not found" in result.stderr, result
    docker(node, auths={host: {"auth": encoded("ada:stale")}})
    node.sh(f"aether image pull {host}/app:1; aether image push {host}/app:1")
    node.holds_nowhere("sesame", "ada:stale")


@scenario
def who_may_push(node):
    host, unlisted = docker_registry(node), Registry()
    rule = {"users": ["bob"], "names": ["bob-*"]}
    start(node, images={"registries": {host: {"plainHTTP": True}}}, policy={"access": [rule]})
    bob, eve, vic = (
        "AETHER_TOKEN=" + node.sh(f"aether user add {words} >&2; aether user token {words.split()[0]}")
        for words in ["bob", "eve", "vic --role viewer"]
    )
    node.sh(f"{bob} aether image import box.tar; {eve} aether image import box.tar; aether image tag box mine")
    for owner in "", "--owner bob":
        node.sh(f"aether {owner} secret create login --registry {host} --username ada", "sesame")
    node.refuses(f"{eve} aether image push box {host}/box", "pushing needs a login")
    node.refuses(f"{eve} aether --owner bob image push box {host}/box", "acting for bob")
    node.refuses(f"{bob} aether image push box {host}/box", 'may not get Secret "login"')
    for command in f"push mine {host}/box", "tag mine ours", "inspect mine", "history mine":
        node.refuses(f"{eve} aether image {command}", "there is no image")
    for command in f"push box {host}/box", "tag box ours":
        node.refuses(f"{vic} aether image {command}", "viewer")
    node.refuses(f"{eve} aether image push box {unlisted.host}/box", "images.registries")
    for address_of_a_cell in "10.203.0.7", "[fd61:6574:6865:7200::7]":
        node.refuses(f"{eve} aether image pull {address_of_a_cell}:5000/box", "one of its cells")
    same(unlisted.requests, [])
    node.sh(f"{bob} aether secret create bob-login --registry {host} --username ada", "sesame")
    node.sh(f"{bob} aether image push box {host}/box")


@scenario
def tokens_and_uploads_elsewhere(node):
    start(node)
    forms, broken = [], []

    def store(request):
        if not broken:
            broken.append(request.rfile.read(1000))
            return True
        content = request.body()
        same(urllib.parse.parse_qs(request.path.split("?")[1]), {"signature": ["a/b"], "digest": [digest(content)]})
        registry.contents[digest(content)] = content
        return request.reply(201)

    def answer(request):
        path = request.path.split("?")[0]
        if path == "/token":
            forms.append(urllib.parse.parse_qs(request.body().decode()))
            if forms[-1].get("refresh_token") != ["a&b"]:
                return request.reply(400, {"error": "invalid_grant", "error_description": "it has expired"})
            return request.reply(200, {"access_token": "valid"})
        if path.startswith("/v2/denied/"):
            return request.reply(403, {"errors": [{"code": "DENIED", "message": "Your token has expired."}]})
        if request.headers["Authorization"] != "Bearer valid":
            challenge = f'Bearer realm="http://{registry.host}/token",service="odd",scope="repository:box:pull"'
            return request.reply(401, WWW_Authenticate=challenge)
        if request.command == "POST":
            return request.reply(202, Location="session?signature=a%2Fb")
        if request.command == "PUT" and path == "/v2/box/blobs/uploads/session":
            request.body()
            return request.reply(307, Location=f"//{storage.host}/bucket?{request.path.split('?')[1]}")
        if request.command == "PUT":
            registry.contents[path.rsplit("/", 1)[1]] = request.body()
            return request.reply(201)
        return False

    registry, storage = Registry(answer), Registry(store)
    docker(node, auths={registry.host: {"identitytoken": "old"}})
    node.refuses(f"aether image push box {registry.host}/box", "is not accepted, or gives no access: it has expired")
    docker(node, auths={registry.host: {"auth": encoded("0000:"), "identitytoken": "a&b"}, storage.host: {"auth": encoded("a:b")}})
    forms.clear()
    pushed = node.sh(f"aether image push box {registry.host}/box").split()[1]
    same(digest(registry.contents["latest"]), pushed)
    same([(form["scope"], form["service"]) for form in forms], [(["repository:box:pull,push"], ["odd"])])
    same([(method, login) for method, _, login in storage.requests], [("PUT", None)] * 3)
    same(node.sh(f"aether run --rm {registry.host}/box cat /old"), "old")
    node.sh(f"aether image tag box {registry.host}/denied")
    for verb in "pull", "push":
        node.refuses(f"aether image {verb} {registry.host}/denied", "Your token has expired.")


@scenario
def odd_layers_and_an_outage(node):
    start(node)
    outages = []

    def answer(request):
        content = registry.contents.get(request.path.rsplit("/", 1)[1], b"")
        if len(content) < 500_000 or outages:
            return False
        outages.append(threading.Timer(4, registry.listen))
        request.reply(200, content[:300_000], Content_Length=len(content))
        registry.server.shutdown()
        registry.server.server_close()
        outages[0].start()
        return True

    registry = Registry(answer)
    with open(node.folder + "/box.tar", "rb") as file:
        box = file.read()
    hard, soft = tarfile.LNKTYPE, tarfile.SYMTYPE
    lower = layer(
        ("var/run", soft, "/run"),
        ("var/run/pid", b"1\n"),
        ("out", soft, node.folder + "/app"),
        ("out/file", b"2\n"),
        ("spool/dev/null", tarfile.CHRTYPE, ""),
        ("spool/dev/twin", hard, "spool/dev/null"),
        ("spool/dev/kept", b""),
        ("large", os.urandom(600_000)),
    )
    links = layer(("a", hard, "var/run/pid"), ("b", hard, "a"), ("c", hard, "old"), ("gone", hard, "old"))
    top = layer(("d", hard, "c"), (".wh.gone", b""), (".wh.old", b""))
    other = registry.index(None, registry.image(None, layer()) | {"platform": {"os": "linux", "architecture": "s390x"}})
    registry.index("1", other, registry.index(None, registry.image(None, box, lower, links, top)))
    registry.image("2", box, layer(("var/run/pid", b"3\n")), links)
    registry.image("3", box, links)
    run = f"aether run --rm {registry.host}/app"
    same(
        node.sh(f"{run}:1 sh -c 'cat /run/pid /out/file /a /b /c /d; ls /spool/dev; test ! -e /gone -a ! -e /old'").split(),
        ["1", "2", "1", "1", "old", "old", "kept"],
    )
    same((len(outages), os.listdir(node.folder + "/app")), (1, []))
    # The layer with the links is shared, and their files are those of each image.
    same(node.sh(f"{run}:2 cat /a"), "3")
    node.refuses(f"{run}:3 true", "points to var/run/pid, which is not a file of the image")
    node.sh("aether image build -q --network none -f - app", f"FROM {registry.host}/app:1\nRUN cat /a /d >/e")
    node.sh("aether image export app -o app.tar; skopeo copy -q oci-archive:app.tar oci:layout:1; umoci unpack --image layout:1 out")
    same(node.sh("cat out/rootfs/b out/rootfs/e").split(), ["1", "1", "old"])


main()
