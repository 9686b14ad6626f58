"""Egress to TCP ports, and to the node's loopback."""

import hashlib
import socketserver
import threading

from chats import FAST
from node import free_port, main, same, scenario, until, write


class Digest(socketserver.StreamRequestHandler):
    """Speaks first, like SSH and MySQL, and answers when the client has shut its side down."""

    def handle(self):
        self.wfile.write(b"hello\n")
        self.wfile.write(hashlib.md5(self.rfile.read()).hexdigest().encode())


def serve():
    server = socketserver.ThreadingTCPServer(("127.0.0.1", free_port()), Digest)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_address[1]


@scenario
def named_ports_take_any_protocol(node):
    port, other = serve(), serve()
    write(node.folder + "/hosts", "127.0.0.1 localhost db.test\n")
    node.start(prefix="unshare --mount sh -c 'mount --bind hosts /etc/hosts && exec \"$@\"' -", rate=FAST, agents={"spares": 0})
    digest = hashlib.md5(bytes(3_000_000)).hexdigest()

    def talk(name, host, to):
        return node.result(f"aether exec {name} -- sh -c 'head -c 3000000 /dev/zero | busybox nc {host} {to}'").stdout

    for name in ["cell", "machine"]:
        node.sh(f"aether agent create {name} --isolation {name} -m 256Mi --private --egress-tcp db.test:{port} --egress localhost:{other}")
        same(talk(name, "db.test", port), "hello\n" + digest)
        # Neither another port of that host, nor another protocol where the rule is for HTTP.
        assert "hello" not in talk(name, "db.test", other) + talk(name, "127.0.0.1", other)
        node.sh(f"aether agent hibernate {name}")
        same(talk(name, "db.test", port), "hello\n" + digest)
        assert f"CONNECT db.test:{port}: connected" in node.sh(f"aether agent logs {name} --source egress")
        # The other ports of localhost are the agent's own.
        same(node.sh(f"aether exec {name} -- sh -c 'echo $no_proxy'"), "localhost,127.0.0.1,::1")
        node.apply("Agent", name, isolation=name, memory="256Mi")
        until(lambda name=name: "db.test" not in node.sh(f"aether exec {name} -- cat /etc/hosts"))
        same(talk(name, "127.77.0.1", port), "")
    for host in ["db.test", "*.test:22", "*:22"]:
        node.refuses(f"aether agent create bad --egress-tcp '{host}'", "HOST:PORT, without *")


main()
