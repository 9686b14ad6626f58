"""Somebody else's agent, made with the official package. Each line of a prompt names one of its methods."""

import asyncio
import json
import os
from pathlib import Path

import acp
from acp import schema

OPTIONS = [
    schema.PermissionOption(option_id=kind, name=name, kind=kind)
    for kind, name in [("allow_always", "Always"), ("allow_once", "Yes"), ("reject_once", "No")]
]


class Program:
    def on_connect(self, client):
        self.client, self.cancelled, self.has_key = client, asyncio.Event(), False

    async def initialize(self, client_capabilities, **_):
        assert client_capabilities.terminal and client_capabilities.fs.write_text_file
        return acp.InitializeResponse(
            protocol_version=1,
            agent_capabilities=schema.AgentCapabilities(load_session=True),
            auth_methods=[schema.AuthMethodAgent(id=name, name=name) for name in ["browser", "api-key"]],
        )

    async def authenticate(self, method_id, **_):
        self.has_key = method_id == "api-key"

    def open(self, cwd, session):
        if not self.has_key:
            raise acp.RequestError.auth_required()
        self.cwd, self.session, self.memory = cwd, session, Path.home() / session

    async def new_session(self, cwd, **_):
        self.open(cwd, os.urandom(4).hex())
        self.memory.touch()
        return acp.NewSessionResponse(session_id=self.session)

    async def load_session(self, cwd, session_id, **_):
        self.open(cwd, session_id)
        await self.say("replayed " + self.memory.read_text())

    async def cancel(self, **_):
        self.cancelled.set()

    async def prompt(self, prompt, **_):
        self.cancelled.clear()
        reason = None
        for line in prompt[0].text.splitlines():
            order, *words = line.split(" ", 1)
            reason = await getattr(self, order)(*words)
        usage = schema.Usage(total_tokens=5, input_tokens=2, output_tokens=3)
        return acp.PromptResponse(stop_reason=reason or "end_turn", usage=usage)

    async def update(self, update):
        await self.client.session_update(session_id=self.session, update=update)

    async def say(self, text):
        await self.update(schema.AgentMessageChunk(content=schema.TextContentBlock(text=text)))

    async def remember(self, text):
        self.memory.write_text(text)

    async def recall(self):
        await self.say(self.memory.read_text())

    async def pid(self):
        await self.say(str(os.getpid()))

    async def stop(self, reason):
        return reason

    async def fail(self):
        raise acp.RequestError(-32603, "out of ideas")

    async def wait(self):
        await self.say("waiting")
        await self.cancelled.wait()

    async def flood(self):
        await self.say("aé" * 100_000)

    async def edit(self, name):
        path, client, session = f"{self.cwd}/{name}", self.client, self.session
        await self.update(schema.AgentThoughtChunk(content=schema.TextContentBlock(text="hm")))
        steps = [("Edit", "in_progress"), ("Rest", "pending")]
        entries = [schema.PlanEntry(content=text, status=status, priority="low") for text, status in steps]
        await self.update(schema.AgentPlanUpdate(entries=entries))
        await self.update(schema.ToolCallStart(tool_call_id="e", title="Preparing", kind="edit", status="pending"))
        call = schema.ToolCallUpdate(
            tool_call_id="e",
            title="Edit " + name,
            locations=[schema.ToolCallLocation(path=path, line=1)],
            content=[schema.FileEditToolCallContent(path=path, new_text="new\n")],
        )
        outcome = (await client.request_permission(session_id=session, tool_call=call, options=OPTIONS)).outcome
        choice = getattr(outcome, "option_id", "cancelled")
        if choice.startswith("allow"):
            await client.write_text_file(session_id=session, path=path, content="new\n")
        await self.update(
            schema.ToolCallProgress(tool_call_id="e", status="completed" if choice.startswith("allow") else "failed")
        )
        await self.update(schema.UsageUpdate(used=10, size=100))
        await self.say(choice)

    async def read(self, arguments):
        try:
            await self.say((await self.client.read_text_file(session_id=self.session, **json.loads(arguments))).content)
        except acp.RequestError as error:
            await self.say(str(error.code))

    async def run(self, arguments):
        arguments = json.loads(arguments)
        kills = arguments.pop("kills", False)
        waits_after_cancel = arguments.pop("waits_after_cancel", False)
        made = await self.client.create_terminal(session_id=self.session, **arguments)
        terminal = {"session_id": self.session, "terminal_id": made.terminal_id}
        await self.update(
            schema.ToolCallStart(
                tool_call_id="t",
                title="Run",
                kind="execute",
                content=[schema.TerminalToolCallContent(terminal_id=made.terminal_id)],
            )
        )
        if kills:
            for _ in range(1200):
                if (await self.client.terminal_output(**terminal)).truncated:
                    break
                await asyncio.sleep(0.05)
            await self.client.kill_terminal(**terminal)
        if waits_after_cancel:
            await self.cancelled.wait()
        end = await self.client.wait_for_terminal_exit(**terminal)
        output = await self.client.terminal_output(**terminal)
        await self.client.release_terminal(**terminal)
        await self.update(schema.ToolCallProgress(tool_call_id="t", status="completed"))
        await self.say(json.dumps([output.output, output.truncated, end.exit_code, end.signal]))


print("Loaded cached credentials.\n\033]0;title\007", end="", flush=True)
asyncio.run(acp.run_agent(Program()))
