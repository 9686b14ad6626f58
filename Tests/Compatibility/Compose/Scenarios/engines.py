"""The two sides of compose_differential.py: each has the same images, and a network namespace with the same neighbour."""

import contextlib
import glob
import hashlib
import http.client
import json
import os
import socket
import subprocess
import sys
import threading

from node import PROJECT, read, until, write

TOOLS = PROJECT + "/.build/compose"
NEIGHBOUR = "203.0.113.2"
IMAGES = {
    "box": {},
    "app": {
        "Entrypoint": ["echo", "entry"],
        "Cmd": ["default"],
        "Env": ["PATH=/opt:/bin", "A=image", "B=image"],
        "User": "app",
        "WorkingDir": "/home/app",
        "Volumes": {"/seed": {}},
        "StopSignal": "SIGUSR1",
        "Healthcheck": {"Test": ["CMD-SHELL", "touch /tmp/checked"], "Interval": 10**9},
    },
}
# BusyBox gives up what setuid grants, so setpriv stands in for sudo. Podman's init needs its C library too.
FILES = r"""mkdir -p files/{bin,etc,opt,root,run,tmp,home/app,seed}; cd files
cp /bin/busybox bin; chroot . /bin/busybox --install -s /bin
cp --parents $(ldd /usr/bin/setpriv | grep -o '/[^ ]*') .
install -m 4755 /usr/bin/setpriv opt/sudo; cp /usr/bin/setpriv opt/capable; setcap cap_setuid=ep opt/capable
printf '%s\n' root:x:0:0::/root:/bin/sh app:x:1000:1000::/home/app:/bin/sh >etc/passwd
printf '%s\n' root:x:0: wheel:x:10:root staff:x:50:app video:x:44: app:x:1000: >etc/group
echo seeded >seed/file; chown -R 1000:1000 seed home/app; chmod 750 seed; chmod 1777 tmp
echo high >opt/high; chown 197609:197609 opt/high
tar --xattrs --xattrs-include=security.capability --numeric-owner -cf ../layer.tar .
"""
# It knows outside.example, and no other name.
NAME_SERVER = f"""
import socket
server = socket.socket(type=socket.SOCK_DGRAM)
server.bind(("{NEIGHBOUR}", 53))
while True:
    query, client = server.recvfrom(512)
    question = query[12:query.index(0, 12) + 5]
    known = question.startswith(b"\\7outside\\7example\\0")
    found = known and question.endswith(b"\\0\\1\\0\\1")
    header = query[:2] + bytes([0x81, 0x80 if known else 0x83, 0, 1, 0, found, 0, 0, 0, 0])
    answer = bytes([0xC0, 12, 0, 1, 0, 1, 0, 0, 0, 9, 0, 4]) + socket.inet_aton("{NEIGHBOUR}")
    server.sendto(header + question + answer * found, client)
"""
# Docker's defaults, where Podman has others: moby's oci/caps/defaults.go, and WithCommonOptions in daemon/oci_linux.go.
# Podman's own ulimits are above what a test may be allowed to set.
PODMAN = f"""
[containers]
default_capabilities = [
  "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE", "NET_RAW", "SETFCAP",
  "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT",
]
default_sysctls = ["net.ipv4.ping_group_range=0 2147483647", "net.ipv4.ip_unprivileged_port_start=0"]
default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]
log_driver = "k8s-file"
[network]
network_backend = "netavark"
network_config_dir = "/run/networks"
[engine]
runtime = "runc"
init_path = "{TOOLS}/bin/tini"
cgroup_manager = "cgroupfs"
events_logger = "file"
helper_binaries_dir = ["{TOOLS}/lib/podman", "{TOOLS}/bin"]
"""


def write_images(node):
    """As images.tar, in the form of `docker save`."""
    node.sh(FILES)
    with open(node.folder + "/layer.tar", "rb") as layer:
        layers = {"type": "layers", "diff_ids": ["sha256:" + hashlib.file_digest(layer, "sha256").hexdigest()]}
    architecture = node.sh("dpkg --print-architecture")
    for name, configuration in IMAGES.items():
        image = {"os": "linux", "architecture": architecture, "config": configuration, "rootfs": layers}
        write(f"{node.folder}/{name}.json", json.dumps(image))
    manifest = [{"Config": name + ".json", "RepoTags": [name + ":latest"], "Layers": ["layer.tar"]} for name in IMAGES]
    write(node.folder + "/manifest.json", json.dumps(manifest))
    node.sh("tar -cf images.tar layer.tar *.json")


def hold(node, command):
    """Starts what prints a line once it is in its namespaces, and returns its pid."""
    child = node.spawn(command, stdout=subprocess.PIPE)
    assert child.stdout.readline(), command
    return child.pid


class Engine:
    """The host is 192.168.77.1. Its only route leads to the neighbour, which has a private and a public address."""

    def __init__(self, node, name, compose):
        self.node = node
        self.name = name
        self.folder = f"{node.folder}/{name}"
        self.compose = compose
        # Added to every service.
        self.fields = {}
        self.reboot = None

    def connect(self, pid):
        node = self.node
        self.host = f"nsenter --net --target {pid}"
        self.mounts = f"nsenter --mount --wd --target {pid}"
        other = hold(node, "unshare --net sh -c 'echo; exec sleep infinity'")
        self.neighbour = f"nsenter --net --target {other}"
        node.sh(f"""{self.host} sh -ec 'ip link set lo up; ip link add lan type veth peer lan netns {other}
            ip address add 192.168.77.1/24 dev lan; ip link set lan up; ip route add default via 192.168.77.2'
            {self.neighbour} sh -ec 'ip address add 192.168.77.2/24 dev lan; ip address add {NEIGHBOUR} dev lan
            ip link set lan up; ip link set lo up'
            mkdir -p www; echo page >www/index.html""")
        write(node.folder + "/names.py", NAME_SERVER)
        node.spawn(f"{self.neighbour} {sys.executable} names.py")
        node.spawn(f"{self.neighbour} busybox httpd -f -h www")
        node.spawn(f"{self.host} busybox httpd -f -h www -p 8000")


@contextlib.contextmanager
def aether(node):
    engine = Engine(node, "aether", "aether compose")
    engine.connect(hold(node, "unshare --net --mount sh -c 'echo; exec sleep infinity'"))

    def start():
        node.start(prefix=engine.mounts + " --net", options="--on-exit stop", network={"dns": [NEIGHBOUR]})

    def reboot():
        node.daemon.terminate()
        node.daemon.wait()
        start()

    engine.reboot = reboot
    start()
    node.sh("aether image import images.tar")
    yield engine


@contextlib.contextmanager
def podman(node):
    """All that it starts and mounts ends with its namespaces. Only its cgroups have to be removed."""
    folder = node.folder
    engine = Engine(node, "podman", f"{TOOLS}/bin/docker-compose")
    group = os.path.basename(folder)
    engine.fields = {"cgroup_parent": "/" + group}
    # As Podman's own podman-restart.service does.
    engine.reboot = lambda: node.sh(
        "podman --url $DOCKER_HOST stop --all; podman --url $DOCKER_HOST start --all --filter restart-policy=always"
    )
    write(folder + "/containers.conf", PODMAN)
    write(folder + "/checked", "")
    write(folder + "/resolv.conf", f"nameserver {NEIGHBOUR}\n")
    node.environment |= {"DOCKER_HOST": f"unix://{folder}/podman.sock", "DOCKER_CONFIG": folder + "/docker"}
    write(
        folder + "/podman.sh",
        f"""for folder in /run /var/lib /var/cache /var/tmp /dev/shm; do mount -t tmpfs tmpfs $folder; done
        mount --bind resolv.conf /etc/resolv.conf
        export CONTAINERS_CONF={folder}/containers.conf NETAVARK_FW=nftables
        podman="podman --root /var/lib/storage --runroot /run/storage --storage-driver overlay"
        $podman load --quiet --input images.tar >&2
        $podman system service --time 0 $DOCKER_HOST &
        echo; wait""",
    )
    unshare = f"unshare --net --mount --pid --mount-proc --kill-child {TOOLS}/bin/tini -- sh -e podman.sh 2>>log"
    pid = hold(node, unshare)
    child = node.children[-1]
    ended = threading.Event()
    checks = threading.Thread(target=check_health, args=[folder + "/podman.sock", ended])
    try:
        engine.connect(pid)
        until(lambda: os.path.exists(folder + "/podman.sock"))
        checks.start()
        yield engine
    finally:
        ended.set()
        child.kill()
        roots = " ".join(glob.glob(f"/sys/fs/cgroup/{group}") + glob.glob(f"/sys/fs/cgroup/*/{group}"))
        until(
            lambda: node.succeeds(f"for root in {roots}; do [ ! -e $root ] || find $root -depth -type d -delete; done")
        )


def check_health(path, ended):
    """Podman leaves the timers of health checks to systemd (libpod/healthcheck_linux.go), so this takes its place.
    The timing of checks therefore cannot be compared; compose.py tests it against Docker's reference."""

    def get(target):
        connection = http.client.HTTPConnection("podman")
        with socket.socket(socket.AF_UNIX) as connection.sock:
            connection.sock.connect(path)
            connection.request("GET", target)
            return connection.getresponse().read()

    while not ended.wait(1):
        for name in read(os.path.dirname(path) + "/checked").split():
            with contextlib.suppress(OSError):
                get(f"/v4.0.0/libpod/containers/{name}/healthcheck")
