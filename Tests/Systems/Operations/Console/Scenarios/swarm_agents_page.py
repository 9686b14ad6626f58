"""Swarms in daily use: agents and their pools, differences, overtaken changes, overrides, and the links of alerts."""

import json
import re
import socket

from browser import console, expect, main, same, scenario, until
from node import free_port
from voting import PEOPLE, approve, found, held, propose, show

SMALL = {"isolation": "cell", "memory": "128Mi", "cpu": 1}
APPLY = "aether apply -f -"
MARKUP = "<b>look</b> [here](https://example.org)"


def rows(page, table):
    return page.get_by_role("table", name=table, exact=True).locator("tbody tr")


def region(page, name):
    return page.get_by_role("region", name=name, exact=True)


def config(value, name="prod", approval="swarm/s"):
    metadata = {"name": name} | ({"approval": approval} if approval else {})
    return {"kind": "Config", "metadata": metadata, "spec": {"data": {"file": value}}}


def watch_a_pool(user):
    node, page = user.node, user.go("swarms/s/agents")
    expect(page.get_by_text("No agents yet")).to_be_visible()
    judge = {"name": "judge", "roles": ["voter"], "stake": 1, "template": SMALL, "instructions": "say APPROVE: fine"}
    scale = {"max": 2, "tasksPerAgent": 1, "idle": "1s"}
    worker = {"name": "worker", "roles": ["executor"], "scale": scale, "template": SMALL}
    approve(node, propose(node, agents=[judge, worker]))
    expect(rows(page, "Agents")).to_have_text([re.compile(r"judgevoterm\didle")])
    captions = region(page, "Pool worker").locator("figcaption")
    expect(captions).to_have_text(["Taskswaiting 0running 0", "Awake agents0min 0, max 2"])

    # Each task lasts until the agent has a file, so that the page cannot miss the full pool.
    prompt = "run timeout 100 sh -c 'until [ -e go ]; do sleep 0.1; done'\nsay DONE: 42"
    send = "call swarm__send " + json.dumps({"to": "judge", "text": MARKUP})
    prompts = [f"{send}\n{prompt}", prompt, prompt]
    number = propose(node, tasks=[{"name": f"t{n}", "prompt": text} for n, text in enumerate(prompts)])
    until(lambda: show(node, number)["votes"])
    approve(node, number, ends=None)
    expect(captions).to_have_text(["Taskswaiting 1running 2", "Awake agents2min 0, max 2"])
    workers = rows(page, "Agents").filter(has_text="executor")
    expect(workers).to_have_text([re.compile(r"working.*t\d")] * 2)
    message = region(page, "Signed messages").get_by_role("article")
    expect(message).to_contain_text(re.compile(r"worker-\d to judge"))
    expect(message.locator("p")).to_have_text(MARKUP)
    user.check()
    for name in ["s-worker-1", "s-worker-2"]:
        until(lambda name=name: node.succeeds(f"aether agent exec {name} -- touch go"))
    expect(captions).to_have_text(["Taskswaiting 0running 0", "Awake agents0min 0, max 2"])
    expect(workers).to_contain_text(["hibernated"] * 2)
    # The line has been at the top of the chart, and is at the bottom again.
    line = region(page, "Pool worker").get_by_role("figure").last.locator(".chart-line").first
    expect(line).to_have_attribute("d", re.compile(r" 0\.00L.* 100\.00$"))
    user.press("judge", "link")
    expect(page.get_by_role("heading", name="s-judge")).to_be_visible()

    user.go(f"swarms/s/initiatives/{number}")
    expect(rows(page, "Votes").last).to_contain_text("judge agentapprove")
    expect(rows(page, "Tasks")).to_contain_text([re.compile(r"doneworker-\d")] * 3)
    user.press("Voters", "link")
    expect(rows(page, "Voters").last).to_contain_text(re.compile("judge agent.*in its daemon"))
    user.press("Status", "link")
    expect(rows(page, "Members").first).to_contain_text(re.compile(r"\d [MG]iB\d+\.\d cores"))


def warn_of_the_override(user):
    node, page = user.node, user.page
    warning = page.get_by_role("alert").filter(has_text="Swarm s is overridden")
    for path in ["swarms", "swarms/s/tasks"]:
        user.go(path)
        expect(warning).to_contain_text("root needs no approval on this node. Reason: <i>a test</i>")
    node.sh("aether swarm override s --end")
    expect(warning).to_have_count(0)


def read_without_logs(user):
    node = user.node
    node.sh("aether user add vic; aether user allow vic --actions get --owners root")
    page = user.open(node.sh("aether user token vic"))
    page.evaluate("sessionStorage.setItem('aether.owner', 'root')")
    user.go("swarms/s/agents").reload()
    expect(rows(page, "Agents")).to_have_count(3)
    expect(region(page, "Pool worker")).to_be_visible()
    expect(region(page, "Signed messages")).to_have_count(0)


@scenario
def agents(node):
    with console(node) as user:
        found(node, voting={"tally": "stake_weighted", "threshold": "3/5"})
        # The scenario reaches into the swarm's agents, which are protected.
        node.sh("aether swarm override s --reason '<i>a test</i>'")
        watch_a_pool(user)
        warn_of_the_override(user)
        read_without_logs(user)


def open_a_link(user, number):
    """As in an alert: signed in, with a token, and with the address that `aether console` prints."""
    node = user.node
    link = user.address.removesuffix("console/") + f"#/swarms/s/initiatives/{number}"
    title = f"#{number} Apply config prod"
    first = user.page
    first.goto(link)
    expect(first.get_by_role("heading", name=title)).to_be_visible()
    page = user.visit(link)
    page.get_by_label("Token").fill(node.sh("aether user add vic --role viewer --team root >&2; aether user token vic"))
    user.press("Sign in")
    expect(page.get_by_role("heading", name=title)).to_be_visible()
    page.close()
    page = user.visit(link)
    expect(page.get_by_role("heading", name="Sign in to Aether")).to_be_visible()
    page.goto(user.link())
    expect(page.get_by_role("heading", name=title)).to_be_visible()
    first.close()


def compare(user):
    """What the daemon does not guard can change while an initiative waits."""
    node, page = user.node, user.page
    node.sh(APPLY, json.dumps(config("old", "free", None)))
    number = propose(node, tasks=[{"name": "a", "apply": [config("new", "free", None)]}])
    node.sh(APPLY, json.dumps(config("between", "free", None)))
    user.go(f"swarms/s/initiatives/{number}")
    expect(region(page, "Difference")).to_contain_text('"old" -> "new"')
    live = region(page, "Compared with this node now")
    expect(live).to_contain_text(re.compile(r'spec.data.file− "between"\+ "new"'))
    expect(live.get_by_role("status")).to_have_count(0)
    uid = node.get("config free")["metadata"]["uid"]
    task = {"name": "a", "apply": [config("new", "free", None)], "expect": {"Config/free": f"{uid}/1/{'0' * 16}"}}
    number = propose(node, tasks=[task])
    user.go(f"swarms/s/initiatives/{number}")
    expect(live.get_by_role("status")).to_contain_text("it has changed since this was proposed")

    node.sh(f"aether swarm vote s {number} approve --as ada")
    expect(rows(page, "Votes").first).to_contain_text("approve")
    user.press("Withdraw")
    expect(page.get_by_role("dialog")).to_be_visible()
    user.press("Withdraw")
    expect(page.get_by_text("withdrawn", exact=True)).to_be_visible()


def show_version_1(user):
    """This release cannot found such a swarm, so the answer about the state is changed on its way to the page."""
    node, page = user.node, user.page
    number = propose(node, title="voted on")
    node.sh(f"aether swarm vote s {number} approve --as ada")
    state = json.loads(node.sh("aether swarm status s -o json"))
    same(state["version"], 2)
    page.route("**/v1/swarms/s/state*", lambda route: route.fulfill(json=state | {"version": 1}))
    user.go("swarms/s")
    warning = page.get_by_role("status").filter(has_text="version 1 of the protocol, with two ways around a vote")
    for words in ["Removing a voter", "weak key", "aether swarm upgrade s"]:
        expect(warning).to_contain_text(words)
    user.press("Agents", "link")
    expect(page.get_by_text("Agents need version 2")).to_be_visible()
    user.go(f"swarms/s/initiatives/{number}")
    expect(rows(page, "Votes").first).to_contain_text("approve")
    expect(page.get_by_role("button", name="Withdraw")).to_have_count(0)
    expect(warning).to_be_visible()


def show_stale_answers(user):
    """Two of four members cannot start while their ports are taken, so the others are cut off from a quorum."""
    node, page = user.node, user.page
    warning = page.get_by_role("status").filter(has_text="swarm split may be stale")
    ports = [free_port(), free_port()]
    members = [{"name": f"taken{port}", "listen": f"127.0.0.1:{port}"} for port in ports]
    spec = {"voters": PEOPLE, "members": [*members, {"name": "a"}, {"name": "b"}]}
    swarm = {"kind": "Swarm", "metadata": {"name": "split"}, "spec": spec}
    with socket.create_server(("127.0.0.1", ports[0])), socket.create_server(("127.0.0.1", ports[1])):
        node.refuses("aether swarm create -f -", "is in use", json.dumps(swarm))
        user.go("swarms/split/initiatives")
        expect(warning).to_be_visible()
    expect(warning).to_have_count(0)


@scenario
def approvals(node):
    with console(node) as user:
        found(node, voters=[*PEOPLE[:2], {"name": "cy", "account": "root"}], voting={"selfApproval": False})
        approve(node, held(node, APPLY, config("one\ntwo\n")))
        older = held(node, APPLY, config(f"one\n{MARKUP}\n"))
        newer = held(node, APPLY, config("one\n2\n"))
        open_a_link(user, older)
        page = user.page
        expect(page.get_by_role("main")).to_contain_text("nobody can approve their own proposal")
        difference = region(page, "Difference")
        expect(difference).to_contain_text("As the proposer’s node")
        expect(difference.locator(".diff-removed")).to_have_text("- two")
        expect(region(page, "Compared with this node now")).to_have_count(0)
        user.check()
        approve(node, newer)
        expect(page.get_by_text("superseded", exact=True)).to_have_class("badge warn")
        expect(difference.locator(".diff-added")).to_have_text("+ " + MARKUP)
        compare(user)
        show_version_1(user)
        show_stale_answers(user)


main()
