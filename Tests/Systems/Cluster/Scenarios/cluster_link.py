"""Nodes join, mirror their work through partitions and restarts, and get nothing else."""

import base64
import json
import os
import queue
import random
import shutil
import signal
import sys
from datetime import UTC, datetime, timedelta

import grpc
from cluster import clustered
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from node import PATIENCE, PROJECT, Collected, free_port, main, read, same, until, write

sys.path.append(PROJECT + "/proto")
api, services = grpc.protos_and_services("aether/node/v1/node.proto")
SEED = int(os.environ.get("AETHER_SEED", random.randrange(1 << 32)))
SLEEP = ["sleep", "1000"]
ON_W1 = {"node": "w1"}


def status(member, what):
    return member.get(what)["status"]


def names(member, kinds):
    return sorted(item["metadata"]["name"] for item in member.get(kinds)["items"])


def saved(member):
    return json.loads(read(member.root + "/cluster/node.json"))


def unpack(token):
    text = token.split(".")[1]
    return json.loads(base64.urlsafe_b64decode(text + "=" * (-len(text) % 4)))


def pack(parts):
    return "aether-join-1." + base64.urlsafe_b64encode(
        json.dumps(parts).encode()
    ).decode().rstrip("=")


@clustered(workers=0, start=False)
def machines_join_and_leave(cluster):
    # A single machine becomes a control plane, and its work goes on.
    leader, section = cluster.leader, cluster.leader.configuration.pop("cluster")
    leader.start()
    leader.refuses("aether node token", "--cluster-listen")
    leader.apply("Cell", "old")
    leader.apply("Process", "old/main", command=SLEEP)
    pid = status(leader, "process old/main")["pid"]
    leader.restart(cluster=section)
    cluster.wait_connected("c1")
    same(cluster.node_of("process old/main"), "c1")
    leader.refuses("aether node remove c1", "is the cluster's leader")
    ada = (
        "AETHER_TOKEN="
        + leader.sh("aether user add ada >&2; aether user token ada")
        + " aether"
    )
    same(leader.sh(f"{ada} node status"), "node c1, leader")
    for command in ["token", "tokens", "leave", "join x"]:
        leader.refuses(f"{ada} node {command}", "admin")

    new = cluster.machine("w1")
    new.start()
    token, revoked = (
        leader.sh("aether node token --label zone=a"),
        leader.sh("aether node token"),
    )
    addresses, authority, name, secret, *_ = unpack(token)
    leader.sh(f"aether node revoke {unpack(revoked)[2]}")
    same(
        [line.split()[0] for line in leader.sh("aether node tokens").splitlines()],
        ["ID", name],
    )
    assert not leader.succeeds(
        f"grep -rqF '{secret}' {leader.root}/store {leader.root}/audit log"
    )
    for wrong, message in [
        (revoked, "been revoked"),
        (token[:-9], "not a complete join token"),
        (pack([addresses, authority, name, "AAAA", False]), "been revoked"),
        (pack([addresses, authority, name, secret, True]), "been revoked"),
        (
            pack([addresses, "00" * 32, name, secret, False]),
            "not the cluster that the token is for",
        ),
        (
            pack([[f"127.0.0.1:{free_port()}"], authority, name, secret, False]),
            "the leader could not be reached",
        ),
    ]:
        new.refuses("aether node join - --name w1", message, wrong)
    new.refuses("aether node join - --name c1", "the cluster has a node c1", token)
    new.apply("Cell", "own")
    new.refuses("aether node join - --name w1", "cell own", token)
    new.sh(
        "aether delete cell own; aether node join - --name w1 --label disk=ssd", token
    )
    cluster.wait_connected("w1")
    node = leader.get("node w1")
    same(
        (node["metadata"]["labels"], node["status"]["labels"]["disk"]),
        ({"zone": "a"}, "ssd"),
    )
    new.refuses(
        "aether apply -f -",
        "declared at a control plane",
        '{"kind": "Cell", "metadata": {"name": "x"}}',
    )

    write(new.folder + "/node.pem", saved(new)["worker"]["certificate"])
    curl = f"curl -sfk --cert node.pem --key {new.root}/cluster/node.key https://127.0.0.1:{leader.port}"
    assert not new.succeeds(curl + "/v1/cells")

    # A removed node ends what may have been started elsewhere, and keeps its data.
    leader.apply("Cell", "web", placement=ON_W1)
    leader.apply("Volume", "data", wait=None, placement=ON_W1)
    until(lambda: names(new, "volumes"))
    new.refuses("aether node leave", "aether node drain w1")
    leader.sh("aether node remove w1")
    until(
        lambda: (
            "has been removed" in new.result("aether node status").stdout
            and not names(new, "cells")
        )
    )
    same(names(new, "volumes"), ["data"])
    new.sh("aether node leave --force")
    same(
        (new.sh("aether node status"), names(new, "volumes")), ("a standalone node", [])
    )

    # The name is free for a machine with another key; the token is not.
    new.refuses("aether node join - --name w1", "used up", token)
    leader.sh("aether delete cell web; aether delete volume data")
    new.sh("aether node join - --name w1", leader.sh("aether node token"))
    leader.kill()
    write(leader.folder + "/alone.yaml", "")
    leader.refuses(
        f"aetherd run --root {leader.root} -c alone.yaml --listen 127.0.0.1:{leader.port}",
        "the nodes w1",
    )
    leader.start()
    cluster.wait_connected("w1")
    new.sh("aether node leave")
    until(lambda: names(leader, "nodes") == ["c1"])
    del leader.configuration["cluster"]
    leader.restart()
    same(
        (cluster.node_of("cell old"), status(leader, "process old/main")["pid"]),
        (None, pid),
    )


@clustered(relayed=True, cluster={"timeout": "10m"})
def work_outlives_partitions_and_restarts(cluster):
    leader, worker = cluster.leader, cluster["w1"]
    leader.sh(
        "aether secret create used key=first; aether secret create unused key=other; mkdir -m 777 out"
    )
    mounts = [
        {"source": leader.folder + "/out", "target": "/tmp/out", "mode": "readWrite"}
    ]
    for cell in ["shop", "doomed"]:
        leader.apply(
            "Cell", cell, placement=ON_W1 | {"onNodeLoss": "wait"}, mounts=mounts
        )
    leader.apply("Process", "shop/steady", command=SLEEP)
    script = "echo $KEY >>/tmp/out/keys; exec sleep 1000"
    leader.apply(
        "Process",
        "shop/reader",
        command=["sh", "-c", script],
        environment={"KEY": {"secret": "used", "key": "key"}},
    )
    script = "echo ran >>/tmp/out/runs; until [ -e /tmp/out/end ]; do sleep 0.05; done"
    leader.apply(
        "Process",
        "shop/once",
        command=["sh", "-c", script],
        restart={"policy": "never"},
    )
    pid = status(leader, "process shop/steady")["pid"]
    same(names(worker, "secrets"), ["used"])

    # What a worker declares is stored by the leader.
    worker.sh("aether stop shop/reader")
    same(leader.get("process shop/reader")["spec"]["stopped"], True)

    worker.relay.cut()
    cluster.wait_connected("w1", False)
    until(lambda: not worker.succeeds("aether node status"))
    worker.refuses("aether stop shop/steady", "cut off")
    worker.restart()
    write(leader.folder + "/out/end", "")
    worker.sh("aether wait process shop/once --for phase=Completed")
    leader.sh(
        "aether secret create used key=second --replace; aether delete cell doomed --no-wait"
    )
    reader = leader.get("process shop/reader")
    leader.sh(
        "aether apply -f -",
        json.dumps(reader | {"spec": reader["spec"] | {"stopped": False}}),
    )
    until(lambda: status(leader, "process shop/steady")["phase"] == "Unknown")

    worker.relay.heal()
    until(lambda: status(leader, "process shop/steady")["phase"] == "Running")
    leader.sh("aether wait process shop/once --for phase=Completed")
    until(
        lambda: (
            names(leader, "cells") == ["shop"]
            and read(leader.folder + "/out/keys").endswith("second")
        )
    )
    leader.sh("aether delete process shop/reader")
    until(lambda: not names(worker, "secrets"))

    # The worker takes over a changed configuration by a restart in place.
    leader.restart(rate={"requestsPerSecond": 321})
    settings = f"curl -sf --unix-socket {worker.root}/run/aetherd.sock http://localhost/v1/settings"
    until(
        lambda: (
            "321" in worker.result(settings).stdout
            and worker.succeeds("aether node status")
        )
    )
    until(lambda: status(leader, "process shop/steady")["phase"] == "Running")
    same(
        (
            status(leader, "process shop/steady")["pid"],
            read(leader.folder + "/out/runs"),
        ),
        (pid, "ran"),
    )

    # A reboot while it is cut off: the work starts again, and a run that was interrupted ends once it is back.
    leader.sh("aether node cordon c1")
    leader.spawn("aether run --rm --name brief -- sleep 1000 >/dev/null 2>&1")
    until(
        lambda: (
            "brief" in names(worker, "cells")
            and status(worker, "cell brief").get("phase") == "Running"
        )
    )
    worker.kill()
    worker.relay.cut()
    worker.sh(f"aetherd end-work --root {worker.root}")
    worker.start()
    until(lambda: status(worker, "process shop/steady").get("pid") not in [None, pid])
    worker.relay.heal()
    until(lambda: names(leader, "cells") == ["shop"])
    same(read(leader.folder + "/out/runs"), "ran")


@clustered(relayed=True, cluster={"timeout": "10m"})
def both_sides_give_up_a_silent_link(cluster):
    """The timeout is the subject here. No step fails if a busy machine makes it run out early."""
    leader, worker = cluster.leader, cluster["w1"]
    leader.apply("Cell", "shop", placement=ON_W1 | {"onNodeLoss": "wait"})
    leader.apply("Process", "shop/steady", command=SLEEP)
    pid = status(leader, "process shop/steady")["pid"]
    leader.restart(cluster=leader.configuration["cluster"] | {"timeout": "2s"})
    until(lambda: worker.succeeds("aether node status"))
    cluster.wait_connected("w1")

    worker.relay.blackhole()
    cluster.wait_connected("w1", False)
    until(lambda: not worker.succeeds("aether node status"))
    worker.refuses("aether stop shop/steady", "cut off")
    worker.restart()
    until(lambda: status(leader, "process shop/steady")["phase"] == "Unknown")

    worker.relay.heal()
    until(lambda: status(leader, "process shop/steady")["phase"] == "Running")
    same(status(worker, "process shop/steady")["pid"], pid)


@clustered(workers=0, cluster={"timeout": "1s", "certificateLifetime": "1h"})
def certificates_are_renewed_and_copies_refused(cluster):
    leader, worker = cluster.leader, cluster.machine("w1")
    worker.start(cluster={"name": "w1", "join": worker.folder + "/token"})
    write(worker.folder + "/token", leader.sh("aether node token") + "\n")
    cluster.wait_connected("w1")

    # A running daemon replaces these files whenever it connects.
    until(lambda: worker.succeeds("aether node status"))
    worker.kill()
    cluster.wait_connected("w1", False)
    copy = cluster.machine("copy")
    shutil.copytree(worker.root + "/cluster", copy.root + "/cluster")
    worker.start()
    cluster.wait_connected("w1")
    copy.start()
    until(lambda: "a second host" in cluster.status("w1").get("refusal", ""))
    copy.kill()

    # Only the refusal of the copy waits for the timeout.
    leader.restart(
        cluster=leader.configuration["cluster"] | {"timeout": "10m", "certificateLifetime": "3s"}
    )

    def end():
        return x509.load_pem_x509_certificate(
            saved(worker)["worker"]["certificate"].encode()
        ).not_valid_after_utc

    # One that has expired keeps no daemon from starting, and is replaced by joining again.
    until(lambda: end() < datetime.now(UTC) + timedelta(seconds=10))
    first = end()
    until(lambda: end() != first or "expired" in worker.log())
    worker.daemon.send_signal(signal.SIGSTOP)
    until(lambda: end() < end().now(end().tzinfo).replace(microsecond=0))
    leader.restart(
        cluster=leader.configuration["cluster"] | {"certificateLifetime": "1h"}
    )
    worker.restart()
    until(lambda: "has expired" in worker.result("aether node status").stdout)
    worker.sh("aether node join -", leader.sh("aether node token"))
    cluster.wait_connected("w1")


class Peer:
    """A worker of another version: grpcio, and nothing but the protobuf definitions."""

    def __init__(self, leader, name):
        self.leader, self.name, self.key = (
            leader,
            name,
            ec.generate_private_key(ec.SECP256R1()),
        )
        _, _, token, secret, *_ = unpack(leader.sh("aether node token"))
        request = x509.CertificateSigningRequestBuilder(x509.Name([])).sign(
            self.key, hashes.SHA256()
        )
        self.request = {
            "token_id": token,
            "token_secret": base64.b64decode(secret),
            "signing_request": request.public_bytes(serialization.Encoding.DER),
            "name": name,
        }
        welcome = self.join(protocol_min=0, protocol_max=9).welcome
        key = self.key.private_bytes(
            serialization.Encoding.PEM,
            serialization.PrivateFormat.PKCS8,
            serialization.NoEncryption(),
        )
        self.stub, self.count = self.connect(key, welcome.certificate.encode()), 0

    def connect(self, key=None, certificate=None):
        authority = read(self.leader.root + "/cluster/authority/ca.pem").encode()
        options = [
            ("grpc.ssl_target_name_override", "control-plane"),
            ("grpc.enable_http_proxy", 0),
        ]
        credentials = grpc.ssl_channel_credentials(authority, key, certificate)
        return services.ClusterStub(
            grpc.secure_channel(
                f"127.0.0.1:{self.leader.link_port}", credentials, options
            )
        )

    def join(self, **fields):
        return self.connect().Join(api.JoinRequest(**self.request | fields), timeout=PATIENCE)

    def dial(self, low=1, high=1, stub=None, unknown=b""):
        hello = api.Hello(
            version="0.0.1",
            protocol_min=low,
            protocol_max=high,
            instance="a",
            workloads=1000,
        )
        hello.kinds.extend(["Cell", "Process", "Hologram"])
        hello.memory_bytes, hello.millicores = 1 << 32, 1000
        hello.MergeFromString(unknown)
        self.outbox = queue.Queue()
        self.send(hello=hello)
        self.inbox = Collected((stub or self.stub).Session(iter(self.outbox.get, None)))
        return self.next(lambda message: message.HasField("welcome"))

    def send(self, **fields):
        self.outbox.put(api.Up(**fields))

    def next(self, condition):
        self.inbox.seen.clear()
        return self.inbox.until(
            lambda message: isinstance(message, Exception) or condition(message)
        )

    def declare(self, action, resource):
        self.count += 1
        self.send(
            declaration={
                "id": self.count,
                "writes": [{"action": "ACTION_" + action, "resource": resource}],
            }
        )
        error = self.next(
            lambda message: message.declared.id == self.count
        ).declared.error
        return json.loads(error)["error"]["message"] if error else "accepted"


def sent(resource, **changes):
    metadata = resource["metadata"]
    key = {
        "owner": metadata["owner"],
        "kind": resource["kind"],
        "name": metadata["name"],
    }
    return {
        "key": key,
        "uid": metadata["uid"],
        "spec": json.dumps(resource["spec"] | changes).encode(),
    }


@clustered(workers=0, cluster={"timeout": "10m"})
def a_worker_of_another_version_gets_only_its_own(cluster):
    leader = cluster.leader
    leader.apply("Cell", "theirs")
    peer = Peer(leader, "w1")
    for low, high, word in [(0, 0, "too old"), (7, 9, "too new")]:
        assert word in peer.dial(low, high).details()
        until(lambda word=word: word in cluster.status("w1").get("message", ""))
    same(peer.dial(stub=peer.connect()).code(), grpc.StatusCode.UNAUTHENTICATED)
    leader.sh("aether pki issue w1 --kind node")
    user = [
        read(f"{leader.folder}/w1/{name}.pem").encode()
        for name in ["key", "certificate"]
    ]
    assert peer.dial(stub=peer.connect(*user)).code() in [
        grpc.StatusCode.UNAVAILABLE,
        grpc.StatusCode.UNAUTHENTICATED,
    ]
    same(peer.dial(0, 9, unknown=b"\xf8\x07\x01").welcome.protocol, 1)
    until(
        lambda: (
            cluster.status("w1")["connected"] and "refusal" not in cluster.status("w1")
        )
    )

    # The full list is larger than a message may be.
    leader.sh("aether secret create private key=x")
    configs = [
        {
            "kind": "Config",
            "metadata": {"name": f"c{n}"},
            "spec": {"data": {"v": "x" * 240_000}},
        }
        for n in range(18)
    ]
    for half in [configs[:9], configs[9:]]:
        leader.sh("aether apply -f -", "\n---\n".join(map(json.dumps, half)))
    mounts = [{"config": f"c{n}", "target": f"/tmp/c{n}"} for n in range(18)]
    leader.apply("Cell", "mine", wait=None, placement=ON_W1, mounts=mounts)
    leader.apply("Process", "mine/main", wait=None, command=SLEEP)
    until(lambda: cluster.node_of("process mine/main"))
    peer.dial()
    peer.next(lambda message: message.changes.ends_list)
    kinds = [
        resource.key.kind
        for message in peer.inbox.seen
        for resource in message.changes.resources
    ]
    same(kinds, ["Config"] * 18 + ["Cell", "Process"])

    theirs, mine, process = (
        leader.get(what) for what in ["cell theirs", "cell mine", "process mine/main"]
    )
    reports = [
        {"key": sent(resource)["key"], "uid": uid or sent(resource)["uid"]} | fields
        for resource, uid, fields in [
            (theirs, None, {"status": b'{"phase": "Forged"}'}),
            (mine, None, {"is_gone": True}),
            (mine, "other", {"status": b'{"phase": "Forged"}'}),
            (
                mine,
                None,
                {
                    "status": json.dumps(
                        {"phase": "Forged", "x": "x" * 600_000}
                    ).encode()
                },
            ),
            (process, None, {"status": b'{"phase": "Reported"}'}),
        ]
    ]
    peer.send(reports={"reports": reports})
    until(lambda: status(leader, "process mine/main")["phase"] == "Reported")
    assert (
        "Forged" not in leader.sh("aether get cells -o json")
        and leader.get("cell mine")["metadata"]["finalizers"]
    )

    def named(resource, name, **changes):
        return resource | {"key": resource["key"] | {"name": name} | changes}

    for action, resource, answer in [
        ("DELETE", sent(theirs), "does not exist"),
        ("UPDATE", sent(theirs), "does not exist"),
        (
            "CREATE",
            named(sent(process), "theirs/new"),
            "only add to what is placed on it",
        ),
        ("CREATE", named(sent(process), "w2", kind="Node"), "cannot declare"),
        (
            "UPDATE",
            sent(process, environment={"K": {"secret": "private", "key": "key"}}),
            "the use of Secret private",
        ),
        (
            "UPDATE",
            sent(process, capabilities=["SYS_ADMIN"]),
            "cannot add spec.capabilities",
        ),
        ("UPDATE", sent(process, command=7), "spec.command"),
        ("UPDATE", sent(process, stopped=True) | {"generation": 7}, "read it again"),
        (
            "UPDATE",
            sent(process, stopped=True) | {"generation": 1, "labels": {"a": "b"}},
            "accepted",
        ),
        ("CREATE", named(sent(process), "mine/second"), "accepted"),
    ]:
        found = peer.declare(action, resource)
        assert answer in found, (resource, found)
    same(leader.get("process mine/main")["metadata"]["labels"], {"aether/node": "w1"})
    same(cluster.node_of("process mine/second"), "w1")

    print("seed", SEED)
    chance = random.Random(SEED)

    def damaged(data):
        data = bytearray(data)
        for _ in range(chance.randint(1, 3)):
            data[chance.randrange(len(data))] = chance.choice(b'{}[]",:-09aZ\x00\xff')
        return bytes(data)

    for _ in range(100):
        resource = sent(process) | {
            "generation": chance.choice([0, -1, 1 << 62]),
            "created_at": chance.choice([-1 << 63, 0]),
        }
        peer.send(
            reports={
                "reports": [reports[-1] | {"status": damaged(reports[-1]["status"])}]
            }
        )
        peer.declare(
            chance.choice(["CREATE", "UPDATE", "UNSPECIFIED"]),
            resource | {"spec": damaged(resource["spec"])},
        )
    token = json.dumps(unpack(leader.sh("aether node token"))).encode()
    curl = f"curl -s --unix-socket {leader.root}/run/aetherd.sock -H 'content-type: application/json'"
    bodies = [
        json.dumps(
            {
                "token": "aether-join-1."
                + base64.urlsafe_b64encode(damaged(token)).decode().rstrip("=")
            }
        )
        for _ in range(50)
    ]
    answers = leader.sh(
        " --next ".join(
            f"{curl[5 * bool(n) :]} -d '{body}' http://localhost/v1/cluster/join"
            for n, body in enumerate(bodies)
        )
    )
    same(answers.count("INVALID") + answers.count("FAILED_PRECONDITION"), 50)

    leader.sh("aether node remove w1")
    for ending in [peer.next(lambda _: False), peer.dial()]:
        assert "has been removed" in ending.details(), ending


main()
