"""What scripts/testing/test-e2b runs. It is also a plugin of pytest, which chooses the tests."""

import collections
import fnmatch
import os
import shlex
import socket
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
FOLDERS = "sync/sandbox_sync sync/api_sync async/sandbox_async async/api_async"
TEMPLATE_FOLDERS = "sync/template_sync async/template_async"
INTERPRETER_FOLDERS = "sync async charts images"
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


def import_debian(node):
    """Under the name that the built-in templates are built from."""
    from node import PROJECT

    node.sh(f'aether image import "$({PROJECT}/scripts/testing/debian-root)" --name debian:13-slim')


def pytest_configure(config):
    config.addinivalue_line("markers", "skip_debug: not for E2B_DEBUG")
    resolve_sandboxes()


def pytest_collection_modifyitems(config, items):
    with open(HERE + "/e2b_suite.txt") as file:
        rules = [line.strip().split(None, 1) for line in file if line.strip() and not line.startswith("#")]
    chosen = []
    for item in items:
        # Files of different folders have the same names.
        names = [f"{path}::{item.originalname}" for path in [item.path.name, "/".join(item.path.parts[-2:])]]
        reason = next((why for pattern, why in rules if fnmatch.filter(names, pattern)), "cell:")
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


def prepare_templates(node):
    """The built-in `base` stands in for the images that the tests would pull."""
    import_debian(node)
    assert node.spawn("aether agent e2b-build >build.log 2>&1").wait() == 0, node.sh("tail build.log")
    base = node.sh("aether image list -o json | grep -o 'localhost/e2b-built-in:base-[0-9a-f]*' | sort -u")
    node.sh(f"aether image tag {base} ubuntu:22.04; aether image tag {base} e2bdev/base")


def run(suite, arguments):
    from chats import FAST
    from node import PROJECT, Node

    def status(isolation, *commands, builds=False):
        node = Node()
        try:
            settings = {"cpu": 2, "buildNetwork": "host"} if builds else {"memory": "256Mi", "baseImage": "none"}
            node.start(rate=FAST, agents={"e2b": {"isolation": isolation} | settings}, quotas={"agents": 100})
            node.environment |= {"AETHER_ISOLATION": isolation, "PYTHONPATH": HERE, "PYTHONDONTWRITEBYTECODE": "1"}
            if isolation == "machine":
                # Booting the template may take longer than an SDK waits.
                node.sh("aether agent create first --isolation machine --memory 256Mi; aether agent delete first")
            if builds:
                prepare_templates(node)
            scripts = [f'eval "$(aether agent e2b-env)" && {command}' for command in commands]
            return max(abs(node.spawn("bash -c " + shlex.quote(script)).wait()) for script in scripts)
        finally:
            node.remove()

    python = PROJECT + "/.build/test-e2b/{}/bin/python3"

    def pytest(folder, words):
        return (
            f"cd {shlex.quote(folder)} && PYTHONPATH=$PYTHONPATH:. {python.format('sdk')} -m pytest -q -c /dev/null --rootdir ."
            " --confcutdir . -p e2b_suite -p no:cacheprovider --import-mode importlib --asyncio-mode auto --timeout 180"
            f" -o asyncio_default_fixture_loop_scope=function {words}"
        )

    if arguments:
        return status(os.environ.get("AETHER_ISOLATION", "cell"), pytest(suite, shlex.join(arguments)))
    if interpreter := os.environ.get("INTERPRETER"):
        return status("cell", pytest(suite, TEMPLATE_FOLDERS), pytest(interpreter, INTERPRETER_FOLDERS), builds=True)
    runs = [("cell", pytest(suite, FOLDERS)), ("machine", pytest(suite, FOLDERS))]
    # Without -I it would import agents.py of this folder.
    runs.append(("cell", f"{python.format('agents')} -I {HERE}/e2b_openai_agents.py"))
    return max(status(*each) for each in runs)


if __name__ == "__main__":
    sys.exit(run(sys.argv[1], sys.argv[2:]))
