"""An agent's tools in a real project: ignore files, logs of commands, and MCP servers in the workspace."""

import http.server
import json
import re
import shlex
import threading

from chats import FAST, User, pids
from node import free_port, main, same, scenario, until
from vendors import Plan, Vendors

IGNORE_FILES = {
    ".gitignore": "node_modules/\n*.log\n!keep.log\n/top.txt\nbuild/**\ndocs/**/draft?.md\n\\#hash\n# comment\nspace.txt \r\n",
    "src/.gitignore": "generated\n!again.log\n",
    ".git/info/exclude": "private.txt\n",
}
FILES = ["node_modules/a/b.js", "src/node_modules/c.js", "src/app.js", "a.log", "keep.log", "src/again.log", "top.txt"]
FILES += ["src/top.txt", "build/x/y", "src/build/z", "docs/draft1.md", "docs/a/b/draft2.md", "docs/draft10.md"]
FILES += ["#hash", "space.txt", "src/generated/g", "generated", "private.txt", ".github/ci.yaml"]
SERVER = """
import json, os, sys
tools = {"tools": [{"name": "files", "inputSchema": {"type": "object"}}]}
hello = {"protocolVersion": "2025-06-18", "capabilities": {"tools": {}}, "serverInfo": {"name": "s", "version": "1"}}
for call in map(json.loads, sys.stdin):
    found = {"content": [{"type": "text", "text": "Some files"}], "structuredContent": {"names": os.listdir(), "mode": os.environ["MODE"]}}
    result = {"initialize": hello, "tools/list": tools, "tools/call": found}.get(call["method"])
    if "id" in call:
        answer = {"result": result} if result else {"error": {"code": -32601, "message": "unknown"}}
        print(json.dumps({"jsonrpc": "2.0", "id": call["id"]} | answer), flush=True)
"""
PAGED_SERVER = """
import json, sys
for line in sys.stdin:
    request = json.loads(line)
    answer = {"result": {"tools": [{"name": "first"}], "nextCursor": ""}}
    if request["method"] == "initialize":
        answer = {"result": {"protocolVersion": "2025-06-18"}}
    elif "cursor" in request["params"]:
        others = {"continues": {"result": {"tools": [{"name": "second"}]}}, "refuses": {"error": {"code": -32602, "message": "no"}}}
        answer = others.get(sys.argv[1], answer)
    if "id" in request:
        print(json.dumps({"jsonrpc": "2.0", "id": request["id"]} | answer), flush=True)
"""


def start(node):
    node.start(rate=FAST, agents={"spares": 0})
    ada = User(node, "ada", role="admin")
    node.environment["AETHER_TOKEN"] = ada.token
    return ada


@scenario
def search_skips_what_git_ignores(node):
    ada = start(node)
    node.sh("rg --version")
    # The second agent finds no program, and so searches by itself.
    for name, environment in [("ripgrep", {}), ("own", {"PATH": "/none"})]:
        ada.create(name, environment=environment)
        node.sh(f"aether agent exec {name} -- /usr/bin/git init -q")
        for path, text in (dict.fromkeys(FILES, "a needle\n") | IGNORE_FILES).items():
            ada.call("PUT", f"/v1/agents/{name}/file", data=text, params={"path": path})
        listed = node.sh(f"aether agent exec {name} -- /usr/bin/git ls-files --others --exclude-standard").split()

        def found(name=name, **arguments):
            text = ada.ask(name, "call search.code " + json.dumps({"pattern": "nee+dle"} | arguments))
            return sorted(re.findall(r"^(.*):1:a needle$", text, re.MULTILINE))

        same(found(), sorted(set(listed) - set(IGNORE_FILES)))
        same(found(path="src"), sorted(each for each in listed if each in FILES and each.startswith("src/")))
        same(found(path="node_modules"), ["node_modules/a/b.js"])
        same(found(ignored=True), sorted(FILES))
        ada.call("PUT", f"/v1/agents/{name}/file?path=odd", data=("x" * 9000 + " Größe NR 42 " + "y" * 9000).encode())
        for pattern in ["Gr..e", r"NR \d+", r"(?i)nr [\d]{2}", "(?:ß|s)e"]:
            assert "Größe NR 42" in ada.ask(name, "search " + pattern), (name, pattern)
        assert "regular expression" in ada.ask(name, "search (")
    # Only ripgrep knows this class.
    assert "src/app.js" in ada.ask("ripgrep", r"search \p{Ll}eedle")


@scenario
def patterns_find_the_same_lines_without_ripgrep(node):
    lines = ["a\tb", "a t b", "x[1]", "a-b", "a\\b", "ab", "a.b", "^"]
    lines += ["Größe", "Grße", "GRÖSSE", "Ärger da", "Märger", "日本語"]
    patterns = [r"a[\t]b", r"[\[\]]", r"^a[\w\-.]b$", r"a[\\]b", r"[\^]", r"^[^\n]$", r"a[\s\S]b", r"^[^\W\d]{5}$"]
    patterns += ["Gr[öo]ße", "Gr[^x]ße", "Grö?ße", r"^\w+$", "(?i)grö", "[一-龥]{3}", r"\bÄrger", r"ö\b", r"\u00df"]
    patterns += ["a.+?b", r"a\x2db", "(?i)^[^a-g]", r"(?P<name>a)\.b", r"\Aab\Z"]
    ada = start(node)
    ada.create("own", environment={"PATH": "/none"})
    ada.call("PUT", "/v1/agents/own/file?path=lines", data="\n".join(lines).encode())

    def search(pattern):
        return ada.ask("own", "call search.code " + json.dumps({"pattern": pattern}))

    for pattern in patterns:
        found = [int(number) for number in re.findall(r"^lines:(\d+):", search(pattern), re.MULTILINE)]
        expected = [number for number, line in enumerate(lines, 1) if re.search(pattern, line)]
        same((pattern, found), (pattern, expected))
    for pattern, reason in [(r"a\nb", r"has \n"), (r"\p{L}", r"has \p"), ("[a", "not closed"), ("[b-a]", "range")]:
        assert reason in search(pattern), pattern


@scenario
def an_agent_reads_what_its_commands_write(node):
    ada = start(node)
    ada.create("a")
    command = json.dumps(
        {"command": "echo built; echo kept >/tmp/note; ln -s /etc/passwd /tmp/link", "background": True}
    )
    (log,) = re.findall(r"/state/\S+\.log", ada.ask("a", "call cmd.run " + command))
    until(lambda: ada.ask("a", "read " + log) == "built\n[exit status 0]")
    same(ada.ask("a", "read /tmp/note"), "kept")
    for order in ["read /tmp/link", "read /state/db/record.jsonl", "write /tmp/note x"]:
        assert "outside of the workspace" in ada.ask("a", order)
    ada.create("files", tools={"enabled": ["fs.read"]})
    assert "outside of the workspace" in ada.ask("files", "read /tmp/note")


@scenario
def every_part_of_a_long_file_can_be_read(node):
    ada = start(node)
    ada.create("a")
    text = "short\n" + "".join(f"{number}€é" for number in range(9000)) + "\nline\n" * 9000 + "end"
    ada.call("PUT", "/v1/agents/a/file?path=long", data=text.encode())
    found, place = "", {}
    for _ in range(20):
        turn = ada.turn("a", "call fs.read " + json.dumps({"path": "long"} | place))
        (result,) = [event["result"] for event in turn if event["type"] == "tool_complete"]
        gap = re.search(r"\n\[\d+ bytes left out, from line (\d+) and column (\d+)\]\n", result)
        found += result[: gap.start()] if gap else result
        if not gap:
            break
        place = {"line": int(gap[1]), "column": int(gap[2])}
    assert found == text, (len(found), len(text))


@scenario
def quoted_numbers_and_booleans_are_accepted(node):
    ada = start(node)
    ada.create("a")
    ada.ask("a", "run seq 3 >3; echo 3 >.gitignore")
    same(ada.ask("a", 'call fs.read {"path": "3", "line": "2", "count": "1"}'), "2")
    same(ada.ask("a", 'call search.code {"pattern": "2", "ignored": "True"}'), "3:2:2")
    assert "must be of type integer" in ada.ask("a", 'call fs.read {"path": "3", "line": "true"}')


@scenario
def a_page_is_decoded_or_marked_as_garbled(node):
    pages = {"iso-8859-1": "Café Straße", "shift_jis": "日本語", "utf-8": "€" * 20000}

    class Handler(http.server.BaseHTTPRequestHandler):
        def log_message(self, *_):
            pass

        def do_GET(self):
            charset = self.path[1:]
            self.send_response(200)
            self.send_header("content-type", f'text/plain; charset="{charset.upper()}"')
            self.end_headers()
            self.wfile.write(pages[charset].encode(charset))

    server = http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    ada, host = start(node), f"127.0.0.1:{server.server_port}"
    ada.create("a", egress=[{"host": host, "private": True}])
    found = {charset: ada.ask("a", f"fetch http://{host}/{charset}") for charset in pages}
    same([charset for charset, text in found.items() if "not UTF-8" in text], ["shift_jis"])
    assert found["iso-8859-1"].endswith("\n\nCafé Straße"), found["iso-8859-1"]


@scenario
def a_turn_without_an_answer_says_so(node):
    ada, plans = start(node), [Plan(""), Plan()]
    ada.create("a", model=Vendors(lambda *_: plans.pop(0)).model("openai"))
    chat = f"AETHER_TOKEN={ada.token} aether agent chat a -m Hello 2>&1"
    assert "has ended the turn without an answer" in node.sh(chat)
    same(node.sh(chat), "Done.")


@scenario
def an_empty_cursor_may_or_may_not_end_a_list_of_tools(node):
    ada = start(node)
    modes = ["continues", "restarts", "refuses"]
    servers = [{"name": mode, "command": ["python3", "-c", PAGED_SERVER, mode]} for mode in modes]
    ada.create("a", tools={"enabled": [], "servers": servers})
    offered = re.findall(r"\w+__\w+", ada.ask("a", "call missing {}"))
    same(offered, ["continues__first", "continues__second", "restarts__first", "refuses__first"])
    assert "listed twice" not in ada.log("a")


@scenario
def an_mcp_server_works_in_the_workspace(node):
    ada = start(node)
    node.sh(f"aether agent create a --isolation cell --mcp {shlex.quote('s=workspace:python3 /state/home/server.py')}")
    node.sh("aether agent exec a -i -- sh -c 'cat >/state/home/server.py; touch notes.txt'", SERVER)
    resource = node.get("agent a")
    resource["spec"]["tools"]["servers"][0]["environment"] = {"MODE": "strict"}
    node.sh("aether apply --wait -f -", json.dumps(resource))
    same(ada.ask("a", "call s__files {}"), 'Some files\n{"names":["notes.txt"],"mode":"strict"}')
    ada.control("a", "hibernate")
    assert "notes.txt" in ada.ask("a", "call s__files {}")

    resource["spec"]["tools"]["servers"][0]["image"] = "box"
    assert "has no effect with workspace" in ada.declare("b", 400, **resource["spec"])["error"]["message"]
    ada.declare("a", 200, isolation="cell")
    until(lambda: pids(node, program="python3") == [])


@scenario
def the_default_prompt_describes_the_sandbox(node):
    ada, vendors = start(node), Vendors(lambda *_: Plan())

    def system(name, tools=None, **fields):
        ada.create(name, model=vendors.model("openai", **fields), egress=[{"host": "*.debian.org"}], tools=tools or {})
        ada.ask(name, "Hello")
        return [each["content"] for each in vendors.bills[-1].body["messages"] if each["role"] == "system"]

    (text,) = system("plain")
    assert "/state/workspaces/default" in text and "*.debian.org" in text and "60 s" in text, text
    same((system("told", instructions="Be brief."), system("bare", {"enabled": []})), (["Be brief."], []))


@scenario
def the_url_of_a_model_may_be_a_whole_endpoint_with_a_query(node):
    ada, vendors = start(node), Vendors()
    for vendor, path in [("openai", "/chat/completions"), ("anthropic", "/v1/messages")]:
        ada.create(vendor, model=vendors.model(vendor, url=f"{vendors.url(vendor)}?api-version=1"))
        ada.ask(vendor, "Hello")
        same(vendors.paths[-1], f"/{vendor}{path}?api-version=1")


main()
