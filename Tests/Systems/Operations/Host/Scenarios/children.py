"""What reads strangers' bytes runs in confined children, which exist only while they are needed, and may crash."""

import base64
import os
import re
import signal
import subprocess

import wasmtime
from holders import APP, NGINX, import_box
from node import PROGRAMS, free_port, main, read, same, scenario, until


def status(pid):
    return dict(line.split(":\t", 1) for line in read(f"/proc/{pid}/status").splitlines() if ":\t" in line)


def only(node, role, capabilities=0):
    """Checks the one child of that role, and returns its pid."""
    [pid] = until(lambda: node.confined(role))
    until(lambda: status(pid)["Seccomp"] == "2")
    found = status(pid)
    assert "0" not in found["Uid"].split()[:3] + found["Gid"].split()[:3], found
    same([found["NoNewPrivs"], int(found["CapPrm"], 16), int(found["CapBnd"], 16)], ["1", capabilities, 0])
    for path in ["/etc/passwd", "/dev", "/proc/1", f"/proc/{pid}/exe", node.root + "/pki", node.root + "/run"]:
        assert not os.path.exists(f"/proc/{pid}/root{path}"), path
    return pid


def is_gone(pid):
    return subprocess.run(["ps", "-o", "stat=", str(pid)], capture_output=True, check=False).stdout[:1] in b"Z"


@scenario
def routes_serve_through_a_crash_and_an_upgrade_of_the_daemon(node):
    port = free_port()
    node.start(routes={"http": f"127.0.0.1:{port}"})
    container = {"name": "main", "command": NGINX, "user": 65534, "probes": {"readiness": {"tcp": 8000}}}
    node.apply("Pod", "web", replicas=2, containers=[container], rollout={"minReady": 0})
    same(node.confined("routes"), [])
    node.apply("Route", "web", wait="Ready", host="web.test", paths=[{"pod": "web", "port": 8000}])
    target = f"-H 'Host: web.test' http://127.0.0.1:{port}"
    os.kill(only(node, "routes"), signal.SIGSEGV)
    until(lambda: "signal 11" in read(node.folder + "/log"))
    same(node.sh("curl -sS " + target), "hello")
    first = only(node, "routes")

    loads = [node.spawn(f"wrk -t1 -c8 -d600 --timeout 60s {more} {target}", stdout=subprocess.PIPE) for more in ["", "-H 'Connection: close'"]]
    # More than its open connections to the server can take.
    many = f"curl -sS {target}/[1-1000]"
    same(node.sh(many), "hello" * 1000)
    node.kill()
    same(node.sh(many), "hello" * 1000)
    node.start()
    same(node.sh(many), "hello" * 1000)
    same((node.confined("routes"), is_gone(first)), ([], False))

    node.sh(f"mkdir new; cp {PROGRAMS}/aetherd new")
    node.daemon.terminate()
    same(node.daemon.wait(), 0)
    node.start(prefix=f"env PATH={node.folder}/new:$PATH LD_LIBRARY_PATH={PROGRAMS}/../../wasmtime/lib")
    second = only(node, "routes")
    until(lambda: is_gone(first))
    same(node.sh(many), "hello" * 1000)
    for load in loads:
        load.send_signal(signal.SIGINT)
        report = load.communicate()[0]
        assert re.search(r"[1-9]\d* requests in", report) and not re.search("Non-2xx|errors", report), report
    node.sh("aether delete route web")
    until(lambda: is_gone(second))


@scenario
def the_names_of_cells(node):
    node.start()
    node.apply("Cell", "alone")
    same(node.confined("names"), [])
    node.apply("Cell", "db", network={"name": "shop"})
    pid = only(node, "names")
    assert "db" in node.sh("aether exec db -- getent hosts db")
    node.sh("aether delete cell db")
    until(lambda: is_gone(pid))


@scenario
def apps_of_each_owner(node):
    node.start(apps={"allowUnsigned": True})
    same(node.confined("apps"), [])
    spec = {"source": {"data": base64.b64encode(wasmtime.wat2wasm(APP)).decode()}, "capabilities": ["settings"]}
    node.apply("App", "ledger", autostart=True, restart={"policy": "onFailure"}, **spec)
    own = only(node, "apps", capabilities=1 << 10)
    until(lambda: "first" in node.sh("aether app logs ledger"))
    node.environment["AETHER_TOKEN"] = node.sh("aether user add bob >&2; aether user token bob")
    node.apply("App", "ledger", autostart=True, **spec)
    del node.environment["AETHER_TOKEN"]
    [other] = set(node.confined("apps")) - {own}
    same(len(os.listdir(f"/proc/{own}/root{node.root}/apps/owners")), 1)
    os.kill(own, signal.SIGKILL)
    until(lambda: node.sh("aether app logs ledger").split() == ["first", "4711"])
    node.sh("aether delete app ledger")
    until(lambda: node.confined("apps") == [other])
    node.kill()
    until(lambda: is_gone(other))


@scenario
def the_egress_of_agents(node):
    node.start()
    same(node.confined("egress"), [])
    port = free_port()
    node.spawn(f"busybox httpd -f -p 127.0.0.1:{port}")
    node.sh("echo hello >page")
    node.apply("Agent", "scout", wait=None, isolation="cell", egress=[{"host": f"localhost:{port}", "private": True}])
    node.sh("aether wait agent/scout --for ready")
    for _ in range(2):
        same(node.sh(f"aether agent exec scout -- curl -sS --noproxy '' localhost:{port}/page"), "hello")
        pid = only(node, "egress")
        os.kill(pid, signal.SIGKILL)
        until(lambda pid=pid: is_gone(pid))
    node.sh("aether agent exec scout -- curl -s other.test; aether delete agent scout")
    until(lambda: not node.confined("egress"))


@scenario
def the_unpacking_of_layers(node):
    node.start()
    upload = "curl -sS --unix-socket state/run/aetherd.sock -H content-type:application/x-tar -X POST -T - localhost/v1/images?name=cut"
    loading = node.spawn(upload, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    os.kill(only(node, "unpack", capabilities=0x8000001B), signal.SIGKILL)
    assert "unpacking failed" in (said := loading.communicate("x")[0]), said
    same(os.listdir(node.root + "/images/new"), [])

    # What only root can set.
    node.sh("mkdir -p tree/own; touch tree/own/.wh..wh..opq tree/tool; chown 200000:5 tree/*; chmod 6710 tree/tool; chmod 0 tree/own")
    raw_sockets = bytes.fromhex("0100000200200000" + "00" * 12)
    os.setxattr(node.folder + "/tree/tool", "security.capability", raw_sockets)
    node.sh("tar --xattrs --xattrs-include='*' -czf tree.tgz -C tree .; aether image import tree.tgz")
    files = node.sh("realpath state/images/layers/*/files")
    same(node.sh(f"stat -c %u:%g:%a {files} {files}/*").split(), ["0:0:755", "200000:5:0", "200000:5:6710"])
    same(os.getxattr(files + "/tool", "security.capability"), raw_sockets)
    same(os.getxattr(files + "/own", "trusted.overlay.opaque"), b"y")
    import_box(node, 1)
    same(node.confined("unpack"), [])


main()
