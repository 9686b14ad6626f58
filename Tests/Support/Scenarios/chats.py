"""What the scenarios of agents share."""

import contextlib
import json
import os
import shlex
import ssl
import uuid

import requests
from node import PATIENCE, same, until
from websockets.sync.client import connect

ENDINGS = ["turn_complete", "error", "cancelled", "assistant_message_end"]
FAST = {"requestsPerSecond": 100000, "burst": 100000}


class User:
    """A client of the API."""

    def __init__(self, node, name=None, token=None, role=""):
        self.node, self.name, self.authority = node, name, node.root + "/pki/bundle.pem"
        self.token = token or node.sh(
            f"aether user add {name} {role and '--role ' + role} >&2; aether user token {name}"
        )
        self.tls = ssl.create_default_context(cafile=self.authority)

    def send(self, method, path, body=None, headers=(), **options):
        headers = {"Authorization": "Bearer " + self.token} | dict(headers)
        url = f"https://127.0.0.1:{self.node.port}{path}"
        return requests.request(
            method,
            url,
            json=body,
            headers=headers,
            verify=self.authority,
            timeout=2 * PATIENCE,
            **options,
        )

    def call(self, method, path, body=None, status=200, **options):
        response = self.send(method, path, body, **options)
        assert response.status_code == status, (
            method,
            path[:200],
            response.status_code,
            response.text[:500],
        )
        return response.json() if response.content else None

    def declare(self, name, status=201, **spec):
        resource = {"kind": "Agent", "metadata": {"name": name}, "spec": spec}
        return self.call("PUT", "/v1/resources/agents/" + name, resource, status)

    def create(self, name, **spec):
        self.declare(name, **{"isolation": "cell"} | spec)
        self.settle(name)
        return self.call("GET", "/v1/agents/" + name)["agent_id"]

    def settle(self, agent):
        until(
            lambda: (
                (state := self.call("GET", f"/v1/agents/{agent}/state"))["settled"]
                or state["phase"] == "Error"
            )
        )

    def control(self, agent, action):
        self.call("POST", f"/v1/agents/{agent}/control", {"action": action})
        self.settle(agent)

    def state(self, agent):
        return self.call("GET", "/v1/agents/" + agent)["status"]

    def status(self, name):
        return self.call("GET", "/v1/resources/agents/" + name)["status"]

    def log(self, agent):
        return "\n".join(
            line["message"]
            for line in self.call("GET", f"/v1/agents/{agent}/logs?tail=999")["logs"]
        )

    def socket(self, path, **options):
        options = {
            "additional_headers": {"Authorization": "Bearer " + self.token}
        } | options
        url = f"wss://127.0.0.1:{self.node.port}{path}"
        return connect(
            url,
            ssl=self.tls,
            proxy=None,
            open_timeout=2 * PATIENCE,
            max_size=None,
            ping_interval=None,
            **options,
        )

    def chat(self, agent, query=""):
        return self.socket(f"/v1/agents/{agent}/chat{query}")

    def turn(self, agent, text):
        with self.chat(agent) as socket:
            prompt(socket, text)
            return events(socket)

    def ask(self, agent, text):
        turn = self.turn(agent, text)
        assert turn[-1]["type"] == "turn_complete", turn
        return said(turn)


def prompt(socket, text, **fields):
    socket.send(
        json.dumps(
            {"type": "prompt", "request_id": str(uuid.uuid4()), "prompt": text} | fields
        )
    )


def events(socket, last=ENDINGS):
    found = []
    while not found or found[-1]["type"] not in last:
        found.append(json.loads(socket.recv(2 * PATIENCE)))
    return found


def said(turn):
    return "".join(
        event["text"] for event in turn if event["type"] == "text_delta"
    ).strip()


def ask(node, agent, text):
    return node.sh(f"aether agent chat {agent} -m {shlex.quote(text)}")


def pids(node, sandbox="", program=""):
    found = set()
    for group in node.groups():
        with contextlib.suppress(OSError), open(group + "/cgroup.procs") as file:
            for pid in file.read().split() if sandbox in group else []:
                with contextlib.suppress(OSError), open(f"/proc/{pid}/comm") as name:
                    found |= {int(pid)} if name.read().startswith(program) else set()
    return sorted(found)


def kill(all, signal=9):
    for pid in all:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal)


def nothing_is_left(node):
    same(pids(node), [])
    for folder in ["agents/agents", "agents/cells", "machines/machines", "node/cells"]:
        same(
            [
                name
                for name in os.listdir(f"{node.root}/{folder}")
                if "template" not in name
            ],
            [],
        )
