"""Aurae's VmService, and the rest of its API inside a machine."""

import json
import struct
from types import SimpleNamespace

import aurae_suite as suite
from aurae_suite import Client, client, fails
from guests import inside, nothing_is_left
from node import PATIENCE, PROGRAMS, PROJECT, Node, main, same, scenario, until, write

KERNEL = PROJECT + "/.build/guest-kernel"
SMALL = {"id": "vm", "mem_size_mb": 128, "vcpu_count": 1, "root_drive": {}}
INITRD = """#!/bin/sh
mount -t devtmpfs dev /dev; mount -t proc proc /proc
for module in /modules/always/*virtio* /modules/pci/* /modules/0x000[13]/*; do insmod $module; done
until true </dev/hvc0; do sleep 0.1; done
exec >/dev/hvc0 2>&1
mount -t ext4 -o sync $(sed 's/.*root=//; s/ .*//' /proc/cmdline) /mnt
echo read-only $(blockdev --getro /dev/vdb) >/mnt/index.html
ip link set eth0 up; ip address add fe80::2/64 dev eth0; httpd -p 8080 -h /mnt
echo serving
# The kernel has no driver for the power button, only its interrupt.
while grep -q ' 0 .*ACPI:Ged' /proc/interrupts; do sleep 0.2; done
echo pressed; poweroff -f
"""


class Guest:
    """The daemon in a machine, in the place of a node."""

    folder, root, daemon = "/var", "/var/lib/aether", SimpleNamespace(pid=1)
    apply, get = Node.apply, Node.get

    def __init__(self, node, name, aurae):
        self.node, self.name, self.aurae = node, name, aurae

    def sh(self, command, text=""):
        if command.startswith("aether "):
            return self.node.sh(f"aether machine api {self.name} -- {command}", text)
        status, _, output = self.aurae.says(None, f"output=$({command}); echo $? $output").partition(" ")
        assert status == "0", (command, output)
        return output

    def groups(self):
        """Without those of the command that looks."""
        groups = self.sh("find /sys/fs/cgroup/aether-main -mindepth 1 -type d").split()
        own = self.get("cell aurae-node")["metadata"]["uid"]
        return [group for group in groups if own not in group]


def states(aurae):
    return [(vm.status, vm.auraed_address) for vm in aurae.vm("List").machines]


@scenario
def fields_ids_and_rights(node):
    node.start(policy={"access": [{"users": ["ci"], "names": ["vm"]}]})
    aurae, ci = client(node), client(node, "ci", role="")
    foreign = {"kernel_img_path": node.folder + "/missing", "root_drive": {"image_path": node.folder + "/log"}}
    for fields, message in [
        ({"id": ""}, "id; Required"),
        ({"mem_size_mb": 0}, "mem_size_mb; Minimum"),
        ({"mem_size_mb": 2**32 - 1}, "the memory of the node"),
        ({"vcpu_count": 257}, "vcpu_count; Maximum"),
        ({"kernel_img_path": "vmlinux"}, "kernel_img_path; Invalid"),
        ({"root_drive": None}, "root_drive; Required"),
        (foreign | {"root_drive": {}}, "root_drive.image_path; Required"),
        ({"drive_mounts": [foreign["root_drive"] | {"fs_type": "other"}]}, "ext4"),
    ]:
        with fails("FAILED_PRECONDITION", message):
            aurae.vm("Allocate", machine=SMALL | fields)
    for method in ["Allocate", "Start", "Stop", "Free"]:
        with fails("FAILED_PRECONDITION", "Required"):
            aurae.vm(method)
    for fields in [{"id": "other"}, foreign]:
        with fails("PERMISSION_DENIED"):
            ci.vm("Allocate", machine=SMALL | fields)
    ci.vm("Allocate", machine=SMALL)
    for method in ["Start", "Stop", "Free"]:
        with fails("NOT_FOUND"):
            aurae.vm(method, vm_id="vm")
        with fails("PERMISSION_DENIED"):
            ci.vm(method, vm_id="other")
    ci.vm("Free", vm_id="vm")

    name = "ae-sleeper_vm/ü"
    same(aurae.vm("Allocate", machine=SMALL | foreign | {"id": name, "mem_size_mb": 4097}).vm_id, name)
    same([(vm.id, vm.status, vm.mem_size_mb) for vm in aurae.vm("List").machines], [(name, "Created", 4097)])
    with fails("ALREADY_EXISTS"):
        aurae.vm("Allocate", machine=SMALL | {"id": name})
    with fails("INTERNAL", "missing"):
        aurae.vm("Start", vm_id=name)
    with fails("FAILED_PRECONDITION", "already stopped"):
        aurae.vm("Stop", vm_id=name)
    aurae.vm("Free", vm_id=name)
    nothing_is_left(node)


@scenario
def a_guest_like_auraes(node):
    node.start()
    aurae, folder = client(node), node.folder
    write(folder + "/init", INITRD)
    # One partition of 16 MiB, from sector 2048.
    with open(folder + "/disk", "wb") as disk:
        disk.write(struct.pack("<446x4xB3xII48xH", 0x83, 2048, 32768, 0xAA55))
    node.sh(f"""truncate -s 17M disk data; mkfs.ext4 -qF -E offset=1048576 disk 16M
        cp -r {KERNEL}/initrd files; cd files; mkdir bin dev proc mnt; install ../init .; cp /bin/busybox bin
        chroot . /bin/busybox --install -s /bin; find . | busybox cpio -o -H newc >../initrd""")
    machine = SMALL | {
        "kernel_img_path": KERNEL + "/vmlinux",
        "initrd_path": folder + "/initrd",
        "kernel_args": ["console=hvc0", "root=/dev/vda1", "rw", "quiet", "cryptomgr.notests"],
        "root_drive": {"image_path": folder + "/disk"},
        "drive_mounts": [{"image_path": folder + "/data", "vm_path": "/ignored", "read_only": True}],
    }
    aurae.vm("Allocate", machine=machine)
    # It cannot hear the power button yet.
    address = aurae.vm("Start", vm_id="vm").auraed_address
    aurae.vm("Stop", vm_id="vm")
    same(states(aurae), [("Shutdown", "")])
    resource = node.get("machine vm")
    same(resource["spec"].pop("stop"), {"gracePeriod": "2s"})
    del resource["metadata"]["revision"]
    node.sh("aether apply -f -", json.dumps(resource))

    same(aurae.vm("Start", vm_id="vm").auraed_address, address)
    until(lambda: "serving" in node.sh("aether machine logs vm"))
    same(node.sh(f"curl -s --retry 30 --retry-delay 1 --retry-all-errors {address}"), "read-only 1")
    aurae.vm("Stop", vm_id="vm")
    assert "pressed" in node.sh("aether machine logs vm")
    aurae.vm("Free", vm_id="vm")
    until(lambda: not node.sh(f"ss -Hltn src {address}"))
    nothing_is_left(node)


@scenario
def the_suite_inside_aethers_guest(node):
    node.start()
    aurae, stranger = client(node), client(node, "ci", role="")
    node.sh("""mkdir -p files/bin; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
        echo mine >files/name; mkfs.ext4 -q -d files root 16M; cp root data""")
    machine = {
        "id": "vm",
        "mem_size_mb": 512,
        "vcpu_count": 1,
        "kernel_img_path": PROGRAMS + "/guest/vmlinux",
        "root_drive": {"image_path": node.folder + "/root"},
        "drive_mounts": [{"image_path": node.folder + "/data", "vm_path": "/data", "fs_type": "ext4"}],
    }
    aurae.vm("Allocate", machine=machine)
    address = aurae.vm("Start", vm_id="vm").auraed_address
    with fails("FAILED_PRECONDITION", "already running"):
        aurae.vm("Start", vm_id="vm")
    same(inside(node, "vm", "cat /name /data/name; netstat -ltn | tail -n +3"), "mine\nmine")
    with fails("PERMISSION_DENIED"):
        Client(address, *stranger.files).call("List")
    with fails("UNAVAILABLE"):
        Client(address, aurae.files[0]).call("List")

    # The first call starts the guest's daemon: half a minute under emulation, more on a busy machine.
    inner = Client(address, *aurae.files, timeout=300)
    guest = Guest(node, "vm", inner)
    suite.validation(guest, inner)
    same(guest.sh("cat /proc/1/comm; grep -c cgroup2 /proc/mounts"), "aetherd 1")
    suite.life(guest, inner)
    suite.updates(guest, inner)
    suite.race(inner)
    suite.lives(inner, 8)
    same(guest.groups(), [])
    inner.allocate("other", memory={"min": 2**20, "high": 2**26})
    same(guest.sh(f"cd {guest.groups()[0]}; cat memory.min memory.high"), f"{2**20} {2**26}")
    inner.allocate("a")
    suite.signals(inner, levels=3)
    assert not aurae.call("List").cells

    node.sh("aether machine pause vm")
    same(states(aurae), [("Paused", address)])
    with fails("UNAVAILABLE", "paused"):
        inner.call("List")
    aurae.vm("Start", vm_id="vm")
    node.daemon.terminate()
    same(node.daemon.wait(PATIENCE), 0)
    node.start()
    same(len(inner.call("List").cells), 2)
    same(states(aurae), [("Running", address)])
    aurae.vm("Free", vm_id="vm")
    nothing_is_left(node)


main()
