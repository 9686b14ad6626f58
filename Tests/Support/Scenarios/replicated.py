"""What the scenarios about the revisions of pods share."""

import json

from node import until

APPLY = "aether apply -f -"
SLEEP = ["sleep", "1000"]


def pod(name, image="box", container=None, node=None, **spec):
    """Returns a pod with one container, whose updates take no longer than they must."""
    main = {"name": "main", "image": image, "command": SLEEP, "stop": {"gracePeriod": "1ms"}} | (container or {})
    spec["rollout"] = {"minReady": "0s"} | spec.get("rollout", {})
    metadata = {"name": name} | ({"placement": {"node": node}} if node else {})
    return {"kind": "Pod", "metadata": metadata, "spec": {"containers": [main]} | spec}


def apply(node, *documents):
    """Applies documents and waits for them. Returns what was printed on standard error."""
    result = node.result(APPLY + " --wait", json.dumps(documents))
    assert result.returncode == 0, result
    for document in documents:
        if document["kind"] in ["Pod", "Deployment"]:
            node.sh(f"aether rollout status {document['metadata']['name']}")
    return result.stderr


def status(node, name, kind="pod"):
    return node.get(f"{kind} {name}")["status"]


def version(node, name):
    """Returns the version of the image `box` that a pod runs."""
    return until(lambda: node.result(f"aether exec {name} -- cat /version").stdout.strip())


def images(node):
    return {item["digest"] for item in json.loads(node.sh("aether image list -o json"))["items"]}


def digest(node, name="box"):
    items = json.loads(node.sh("aether image list -o json"))["items"]
    return next(item["digest"] for item in items if item["name"].startswith(name))
