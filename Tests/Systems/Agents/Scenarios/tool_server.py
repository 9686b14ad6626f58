"""An MCP server written with the package mcp: on standard input and output, or with a port, on streamable HTTP."""

import os
import subprocess
import sys
from typing import Annotated

import anyio
from mcp.server.mcpserver import Context, Image, MCPServer
from mcp.server.mcpserver.exceptions import ToolError
from mcp.server.streamable_http import EventMessage, EventStore
from pydantic import Field

server = MCPServer("test", log_level="WARNING")
marks = []


@server.tool()
def add(a: int, b: int) -> int:
    """Add two numbers."""
    return a + b


@server.tool()
def sh(command: str) -> str:
    """Run a command."""
    print("running", command, os.environ.get("TOKEN"), file=sys.stderr, flush=True)
    return subprocess.getoutput(f"({command}) </dev/null")


@server.tool()
def picture() -> Image:
    return Image(data=bytes(1000), format="png")


@server.tool()
def fail():
    raise ToolError("out of paper")


@server.tool()
def crash():
    os._exit(3)


@server.tool()
def grow():
    server.add_tool(lambda: "grown", name="new.tool")


@server.tool()
async def ping(ctx: Context) -> str:
    await ctx.session.send_ping()
    return "pong"


@server.tool()
async def wait():
    marks.append("waiting")
    print("waiting", file=sys.stderr, flush=True)
    try:
        await anyio.sleep_forever()
    finally:
        marks.append("cancelled")


@server.tool()
def noted() -> str:
    return " ".join(marks)


@server.tool()
async def later(ctx: Context) -> str:
    await ctx.close_sse_stream()
    return "resumed"


@server.tool()
def where(region: Annotated[str, Field(json_schema_extra={"x-mcp-header": "Region"})], ctx: Context) -> str:
    return f"{ctx.protocol_version} {region} {(ctx.headers or {}).get('authorization')}"


class Events(EventStore):
    def __init__(self):
        self.all = []

    async def store_event(self, stream_id, message):
        self.all.append((stream_id, message))
        return str(len(self.all))

    async def replay_events_after(self, last_event_id, send_callback):
        own = self.all[int(last_event_id) - 1][0]
        for number, (stream, message) in enumerate(self.all, 1):
            if number > int(last_event_id) and stream == own and message:
                await send_callback(EventMessage(message, str(number)))
        return own


def serve(port):
    import uvicorn
    from starlette.responses import JSONResponse, Response

    inner = server.streamable_http_app(event_store=Events(), retry_interval=100)
    sessions, forgotten = set(), set()

    async def app(scope, receive, send):
        """/new takes only the revision without sessions; /forget has the effect of a restart."""
        if scope["type"] != "http":
            return await inner(scope, receive, send)
        headers, handler = dict(scope["headers"]), inner
        sessions.update([headers[b"mcp-session-id"]] if b"mcp-session-id" in headers else [])
        if scope["path"] == "/forget":
            forgotten.update(sessions)
            handler = Response()
        elif headers.get(b"authorization") != b"Bearer " + os.environb[b"TOKEN"]:
            handler = Response(status_code=401)
        elif headers.get(b"mcp-session-id") in forgotten:
            handler = Response(status_code=404)
        elif scope["path"] == "/new" and b"mcp-method" not in headers:
            error = {"code": -32022, "message": "Unsupported protocol version"}
            handler = JSONResponse({"jsonrpc": "2.0", "id": None, "error": error}, 400)
        elif scope["path"] == "/new":
            scope["path"] = "/mcp"
        return await handler(scope, receive, send)

    uvicorn.run(app, host="127.0.0.1", port=port, log_level="error")


serve(int(sys.argv[1])) if sys.argv[1:] else server.run()
