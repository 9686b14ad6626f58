"""What the scenarios of automatic updates share."""

import json

from chats import FAST
from node import PATIENCE, until
from registry_server import Registry, layer
from webhook import Hook

# It is healthy unless its file /version has the word "bad".
SERVICE = {
    "command": "sleep 999",
    "stop_signal": "SIGKILL",
    "healthcheck": {"test": "test -e /version && ! grep -q bad /version", "interval": "100ms", "retries": 2},
    # The timeout that follows from this health check would be half a second.
    "x-aether": {"rollout": {"timeout": f"{PATIENCE}s"}},
}


class Publisher(Registry):
    """A registry of images that have BusyBox and the file /version."""

    def __init__(self, node):
        super().__init__()
        node.sh("""mkdir -p files/{bin,tmp}; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
            tar -C files -cf box.tar .""")
        with open(node.folder + "/box.tar", "rb") as archive:
            self.base = archive.read()

    def publish(self, tag, version):
        return self.image(tag, self.base, layer(("version", version.encode())))

    def name(self, tag):
        return f"{self.host}/app:{tag}"


def start(node, **settings):
    """Starts a daemon whose users may all use the registry that it returns."""
    registry = Publisher(node)
    node.start(rate=FAST, images={"registries": {registry.host: {"plainHTTP": True}}}, **settings)
    return registry


def version(node, service, options=""):
    return node.result(f"aether exec {options} shop-{service} -- cat /version").stdout.strip()


def revision(node, service):
    return node.get(f"pod shop-{service}")["status"]["revision"]


def result(node, part, options=""):
    """Returns `git` or `imageUpdates` of the project's status."""
    return node.get("project shop " + options)["status"].get(part, {})


def next_result(node, part, options=""):
    """Returns the result of a check that begins after this call."""
    for _ in range(2):
        before = result(node, part, options).get("checkedAt")
        until(lambda before=before: result(node, part, options).get("checkedAt") != before)
    return result(node, part, options)


def watch_project(node):
    """Declares an alert with the default rules, and returns a function that tells whether the project's failure fires."""
    hook = Hook(None)
    spec = {
        "watch": {"kinds": ["Project"]},
        "groupWait": "0s",
        "webhook": {"url": f"http://127.0.0.1:{hook.port}", "private": True},
    }
    node.sh("aether apply -f -", json.dumps({"kind": "Alert", "metadata": {"name": "all"}, "spec": spec}))

    def state():
        states = [state for notice in hook.told() for name, rule, state in notice if (name, rule) == ("shop", "Failed")]
        return states[-1] if states else None

    return state
