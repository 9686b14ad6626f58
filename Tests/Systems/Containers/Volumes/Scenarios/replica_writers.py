"""A volume that one replica has written gets no second writer, unless the user consents."""

import json

from holders import document, import_box
from node import main, same, scenario, until, write
from replicated import APPLY, apply, pod, status

REFUSAL = "has been written by a single replica"
# The journal shows whether two versions have written at the same time.
JOURNAL = ["sh", "-c", "while :; do echo $VERSION >>/data/journal; sleep 0.02; done"]


def database(name="db", volume="data", version="1", **spec):
    mounts = [{"volume": volume, "target": "/data"}]
    return pod(name, container={"command": JOURNAL, "mounts": mounts, "environment": {"VERSION": version}}, **spec)


def writers(node, volume):
    return node.get(f"volume {volume}")["metadata"].get("annotations", {}).get("aether/writers")


def turns(node, name):
    until(lambda: node.sh(f"aether exec {name} -- tail -n 1 /data/journal") == "2")
    return node.sh(f"aether exec {name} -- uniq /data/journal").split()


@scenario
def scaling_needs_consent(node):
    node.start()
    import_box(node, "one")
    same("warning" in apply(node, document("Volume", "data"), database()), False)
    node.refuses("aether scale db 2", f"volume data {REFUSAL}")
    node.refuses(APPLY, "set spec.shareVolumes", json.dumps(database(replicas=2)))
    until(lambda: writers(node, "data") == "db=1")
    same(node.sh(APPLY, json.dumps(document("Volume", "data"))), "volume data unchanged")
    node.sh("aether scale db 0")
    node.refuses("aether scale db 2", REFUSAL)

    # The volume remembers its writer.
    node.sh("aether delete pod db")
    for name in ["db", "renamed"]:
        node.refuses(APPLY, REFUSAL, json.dumps(database(name, replicas=2)))
    reader = database("reader", replicas=2)
    reader["spec"]["containers"][0] |= {
        "command": ["sleep", "1000"],
        "mounts": [{"volume": "data", "target": "/data", "mode": "readOnly"}],
    }
    apply(node, reader, database())

    node.sh("aether scale db 2 --share-volumes")
    same(status(node, "db")["replicas"]["cells"], ["db/v1-1", "db/v1-2"])
    apply(node, database())
    node.refuses("aether scale db 2", REFUSAL)
    same("warning" in apply(node, document("Volume", "data", shared=True), database(replicas=2)), False)


@scenario
def several_replicas_from_the_start_get_a_warning(node):
    node.start()
    import_box(node, "one")
    warning = "2 replicas write to volume data at once"
    assert warning in apply(node, document("Volume", "data"), database(replicas=2))
    until(lambda: writers(node, "data") == "db=2")
    node.sh("aether scale db 1")
    assert warning in node.result("aether scale db 2").stderr
    node.sh("aether delete pod db")
    assert warning in apply(node, database(replicas=2))

    folder = pod(
        "files", container={"mounts": [{"source": node.folder + "/files", "target": "/data", "mode": "readWrite"}]}
    )
    apply(node, folder)
    assert f"write to {node.folder}/files at once" in node.result("aether scale files 2").stderr


@scenario
def updates_and_rollbacks_add_no_writer(node):
    node.start()
    import_box(node, "one")
    first = {"surge": 1, "minReady": "500ms"}
    assert "stops the old replica first" in apply(node, document("Volume", "data"), database(rollout=first))
    apply(node, database(version="2", rollout=first))
    same(turns(node, "db"), ["1", "2"])

    # Two replicas are accepted for a template without the volume, but the update fails.
    node.refuses(APPLY + " --wait", "there is no image", json.dumps(pod("db", "bxo", {"pull": "never"}, replicas=2)))
    node.refuses("aether rollout undo db", REFUSAL)
    same(status(node, "db")["replicas"]["cells"], ["db/v2-1"])

    for version in ["1", "2"]:
        apply(node, document("Volume", "both"), database("web", "both", version, rollout=first, shareVolumes=True))
    assert len(turns(node, "web")) > 2


@scenario
def what_compose_shares_is_no_consent(node):
    node.start()
    import_box(node, "one")
    node.environment["COMPOSE_PROJECT_NAME"] = "shop"

    def declare(version="1", **fields):
        script = JOURNAL[2].replace("$", "$$")
        service = {
            "image": "box",
            "command": ["sh", "-c", script],
            "environment": {"VERSION": version},
            "stop_grace_period": "1ms",
        }
        seed = service | {"volumes": ["files:/data"]}
        web = seed | {"depends_on": ["seed"], "deploy": {"replicas": 2}}
        services = {"db": service | {"volumes": ["data:/data"]} | fields, "seed": seed, "web": web}
        write(node.folder + "/compose.yaml", json.dumps({"services": services, "volumes": {"data": {}, "files": {}}}))

    declare()
    result = node.result("aether compose up -d")
    assert result.returncode == 0 and "2 replicas write to volume shop-files at once" in result.stderr, result
    for command in [
        "scale shop-db 2",
        "compose scale db=2",
        "compose up -d --scale db=2",
        "compose up -d --no-recreate --scale db=2",
    ]:
        node.refuses("aether " + command, "x-aether: {shareVolumes: true}")
    declare("2", deploy={"update_config": {"order": "start-first"}})
    node.sh("aether compose up -d --wait")
    same(turns(node, "shop-db"), ["1", "2"])

    node.sh("aether compose down")
    node.refuses("aether compose up -d --scale db=2", REFUSAL)
    declare(**{"x-aether": {"shareVolumes": True}})
    node.sh("aether compose up -d --scale db=2; aether compose run db true")
    same(status(node, "shop-db")["replicas"]["ready"], 2)


main()
