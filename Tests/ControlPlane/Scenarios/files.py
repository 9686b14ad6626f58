"""Applying files: variables, includes, diff, prune and wait."""

import json
import os

from node import Node, main, same, scenario, until, write
from voting import approve, cell, found, number_in

SHOP = """\
variables: {TAG: one, MEMORY: 64Mi, RETRIES: 3, PASSWORD: }
include: [parts]
---
kind: Cell
metadata: {name: shop}
spec: {hostname: "${HOST:-shop}", limits: {memory: "${MEMORY}"}}
---
kind: Process
metadata: {name: shop/web}
spec:
  command:
    - /bin/sh
    - -c
    - |
      echo "$${TAG} $TAG" # ${TAG}
      exec sleep 999
  environment:
    TAG: ${TAG}
    NUMBER: ${RETRIES}
    PASSWORD: {secret: db, key: password}
  restart: {limit: "${RETRIES}"}
"""
SECRET = """\
variables:
---
kind: Secret
metadata: {name: db}
spec:
  data:
    password: ${PASSWORD:?ask Ada}
"""
PLAIN = """\
kind: Process
metadata: {name: shop/plain}
spec: {command: [/bin/sh, -c, 'echo ${TAG:-none} $$; exec sleep 999']}
"""


def secret(name, **metadata):
    return {
        "kind": "Secret",
        "metadata": {"name": name} | metadata,
        "spec": {"data": {"a": "b"}},
    }


def names(node, kind):
    return [item["metadata"]["name"] for item in node.get(kind)["items"]]


def shop(node):
    os.mkdir(node.folder + "/parts")
    for name, text in [
        ("shop.yaml", SHOP),
        ("parts/db.yaml", SECRET),
        ("parts/plain.yaml", PLAIN),
    ]:
        write(f"{node.folder}/{name}", text)
    write(node.folder + "/a.env", "PASSWORD=hunter2\n")
    given = "-f shop.yaml --env-file a.env"

    node.refuses(
        "aether apply -f shop.yaml",
        "parts/db.yaml:7:15: the variable PASSWORD is not set: ask Ada",
    )
    node.refuses(
        f"aether apply {given} --var TAGG=x", "--var TAGG: no file has this variable"
    )
    node.refuses(
        f"aether apply {given} --var RETRIES=many",
        "shop.yaml:21:13: spec.restart.limit is the text",
    )
    node.refuses(
        "aether apply -f parts/plain.yaml --var TAG=x", "no file declares variables"
    )
    text = node.sh(f"aether diff {given}", status=1)
    assert (
        "+ spec.data.password: (not shown)" in text
        and "hunter2" not in text
        and "sealed" not in text
    ), text
    assert (
        text.endswith("4 to create, 0 to change, 0 unchanged")
        and names(node, "cells") == []
    ), text

    # The folder is named and included, and read once.
    assert "process shop/web is ready" in node.sh(
        f"aether apply -f parts {given} --wait 2>&1"
    )
    web = node.get("process shop/web")
    same(web["spec"]["command"][2], 'echo "${TAG} $TAG" # one\nexec sleep 999\n')
    same(
        (web["spec"]["environment"]["NUMBER"], web["spec"]["restart"]["limit"]),
        ("3", 3),
    )
    same(
        node.get("process shop/plain")["spec"]["command"][2],
        "echo ${TAG:-none} $$; exec sleep 999",
    )
    # HOST is not declared, so the environment has no say.
    same(
        node.sh(f"HOST=mine aether diff {given}"),
        "0 to create, 0 to change, 4 unchanged",
    )
    same(
        node.sh(
            f"TAG=two MEMORY=1Gi aether diff {given} --var MEMORY=32Mi --var PASSWORD=other",
            status=1,
        ),
        """\
~ secret db
    ~ spec.data.password: (not shown)
    ! used by: process shop/web
~ cell shop
    ~ spec.limits.memory: "64Mi" -> "32Mi"
~ process shop/web
    ~ spec.command[2]:
        - echo "${TAG} $TAG" # one
        + echo "${TAG} $TAG" # two
          exec sleep 999
    ~ spec.environment.TAG: "one" -> "two"
    ! the process restarts
0 to create, 3 to change, 1 unchanged""",
    )
    text = node.sh(f"aether diff {given} --var HOST=new", status=1)
    assert "! restarts with it: process shop/plain, process shop/web" in text, text
    node.sh(f"aether diff {given} --var MEMORY=much", status=3)

    # Unchanged processes count only once they run in the new cell.
    node.sh(f"aether apply {given} --var HOST=new --wait")
    status = node.get("process shop/web")["status"]
    assert (
        status["phase"] == "Running"
        and status["pid"]
        and status["startedAt"] != web["status"]["startedAt"]
    ), status
    node.sh(f"aether wait {given}; aether delete {given}")
    same((names(node, "cells"), names(node, "secrets")), ([], []))


def values_stay_text(node):
    note = 'variables:\n---\n{kind: Cell, metadata: {name: n, annotations: {a: "%s"}}}'

    def value(reference, options):
        answer = node.sh(
            f"aether apply --dry-run -o json -f - {options}", note % reference
        )
        return json.loads(answer)["results"][0]["resource"]["metadata"]["annotations"][
            "a"
        ]

    same(
        value("${A}", "--var $'A=x\"}, b: ${B}\\n---\\nkind: $$'"),
        'x"}, b: ${B}\n---\nkind: $$',
    )
    same(
        value("${E:-a}${E-b}${U-c}${U:-${E:-{d}}}${F:-${U}}", "--var E= --var F=f"),
        "ac{d}f",
    )
    text = '# c\nexport A = a b # c\nB=\'${A} #\'\nC="${A}\\n\\"é\nz"\nD=p$$w#d=\nE=\n'
    for encoding, end in [("utf-8", "\n"), ("utf-8-sig", "\r\n"), ("utf-16", "\r\n")]:
        with open(node.folder + "/b.env", "w", encoding=encoding, newline=end) as file:
            file.write(text)
        same(
            value("${A}|${B}|${C}|${D}|${E}", "--env-file b.env"),
            'a b|${A} #|a b\n"é\nz|p$$w#d=|',
        )
    write(node.folder + "/b.env", "A=1\nB='hunter2\n")
    node.refuses(
        "aether apply -f - --env-file b.env",
        "b.env:2: the quote of B is not closed",
        note % "",
    )
    write(node.folder + "/x.yaml", "include: y.yaml")
    write(node.folder + "/y.yaml", "include: [./x.yaml]")
    node.refuses(
        "aether apply -f x.yaml",
        "y.yaml:1:11: the includes form a cycle: x.yaml -> y.yaml -> ./x.yaml",
    )
    node.refuses(
        "aether apply -f -",
        "needs quotes",
        "variables:\n---\nkind: Cell\nmetadata: {name: ${A}}",
    )


def failures_end_the_wait(node):
    def apply(name, command, options="", **spec):
        return node.result(
            f"aether apply -f - --wait {options}",
            json.dumps(cell(name, command, **spec)),
        )

    once = {"restart": {"policy": "never"}}
    # Without a probe it would be ready until it exits.
    result = apply("w", "exit 3", probes={"readiness": {"exec": ["false"]}}, **once)
    assert result.returncode == 1 and "process w/main is Failed" in result.stderr, (
        result
    )
    node.sh("aether wait process w/main --for ready", status=1)
    result = apply("w", "true", **once)
    same(result.returncode, 0)
    node.sh(
        "aether wait process w/main --for phase=Completed; aether wait cell/w process/w/main --for ready"
    )
    result = apply(
        "w",
        "true",
        "--timeout 300ms",
        environment={"A": {"secret": "none", "key": "a"}},
    )
    assert result.returncode == 7 and "timed out: process w/main is" in result.stderr, (
        result
    )


def pruning(node):
    def run(command, documents, status=0):
        return node.sh(f"aether {command} -f - 2>&1", json.dumps(documents), status)

    keep, a, b = secret("keep"), cell("a", "sleep 999"), cell("b", "sleep 999")
    run(
        "apply --set s",
        [keep, secret("old"), secret("data", labels={"aether/set": ""}), *a, *b],
    )
    run("apply --set other", [secret("theirs")])
    run(
        "apply",
        [secret("loose"), secret("old"), b[1] | {"metadata": {"name": "b/own"}}],
    )
    # A copy has the labels of a member.
    copy = node.get("secret old")["metadata"]
    run(
        "apply",
        [secret("copy", labels=copy["labels"], annotations=copy["annotations"])],
    )

    run("apply --prune", [keep], 2)
    assert "no resources found" in run("apply --set s --prune", [], 3)
    assert "belongs to the set other" in run(
        "apply --set s --prune", [secret("theirs")], 5
    )
    same(
        run("diff --set s --prune", [keep], 1).split("\n"),
        ["cell b is kept: it still contains process b/own"]
        + ["- secret old", "- cell a", "- process a/main", "- process b/main"]
        + ["0 to create, 0 to change, 4 to prune, 1 unchanged"],
    )
    assert "secret old would be pruned" in run(
        "apply --set s --prune --dry-run", [keep]
    )
    assert "old" in names(node, "secrets")
    assert "cell a pruned" in run("apply --set s --prune --wait", [keep])
    same(
        (names(node, "cells"), names(node, "processes")),
        (["b", "w"], ["b/own", "w/main"]),
    )
    same(names(node, "secrets"), ["copy", "data", "keep", "loose", "theirs"])
    run("diff --set s --prune", [keep])


def what_is_used_stays(node):
    user = {
        "kind": "Cell",
        "metadata": {"name": "user"},
        "spec": {"mounts": [{"secret": "used", "target": "/tmp/a"}]},
    }
    node.sh("aether apply --set u -f -", json.dumps([secret("used"), user]))
    assert "it is still used by cell user" in node.sh(
        "aether apply --set u --prune -f - 2>&1", json.dumps([user])
    )
    node.sh("aether delete cell/user secret/used")


def pruning_needs_approval(node):
    found(node)
    command, keep = "aether apply --set s --prune -f -", secret("keep")
    result = node.result(
        command, json.dumps([keep, secret("guarded", approval="swarm/s")])
    )
    approve(node, number_in(result.stderr))
    result = node.result(command, json.dumps([keep]))
    same((result.returncode, names(node, "secrets")), (8, ["guarded", "keep"]))
    approve(node, number_in(result.stderr))
    same(names(node, "secrets"), ["keep"])
    node.sh("aether delete swarm/s secret/keep")


def output_is_applied_again(node):
    sleep = {"command": ["/bin/sleep", "999"], "stop": {"signal": "rtmin+3"}}
    texts = {"<<": "no", "breaks": "a\x7f\x85\u2028 b\n", "${A}": "010"}
    documents = [
        secret("db"),
        {"kind": "Config", "metadata": {"name": "odd", "annotations": texts}},
        {"kind": "Volume", "metadata": {"name": "data"}},
        {"kind": "Deployment", "metadata": {"name": "web"}, "spec": {"process": sleep}},
        {
            "kind": "Pod",
            "metadata": {"name": "pod"},
            "spec": {"containers": [{"name": "a"} | sleep]},
        },
        {
            "kind": "Job",
            "metadata": {"name": "c/once"},
            "spec": {"command": ["/bin/true"]},
        },
        *cell("c", "sleep 999"),
    ]
    node.sh("aether apply --set all --wait -f -", json.dumps(documents))
    for form in ["yaml", "json"]:
        result = node.result(
            f"aether get all -o {form} >all.{form}; aether apply -f all.{form}"
        )
        same(
            [line.split()[-1] for line in result.stdout.splitlines()],
            ["unchanged"] * len(documents),
        )
        assert (
            "process c/once-1 is skipped: it is managed by job/c/once" in result.stderr
        ), result
        same(
            node.sh(f"aether get secret db -o {form} | aether apply -f -"),
            "secret db unchanged",
        )
    replicas = "aether get cells -l aether/deployment=web -o yaml"
    same(node.sh(f"{replicas} | aether apply -f -"), "")
    node.refuses(
        f"{replicas} | aether apply --set all --prune -f -", "nothing is pruned"
    )

    other = Node()
    try:
        other.start(agents={"spares": 0})
        other.refuses(
            f"aether apply -f {node.folder}/all.json",
            "a key that this daemon does not have",
        )
        same(names(other, "all"), [])
        other.kill()
        other.sh(f"cat {node.root}/secrets.key >>{other.root}/secrets.key")
        other.start()
        other.sh(f"aether apply --wait -f {node.folder}/all.json")
        same(sorted(names(other, "all")), sorted(names(node, "all")))
        same(other.get("secret db")["spec"], node.get("secret db")["spec"])
        other.sh(f"aether diff -f {node.folder}/all.yaml")
        assert (
            other.get("config odd")["metadata"]["annotations"].items() >= texts.items()
        )
    finally:
        other.remove()
    node.sh(
        "aether delete deployment/web pod/pod job/c/once cell/c volume/data config/odd secret/db"
    )
    until(lambda: not names(node, "all"))


def merge_keys(node):
    text = "- &a {kind: Config, metadata: {name: a}, spec: {data: {x: y}}}\n- {<<: *a, metadata: {name: b}}\n"
    same(node.sh("aether apply -f - --dry-run", text), "config a valid\nconfig b valid")
    node.refuses("aether apply -f -", "-:3:4: << takes mappings", text + "- {<<: a}")


def names_of_networks(node):
    for kind, field, spec in [
        ("Cell", "network.name", {"network": {"name": "a b"}}),
        (
            "Cell",
            "network.others[0].name",
            {"network": {"name": "my_net.1", "others": [{"name": "a b"}]}},
        ),
        (
            "Deployment",
            "cell.network.name",
            {"cell": {"network": {"name": "a b"}}, "process": {"command": ["true"]}},
        ),
        (
            "Pod",
            "network.name",
            {
                "network": {"name": "a b"},
                "containers": [{"name": "a", "command": ["true"]}],
            },
        ),
    ]:
        text = json.dumps({"kind": kind, "metadata": {"name": "n"}, "spec": spec})
        node.refuses(
            "aether apply -f -", f'spec.{field} is "a b"; accepted: a name of', text
        )


def limits_count_the_whole_apply(node):
    hook = {"watch": {}, "webhook": {"url": "http://127.0.0.1:1/"}}
    alerts = [
        {"kind": "Alert", "metadata": {"name": f"a{number}"}, "spec": hook}
        for number in range(65)
    ]
    node.refuses(
        "aether apply -f -", "would have 65 alerts, and may have 64", json.dumps(alerts)
    )


@scenario
def applying(node):
    node.start(agents={"spares": 0})
    for part in [
        output_is_applied_again,
        merge_keys,
        names_of_networks,
        limits_count_the_whole_apply,
    ]:
        part(node)
    for part in [
        pruning_needs_approval,
        what_is_used_stays,
        shop,
        values_stay_text,
        failures_end_the_wait,
        pruning,
    ]:
        part(node)


if __name__ == "__main__":
    main()
