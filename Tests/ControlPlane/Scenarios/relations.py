"""Every guard of what is in use, crossed with every kind of user. The names of the users contain slashes."""

import json

from guests import image
from holders import document
from kind_table import ROWS, SHARED_KINDS, call, check_rows
from node import free_port, main, same, scenario, until, write
from voting import approve, found, held

# Compose makes resources with these names for the project `shop`.
USED = {"Config": "shop-site", "Network": "shop-default", "Secret": "shop-password", "Volume": "shop-data"}
COMPOSE = """\
name: shop
services:
  db: {image: box, command: sleep 999, stop_grace_period: 100ms, secrets: [password], configs: [site], volumes: ["data:/srv"]}
secrets: {password: {file: password.txt}}
configs: {site: {content: hello}}
volumes: {data: {}}
"""


def start(node):
    node.start(agents={"spares": 0}, routes={"http": f"127.0.0.1:{free_port()}"})
    image(node)


def apply(node, documents, options=""):
    return node.sh(f"aether apply {options} -f - 2>&1", json.dumps(documents))


def shared_documents():
    values = {"data": {"value": "https://alerts.test/0123456789abcdef"}}
    return [document(kind, name, **(values if kind in ["Config", "Secret"] else {})) for kind, name in USED.items()]


def user_of(kind):
    """Returns the name of a user of that kind, and the documents that declare it.

    Its name begins with that of the project's pod, although it is no part of that pod.
    """
    row = ROWS[kind]
    name = row.name("shop-db/tools/user")
    around = [document(row.inside, "shop-db/tools", stopped=True)] if row.inside else []
    return name, around + row.declare(name, {used: USED[used] for used in row.uses})


def delete(node, documents):
    node.sh("aether delete --purge -f -", json.dumps(documents))


def remaining(node):
    def exists(kind):
        result = node.result(f"aether get {kind.lower()} {USED[kind]} -o json")
        return result.returncode == 0 and "deletedAt" not in json.loads(result.stdout)["metadata"]

    return [kind for kind in SHARED_KINDS if exists(kind)]


def described(node, what, title):
    lines = [line for line in node.sh(f"aether describe {what}").splitlines() if line.startswith(title + ":")]
    return lines[0].removeprefix(title + ":").strip().split(", ") if lines else []


@scenario
def every_kind_has_a_row(node):
    node.start()
    check_rows(node)


@scenario
def describe_and_delete_name_the_users(node):
    start(node)
    for kind, row in ROWS.items():
        name, documents = user_of(kind)
        apply(node, shared_documents() + documents)
        user = f"{kind.lower()} {name}"
        for used in row.uses:
            what = f"{used.lower()} {USED[used]}"
            assert what in described(node, user, "Uses"), (user, what)
            assert user in described(node, what, "Used by"), (user, what)
        warning = node.result("aether delete secret shop-password").stderr
        assert "warning: secret shop-password is still used by" in warning and user in warning, warning
        delete(node, documents)
        same((kind, described(node, "config shop-site", "Used by")), (kind, []))
    same(node.result("aether delete config shop-site").stderr, "")


@scenario
def compose_down_keeps_what_is_used(node):
    start(node)
    write(node.folder + "/compose.yaml", COMPOSE)
    write(node.folder + "/password.txt", "https://alerts.test/0123456789abcdef")
    for kind, row in ROWS.items():
        name, documents = user_of(kind)
        node.sh("aether compose up -d")
        apply(node, documents)
        output = node.sh("aether compose down --volumes 2>&1")
        same((kind, remaining(node)), (kind, row.uses))
        assert "secret shop-password is kept: " in output and (name in output or kind == "Swarm"), output
        delete(node, documents)
    node.sh("aether compose down --volumes")
    same(remaining(node), [])


@scenario
def pruning_keeps_what_is_used(node):
    start(node)
    keep = [document("Config", "keep", data={})]
    prune = "--set shop --prune --with-data --wait"
    for kind, row in ROWS.items():
        _, documents = user_of(kind)
        apply(node, shared_documents(), "--set shop")
        apply(node, documents)
        apply(node, keep, prune)
        same((kind, remaining(node)), (kind, row.uses))
        # A user that is pruned too keeps nothing.
        apply(node, documents, "--set shop")
        apply(node, keep, prune)
        until(
            lambda: not node.sh("aether get secrets -o name; aether get volumes -o name; aether get networks -o name")
        )
        same((kind, remaining(node)), (kind, []))


@scenario
def a_member_that_is_kept_for_its_data_keeps_its_secret(node):
    start(node)
    _, documents = user_of("Agent")
    apply(node, shared_documents() + documents, "--set shop")
    apply(node, [document("Config", "keep", data={})], "--set shop --prune")
    same(remaining(node), SHARED_KINDS)


@scenario
def a_secret_is_guarded_with_its_user(node):
    start(node)
    found(node)
    for kind in ROWS:
        # A swarm uses secrets through its agents, and those are guarded like any other agent.
        if kind == "Swarm":
            continue
        name, documents = user_of(kind)
        apply(node, shared_documents())
        # A new user of a guarded secret needs approval.
        guarded = document("Secret", "guarded", data={"value": "https://alerts.test/0123456789abcdef"})
        guarded["metadata"]["approval"] = "swarm/s"
        if not node.succeeds("aether get secret guarded"):
            approve(node, held(node, "aether apply -f -", [guarded]))
        held(node, "aether apply -f -", json.loads(json.dumps(documents).replace(USED["Secret"], "guarded")))
        # The secret of a guarded user cannot be changed or deleted without approval.
        own = {"Secret": f"of-{kind.lower()}"}
        name = ROWS[kind].name(f"{kind.lower()}s/guarded")
        around = [document(ROWS[kind].inside, f"{kind.lower()}s", stopped=True)] if ROWS[kind].inside else []
        documents = around + ROWS[kind].declare(name, own)
        documents[0]["metadata"]["approval"] = "swarm/s"
        apply(node, [document("Secret", own["Secret"], data={"value": "https://alerts.test/0123456789abcdef"})])
        approve(node, held(node, "aether apply -f -", documents), ends=None)
        until(lambda kind=kind, name=name: node.succeeds(f"aether get {kind.lower()} {name}"))
        held(node, "aether apply -f -", [document("Secret", own["Secret"], data={"value": "stolen"})])
        held(node, f"aether delete secret {own['Secret']}")


@scenario
def a_deletion_spares_what_only_has_a_longer_name(node):
    start(node)
    for kind in ["Config", "Secret", "Volume"]:
        spec = {} if kind == "Volume" else {"data": {"a": "b"}}
        apply(node, [document(kind, name, **spec) for name in ["shop", "shop/db"]])
        node.sh(f"aether delete {kind.lower()} shop")
        assert "deletedAt" not in node.get(f"{kind.lower()} shop/db")["metadata"], kind
    for kind, row in ROWS.items():
        if row.inside or not row.allows_slashes:
            continue
        # There is no cell shop/tools, so not even a cell of this name runs inside shop.
        shorter, longer = (row.declare(name, {"Secret": name}) for name in ["shop", "shop/tools/db"])
        apply(node, shorter + longer)
        node.sh(f"aether delete {kind.lower()} shop")
        for each in longer:
            assert "deletedAt" not in node.get(f"{each['kind'].lower()} {each['metadata']['name']}")["metadata"], kind
        delete(node, longer)


@scenario
def logs_events_and_deletions_leave_out_workloads_with_longer_names(node):
    start(node)

    def talker(kind, name):
        command = ["sh", "-c", f"echo I am {name}.; exec sleep 999"]
        if kind == "Pod":
            return [document(kind, name, containers=[{"name": "main", "image": "box", "command": command}])]
        if kind == "Deployment":
            return [document(kind, name, image="box", process={"command": command})]
        return [document(kind, name, image="box"), document("Process", f"{name}/main", command=command)]

    for kind, other_kind in [("Pod", "Pod"), ("Deployment", "Deployment"), ("Cell", "Pod"), ("Pod", "Deployment")]:
        name = f"{kind}-{other_kind}".lower()
        outer, other = f"{kind.lower()}/{name}", f"{other_kind.lower()}/{name}/db"
        apply(node, talker(kind, name) + talker(other_kind, f"{name}/db"), "--wait")
        for target, line in [(other, f"I am {name}/db."), (outer, f"I am {name}.")]:
            until(lambda target=target, line=line: line in node.sh(f"aether logs {target}"))
        for verb in ["logs", "events"]:
            text = node.sh(f"aether {verb} {outer}")
            assert name in text and "/db" not in text, text
        replica = node.get(f"cell {name}/db/v1-1")["metadata"]["uid"]
        node.sh(f"aether delete {kind.lower()} {name}")
        metadata = node.get(f"cell {name}/db/v1-1")["metadata"]
        assert metadata["uid"] == replica and "deletedAt" not in metadata, metadata


@scenario
def parts_stand_for_their_workload(node):
    start(node)
    apply(node, shared_documents())
    pod = ROWS["Pod"].declare("shop/db", {"Secret": USED["Secret"], "Volume": "files"}, "sleep 999")
    pod[0]["spec"] |= {"replicas": 2, "replicaVolumes": [{"name": "files"}]}
    apply(node, pod + [document("Volume", "files")], "--wait")
    same(
        described(node, "process shop/db/v1-1/main/main", "Part of"),
        ["cell shop/db/v1-1/main", "cell shop/db/v1-1", "pod shop/db"],
    )
    same(described(node, "secret shop-password", "Used by"), ["pod shop/db"])
    same(described(node, "volume shop/db-files-2", "Used by"), ["pod shop/db"])
    same(described(node, "volume files", "Used by"), [])

    # A client cannot pass a cell off as part of a pod, which would then be stopped in its place.
    impostor = document("Cell", "impostor")
    impostor["metadata"]["annotations"] = {"aether/made-by": "pod/shop/db"}
    call(node, "/v1/apply", [impostor])
    same(described(node, "cell impostor", "Part of"), [])

    node.kill()
    node.start()
    same(described(node, "secret shop-password", "Used by"), ["pod shop/db"])


@scenario
def an_error_quotes_a_value_as_it_was_written(node):
    node.start()
    for container, message in [
        ({"image": "localhost/Rspec.runner:1"}, "Rspec.runner"),
        ({"image": "x spec.root.mode"}, "x spec.root.mode"),
        ({"limits": {"swap": "1Mi"}}, "spec.containers[0].limits.swap needs spec.containers[0].limits.memory"),
    ]:
        pod = document("Pod", "tests", containers=[{"name": "main", "command": ["true"]} | container])
        node.refuses("aether apply --dry-run -f -", message, json.dumps(pod))


main()
