"""openai-agents runs a task in a sandbox, with a scripted model on loopback. For scripts/testing/test-e2b."""

import asyncio
import http.server
import json
import threading

from agents import OpenAIResponsesModel, RunConfig, Runner, set_tracing_disabled
from agents.extensions.sandbox.e2b import E2BSandboxClient, E2BSandboxClientOptions
from agents.sandbox import Manifest, SandboxAgent, SandboxRunConfig
from agents.sandbox.capabilities import Shell
from agents.sandbox.entries import File
from e2b import Sandbox
from openai import AsyncOpenAI

COMMANDS = [
    {"cmd": "echo $(($(paste -sd+ numbers.txt))) >sum.txt"},
    {"cmd": "test -t 0 && echo the sum is $(cat sum.txt); exit", "tty": True},
]


class Model(http.server.BaseHTTPRequestHandler):
    """Calls for each command, and then repeats the last result."""

    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["content-length"])))
        results = [item["output"] for item in request["input"] if item.get("type") == "function_call_output"]
        step = len(results)
        if step < len(COMMANDS):
            arguments = json.dumps(COMMANDS[step])
            item = {"type": "function_call", "call_id": f"call{step}", "name": "exec_command", "arguments": arguments}
        else:
            text = {"type": "output_text", "text": results[-1], "annotations": []}
            item = {"type": "message", "role": "assistant", "content": [text]}
        output = [item | {"id": f"item{step}", "status": "completed"}]
        body = json.dumps({"id": f"response{step}", "object": "response", "status": "completed", "output": output})
        self.send_response(200)
        self.send_header("content-type", "application/json")
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass


async def main():
    set_tracing_disabled(True)
    server = http.server.HTTPServer(("127.0.0.1", 0), Model)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    client = AsyncOpenAI(base_url=f"http://127.0.0.1:{server.server_port}/v1", api_key="none")
    agent = SandboxAgent(
        name="adder",
        model=OpenAIResponsesModel("scripted", client),
        default_manifest=Manifest(entries={"numbers.txt": File(content=b"19\n23\n")}),
        capabilities=[Shell()],
    )
    for persistence in ["tar", "snapshot"]:
        options = E2BSandboxClientOptions(sandbox_type="e2b", workspace_persistence=persistence)
        sandbox = SandboxRunConfig(client=E2BSandboxClient(), options=options)
        result = await Runner.run(agent, "Add the numbers.", run_config=RunConfig(sandbox=sandbox))
        assert "the sum is 42" in result.final_output, result.final_output
        assert Sandbox.list().next_items() == []
        print(f"ok    openai-agents has run a task, and kept its workspace as a {persistence}")


asyncio.run(main())
