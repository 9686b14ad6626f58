"""The SPIFFE Workload API on one host, with PyPI's `spiffe` as the client."""

import json
import os
import queue
import re
import signal

import grpc
import jwt
from guides import blocks, follow
from node import PATIENCE, PROJECT, Node, free_port, main, read, same, scenario, until, write
from spiffe import JwtSvid, SpiffeId, TrustDomain
from spiffe_clients import (
    SLEEP,
    SOCKET,
    WORKLOADS,
    client_of,
    declare,
    declare_pod,
    id_of,
    refused,
    save,
    save_roots,
    socket_of,
)

WEB = "web/v1-1/main/main"
# A status of gRPC.
PERMISSION_DENIED = 7


def start(node, **configuration):
    node.start(**configuration)
    node.sh("aether user add ada; aether user add bob")


def call(node, credentials, path, options=""):
    """Returns the status with which the API answers."""
    address = f"https://localhost:{node.port}{path}"
    curl = f"curl -s --noproxy '*' --cacert {node.root}/pki/bundle.pem -o /dev/null -w '%{{http_code}}'"
    return int(node.sh(f"{curl} {credentials} {options} {address}"))


def bearer(client, audience="aether"):
    return f"-H 'Authorization: Bearer {client.fetch_jwt_svid({audience}).token}'"


@scenario
def each_workload_gets_its_own_identity(node):
    start(node)
    covered = {"name": "side", "mounts": [{"tmpfs": "1Mi", "target": "/run"}]} | SLEEP
    declare_pod(node, "web", "ada", replicas=2, containers=[{"name": "main"} | SLEEP, covered])
    declare_pod(node, "web", "eve_1@example.com")
    declare(node, "Deployment", "api", "ada", cell={"identity": True}, process=SLEEP, rollout={"minReady": "0s"})
    for name, spec in [("shop", {"identity": True}), ("shop/inner", {}), ("plain", {})]:
        declare(node, "Cell", name, "ada", **spec)
        declare(node, "Process", name + "/sleep", "ada", **SLEEP)

    for process, owner, expected in [
        (WEB, "ada", "ada/pod/web"),
        ("web/v1-2/side/main", "ada", "ada/pod/web"),
        (WEB, "eve_1@example.com", "eve_5f1_40example.com/pod/web"),
        ("api/v1-1/main", "ada", "ada/deployment/api"),
        ("shop/sleep", "ada", "ada/cell/shop"),
    ]:
        with client_of(node, process, owner) as client:
            same([str(svid.spiffe_id) for svid in client.fetch_x509_svids()], [f"{WORKLOADS}/{expected}"])
    same(node.sh("aether exec --owner ada shop -- printenv SPIFFE_ENDPOINT_SOCKET"), "unix://" + SOCKET)

    # Other cells have no socket, no cell can replace its own, and the host's other accounts reach none.
    for cell in ["plain", "shop/inner"]:
        node.sh(f"aether exec --owner ada {cell} -- test -e {SOCKET}", status=1)
    node.sh(f"aether exec --owner ada shop -- rm -f {SOCKET}", status=1)
    same(os.stat(f"{node.root}/run/identities").st_mode & 0o777, 0o700)

    node.sh("aether delete --owner ada pod web; aether delete --owner eve_1@example.com pod web")
    node.sh("aether delete --owner ada deployment api")
    declare(node, "Cell", "shop", "ada")
    until(lambda: not os.listdir(f"{node.root}/run/identities"))


@scenario
def tokens_are_issued_and_validated(node):
    start(node)
    declare_pod(node, "web", "ada")
    declare_pod(node, "web", "bob")
    with client_of(node, WEB, "ada") as ada, client_of(node, WEB, "bob") as bob:
        token = ada.fetch_jwt_svid({"db", "cache"}).token
        bundle = bob.fetch_jwt_bundles().get_bundle_for_trust_domain(TrustDomain("aether.local"))
        same(str(JwtSvid.parse_and_validate(token, bundle, {"db"}).spiffe_id), f"{WORKLOADS}/ada/pod/web")
        same(str(bob.validate_jwt_svid(token, "cache").spiffe_id), f"{WORKLOADS}/ada/pod/web")
        ada.fetch_jwt_svid({"db"}, SpiffeId(f"{WORKLOADS}/ada/pod/web"))

        with refused("the only identity of this workload"):
            bob.fetch_jwt_svid({"db"}, SpiffeId(f"{WORKLOADS}/ada/pod/web"))
        with refused("does not include 'mail'"):
            bob.validate_jwt_svid(token, "mail")
        signed_for_bob = bob.fetch_jwt_svid({"db"}).token.rsplit(".", 1)[1]
        with refused("signature does not match"):
            bob.validate_jwt_svid(token.rsplit(".", 1)[0] + "." + signed_for_bob, "db")
        with refused("malformed token"):
            bob.validate_jwt_svid("text", "db")
        with refused("audience needs 1 to 16 names"):
            ada.fetch_jwt_svid({"x" * 513})

    with grpc.insecure_channel("unix:" + socket_of(node, WEB, "ada")) as channel, refused("workload.spiffe.io"):
        next(channel.unary_stream("/SpiffeWorkloadAPI/FetchX509SVID")(b"", timeout=PATIENCE))
    node.holds_nowhere(token)


@scenario
def programs_without_spiffe_verify_a_workload(node):
    start(node)
    host = "web.pod.ada.aether.local.spiffe.internal"
    declare_pod(node, "web", "ada", network={"name": "shop", "aliases": [host]})
    node.sh(f"aether exec --owner ada web -- getent hosts {host}")
    with client_of(node, WEB, "ada") as client:
        save(node, client, "svid")
        save_roots(node, client, "roots.pem")
        verify = "openssl verify -CAfile roots.pem -verify_hostname {} svid.pem"
        node.sh(verify.format(host))
        assert not node.succeeds(verify.format("web"))

        tokens = [client.fetch_jwt_svid({"vault"}).token]
        node.sh("aether pki rotate --authority")
        tokens.append(client.fetch_jwt_svid({"vault"}).token)
    address = f"https://localhost:{node.port}/v1/identities/workload-keys"
    keys = jwt.PyJWKSet.from_json(node.sh(f"curl -sf --noproxy '*' --cacert {node.root}/pki/bundle.pem {address}"))
    for token in tokens:
        key = keys[jwt.get_unverified_header(token)["kid"]].key
        claims = jwt.decode(token, key, ["ES256"], audience="vault", issuer="spiffe://aether.local")
        same(claims["sub"], f"{WORKLOADS}/ada/pod/web")


@scenario
def identities_are_renewed_also_after_a_restart(node):
    start(node, identities={"certificateLifetime": "10s"})
    declare_pod(node, "web", "ada")
    path = socket_of(node, WEB, "ada")
    updates = queue.Queue()
    seen = set()

    def wait_for_another_key():
        while True:
            update = updates.get(timeout=PATIENCE)
            assert not isinstance(update, Exception), update
            key = update.default_svid.private_key.private_numbers().private_value
            if key not in seen:
                seen.add(key)
                return

    with client_of(node, WEB, "ada") as client:
        stream = client.stream_x509_contexts(updates.put, updates.put)
        for _ in range(3):
            wait_for_another_key()
        # The same stream goes on after a crash, and after an orderly restart.
        for ending in [signal.SIGKILL, signal.SIGTERM]:
            node.daemon.send_signal(ending)
            node.daemon.wait()
            assert os.path.exists(path)
            while not updates.empty():
                seen.add(updates.get().default_svid.private_key.private_numbers().private_value)
            node.start()
            wait_for_another_key()
        stream.cancel()


@scenario
def the_api_gives_workloads_only_what_rules_allow(node):
    rules = [
        # These rules are for users, however wide they are.
        {"users": ["*"], "owners": ["*"], "actions": ["get"]},
        {"identities": ["spiffe://aether.local/*"], "owners": ["*"], "actions": ["get"]},
        {"identities": [f"{WORKLOADS}/ada/pod/web"], "kinds": ["pods"], "actions": ["get"]},
    ]
    start(node, policy={"access": rules})
    declare_pod(node, "web", "ada")
    declare_pod(node, "web", "bob")
    with client_of(node, WEB, "ada") as ada, client_of(node, WEB, "bob") as bob:
        for credentials in [save(node, ada, "ada"), bearer(ada)]:
            same(call(node, credentials, "/v1/pods/web"), 200)
            same(call(node, credentials, "/v1/pods/web", "-X DELETE"), 403)
            same(call(node, credentials, "/v1/cells/web%2Fv1-1"), 403)
            same(call(node, credentials, "/v1/pods/web", "-H 'Aether-Owner: bob'"), 403)
            same(call(node, credentials, "/v1/users"), 403)
        for credentials in [save(node, bob, "bob"), bearer(bob)]:
            for path in ["/v1/pods/web", "/v1/pods", "/v1/images", "/v1/workloads", "/v1/caller"]:
                same(call(node, credentials, path), 403)
            same(call(node, credentials, "/v1/images", f"-H 'Aether-Owner: {WORKLOADS}/bob/pod/web'"), 403)
        same(call(node, bearer(ada, "db"), "/v1/pods/web"), 401)
        until(lambda: node.succeeds(f"grep -rqF {WORKLOADS}/ada/pod/web {node.root}/audit"))

        # Revoking the old CA after a rotation ends its certificates and tokens, and workloads get new ones.
        old = [save(node, ada, "old"), bearer(ada)]
        serial = node.sh(f"openssl x509 -noout -serial -in {node.root}/pki/ca.pem").split("=")[1]
        node.sh("aether pki rotate --authority")
        same([call(node, credentials, "/v1/pods/web") for credentials in old], [200, 200])
        node.sh(f"aether pki revoke {serial}")
        same([call(node, credentials, "/v1/pods/web") for credentials in old], [401, 401])
        until(lambda: call(node, save(node, ada, "ada"), "/v1/pods/web") == 200)
        until(lambda: read(save_roots(node, ada, "roots.pem")) == read(node.root + "/pki/ca.pem"))

        node.sh("aether user delete ada")
        same(call(node, save(node, ada, "ada"), "/v1/pods/web"), 403)


def aurae_status(node, address, credentials, method):
    """Calls a method of Aurae's API with an empty request, and returns the gRPC status."""
    name = "server.unsafe.aurae.io"
    headers = node.sh(f"""printf '\\0\\0\\0\\0\\0' | curl -sS --noproxy '*' --cacert {node.root}/pki/bundle.pem \\
        {address} {credentials} --http2 -H content-type:application/grpc --data-binary @- -o /dev/null -D - \\
        https://{name}/{method}""")
    return int(re.search(r"grpc-status: (\d+)", headers)[1])


@scenario
def auraes_api_gives_workloads_only_what_rules_allow(node):
    port = free_port()
    path = node.folder + "/aurae.sock"
    rule = {"identities": [f"{WORKLOADS}/root/pod/reader"], "kinds": ["cells", "processes"], "actions": ["get"]}
    node.start(aurae={"listen": [path, f"127.0.0.1:{port}"]}, policy={"access": [rule]})
    # The pods belong to an administrator, and get none of that role.
    certificates = {}
    for name in ["web", "reader"]:
        declare_pod(node, name)
        with client_of(node, f"{name}/v1-1/main/main") as client:
            certificates[name] = save(node, client, name)
    cells = "aurae.cells.v0.CellService/List"
    daemon_log = "aurae.observe.v0.ObserveService/GetAuraeDaemonLogStream"
    discover = "aurae.discovery.v0.DiscoveryService/Discover"
    containers = "runtime.v1.RuntimeService/ListContainers"

    for address in [f"--unix-socket {path}", f"--connect-to ::127.0.0.1:{port}"]:
        for method in [cells, daemon_log, discover, containers]:
            same(aurae_status(node, address, certificates["web"], method), PERMISSION_DENIED)
        same(aurae_status(node, address, certificates["reader"], cells), 0)
        for method in [daemon_log, containers]:
            same(aurae_status(node, address, certificates["reader"], method), PERMISSION_DENIED)


def answer(node, url, options=""):
    """Returns the HTTP status, which is 0 if the server ends the handshake. The server is not verified."""
    return int(node.result(f"curl -sk --noproxy '*' -o /dev/null -w '%{{http_code}}' {options} {url}").stdout)


@scenario
def other_listeners_refuse_workloads(node):
    devices, routes, tenant = free_port(), free_port(), free_port()
    everything = {"identities": [f"{WORKLOADS}/*"], "owners": ["*"], "actions": ["get", "apply", "exec", "send"]}
    node.start(
        devices={"tls": f"127.0.0.1:{devices}"},
        routes={"https": [f"127.0.0.1:{routes}"], "http": []},
        policy={"access": [everything]},
    )
    declare_pod(node, "web")
    with client_of(node, WEB) as client:
        certificate, token = save(node, client, "web"), bearer(client)
    same([call(node, credentials, "/v1/pods") for credentials in [certificate, token]], [200, 200])

    # Devices have a CA of their own.
    url = f"https://127.0.0.1:{devices}/socket/device/websocket"
    assert answer(node, url) != 0
    same(answer(node, url, certificate), 0)

    # So has the daemon of a tenant, although the node's CA has issued its certificate.
    declare(node, "Cell", "team", daemon=True, ports=[{"port": 7443, "hostPort": tenant}])
    declare(node, "Process", "team/aetherd", seccomp="unconfined")
    until(lambda: answer(node, f"https://127.0.0.1:{tenant}/readyz") == 200)
    same([answer(node, f"https://127.0.0.1:{tenant}/v1/pods", each) for each in [certificate, token]], [0, 401])

    # A route asks for no certificate, and its login takes no JWT.
    node.sh("aether secret create staff users=ada:$(openssl passwd -apr1 secret)")
    login = {"basic": {"secret": "staff"}}
    paths = [{"pod": "web", "port": 8000}]
    declare(node, "Route", "wiki", host="wiki.localhost", paths=paths, tls={"issuer": "node"}, auth=login)
    url = f"https://wiki.localhost:{routes}/"
    until(lambda: answer(node, url, "-u ada:secret") == 502)
    same([answer(node, url, credentials) for credentials in [certificate, token]], [401, 401])


@scenario
def a_daemon_that_trusts_the_users_of_another_refuses_its_workloads(node):
    other = Node()
    try:
        other.start(trustDomain="other.example")
        other.sh("aether user add ada; aether pki issue ada --to ada")
        node.start(authorities=[{"file": other.root + "/pki/ca.pem", "roles": ["admin"]}])
        user = f"--cert {other.folder}/ada/certificate.pem --key {other.folder}/ada/key.pem"
        same(call(node, user, "/v1/users"), 200)

        declare_pod(other, "web", "ada")
        with client_of(other, WEB, "ada") as client:
            for credentials in [save(node, client, "web"), bearer(client)]:
                same([call(node, credentials, path) for path in ["/v1/users", "/v1/pods"]], [401, 401])
    finally:
        other.remove()


def sign(node, extensions, options=""):
    """Lets the CA in root.pem certify the daemon's, and writes the chain to chain.pem."""
    write(node.folder + "/extensions", extensions)
    node.sh(f"""aether pki upstream request >aether.csr
        openssl x509 -req -in aether.csr -CA root.pem -CAkey root.key -extfile extensions {options} -out aether.pem
        cat aether.pem root.pem >chain.pem""")


def leads_to_the_root(node, client):
    save(node, client, "svid")
    return node.succeeds("openssl verify -CAfile root.pem -untrusted svid.pem svid.pem")


@scenario
def the_ca_becomes_an_intermediate(node):
    start(node, policy={"access": [{"identities": [f"{WORKLOADS}/root/*"], "actions": ["get"]}]})
    page = read(PROJECT + "/docs/reference/workload-identities.md") + "\n"
    node.sh("aether apply --wait -f -", blocks(page, "yaml")[0])
    node.sh("""openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /O=SPIFFE -days 90 \\
        -addext keyUsage=critical,keyCertSign -keyout root.key -out root.pem""")
    as_ca = "basicConstraints=critical,CA:TRUE,pathlen:0\nkeyUsage=critical,keyCertSign\n"

    sign(node, "basicConstraints=CA:FALSE\n")
    node.refuses("aether pki upstream set chain.pem", "not that of a CA")
    sign(node, as_ca + "nameConstraints=critical,permitted;URI:example.org\n")
    node.refuses("aether pki upstream set chain.pem", "would not make identities of aether.local valid")
    node.refuses("aether pki upstream set aether.pem", "must include the self-signed root")
    node.refuses("aether pki upstream set root.pem", "must begin with")
    node.refuses(f"AETHER_TOKEN={node.sh('aether user token ada')} aether pki upstream remove", "admin")
    same(node.sh("aether pki upstream show"), "the daemon's CA is not an intermediate")

    with client_of(node, "web/v1-1/app/main") as client:
        same((id_of(client), leads_to_the_root(node, client)), (f"{WORKLOADS}/root/pod/web", False))
        follow(node, page)
        until(lambda: leads_to_the_root(node, client))
        node.sh(f"curl -sf --noproxy '*' --cacert root.pem https://localhost:{node.port}/healthz")

        # Like SPIRE, this time the other CA chooses the subject. It also forbids the host names of workloads.
        sign(node, as_ca + "nameConstraints=critical,permitted;DNS:example.org\n", "-subj /O=SPIFFE/OU=DOWNSTREAM-1")
        node.sh("aether pki upstream set chain.pem")
        node.kill()
        node.start()

    with client_of(node, "web/v1-1/app/main") as client:
        same(client.fetch_x509_svid().leaf.issuer.rfc4514_string(), "OU=DOWNSTREAM-1,O=SPIFFE")
        same(leads_to_the_root(node, client), True)
        assert read(node.folder + "/root.pem") in read(save_roots(node, client, "roots.pem"))
        same(call(node, save(node, client, "svid"), "/v1/pods/web"), 200)

        # The API accepts nothing that the other CA has issued itself.
        for path in ["workload/root/pod/web", "client/ada"]:
            node.sh(f"""openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=other \\
                -CA root.pem -CAkey root.key -addext basicConstraints=CA:FALSE \\
                -addext subjectAltName=URI:spiffe://aether.local/{path} -keyout other.key -out other.pem""")
            same(call(node, "--cert other.pem --key other.key", "/v1/pods/web"), 401)

        # The chain is for the old key after a rotation. Workloads go on with the daemon's own root.
        assert "upstream CA is for the old key" in node.result("aether pki rotate --authority").stderr
        same(json.loads(node.sh("aether pki upstream show -o json"))["inUse"], False)
        node.refuses("aether pki upstream set chain.pem", "for another key")
        until(lambda: not leads_to_the_root(node, client))
        same(call(node, save(node, client, "svid"), "/v1/pods/web"), 200)

        node.sh("aether pki upstream remove")
        until(lambda: read(node.folder + "/root.pem") not in read(save_roots(node, client, "roots.pem")))


@scenario
def bad_input_is_refused(node):
    node.start()
    everybody = {"clients": [WORKLOADS + "/*"]}
    for kind, spec, message in [
        ("Cell", {"identity": "yes"}, "spec.identity"),
        ("Cell", {"identity": True, "namespaces": {"mount": False}}, "needs spec.namespaces.mount"),
        ("Machine", {"api": everybody}, "needs spec.identity"),
        ("Machine", {"identity": True, "api": {"clients": []}}, "spec.api.clients"),
        ("Machine", {"identity": True, "api": {"clients": ["spiffe://aether.local*"]}}, "spec.api.clients[0]"),
        ("Machine", {"identity": True, "api": {"clients": ["spiffe://aether.local"]}}, "spec.api.clients[0]"),
        ("Machine", {"identity": True, "kernel": {"path": "/boot/vmlinuz"}}, "cannot be combined with spec.kernel"),
    ]:
        node.refuses(
            "aether apply -f -", message, json.dumps({"kind": kind, "metadata": {"name": "bad"}, "spec": spec})
        )


main()
