"""The life of agents, in real machines and in cells."""

import hashlib
import json
import os
import signal

import requests
from chats import FAST, User, ask, events, kill, nothing_is_left, pids, prompt, said
from guests import image
from node import PATIENCE, PROJECT, main, read, same, scenario, until


def numbers(last):
    return "\n".join(str(number + 1) for number in range(last))


@scenario
def an_agent_lives_in_a_machine(node):
    node.start(agents={"spares": 0})
    mark = os.urandom(8).hex()
    same(
        node.sh("aether agent create scout --memory 256Mi"),
        "agent scout runs in a machine",
    )
    first = f"write notes.txt {mark}\nrun sleep 9999 & echo $! >pid; uname -r"
    assert "cloud" in ask(node, "scout", first)
    answer = json.loads(
        node.sh("aether agent chat scout -m 'list the files in the workspace' -o json")
    )
    same(
        (answer["text"], answer["tools"][0]["name"], answer["steps"]),
        ("notes.txt\npid\n", "fs.ls", 2),
    )

    node.sh("aether agent hibernate scout")
    usage = json.loads(node.sh("aether agent usage scout -o json"))
    same((usage["turns"], usage["toolCalls"], usage["memoryBytes"]), (2, 3, 0))
    assert "tool fs.ls succeeded" in node.sh("aether agent logs scout")
    same(pids(node), [])
    node.sh("aether agent wake scout")
    assert ask(node, "scout", "history").startswith(first)

    alive = "run cat notes.txt /proc/$(cat pid)/comm"
    forks = [f"scout-{number + 1}" for number in range(5)]
    node.sh("aether agent fork scout -n 5")
    ways = [
        ask(
            node,
            fork,
            "run (echo $AGENT_ID; head -c 9 /dev/urandom | base64) | tee way",
        )
        for fork in forks
    ]
    same(len(set(" ".join(ways).split())), 10)
    same(ask(node, forks[4], alive), mark + "\nsleep")
    node.sh("aether agent delete " + " ".join(forks[2:]))

    ask(node, "scout", "run kill $(cat pid); rm notes.txt")
    node.sh("aether agent rollback scout")
    same(ask(node, "scout", alive), mark + "\nsleep")
    assert "rm notes" not in node.sh("aether agent record scout")

    node.sh("aether agent hibernate scout-2")
    node.kill()
    kill(pids(node))
    node.start()
    assert ask(node, "scout", "history").startswith(first)
    same(node.sh("aether agent files scout-1 way"), ways[0])
    same(ask(node, "scout-2", alive), mark + "\nsleep")
    # One that has booted has memory of its own.
    node.sh("aether agent fork scout late")
    assert "intact" in node.sh(
        "aether agent exec late -- /run/aether/aether-agent verify /state/db/record.jsonl"
    )

    kill(pids(node, program="qemu"), signal.SIGSTOP)
    node.spawn("aether agent stop scout 2>/dev/null")
    until(lambda: node.get("agent scout")["status"]["phase"] == "Stopping")
    node.sh("aether agent delete scout scout-1 scout-2 late")
    nothing_is_left(node)
    node.holds_nowhere(mark, paths="state")
    until(lambda: node.sh(f"grep -r erased {node.root}/audit | wc -l") == "7")


@scenario
def a_hundred_sleeps_lose_nothing(node):
    node.start(rate=FAST)
    ada = User(node, "ada")
    ada.create("sleeper", isolation="machine", memory="256Mi", tools={"timeout": "1h"})
    # One command runs through all of them, with its count in its memory only.
    with ada.chat("sleeper") as socket:
        prompt(
            socket,
            "run i=0; until [ -e end ]; do echo $((i += 1)); sleep 1; done\ncount 300 10",
        )
        seen = events(socket, ["tool_start"])
    for cycle in range(100):
        ada.control("sleeper", "hibernate")
        ada.call(
            "PUT", f"/v1/agents/sleeper/file?path=cycles/{cycle}", data=f"{cycle + 1}\n"
        )
    ada.call("PUT", "/v1/agents/sleeper/file?path=end")
    for last in [["tool_complete"], ["text_delta"], ["turn_complete"]]:
        with ada.chat("sleeper", f"?after={seen[-1]['seq']}") as socket:
            seen += events(socket, last)
        ada.control("sleeper", "hibernate")
    same(said(seen), numbers(len(said(seen).split()) - 300) + "\n" + numbers(300))
    same(ada.ask("sleeper", "run sort -n cycles/*"), numbers(100))
    assert "lastFault" not in ada.status("sleeper")

    spares = set(os.listdir(node.root + "/machines/machines"))
    ada.create("second", isolation="machine", memory="256Mi")
    assert ada.status("second")["sandbox"] in spares
    same(ada.ask("second", "history\nls"), "(no files)")


@scenario
def turns_outlast_crashes_and_connections(node):
    node.start(rate=FAST)
    ada = User(node, "ada")
    ada.create("a")
    chat = node.spawn("aether agent chat a --owner ada -m 'count 400 10' >answer")
    for crash in [
        lambda: kill(pids(node, program="aether-agent")),
        lambda: (node.kill(), node.start()),
    ]:
        size = len(
            until(
                lambda: (
                    os.path.exists(node.folder + "/answer")
                    and read(node.folder + "/answer")
                )
            )
        )
        until(
            lambda size=size: (
                len(read(node.folder + "/answer")) > size or chat.poll() is not None
            )
        )
        crash()
    same((chat.wait(2 * PATIENCE), read(node.folder + "/answer")), (0, numbers(400)))

    same(ada.ask("a", "say one"), "one")
    text = "run echo once >>count; kill -9 $PPID\nread count"
    assert node.sh(f"aether agent chat a --owner ada -m '{text}'").endswith(
        "may have had effects\nonce"
    )
    with ada.chat("a") as socket:
        prompt(socket, "run sleep 999", request_id="slow")
        prompt(socket, "say never", request_id="queued")
        until(lambda: pids(node, program="sleep"))
        for request in ["queued", "slow"]:
            socket.send(json.dumps({"type": "cancel", "request_id": request}))
            end = events(socket)[-1]
            same((end["type"], end["request_id"]), ("cancelled", request))
        until(lambda: not pids(node, program="sleep"))
        for bad in [
            "{",
            "[]",
            '{"type":"prompt"}',
            '{"type":"prompt","request_id":"1","prompt":"a","workspace":".."}',
        ]:
            socket.send(bad)
            same(events(socket)[0]["type"], "error")
        socket.send(
            json.dumps(
                {"type": "user_message", "message_id": "m", "content": "run echo é"}
            )
        )
        turn = {event.pop("type"): event for event in events(socket)}
    same(
        (turn["tool_use_start"]["input"], turn["terminal_output"]["content"]),
        ({"command": "echo é"}, "é\n"),
    )
    same(
        (turn["tool_result"]["output"], turn["assistant_message_delta"]["delta"]),
        ("é\n", "é\n"),
    )
    same(
        (
            turn["assistant_message_start"]["message_id"],
            turn["assistant_message_end"]["usage"]["output_tokens"],
        ),
        ("m", 1),
    )

    chain = "0" * 64
    for line in ada.send("GET", "/v1/agents/a/record").content.splitlines():
        chain = hashlib.sha256(
            chain.encode() + line.rpartition(b',"hash"')[0]
        ).hexdigest()
        same(json.loads(line)["hash"], chain)


@scenario
def only_idle_agents_sleep(node):
    node.start(rate=FAST, agents={"heartbeat": "2s"})
    ada = User(node, "ada")
    wait = "until [ -e end ]; do sleep .1; done"
    busy = ["turn", "command", "task", "stream"]
    for name in [*busy, "idle"]:
        ada.create(name, sleepAfter="1s")
    with ada.chat("turn") as socket:
        prompt(socket, "run " + wait)
        events(socket, ["tool_start"])
    ada.ask(
        "command", "call cmd.run " + json.dumps({"command": wait, "background": True})
    )
    ada.ask("task", "run /run/aether/aether-agent task build 999")
    with ada.chat("stream"):
        for _ in range(2):
            same(ada.ask("idle", "say awake"), "awake")
            until(lambda: ada.state("idle") == "hibernating")
        same([ada.state(name) for name in busy], ["running"] * 4)
    ada.call("PUT", "/v1/agents/task/task?name=build&seconds=0")
    for name in busy:
        ada.call("PUT", f"/v1/agents/{name}/file?path=end")
    until(lambda: not pids(node))

    ada.create("hung", disk="256Mi")
    kill(pids(node, program="aether-agent"), signal.SIGSTOP)
    until(lambda: "3 heartbeats" in str(ada.status("hung").get("lastFault")))
    with ada.chat("hung") as socket:
        prompt(socket, "run fallocate -l 200M a; fallocate -l 200M b")
        until(lambda: ada.state("hung") == "stopped")
    assert "more than spec.disk" in ada.log("hung")

    ada.create("spare")
    node.kill()
    node.start(agents={"freeMemory": "512Ti"})
    until(lambda: ada.state("spare") == "hibernating")


@scenario
def mistakes_can_be_repaired(node):
    node.start(rate=FAST)
    ada = User(node, "ada")
    ada.declare("a", isolation="cell", speaks="websocket", command=["sleep", "999"])
    until(lambda: pids(node, program="sleep"))
    ada.declare("a", 200, isolation="cell")
    ada.ask("a", "write file kept")
    node.sh("aether agent exec a --owner ada -- sh -c 'cd /state; mv db old; touch db'")
    ada.control("a", "restart")
    until(
        lambda: node.succeeds(
            "aether agent exec a --owner ada -- sh -c 'cd /state; rm db; mv old db'"
        )
    )
    ada.control("a", "start")

    ada.create("full", isolation="machine", memory="256Mi", disk="256Mi")
    ada.ask(
        "full",
        "run fallocate -l 200M big; for i in 1 2 3; do cat /dev/zero >>big; sync; done",
    )
    ada.control("full", "restart")
    same(ada.ask("full", "run rm big; echo room"), "room")

    for move in ["mv state/store saved", "rm -r state/store; mv saved state/store"]:
        node.kill()
        node.sh(move)
        node.start(options="--new-store")
    same(ada.ask("a", "history\nread file"), "write file kept\nkept")


@scenario
def tools_keep_their_limits(node):
    node.start()
    node.apply(
        "Agent",
        "a",
        isolation="cell",
        memory="128Mi",
        tools={"maxCalls": 4},
    )
    for text, expected in [
        (
            'write d/é.txt one two\ncall fs.edit {"path": "d/é.txt", "old": "two", "new": "2"}\nsearch [0-9]$',
            "d/é.txt:1:one 2",
        ),
        (
            'call workspace.snapshot {"name": "s"}\nrun rm -r d\ncall workspace.restore {"name": "s"}\nread d/é.txt',
            "one 2",
        ),
        (
            "run printf 'caf\\351\\200' >l; iconv -f cp1252 -t utf16 l >u\nread l\nread u",
            "café€\ncafé€",
        ),
        ("run ln -s /etc out\nread out/passwd", "outside of the workspace"),
        ("write ../../db/record.jsonl x", "outside of the workspace"),
        (
            "run busybox httpd -p [::1]:3000\n"
            + 'call workspace.restore {"name": "s"}',
            "restored",
        ),
        ("run mkfifo pipe\nread pipe", "not a regular file"),
        ("run seq 100000; exit 3", "100000\n[exit status 3]"),
        ("call fs.read {", "not a JSON object"),
        ('call fs.read {"path": 18446744073709551615}', "18446744073709551615 is too large to be passed on exactly"),
        ('call fs.read {"path": 1}', "must be of type string"),
        ("call nothing", "there is no tool"),
    ]:
        assert expected in (answer := ask(node, "a", text)), (text, answer[-300:])
    url = json.loads(node.sh("aether agent ports a -o json"))["items"][0]["url"]
    same(
        requests.get(
            url + "d/é.txt", verify=node.root + "/pki/bundle.pem", timeout=PATIENCE
        ).text,
        "one 2\n",
    )
    node.refuses("aether agent chat a", "spec.tools.maxCalls", "ls\n" * 5)
    node.apply("Agent", "a", isolation="cell", memory="128Mi", tools={"timeout": "2s"})
    assert "the limit spec.tools.timeout" in ask(node, "a", "run yes")
    node.apply("Agent", "a", isolation="cell", memory="128Mi")
    assert "[exit status 137]" in ask(node, "a", "run tail /dev/zero")

    node.sh(f"aether apply -f {PROJECT}/Examples/automata/thermostat.yaml")
    name = node.get("automata")["items"][0]["metadata"]["name"]
    node.sh(f"aether wait automaton {name}")
    tools = {
        "enabled": ["cmd.run"],
        "commands": ["echo"],
        "automata": [name],
        "apps": ["absent"],
    }
    node.apply("Agent", "a", isolation="cell", memory="128Mi", tools=tools)
    for text, expected in [
        ("run echo 'a; b'", "a; b"),
        ("run echo a; id", "allows no shell"),
        ("run id", "not allowed"),
        ("ls", "there is no tool"),
        (
            "call automaton.call "
            + json.dumps({"name": name, "inputs": {"temp": 11.5}}),
            "11.5",
        ),
        ('call automaton.call {"name": "other"}', "403"),
        ('call app.call {"name": "absent", "command": "x"}', "404"),
    ]:
        assert expected in (answer := ask(node, "a", text)), (text, answer)


@scenario
def images_bring_their_own_agents(node):
    node.start(agents={"spares": 0})
    image(node)
    loop = """while read line; do printf '{"type":"text_delta","text":"%s"}\\nnoise\\n{"type":"turn_complete"}\\n' $((n += 1)); done"""
    node.apply(
        "Agent",
        "counter",
        image="box",
        memory="256Mi",
        speaks="json",
        command=["sh", "-c", loop],
    )
    same(ask(node, "counter", "x"), "1")
    node.sh("aether agent hibernate counter; aether agent fork counter twin")
    same(
        [ask(node, name, "x") for name in ["twin", "twin", "counter"]], ["2", "3", "2"]
    )

    node.sh(
        """aether agent create echo --isolation cell --image box.tar -- sh -c 'cat >>/seen; echo $A $(cat /seen)'"""
    )
    ask(node, "echo", "one")
    node.sh(
        "aether image remove box; aether image prune; aether agent fork echo other; aether agent hibernate echo"
    )
    node.kill()
    node.start()
    same(
        [ask(node, name, name) for name in ["echo", "other"]],
        ["image one echo", "image one other"],
    )
    node.sh("aether agent rollback echo")
    same(ask(node, "echo", "two"), "image one two")
    node.sh(
        "aether agent create broken --isolation cell -- sh -c 'echo why >&2; exit 3'"
    )
    node.refuses("aether agent chat broken -m x", "status 3: why")

    node.sh(
        "head -c 3000000 /dev/urandom >bytes; aether agent files twin www/ --put bytes"
    )
    node.sh(
        "aether agent files twin www/bytes | cmp - bytes; aether agent exec twin -- httpd -p 127.0.0.1:8080"
    )
    assert "/dev/pts/" in node.sh(
        "script -qec 'aether agent exec -it twin -- tty' /dev/null"
    )
    [port] = json.loads(node.sh("aether agent ports twin -o json"))["items"]
    node.sh("aether agent hibernate twin")

    def get(url):
        return requests.get(url, verify=node.root + "/pki/bundle.pem", timeout=2 * PATIENCE)

    page = get(port["url"] + "www/bytes")
    same(
        (len(page.content), page.headers["content-security-policy"][:7]),
        (3000000, "sandbox"),
    )
    same(get(port["url"].replace("-8080-", "-7079-") + "health").status_code, 404)
    node.sh("aether agent ports twin --revoke")
    same(get(port["url"] + "www/bytes").status_code, 404)
    node.holds_nowhere(port["url"][-20:-1], paths="state/audit log")
    node.sh("aether agent files twin www --rm; aether agent files twin www", status=4)
    node.sh("aether agent delete counter twin echo other broken")
    nothing_is_left(node)


@scenario
def the_terminal_shows_a_chat(node):
    node.start(machines={"guest": "/missing"})
    assert "in a cell, since" in node.sh(
        "aether agent create one; aether agent create two"
    )
    ask(node, "two", "run printf 'earlier\\033[2J'")
    tmux = f"tmux -u -S {node.folder}/tmux"
    node.sh(
        f"{tmux} new -d -x 100 -y 30 'aether agent chat one; echo left with $?; sleep 999'"
    )
    try:
        for keys, expected in [
            ("", "one · Running"),
            ("'run echo 世é' Left 界 Enter", "✓ cmd.run echo 世界é"),
            ("'run sleep 99' Enter", "● cmd.run sleep 99"),
            ("Tab", "✓ cmd.run printf"),
            ("Tab", "● cmd.run sleep 99"),
            ("Escape", "cancelled"),
            ("Up Up ! Enter", "✓ cmd.run echo 世界é!"),
            ("C-d", "left with 0"),
        ]:
            node.sh(f"{tmux} send-keys {keys}")
            until(
                lambda expected=expected: expected in node.sh(f"{tmux} capture-pane -p")
            )
            assert "[K" not in node.sh(f"{tmux} capture-pane -p")
        same(node.sh(f"{tmux} capture-pane -p"), "left with 0")
    finally:
        node.sh(f"{tmux} kill-server")


main()
