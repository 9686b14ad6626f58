"""Failures show, and their logs outlive them."""

import glob
import json
import os
import subprocess

from chats import FAST, User
from node import PATIENCE, Collected, main, same, scenario, until


def shell(script):
    return ["sh", "-c", script]


def pod(scripts, **spec):
    containers = [{"name": name, "command": shell(script)} for name, script in scripts.items()]
    return json.dumps({"kind": "Pod", "metadata": {"name": "api"}, "spec": {"containers": containers} | spec})


def kept(node):
    return glob.glob(node.root + "/**/previous/*/*.log", recursive=True)


def start(node):
    node.environment["HOME"] = node.folder
    node.start(rate=FAST)
    ada = User(node, "ada", role="admin")
    node.environment["AETHER_TOKEN"] = ada.token
    return ada


@scenario
def a_rollback_keeps_the_output(node):
    ada = start(node)
    good = {"side": "echo beside; exec sleep 999", "app": "echo good; exec sleep 999"}
    node.sh("aether apply --wait -f -", pod(good))
    node.refuses("aether logs -p api", "pod api has no previous log")
    bad = json.loads(pod(good | {"app": "seq -f %01000g 1000; seq 20; sleep 0.1; echo FATAL >&2; exit 1"}))
    bad["spec"]["containers"][1] |= {"restart": {"policy": "never"}, "probes": {"readiness": {"exec": ["false"]}}}
    result = node.result("aether apply --wait -f -", json.dumps(bad))
    assert result.returncode == 1 and "rolled back" in result.stderr, result
    assert "api/v2-1/app/main:\n  | 12\n" in result.stderr and "  | FATAL\n" in result.stderr, result
    assert "good" not in result.stderr, result

    until(lambda: len(kept(node)) == 2)
    assert 500 << 10 < max(map(os.path.getsize, kept(node))) <= 512 << 10
    node.kill()
    node.start(rate=FAST)
    same(node.sh("aether logs -p api -c app --stream stderr"), "api/v2-1/app/main | FATAL")
    same(node.sh("aether logs -pf pod/api/side"), "api/v2-1/side/main | beside")
    same(ada.send("GET", "/v1/processes/api%2Fv2-1%2Fapp%2Fmain/logs?previous=true&tail=2").text, "20\nFATAL\n")
    node.refuses("aether logs -p api -c db", "has no container db")

    node.sh("aether user add eve; aether user add bob; aether user team bob ada; aether user allow bob --actions get")
    for name, status in [("bob", 403), ("eve", 404)]:
        user = User(node, token=node.sh(f"aether user token {name}"))
        for path in ["pods/api", "processes/api%2Fv2-1%2Fapp%2Fmain"]:
            same(user.send("GET", f"/v1/{path}/logs?previous=true").status_code, status)

    node.sh("aether delete pod api; aether apply --wait -f -", pod(good))
    node.refuses("aether logs -p api", "has no previous log")
    until(lambda: not kept(node))
    node.sh("aether restart api; aether wait pod api")
    same(node.sh("aether logs -p api/app"), "api/v1-1/app/main | good")


@scenario
def crashes_and_recreated_cells(node):
    start(node)
    node.apply("Cell", "web", root={"mode": "overlay"})
    script = "echo >>/runs; n=$(wc -l </runs); echo run $n on $(hostname); [ $n -gt 2 ] && exec sleep 999; echo crash $n; exit 1"
    node.apply("Process", "web/main", None, command=shell(script), restart={"backoffMin": "100ms"})
    until(lambda: node.get("process web/main")["status"].get("restarts") == 2 and "run 3" in node.sh("aether logs web"))
    same(node.sh("aether logs -p web"), "run 2 on web\ncrash 2")
    same(node.sh("aether logs -p web/main --tail 1"), "crash 2")
    node.refuses("aether logs web -c main", "only for pods")

    node.apply("Process", "web/main", None, command=shell("echo on $(hostname); exec sleep 999"))
    until(lambda: node.sh("aether logs web -n 1") == "on web")
    node.apply("Cell", "web", hostname="other")
    until(lambda: node.result("aether logs web").stdout == "on other\n")
    same(node.sh("aether logs -p web -n 2"), "run 3 on web\non web")

    node.sh("aether stop web/main")
    until(lambda: node.sh("aether get cell web --no-headers").split()[1:3] == ["Running", "0/1"])
    same(node.sh("aether logs -p web"), "on other")
    node.sh("aether delete process web/main")
    until(lambda: not kept(node))
    failing = {"kind": "Process", "metadata": {"name": "web/main"}, "spec": {"command": shell("echo why; exit 3")}}
    failing["spec"] |= {"restart": {"policy": "never"}, "probes": {"readiness": {"exec": ["false"]}}}
    node.refuses("aether apply --wait -f -", "last lines of the log of process web/main:\n  | why\n", json.dumps(failing))


@scenario
def containers_are_merged_by_time(node):
    ada = start(node)
    scripts = {name: f"for i in 1 2 3 4; do echo {name}$i; sleep 0.2; done; printf 'x\\ny\\n'; exec sleep 999" for name in "ab"}
    node.sh("aether apply --wait -f -", pod(scripts))
    until(lambda: node.sh("aether logs api").count("| y") == 2)
    entries = [json.loads(line) for line in node.sh("aether logs api -o json").splitlines()]
    times = [entry["time"] for entry in entries]
    same((len(times), times), (12, sorted(times)))
    lines = [f"{entry['process']} | {entry['line']}" for entry in entries]
    same(node.sh("aether logs api").splitlines(), lines)
    same(ada.send("GET", "/v1/pods/api/logs").text.splitlines(), lines)
    same(node.sh("aether logs api -c b -n 1"), "api/v1-1/b/main | y")

    follower = node.spawn("aether logs -f api", stdout=subprocess.PIPE)
    same([follower.stdout.readline().strip() for _ in lines], lines)
    response = ada.send("GET", "/v1/pods/api/logs?follow=true&tail=1", stream=True)
    followed = Collected(response.iter_lines(1, decode_unicode=True))
    node.sh("aether restart api")
    followed.until(lambda line: line == "api/v2-1/b/main | b1")
    same([line[-1] for line in followed.seen if "/v1-" in line], ["y", "y"])
    assert "/v2-" in follower.stdout.readline()
    node.sh("aether delete pod api")
    same(follower.wait(PATIENCE), 0)


main()
