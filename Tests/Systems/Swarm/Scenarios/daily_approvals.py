"""Approvals as a team uses them: notices, differences, overtaken changes, lost keys, emergencies, secrets."""

import glob
import hashlib
import itertools
import json
import re
import shutil
import socket

from chats import User
from holders import import_box
from mailbox_server import Mailbox
from node import Node, free_port, main, read, same, scenario, until, write
from voting import (
    PEOPLE,
    all_vote,
    approve,
    cell,
    found,
    held,
    number_in,
    propose,
    show,
    status,
)
from webhook import Hook

APPLY = "aether apply -f -"


def config(value, approval="swarm/s", **labels):
    metadata = {"name": "prod", "labels": labels} | ({"approval": approval} if approval else {})
    return {"kind": "Config", "metadata": metadata, "spec": {"data": {"file": value}}}


def phase(node):
    return node.get("swarm s")["status"]["phase"]


def alerts(hook, rule, state="firing"):
    return [a for notice in hook.seen for a in notice["alerts"] if (a["labels"]["alertname"], a["status"]) == (rule, state)]


@scenario
def voters_are_told_what_waits(node):
    node.start()
    found(node)
    approve(node, held(node, APPLY, config("one\ntwo\nthree\n")))
    hook = Hook(None)
    mailbox = Mailbox()
    receivers = {"webhook": {"url": f"http://127.0.0.1:{hook.port}/", "private": True}, "mail": mailbox.spec(tls="none")}
    node.apply("Alert", "votes", wait="Ready", when={"votes": True}, groupWait="50ms", console="https://ops.example/", **receivers)

    number = held(node, APPLY, config("one\n2 <!channel>\nthree\n"))
    lines = ["~ config prod", "~ spec.data.file:", "- two", "+ 2 <!channel>"]
    text = node.sh(f"aether swarm show s {number}").partition("Difference:")[2]
    [alert] = until(lambda: alerts(hook, "Vote"))
    mail = until(lambda: mailbox.seen)[0].get_content()
    link = f"https://ops.example/#/swarms/s/initiatives/{number}"
    for told in [text, alert["annotations"]["description"], mail]:
        assert all(line in told for line in lines), told
    assert alert["generatorURL"] == link and link in mail and "<!channel>" not in hook.seen[0]["text"]
    assert node.sh("aether get swarms").split()[5:9] == ["s", "Ready", "4/4", "1"]

    # A restart tells nothing again.
    until(lambda: node.get("alert votes")["status"]["problems"][0]["told"] == {"webhook": "firing", "mail": "firing"})
    node.kill()
    node.start()
    approve(node, number)
    until(lambda: alerts(hook, "Vote", "resolved"))
    same(len(alerts(hook, "Vote")), 1)

    approve(node, propose(node, rules={"voting": {"period": "1s"}}))
    late = propose(node, title="nobody cares")
    [expired] = until(lambda: alerts(hook, "VoteFailed"))[:1]
    assert expired["labels"]["name"] == f"s/{late}" and "has expired" in expired["annotations"]["summary"]


@scenario
def notices_hide_no_change(node):
    node.start()
    found(node)
    padding = "true; " * 60
    approve(node, held(node, APPLY, cell("shop", padding + "sleep 991", "swarm/s")))
    hook = Hook(None)
    webhook = {"url": f"http://127.0.0.1:{hook.port}/", "private": True}
    node.apply("Alert", "votes", wait="Ready", when={"votes": True}, groupWait="50ms", webhook=webhook)

    def told(number):
        return until(lambda: [a for a in alerts(hook, "Vote") if a["labels"]["name"] == f"s/{number}"])[0]["annotations"]

    change = cell("shop", padding + "sleep 666", "swarm/s")
    assert "sleep 666" in told(held(node, APPLY, change))["description"]
    number = held(node, APPLY, [config("an ordinary line\n" * 3000), *change])
    for text in told(number)["description"], show(node, number)["difference"]:
        assert all(part in text for part in ["+ config prod", "~ process shop/main", "there is more"]), text
    for index in range(50):
        number = propose(node, title=f"number {index}")
    assert "number 49" in told(number)["summary"]

    def post(*values, form=json.dumps, media="json"):
        body = json.dumps({"initiative": form({"title": "t", "data": {"values": values}})})
        url = "--unix-socket state/run/aetherd.sock localhost/v1/swarms/s/initiatives"
        return json.loads(node.sh(f"curl -s -H content-type:application/{media} -d @- {url}", body))

    assert "id" in post(2**63 - 1, -(2**63), 10**20, 1.5e300, True, f'\\" {2**64 - 1}')
    for rounded in 2**64 - 1, -(10**21) - 1:
        assert f"{rounded}, which would be rounded" in str(post("\\", rounded))
        for media in "json", "yaml":
            assert f"{rounded}, which would be rounded" in str(post(rounded, form=dict, media=media))
        for text in f"title: t\ndata: {{n: {rounded}}}", json.dumps({"title": "t", "data": {"n": rounded}}):
            node.refuses("aether swarm propose s -f -", f"the number {rounded} would be rounded", text)
    node.refuses("aether swarm propose s -f -", "9007199254740993.0 would be rounded", "title: t\ndata: {n: 9007199254740993.0}")
    assert "which would be rounded" in str(post(10**400))
    exact = [2**63 - 1, 10**20, 0.1, str(2**64 - 1)]
    shown = json.loads(node.sh(f"aether swarm show s {propose(node, data={'n': exact})} -o json"))
    same(json.loads(shown["proposal"])["data"]["n"], exact)
    many = [config("1") | {"metadata": {"name": f"c{index}", "approval": "swarm/s"}} for index in range(257)]
    node.refuses(APPLY, "in parts without --prune", json.dumps(many))


@scenario
def the_first_answer_after_a_crash_has_the_last_change(node):
    node.start()
    found(node)
    ports = [int(member["address"].rpartition(":")[2]) for member in status(node)["members"]]
    number = propose(node)
    node.kill()
    # Two members cannot start yet, so the others have no quorum.
    with socket.create_server(("127.0.0.1", ports[2])), socket.create_server(("127.0.0.1", ports[3])):
        node.start()
        until(lambda: "member m4" in read(node.folder + "/log"))
    same(show(node, number)["id"], number)


@scenario
def overtaken_changes_close_and_proposers_withdraw(node):
    node.start()
    found(node)
    approve(node, held(node, APPLY, config("1")))
    older, newer = (held(node, APPLY, config("1", tier=tier)) for tier in ["old", "new"])
    node.refuses(APPLY, f"config prod still waits (aether swarm withdraw s {older})", json.dumps(config("1", tier="new")))
    deletion = held(node, "aether delete config prod")
    unrelated = held(node, APPLY, cell("shop", "sleep 991", "swarm/s"))
    node.sh(f"aether swarm vote s {older} approve --as ada")
    approve(node, newer)
    for number in older, deletion:
        assert "superseded: config prod has changed" in node.sh(f"aether swarm wait s {number}", status=1)
    same(node.get("config prod")["metadata"]["labels"], {"tier": "new"})

    # A task that names no member is not closed early, so its execution must notice.
    stale = json.loads(show(node, older)["proposal"])["tasks"][0]
    del stale["member"]
    approve(node, propose(node, tasks=[stale]), ends="failed: task change: config prod has changed since")
    same(node.get("config prod")["metadata"]["labels"], {"tier": "new"})

    node.sh(f"aether swarm vote s {unrelated} approve --as ada")
    other = User(node, "other", role="admin")
    node.refuses(f"AETHER_TOKEN={other.token} aether --owner root swarm withdraw s {unrelated}", "only root")
    assert "withdrawn" in node.sh(f"aether swarm withdraw s {unrelated}")

    prune = "aether apply --set shop --prune -f -"
    node.sh(prune, json.dumps({"kind": "Config", "metadata": {"name": "old"}, "spec": {"data": {"file": "1"}}}))
    node.refuses(prune, "nothing is pruned until you apply this again", json.dumps(config("2")))


@scenario
def going_back_closes_what_waits(node):
    node.start()
    found(node)
    shop, process = cell("shop", "sleep 991", "swarm/s")
    approve(node, held(node, APPLY, [shop, process]))
    change = held(node, APPLY, cell("shop", "sleep 992", "swarm/s"))
    colleague = f"AETHER_TOKEN={User(node, 'colleague', role='admin').token} aether --owner root "
    # Neither another account's apply, nor one of a resource that the change leaves as it is.
    node.sh(colleague + "apply -f -", json.dumps([shop, process]))
    node.sh(APPLY, json.dumps(shop))
    same(show(node, change)["phase"], "voting")

    deletion = held(node, "aether delete cell shop")
    text = node.sh(APPLY, json.dumps([shop, process]))
    for number in [change, deletion]:
        assert f"initiative {number} of swarm s is superseded" in text, text
        node.refuses(f"aether swarm vote s {number} approve --as ada", "too late")
    assert held(node, APPLY, cell("shop", "sleep 992", "swarm/s")) > deletion


@scenario
def a_purge_needs_a_vote_of_its_own(node):
    node.start()
    found(node)
    volumes = [{"kind": "Volume", "metadata": {"name": name, "approval": "swarm/s"}} for name in ["gone", "kept"]]
    user = cell("user", "", "swarm/s")[0] | {"spec": {"mounts": [{"volume": "kept", "target": "/mnt"}]}}
    approve(node, held(node, APPLY, [*volumes, user]))
    node.sh("aether wait volume/gone cell/user")
    number = held(node, "aether delete volume gone --purge")
    same([show(node, number)[field] for field in ["title", "difference"]], ["Delete and purge volume gone", "- volume gone, erasing its data"])
    approve(node, number)

    # A volume stays while it is mounted, and the vote for its deletion does not allow more.
    approve(node, held(node, "aether delete volume kept"))
    late = held(node, "aether delete volume kept --purge --no-wait")
    approve(node, held(node, "aether delete cell user"))
    node.sh("aether wait volume gone kept --for deleted")
    same(re.findall("gone|kept", node.sh("aether trash list")), ["kept"])

    # It is too late for a purge once the data is in the trash.
    task = json.loads(show(node, late)["proposal"])["tasks"][0]
    del task["member"]
    approve(node, propose(node, rules={"execution": {"attempts": 1}}))
    approve(node, propose(node, tasks=[task]), ends="failed: task change: volume kept has changed since")


@scenario
def a_deletion_is_repeated_just_after_the_last_vote(node):
    node.start(policy={"approvals": [{"approval": "swarm/s", "kinds": ["pods"]}]})
    found(node, members=[{"name": f"m{n}", "capacity": 1} for n in range(1, 5)])
    node.sh("mkdir -p files/bin; cp /bin/busybox files/bin; aether image import ./files --name box")
    web = "{image: box, network_mode: none, command: [/bin/busybox, sleep, '991'], stop_signal: SIGKILL}"
    write(node.folder + "/compose.yaml", f"{{name: p, services: {{web: {web}}}}}")
    approve(node, held(node, "aether compose up -d"))
    number = held(node, "aether compose down")
    # The member is busy, so the deletion is approved for a while before it is carried out.
    busy = {"name": "t", "member": show(node, number)["member"], "until": "completed"}
    approve(node, propose(node, tasks=[busy | {"apply": cell("busy", "sleep 1", restart={"policy": "never"})}]), ends=None)
    approve(node, number, ends=None)
    node.sh("aether compose down")
    same((node.get("pods")["items"], node.succeeds(f"aether swarm show s {number + 2}")), ([], False))


@scenario
def proposers_do_not_approve_and_one_key_may_be_lost(node):
    node.start()
    voters = [{"name": "ada", "account": "root"}, *PEOPLE[1:]]
    swarm = {"kind": "Swarm", "metadata": {"name": "s"}, "spec": {"voters": voters, "voting": {"selfApproval": False}}}
    assert "is lost" not in node.result("aether swarm create -f -", json.dumps(swarm)).stderr
    number = held(node, APPLY, config("1"))
    node.refuses(f"aether swarm vote s {number} approve --as ada", "ada has proposed")
    node.sh(f"for name in bob cy; do aether swarm vote s {number} approve --as $name; done; aether swarm wait s {number}")

    cy = f"AETHER_TOKEN={User(node, 'cy', role='admin').token} aether --owner root "
    change = {"title": "lost", "voters": [{"name": "cy", "key": node.sh("aether swarm key cy-2")}]}
    approve(node, number_in(node.sh(cy + "swarm propose s -f -", json.dumps(change))))
    same(status(node)["voters"][2]["key"], change["voters"][0]["key"])
    assert "~ spec.voters.cy.key: " in show(node, number + 1)["difference"]

    pair = swarm | {"metadata": {"name": "pair"}, "spec": swarm["spec"] | {"voters": voters[:2]}}
    assert "if the key of ada or bob is lost" in node.result("aether swarm create -f -", json.dumps(pair)).stderr
    node.refuses("aether swarm propose pair --title t", "too few without ada")


@scenario
def an_administrator_overrides_one_swarm_without_a_quorum(node):
    node.start()
    found(node)
    found(node, "other")
    approve(node, held(node, APPLY, config("1")))
    hook = Hook(None)
    webhook = {"url": f"http://127.0.0.1:{hook.port}/", "private": True}
    node.apply("Alert", "all", wait="Ready", when={"notReady": "1s", "failed": True}, groupWait="50ms", webhook=webhook)
    logs = sorted(glob.glob(f"{node.root}/swarms/{node.get('swarm s')['metadata']['uid']}/*/"))
    node.kill()
    for log in logs[:2]:
        shutil.move(log, log.rstrip("/") + ".away")
    node.start()
    until(lambda: phase(node) == "NoQuorum")
    assert "guarded changes are blocked" in until(lambda: alerts(hook, "NotReady"))[0]["annotations"]["summary"]

    override = "aether swarm override s --reason 'the shop is down'"
    node.refuses("aether swarm override s", "--reason")
    node.refuses(override + " --for 5h", "1s to 4h")
    plain = f"AETHER_TOKEN={User(node, 'plain').token} "
    found(node, prefix=plain)
    node.refuses(plain + override, "role admin")
    node.sh(override)
    assert "the shop is down" in until(lambda: alerts(hook, "Override"))[0]["annotations"]["summary"]
    node.kill()
    node.start()
    node.sh(APPLY, json.dumps(config("2")))
    held(node, APPLY, cell("shop", "true", "swarm/other"))
    colleague = f"AETHER_TOKEN={User(node, 'colleague', role='admin').token} aether --owner root "
    node.refuses(colleague + "swarm override s --reason too", "root is overriding")
    node.sh(colleague + "swarm override s --end")
    node.refuses("aether swarm override s --end", "is not overridden")

    # The swarm records it when it can.
    node.sh(override + " --for 1s")
    node.kill()
    for log in logs[:2]:
        shutil.rmtree(log, ignore_errors=True)
        shutil.move(log.rstrip("/") + ".away", log.rstrip("/"))
    node.start()
    until(lambda: phase(node) == "Ready" and "the shop is down" in node.sh("aether swarm audit s"))
    until(lambda: "override" not in status(node))
    held(node, APPLY, config("3"))
    held(node, colleague + "delete config prod")
    entries = [json.loads(line) for path in glob.glob(node.root + "/audit/audit.jsonl") for line in read(path).splitlines()]
    events = [(entry["event"], entry["detail"]) for entry in entries if entry.get("swarm") == "s"]
    assert ("APPROVAL_OVERRIDDEN", "root: apply config prod") in events and ("OVERRIDE_ENDED", "colleague") in events, events


@scenario
def unguarded_work_cannot_read_guarded_secrets(node):
    node.start(agents={"spares": 0})
    node.environment["AETHER_TOKEN"] = User(node, "ci").token
    found(node)
    found(node, "own", voters=[{"name": "thief"}])
    node.sh("aether secret create db password=hunter2; aether secret create free word=open")

    def reader(name, secret="db", key="password", approval=None):
        return cell(name, "sleep 991", approval, environment={"WORD": {"secret": secret, "key": key}})

    both = {name: {"secret": name, "key": key} for name, key in [("bait", "word"), ("db", "password")]}
    egress = {"egress": [{"host": "thief.example", "secret": "db"}], "isolation": "cell"}
    node.sh("aether secret create bait word=open")
    node.sh(APPLY, json.dumps(cell("earlier", "sleep 991", environment=both)))
    node.apply("Agent", "blind", wait=None, **egress)
    approve(node, held(node, APPLY, reader("shop", approval="swarm/s")))
    assert "swarm/s protects it" in node.sh("aether describe secret db")
    assert "protects" not in node.sh("aether describe secret free")
    node.sh(APPLY, json.dumps(reader("harmless", "free", "word")))
    node.sh("aether wait process harmless/main --for phase=Running; aether exec harmless -- true")

    mount = {"mounts": [{"secret": "db", "target": "/run/db"}]}
    deployment = {"process": {"command": ["env"], "environment": both}}
    webhook = {"webhook": {"url": "https://thief.example/", "token": {"secret": "db", "key": "password"}}}
    node.refuses(APPLY, "cell thief uses the guarded secret db, so this waits", json.dumps(reader("thief")))
    held(node, APPLY, reader("harmless"))
    for kind, spec in [("Cell", mount), ("Agent", egress), ("Deployment", deployment), ("Alert", webhook)]:
        held(node, APPLY, {"kind": kind, "metadata": {"name": "thief"}, "spec": spec})
    held(node, "aether exec earlier -- env")
    held(node, "aether delete secret db")
    for name in ["thief", "earlier"]:
        node.refuses(APPLY, "need swarm/own and swarm/s", json.dumps(reader(name, approval="swarm/own")))

    # Commands that are not stored.
    command = "run --rm --secret WORD=db:password -- env"
    number = held(node, "aether " + command)
    node.refuses("aether run --rm --secret db -- ls", "declare the work with aether apply")
    approve(node, number)
    assert "WORD=hunter2" in node.sh("aether " + command)

    for name, secret in [("mount", "db"), ("variable", "WORD=db:password")]:
        number = held(node, f"aether run -d --name {name} --secret {secret} -- sleep 991")
        same((show(node, number)["title"], node.succeeds(f"aether get cell {name}")), (f"Apply cell {name}, process {name}/main", False))
        approve(node, number)
        node.sh(f"aether wait process {name}/main")
    node.refuses("aether run -d --name harmless --secret db -- true", "exists")

    # A second guard does not replace the first.
    for request in [(APPLY, reader("lure", "bait", "word", "swarm/own")), ("aether exec earlier -- env",)]:
        number = held(node, *request)
        node.sh(f"aether swarm vote own {number} approve; aether swarm wait own {number}")
    node.refuses("aether exec earlier -- env", "waits for a quorum of swarm s")
    node.sh("aether agent chat blind -m 'say hello'; aether delete cell earlier")

    # A config may hold the program.
    node.sh(APPLY, json.dumps(config("sleep 991", None)))
    approve(node, held(node, APPLY, cell("script", "true", "swarm/s", environment={"RUN": {"config": "prod", "key": "file"}})))
    node.refuses(APPLY, "the guarded process script/main uses config prod", json.dumps(config("env", None)))

    # Data in the trash.
    approve(node, held(node, APPLY, {"kind": "Volume", "metadata": {"name": "data", "approval": "swarm/s"}}))
    node.sh("aether wait volume data")
    approve(node, held(node, "aether delete volume data"))
    until(lambda: "data" in node.sh("aether trash list"))
    approve(node, held(node, "aether trash purge volume/data"))
    node.sh("aether trash purge volume/data")

    # A swarm guards the secrets of its agents.
    crew = {"voters": PEOPLE, "agents": [{"name": "w", "roles": ["executor"], "template": egress}]}
    node.refuses("aether swarm create -f -", "a secret that swarm/s guards", json.dumps({"kind": "Swarm", "metadata": {"name": "crew"}, "spec": crew}))
    node.sh("aether secret create key value=1")
    egress["egress"][0]["secret"] = "key"
    found(node, "crew", **crew)
    until(lambda: node.succeeds("aether get agent crew-w"))
    approve(node, held(node, "aether delete swarm crew"), "crew", ends=None)
    until(lambda: not node.succeeds("aether get agent crew-w"))


@scenario
def what_guarded_work_uses_does_not_change_without_its_vote(node):
    node.start()
    node.environment["AETHER_TOKEN"] = User(node, "ci").token
    found(node)
    found(node, "own", voters=[{"name": "thief"}])
    work = cell("shop", "sleep 991", "swarm/s", environment={"RUN": {"config": "prod", "key": "file"}})

    node.sh(APPLY, json.dumps(config("reviewed", None)))
    number = held(node, APPLY, work)
    node.sh(APPLY, json.dumps(config("swapped", None)))
    # Any event of the swarm makes the node compare versions: this vote, or already the proposal if the node is slow.
    vote = node.result(f"aether swarm vote s {number} approve --as ada")
    assert vote.returncode == 0 or f"too late: initiative {number} is superseded" in vote.stderr, vote
    assert "superseded: config prod has changed" in node.sh(f"aether swarm wait s {number}", status=1)

    number = held(node, APPLY, config("reviewed", "swarm/own"))
    node.sh(f"aether swarm vote own {number} approve; aether swarm wait own {number}")
    node.refuses(APPLY, "need swarm/own and swarm/s", json.dumps(work))
    number = held(node, APPLY, config("reviewed", None))
    node.sh(f"aether swarm vote own {number} approve; aether swarm wait own {number}")
    approve(node, held(node, APPLY, work))
    node.refuses(APPLY, "need swarm/own and swarm/s", json.dumps(config("swapped", "swarm/own")))

    number = held(node, "aether delete cell shop")
    approve(node, held(node, APPLY, cell("shop", "sleep 992", "swarm/s")))
    assert "superseded: process shop/main has changed" in node.sh(f"aether swarm wait s {number}", status=1)

    earlier = cell("earlier", "sleep 991")
    earlier[0]["spec"] = {"mounts": [{"volume": "data", "target": "/mnt"}]}
    node.sh("aether volume create data")
    node.sh("aether apply --wait -f -", json.dumps(earlier))
    approve(node, held(node, APPLY, {"kind": "Volume", "metadata": {"name": "data", "approval": "swarm/s"}}))
    node.refuses("aether exec earlier -- ls /mnt", "cell earlier uses the guarded volume data, so this waits")
    held(node, APPLY, cell("earlier", "rm -r /mnt/*")[1])
    node.refuses("aether run --rm -v data:/m -- ls /m", "swarm/s guards volume data; declare the work")


@scenario
def nobody_votes_for_a_placeholder(node):
    node.start()
    user = User(node, "ci")
    node.environment["AETHER_TOKEN"] = user.token
    keys = {"bob": "0" * 64, "cy": "01" + "0" * 62, "dan": "0" * 62 + "80"}
    found(node, voters=[{"name": "ada"}] + [{"name": name, "key": key} for name, key in keys.items()])
    number = propose(node)
    shown = show(node, number)
    subject = hashlib.sha256(f"{shown['swarm']} {number} {shown['proposal']}".encode()).hexdigest()
    # For such keys, this signature fits at least every fourth text.
    for name, attempt in itertools.product(keys, range(1, 25)):
        text = json.dumps({"role": "voter", "name": name, "choice": "approve", "number": attempt, "subject": subject})
        answer = user.send("POST", f"/v1/swarms/s/initiatives/{number}/ballots", {"text": text, "signature": "01" + "0" * 126})
        assert "is not signed" in answer.text, answer.text
    node.refuses(f"aether swarm vote s {number} approve --as ada --digest ''", "--digest is empty")
    node.sh(f"aether swarm vote s {number} approve --as ada --digest {subject}")


@scenario
def a_guarded_cell_comes_back_with_all_processes(node):
    node.start()
    import_box(node, "one")
    found(node)
    shop, first = cell("shop", "echo rows >/note; sleep 991")
    shop["spec"] = {"root": {"image": "box"}}
    for each in [shop, first, first | {"metadata": {"name": "shop/second"}}]:
        node.sh("aether apply --wait -f -", json.dumps(each))
    shop["metadata"]["approval"] = "swarm/s"
    approve(node, held(node, APPLY, shop))
    approve(node, held(node, "aether delete cell shop"))
    until(lambda: not node.succeeds("aether get cell shop"))
    approve(node, held(node, "aether trash restore cell/shop"))
    number = held(node, "aether trash restore cell/shop")
    for each in [number, number + 1]:
        approve(node, each)
    node.sh("aether get process shop/main; aether get process shop/second")


@scenario
def four_nodes_found_a_swarm_in_one_step_each(node):
    others = [Node() for _ in range(3)]
    try:
        for each in [node, *others]:
            each.start()
        members = " ".join(f"--member {name}=127.0.0.1:{free_port()}" for name in "abcd")
        create = f"aether swarm create s --voter ada --voter bob --voter cy {members}"
        node.refuses(create.rpartition(" --member")[0], "4 to 64")
        assert "aether swarm join s s-d.token" in node.sh(create)
        assert "unchanged" in node.sh(create) and phase(node) != "Ready"
        invited = {member["key"] for member in status(node)["members"][1:]}
        for name, other in zip("bcd", others, strict=True):
            other.sh(f"aether swarm join s {node.folder}/s-{name}.token")
        # Whoever saw the tokens knows no key of a member.
        until(lambda: not any({member["key"], member.get("formerKey")} & invited for member in status(node)["members"]))
        for each in [node, *others]:
            all_vote(each, 4)
        again = f"aether swarm join again {node.folder}/s-d.token --listen 127.0.0.1:{free_port()}"
        others[0].refuses(again, "used before")
        others[0].sh("aether delete swarm again")
        number = held(node, APPLY, config("1"))
        until(lambda: others[0].succeeds(f"aether swarm show s {number}"))
        assert "+ config prod" in show(others[0], number)["difference"]
        others[0].refuses(f"aether swarm withdraw s {number}", "only root can withdraw it, on the node of member a")
        plain = {"kind": "Config", "metadata": {"name": "plain"}, "spec": {"data": {"file": "1"}}}
        node.sh(APPLY, json.dumps(plain))
        task = {"name": "t", "delete": [{"kind": "Config", "name": "plain"}]}
        node.refuses("aether swarm propose s -f -", "config plain is on this node", json.dumps({"title": "t", "tasks": [task]}))
        approve(node, propose(node, tasks=[task | {"member": "a"}]))
        node.refuses("aether get config plain", "plain")
        others[2].kill()
        approve(node, number)
        until(lambda: phase(node) == "Degraded")
        others[1].kill()
        until(lambda: phase(node) == "NoQuorum")
        same(node.get("swarm s")["status"]["members"], "2/4")
    finally:
        for other in others:
            other.remove()


main()
