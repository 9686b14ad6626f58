"""What a machine cannot do: to its node, to other machines, on the network."""

import json
import os
import random
import subprocess

from guests import inside, nothing_is_left, status
from node import Collected, main, read, same, scenario, until, write


def check_jail(node, name):
    process = f"/proc/{status(node, name)['pid']}"
    fields = {
        key: value.split() for key, value in (line.split(":", 1) for line in read(process + "/status").split("\n"))
    }
    same(int(fields["Uid"][0]), int(read(process + "/uid_map").split()[1]) + 65534)
    same([fields[key][0] for key in ["NoNewPrivs", "Seccomp", "CapEff"]], ["1", "2", "0" * 16])
    for space in ["user", "mnt", "pid", "net", "ipc", "uts", "cgroup"]:
        assert os.readlink(f"{process}/ns/{space}") != os.readlink(f"/proc/self/ns/{space}")
    same(os.listdir(process + "/root/usr/bin"), ["qemu-system-x86_64"])
    same(sorted(os.listdir(process + "/root/etc")), ["hostname", "hosts", "resolv.conf"])
    assert not {"var", "home", "root"} & set(os.listdir(process + "/root"))
    # Of its files it can change only its own disk, not the snapshot.
    same(node.sh(f"cd {process}/root/machine; find -perm /o+w -o ! -user root"), "./disk.1")


def on_console(node, name, script, sign):
    console = node.spawn(
        f"aether machine console {name}", stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=1, errors="replace"
    )
    console.stdin.write(script + "\n")
    Collected(console.stdout).until(lambda line: line.strip() == sign)
    console.kill()


@scenario
def a_jail_needs_no_idmapped_mounts(node):
    """As in a container. Overlays have such mounts on some kernels, and ramfs on none."""
    mounts = """mkdir -p lower upper work state/machines
        mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work none state/machines
        mkdir state/machines/empty; mount -t ramfs none state/machines/empty; exec "$@" """
    write(node.folder + "/mounted", mounts)
    node.start(prefix="unshare --mount sh -e mounted", machines={"spares": 0})
    node.sh("""aether machine run --name dev -m 192Mi -- sh -c 'echo kept >/file'
        aether machine hibernate dev; aether machine wake dev
        aether machine snapshot dev base; aether machine run --name copy --from base""")
    same(inside(node, "copy", "cat /file"), "kept")
    check_jail(node, "copy")


@scenario
def a_mount_without_mapped_owners_is_refused_with_advice_that_works(node):
    write(node.folder + "/mounted", 'mkdir shared; mount -t ramfs none shared; chmod 777 shared; exec "$@"')
    node.start(prefix="unshare --mount sh -e mounted", machines={"spares": 0})

    def machine(name, **fields):
        mount = {"source": node.folder + "/shared", "target": "/shared", "mode": "readWrite"} | fields
        return json.dumps({"kind": "Machine", "metadata": {"name": name}, "spec": {"memory": "192Mi", "mounts": [mount]}})

    advice = "use ext4, XFS or Btrfs, or give a volume a size, or set keepOwners: false"
    node.sh("aether apply -f -", machine("mapped"))
    until(lambda: advice in status(node, "mapped").get("message", ""))
    node.sh("aether apply --wait --timeout 170s -f -", machine("plain", keepOwners=False))
    same(inside(node, "plain", "echo kept >/shared/file; cat /shared/file"), "kept")


@scenario
def guests_that_misbehave(node):
    seed = int(os.environ.get("AETHER_SEED", random.randrange(1 << 30)))
    print("AETHER_SEED", seed)
    node.start(machines={"spares": 0})
    node.sh(f"""musl-gcc -static -O -o noisy {os.path.dirname(os.path.abspath(__file__))}/noisy_guest.c
        aether machine run -i --name good -m 192Mi --disk 256Mi --network lab -- sh -c 'cat >/dev/noisy; chmod +x /dev/noisy' <noisy
        aether machine snapshot good base; aether machine run --name bad --from base --network lab""")
    check_jail(node, "bad")

    def others_go_on():
        same(
            (inside(node, "good", "hostname"), status(node, "good")["restarts"], node.daemon.poll()), ("good", 0, None)
        )

    node.refuses("aether machine exec bad -- dd if=/dev/zero of=/fill bs=1M", "No space left")
    node.sh("aether machine exec bad -- sh -c '! cat /dev/zero >/etc/hostname'")
    node.sh("aether machine hibernate bad; aether machine wake bad")
    inside(node, "bad", "blockdev --setrw /dev/vda; ! dd if=/dev/zero of=/dev/vda count=1 conv=fsync")
    inside(node, "bad", "echo 1000 >/proc/self/oom_score_adj; exec tail /dev/zero", 137)
    floods = [
        "cat /dev/urandom >/dev/console",
        "yes | nc good 9",
        "ping -q -i 0.0001 -s 60000 good",
        "while :; do yes >/fill; sync; done",
    ]
    inside(node, "good", "nc -l -p 9 -e dd of=/dev/null &>/dev/null &")
    inside(node, "bad", "set +e;" + "".join(f"({flood}) &>/dev/null & " for flood in floods))
    until(lambda: int(inside(node, "good", "cat /sys/class/net/eth0/statistics/rx_bytes")) > 5e6)
    inside(node, "bad", "killall ping nc")
    until(lambda: node.sh(f"find {node.root}/node -name '*.log.1'"))
    others_go_on()
    # The read-only system image is no part of a machine's disk, and its size depends on how aetherd was built.
    for image in node.sh(f"find {node.root}/machines/machines -name root.img").split():
        node.sh(f"cmp {image} {node.root}/machines/base/*-root.img")
    same(node.sh(f"find {node.root}/machines/machines ! -name root.img -size +260M"), "")
    same(node.sh(f"find {node.root}/node -size +1025k -o -name '*.log.2'"), "")
    node.sh("aether delete machine bad; aether machine run --name bad --from base")
    on_console(node, "bad", f"/dev/noisy {seed} channels && echo written", "written")
    others_go_on()
    node.sh("aether delete machine bad")

    # The registers of all virtio devices, then those of ACPI's event device and of the interrupt controllers.
    transports = inside(node, "good", "grep '^ .*LNRO0005' /proc/iomem | cut -d - -f 1").split()
    same(len(transports), len(inside(node, "good", "ls /sys/bus/virtio/devices").split()))
    for device in ["ports", *transports, "fea00000", "fec00000", "fee00000"]:
        node.sh("aether machine run --name bad --from base")
        on_console(node, "bad", f"/dev/noisy {seed} {device}", "writing")
        others_go_on()
        node.sh("aether delete machine bad")
    same(node.sh("aether machine run --rm --from base -- echo unharmed"), "unharmed")
    nothing_is_left(node)


@scenario
def the_network_has_the_rules_of_cells(node):
    """The node and a server outside are network namespaces of this test."""
    pids = [node.spawn("unshare -n sleep 600").pid for _ in range(2)]
    until(lambda: all(read(f"/proc/{pid}/comm") == "sleep" for pid in pids))
    here, there = (f"nsenter -n -t {pid}" for pid in pids)
    node.sh(f"{here} ip link add up0 type veth peer name up0 netns {pids[1]}; echo outside >index.html")
    for side, own, other in [(here, 1, 2), (there, 2, 1)]:
        node.sh(f"""{side} sh -ec 'ip link set lo up; ip link set up0 up
            ip addr add 192.168.77.{own}/24 dev up0; ip addr add fd77::{own}/64 dev up0 nodad
            ip route add default via 192.168.77.{other}; ip route add default via fd77::{other}'""")
        for port in [80, 81]:
            node.spawn(f"{side} busybox httpd -f -p {port}")
    node.start(prefix=here)

    def reached(*hosts):
        return [
            node.result(f"aether machine exec net -- timeout 20 wget -qO- http://{host}/").stdout == "outside\n"
            for host in hosts
        ]

    node.apply("Machine", "net", None, memory="192Mi")
    same(inside(node, "net", "ip route show default"), "")
    node.apply(
        "Machine",
        "net",
        memory="192Mi",
        network={"egress": [{"to": to, "ports": [80]} for to in ["192.168.77.0/24", "fd77::/64"]]},
    )
    same(
        reached("192.168.77.2", "[fd77::2]", "192.168.77.2:81", "192.168.77.1", "[fd77::1]"),
        [True, True, False, False, False],
    )
    node.sh("aether machine hibernate net; aether machine wake net")
    node.kill()
    node.start(prefix=here)
    same(reached("192.168.77.2", "[fd77::2]"), [True, True])
    # With an address that it was not given, nothing arrives.
    node.sh(f"{there} nft 'table ip t {{ chain c {{ type filter hook input priority 0; tcp flags syn counter; }}; }}'")
    inside(
        node,
        "net",
        """ip addr add 10.203.255.9 dev eth0; ip route add 192.168.77.2 via 169.254.0.1 dev eth0 onlink src 10.203.255.9
        ! nc -w 2 192.168.77.2 80""",
    )
    assert "packets 0 " in node.sh(f"{there} nft list ruleset")
    nothing_is_left(node)


@scenario
def bad_input_is_refused(node):
    node.start(machines={"guest": "/nowhere"})
    for spec, message in [
        ({"memory": "1Mi"}, "spec.memory is 1Mi"),
        ({"memory": "4000Ti"}, "the memory of the node"),
        ({"cpus": 0}, "spec.cpus"),
        ({"disk": "1Mi"}, "256Mi to 4Ti"),
        ({"from": "a", "image": "b"}, "spec.image cannot be combined"),
        ({"from": "missing"}, "does not exist"),
        ({"kernel": {"path": "/vmlinuz"}, "state": "hibernated"}, "cannot be hibernated"),
        ({"process": {}}, "spec.process.command"),
        ({"state": "hibernated", "mounts": [{"source": "/srv", "target": "/srv"}]}, "spec.mounts"),
    ]:
        node.refuses(
            "aether apply -f -", message, json.dumps({"kind": "Machine", "metadata": {"name": "m"}, "spec": spec})
        )
    node.refuses("aether machine run -- true", "make guest-image")
    node.sh("aether machine run --help; aether machine run --memroy 1Gi", status=2)
    node.refuses("aether machine snapshot missing s", "does not exist")
    node.refuses("aetherd run --guest --root other", "only for PID 1")
    node.sh(
        f"aether user add ada; aether user token ada >token; aether login --server https://127.0.0.1:{node.port} --token token"
    )
    for spec in [{"disks": [{"source": node.folder + "/token"}]}, {"kernel": {"path": node.folder + "/token"}}]:
        node.sh(
            "env -u AETHER_SERVER aether apply -f -",
            json.dumps({"kind": "Machine", "metadata": {"name": "m"}, "spec": spec}),
            6,
        )
    same(node.get("machines")["items"], [])
    nothing_is_left(node)


main()
