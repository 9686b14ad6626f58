"""The commands for firmware files, and the tools of MCUboot and mcumgr with an emulated board."""

import json
import os
import random
import sys

from boards import BUILT, Boards, release
from fleet import Fleet
from node import PATIENCE, main, same, scenario, until, write

TOOLS = os.path.dirname(sys.executable)


@scenario
def files_are_signed_inspected_and_verified(node):
    write(node.folder + "/code.bin", "".join(f"line {number}\n" for number in range(500)))
    node.sh(f"aether firmware keygen ours.pem; {TOOLS}/imgtool keygen -t ed25519 -k theirs.pem; chmod 600 theirs.pem")
    node.sh("aether firmware sign code.bin -k ours.pem -r 1.2.3+4 -s 5 -o old.bin")
    assert "1.2.3+4" in node.sh(f"{TOOLS}/imgtool verify -k ours.pem.pub old.bin")
    node.sh("aether firmware sign old.bin -k theirs.pem -r 1.3 -o new.akfw; aether firmware delta old.bin new.akfw -o d")
    new, delta = (json.loads(node.sh(f"aether firmware inspect {name} -o json")) for name in ["new.akfw", "d"])
    same((new["format"], new["version"], new["securityCounter"]), ("bundle", "1.3.0", 5))
    same((delta["sha256"], delta["base"]["version"]), (new["sha256"], "1.2.3+4"))
    assert new["sha256"] in node.sh("aether firmware inspect d") and delta["size"] < 500
    assert "signed with theirs.pem" in node.sh("aether firmware verify d --base old.bin -k ours.pem.pub -k theirs.pem")
    node.sh("head -c 3000 old.bin >short")
    for command, message in [
        ("keygen ours.pem", "already exists"),
        ("verify new.akfw -k ours.pem.pub", "is not signed with ours.pem.pub"),
        ("verify d -k theirs.pem", "--base FILE is required"),
        ("verify d --base new.akfw -k theirs.pem", "made from another image"),
        ("inspect short", "truncated"),
        ("inspect code.bin", "accepted: an MCUboot image"),
        ("inspect missing", "missing"),
        ("sign code.bin -k ours.pem -r 1.300", "accepted: MAJOR.MINOR.REVISION+BUILD"),
        ("sign /bin/true -k ours.pem -r 1", "objcopy"),
    ]:
        node.refuses("aether firmware " + command, message)


@scenario
def smpmgr_updates_a_board(node):
    fleet = Fleet(node)
    # smpmgr knows only port 1337, so the board gets a loopback address of its own.
    address = "127." + ".".join(str(random.randint(2, 250)) for _ in range(3))
    boards = Boards(node, 1, f"--smp {address}")

    def reaches(version, state):
        until(lambda: {"version": version, "state": state}.items() <= fleet.status("board-1")["firmware"].items())

    def upgrade(link, file, version):
        node.sh(f"{TOOLS}/smpmgr --timeout {PATIENCE} {link} upgrade {file} --slot 1")
        reaches(version, "onTrial")
        node.sh(f"{TOOLS}/smpmgr --timeout {PATIENCE} {link} image state-write --confirm")
        reaches(version, "confirmed")

    signing = "sign -k firmware/development.pem -v 1.1.0 -H 0x400 --pad-header --align 8 -S 0x100000"
    node.sh(f"{TOOLS}/imgtool {signing} {BUILT}/application.bin theirs.bin")
    upgrade(f"--ip {address}", "theirs.bin", "1.1.0")
    # A delta, since the serial line is slow.
    node.sh(f"aether firmware delta theirs.bin {release(node, '1.2.0')} -o delta")
    upgrade(f"--port {boards.terminal('board-1')}", "delta --format any", "1.2.0")
    boards.stop()


main()
