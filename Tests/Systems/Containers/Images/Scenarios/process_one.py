"""What makes a cell a container: process 1, setuid programs, `privileged`, and new mounts at each start."""

import json
import os
import signal
import subprocess

from building import build, start, user
from node import Collected, main, same, scenario, until, write


def up(node, **services):
    services = {
        name: {"image": "box", "command": "sleep 1000"} | fields
        for name, fields in services.items()
    }
    write(
        node.folder + "/compose.yaml",
        json.dumps({"name": "shop", "services": services}),
    )
    node.sh("aether compose up -d")


def inside(node, service, script):
    return node.sh(f"aether compose exec -T {service} sh -e", script)


def last_exit(node, name):
    node.sh(
        f"aether stop process {name}/main; aether wait process {name}/main --for phase=Stopped"
    )
    return node.get(f"process {name}/main")["status"]["lastExit"]


@scenario
def the_command_is_process_one(node):
    start(node)
    same(node.sh("aether run --rm box sh -c 'echo $$; wc -c </proc/keys'"), "1\n0")
    same(
        node.sh(
            "aether run --rm --init box sh -c 'echo $PPID >/proc/1/fd/1; kill $$'",
            status=143,
        ),
        "1",
    )
    node.sh("aether run --rm --init box missing", status=127)
    node.refuses("aether run --init -- true", "--init needs IMAGE")
    build(node, "FROM box\nRUN test $$ = 1")

    node.sh("aether run -d --name web box sleep 1000")
    node.kill()
    node.start()
    orphan = "pid=$(sleep 1001 >&- 2>&- & echo $!); cut -d ' ' -f 4 /proc/$pid/stat; echo job >/proc/1/fd/1"
    same(node.sh("aether exec -i web -- sh -e", orphan), "1")
    until(lambda: node.sh("aether logs web") == "job")
    beside = node.spawn(
        "aether exec web -- sh -c 'echo up; exec sleep 1002'", stdout=subprocess.PIPE
    )
    same(beside.stdout.readline(), "up\n")
    # It has no handler, so the kernel would drop the signal.
    same(last_exit(node, "web")["signal"], "SIGTERM")
    same(beside.wait(), 137)
    same(node.sh("aether exec web -- sh -c 'pidof sleep || echo none'"), "none")

    # Neither has the shell, whose child takes its time.
    write(
        node.folder + "/server",
        "trap 'sleep 0.2; echo orderly; exit' TERM; echo up; while :; do sleep 0.1; done",
    )
    node.sh(
        "aether run -d --name shell --stop-timeout 600 -v ./server:/server:ro box sh -c 'sh /server; sleep 1000'"
    )
    until(lambda: node.sh("aether logs shell") == "up")
    same(last_exit(node, "shell")["signal"], "SIGTERM")
    assert "orderly" in node.sh("aether logs shell")

    sleeper = "box sh -c 'echo up; exec sleep 1000'"
    commands = {
        "pipe": f"aether run --rm --name pipe {sleeper}",
        "keys": f'script -qec "aether run --rm --name keys -it {sleeper}" /dev/null',
    }
    for name, command in commands.items():
        child = node.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        Collected(child.stdout).until(lambda line: line.strip() == "up")
        until(
            lambda name=name: (
                node.sh(f"aether exec {name} -- cat /proc/1/comm") == "sleep"
            )
        )
        if name == "pipe":
            child.send_signal(signal.SIGINT)
        else:
            child.stdin.write("\x03")
            child.stdin.flush()
        same(child.wait(), 130)


@scenario
def a_restart_mounts_again(node):
    start(node)
    write(node.folder + "/app.conf", "old\n")
    node.sh("aether secret create db password=hunter2")
    starts = "cat /etc/app.conf >>/starts; touch /pids/pid; until [ -e /pids/end ]; do sleep 0.1; done"
    node.sh(
        "aether run -d --name web --restart always -v ./app.conf:/etc/app.conf:ro --tmpfs /pids --secret db "
        f"box sh -c 'ls /pids >>/starts; {starts}'"
    )

    def started(*lines):
        until(
            lambda: (
                node.result("aether exec web -- cat /starts /pids/pid").stdout.split()
                == list(lines)
            )
        )

    started("old")
    node.sh("sed -i s/old/asked/ app.conf; aether restart web")
    started("old", "asked")
    # The supervisor needs nothing that only the daemon which created it knew.
    node.kill()
    node.start()
    node.sh(
        "sed -i s/asked/crashed/ app.conf; aether exec web -- touch /pids/end || true"
    )
    started("old", "asked", "crashed")
    same(node.sh("aether exec web -- cat /run/secrets/db/password"), "hunter2")

    # A link is followed again, as for a renewed certificate.
    node.sh(
        "echo first >one; echo second >other; ln -sf one app.conf; aether restart web"
    )
    started("old", "asked", "crashed", "first")
    node.sh("mkdir live; ln -s ../one live/key; echo secret >private")
    node.sh("aether run -d --name tls -v $PWD/live/key:/key:ro box sleep 1000")
    node.kill()
    node.start()
    node.sh("ln -sf ../other live/key; aether restart tls")
    same(node.sh("aether exec tls -- cat /key"), "second")

    # A cell must not be able to choose what a restart mounts from outside of its directories.
    node.sh("aether run -d --name writer -v $PWD/live:/live box sleep 1000")
    node.sh(
        "aether exec writer -- ln -sf ../private /live/key; aether restart tls || true"
    )
    until(
        lambda: (
            "symbolic link" in node.get("process tls/main")["status"].get("message", "")
        )
    )
    node.sh(
        "aether exec writer -- sh -c 'echo third >/live/3; ln -sf 3 /live/key'; aether restart tls"
    )
    same(node.sh("aether exec tls -- cat /key"), "third")

    # The status keeps the cause of a failed start, not the end of the run before it.
    node.sh("aether run -d --name once -v $PWD/other:/other:ro box sleep 1000")
    node.sh("aether stop once; rm other; aether start once || true")
    until(lambda: node.get("process once/main")["status"]["phase"] == "Failed")
    same(node.get("process once/main")["status"]["reason"], "StartFailed")


@scenario
def privileges(node):
    start(node)
    build(
        node,
        """FROM box
RUN cp /bin/busybox /su && chmod 4755 /su && sed -i s/^root:x:/root::/ /etc/passwd
USER web
RUN /su root -c 'touch /by-root'""",
        "-t sudo",
    )
    sudo = {"image": "sudo"}
    up(
        node,
        plain=sudo | {"init": True},
        added=sudo | {"cap_add": ["NET_ADMIN"], "cap_drop": ["NET_RAW"]},
        strict=sudo | {"security_opt": ["no-new-privileges:true"]},
        host=sudo | {"userns_mode": "host"},
        mighty={"privileged": True},
    )
    as_root = (
        "/su root -c 'id -u; grep CapEff /proc/self/status | cut -f2' 2>&1 || true"
    )
    same(
        inside(node, "plain", f"cat /proc/1/comm; stat -c %u /by-root; {as_root}"),
        "init\n0\n0\n00000000800425fb",
    )
    assert (
        int(
            inside(node, "plain", "/su root -c 'head -n 1 /proc/self/uid_map'").split()[
                1
            ]
        )
        > 65535
    )
    same(inside(node, "added", as_root), "0\n00000000800415fb")
    for service in ["strict", "host"]:
        assert "must be suid" in inside(node, service, as_root)

    look = "mount -t tmpfs none /tmp; echo own >/proc/sys/kernel/hostname; head -n 1 /proc/self/uid_map; ls /dev"
    for _ in range(2):
        seen = inside(node, "mighty", look).split()
        same(seen[:3], ["0", "0", "4294967295"])
        assert "kmsg" in seen or not os.path.exists("/dev/kmsg")
        node.sh("aether compose restart mighty")
    ada = user(node, "ada")
    node.refuses(
        f"{ada} aether run --rm --privileged box.tar true",
        "root on the node, which only administrators",
    )
    node.refuses(
        "aether run --rm --privileged --isolation machine box true", "spec.privileged"
    )
    node.refuses(
        "aether apply -f -",
        "needs spec.container",
        "{kind: Cell, metadata: {name: a}, spec: {image: box, init: true}}",
    )


main()
