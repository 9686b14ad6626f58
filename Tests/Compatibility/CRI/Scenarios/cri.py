"""The container runtime interface of Kubernetes, as a kubelet uses it."""

import base64
import glob
import json
import os
import signal
import stat
import time
from concurrent.futures import ThreadPoolExecutor

import aurae_suite
import grpc
from cri_client import METHODS, NODE_NETWORK, SLEEP, Runtime, api, fails, runtime
from node import Collected, main, read, same, scenario, until, write

SERVE = ["httpd", "-fp", "80", "-h", "/www"]


def pid(answer):
    return json.loads(answer.info["info"])["pid"]


def registry(node):
    """With the image box:1, for ada. The port is free, since the network namespace is new."""
    host = "127.0.0.1:25000"
    node.sh("""perl -e 'print "ada:", crypt("sesame", q($2b$04$abcdefghijklmnopqrstuu)), "\\n"' >users""")
    configuration = {"version": 0.1, "storage": {"filesystem": {"rootdirectory": "blobs"}}, "http": {"addr": host}}
    write(
        node.folder + "/registry.yml",
        json.dumps(configuration | {"auth": {"htpasswd": {"realm": "a", "path": "users"}}}),
    )
    node.spawn(f"{node.inside} docker-registry serve registry.yml >/dev/null 2>&1")
    copy = f"{node.inside} skopeo copy --dest-tls-verify=false --dest-creds ada:sesame oci:oci:1 docker://{host}/box:1"
    until(lambda: node.succeeds(copy))
    return host + "/box"


def image_calls(cri, repository):
    spec = {"image": repository + ":1"}
    assert not cri.ImageStatus(image=spec).HasField("image")
    with fails("UNAUTHENTICATED"):
        cri.PullImage(image=spec, auth={"username": "ada", "password": "wrong"})
    login = (
        {"username": "ada", "password": "sesame"} if cri.version == "v1" else {"auth": base64.b64encode(b"ada:sesame")}
    )
    pulled = cri.PullImage(image=spec, auth=login).image_ref
    for name in [spec["image"], pulled, f"{repository}@{pulled}", pulled[7:19]]:
        found = cri.ImageStatus(image={"image": name}).image
        same((found.id, found.username, found.repo_tags), (pulled, "web", [spec["image"]]))
        assert found.size > 0 and found.repo_digests == [f"{repository}@{pulled}"]
    same([found.id for found in cri.ListImages(filter={"image": spec}).images], [pulled])
    same(len(cri.ListImages().images), 2)
    usage = cri.ImageFsInfo().image_filesystems[0]
    assert (
        usage.used_bytes.value >= found.size and usage.inodes_used.value > 0 and os.path.isdir(usage.fs_id.mountpoint)
    )
    return pulled


def figures(cri, pod, container):
    found = cri.ContainerStats(container_id=container).stats
    assert found.cpu.usage_core_nano_seconds.value > 0 and found.writable_layer.used_bytes.value >= 1 << 20, found
    memory = found.memory
    assert 0 < memory.rss_bytes.value and 0 < memory.working_set_bytes.value <= memory.usage_bytes.value, memory
    same(memory.available_bytes.value + memory.working_set_bytes.value, 96 << 20)
    same([item.attributes.id for item in cri.ListContainerStats(filter={"pod_sandbox_id": pod}).stats], [container])
    linux = cri.PodSandboxStats(pod_sandbox_id=pod).stats.linux
    assert linux.network.default_interface.rx_bytes.value > 0 and linux.process.process_count.value >= 3, linux
    same(len(cri.ListPodSandboxStats(filter={"label_selector": {"app": "shop"}}).stats[0].linux.containers), 1)
    keys = {descriptor.name: descriptor.label_keys for descriptor in cri.ListMetricDescriptors().descriptors}
    (metrics,) = cri.ListPodSandboxMetrics().pod_metrics
    assert metrics.metrics and metrics.container_metrics[0].metrics
    for metric in [*metrics.metrics, *metrics.container_metrics[0].metrics]:
        same(len(metric.label_values), len(keys[metric.name]))


def every_call_of(cri, repository):
    node, begin = cri.node, time.time_ns()
    same((cri.Version().runtime_name, cri.Version().runtime_api_version), ("aether", cri.version))
    same(
        [(item.type, item.status) for item in cri.Status().status.conditions],
        [("RuntimeReady", 1), ("NetworkReady", 1)],
    )
    same(cri.RuntimeConfig().linux.cgroup_driver, api.CGROUPFS)
    cri.UpdateRuntimeConfig(runtime_config={"network_config": {"pod_cidr": "10.244.7.0/24"}})
    assert "10.244.7.0/24" in cri.Status(verbose=True).info["config"]
    pulled = image_calls(cri, repository)
    stream = cri.GetContainerEvents()
    stream.initial_metadata()
    events = Collected(stream)

    pod = cri.pod(
        labels={"app": "shop"}, port_mappings=[{"container_port": 80, "host_port": 8080}, {"container_port": 81}]
    )
    with fails("ALREADY_EXISTS", pod):
        cri.pod()
    for wanted, count in [({"id": pod[:8]}, 1), ({"label_selector": {"app": "x"}}, 0), ({"state": {"state": 1}}, 0)]:
        same(len(cri.ListPodSandbox(filter=wanted).items), count)
    cri.UpdatePodSandboxResources(pod_sandbox_id=pod, resources={"memory_limit_in_bytes": 1 << 30})
    assert cri.PodSandboxStats(pod_sandbox_id=pod).stats.linux.memory.available_bytes.value > 1 << 29
    fields = {"metadata": {"name": "web"}, "image": {"image": pulled}, "labels": {"tier": "web"}}
    command = "head -c 1048576 /dev/zero >/file; httpd -p 80 -h /www; echo out; echo err >&2; trap 'echo usr1' USR1; "
    command += "trap 'printf bye; exit 3' TERM; touch /up; while :; do sleep 1000 & wait; done"
    container = cri.create(pod, command, {"run_as_user": {}}, {"memory_limit_in_bytes": 64 << 20}, **fields)
    with fails("ALREADY_EXISTS", container):
        cri.create(pod, **fields)
    same(cri.status(container[:12]).state, api.CONTAINER_CREATED)
    cri.StartContainer(container_id=container)
    with fails("FAILED_PRECONDITION"):
        cri.StartContainer(container_id=container)
    running = {"state": {"state": "CONTAINER_RUNNING"}, "pod_sandbox_id": pod, "label_selector": {"tier": "web"}}
    same([item.id for item in cri.ListContainers(filter=running).containers], [container])
    until(lambda: cri.sh(container, "ls /up") == "/up")
    same(node.sh(f"{node.inside} curl -sfm 60 --noproxy '*' {cri.address(pod)} 127.0.0.1:8080"), "hello\nhello")

    answer = cri.ExecSync(container_id=container, cmd=["sh", "-c", "cat; echo $A; echo b >&2; exit 7"])
    same((answer.stdout, answer.stderr, answer.exit_code), (b"image\n", b"b\n", 7))
    urls = {
        cri.Exec(container_id=container, cmd=["true"], stdout=True).url,
        cri.Attach(container_id=container, stdout=True).url,
        cri.PortForward(pod_sandbox_id=pod, port=[80]).url,
    }
    assert len(urls) == 3 and all(url.startswith("http://127.0.0.1:") for url in urls)
    cri.UpdateContainerResources(container_id=container, linux={"memory_limit_in_bytes": 96 << 20})
    limit = glob.glob(f"/sys/fs/cgroup/memory/*/{pod}/{container}/memory.limit_in_bytes")
    same(int(read((limit or glob.glob(f"/sys/fs/cgroup/*/{pod}/{container}/memory.max"))[0])), 96 << 20)
    figures(cri, pod, container)
    with fails("UNIMPLEMENTED", "CRIU"):
        cri.CheckpointContainer(container_id=container)
    with fails("FAILED_PRECONDITION", container):
        cri.RemoveImage(image={"image": pulled})

    until(lambda: sorted(cri.log(container)) == ["stderr F err", "stdout F out"])
    path = cri.status(container).log_path
    os.rename(path, path + ".rotated")
    cri.ReopenContainerLog(container_id=container)
    for _ in range(2):
        cri.StopContainer(container_id=container, timeout=100)
    status = cri.status(container)
    same((status.exit_code, status.reason, cri.log(container)), (3, "Error", ["stdout P bye", "stdout F "]))
    assert begin < status.created_at < status.started_at < status.finished_at < time.time_ns()
    os.remove(path)
    with fails("FAILED_PRECONDITION"):
        cri.ReopenContainerLog(container_id=container)
    assert not os.path.exists(path)
    for _ in range(2):
        cri.RemoveContainer(container_id=container)
        cri.StopPodSandbox(pod_sandbox_id=pod)
    same(cri.PodSandboxStatus(pod_sandbox_id=pod).status.state, api.SANDBOX_NOTREADY)
    with fails("FAILED_PRECONDITION", "not ready"):
        cri.create(pod)
    for _ in range(2):
        cri.RemovePodSandbox(pod_sandbox_id=pod)
        cri.StopPodSandbox(pod_sandbox_id=pod)
        cri.RemoveImage(image={"image": pulled})
    with fails("NOT_FOUND"):
        cri.PodSandboxStatus(pod_sandbox_id=pod)
    with fails("NOT_FOUND"):
        cri.status(container)
    events.until(lambda event: (event.container_id, event.container_event_type) == (pod, api.CONTAINER_DELETED_EVENT))
    same([event.container_event_type for event in events.seen if event.container_id == container], [0, 1, 2, 3])
    stream.cancel()
    same(set(METHODS) - cri.called, set())
    cri.remove_all()


@scenario
def every_call_in_both_versions(node):
    runtime(node, "--config.user web")
    repository = registry(node)
    for version in ["v1", "v1alpha2"]:
        every_call_of(Runtime(node, version), repository)
    node.holds_nowhere("sesame")

    same(stat.S_IMODE(os.stat(node.root + "/run/cri.sock").st_mode), 0o600)
    path = node.root + "/run/cri.sock"
    old_kubelet = grpc.insecure_channel("unix:" + path, [("grpc.default_authority", path)])
    same(Runtime(node, "v1alpha2", old_kubelet).Version().runtime_name, "aether")
    aurae = Runtime(node, channel=aurae_suite.client(node).channel)
    same(aurae.Version().runtime_name, "aether")
    stub, request = aurae.stub("ListPodSandbox")
    for name, role in [("ada", ""), ("vic", "--role viewer")]:
        token = node.sh(f"aether user add {name} {role} >/dev/null; aether user token {name}")
        with fails("PERMISSION_DENIED", "admin"):
            stub(request(), metadata=[("authorization", "Bearer " + token)], timeout=180)


def processes(cri, pod):
    same(cri.says(pod, []), "of the image")
    same(cri.says(pod, [], args=["given"]), "given")
    variables = [{"key": "A", "value": "a"}, {"key": "A", "value": "last=1"}]
    same(
        cri.says(pod, ["sh"], args=["-c", "echo $A $PWD $HOSTNAME"], envs=variables, working_dir="/new"),
        "last=1 /new box",
    )
    same(cri.says(pod, "tty", tty=True), "/dev/pts/0")
    same(cri.says(pod, "cat /etc/resolv.conf"), "search a.test b.test\nnameserver 10.96.0.10\noptions ndots:5")
    same(cri.says(pod, "cd /proc/sys; cat net/core/somaxconn kernel/shmmni"), "777\n99")
    same(cri.says(pod, "cat /proc/self/oom_score_adj", resources={"oom_score_adj": 700}), "700")
    eater = cri.start(pod, ["tail", "/dev/zero"], resources={"memory_limit_in_bytes": 16 << 20})
    same((cri.ended(eater).exit_code, cri.status(eater).reason), (137, "OOMKilled"))
    missing = cri.create(pod, ["missing"])
    with fails("UNKNOWN", "missing"):
        cri.StartContainer(container_id=missing)
    same((cri.status(missing).exit_code, cri.status(missing).reason), (128, "StartError"))

    stubborn = cri.start(pod, "trap '' TERM; echo up; exec cat", stdin=True)
    until(lambda: cri.log(stubborn))
    same(len(cri.ExecSync(container_id=stubborn, cmd=["head", "-c", "6000000", "/dev/zero"]).stdout), 4 << 20)
    with fails("DEADLINE_EXCEEDED"):
        cri.ExecSync(container_id=stubborn, cmd=["sh", "-c", "sleep 1001 & sleep 1002"], timeout=1)
    # Process 1 inherits the killed ones, and cat does not reap them.
    living = "ps -o stat,ppid,comm | grep -vE '^Z +1 ' | grep -ow -e cat -e sleep"
    until(lambda: cri.sh(stubborn, living) == "cat")
    same(cri.sh(stubborn, "sleep 1000 & echo left"), "left")
    stub, request = cri.stub("StopContainer")
    patient = stub.future(request(container_id=stubborn, timeout=1 << 62))
    cri.StopContainer(container_id=stubborn, timeout=1)
    patient.result()
    same(cri.status(stubborn).exit_code, 137)
    quitter = cri.start(pod, stop_signal="SIGRTMINPLUS3")
    cri.StopContainer(container_id=quitter, timeout=100)
    same((cri.status(quitter).exit_code, cri.status(quitter).stop_signal), (128 + 37, api.SIGRTMINPLUS3))


def confinement(cri, pod):
    ids, status = (
        "echo $(id -u) $(id -g) $(grep Groups /proc/self/status)",
        "echo $(grep -E '^(CapEff|NoNew|Seccomp:)' /proc/self/status)",
    )
    user = {"run_as_user": {"value": 33}, "run_as_group": {"value": 7}, "supplemental_groups": [9]}
    same(cri.says(pod, ids, user), "33 7 Groups: 7 9 50")
    same(cri.says(pod, ids, user | {"supplemental_groups_policy": "Strict"}), "33 7 Groups: 7 9")
    same(cri.says(pod, ids, {"run_as_username": "web"}), "33 34 Groups: 34 50")
    same(cri.says(pod, status, user), "CapEff: 0000000000000000 NoNewPrivs: 0 Seccomp: 0")
    strict = {"capabilities": {"drop_capabilities": ["ALL"], "add_capabilities": ["NET_ADMIN"]}, "seccomp": {}}
    same(cri.says(pod, status, strict | {"no_new_privs": True}), "CapEff: 0000000000001000 NoNewPrivs: 1 Seccomp: 2")
    same(
        cri.says(pod, "touch /x /tmp/x /proc/sys/x 2>&-; ls /x /tmp/x 2>&-; ls /www", {"readonly_rootfs": True}),
        "index.html",
    )
    paths = {"masked_paths": ["/www", "/etc/passwd"], "readonly_paths": ["/bin"]}
    same(cri.says(pod, "ls /www; cat /etc/passwd; touch /bin/x", paths), "touch: /bin/x: Read-only file system")
    own = "mknod /dev/made c 1 5; head -c1 /dev/made; head -c1 /dev/given | wc -c >/dev/null"
    device = {"host_path": "/dev/zero", "container_path": "/dev/given", "permissions": "rwm"}
    mknod = {"capabilities": {"add_capabilities": ["MKNOD"]}}
    same(cri.says(pod, own, mknod, devices=[device]), "head: /dev/made: Permission denied")
    for level in ["", "s0", "s0-s0:c0.c1023,c7"]:
        same(cri.says(pod, "echo runs", {"selinux_options": {"type": "spc_t", "level": level}}), "runs")
    for text, security, fields in [
        ("seccomp", {"seccomp": {"profile_type": "Localhost", "localhost_ref": "/a.json"}}, {}),
        ("AppArmor", {"apparmor": {"profile_type": "Localhost", "localhost_ref": "a"}}, {}),
        ("SELinux level", {"selinux_options": {"level": "s0:c1,"}}, {}),
        ("SELinux level", {"selinux_options": {"level": "high"}}, {}),
        ("privileged sandbox", {"privileged": True}, {}),
        ("run_as_user", {"run_as_user": {"value": -1}}, {}),
        ("permissions", {}, {"devices": [device | {"permissions": "r"}]}),
        ("log_path", {}, {"log_path": "../other"}),
        ("environment", {}, {"envs": [{"key": "A", "value": "a\0B=b"}]}),
    ]:
        with fails("INVALID_ARGUMENT", text):
            cri.create(pod, SLEEP, security, **fields)
    with fails("INVALID_ARGUMENT", "whole node"):
        cri.pod("bad", linux={"sysctls": {"kernel.no_such_setting": "1"}})
    with fails("UNKNOWN", "no_such_setting"):
        cri.pod("bad", linux={"sysctls": {"net.no_such_setting": "1"}})
    with fails("INVALID_ARGUMENT", "runtime_handler"):
        cri.RunPodSandbox(config={"metadata": {"name": "bad"}}, runtime_handler="kata")


def namespaces(cri, pod):
    def of(container):
        return dict(
            line.split(":") for line in cri.sh(container, "for n in /proc/self/ns/*; do readlink $n; done").split()
        )

    def shared(one, other):
        return {name for name in ["net", "ipc", "uts", "pid", "user"] if one[name] == other[name]}

    daemon = dict(os.readlink(path).split(":") for path in glob.glob(f"/proc/{cri.node.daemon.pid}/ns/*"))
    first = cri.start(pod)
    modes = [{"pid": "POD"}, {"pid": "POD"}, {"pid": "TARGET", "target_id": first}, {"pid": "NODE"}]
    one, other, guest, host = (cri.start(pod, SLEEP, {"namespace_options": mode}) for mode in modes)
    same(shared(of(first), daemon), {"user"})
    same(cri.says(pod, "echo $$"), "1")
    same(shared(of(first), of(one)), {"net", "ipc", "uts", "user"})
    assert (
        of(one)["pid"] == of(other)["pid"] != daemon["pid"] == of(host)["pid"] and of(guest)["pid"] == of(first)["pid"]
    )
    same(cri.sh(first, "echo shared >/dev/shm/a") + cri.sh(one, "cat /dev/shm/a"), "shared")
    cri.StopContainer(container_id=one)
    same(cri.sh(other, "pidof sleep | wc -w"), "1")
    cri.StopContainer(container_id=first)
    same(cri.ended(guest).exit_code, 137)

    mode = {"network": "NODE", "ipc": "NODE", "pid": "NODE"}
    on_node = cri.pod("node", {"namespace_options": mode})
    same(len(shared(of(cri.start(on_node, SLEEP, {"namespace_options": mode})), daemon)), 5)
    ids = [{"host_id": 1_900_000_000, "length": 65536}]
    mode = {"pid": "CONTAINER", "userns_options": {"mode": "POD", "uids": ids, "gids": ids}}
    mapped = cri.pod("mapped", {"namespace_options": mode}, {"sysctls": {"kernel.shmmni": "98"}})
    mount = {"host_path": cri.node.folder + "/mapped", "container_path": "/m", "uidMappings": ids, "gidMappings": ids}
    command = "touch /m/a /a; echo $(cat /proc/self/uid_map /proc/sys/kernel/shmmni)"
    same(cri.says(mapped, command, {"namespace_options": mode}, mounts=[mount]), "0 1900000000 65536 98")
    same(os.stat(cri.node.folder + "/mapped/a").st_uid, 0)


def mounts(cri):
    node, privileged = cri.node, {"privileged": True}
    pod = cri.pod("mounts", NODE_NETWORK | privileged)

    def outside(command):
        return node.sh(f"{node.inside} sh -ec '{command}'")

    def mount(target, source="shared", **fields):
        return {"host_path": f"{node.folder}/{source}", "container_path": target} | fields

    outside(
        "mkdir shared; mount -t tmpfs --make-shared a shared; cd shared; mkdir early late own; mount -t tmpfs a early"
    )
    wanted = [
        mount("/private/own", "files/www"),
        mount("/private"),
        mount("/top", readonly=True),
        mount("/all", readonly=True, recursive_read_only=True),
        mount("/follows", propagation="PROPAGATION_HOST_TO_CONTAINER"),
    ]
    container = cri.start(pod, mounts=wanted)
    same(
        cri.sh(container, "touch /top/a /top/early/b /all/early/c 2>&-; ls /private/a /private/early 2>&-"),
        "/private/early:\nb",
    )
    outside("mount -t tmpfs a shared/late; touch shared/late/new")
    same(cri.sh(container, "echo /*/late/new /*/own/index.html"), "/follows/late/new /private/own/index.html")
    command = "mount -t tmpfs a /both/own; touch /both/own/inner; ls /dev/kmsg; grep -c -e /proc/ -e ' /sys .* ro' /proc/mounts"
    both = mount("/both", propagation="PROPAGATION_BIDIRECTIONAL")
    same(cri.says(pod, command, privileged, mounts=[both]), "/dev/kmsg\n0")
    same(outside("ls shared/own shared/early"), "shared/early:\nb\n\nshared/own:\ninner")
    with fails("FAILED_PRECONDITION", "shared mount"):
        cri.start(pod, mounts=[mount("/a", "files", propagation="PROPAGATION_HOST_TO_CONTAINER")])


@scenario
def configurations(node):
    cri = runtime(node, "--config.entrypoint echo --config.cmd 'of the image'")
    dns = {"servers": ["10.96.0.10"], "searches": ["a.test", "b.test"], "options": ["ndots:5"]}
    sysctls = {"net.core.somaxconn": "777", "kernel.shmmni": "99"}
    pod = cri.pod(hostname="box", dns_config=dns, linux={"sysctls": sysctls})
    for check in [processes, confinement, namespaces]:
        check(cri, pod)
    mounts(cri)
    server = cri.pod("server")
    cri.start(server, SERVE)
    until(lambda: cri.says(pod, ["wget", "-qO-", cri.address(server)]) == "hello")
    cri.remove_all()


@scenario
def the_daemon_is_killed_and_the_node_reboots(node):
    cri = runtime(node)
    parent = "/kubepods-" + os.path.basename(node.folder)
    try:
        pod, lost = cri.pod(linux={"cgroup_parent": parent + "/pod"}), cri.pod("lost")
        gate = [{"host_path": node.folder + "/gate", "container_path": "/gate"}]
        ends = cri.start(pod, "until [ -e /gate/open ]; do sleep 0.05; done; echo away; exit 5", mounts=gate)
        stays, created, victim = (cri.start(pod, envs=[{"key": "B", "value": "b"}]), cri.create(pod), cri.start(lost))
        process = pid(cri.ContainerStatus(container_id=stays, verbose=True))
        assert f"{parent}/pod/{pod}/{stays}" in read(f"/proc/{process}/cgroup")
        os.kill(pid(cri.PodSandboxStatus(pod_sandbox_id=lost, verbose=True)), signal.SIGKILL)
        same(cri.ended(victim).exit_code, 137)
        until(lambda: [item.state for item in cri.ListPodSandbox().items] == [api.SANDBOX_READY, api.SANDBOX_NOTREADY])
        before, address, log = (cri.status(stays), cri.address(pod), cri.status(ends).log_path)

        node.kill()
        write(node.folder + "/gate/open", "")
        until(lambda: read(log).endswith("stdout F away"))
        node.start(node.inside)
        cri = Runtime(node)
        same((cri.ended(ends).exit_code, cri.status(stays), cri.address(pod)), (5, before, address))
        same(cri.sh(stays, "echo $A $B $(grep CapEff /proc/self/status)"), "image b CapEff: 00000000a00425fb")
        cri.StartContainer(container_id=created)

        node.kill()
        node.sh(f"{node.inside} aetherd end-work --root {node.root}; rm -r state/run")
        node.start(node.inside)
        cri = Runtime(node)
        same({item.state for item in cri.ListPodSandbox().items}, {api.SANDBOX_NOTREADY})
        same((cri.status(stays).state, cri.status(stays).exit_code, cri.status(ends).exit_code), (2, 255, 5))
        cri.remove_all()
        same(glob.glob(f"/sys/fs/cgroup/**{parent}/pod/*/") + glob.glob(f"/sys/fs/cgroup{parent}/pod/*/"), [])
    finally:
        node.kill()
        node.result(f"{node.inside} aetherd end-work --root {node.root}")
        node.result(f"rmdir /sys/fs/cgroup{{,/*}}{parent}{{/pod,}}")


GATE = """#!/bin/sh
cd "$(dirname "$0")"
cat >"$CNI_COMMAND.json"
while [ -e "hold-$CNI_COMMAND" ]; do sleep 0.05; done
if [ -e "fail-$CNI_COMMAND" ]; then echo '{"msg": "not now"}'; exit 1; fi
[ "$CNI_COMMAND" = DEL ] || echo '{"ips": [{"address": "fd00::2/64"}, {"address": "10.244.7.200/24"}]}'
"""


@scenario
def plugins_of_cni(node):
    folder = node.folder
    cri = runtime(node, cri={"cni": {"configurations": folder + "/net.d", "plugins": [folder, "/usr/lib/cni"]}})
    assert not cri.Status().status.conditions[1].status
    with fails("FAILED_PRECONDITION", "net.d"):
        cri.pod()
    cri.pod("node", NODE_NETWORK)

    def configure(*plugins):
        os.makedirs(folder + "/net.d", exist_ok=True)
        write(folder + "/net.d/10.conflist", json.dumps({"cniVersion": "1.0.0", "name": "pods", "plugins": plugins}))

    def leases():
        return glob.glob(folder + "/leases/pods/10.*")

    bridge = {"type": "bridge", "isDefaultGateway": True, "capabilities": {"ipRanges": True}}
    bridge["ipam"] = {"type": "host-local", "dataDir": folder + "/leases"}
    configure(bridge, {"type": "portmap", "capabilities": {"portMappings": True}})
    cri.UpdateRuntimeConfig(runtime_config={"network_config": {"pod_cidr": "10.244.7.0/24"}})
    assert cri.Status().status.conditions[1].status
    server, client = (cri.pod("server", port_mappings=[{"container_port": 80, "host_port": 8080}]), cri.pod("client"))
    same([cri.address(server), cri.address(client)], ["10.244.7.2", "10.244.7.3"])
    cri.start(server, SERVE)
    until(lambda: cri.says(client, ["wget", "-qO-", "10.244.7.2"]) == "hello")
    same(node.sh(f"{node.inside} curl -sfm 60 --noproxy '*' 10.244.7.1:8080"), "hello")

    # Addresses come back after a reboot, and after the configuration has changed.
    os.chmod(write(folder + "/gate", GATE), 0o755)
    configure(bridge, {"type": "gate"})
    node.kill()
    node.sh(f"{node.inside} aetherd end-work --root {node.root}")
    node.start(node.inside)
    cri = Runtime(node)
    cri.remove_all()
    same(leases(), [])
    assert "8080" not in node.sh(f"{node.inside} iptables -t nat -S")
    same(cri.address(cri.pod()), "10.244.7.200")
    cri.remove_all()

    # A failure is undone; what cannot be undone is listed, for the kubelet to try again.
    node.sh("touch fail-ADD fail-DEL")
    with fails("UNKNOWN", "not now"):
        cri.pod()
    (left,) = cri.ListPodSandbox().items
    with fails("UNKNOWN", "not now"):
        cri.StopPodSandbox(pod_sandbox_id=left.id)
    node.sh("rm fail-*")
    cri.remove_all()

    stub, request = cri.stub("RunPodSandbox")
    for interrupt in ["cancel", "kill"]:
        node.sh("touch hold-ADD; rm ADD.json")
        call = stub.future(request(config={"metadata": {"name": "late"}}))
        until(lambda: os.path.exists(folder + "/ADD.json"))
        same((len(leases()), len(cri.ListPodSandbox().items)), (1, 0))
        if interrupt == "cancel":
            call.cancel()
            cri.Version()
        else:
            node.kill()
            node.start(node.inside)
            cri = Runtime(node)
        node.sh("rm hold-ADD")
        until(lambda: not os.listdir(node.root + "/cri/sandbox"))
        same(leases(), [])
    cri.remove_all()


@scenario
def calls_that_race(node):
    cri = runtime(node)

    def attempt(call):
        try:
            call()
        except aurae_suite.grpc.RpcError as error:
            assert error.code().name in ["NOT_FOUND", "FAILED_PRECONDITION"], error

    with ThreadPoolExecutor(12) as pool:
        for _ in range(4):
            pod = cri.pod(security=NODE_NETWORK)
            containers = [cri.create(pod, command) for command in [SLEEP, ["true"], SLEEP]]
            calls = [
                lambda name=name, container=container: getattr(cri, name)(container_id=container)
                for name in ["StartContainer", "StopContainer", "RemoveContainer"]
                for container in containers
            ]
            calls.insert(4, lambda pod=pod: cri.RemovePodSandbox(pod_sandbox_id=pod))
            list(pool.map(attempt, calls))
            same(len(cri.ListContainers().containers), 0)
    cri.remove_all()


@scenario
def sysctls_and_devices_of_declared_cells(node):
    node.start()
    fields = {"sysctls": {"net.core.somaxconn": "555"}, "devices": [{"source": "/dev/zero", "target": "/dev/given"}]}
    node.apply("Cell", "a", **fields)
    same(node.sh("aether exec a -- sh -c 'cat /proc/sys/net/core/somaxconn; head -c3 /dev/given | wc -c'"), "555\n3")
    token = node.sh("aether user add ada >/dev/null; aether user token ada")
    ada = f"AETHER_TOKEN={token} aether --server https://127.0.0.1:{node.port} --ca state/pki/bundle.pem"
    for client, spec, message in [
        ("aether", {"sysctls": {"vm.no_such_setting": "1"}}, "whole node"),
        ("aether", {"sysctls": {"net.no_such_setting": "1"}, "namespaces": {"network": False}}, "shared"),
        (ada, {"sysctls": {"kernel.shmmni": "1"}}, "SYS_RESOURCE"),
        (ada, {"devices": fields["devices"]}, "hostPaths"),
    ]:
        node.refuses(
            f"{client} apply -f -", message, json.dumps({"kind": "Cell", "metadata": {"name": "b"}, "spec": spec})
        )


main()
