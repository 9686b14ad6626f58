"""Whoever needs a part that `make run` is still building sees its progress, and goes on when it is there."""

import fcntl
import json
import os
import subprocess

from node import PROGRAMS, Collected, main, same, scenario, until


def in_working_copy(node):
    """Lets the scenario's programs run from a .build of their own."""
    build = os.path.realpath(PROGRAMS)
    node.sh(f"""mkdir -p build/{{host/debug,pending}}; ln -s {build}/../../{{wasmtime,console}} build/
        cd build/host/debug; ln {build}/aether{{d,-agent}} . || cp {build}/aether{{d,-agent}} .; ln -s {build}/guest""")
    node.environment["PATH"] = f"{node.folder}/build/host/debug:{node.environment['PATH']}"


def say(file, step):
    print(step, file=file, flush=True)


@scenario
def machines_agents_and_the_studio_wait_for_their_parts(node):
    in_working_copy(node)
    with open(node.folder + "/build/pending/guest", "w") as guest, open(node.folder + "/build/pending/engine", "w") as engine:
        for file in [guest, engine]:
            fcntl.flock(file, fcntl.LOCK_EX)
            say(file, "first step")
        node.start(agents={"spares": 0})
        download = f"curl -sk --compressed https://127.0.0.1:{node.port}/console/toolchain.wasm"
        same(json.loads(node.sh(download))["error"]["message"], "building the studio's engine: first step")

        machine = node.spawn("aether machine run --rm -- uname -r 2>&1", stdout=subprocess.PIPE)
        lines = Collected(machine.stdout)
        lines.until(lambda line: "building the guest image: first step" in line)
        say(guest, "second step")
        lines.until(lambda line: "building the guest image: second step" in line)
        # It does not settle for the weaker isolation of a cell.
        node.apply("Agent", "scout", wait=None, memory="256Mi")
        state = f"curl -s --unix-socket {node.root}/run/aetherd.sock http://localhost/v1/agents/scout/state"
        until(lambda: "second step" in node.sh(state))
    same(node.sh(download + " -o engine.wasm; head -c 4 engine.wasm | tail -c 3"), "asm")
    lines.until(lambda line: "cloud" in line)
    same(machine.wait(), 0)
    same(until(lambda: node.get("agent scout")["status"].get("isolation")), "machine")


main()
