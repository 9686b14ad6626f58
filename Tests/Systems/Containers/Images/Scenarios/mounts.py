"""What a container gets of the node: user ids, devices, folders and its own control groups."""

import itertools
import json
import os

from node import main, same, scenario, until, write


def image(node, prepare=""):
    node.sh(f"""mkdir -p files/bin files/etc files/tmp; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
        {prepare}
        tar -C files --numeric-owner -cf box.tar .; aether image import box.tar --name box""")


def user(node, name):
    """What comes before a command of that user, who has the image."""
    token = node.sh(f"aether user add {name} >/dev/null; aether user token {name}")
    node.sh(f"AETHER_TOKEN={token} aether image import box.tar --name box")
    return f"AETHER_TOKEN={token}"


def start_with_mounts(node, script, **configuration):
    """The daemon gets a mount namespace of its own, in which devices work even if /tmp is mounted with nodev."""
    folder = 'mount --bind "$PWD" "$PWD"; mount -o remount,bind,dev "$PWD"; cd "$PWD"'
    write(node.folder + "/mounted", f'{folder}; {script}; exec "$@"')
    node.start(prefix="unshare --mount sh -e mounted", **configuration)


def run(node, options, script, prefix=""):
    return node.sh(
        f"{prefix} aether run --rm {options} box sh -e -c '{script}'"
    ).split()


def declare(node, **services):
    services = {
        name: {"image": "box", "command": "sleep 1000"} | fields
        for name, fields in services.items()
    }
    write(
        node.folder + "/compose.yaml",
        json.dumps({"name": "shop", "services": services}),
    )


@scenario
def any_user_id(node):
    node.start()
    image(
        node,
        """mkdir files/app; echo secret >files/app/settings; chmod 640 files/app/settings
        tar -C files --owner 197609 --group 197121 --numeric-owner -cf files/windows.tar app
        chown -R 321851968:4000000000 files/app""",
    )
    ada = user(node, "ada")
    outside = []
    for prefix in ["", ada]:
        script = (
            "cat /app/settings; touch /app/new; stat -c %u:%g /app; chown 1000 /app"
        )
        same(run(node, "", script, prefix), ["secret", "321851968:4000000000"])
        same(
            run(node, "-u 1000680000:1000680000", "id -u; id -g", prefix),
            ["1000680000"] * 2,
        )
        write(
            node.folder + "/Dockerfile",
            "FROM box\nRUN tar -C /tmp -xf /windows.tar\nUSER 1234567890\nRUN id\n",
        )
        node.sh(
            f"mkdir -p context; mv Dockerfile context; {prefix} aether image build -t built context"
        )
        said = node.sh(
            f"{prefix} aether run --rm built sh -c 'id -u; stat -c %u:%g /tmp/app'"
        )
        same(said.split(), ["1234567890", "197609:197121"])
        declare(node, app={"user": "1000680000", "stop_grace_period": "1ms"})
        node.sh(f"{prefix} aether compose up -d")
        said = node.sh(
            f"{prefix} aether compose exec -T app sh -c 'id -u; stat -c %u /app; cat /proc/self/uid_map'"
        )
        numbers = [int(word) for word in said.split()]
        same(numbers[:2], [1000680000, 321851968])
        outside += [
            (first, first + count)
            for first, count in zip(numbers[3::3], numbers[4::3], strict=True)
        ]
    outside.sort()
    assert all(end <= first for (_, end), (first, _) in itertools.pairwise(outside)), (
        outside
    )

    node.sh("mkdir out")
    run(node, "-v ./out:/out", "touch /out/file; chown 1987654321 /out/file")
    same(os.stat(node.folder + "/out/file").st_uid, 1987654321)
    node.refuses(
        f"{ada} aether run --rm -u 1987654321 box true",
        "expected 0 to 1114111, 321851968, 1000000000 to",
    )
    node.sh("aether compose down")
    node.kill()
    node.start(images={"allUsersFor": "ada"})
    same(run(node, "-u 1987654321", "id -u", ada), ["1987654321"])


@scenario
def folders_without_idmapped_mounts(node):
    node.sh("mkdir media plain; mkdir plain/below")
    start_with_mounts(
        node,
        "mount -t ramfs -o mode=777 none media; mount -t ramfs none plain/below; mkdir media/closed",
    )
    image(node)
    script = "touch /m/file; touch /m/closed/file || echo refused"
    result = node.result(f"aether run --rm -v ./media:/m box sh -c '{script}'")
    assert (
        result.stdout == "refused\n" and "/m can be written only where" in result.stderr
    ), result
    assert (
        os.stat(f"/proc/{node.daemon.pid}/root{node.folder}/media/file").st_uid > 65535
    )
    result = node.result(
        "aether run --rm --userns host -v ./media:/m box touch /m/closed/file"
    )
    same((result.returncode, result.stderr), (0, ""))
    run(node, "-v ./plain:/p", "touch /p/file")
    same(os.stat(node.folder + "/plain/file").st_uid, 0)

    declare(node, app={"volumes": ["./media:/media"], "stop_grace_period": "1ms"})
    result = node.result("aether compose up -d")
    assert (
        result.returncode == 0
        and "warning: service app: /media can be written only" in result.stderr
    ), result
    assert "userns_mode: host" in node.get("pod shop-app")["status"]["notice"]


# Prints memory and CPU limit: at the top of /sys/fs/cgroup as scripts read them, then in the group of the process as runtimes do.
LIMITS = """
cd /sys/fs/cgroup
own() { grep -E "^[0-9]+:$1:" /proc/self/cgroup | cut -d: -f3; }
if test -e cgroup.controllers; then
  for group in / $(own ''); do cat ./$group/memory.max; cut -d' ' -f1 ./$group/cpu.max; done
else
  test -e cpuacct/cpuacct.usage; test -e cpuset/cpuset.cpus
  cat memory/memory.limit_in_bytes cpu/cpu.cfs_quota_us
  cat memory/$(own memory)/memory.limit_in_bytes cpu/$(own '(cpu|cpu,cpuacct)')/cpu.cfs_quota_us
fi
"""


@scenario
def limits_are_visible(node):
    node.start()
    write(node.folder + "/limits", LIMITS)
    image(node, "cp limits files")
    same(run(node, "-m 64m --cpus 0.5", ". /limits"), [str(64 << 20), "50000"] * 2)
    declare(node, app={"mem_limit": "48m", "cpus": 0.25, "stop_grace_period": "1ms"})
    node.sh("aether compose up -d")
    same(
        node.sh("aether compose exec -T app sh -e /limits").split(),
        [str(48 << 20), "25000"] * 2,
    )
    script = "find /sys/fs/cgroup -name tasks -o -name cgroup.threads | wc -l; mkdir /sys/fs/cgroup/new 2>&1 | grep -c Read-only"
    count, refusals = run(node, "", script)
    assert int(count) <= 3 and refusals == "1", (
        "only its own group, and those of its supervisor and its process"
    )

    def limit(memory, cpu):
        node.apply(
            "Cell",
            "live",
            root={"image": "box"},
            limits={"memory": memory, "cpu": f"{cpu}m"},
        )

    limit(64 << 20, 500)
    node.apply(
        "Process",
        "live/main",
        command=[
            "sh",
            "-c",
            "while :; do sh -e /limits >/new; mv /new /seen; sleep 0.1; done",
        ],
    )
    # What a command leaves behind does not keep the earlier limits.
    until(
        lambda: (
            node.result(
                "aether exec live -- sh -c 'sleep 1000 >/dev/null 2>&1 &'"
            ).returncode
            == 0
        )
    )
    for memory, cpu in [(96 << 20, 800), (32 << 20, 300)]:
        limit(memory, cpu)
        expected = [str(memory), str(cpu * 100)] * 2
        until(
            lambda expected=expected: (
                node.result("aether exec live -- cat /seen").stdout.split() == expected
            )
        )


def stand_in(node, *paths):
    """Copies of /dev/zero that only root and group 44 can open."""
    for path in paths:
        node.sh(
            f"mkdir -p $(dirname {path}); mknod -m 660 {path} c 1 5; chgrp 44 {path}"
        )


@scenario
def devices(node):
    stand_in(node, "ttyUSB0", "dri/card0", "dri/more/renderD128")
    node.sh(
        "mkdir empty closed; ln -s ../ttyUSB0 dri/link; ln -s ttyUSB0 modem; touch dri/file"
    )
    start_with_mounts(
        node,
        "mount -t tmpfs -o nodev none closed; mknod -m 666 closed/zero c 1 5",
        policy={"hostPaths": [node.folder + "/dri"]},
    )
    image(node)
    stick = f"--device {node.folder}/ttyUSB0:/dev/ttyUSB0"
    reads = "head -c 1 /dev/ttyUSB0 | wc -c"
    same(
        run(
            node,
            stick,
            f"{reads}; stat -c %a:%u:%g /dev/ttyUSB0; chmod 666 /dev/ttyUSB0",
        ),
        ["1", "660:0:44"],
    )
    same(os.stat(node.folder + "/ttyUSB0").st_mode & 0o777, 0o660)
    same(
        run(node, f"{stick} -u 1000", reads)
        + run(node, f"{stick} -u 1000 --group-add 44", reads),
        ["0", "1"],
    )
    same(run(node, f"--device {node.folder}/closed/zero:/dev/ttyUSB0", reads), ["0"])
    same(run(node, f"--device {node.folder}/modem:/dev/ttyUSB0", reads), ["1"])
    node.refuses(
        f"aether run --rm --device {node.folder}/dri/link box true",
        "link that a user can change",
    )

    ada = user(node, "ada")
    declare(node, video={"devices": [f"{node.folder}/dri:/dev/dri"]})
    said = node.sh(
        f"{ada} aether compose run --rm -T video sh -c 'ls /dev/dri; head -c 1 /dev/dri/more/* | wc -c'"
    )
    same(said.split(), ["card0", "more", "1"])
    node.refuses(f"{ada} aether run --rm {stick} box true", "hostPaths")
    node.refuses(
        f"aether run --rm --device {node.folder}/empty box true", "has no devices"
    )
    node.refuses(
        f"aether run --rm --device {node.folder}/dri/file box true", "is not a device"
    )


def describe_gpus(node):
    """Writes cdi/nvidia.json in the form that nvidia-ctk generates."""
    stand_in(node, "dev/nvidia0", "dev/nvidia1", "dev/nvidiactl")
    node.sh(
        "echo 'int answer;' | gcc -shared -nostdlib -Wl,-soname,libcuda.so.1 -x c -o libcuda.so.550.1 -; mkdir cdi"
    )

    def nodes(*names):
        return {
            "deviceNodes": [
                {"path": f"/dev/{name}", "hostPath": f"{node.folder}/dev/{name}"}
                for name in names
            ]
        }

    def hook(*words, program="/usr/bin/nvidia-cdi-hook"):
        return {
            "hookName": "createContainer",
            "path": program,
            "args": [os.path.basename(program), *words],
        }

    library = {
        "hostPath": node.folder + "/libcuda.so.550.1",
        "containerPath": "/driver/libcuda.so.550.1",
    }
    common = nodes("nvidiactl") | {
        "env": ["NVIDIA_VISIBLE_DEVICES=void"],
        "additionalGids": [44],
        "mounts": [library | {"options": ["ro", "nosuid", "nodev", "bind"]}],
        "hooks": [
            hook("create-symlinks", "--link", "libcuda.so.1::/driver/libcuda.so"),
            hook("enable-cuda-compat", "--host-driver-version=550.1"),
            hook("update-ldcache", "--folder", "/driver"),
            hook("disable-device-node-modification"),
        ],
    }
    edits = {
        "0": nodes("nvidia0"),
        "1": nodes("nvidia1"),
        "all": nodes("nvidia0", "nvidia1"),
    }
    edits["odd"] = {"hooks": [hook(node.folder + "/ran", program="/usr/bin/touch")]}
    spec = {"cdiVersion": "0.7.0", "kind": "nvidia.com/gpu", "containerEdits": common}
    spec["devices"] = [
        {"name": name, "containerEdits": each} for name, each in edits.items()
    ]
    write(node.folder + "/cdi/nvidia.json", json.dumps(spec))


@scenario
def gpus(node):
    describe_gpus(node)
    allowed = [f"{node.folder}/dev/{name}" for name in ["nvidia0", "nvidiactl"]]
    start_with_mounts(
        node,
        'mount -t tmpfs none /var/run; ln -s "$PWD/cdi" /var/run/cdi',
        policy={"hostPaths": allowed},
    )
    image(node)
    script = """ls /dev | grep nvidia; head -c 1 /dev/nvidia1 | wc -c; echo $NVIDIA_VISIBLE_DEVICES
        realpath /driver/libcuda.so; grep -c /driver/libcuda.so.1 /etc/ld.so.cache"""
    rest = ["nvidiactl", "1", "void", "/driver/libcuda.so.550.1", "1"]
    same(run(node, "--gpus all", script), ["nvidia0", "nvidia1", *rest])
    same(
        run(node, "--device nvidia.com/gpu=1 --read-only -u 1000", script),
        ["nvidia1", *rest],
    )

    ada = user(node, "ada")
    request = {"driver": "nvidia", "count": 1, "capabilities": ["gpu"]}
    declare(
        node,
        app={
            "deploy": {"resources": {"reservations": {"devices": [request]}}},
            "stop_grace_period": "1ms",
        },
    )
    node.sh(f"{ada} aether compose up -d")
    same(
        node.sh(f"{ada} aether compose exec -T app sh -c 'echo /dev/nvidia*'"),
        "/dev/nvidia0 /dev/nvidiactl",
    )
    node.refuses(f"{ada} aether run --rm --gpus all box true", "nvidia1")
    for option, message in [
        ("--gpus device=7", "no CDI device gpu=7; it has nvidia.com/gpu=0"),
        ("--gpus some", "a count"),
        ("--device nvidia.com/gpu=odd", "the hook /usr/bin/touch"),
    ]:
        node.refuses(f"aether run --rm {option} box true", message)
    assert not os.path.exists(node.folder + "/ran")


main()
