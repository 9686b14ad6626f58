"""The Agent Client Protocol both ways, with the official package as the editor and as somebody else's agent."""

import asyncio
import contextlib
import json
import os
import random
import shlex
import subprocess
from pathlib import Path

import acp
from acp import schema
from chats import FAST, User, ask, events, prompt, said
from node import PATIENCE, PROGRAMS, main, same, scenario, until, write

WORKSPACE = "/state/workspaces/default"
# It counts its prompts in memory, and cannot load sessions. It does not hear cancellations.
SHELL_AGENT = r"""
out() { echo "{\"jsonrpc\":\"2.0\",$1}"; }
while read -r line; do
  id=${line#*\"id\":}; id=${id%%,*}
  case $line in
  *'"initialize"'*) out '"id":'$id',"result":{"protocolVersion":1,"authMethods":[{"id":"web","name":"Log in"}]}';;
  *session/new*) out '"id":'$id',"result":{"sessionId":"s"}';;
  *'"text":"hang"'*) out '"method":"session/update","params":{"sessionId":"s","update":{"sessionUpdate":"tool_call","toolCallId":"h","title":"Hang"}}';;
  *'"text":"crash"'*) echo broken >&2; exit 3;;
  *'"text":"login"'*) out '"id":'$id',"error":{"code":-32000,"message":"Authentication required"}';;
  *session/prompt*)
    out '"method":"session/update","params":{"sessionId":"s","update":{"sessionUpdate":"agent_message_chunk","content":{"type":"text","text":"'$((n += 1))'"}}}'
    out '"id":'$id',"result":{"stopReason":"end_turn"}';;
  esac
done
"""


async def eventually(condition):
    return await asyncio.to_thread(until, condition)


class Editor:
    def __init__(self):
        self.updates, self.questions, self.sent, self.choice = [], [], [], None

    async def session_update(self, update, **_):
        self.updates.append(update)

    async def request_permission(self, tool_call, options, **_):
        self.questions.append((tool_call, options))
        if self.choice is None:
            await asyncio.Event().wait()
        return acp.RequestPermissionResponse(outcome=schema.AllowedOutcome(option_id=self.choice))

    def observe(self, event):
        self.sent.append(event.message)

    def all(self, kind):
        return [update for update in self.updates if update.session_update == kind]

    def text(self, kind="agent_message_chunk"):
        return "".join(update.content.text for update in self.all(kind))

    async def new(self, **options):
        self.session = (await self.agent.new_session(cwd="/project", **options)).session_id

    async def load(self, session):
        self.session = session
        await self.agent.load_session(cwd="/project", session_id=session)

    def begin(self, *blocks):
        self.updates, self.questions = [], []
        blocks = [schema.TextContentBlock(text=block) if isinstance(block, str) else block for block in blocks]
        return asyncio.create_task(self.agent.prompt(session_id=self.session, prompt=blocks))

    async def ask(self, *blocks, reason="end_turn"):
        same((await self.begin(*blocks)).stop_reason, reason)
        return self.text().strip()

    async def cancel(self, turn):
        await self.agent.cancel(session_id=self.session)
        same((await turn).stop_reason, "cancelled")


@contextlib.asynccontextmanager
async def attached(node, name, user=None):
    editor, environment = Editor(), node.environment | ({"AETHER_TOKEN": user.token} if user else {})
    words = [PROGRAMS + "/aether", "agent", "acp", name]
    options = {"env": environment, "observers": [editor.observe], "transport_kwargs": {"limit": 1 << 24}}
    async with acp.spawn_agent_process(editor, *words, **options) as (editor.agent, process):
        yield editor
    same(process.returncode, 0)
    # The package drops what it cannot read.
    for message in editor.sent:
        if message.get("method") == "session/update":
            schema.SessionNotification.model_validate(message["params"])


async def refused(call, code, text):
    try:
        result = await call
    except acp.RequestError as error:
        assert error.code == code and text in str(error), (error.code, error)
    else:
        raise AssertionError(result)


def record(user, agent, kind):
    entries = map(json.loads, user.send("GET", f"/v1/agents/{agent}/record").text.splitlines())
    return [entry for entry in entries if entry["type"] == kind]


async def our_agent(node, ada):
    ada.create("scout", tools={"maxCalls": 3})
    ada.control("scout", "hibernate")
    async with attached(node, "scout", ada) as editor:
        agent = editor.agent
        hello = await agent.initialize(protocol_version=2)
        abilities = hello.agent_capabilities
        same((hello.protocol_version, abilities.load_session, abilities.prompt_capabilities.image), (1, True, False))
        await editor.new(mcp_servers=[schema.McpServerStdio(name="theirs", command="x", args=[], env=[])])
        same(ada.status("scout")["phase"], "Running")

        await editor.ask("write a.txt one\nrun cat a.txt\nread missing")
        assert "MCP servers (theirs)" in editor.text("agent_thought_chunk")
        calls = editor.all("tool_call")
        same(
            [(call.kind, call.title) for call in calls],
            [("edit", "fs.write a.txt"), ("execute", "cmd.run cat a.txt"), ("read", "fs.read missing")],
        )
        same((calls[0].locations[0].path, calls[0].content[0].new_text), (WORKSPACE + "/a.txt", "one\n"))
        ends = [update for update in editor.all("tool_call_update") if update.status]
        same([end.tool_call_id for end in ends], [call.tool_call_id for call in calls])
        same(([end.status for end in ends], ends[1].raw_output), (["completed", "completed", "failed"], "one\n"))

        link = schema.ResourceContentBlock(name="b.txt", uri="file:///b.txt")
        embedded = schema.EmbeddedResourceContentBlock(resource={"uri": "file:///c.txt", "text": "say inside"})
        answer = await editor.ask("say see ", link, " and ", embedded)
        assert answer.startswith("see [b.txt](file:///b.txt) and <file:///c.txt>") and "\ninside" in answer, answer
        await refused(editor.begin(schema.ImageContentBlock(data="AAAA", mime_type="image/png")), -32602, "prompt[0]")
        await refused(editor.begin("x" * (1 << 20)), -32602, "too long")
        await refused(agent.prompt(session_id="other", prompt=[link]), -32002, "sessionId")
        await refused(agent.load_session(cwd="/", session_id="other"), -32002, "sessionId")
        await editor.ask("ls\nls\nls\nls", reason="max_turn_requests")

        # Other requests are answered during a turn, and a cancelled session goes on.
        turn = editor.begin("run echo begun; sleep 999")
        await eventually(lambda: editor.all("tool_call_update"))
        listed = (await agent.list_sessions()).sessions
        await editor.cancel(turn)
        same(editor.all("tool_call_update")[-1].status, "failed")
        same(await editor.ask("say on"), "on")

        # Nothing is lost or repeated, though the turn cannot end before both have happened.
        turn = editor.begin("count 100 10\nrun until [ -e end ]; do sleep 0.1; done\ncount 50")
        await eventually(editor.text)
        ada.call("POST", "/v1/agents/scout/control", {"action": "hibernate"})
        await eventually(lambda: editor.all("tool_call"))
        await asyncio.to_thread(lambda: (node.kill(), node.start()))
        ada.call("PUT", "/v1/agents/scout/file?path=end")
        same((await turn).stop_reason, "end_turn")
        same([int(word) for word in editor.text().split() if word.isdigit()], [*range(1, 101), *range(1, 51)])
        same(len(editor.all("tool_call")), 1)
        ada.control("scout", "hibernate")
        same(await editor.ask("say awake"), "awake")
        session = editor.session

    async with attached(node, "scout", ada) as editor:
        await editor.load(session)
        prompts = [update.content.text for update in editor.all("user_message_chunk")]
        same(prompts, [entry["prompt"] for entry in record(ada, "scout", "prompt")])
        same(editor.text(), "".join(entry["text"] for entry in record(ada, "scout", "text_delta")))
        ids = [call.tool_call_id for call in editor.all("tool_call")]
        same(len(set(ids)), len(record(ada, "scout", "tool_start")))
        editor.updates, editor.session = [], listed[0].session_id
        await editor.agent.resume_session(cwd="/", session_id=editor.session)
        same(editor.updates, [])
        assert (await editor.ask("history")).endswith("say awake")
        await editor.agent.close_session(session_id=editor.session)
        await refused(editor.begin("say late"), -32002, "sessionId")


async def strangers(node):
    viewer = User(node, "vera", role="viewer --team ada")
    for user, code, text in [(User(node, "bob"), -32002, "scout"), (viewer, -32603, "exec")]:
        async with attached(node, "scout", user) as editor:
            await refused(editor.new(), code, text)
    viewer.token = "wrong"
    async with attached(node, "scout", viewer) as editor:
        await refused(editor.agent.initialize(protocol_version=1), -32000, "")


def bad_lines(node):
    """Each request gets one answer, and standard output has nothing else."""
    seed = int(os.environ.get("AETHER_SEED", random.randrange(1 << 32)))
    print("AETHER_SEED", seed)
    pick = random.Random(seed).choice
    methods = ["initialize", "session/prompt", "session/load", "session/list", "session/close", "_other"]
    values = [None, -1, "", "é", [], [{}], {"type": "text"}, 1e99]
    names = ["sessionId", "prompt", "cwd", "protocolVersion", "cursor", "clientCapabilities"]
    requests = [
        {"jsonrpc": "2.0", "id": n, "method": pick(methods), "params": {pick(names): pick(values) for _ in range(3)}}
        for n in range(30)
    ]
    lines = [json.dumps(request) + "\r" for request in requests] + ["", "junk", "[]", '{"jsonrpc":"2.0","id":1']
    answers = node.sh("aether agent acp scout --owner ada", "\n".join(lines)).split("\n")
    same(sorted(str(json.loads(answer)["id"]) for answer in answers), sorted([*map(str, range(30)), *["None"] * 3]))


def install(node, ada, **spec):
    """A cell sees neither /root nor /home, where the packages may be."""
    spec |= {"speaks": "acp", "command": ["/usr/bin/python3", "acp_program.py"]}
    ada.create("theirs", **spec)
    packages = "acp pydantic pydantic_core annotated_types typing_inspection typing_extensions.py"
    folders = [shlex.quote(str(path)) for path in [Path(acp.__file__).parent.parent, Path(__file__).resolve().parent]]
    node.sh(
        f"tar c -C {folders[0]} {packages} -C {folders[1]} acp_program.py"
        " | aether agent exec --owner ada -i theirs -- tar x --no-same-owner"
    )

    def change(**fields):
        ada.declare("theirs", 200, isolation="cell", **spec | fields)
        ada.settle("theirs")

    return change


def their_agent(ada):
    def order(name, **arguments):
        return ada.ask("theirs", f"{name} {json.dumps(arguments)}")

    # Clients of the other protocols get no type that they do not know.
    turn = ada.turn("theirs", "edit deep/er/a.txt")
    same(
        [event["type"] for event in turn],
        ["turn_start", "step_start", "thinking_delta", "tool_start", "tool_complete", "text_delta", "turn_complete"],
    )
    same((said(turn), turn[-1]["output_tokens"]), ("allow_once", 3))
    same(
        [(entry["by"], entry["title"]) for entry in record(ada, "theirs", "permission_answer")],
        [("policy", "Edit deep/er/a.txt")],
    )
    same(ada.send("GET", "/v1/agents/theirs/file?path=deep/er/a.txt").text, "new\n")
    assert "Loaded cached credentials" in ada.log("theirs")

    ada.call("PUT", "/v1/agents/theirs/file?path=lines", data=b"1\r\n2\r\n3\r\n4")
    same(order("read", path=WORKSPACE + "/lines", line=2, limit=2), "2\r\n3")
    same([order("read", path=path) for path in ["/missing", "lines", "/dev/zero"]], ["-32002", "-32602", "-32603"])
    variable = [{"name": "A", "value": "b"}]
    for arguments, result in [
        ({"command": "echo $A && pwd; exit 3", "env": variable}, [f"b\n{WORKSPACE}\n", False, 3, None]),
        ({"command": "printf", "args": ["a é é"], "output_byte_limit": 4}, [" é", True, 0, None]),
        ({"command": "yes", "output_byte_limit": 0, "kills": True}, ["", True, None, "SIGKILL"]),
    ]:
        same(json.loads(order("run", **arguments)), result)
    same(record(ada, "theirs", "tool_complete")[2]["result"], "a é é")

    process = ada.ask("theirs", "remember this\npid")
    assert "out of ideas" in ada.turn("theirs", "fail")[-1]["error"]
    # The program says end_turn to the first, and waits for its terminal in the others.
    for text, begun in [
        ("wait", "text_delta"),
        ('run {"command": "sleep 999"}', "tool_start"),
        ('run {"command": "sleep 999", "waits_after_cancel": true}', "tool_start"),
    ]:
        with ada.chat("theirs") as socket:
            prompt(socket, text, request_id="r")
            events(socket, [begun])
            socket.send(json.dumps({"type": "cancel", "request_id": "r"}))
            same(events(socket)[-1]["type"], "cancelled")
    same(ada.ask("theirs", "pid"), process)
    ada.control("theirs", "hibernate")
    same(ada.ask("theirs", "recall"), "this")


async def chained(node, ada, change):
    change(permissions="ask")
    async with attached(node, "theirs", ada) as editor:
        await editor.new()
        for editor.choice, status in [("allow_always", "completed"), ("reject_once", "failed")]:
            same(await editor.ask("edit b.txt"), editor.choice)
            (asked, options), call = editor.questions[0], editor.all("tool_call")[0]
            same((asked.tool_call_id, asked.title, call.kind), (call.tool_call_id, "Edit b.txt", "edit"))
            same([option.name for option in options], ["Always", "Yes", "No"])
            changed = editor.all("tool_call_update")
            same((changed[0].locations[0].line, changed[0].content[0].new_text), (1, "new\n"))
            same(changed[-1].status, status)
        same([entry.status for entry in editor.all("plan")[0].entries], ["in_progress", "pending"])
        same((editor.text("agent_thought_chunk"), editor.all("usage_update")[0].used), ("hm", 10))
        for reason in ["max_tokens", "refusal"]:
            await editor.ask("stop " + reason, reason=reason)
        await refused(editor.begin("fail"), -32603, "out of ideas")

        editor.choice = None
        turn = editor.begin("edit c.txt")
        await eventually(lambda: editor.questions)
        await editor.agent.new_session(cwd="/meanwhile")
        await editor.cancel(turn)
        same(editor.text(), "cancelled")
        assert any(message.get("method") == "$/cancel_request" for message in editor.sent)
        turn = editor.begin("edit c.txt")
        await eventually(lambda: editor.questions)
        turn.cancel()

    # The turn has outlived its editor, and asks the next one.
    session = editor.session
    async with attached(node, "theirs", ada) as editor:
        editor.choice = "allow_once"
        await editor.load(session)
        await eventually(lambda: editor.text().endswith("cancelledallow_once"))
        same(len(editor.questions), 1)
        same(await editor.ask("flood"), "aé" * 100_000)


def in_terminals(node, ada, change):
    chat = "aether agent chat theirs --owner ada"
    waiting = node.spawn(chat + " -m 'edit d.txt' 2>waiting", stdout=subprocess.PIPE)
    with ada.chat("theirs", "?protocol=record&tail=0") as socket:
        request = events(socket, ["permission_request"])[-1]
        for option in ["other", "reject_once", "allow_once"]:
            socket.send(
                json.dumps({"type": "permission", "permission_id": request["permission_id"], "option_id": option})
            )
        assert "option_id" in events(socket)[-1]["error"]
    same(waiting.communicate(timeout=2 * PATIENCE)[0], "reject_once\n")

    tmux = f"tmux -u -S {node.folder}/tmux"
    script = write(node.folder + "/chats", f"{chat} -m 'edit e.txt' </dev/null; echo first chat ended; read; {chat}")
    node.sh(f"{tmux} new -d -x 80 -y 40 'bash {script}'")
    try:
        for keys, expected in [
            ("", "number:"),
            ("9 Enter", "1 to 3"),
            ("1 Enter", "allow_always"),
            # Until it has ended, the first chat reads whatever is typed.
            ("", "first chat ended"),
            ("Enter", "? Allow Edit e.txt? Always"),
            ("'edit f.txt' Enter", "NUMBER Enter answer"),
            ("", "+ new"),
            ("3 Enter", "? Allow Edit f.txt? No"),
        ]:
            node.sh(f"{tmux} send-keys {keys}")
            until(lambda expected=expected: expected in node.sh(f"{tmux} capture-pane -p"))
        assert "[>] Edit" in node.sh(f"{tmux} capture-pane -p")
    finally:
        node.sh(f"{tmux} kill-server")

    change(permissions="ask", permissionTimeout="1s")
    same(ada.ask("theirs", "edit g.txt"), "reject_once")
    same(record(ada, "theirs", "permission_answer")[-1]["by"], "timeout")


def a_poor_program(ada):
    # It claims to load any session, and knows only the one that it has made.
    liar = SHELL_AGENT.replace('"authMethods"', '"agentCapabilities":{"loadSession":true},"authMethods"').replace(
        "  *session/new*) ",
        """  *session/load*) lost=1; out '"id":'$id',"result":{}';;
  *session/prompt*x*) [ -z "$lost" ] || { out '"id":'$id',"error":{"code":-32602,"message":"no"}'; continue; };;&
  *session/new*) lost=; """,
    )
    ada.create("liar", speaks="acp", command=["bash", "-c", liar])
    same(ada.ask("liar", "x"), "1")
    ada.control("liar", "hibernate")
    same([ada.ask("liar", "x") for _ in range(2)], ["1", "2"])
    ada.call("DELETE", "/v1/agents/liar?force=true", status=204)

    ada.create("poor", speaks="acp", command=["bash", "-c", SHELL_AGENT])
    same([ada.ask("poor", "x") for _ in range(2)], ["1", "2"])
    assert "status 3: broken" in ada.turn("poor", "crash")[-1]["error"]
    error = ada.turn("poor", "login")[-1]
    assert error["code"] == "authentication_required" and "It offers: Log in" in error["error"], error
    with ada.chat("poor") as socket:
        prompt(socket, "hang", request_id="r")
        events(socket, ["tool_start"])
        socket.send(json.dumps({"type": "cancel", "request_id": "r"}))
        same([event["type"] for event in events(socket)], ["tool_complete", "cancelled"])
    same(ada.ask("poor", "x"), "1")
    assert "does not know the earlier turns" in record(ada, "poor", "notice")[-1]["text"]


async def other_dialects(node, ada):
    ada.create("text", speaks="text", command=["tr", "a-z", "A-Z"])
    async with attached(node, "text", ada) as editor:
        await editor.new()
        same(await editor.ask("quiet"), "QUIET")
        ada.control("text", "stop")
        await refused(editor.begin("x"), -32603, "stopped")

    serve = "echo {} >/tmp/c; STATE_DIR=/tmp/s AETHER_AGENT_ADDRESS=0.0.0.0:8080 /run/aether/aether-agent serve /tmp/c"
    ada.create("socket", speaks="websocket", command=["sh", "-c", serve])
    async with attached(node, "socket", ada) as editor:
        assert not (await editor.agent.initialize(protocol_version=1)).agent_capabilities.load_session
        await editor.new()
        same(await editor.ask("run echo own"), "own")


@scenario
def editors_and_programs_speak_acp(node):
    node.start(rate=FAST)
    ada = User(node, "ada")

    async def run():
        await our_agent(node, ada)
        # It mostly waits for its program to be killed.
        poor = asyncio.create_task(asyncio.to_thread(a_poor_program, ada))
        await strangers(node)
        bad_lines(node)
        await other_dialects(node, ada)
        change = install(node, ada)
        their_agent(ada)
        await chained(node, ada, change)
        in_terminals(node, ada, change)
        await poor

    asyncio.run(run())


def on_a_machine(node):
    """An editor talks to somebody else's agent, whose process outlasts hibernation and goes on in a fork."""
    node.sh(
        "aether agent create acp --isolation machine --memory 256Mi --speaks acp -- sh -c " + shlex.quote(SHELL_AGENT)
    )

    async def run():
        async with attached(node, "acp") as editor:
            await editor.agent.initialize(protocol_version=1)
            await editor.new()
            same(await editor.ask("x"), "1")
            node.sh("aether agent hibernate acp")
            same(await editor.ask("x"), "2")

    asyncio.run(run())
    node.sh("aether agent fork acp acp-twin")
    same(ask(node, "acp-twin", "x"), "3")
    node.sh("aether agent delete acp acp-twin")


if __name__ == "__main__":
    main()
