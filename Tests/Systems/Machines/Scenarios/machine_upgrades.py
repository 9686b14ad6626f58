"""Larger disks, and other versions of the hypervisor."""

import glob
import os
import shlex

from chats import FAST, kill, pids
from guests import inside, status
from node import PROJECT, main, same, scenario, until, write

NEWER = PROJECT + "/.build/qemu-10/usr"
SIZE = "df -Pm / | awk 'NR == 2 {print $2}'"


def in_agent(node, name, script):
    return node.sh(f"aether agent exec {name} -- sh -ec {shlex.quote(script)}")


def sandbox_of(node, agent):
    return node.get(f"agent {agent}")["status"]["sandbox"]


@scenario
def disks_grow(node):
    node.start(rate=FAST, agents={"spares": 0})
    node.apply("Machine", "dev", memory="256Mi", disk="256Mi")
    digest = inside(node, "dev", "head -c 20000000 /dev/urandom >/data; md5sum /data")
    # FUSE's module is loaded on first use.
    same(inside(node, "dev", "exec 3<>/dev/fuse 4<>/dev/net/tun; mount -it fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 x /mnt; echo ok"), "ok")

    # The boot that grows the file system is cut off.
    (before,) = pids(node, program="qemu")
    node.apply("Machine", "dev", wait=None, memory="256Mi", disk="2Gi")
    (top,) = until(lambda: glob.glob(node.root + "/machines/machines/*/files/disk.1"))
    until(lambda: os.path.exists(top) and os.path.getsize(top) > 300_000)
    kill(set(pids(node, program="qemu")) - {before})
    until(lambda: node.succeeds("aether machine exec dev -- true"))
    assert int(inside(node, "dev", SIZE)) > 1800
    node.apply("Machine", "dev", wait=None, memory="256Mi", disk="4Gi")
    until(lambda: int(node.result(f"aether machine exec dev -- sh -c {shlex.quote(SIZE)}").stdout or 0) > 3600)
    same(inside(node, "dev", "fallocate -l 3000000000 /more && rm /more; md5sum /data"), digest)
    node.sh("aether machine snapshot dev grown")
    same(node.sh("aether machine run --rm --from grown -- md5sum /data"), digest)
    node.refuses("aether apply -f -", "cannot shrink", '{"kind": "Machine", "metadata": {"name": "dev"}, "spec": {"disk": "1Gi"}}')
    node.sh("aether delete machine dev --purge")

    for name in ["machine", "cell"]:
        fill = f"aether agent chat {name} -m 'run fallocate -l 300000000 big && echo fits; rm big; cat note'"
        node.apply("Agent", name, isolation=name, memory="256Mi", disk="256Mi")
        in_agent(node, name, "echo kept >note")
        assert "fits" not in node.sh(fill)
        node.sh(f"aether agent checkpoint {name} small; aether agent hibernate {name}")
        node.apply("Agent", name, isolation=name, memory="256Mi", disk="1Gi")
        same(node.sh(fill), "fits\nkept")
        node.sh(f"aether agent rollback {name} small")
        same(node.sh(fill), "fits\nkept")
        node.sh(f"aether agent delete {name}")


@scenario
def sleepers_wake_with_a_newer_qemu(node):
    node.start(rate=FAST, agents={"spares": 0})
    script = "echo kept >/file; touch /dev/shm/in-memory"
    for name in ["whole", "spoilt"]:
        node.apply("Machine", name, memory="256Mi", disk="256Mi")
        inside(node, name, script)
        node.sh(f"aether machine hibernate {name}")
        node.sh(f"aether agent create {name}-agent --isolation machine -m 256Mi")
        in_agent(node, name + "-agent", script)
        node.sh(f"aether agent chat {name}-agent -m 'say before'; aether agent hibernate {name}-agent")
    # As a version that cannot read this format would find it.
    for folder in [node.get("machine spoilt")["metadata"]["uid"], sandbox_of(node, "spoilt-agent")]:
        with open(f"{node.root}/machines/machines/{folder}/files/saved/state", "r+b") as file:
            file.write(b"QEVM\0\0\0\x63")
    node.kill()
    mounts = f"mount --bind {NEWER}/bin/qemu-system-x86_64 /usr/bin/qemu-system-x86_64 && mount --bind {NEWER}/share/qemu /usr/share/qemu"
    node.start(prefix=f"unshare --mount sh -c '{mounts} && exec \"$@\"' -")

    look = "cat /file; ls /dev/shm | grep -c in-memory || true"
    same(node.result("aether machine wake whole; aether agent wake whole-agent").stderr, "")
    same([inside(node, "whole", look), in_agent(node, "whole-agent", look)], ["kept\n1"] * 2)
    for command in ["machine wake spoilt", "agent wake spoilt-agent"]:
        result = node.result("aether " + command)
        assert result.returncode == 0 and "booted from its disk" in result.stderr and "qemu 10." in result.stderr, result
    same([inside(node, "spoilt", look), in_agent(node, "spoilt-agent", look)], ["kept\n0"] * 2)
    assert "saved by qemu 7.2" in status(node, "spoilt")["lastLoss"]["message"]
    same(node.sh("aether agent chat spoilt-agent -m 'say after'"), "after")


@scenario
def versions_that_do_not_work_are_refused(node):
    os.mkdir(node.folder + "/bin")
    os.chmod(write(node.folder + "/bin/qemu-system-x86_64", "#!/bin/sh\necho 'QEMU emulator version 6.2.0 (Debian 1:6.2+dfsg)'\n"), 0o755)
    node.environment["PATH"] = f"{node.folder}/bin:{node.environment['PATH']}"
    node.start()
    node.refuses("aether machine run --rm -- true", "has version 6.2.0, which cannot run machines; accepted: 7.2 or later")
    assert "runs in a cell, since qemu-system-x86_64 has version 6.2.0" in node.sh("aether agent create a")


main()
