"""Runs the cases in differential/ on Aether, and on Docker Compose over Podman with runc, and compares what they print.

Each file is one project, and each case in it a service of that name, from the image `box`:

  inside      the script that it runs; afterwards it keeps running
  service     its other fields; with a `command`, it needs no script
  others      more services, by name
  declare     networks, volumes, secrets and configs
  before      a script for the host, in the project's folder
  after       a script for the host, once all have run. $S is the service, lab/$S.log has what it has printed, and
              $ENGINE is aether or podman
  docker      what Docker gives, where Podman gives something else; `source` says how that is known
  difference  the row of "Differences from Docker" in the manual; `aether` is what Aether gives instead
"""

import os
import re
import shutil

import yaml
from engines import IMAGES, TOOLS, aether, podman, write_images
from node import PROJECT, Skipped, main, read, same, scenario, until, write

CASES = {
    name.removesuffix(".yaml"): yaml.safe_load(read(f"{os.path.dirname(__file__)}/differential/{name}"))
    for name in sorted(os.listdir(os.path.dirname(__file__) + "/differential"))
}
KEYS = {"inside", "service", "others", "declare", "before", "after", "docker", "source", "difference", "aether"}
# For the scripts on both sides.
FUNCTIONS = """
can() { "$@" >/dev/null 2>&1 && echo yes || echo no; }
await() { for _ in $(seq 180); do "$@" 2>/dev/null && return; sleep 0.5; done; echo "never: $*"; }
status() { grep -E "^($1):" /proc/self/status | tr '\t' ' '; }
options() { awk -v at=$1 '$2 == at {all = $4} END {print all}' /proc/mounts | tr , '\n' | grep -xE 'r[ow]|no(exec|suid|dev)' | xargs; }
"""
HOST_FUNCTIONS = """
state() { compose ps -a --format json $1 | jq -r '[.] | flatten[] | "\\(.State) \\(.ExitCode)"'; }
lines() { [ $(wc -l <lab/$S.log) -ge $1 ]; }
"""


def differences():
    """The rows of the manual's table: what the warning of each contains, by its name."""
    section = read(PROJECT + "/docs/reference/compose.md").split("## Differences from Docker")[1].split("\n## ")[0]
    rows = [line.strip("| ").split(" | ") for line in section.splitlines() if line.startswith("| ")][1:]
    return {row[0].replace("`", ""): row[-1].strip('"') for row in rows}


def services(name, case):
    return {name: case.get("service", {})} | case.get("others", {})


def write_project(engine, project, cases):
    folder = f"{engine.folder}/{project}"
    shutil.rmtree(folder, ignore_errors=True)
    os.makedirs(folder + "/lab")
    os.chmod(folder + "/lab", 0o777)
    document = {"services": {}}
    for name, case in cases.items():
        for service, fields in services(name, case).items():
            # Through its Docker API, Podman 4.3 gives a container no time to stop unless asked.
            usual = {
                "image": "box",
                "pull_policy": "never",
                "stop_grace_period": "60s",
            } | engine.fields
            if (
                "command" not in fields
                and "entrypoint" not in fields
                and "image" not in fields
            ):
                usual["command"] = ["sh", "-c", "while :; do sleep 1000; done"]
            if service == name and "inside" in case:
                usual |= {"entrypoint": ["sh", f"/lab/{name}.sh"], "command": []}
            document["services"][service] = usual | fields | {"volumes": ["./lab:/lab", *fields.get("volumes", [])]}
        for section, declared in case.get("declare", {}).items():
            document.setdefault(section, {}).update(declared)
        for suffix in ("log", "done"):
            os.chmod(write(f"{folder}/lab/{name}.{suffix}", ""), 0o666)
        write(
            f"{folder}/lab/{name}.sh",
            f"{FUNCTIONS}\nS={name}\n{{\n{case.get('inside', ':')}\n}} >>/lab/$S.log 2>&1\n"
            "echo >/lab/$S.done\nwhile :; do sleep 1000 & wait; done\n",
        )
        if "before" in case:
            engine.node.sh(f"{engine.mounts} bash -e", f"cd {folder}\n{case['before']}")
    write(folder + "/compose.yaml", yaml.safe_dump(document))
    checked = [
        f"{project}-{name}-1"
        for name, fields in document["services"].items()
        if "healthcheck" in fields or "Healthcheck" in IMAGES[fields["image"]]
    ]
    write(engine.node.folder + "/checked", " ".join(checked))
    return folder


def mentions(line, name, case):
    return any(re.search(rf"services?[. ]{service}(?![\w-])", line) for service in services(name, case))


def observe(engine, project, cases):
    """Returns what each case has printed, and the messages of `up`."""
    node = engine.node
    seen = {}
    while True:
        cases = {name: case for name, case in cases.items() if name not in seen}
        folder = write_project(engine, project, cases)
        compose = f"cd {folder}; {engine.host} {engine.compose}"
        up = node.result(f"{compose} up -d")
        if up.returncode == 0:
            break
        # A case that does not start must not hide the results of the others.
        errors = [
            line for line in up.stderr.splitlines() if not re.match(r"warning: |note: |service \S+ started", line)
        ]
        refused = {name: line for line in errors for name, case in cases.items() if mentions(line, name, case)}
        assert refused, up.stderr[-3000:]
        seen |= refused
        node.sh(f"{compose} down -v -t 0")

    def running():
        return [
            name
            for name, case in cases.items()
            if "inside" in case and not os.path.getsize(f"{folder}/lab/{name}.done")
        ]

    try:
        until(lambda: not running())
    except TimeoutError:
        seen |= {name: "it has not finished: " + read(f"{folder}/lab/{name}.log") for name in running()}
    if project == "reboot":
        engine.reboot()
    for name, case in cases.items():
        output = ""
        if "after" in case:
            script = f"""{FUNCTIONS}{HOST_FUNCTIONS}S={name} ENGINE={engine.name}
                compose() {{ {engine.compose} --progress quiet "$@"; }}
                neighbour() {{ {engine.neighbour} "$@"; }}\n{case["after"]}"""
            write(folder + "/after.sh", script)
            output = node.result(f"cd {folder}; {engine.host} bash after.sh 2>>{node.folder}/log").stdout
        lines = (read(f"{folder}/lab/{name}.log") + "\n" + output).replace(folder, ".").splitlines()
        seen.setdefault(name, "; ".join(line.strip() for line in lines if line.strip()))
    return seen, up.stderr.splitlines()


def fault(name, case, ours, theirs, messages):
    """What is wrong with one case, if anything."""
    if not theirs or re.search("never: |has not finished|Error response", theirs):
        return f"shows nothing on Podman: {theirs!r}"
    if case.get("docker") == theirs:
        return "Podman gives what Docker does; remove docker and source"
    docker = case.get("docker", theirs)
    own = [line for line in messages if mentions(line, name, case)]
    if "difference" not in case:
        if ours != docker:
            return f"differs, and the manual does not say so\n    Docker: {docker}\n    Aether: {ours}"
        false = [line for line in own if any(warning in line for warning in differences().values())]
        return false and f"does not differ, but is warned of: {false[0]}"
    if ours == docker:
        return f"no longer differs; remove {case['difference']!r} from it and from the manual"
    if ours != case["aether"]:
        return f"differs in another way\n    Docker: {docker}\n    listed: {case['aether']}\n    Aether: {ours}"
    # No field asks for what holds for every container, so it is noted once for the project.
    warning = differences()[case["difference"]]
    if not any(warning in line for line in own + [line for line in messages if line.startswith("note: ")]):
        return f"differs without the warning {warning!r}"
    return None


def compare(node, project):
    if not os.path.exists(TOOLS + "/bin/docker-compose"):
        raise Skipped("Docker Compose is missing; scripts/dependencies/setup-compose installs it")
    write_images(node)
    cases = CASES[project]
    with podman(node) as engine:
        theirs, _ = observe(engine, project, cases)
    with aether(node) as engine:
        ours, messages = observe(engine, project, cases)
    faults = {name: fault(name, case, ours[name], theirs[name], messages) for name, case in cases.items()}
    assert not any(faults.values()), "".join(f"\n  {name}: {text}" for name, text in faults.items() if text)


@scenario
def the_manual_lists_the_differences(_):
    cases = [case for project in CASES.values() for case in project.values()]
    assert len(cases) >= 60
    for case in cases:
        assert case.keys() <= KEYS and ("docker" in case) == ("source" in case), case
        assert ("difference" in case) == ("aether" in case), case
    same(sorted(differences()), sorted({case["difference"] for case in cases if "difference" in case}))


@scenario
def processes(node):
    compare(node, "processes")


@scenario
def privileges(node):
    compare(node, "privileges")


@scenario
def mounts(node):
    compare(node, "mounts")


@scenario
def networks(node):
    compare(node, "networks")


@scenario
def lifecycle(node):
    compare(node, "lifecycle")


@scenario
def reboot(node):
    compare(node, "reboot")


main()
