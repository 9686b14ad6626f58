"""What scripts/testing/test-e2b runs. It is also a plugin of pytest, which chooses the tests."""

import collections
import fnmatch
import os
import shlex
import socket
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
FOLDERS = "sync/sandbox_sync sync/api_sync async/sandbox_async async/api_async"
left_out = collections.Counter()


def resolve_sandboxes():
    """Does for names below localhost what systemd-resolved does, and finds no others."""
    resolve = socket.getaddrinfo

    def local(host, *rest, **options):
        name = host.decode() if isinstance(host, bytes) else host or "localhost"
        if name != "127.0.0.1" and not f".{name}".endswith(".localhost"):
            raise socket.gaierror(f"tests do not call {name}")
        return resolve("127.0.0.1", *rest, **options)

    socket.getaddrinfo = local


def pytest_configure(config):
    config.addinivalue_line("markers", "skip_debug: not for E2B_DEBUG")
    resolve_sandboxes()


def pytest_collection_modifyitems(config, items):
    with open(HERE + "/e2b_suite.txt") as file:
        rules = [line.strip().split(None, 1) for line in file if line.startswith("test_")]
    chosen = []
    for item in items:
        name = f"{item.path.name}::{item.originalname}"
        reason = next((why for pattern, why in rules if fnmatch.fnmatch(name, pattern)), "cell:")
        if reason.startswith(os.environ["AETHER_ISOLATION"] + ":"):
            chosen.append(item)
        elif os.environ["AETHER_ISOLATION"] == "cell":
            left_out[reason] += 1
    items[:] = chosen


def pytest_runtest_call(item):
    """E2B's base has the command python, which Debian has not."""
    if item.originalname == "test_ping_server":
        from e2b import Sandbox

        sandbox = item.funcargs.get("sandbox") or item.funcargs["async_sandbox"]
        Sandbox.connect(sandbox.sandbox_id).commands.run("sudo ln -sf $(command -v python3) /usr/local/bin/python")


def pytest_terminal_summary(terminalreporter):
    for reason, count in left_out.most_common():
        terminalreporter.write_line(f"{count:3} left out: {reason}")


def run(suite, arguments):
    from chats import FAST
    from node import PROJECT, Node

    def status(isolation, command):
        node = Node()
        try:
            node.start(rate=FAST, agents={"e2b": {"isolation": isolation, "memory": "256Mi"}})
            node.environment |= {"AETHER_ISOLATION": isolation, "PYTHONPATH": HERE, "PYTHONDONTWRITEBYTECODE": "1"}
            if isolation == "machine":
                # Booting the template may take longer than an SDK waits.
                node.sh("aether agent create first --isolation machine --memory 256Mi; aether agent delete first")
            script = f'eval "$(aether agent e2b-env)" && {command}'
            return node.spawn("bash -c " + shlex.quote(script)).wait()
        finally:
            node.remove()

    python = PROJECT + "/.build/test-e2b/{}/bin/python3"
    pytest = (
        f"cd {shlex.quote(suite)} && PYTHONPATH=$PYTHONPATH:. {python.format('sdk')} -m pytest -q -c /dev/null --rootdir ."
        " --confcutdir . -p e2b_suite -p no:cacheprovider --import-mode importlib --asyncio-mode auto --timeout 180"
        " -o asyncio_default_fixture_loop_scope=function "
    )
    if arguments:
        return status(os.environ.get("AETHER_ISOLATION", "cell"), pytest + shlex.join(arguments))
    runs = [("cell", pytest + FOLDERS), ("machine", pytest + FOLDERS)]
    # Without -I it would import agents.py of this folder.
    runs.append(("cell", f"{python.format('agents')} -I {HERE}/e2b_openai_agents.py"))
    return max(abs(status(*each)) for each in runs)


if __name__ == "__main__":
    sys.exit(run(sys.argv[1], sys.argv[2:]))
