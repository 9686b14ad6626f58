"""Swarms through the command line: initiatives, validators, tasks, members on two daemons, receipts, crashes."""

import base64
import glob
import hashlib
import json
import os
import select
import socket
import time

from answers import described
from chats import User
from cryptography.hazmat.primitives import serialization
from node import PROJECT, Node, free_port, main, read, same, scenario, until, write
from voting import (
    PEOPLE,
    all_vote,
    approve,
    cell,
    found,
    number_in,
    propose,
    show,
    status,
)

JUDGE = r"""#include "aether_app.h"
int32_t main(void) {
  static char asked[4096];
  static const char answer[] = "{\"verdict\":\"approve\",\"reason\":\"from an app\",\"impact\":80}";
  msg_subscribe("judge.cmd");
  for (;;) if (msg_recv("judge.cmd", asked, sizeof asked, 1000) > 9) msg_publish("judge.evt", answer, sizeof answer - 1);
}
"""


@scenario
def the_example_from_proposal_to_receipt(node):
    node.start()
    node.sh(f"aether swarm create -f {PROJECT}/Examples/swarm/grants.yaml --members 4")
    node.sh(f"aether swarm propose grants -f {PROJECT}/Examples/swarm/initiative.yaml")
    assert "1 of 2 votes" in node.sh("aether swarm vote grants 1 approve --reason 'we need it'")
    node.refuses("aether swarm vote grants 1 approve --digest 0000000000", "not what you have read")
    node.sh("aether swarm vote grants 1 approve; aether swarm wait grants 1")
    same(node.get("process air/report")["status"]["phase"], "Running")
    assert "process air/report Running" in node.sh("aether swarm tasks grants")
    node.refuses("aether swarm vote grants 1 reject", "too late")
    audit = json.loads(node.sh("aether swarm audit grants -o json"))["items"]
    kinds = ["proposed", "validated", "voted", "voted", "approved", "task done", "executed"]
    same([event["kind"] for event in audit], kinds)
    for command, name in [("audit", "SwarmEvent"), ("tasks", "SwarmTask"), ("show", "InitiativeSummary")]:
        assert [described(item, "swarms", name) for item in json.loads(node.sh(f"aether swarm {command} grants -o json"))["items"]]

    costly = propose(node, "grants", amount=50001)
    assert "rejected: by its validators" in node.sh(f"aether swarm wait grants {costly}", status=1)
    assert 'aether_swarm_voting{owner="root",swarm="grants",member="m4"} 1' in node.sh(
        f"curl -s --unix-socket {node.root}/run/aetherd.sock -H 'Authorization: Bearer {User(node, 'm', role='admin').token}' l/metrics"
    )

    fingerprint, receipt = status(node, "grants")["fingerprint"], json.loads(node.sh("aether swarm receipt grants 1"))
    node.kill()
    verify = f"aether swarm verify - --fingerprint {fingerprint}"
    assert "ada approve, bob approve" in node.sh(verify, json.dumps(receipt, sort_keys=True))
    node.refuses("aether swarm verify - --fingerprint " + "0" * 64, "another swarm", json.dumps(receipt))
    proof = base64.b64decode(receipt["certificate"])
    signature = proof.rindex(b"SWPBFT01") + 130
    for change, message in [
        ({"initiative": receipt["initiative"] | {"phase": "rejected"}}, "fields differ"),
        ({"proposal": receipt["proposal"].replace("12000", "99000")}, "fields differ"),
        ({"certificate": proof.replace(b"executed", b"rejected")}, "signed something else"),
        ({"certificate": proof[:signature] + bytes([proof[signature] ^ 1]) + proof[signature + 1 :]}, "not signed by"),
        ({"certificate": proof[:-1]}, "damaged"),
    ]:
        node.refuses(verify, message, json.dumps(receipt | change, default=lambda raw: base64.b64encode(raw).decode()))

    # One member loses its log, while all are down.
    os.remove(min(glob.glob(node.root + "/swarms/*/*/log")))
    node.start()
    same((show(node, 1, "grants")["phase"], status(node, "grants")["fingerprint"]), ("executed", fingerprint))
    all_vote(node, 4, "grants")
    same(status(node, "grants")["epoch"], 1)
    node.sh(f"aether swarm receipt grants 1 | {verify}")
    node.sh("aether delete swarm grants --purge")
    until(lambda: os.listdir(node.root + "/swarms") == [])


@scenario
def people_apps_and_agents_validate(node):
    node.start(apps={"allowUnsigned": True}, agents={"spares": 0})
    node.sh("aether app new judge")
    write(node.folder + "/judge/main.c", JUDGE)
    manifest = json.loads(read(node.folder + "/judge/app.json")) | {"capabilities": ["ipc"]}
    write(node.folder + "/judge/app.json", json.dumps(manifest))
    node.sh("aether app build judge; aether agent create critic --isolation cell")
    validators = [
        {"name": "app", "app": "judge"},
        {"name": "agent", "agent": "critic", "instructions": "say **Rejected**: too vague"},
        {"name": "dora"},
    ]
    found(node, validators=validators, stake={"deposit": 400})
    first = propose(node)
    until(lambda: any("validator app" in problem for problem in status(node)["problems"]))
    module = node.folder + "/judge/build/judge.wasm"
    node.apply("App", "judge", source={"file": module}, capabilities=["ipc"], autostart=True)
    until(lambda: len(show(node, first)["attestations"]) == 2)
    text = node.sh(f"aether swarm show s {first}")
    assert "from an app" in text and "too vague" in text and "waiting for dora" in text, text
    node.refuses(f"aether swarm vote s {first} approve", "too early")
    assert "is voting" in node.sh(f"aether swarm attest s {first} approve --feasibility 70")

    second = propose(node, title="another")
    node.refuses("aether swarm propose s --title third", "800 is locked")
    node.sh(f"aether swarm attest s {second} reject")
    node.sh(f"aether swarm wait s {second}", status=1)
    same([voter["stake"] for voter in status(node)["voters"]], [600, 1000, 1000])
    assert "withdrawn" in node.sh(f"aether swarm withdraw s {first}")


@scenario
def ballots_need_their_keys(node):
    node.start()
    user = User(node, "eve")
    prefix = f"AETHER_TOKEN={user.token} "
    found(
        node,
        prefix=prefix,
        validators=[{"name": "v", "automaton": "missing"}, {"name": "dora"}],
        validation={"needed": 1},
    )
    path = "/v1/swarms/s/initiatives"
    initiative = user.call("POST", path, {"initiative": {"title": "\x1b[2J$(x)\n"}}, 201)
    assert "\x1b" not in node.sh(prefix + "aether swarm show s; " + prefix + "aether swarm audit s")

    def ballot(
        name, key, number=1, role="voter", choice="approve", subject=f"{initiative['swarm']} 1 {initiative['proposal']}"
    ):
        fields = {"subject": hashlib.sha256(subject.encode()).hexdigest(), "role": role, "name": name}
        text = json.dumps(fields | {"choice": choice, "number": number})
        secret = serialization.load_pem_private_key(read(f"{node.folder}/keys/{key}.pem").encode(), None)
        return {"text": text, "signature": secret.sign(b"aether ballot\n" + text.encode()).hex()}

    for body, code in [
        (ballot("v", "ada", role="validator"), 403),
        (ballot("ada", "ada"), 422),
        (ballot("dora", "dora", role="validator"), 200),
        (ballot("ada", "bob"), 403),
        (ballot("dora", "dora"), 403),
        (ballot("ada", "ada", subject="another"), 403),
        (ballot("ada", "ada"), 200),
        (ballot("ada", "ada", 2, choice="abstain"), 200),
        (ballot("ada", "ada"), 409),
        (ballot("bob", "bob"), 200),
        ({"text": "{", "signature": ""}, 400),
    ]:
        user.call("POST", path + "/1/ballots", body, code)
    same(user.call("GET", path + "/1")["phase"], "voting")
    User(node, "other").call("GET", path + "/1", status=404)
    user.call("GET", path + "/99", status=404)

    # A swarm gives its owner no more rights than the owner has.
    escape = {"kind": "Cell", "metadata": {"name": "x"}, "spec": {"namespaces": {"network": False}}}
    for fields, message in [
        ({"tasks": [{"name": "t", "apply": [escape]}]}, "only administrators"),
        ({"tasks": [{"name": "t", "apply": [{"kind": "Secret", "metadata": {"name": "x"}}]}]}, "confidential"),
        (
            {"tasks": [{"name": "t", "apply": [{"kind": "Cell", "metadata": {"name": "x"}, "spec": {"limit": 1}}]}]},
            "spec.limit",
        ),
        ({"tasks": [{"name": "t"}]}, "does nothing"),
        ({"member": {"name": "m1", "action": "remove"}}, "4 to 64"),
        ({"member": {"name": "m1", "action": "change", "stake": 1500}}, "would stop without m1"),
        ({"member": {"name": "m1", "action": "change", "address": "127.0.0.1:1"}}, "only administrators"),
        ({"rules": {"voting": {"threshold": "3/2"}}}, "rules.voting.threshold"),
    ]:
        node.refuses(prefix + "aether swarm propose s -f -", message, json.dumps({"title": "t"} | fields))
    for spec, message in [
        ({"members": [{"name": "a"}]}, "4 to 64"),
        ({"voters": PEOPLE + PEOPLE}, "spec.voters[3].name is used twice"),
        ({"voters": [{"name": "a", "key": "00"}]}, "spec.voters[0].key"),
        ({"members": [{"name": f"m{n}"} for n in range(64)]}, "swarms.membersPerUser"),
        ({"sources": [{"name": "a", "url": "http://127.0.0.1:1/"}]}, "only administrators"),
    ]:
        swarm = {"kind": "Swarm", "metadata": {"name": "t"}, "spec": {"voters": PEOPLE} | spec}
        node.refuses(prefix + "aether swarm create -f -", message, json.dumps(swarm))


@scenario
def tasks_are_retried_and_compensated(node):
    node.start()
    found(node, execution={"attempts": 2}, members=[{"name": f"m{n}", "capacity": 1} for n in range(4)])
    once = {"restart": {"policy": "never"}}
    tasks = [{"name": f"t{n}", "apply": cell(f"job{n}", "true", **once), "until": "completed"} for n in range(6)]
    tasks.append({"name": "bad", "apply": cell("bad", "exit 7", **once), "until": "completed"})
    number = propose(node, tasks=tasks, onFailure=[{"name": "undo", "delete": [{"kind": "Cell", "name": "bad"}]}])
    approve(node, number, ends="failed: task bad")
    tasks = show(node, number)["tasks"]
    same([task["state"] for task in tasks], ["done"] * 6 + ["failed", "done"])
    same((len({task["members"][0] for task in tasks[:4]}), len(set(tasks[6]["members"]))), (4, 2))
    node.refuses("aether get cell bad", "bad")

    # The daemon dies in the middle of a task.
    number = propose(node, tasks=[{"name": "t", "apply": cell("slow", "sleep 2", **once), "until": "completed"}])
    approve(node, number, ends=None)
    until(lambda: node.succeeds("aether get process slow/main"))
    node.kill()
    node.start()
    node.sh(f"aether swarm wait s {number}")

    change = {"rules": {"voting": {"period": "1s"}}, "voters": [{"name": "cy", "stake": 0}]}
    approve(node, propose(node, **change))
    same([voter["name"] for voter in status(node)["voters"]], ["ada", "bob"])
    assert "expired" in node.sh(f"aether swarm wait s {propose(node)}", status=1)


@scenario
def members_join_change_and_leave(node):
    node.start()
    found(node)
    other = Node()
    try:
        other.start()
        added = node.result(f"aether swarm member add s m5 --address 127.0.0.1:{free_port()}")
        other.refuses("aether swarm join s -", "not a join token", added.stdout[:-20])
        other.sh("aether swarm join s -", added.stdout)
        time.sleep(1)
        assert "not joined yet" in other.sh("aether swarm status s", status=1)
        approve(node, number_in(added.stderr))
        for each in [node, other]:
            all_vote(each, 5)
        same(status(other)["fingerprint"], status(node)["fingerprint"])

        # Proposed on one node, approved on the other, and carried out where it says.
        number = propose(other, tasks=[{"name": "t", "member": "m5", "apply": cell("far", "sleep 999")}])
        until(lambda: node.succeeds(f"aether swarm show s {number}"))
        approve(node, number)
        same((other.get("process far/main")["status"]["phase"], node.get("cells")["items"]), ("Running", []))

        before = {member["name"]: member["key"] for member in status(node)["members"]}
        for change in ["rotate s m5", "rotate s m1", "reweight s m5 1200", "remove s m2"]:
            approve(node, number_in(node.sh("aether swarm member " + change)))
            all_vote(node, 4 if "remove" in change else 5)
        members = status(node)["members"]
        same([(m["name"], m["stake"], m["key"] == before[m["name"]]) for m in members],
             [("m1", 1000, False), ("m3", 1000, True), ("m4", 1000, True), ("m5", 1200, False)])  # fmt: skip
        [record] = glob.glob(node.root + "/swarms/*/swarm.json")
        until(lambda: [len(member["keys"]) for member in json.loads(read(record))["members"]] == [1, 1, 1])

        # The others go on without it, and it comes back without its log.
        other.kill()
        approve(node, propose(node, title="without m5"))
        os.remove(glob.glob(other.root + "/swarms/*/*/log")[0])
        other.start()
        until(lambda: status(other)["mode"] == "normal" and status(other)["epoch"] == 6)
        other.sh(f"aether swarm receipt s 1 | aether swarm verify - --fingerprint {status(node)['fingerprint']}")
        node.kill()
        until(lambda: not status(other)["quorum"])
        # Members that have lost their logs are heard, and are no quorum.
        for log in glob.glob(node.root + "/swarms/*/*/log"):
            os.remove(log)
        node.start()
        until(lambda: [member["mode"] for member in status(other)["members"]].count("not voting") > 0)
        assert "Recover" in other.sh("aether swarm status s", status=1)
    finally:
        other.remove()


@scenario
def a_member_that_is_cut_off_says_so(node):
    node.start()
    found(node)
    other = Node()
    try:
        other.start()
        added = node.result(f"aether swarm member add s m5 --address 127.0.0.1:{free_port()}")
        other.sh("aether swarm join s -", added.stdout)
        approve(node, number_in(added.stderr))
        all_vote(other, 5)
        number = propose(other)
        until(lambda: "stale" not in show(other, number))
        same(status(other)["warnings"], [])

        # A member writes a decision to its log with its next vote, and otherwise learns it again from the others.
        propose(other, title="later")
        # The others reject the initiative without m5, which then finds nobody to ask.
        other.daemon.terminate()
        other.daemon.wait()
        for name in ["ada", "bob"]:
            node.sh(f"aether swarm vote s {number} reject --as {name}")
        unseen = propose(node, title="without m5")
        assert "stale" not in show(node, number)
        node.kill()
        other.start()
        answer = show(other, number)
        same((answer["phase"], answer["stale"]), ("voting", True))
        for command in [f"show s {number}", "show s", "tasks s", "agents s", "messages s", "audit s"]:
            result = other.result(f"aether swarm {command} -o json")
            same(json.loads(result.stdout)["stale"], True)
            same(result.stderr.count("may be stale"), 1)
        same(other.result(f"aether swarm wait s {number} --timeout 2s").stderr.count("may be stale"), 1)
        other.refuses(f"aether swarm show s {unseen}", "may be stale")
        assert "Stale:" in other.sh("aether swarm status s", status=1)

        node.start()
        until(lambda: show(other, number)["phase"] == "rejected")
        until(lambda: other.result(f"aether swarm show s {number}").stderr == "")
    finally:
        other.remove()


@scenario
def a_member_that_misses_the_change_to_its_new_key_comes_back(node):
    node.start()
    found(node)
    other = Node()
    try:
        other.start()
        added = node.result(f"aether swarm member add s m5 --address 127.0.0.1:{free_port()}")
        other.sh("aether swarm join s -", added.stdout)
        approve(node, number_in(added.stderr))
        [path] = glob.glob(other.root + "/swarms/*/swarm.json")

        def keys():
            return json.loads(read(path))["members"][0]["keys"]

        def settle():
            for each in [node, other]:
                all_vote(each, 5)
            until(lambda: len(keys()) == 1)

        settle()
        before = json.loads(read(path))
        [old] = keys()
        approve(node, number_in(node.sh("aether swarm member rotate s m5")), ends=None)
        # It restarts when it drops the old key, and still answers.
        for _ in range(60_000):
            if old not in keys():
                break
            time.sleep(0.001)
        same(status(other)["seenBy"], "m5")
        assert old not in keys()
        until(lambda: not any("formerKey" in member for member in status(node)["members"]))
        settle()

        new = keys()
        before["members"][0]["keys"] += new

        def come_back(**changes):
            """As if it had been cut off just after it offered the key: the others know only the new one."""
            other.kill()
            write(path, json.dumps(before | changes))
            os.remove(glob.glob(other.root + "/swarms/*/*/log")[0])
            other.start()
            until(lambda: keys() == new)

        # First only it can connect to the others, then only they to it.
        nowhere = f"127.0.0.1:{free_port()}"
        come_back(members=[before["members"][0] | {"listen": f"127.0.0.1:{free_port()}"}])
        settle()
        come_back(seats=[seat | {"address": nowhere} for seat in before["seats"]])
    finally:
        other.remove()


@scenario
def members_do_not_call_a_service_that_has_the_port_of_one(node):
    node.start()
    with socket.create_server(("127.0.0.1", free_port())) as service:
        taken = {"name": "taken", "listen": f"127.0.0.1:{service.getsockname()[1]}"}
        swarm = {"kind": "Swarm", "metadata": {"name": "s"}, "spec": {"voters": PEOPLE, "members": [taken, *({"name": name} for name in "abcd")]}}
        node.refuses("aether swarm create -f -", "is in use", json.dumps(swarm))
        until(lambda: status(node)["quorum"])
        propose(node)
        same(select.select([service], [], [], 0)[0], [])
    until(lambda: status(node)["members"][0]["mode"] == "normal")


main()
