"""Machines on a host whose disk fills up, or whose clock is set."""

import subprocess
import time

from chats import pids
from guests import inside, status
from node import PATIENCE, main, read, same, scenario, until
from wall_clock import HOUR, WallClock

NOTICE = "the node's disk is full"


@scenario
def a_machine_waits_for_disk_space_and_loses_nothing(node):
    def fill_and_write(name):
        """Returns a command in the machine that writes more than the node has room for."""
        node.sh("fallocate -l $(($(df -B1 --output=avail state/machines | tail -1) - 3000000)) state/machines/filler")
        command = f"aether machine exec dev -- sh -ec 'seq 1000000 >/{name}; sync' >{name}.log 2>&1"
        writer = node.spawn(command, stdin=subprocess.DEVNULL)
        until(lambda: NOTICE in status(node, "dev").get("message", ""))
        return writer

    node.sh("truncate -s 1500M disk; mkfs.ext4 -q -m 0 disk; mkdir -p state/machines")
    node.sh("mount -o loop disk state/machines")
    try:
        node.start()
        node.apply("Machine", "dev", memory="256Mi")
        digest = node.sh("seq 1000000 | md5sum")

        writer = fill_and_write("first")
        same(status(node, "dev")["phase"], "Degraded")
        node.refuses("aether machine exec dev -- true", NOTICE)
        node.refuses("aether machine pause dev", NOTICE)
        node.sh("rm state/machines/filler")
        node.sh("aether machine resume dev")
        same((writer.wait(PATIENCE), read(node.folder + "/first.log")), (0, ""))
        until(lambda: status(node, "dev")["phase"] == "Running")

        # The next daemon finds it waiting.
        fill_and_write("second")
        node.kill()
        node.sh("rm state/machines/filler")
        node.start()
        until(lambda: node.succeeds("aether machine exec dev -- true"))

        script = "echo new >/third; sync; echo 3 >/proc/sys/vm/drop_caches; md5sum </first; cat /third"
        same(inside(node, "dev", script), digest + "\nnew")
        same(inside(node, "dev", "dmesg | grep 'I/O error' || :"), "")
        same(status(node, "dev")["restarts"], 0)

        # The host can shut down without space.
        node.kill()
        node.sh("fallocate -l 1500M state/machines/filler || :; head -c 64M /dev/zero >state/machines/rest || :")
        node.sh(f"aetherd end-work --root {node.root}")
        same(pids(node), [])
    finally:
        node.kill()
        node.result(f"aetherd end-work --root {node.root} || :; umount -l state/machines")


@scenario
def a_guest_follows_the_clock_of_its_node(node):
    clock = WallClock(node)
    node.start(clock.prefix)
    node.apply("Machine", "dev", memory="256Mi")
    for hours in [2, 0]:
        clock.shift(hours * HOUR)
        until(lambda hours=hours: round((int(inside(node, "dev", "date +%s")) - time.time()) / HOUR) == hours)


main()
