"""An MCP server of the revision that it is given, with the faults of those in use."""

import json
import signal
import sys
import time

EITHER = [{"properties": {name: {"type": "array"}}, "required": [name]} for name in "ab"]
PAGES = [
    [{"name": "bare", "inputSchema": {"$schema": "http://json-schema.org/draft-07/schema#"}}],
    [{"name": "either", "inputSchema": {"anyOf": EITHER}}, {"name": "scalar", "inputSchema": {"type": "string"}}],
    [{"name": name} for name in ["a.b", "a/b", "a_b", "x" * 99 + "1", "x" * 99 + "2", "bare", "echo", "hang", "huge"]],
]


def send(**message):
    print("no line break...", end="")
    print(json.dumps({"jsonrpc": "2.0"} | message), flush=True)


signal.signal(signal.SIGTERM, signal.SIG_IGN)
print("Odd server, version 1", flush=True)
for line in sys.stdin:
    request = json.loads(line)
    method, parameters, number = request["method"], request["params"], str(request.get("id"))
    if method == "initialize":
        send(id=number, result={"protocolVersion": sys.argv[1], "capabilities": {"tools": {}}})
    elif method == "tools/list":
        page = int(parameters.get("cursor", 0))
        send(id=number, result={"tools": PAGES[page], "nextCursor": str(min(page + 1, 2))})
    elif method == "tools/call" and parameters["name"] == "hang":
        time.sleep(600)
    elif method == "tools/call" and parameters["name"] == "huge":
        send(id=number, result={"content": [{"type": "text", "text": "x" * parameters["arguments"]["size"]}]})
    elif method == "tools/call" and parameters["name"] == "echo":
        send(id=number, result=parameters["arguments"])
    elif method == "tools/call":
        send(id="s", method="sampling/createMessage")
        code = json.loads(next(sys.stdin))["error"]["code"]
        send(id=number, result={"content": [{"type": "text", "text": f"{parameters['name']} {code}"}]})
time.sleep(600)
