"""The guide to high availability works as it is written, on hosts that lose their power while clients write."""

import re

from guides import blocks, follow
from hosts import document
from managed_hosts import ManagedHosts, Writers
from node import PROJECT, main, read, same, scenario, until

WEB = """import http.server
class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version, wbufsize = "HTTP/1.1", -1
    def do_GET(self):
        self.send_response(200); self.send_header("content-length", 0); self.end_headers()
    def log_message(self, *_):
        pass
http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()"""


def section(title):
    page = read(PROJECT + "/docs/guides/high-availability.md") + "\n"
    return next(text for text in page.split("\n## ") if text.startswith(title))


def follow_on(hosts, title):
    """Runs each command of a section on the host that its prompt names, with the latest token that was printed."""
    token = hosts["c1"].folder + "/token"
    steps = re.split(r"^(\w+)\$ sudo ", "".join(blocks(section(title), "console")), flags=re.MULTILINE)[1:]
    assert steps
    for name, step in zip(steps[::2], steps[1::2], strict=True):
        command, printed = step.split("\n", 1)
        print(name, command, flush=True)
        assert command.startswith("aether "), command
        command = command.replace("TOKEN", f"$(cat {token})")
        if "aether-join-1" in printed:
            command = f"{{ {command} | tee {token}; }}"
        command += " 2>&1"
        if "[y/N] y" in printed:
            # A terminal would echo the answer.
            command = f"echo y | {command} | sed 's/y.N. /&y\\n/'"
        follow(hosts[name], f"```console\n$ {command}\n{printed}```")


def serve_on(hosts, name):
    container = {"name": "main", "command": ["/usr/bin/python3", "-c", WEB], "probes": {"readiness": {"tcp": 8000}}}
    hosts.apply(
        document("Pod", "web", {"node": name}, containers=[container]),
        document("Route", "web", host="web.localhost", paths=[{"pod": "web", "port": 8000}]),
    )
    until(lambda: hosts.visit(name)[0] == 200)


@scenario
def three_hosts_survive_one_loss_and_recover_from_two(_):
    with ManagedHosts() as hosts:
        first, second, third = [hosts.standalone(name) for name in ["c1", "c2", "c3"]]
        first.apply("Cell", "old")
        first.apply("Process", "old/sleeper", command=["/bin/sleep", "86399"])
        sleeper = first.sh("pgrep -x -f '/bin/sleep 86399'")
        follow_on(hosts, "Set it up")
        same(first.sh("pgrep -x -f '/bin/sleep 86399'"), sleeper)
        same(hosts.node_of("cell old"), "c1")
        hosts.wait_until_connected("c1", "c2", "c3")

        # A follower is lost, and its replacement has its name.
        with Writers([first, second, third], "follower") as early:
            early.wait_for_more()
            hosts.crash("c2")
            early.wait_for_more()
            hosts.wait_until_connected("c1", "c3")
            hosts.wait_connected("c2", connected=False)
            third.sh("aether node remove c2")
            second = hosts.standalone("c2b", host_name="c2")
            second.sh("aether node join -", third.sh("aether node token --control-plane"))
            early.wait_for_more()
        same(early.missing_on(second), [])
        hosts.wait_until_connected("c1", "c2b", "c3")

        # The first host, which has been the leader, is lost.
        hosts.leader = third
        fourth = hosts.standalone("c4")
        with Writers([first, second, third], "leader") as late:
            late.wait_for_more()
            hosts.crash("c1")
            late.wait_for_more()
            hosts.wait_until_connected("c2b", "c3")
            hosts.wait_connected("c1", connected=False)
            follow_on(hosts, "Replace a lost control plane")
            late.wait_for_more()
        same(hosts.voters("c4"), ["c2", "c3", "c4"])
        same(early.missing_on(fourth) + late.missing_on(fourth), [])

        third.refuses("aether node recover-quorum --force", "etcd has a quorum")
        serve_on(hosts, "c3")
        with hosts.load("c3"):
            hosts.crash("c2b")
            hosts.crash("c4")
            until(lambda: hosts.place("c3").get("etcd", {}).get("quorum") is False)
            until(lambda: hosts.place("c3").get("role") == "follower")
            assert "nothing was changed" in third.sh("aether node recover-quorum", "n\n", status=1)
            follow_on(hosts, "Recover from a lost quorum")
        same(early.missing_on(third) + late.missing_on(third), [])
        third.apply("Cell", "new")
        until(lambda: [node["metadata"]["name"] for node in third.get("nodes")["items"]] == ["c3"])

        # Together, the two old members would have a quorum.
        for name in ["c2b", "c4"]:
            hosts.reconnect(name)
        returning = [
            member.spawn(f"{member.prefix} aetherd run --root {member.root} -c aetherd.yaml >>log 2>&1")
            for member in [second, fourth]
        ]
        until(lambda: all(daemon.poll() == 1 for daemon in returning))
        for name in ["c2b", "c4"]:
            assert "was removed from its cluster" in hosts[name].log()
            same(hosts.etcd_pid(name), None)
        same(hosts.voters("c3"), ["c3"])

        hosts.standalone("c5").sh("aether node join -", third.sh("aether node token --control-plane"))
        same(hosts.voters("c5"), ["c3", "c5"])


main()
