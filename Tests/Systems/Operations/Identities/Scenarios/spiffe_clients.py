"""What the scenarios of workload identities share."""

import contextlib
import json

from cryptography.hazmat.primitives.serialization import Encoding
from node import PATIENCE, write
from spiffe import WorkloadApiClient

WORKLOADS = "spiffe://aether.local/workload"
SOCKET = "/run/spiffe/workload.sock"
SLEEP = {"command": ["sleep", "infinity"], "stop": {"signal": "SIGKILL"}}


def declare(node, kind, name, owner="root", placement=None, **spec):
    """Applies a resource of any owner, and waits until it is ready."""
    metadata = {"name": name} | ({"placement": placement} if placement else {})
    document = {"kind": kind, "metadata": metadata, "spec": spec}
    node.sh(f"aether apply --owner {owner} --wait --timeout {2 * PATIENCE}s -f -", json.dumps(document))


def declare_pod(node, name, owner="root", placement=None, **spec):
    """Applies a pod with an identity whose container sleeps, unless `spec` says otherwise."""
    defaults = {"identity": True, "containers": [{"name": "main"} | SLEEP], "rollout": {"minReady": "0s"}}
    declare(node, "Pod", name, owner, placement, **defaults | spec)


def socket_of(node, process, owner="root"):
    """Returns the path under which the host reaches the socket that a process sees."""
    pid = node.get(f"process {process} --owner {owner}")["status"]["pid"]
    return f"/proc/{pid}/root{SOCKET}"


def client_of(node, process, owner="root"):
    """Returns a client of the Workload API that a process sees."""
    return WorkloadApiClient(f"unix://{socket_of(node, process, owner)}", default_timeout=PATIENCE)


def id_of(client):
    return str(client.fetch_x509_svid().spiffe_id)


def save(node, client, name):
    """Writes the current SVID to NAME.pem and NAME.key in the node's folder, and returns curl's options for it."""
    client.fetch_x509_svid().save(f"{node.folder}/{name}.pem", f"{node.folder}/{name}.key", Encoding.PEM)
    return f"--cert {name}.pem --key {name}.key"


def save_roots(node, client, name):
    """Writes the roots of the current bundle to a file in the node's folder."""
    (bundle,) = client.fetch_x509_bundles().bundles
    return write(
        f"{node.folder}/{name}", "".join(root.public_bytes(Encoding.PEM).decode() for root in bundle.x509_authorities)
    )


@contextlib.contextmanager
def refused(message):
    """Expects the body to raise an error that has this text."""
    try:
        yield
    except Exception as error:  # noqa: BLE001
        found = str(error)
    else:
        found = "no error"
    assert message in found, found
