"""Commands, terminals and files inside sandboxes, with E2B's SDK, unmodified."""

import asyncio
import contextlib
import hashlib
import io
import json
import os
import random
import shlex
import struct
import sys
from concurrent.futures import ThreadPoolExecutor

import e2b
import requests
from chats import FAST, ask, nothing_is_left
from e2b import AsyncSandbox, CommandExitException, PtySize, Sandbox
from guests import image
from node import PATIENCE, SEARCH_PATH, main, same, scenario, until

SEED = int(os.environ.get("AETHER_SEED", random.randrange(1 << 32)))
chance = random.Random(SEED)
session = requests.Session()


@contextlib.contextmanager
def raises(kind, message=""):
    try:
        yield
    except kind as error:
        assert message in str(error), repr(error)
    else:
        raise AssertionError(f"no {kind.__name__}: {message}")


def run(box, command, **options):
    return box.commands.run(command, **{"timeout": 300} | options).stdout.strip()


def start(box, command, **options):
    return box.commands.run(command, **{"background": True, "timeout": 0} | options)


def runs(box, pattern):
    """The bracket keeps grep from finding itself."""
    return run(box, f"grep -la '[{pattern[0]}]{pattern[1:]}' /proc/[0-9]*/cmdline 2>/dev/null || :") != ""


def read_until(handle, wanted):
    text = ""
    for output, _, terminal in handle:
        text += output or (terminal or b"").decode()
        if wanted in text:
            return text
    raise AssertionError(text)


def post(box, path, data, kind="application/json", **headers):
    headers |= {"content-type": kind, "x-access-token": box._envd_access_token, "e2b-sandbox-id": box.sandbox_id}
    return session.post(os.environ["E2B_SANDBOX_URL"] + path, data=data, headers=headers, timeout=2 * PATIENCE, stream=True)


def stream(box, path, message, **headers):
    data = json.dumps(message).encode()
    with post(box, path, struct.pack(">BI", 0, len(data)) + data, "application/connect+json", **headers) as response:
        while head := response.raw.read(5):
            yield json.loads(response.raw.read(struct.unpack(">BI", head)[1]))


def users(box):
    same(run(box, "echo $(id -un) $(id -gn) $PWD $HOME $USER"), "user user /home/user /home/user user")
    same(run(box, "echo $(id -u) $PWD", user="root"), "0 /root")
    same(run(box, "grep CapEff /proc/self/status").split()[1], "0" * 16)
    same(box.commands.run("echo a >/dev/stderr").stderr, "a\n")
    with raises(CommandExitException, "ermission denied"):
        run(box, "touch /etc/mine")
    same(run(box, "echo a | sudo tee /etc/mine >/dev/null; stat -c %U /etc/mine; sudo -u user id -un"), "root\nuser")
    same(run(box, "cd /tmp; sudo A=b sh -c 'echo $A $PWD; exit 7'; echo $?; sudo -i pwd"), "b /tmp\n7\n/root")
    with raises(CommandExitException, "accepted: -u USER"):
        run(box, "sudo -X true")
    with raises(e2b.AuthenticationException, 'no user "nobody-at-all"'):
        run(box, "true", user="nobody-at-all")
    with raises(e2b.InvalidArgumentException, "cwd /home/user/missing"):
        run(box, "true", cwd="~/missing")


def commands(box):
    with ThreadPoolExecutor(8) as pool:
        same(list(pool.map(lambda n: run(box, f"echo {n}"), range(24))), [str(n) for n in range(24)])
    same(run(box, "seq 1000000").split(), [str(n + 1) for n in range(1000000)])
    same(run(box, "cat; echo a > >(sed s/a/b/); wait $!"), "b")
    # Its children hold the pipes, and live on.
    same(run(box, "sleep 9001 & (while echo a >&2; do sleep 0.01; done) & echo $! >chatty; echo left"), "left")
    assert runs(box, "sleep.9001")
    run(box, "kill $(cat chatty)")

    tree = start(box, "sleep 9002 & sudo sh -c 'echo up; sleep 9002'; :")
    read_until(tree, "up")
    assert tree.pid in [each.pid for each in box.commands.list()] and tree.kill() and not tree.kill()
    with raises(CommandExitException, "code -1"):
        tree.wait()
    with raises(e2b.TimeoutException):
        run(box, "sleep 9002; :", timeout=0.5)
    until(lambda: not runs(box, "sleep.9002"))
    until(lambda: run(box, "grep -l '^State:.Z' /proc/[0-9]*/status 2>/dev/null || :") == "")

    content = chance.randbytes(300_000)
    digest = start(box, "sha256sum", stdin=True)
    digest.send_stdin(content[:200_000])
    box.commands.stream_input(digest.pid, [content[200_000:250_000], content[250_000:]])
    digest.close_stdin()
    same(digest.wait().stdout[:64], hashlib.sha256(content).hexdigest())
    deaf = start(box, "sleep 9003")
    with raises(e2b.SandboxException, "was not asked for"):
        deaf.send_stdin("a")
    deaf.kill()


def reattaching(box):
    job = start(box, "echo first; until [ -e go ]; do sleep 0.02; done; echo last; exit 3")
    job.disconnect()
    box.files.write("go", "")
    until(lambda: not box.commands.list())
    try:
        result = box.commands.connect(job.pid).wait()
    except CommandExitException as error:
        result = error
    same((result.stdout, result.exit_code), ("first\nlast\n", 3))

    dialogue = start(box, "cat", stdin=True)
    dialogue.send_stdin("old\n")
    read_until(dialogue, "old")
    dialogue.disconnect()
    # Until the runtime has no connection but this one.
    until(lambda: run(box, "grep -cE ': 0100007F:1BA7 [^ ]+ 0[18]' /proc/net/tcp") == "1")
    box.commands.send_stdin(dialogue.pid, "new\n")
    again = box.commands.connect(dialogue.pid)
    again.close_stdin()
    same(again.wait().stdout, "new\n")

    def accounted(result):
        return sum(int(notice[1:].split()[0]) for notice in result.stderr.splitlines()) + len(result.stdout)

    def resident():
        return int(run(box, "grep RssAnon /proc/$PPID/status").split()[1])

    before, unread = resident(), start(box, "head -c 300000000 /dev/zero; echo end")
    unread.disconnect()
    until(lambda: not box.commands.list())
    result = box.commands.connect(unread.pid).wait()
    same(accounted(result), 300_000_004)
    assert result.stdout.endswith("end\n") and resident() - before < 30_000

    # The first client stays connected, and reads nothing.
    stalled = start(box, "read; head -c 20000000 /dev/zero", stdin=True)
    second = box.commands.connect(stalled.pid, timeout=0)
    second.send_stdin("\n")
    same(accounted(second.wait()), 20_000_000)
    stalled.disconnect()


def terminals(box):
    terminal = box.pty.create(PtySize(rows=24, cols=80), timeout=0)
    box.pty.resize(terminal.pid, PtySize(rows=31, cols=99))
    box.pty.send_stdin(terminal.pid, b"stty size </dev/tty; sleep 9004\n")
    until(lambda: runs(box, "sleep.9004"))
    box.pty.send_stdin(terminal.pid, b"\x03")
    until(lambda: not runs(box, "sleep.9004"))
    box.pty.send_stdin(terminal.pid, b"exit 0\n")
    output = []
    terminal.wait(on_pty=output.append)
    assert b"31 99" in b"".join(output), output


def files(box):
    names = ['a "b";c', "d\\e", "f/g/ü\u0301+%20&", "/tmp/h"]
    entries = [{"path": name, "data": chance.randbytes(size)} for name, size in zip(names, [0, 1, 18_500, 200_000])]
    written = box.files.write_files(entries + [{"path": f"many/{n}", "data": ""} for n in range(200)])
    same([each.path for each in written[:4]], [os.path.join("/home/user", name) for name in names])
    for entry in entries:
        same(box.files.read(entry["path"], "bytes"), entry["data"])
    same(len(box.files.list("~/many")), 200)
    same(
        [(each.name, each.owner) for each in box.files.list("f", depth=9)],
        [("g", "user"), ("ü\u0301+%20&", "user")],
    )
    large = chance.randbytes(1 << 20) * 8
    for options in [{}, {"gzip": True}, {"use_octet_stream": False}]:
        large = large[1:]
        box.files.write("large", io.BytesIO(large), **options)
        assert box.files.read("large", "bytes", gzip="gzip" in options) == large
    assert "Name:" in box.files.read("/proc/1/status")

    box.files.write("/opt/kept", "old", user="root", metadata={"Key": "value"})
    for path in ["/opt/kept", "/opt/new"]:
        broken = post(
            box, f"/files?username=root&path={path}", b"no", "application/octet-stream", **{"content-encoding": "gzip"}
        )
        same((broken.status_code, "not valid gzip" in broken.json()["message"]), (400, True))
    kept = box.files.get_info("/opt/kept")
    same((kept.size, kept.owner, kept.metadata, box.files.exists("/opt/new")), (3, "root", {"key": "value"}, False))
    same(box.files.rename("/tmp/h", "moved/h").size, 200_000)
    run(box, "mkfifo pipe; ln -s nowhere dangling; ln -s . loop; touch -d @999999999999 late")
    same({each.name: each.symlink_target for each in box.files.list(".", depth=9)}["dangling"], "nowhere")
    for action in [box.files.read, box.files.list, box.files.make_dir, lambda path: box.files.write(path, "a")]:
        with raises(e2b.InvalidArgumentException, "/home/user/pipe"):
            action("pipe")
    with raises(e2b.InvalidArgumentException, "path is empty"):
        box.files.remove("")


def watching(box):
    box.files.make_dir("watched")
    polled, seen = box.files.watch_dir("watched", recursive=True), set()

    def has(*wanted):
        seen.update((event.name, event.type.value) for event in polled.get_new_events())
        return seen >= set(wanted)

    run(box, "mkdir -p a/b/c; echo 1 >a/b/c/d", cwd="watched")
    until(lambda: has(("a/b/c", "create"), ("a/b/c/d", "write")))
    run(box, "mv a z", cwd="watched")
    until(lambda: has(("a", "rename"), ("z", "create")))
    run(box, "chmod 600 z/b/c/d; rm -r z", cwd="watched")
    until(lambda: has(("z/b/c/d", "chmod"), ("z/b/c/d", "remove"), ("z", "remove")))
    polled.stop()

    async def streamed():
        same_box, events = await AsyncSandbox.connect(box.sandbox_id), asyncio.Queue()
        handle = await same_box.files.watch_dir("watched", events.put_nowait, include_entry=True, timeout=0)
        await same_box.files.write("watched/new", "")
        same((await asyncio.wait_for(events.get(), 2 * PATIENCE)).entry.path, "/home/user/watched/new")
        await handle.stop()

    asyncio.run(streamed())


def the_protocol(box):
    request = {"process": {"cmd": "sh", "args": ["-c", "sleep 9005"]}, "tag": "mine"}
    *_, end = stream(box, "/process.Process/Start", request, **{"connect-timeout-ms": "100"})
    same(end["error"]["code"], "deadline_exceeded")
    *_, last, end = stream(box, "/process.Process/Connect", {"process": {"tag": "mine"}})
    same((last["event"]["end"]["status"], end), ("signal: killed", {}))
    headers = {"connect-timeout-ms": "600000", "keepalive-ping-interval": "1"}
    events = stream(box, "/process.Process/Start", request, **headers)
    pid = next(events)["event"]["start"]["pid"]
    same(next(events), {"event": {"keepalive": {}}})
    events.close()
    assert box.commands.kill(pid)
    for process, message in [({"cmd": "/missing"}, "not in the sandbox"), ({"cmd": "sh", "envs": {"=": ""}}, "envs.=")]:
        assert message in next(stream(box, "/process.Process/Start", {"process": process}))["error"]["message"]
    same(post(box, "/process.Process/List", b"", "application/proto").json()["code"], "unimplemented")

    fields = "process pid tag signal input stdin pty size cols path depth source watcherId recursive".split()  # noqa: SIM905

    def value(depth):
        if depth and chance.random() < 0.6:
            return {name: value(depth - 1) for name in chance.sample(fields, 5)}
        return chance.choice([None, -1, 2**64, 1.5, True, "a\0", "x" * 5000, "junk", [], [1]])

    methods = [f"/process.Process/{name}" for name in ["Update", "SendInput", "SendSignal", "CloseStdin"]]
    methods += [f"/filesystem.Filesystem/{name}" for name in ["Stat", "ListDir", "Move", "GetWatcherEvents"]]
    for _ in range(40):
        response = post(box, chance.choice(methods), json.dumps(value(2)))
        assert response.status_code in [200, 400, 404], response.text


@scenario
def inside_a_sandbox(node):
    print(f"AETHER_SEED={SEED}")
    node.start(rate=FAST, agents={"e2b": {"isolation": "cell", "memory": "256Mi", "egress": []}})
    lines = node.sh("aether agent e2b-env").splitlines()
    os.environ.update(shlex.split(line)[1].split("=", 1) for line in lines)
    with Sandbox.create(timeout=3000) as box:
        for part in [users, commands, reattaching, terminals, files, watching, the_protocol]:
            part(box)
        # What it writes over the node's root is its own, and lasts. It reads no more than any account.
        assert not os.path.exists("/etc/mine")
        with raises(CommandExitException, "/etc/shadow"):
            run(box, "cat /etc/shadow", user="root")
        same(run(box, f"ls -A /home; ls -A {node.root} 2>/dev/null || :", user="root"), "user")
        box.pause()
        same(node.sh(f"aether agent exec {box.sandbox_id} -- /usr/local/bin/sudo -u user id -un"), "user")
        same(run(box.connect(), "sudo cat /etc/mine; ls go"), "a\ngo")

    image(node)
    with Sandbox.create("box", timeout=3000) as box:
        same(run(box, "echo $0 $(id -un) $PWD $A $(sudo id -u)"), "/bin/sh user /home/user image 0")
    node.sh("aether agent create plain --isolation cell")
    same(ask(node, "plain", "run touch /a 2>/dev/null || ls -A /home | wc -l"), "0")
    node.sh("aether agent delete plain")
    nothing_is_left(node)


def script_for_a_machine():
    with Sandbox.create(timeout=3000, request_timeout=600) as box:
        same(run(box, "a=(x y); echo ${a[1]} $(id -un) $PWD $(sudo id -u)"), "y user /home/user 0")
        same(box.files.write("a", "b", metadata={"c": "d"}).metadata, box.files.get_info("a").metadata)
        # The guest's kernel is older than the node's may be.
        broken = post(box, "/files?path=a", b"no", "application/octet-stream", **{"content-encoding": "gzip"})
        same(broken.status_code, 400)
        terminal = box.pty.create(PtySize(rows=24, cols=80), timeout=0)
        job = start(box, "echo before; until [ -e go ]; do sleep 0.2; done; cat a")
        box.pty.send_stdin(terminal.pid, b"kept=41\n")
        box.pause()
        box.connect().files.write("go", "")
        same(box.commands.connect(job.pid, timeout=0).wait().stdout, "before\nb")
        terminal = box.pty.connect(terminal.pid, timeout=0)
        box.pty.send_stdin(terminal.pid, b"echo is$((kept + 1))\n")
        read_until(terminal, "is42")


def on_a_machine(node):
    """bash, `user` and sudo; a command and a terminal outlast a pause. Best with `agents.e2b.memory` of 256Mi."""
    program = "import agent_envd; agent_envd.script_for_a_machine()"
    node.sh(f"eval \"$(aether agent e2b-env)\"; PYTHONPATH={SEARCH_PATH} {sys.executable} -B -c '{program}'")


if __name__ == "__main__":
    main()
