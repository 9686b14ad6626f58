"""One row for each kind: how a resource of it uses secrets, configs, volumes and networks.

The scenarios of relations cross these rows with every guard, and fail for a kind without a row.
"""

import json
import subprocess
from collections.abc import Callable
from dataclasses import dataclass

from holders import document
from node import same

SHARED_KINDS = ["Config", "Network", "Secret", "Volume"]
STOP = {"gracePeriod": "100ms"}


@dataclass
class Row:
    # Returns the documents that declare a user. It gets the user's name, and the name of what it uses by kind.
    declare: Callable
    uses: list
    # Whether the user runs the script that `declare` gets as a third argument, and can mount volumes.
    runs: bool = False
    # The kind of the resource that this one must be declared in.
    inside: str = ""
    allows_slashes: bool = True

    def name(self, wanted):
        return wanted if self.allows_slashes else wanted.replace("/", "-")


def mounts(used):
    targets = {"Config": "/tmp/config", "Secret": "/tmp/secret", "Volume": "/srv"}
    return [{kind.lower(): used[kind], "target": target} for kind, target in targets.items() if kind in used]


def network(used):
    return {"network": {"name": used["Network"]}} if "Network" in used else {}


def variables(used):
    return {kind.upper(): {kind.lower(): used[kind], "key": "value"} for kind in ["Config", "Secret"] if kind in used}


def secret(used):
    return {"secret": used["Secret"], "key": "value"}


def shell(script):
    return {"command": ["sh", "-c", script or "sleep 999"], "stop": STOP}


def cell(name, used, script=None):
    own = document("Cell", name, image="box", mounts=mounts(used), stopped=script is None, **network(used))
    return [own, document("Process", name + "/main", **shell(script))]


def pod(name, used, script=None):
    container = {"name": "main", "image": "box", "mounts": mounts(used)} | shell(script)
    spec = {"containers": [container], "rollout": {"minReady": 0}, "stopped": script is None}
    return [document("Pod", name, **spec, **network(used))]


def deployment(name, used, script=None):
    template = {"root": {"image": "box"}, "mounts": mounts(used)} | network(used)
    spec = {"cell": template, "process": shell(script), "rollout": {"minReady": 0}, "stopped": script is None}
    return [document("Deployment", name, **spec)]


def machine(name, used, script=None):
    spec = {"process": {"command": ["sh", "-c", script]}} if script else {"state": "stopped"}
    return [document("Machine", name, memory="128Mi", mounts=mounts(used), **spec, **network(used))]


def agent(name, used, script=None):
    state = "running" if script else "stopped"
    return [document("Agent", name, isolation="cell", state=state, mounts=mounts(used), **network(used))]


def process(name, used):
    return [document("Process", name, environment=variables(used), stopped=True, command=["true"])]


def job(name, used):
    return [document("Job", name, environment=variables(used), schedule="30 2 29 2 *", command=["true"])]


def route(name, used):
    paths = [{"cell": "nothing", "port": 80}]
    return [
        document(
            "Route",
            name,
            host=name.replace("/", "-") + ".test",
            paths=paths,
            auth={"basic": {"secret": used["Secret"]}},
        )
    ]


def alert(name, used):
    return [document("Alert", name, webhook={"url": secret(used)})]


def backup(name, used):
    return [document("Backup", name, repository="/tmp/never-written", secret=used["Secret"], schedule="30 2 29 2 *")]


def wire(name, used):
    ends = {"from": {"webhook": {"secret": used["Secret"]}}, "to": {"automaton": "lamp/switch"}}
    return [document("Wire", name, **ends)]


def swarm(name, used):
    template = {"isolation": "cell", "mounts": mounts(used)} | network(used)
    pool = {"name": "pool", "roles": ["executor"], "scale": {"min": 0, "max": 1}, "template": template}
    voter = {"name": "ada", "key": "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c"}
    members = [{"name": f"m{number}"} for number in range(4)]
    return [document("Swarm", name, members=members, voters=[voter], agents=[pool], stopped=True)]


ROWS = {
    "Agent": Row(agent, SHARED_KINDS, runs=True, allows_slashes=False),
    "Alert": Row(alert, ["Secret"]),
    "Backup": Row(backup, ["Secret"]),
    "Cell": Row(cell, SHARED_KINDS, runs=True),
    "Deployment": Row(deployment, SHARED_KINDS, runs=True),
    "Job": Row(job, ["Config", "Secret"], inside="Cell"),
    "Machine": Row(machine, SHARED_KINDS, runs=True),
    "Pod": Row(pod, SHARED_KINDS, runs=True),
    "Process": Row(process, ["Config", "Secret"], inside="Cell"),
    "Route": Row(route, ["Secret"]),
    "Swarm": Row(swarm, SHARED_KINDS, allows_slashes=False),
    "Wire": Row(wire, ["Secret"]),
}
# Resources of these kinds cannot use any of SHARED_KINDS.
WITHOUT_USES = [
    "App",
    "Automaton",
    "Device",
    "Firmware",
    "MachineSnapshot",
    "Node",
    "Project",
    "Rollout",
    *SHARED_KINDS,
]


def referred_kinds(schema):
    if isinstance(schema, list):
        return {kind for item in schema for kind in referred_kinds(item)}
    if not isinstance(schema, dict):
        return set()
    own = {schema["x-refers-to"]} if "x-refers-to" in schema else set()
    return own | referred_kinds(list(schema.values()))


def call(node, path, body=None):
    """Sends a request past the checks of the command line."""
    socket = node.environment["AETHER_SERVER"].removeprefix("unix://")
    options = ["--json", json.dumps(body)] if body else []
    command = ["curl", "-s", "--unix-socket", socket, *options, "http://localhost" + path]
    return json.loads(subprocess.check_output(command))


def check_rows(node):
    """Checks that the daemon has no kind without a row, and that each row names all that its kind can use."""
    kinds = {item["kind"]: item for item in call(node, "/v1/kinds")["items"]}
    same(sorted(kinds), sorted([*ROWS, *WITHOUT_USES]))
    for name, kind in kinds.items():
        # The schema of a swarm leaves the templates of its agents open.
        schema = kinds["Agent"]["schema"] if name == "Swarm" else kind["schema"]
        expected = ROWS[name].uses if name in ROWS else []
        same((name, sorted(referred_kinds(schema) & set(SHARED_KINDS))), (name, expected))
    for row in ROWS.values():
        if not row.allows_slashes:
            used = dict.fromkeys(row.uses, "used")
            same(call(node, "/v1/apply?dryRun=true", row.declare("a/b", used))["error"]["field"], "metadata.name")
