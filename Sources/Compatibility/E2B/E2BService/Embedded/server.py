"""The server behind `run_code` of E2B's code interpreter. Each context is a Jupyter kernel."""

import asyncio
import contextlib
import json
import os
import queue
import re
import shlex
import time
import uuid
from collections.abc import AsyncIterator, Callable
from typing import Any

import zmq
from jupyter_client.kernelspec import KernelSpecManager
from jupyter_client.manager import AsyncKernelManager
from tornado import httpclient, iostream, web

Message = dict[str, Any]

PORT = 49999
FOLDER = os.path.dirname(os.path.abspath(__file__))
HOME = "/home/user"
START_SECONDS = 300
INTERRUPT_SECONDS = 30
LANGUAGES = {"py": "python", "js": "javascript", "ts": "typescript", "sh": "bash"}
KERNELS = {"python": "python3", "javascript": "deno", "typescript": "deno"}
# These variables describe the kernel's own process, and are not taken from the sandbox.
PROCESS_VARIABLES = {"HOME", "USER", "LOGNAME", "PWD"}
FORMATS = {
    "text/plain": "text",
    "text/html": "html",
    "text/markdown": "markdown",
    "text/latex": "latex",
    "image/svg+xml": "svg",
    "image/png": "png",
    "image/jpeg": "jpeg",
    "application/pdf": "pdf",
    "application/json": "json",
    "application/javascript": "javascript",
}
# The media type that formats.py produces.
E2B_FORMAT = "application/vnd.aether.e2b+json"
# Maps a kernel's language to two functions, which return the code that sets a variable and the code that removes one.
ASSIGNMENTS: dict[str, tuple[Callable[[str, str], str], Callable[[str], str]]] = {
    "python": (
        lambda name, value: f"__import__('os').environ[{name!r}] = {value!r}",
        lambda name: f"__import__('os').environ.pop({name!r}, None)",
    ),
    "typescript": (
        lambda name, value: f"Deno.env.set({json.dumps(name)}, {json.dumps(value)});",
        lambda name: f"Deno.env.delete({json.dumps(name)});",
    ),
    "bash": (
        lambda name, value: f"export {shlex.quote(name)}={shlex.quote(value)}",
        lambda name: f"unset {shlex.quote(name)}",
    ),
    "r": (
        lambda name, value: f"Sys.setenv({json.dumps(name)} = {json.dumps(value, ensure_ascii=False)})",
        lambda name: f"Sys.unsetenv({json.dumps(name)})",
    ),
}


class RequestError(web.HTTPError):  # type: ignore[misc]
    """An error that is sent to the client as plain text."""

    def __init__(self, status: int, text: str) -> None:
        super().__init__(status)
        self.text = text


class KernelError(Exception):
    """A kernel has failed, or cannot do what a request needs."""


async def sandbox_variables() -> dict[str, str]:
    """Fetches the sandbox's environment. It is not cached, since in a machine this process is older than its sandbox."""
    response = await httpclient.AsyncHTTPClient().fetch(f"http://{os.environ['AETHER_AGENT_ADDRESS']}/envd/envs")
    return {name: value for name, value in json.loads(response.body).items() if name not in PROCESS_VARIABLES}


def kernel_for(language: str) -> str:
    """Returns the name of the installed Jupyter kernel for a language."""
    installed = {name: entry["spec"]["language"].lower() for name, entry in KernelSpecManager().get_all_specs().items()}
    for name, kernel_language in installed.items():
        if name == KERNELS.get(language, language) or (kernel_language == language and language not in KERNELS):
            return str(name)
    accepted = sorted(set(KERNELS) | set(installed.values()))
    message = f"language is {language!r}; accepted: {', '.join(accepted)}, or that of a Jupyter kernel that you install"
    raise RequestError(400, message)


def is_valid_variable(name: str, value: object) -> bool:
    return bool(name) and "=" not in name and isinstance(value, str) and "\0" not in name + value


def without_colours(text: str) -> str:
    return re.sub(r"\x1b\[[0-9;]*m", "", text)


def result_of(bundle: Message, is_main: bool) -> Message:
    """Converts a Jupyter MIME bundle to an E2B result."""
    result: Message = {"type": "result", "is_main_result": is_main} | bundle.get(E2B_FORMAT, {})
    result |= {FORMATS[kind]: value for kind, value in bundle.items() if kind in FORMATS}
    if extra := {kind: value for kind, value in bundle.items() if kind not in FORMATS and kind != E2B_FORMAT}:
        result["extra"] = extra
    if isinstance(text := result.get("text"), str):
        text = without_colours(text)
        # Clients expect a string without the quotes of its representation.
        is_quoted = len(text) >= 2 and text[0] == text[-1] and text[0] in "'\""
        result["text"] = text[1:-1] if is_quoted else text
    return result


def error_of(name: str, value: str, traceback: str = "") -> Message:
    return {"type": "error", "name": name, "value": value, "traceback": traceback}


def output_of(message: Message) -> Message | None:
    """Converts a kernel's message to an E2B output. Returns None for messages that clients do not need."""
    content = message["content"]
    match message["msg_type"]:
        case "stream":
            return {"type": content["name"], "text": content["text"], "timestamp": time.time_ns()}
        case "execute_result" | "display_data" | "update_display_data" if content["data"]:
            return result_of(content["data"], is_main=message["msg_type"] == "execute_result")
        case "error":
            return error_of(content["ename"], content["evalue"], without_colours("\n".join(content["traceback"])))
        case "execute_input":
            return {"type": "number_of_executions", "execution_count": content["execution_count"]}
    return None


class Kernel:
    """One Jupyter kernel process, from its start to its exit."""

    def __init__(self, name: str, directory: str) -> None:
        self.manager = AsyncKernelManager(kernel_name=name)
        self.variables: dict[str, str] = {}
        self.is_ended = False
        self.started = asyncio.create_task(self.start(directory))

    async def start(self, directory: str) -> None:
        self.variables = await sandbox_variables()
        environment = dict(os.environ) | self.variables
        arguments = []
        if self.manager.kernel_name == "python3":
            load = (
                f"__import__('sys').path.append({FOLDER!r}); get_ipython().run_line_magic('load_ext', 'aether_formats')"
            )
            arguments = [f"--IPKernelApp.exec_lines={load}", "--HistoryManager.hist_file=:memory:"]
        if self.manager.kernel_name == "deno":
            environment |= {"NO_COLOR": "1", "DENO_NO_UPDATE_CHECK": "1"}
        await self.manager.start_kernel(cwd=directory, env=environment, extra_arguments=arguments)
        self.client = self.manager.client()
        # Without an unlimited queue, output is dropped while this server waits for a slow client.
        self.client.context.setsockopt(zmq.RCVHWM, 0)
        self.client.start_channels(stdin=False, hb=False)
        await self.client.wait_for_ready(timeout=START_SECONDS)

    async def end(self) -> None:
        if self.is_ended:
            return
        self.is_ended = True
        await asyncio.wait([self.started])
        if hasattr(self, "client"):
            self.client.stop_channels()
        if self.manager.has_kernel:
            await self.manager.shutdown_kernel(now=True)

    async def is_alive(self) -> bool:
        return not self.is_ended and bool(await self.manager.is_alive())

    def submit(self, code: str, is_counted: bool) -> str:
        """Sends code to the kernel and returns the request's ID. Counted code increases the execution count."""
        return str(self.client.execute(code, store_history=is_counted, allow_stdin=False, stop_on_error=False))

    async def next_message(self) -> Message:
        """Waits for the next message that the kernel publishes. Raises KernelError if the kernel has ended."""
        while True:
            # Closing the kernel's sockets cancels the wait.
            with contextlib.suppress(queue.Empty, asyncio.CancelledError):
                if not self.is_ended:
                    return dict(await self.client.get_iopub_msg(timeout=0.5))
            if not await self.is_alive():
                raise KernelError(
                    "the kernel has ended and lost its variables; it may have run out of memory, or been restarted"
                )

    async def run(self, code: str, is_counted: bool = True) -> AsyncIterator[Message]:
        """Runs code and yields its outputs."""
        request_id = self.submit(code, is_counted)
        while True:
            message = await self.next_message()
            if message["parent_header"].get("msg_id") == request_id:
                if message["content"].get("execution_state") == "idle":
                    break
                if output := output_of(message):
                    yield output
        if self.manager.kernel_name == "deno":
            # Deno may report that it is idle before it has published all output. The rest arrives before the next
            # result.
            mark = str(uuid.uuid4())
            self.submit(json.dumps(mark), is_counted=False)
            while mark not in str((message := await self.next_message())["content"].get("data")):
                if message["msg_type"] != "execute_input" and (output := output_of(message)):
                    yield output
        # The replies carry no further information, but would pile up if they were not read.
        while await self.client.shell_channel.msg_ready():
            await self.client.get_shell_msg()

    async def set_variables(self, wanted: dict[str, str]) -> None:
        """Changes the kernel's environment to `wanted`, by running code in it."""
        if wanted == self.variables:
            return
        language = self.manager.kernel_spec.language.lower()
        if language not in ASSIGNMENTS:
            raise KernelError(f"environment variables cannot be changed in a kernel for {language}")
        assign, remove = ASSIGNMENTS[language]
        removed = [name for name in self.variables if name not in wanted]
        restorable = PROCESS_VARIABLES & set(os.environ)
        lines = [assign(name, os.environ[name]) if name in restorable else remove(name) for name in removed]
        lines += [assign(name, value) for name, value in wanted.items() if self.variables.get(name) != value]
        errors = [output async for output in self.run("\n".join(lines), is_counted=False) if output["type"] == "error"]
        self.variables = wanted
        if errors:
            raise KernelError(f"the environment variables cannot be set: {errors[0]['value']}")


class Context:
    """Runs one piece of code at a time. Its kernel starts on first use, and again after it has ended."""

    def __init__(self, language: str, directory: str = HOME, context_id: str = "") -> None:
        self.kernel_name = kernel_for(language)
        self.view = {"id": context_id or str(uuid.uuid4()), "language": language, "cwd": directory}
        self.lock = asyncio.Lock()
        self.kernel: Kernel | None = None
        self.is_removed = False
        self.was_reset = False

    async def ready_kernel(self) -> Kernel:
        if self.is_removed:
            raise KernelError("the context has been removed")
        kernel = self.kernel = self.kernel or Kernel(self.kernel_name, self.view["cwd"])
        try:
            await asyncio.shield(kernel.started)
        except Exception as error:
            await self.end(kernel)
            raise KernelError(f"the kernel cannot start: {error}") from error
        return kernel

    async def end(self, kernel: Kernel | None = None) -> None:
        kernel = kernel or self.kernel
        if kernel is self.kernel:
            self.kernel = None
        if kernel:
            await kernel.end()


contexts: dict[str, Context] = {}


def default_context(language: str) -> Context:
    if language not in contexts:
        contexts[language] = Context(language, context_id=language)
    return contexts[language]


def find_context(context_id: str) -> Context:
    if context_id not in contexts:
        raise RequestError(404, f"context {context_id} was not found")
    return contexts[context_id]


class Handler(web.RequestHandler):  # type: ignore[misc]
    # The daemon tells in a header which token a request had. Visitors of a public port have none. Holders of the
    # traffic
    # token must not run code, but the routes for contexts accept it, because clients send only that token there.
    tokens: tuple[str | None, ...] = ("sandbox", "traffic")

    def prepare(self) -> None:
        if self.request.headers.get("Aether-E2b-Token") not in self.tokens:
            raise RequestError(401, "the sandbox's access token is missing")

    def write_error(self, status_code: int, **details: Any) -> None:
        error = details.get("exc_info", (None, None))[1]
        self.set_header("content-type", "text/plain; charset=utf-8")
        self.finish(error.text if isinstance(error, RequestError) else str(error))

    def send_json(self, value: object) -> None:
        self.set_header("content-type", "application/json")
        self.finish(json.dumps(value))

    def fields(self, **kinds: type) -> Message:
        """Returns the fields of the JSON body, checked against `kinds`, with the language in its canonical form."""
        try:
            given = json.loads(self.request.body or "{}").items()
        except (ValueError, AttributeError) as error:
            raise RequestError(400, "the body is not a JSON object") from error
        fields = {name: value for name, value in given if value is not None}
        for name, value in fields.items():
            if not isinstance(value, kinds.get(name, ())):
                accepted = ", ".join(f"{name} ({kind.__name__})" for name, kind in kinds.items())
                raise RequestError(400, f"{name} is not valid; accepted: {accepted}")
        language = fields.get("language", "python").strip().lower()
        return fields | {"language": LANGUAGES.get(language, language)}


class Health(Handler):
    tokens = (*Handler.tokens, None)

    async def get(self) -> None:
        # Waiting ensures that a template's machine is saved with a kernel that has started.
        if (python := contexts.get("python")) and python.kernel:
            await asyncio.wait([python.kernel.started])
        self.send_json("OK")


class Contexts(Handler):
    def get(self) -> None:
        self.send_json([context.view for context in contexts.values()])

    async def post(self) -> None:
        fields = self.fields(language=str, cwd=str)
        directory = os.path.join(HOME, fields["cwd"]) if "cwd" in fields else HOME
        if not os.path.isdir(directory):
            raise RequestError(400, f"cwd {directory} is not a directory")
        context = Context(fields["language"], directory)
        await context.ready_kernel()
        contexts[context.view["id"]] = context
        self.send_json(context.view)


class OneContext(Handler):
    async def delete(self, context_id: str) -> None:
        context = find_context(context_id)
        del contexts[context_id]
        context.is_removed = True
        await context.end()


class Restart(Handler):
    async def post(self, context_id: str) -> None:
        context = find_context(context_id)
        await context.end()
        await context.ready_kernel()


class Execution(Handler):
    tokens = ("sandbox",)
    is_client_gone = False
    running: tuple[Context, Kernel] | None = None

    def on_connection_close(self) -> None:
        """Interrupts the running code, so that a client that has timed out does not block the next one."""
        self.is_client_gone = True
        if self.running:
            self.interruption = asyncio.create_task(self.interrupt(*self.running))

    async def interrupt(self, context: Context, kernel: Kernel) -> None:
        """Interrupts the kernel, and ends it if the code is still running after INTERRUPT_SECONDS."""
        if await kernel.is_alive():
            await kernel.manager.interrupt_kernel()
        await asyncio.sleep(INTERRUPT_SECONDS)
        if self.running:
            context.was_reset = True
            await context.end(kernel)

    async def send(self, output: Message) -> None:
        if not self.is_client_gone:
            self.write(json.dumps(output) + "\n")
            try:
                await self.flush()
            except iostream.StreamClosedError:
                self.is_client_gone = True

    async def post(self) -> None:
        fields = self.fields(code=str, context_id=str, language=str, env_vars=dict)
        request_variables = fields.get("env_vars", {})
        if not all(is_valid_variable(name, value) for name, value in request_variables.items()):
            raise RequestError(400, "env_vars is not valid; accepted: texts without NUL, by names without =")
        context = find_context(fields["context_id"]) if "context_id" in fields else default_context(fields["language"])
        self.set_header("content-type", "application/x-ndjson")
        self.flush()
        async with context.lock:
            kernel = None
            try:
                kernel = await context.ready_kernel()
                await kernel.set_variables(await sandbox_variables() | request_variables)
                if self.is_client_gone:
                    return
                if context.was_reset:
                    context.was_reset = False
                    text = "The kernel was restarted and has lost its variables, since earlier code ignored its interruption.\n"
                    await self.send({"type": "stderr", "text": text, "timestamp": time.time_ns()})
                self.running = (context, kernel)
                async for output in kernel.run(fields.get("code", "")):
                    await self.send(output)
            except Exception as error:  # noqa: BLE001 - clients would take a response that just ends for a success
                if kernel and not await kernel.is_alive():
                    await context.end(kernel)
                await self.send(error_of("KernelError", str(error) or repr(error)))
            finally:
                self.running = None
        await self.send({"type": "end_of_execution"})


async def main() -> None:
    routes = [
        ("/health", Health),
        ("/execute", Execution),
        ("/contexts", Contexts),
        ("/contexts/([^/]+)", OneContext),
        ("/contexts/([^/]+)/restart", Restart),
    ]
    python = default_context("python")
    default_context("javascript")
    web.Application(routes).listen(PORT, "127.0.0.1")
    python.kernel = Kernel(python.kernel_name, HOME)
    await asyncio.Event().wait()


asyncio.run(main())
