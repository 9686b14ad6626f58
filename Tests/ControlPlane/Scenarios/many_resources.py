"""Thousands of resources in one apply."""

import json
import subprocess

from node import Collected, Node, main, same, scenario

COUNT = 5000


def document(number):
    metadata = {"name": f"r{number}", "labels": {"group": f"g{number % 10}"}}
    if number % 10 == 0:
        return {
            "kind": "Cell",
            "metadata": metadata,
            "spec": {"stopped": True, "limits": {"memory": "64Mi"}},
        }
    # Together they are larger than other requests may be.
    data = {f"key{key}": f"{number} " + "x" * 100 for key in range(10)}
    return {
        "kind": "Secret" if number % 10 == 1 else "Config",
        "metadata": metadata,
        "spec": {"data": data},
    }


def actions(node, options, text=""):
    return [
        line.split()[-1]
        for line in node.sh(f"aether apply {options}", text).splitlines()
    ]


def specs(node):
    return {item["metadata"]["name"]: item["spec"] for item in node.get("all")["items"]}


@scenario
def the_output_of_get_is_applied_again(node):
    node.start(agents={"spares": 0})
    documents = [document(number) for number in range(COUNT)]
    wrong = {"kind": "Config", "metadata": {"name": "wrong"}, "spec": {"date": {}}}
    node.refuses("aether apply -f -", "spec.date", json.dumps([*documents, wrong]))
    same(specs(node), {})
    same(actions(node, "--set many -f -", json.dumps(documents)), ["created"] * COUNT)
    for form in ["yaml", "json"]:
        node.sh(f"aether get all -o {form} >all.{form}")
        same(actions(node, f"-f all.{form}"), ["unchanged"] * COUNT)

    other = Node()
    try:
        other.sh(
            f"mkdir -m 711 {other.root}; cp -p {node.root}/secrets.key {other.root}"
        )
        other.start(agents={"spares": 0})
        same(actions(other, f"-f {node.folder}/all.yaml"), ["created"] * COUNT)
        assert specs(other) == specs(node)
    finally:
        other.remove()

    kept = documents[: COUNT - 1000]
    same(
        actions(node, "--set many --prune -f -", json.dumps(kept)),
        ["unchanged"] * len(kept) + ["pruned"] * 1000,
    )


@scenario
def a_watcher_gets_each_of_them_once_and_in_order(node):
    def names_seen(options):
        watcher = node.spawn(f"aether watch configs secrets -o json {options}", stdout=subprocess.PIPE)
        lines = Collected(watcher.stdout)
        lines.until(lambda line: '"the-last"' in line)
        watcher.kill()
        events = map(json.loads, lines.seen)
        return [event["resource"]["metadata"]["name"] for event in events if "resource" in event]

    node.start(agents={"spares": 0})
    large = {"kind": "Config", "metadata": {"name": "large"}, "spec": {"data": {"text": "x" * 500_000}}}
    last = {"kind": "Config", "metadata": {"name": "the-last"}, "spec": {"data": {}}}
    documents = [each for each in map(document, range(COUNT)) if each["kind"] != "Secret"]
    documents.insert(1000, large)
    node.sh("aether apply -f -", json.dumps(documents))
    node.sh("aether apply -f -", json.dumps(last))
    names = [each["metadata"]["name"] for each in documents if each["kind"] == "Config"]
    same(names_seen("--since 0"), [*names, "the-last"])
    same(names_seen(""), [*sorted(names), "the-last"])


@scenario
def a_watcher_says_why_it_waits_and_resumes(node):
    node.start(agents={"spares": 0})
    node.sh("aether apply -f -", json.dumps({"kind": "Config", "metadata": {"name": "before"}, "spec": {"data": {}}}))
    watcher = node.spawn("aether watch configs 2>&1", stdout=subprocess.PIPE)
    lines = Collected(watcher.stdout)
    lines.until(lambda line: "before" in line)
    node.kill()
    lines.until(lambda line: "connection lost: the WebSocket ended unexpectedly; retrying" in line)
    node.start(agents={"spares": 0})
    node.sh("aether apply -f -", json.dumps({"kind": "Config", "metadata": {"name": "after"}, "spec": {"data": {}}}))
    lines.until(lambda line: "after" in line)


if __name__ == "__main__":
    main()
