"""Workload identities across the nodes of a cluster."""

import json
import os
import sysconfig

from cluster import clustered
from cryptography.hazmat.primitives.serialization import Encoding
from node import free_port, main, read, same, until
from spiffe.workloadapi.errors import FetchJwtSvidError
from spiffe_clients import WORKLOADS, client_of, declare_pod, id_of, refused

PEER = read(os.path.dirname(os.path.abspath(__file__)) + "/spiffe_peer.py")


def declare_peer(cluster, name, owner, node, *arguments):
    """Runs spiffe_peer.py in a pod that has the Python packages of the tests. All nodes share one loopback."""
    container = {
        "name": "main",
        # With -S, Python does not mix these packages with those of the host.
        "command": ["/usr/bin/python3", "-S", "-c", PEER, *map(str, arguments)],
        "environment": {"PYTHONPATH": "/run/packages"},
        "mounts": [{"source": os.path.realpath(sysconfig.get_path("purelib")), "target": "/run/packages"}],
        "stop": {"signal": "SIGKILL"},
    }
    declare_pod(cluster.leader, name, owner, {"node": node}, containers=[container], namespaces={"network": False})


def reports(cluster, pod, owner):
    lines = cluster.leader.sh(f"aether logs --owner {owner} {pod}/v1-1/main/main").splitlines()
    return [json.loads(line) for line in lines if line.startswith("{")]


@clustered(workers=2)
def two_pods_keep_mutual_tls_through_a_rotation(cluster):
    leader = cluster.leader
    leader.sh("aether user add ada; aether user add bob")
    port = free_port()
    declare_peer(cluster, "db", "ada", "w1", "serve", port, f"{WORKLOADS}/ada/")
    until(lambda: leader.sh(f"ss -Hltn sport = :{port}"))
    declare_peer(cluster, "web", "ada", "w2", "call", port, f"{WORKLOADS}/ada/pod/db")
    declare_peer(cluster, "web", "bob", "w2", "call", port, f"{WORKLOADS}/ada/pod/db")
    first_issuers = until(lambda: reports(cluster, "web", "ada"))[0]["issuers"]

    # Both ends get certificates of the new CA, and no connection fails meanwhile.
    leader.sh("aether pki rotate --authority")
    until(lambda: not set(reports(cluster, "web", "ada")[-1]["issuers"]) & set(first_issuers))
    same({each["answer"] for each in reports(cluster, "web", "ada")}, {"welcome"})
    same([leader.get(f"pod {name} --owner ada")["status"]["restarts"] for name in ["db", "web"]], [0, 0])

    # The pod of the other owner has the same name and node, but cannot get the same identity.
    same({each["answer"] for each in until(lambda: reports(cluster, "web", "bob"))}, {"refused"})
    decisions = {(each.get("client"), each.get("admitted")) for each in reports(cluster, "db", "ada")}
    same(decisions, {(f"{WORKLOADS}/ada/pod/web", True), (f"{WORKLOADS}/bob/pod/web", False)})


@clustered(workers=1, relayed=True)
def a_worker_that_is_cut_off_keeps_what_it_has(cluster):
    worker = cluster["w1"]
    declare_pod(cluster.leader, "web", placement={"node": "w1"})
    with client_of(cluster.leader, "web/v1-1/main/main") as client:
        token = client.fetch_jwt_svid({"db"}).token
        (bundle,) = client.fetch_x509_bundles().bundles
        roots = [root.public_bytes(Encoding.PEM).decode().strip() for root in bundle.x509_authorities]
        same(roots, [read(cluster.leader.root + "/pki/ca.pem")])
        worker.holds_nowhere(read(cluster.leader.root + "/pki/ca.key").splitlines()[2])

        # The worker's own CA signs nothing for workloads.
        assert "this is a worker" in worker.sh(
            f"curl -sk --noproxy '*' https://localhost:{worker.port}/v1/identities/workload-keys"
        )

        worker.relay.cut()
        cluster.wait_connected("w1", connected=False)
        same(id_of(client), f"{WORKLOADS}/root/pod/web")
        client.validate_jwt_svid(token, "db")
        with refused("not connected to a control plane"):
            client.fetch_jwt_svid({"queue"})
        same(client.fetch_jwt_svid({"db"}).token, token)

        worker.relay.heal()
        until(lambda: issues_tokens(client))


def issues_tokens(client):
    try:
        return bool(client.fetch_jwt_svid({"queue"}))
    except FetchJwtSvidError:
        return False


main()
