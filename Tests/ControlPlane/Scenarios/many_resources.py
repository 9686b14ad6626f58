"""Thousands of resources in one apply."""

import json

from node import Node, main, same, scenario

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


if __name__ == "__main__":
    main()
