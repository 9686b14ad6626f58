"""The daemon, started the way Aurae's `auraed` is."""

import glob
import os
import stat
import subprocess

import grpc
from aurae_suite import Client, answers, cell_stubs, cells, certificates, fails
from node import (
    PATIENCE,
    PROGRAMS,
    Node,
    free_port,
    main,
    read,
    same,
    scenario,
    until,
    write,
)

CERTIFICATES = "--ca-crt pki/ca.crt --server-crt pki/_signed.server.crt --server-key pki/server.key"


def start(node: Node, command: str, log: str = "log") -> subprocess.Popen[str]:
    path = write(f"{node.folder}/{log}", "")
    daemon: subprocess.Popen[str] = node.spawn(f"{command} >>{log} 2>&1")
    until(lambda: daemon.poll() is not None or "gateway listens" in read(path))
    assert daemon.poll() is None, read(path)
    return daemon


@scenario
def flags_without_a_command(node: Node) -> None:
    files = certificates(node)
    node.sh("mv pki/server.key elsewhere.key; mv pki/_signed.server.crt elsewhere.crt")
    address = f"127.0.0.1:{free_port()}"
    flags = "--ca-crt pki/ca.crt --server-crt elsewhere.crt --server-key elsewhere.key"
    daemon = start(node, f"aetherd -v -s {address} -l lib -r run {flags} --listen 127.0.0.1:{node.port}")
    try:
        aurae = Client(address, *files)
        answers(aurae)
        aurae.allocate("a")
        pid = aurae.start("a", "x", "exec sleep 1000").pid
        node.sh("test -d lib/aether/store; test ! -e lib/aether/run; test ! -e run/aurae.sock")
        settings = "curl -sf --unix-socket run/aether/aetherd.sock http://localhost/v1/settings"
        assert '"level":"trace"' in node.sh(settings)
        daemon.terminate()
        same(daemon.wait(PATIENCE), 0)
        node.sh(f"test -e /proc/{pid}/cwd")
    finally:
        daemon.kill()
        daemon.wait()
        node.sh("aetherd end-work --library-dir lib --runtime-dir run")
    node.sh(f"test ! -e /proc/{pid}/cwd")


@scenario
def a_link_named_auraed_has_its_defaults(node: Node) -> None:
    files = certificates(node)
    node.sh(f"ln -s {PROGRAMS}/aetherd auraed; mkdir -p etc/aurae; cp -r pki etc/aurae")
    private = "mount -t tmpfs none /run; mount -t overlay -o lowerdir=etc:/etc none /etc; exec ./auraed --root state"
    daemon = start(node, f"unshare --mount sh -ec '{private}'")
    answers(Client(f"unix:{node.root}/run/aurae.sock", *files))
    daemon.terminate()
    same(daemon.wait(PATIENCE), 0)
    daemon = start(node, f"unshare --mount sh -ec '{private.replace('--root state', '-l lib')}'")
    answers(Client(f"unix:/proc/{daemon.pid}/root/run/aurae/aurae.sock", *files))
    same(node.sh("./auraed --version"), node.sh("aetherd version"))
    node.sh("./auraed spawn --help | grep -q bundle")


@scenario
def nested_beside_the_outer_daemon(node: Node) -> None:
    files = certificates(node)
    shared = f"{CERTIFICATES} --runtime-dir run --library-dir lib"
    start(node, f"aetherd {shared} --listen 127.0.0.1:{node.port}")
    nested = start(node, f"aetherd --socket run/inner.sock --nested {shared}", "nested.log")
    path = node.folder + "/run/inner.sock"
    try:
        assert "does not use --ca-crt, --server-crt, --server-key" in read(node.folder + "/nested.log")
        same(stat.S_IMODE(os.stat(path).st_mode), 0o600)
        assert f"pid={nested.pid}," not in node.sh("ss -Hltnp")
        # Aurae's clients send this authority.
        inner = cell_stubs.CellServiceStub(grpc.insecure_channel("unix:" + path, [("grpc.default_authority", "null")]))
        inner.Allocate(cells.CellServiceAllocateRequest(cell={"name": "a"}), timeout=PATIENCE)
        request = cells.CellServiceStartRequest(cell_name="a", executable={"name": "x", "command": "exec sleep 1000"})
        pid = inner.Start(request, timeout=PATIENCE).pid
        assert not Client(f"unix:{node.folder}/run/aurae.sock", *files).call("List").cells
        with fails("UNAVAILABLE"):
            outer = cell_stubs.CellServiceStub(grpc.insecure_channel(f"unix:{node.folder}/run/aurae.sock"))
            outer.List(cells.CellServiceListRequest(), timeout=PATIENCE)
        # The account is checked even if the mode lets it in.
        call = (
            r"printf '\0\0\0\0\0' | setpriv --reuid 65534 --regid 65534 --clear-groups curl -si --http2-prior-knowledge"
            f" --data-binary @- -H content-type:application/grpc --unix-socket {path}"
            " http://null/aurae.cells.v0.CellService/List"
        )
        assert "grpc-status: 7" in node.sh(f"chmod 755 run; chmod 666 {path}; {call}")
    finally:
        nested.terminate()
        same(nested.wait(PATIENCE), 0)
    node.sh(f"test ! -e /proc/{pid}/cwd")


@scenario
def wrong_flags(node: Node) -> None:
    certificates(node)
    for flags, message, status in [
        ("--nested -s 127.0.0.1:1", "accepted: the path of a Unix socket", 2),
        ("-s " + "x" * 108, "up to 107 bytes", 2),
        ("-s ''", "--socket is empty", 2),
        ("--root state", "--root and --library-dir", 2),
        ("-v --log-level info", "--verbose and --log-level", 2),
        ("--ca-crt missing.crt", f"--ca-crt: {node.folder}/missing.crt", 1),
    ]:
        result = node.result(f"aetherd -l lib -r run {flags}")
        assert result.returncode == status and message in result.stderr, result
    same(glob.glob(node.folder + "/lib*"), [])
    wrong_key = CERTIFICATES.replace("server.key", "client.nova.key")
    node.refuses(f"aetherd -l lib -r run {wrong_key}", "--server-crt or --server-key cannot be used")
    assert "Run the daemon" in node.sh("aetherd")


main()
