"""What a sandbox in a machine has acknowledged is on its disk, and a crash leaves no zeros in files."""

import glob
import os
import signal

from agent_e2b import variables
from chats import FAST, pids
from e2b import Sandbox
from e2b_suite import resolve_sandboxes
from node import main, same, scenario, scenarios, until

scenarios.clear()


def crash(node, box):
    """Kills the emulator, and returns when the sandbox has booted again."""
    sandbox = node.get(f"agent {box.sandbox_id}")["status"]["sandbox"]
    (emulator,) = pids(node, sandbox, "qemu")
    os.kill(emulator, signal.SIGKILL)
    until(lambda: pids(node, sandbox, "qemu") not in ([], [emulator]))
    until(lambda: node.succeeds(f"aether agent exec {box.sandbox_id} -- true"))


@scenario
def files_outlast_the_loss_of_memory(node):
    resolve_sandboxes()
    node.start(rate=FAST, agents={"spares": 0, "e2b": {"isolation": "machine", "memory": "256Mi"}})
    os.environ.update(variables(node))
    box = Sandbox.create(timeout=3000, request_timeout=600)
    inside = f"aether agent exec {box.sandbox_id} -- sh -ec"

    box.commands.run("echo old >replaced; echo one >appended")
    box.files.write("new", "acknowledged")
    box.files.write("replaced", "acknowledged")
    # Nothing syncs this append, but syncing another file commits the journal, and with it the new size.
    node.sh(f"{inside} 'cd /home/user; echo two >>appended; echo x >other; sync other'")
    crash(node, box)
    same([box.files.read(name) for name in ["new", "replaced"]], ["acknowledged"] * 2)
    same(box.files.read("appended"), "one\ntwo\n")

    box.files.rename("new", "moved")
    box.commands.run("echo made >by-command")
    crash(node, box)
    same([box.files.read(name) for name in ["moved", "by-command"]], ["acknowledged", "made\n"])

    # A saved state that the emulator cannot load, as after an upgrade.
    node.sh(f"{inside} 'echo precious >/home/user/work'")
    box.pause()
    sandbox = node.get(f"agent {box.sandbox_id}")["status"]["sandbox"]
    (state,) = glob.glob(f"{node.root}/machines/machines/{sandbox}/files/**/state", recursive=True)
    with open(state, "r+b") as file:
        file.write(b"QEVM\0\0\0\x63")
    node.sh(f"aether agent stop {box.sandbox_id}; aether agent start {box.sandbox_id}")
    same(node.sh(f"{inside} 'cat /home/user/work'"), "precious")


main()
