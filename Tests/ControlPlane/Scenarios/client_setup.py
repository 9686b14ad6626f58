"""The command line in its user's surroundings: the file of contexts, sudo, proxies, prompts and a frozen daemon."""

import base64
import http.server
import os
import pty
import pwd
import select
import signal
import socket
import threading

from node import PATIENCE, main, read, same, scenario, until
from reverse_proxy import start_nginx


def start_with_user(node, **configuration):
    """Starts the daemon, and writes a token to the file `token`. Returns the command that logs in with it."""
    node.start(**configuration)
    node.sh("aether user add ada --role admin --team root; aether user token ada >token")
    return f"aether login --server https://127.0.0.1:{node.port} --token token"


@scenario
def parallel_logins_keep_all_contexts(node):
    login = start_with_user(node)
    node.sh(f"for i in 1 2 3 4 5 6 7 8; do {login} --context c$i & done; wait")
    same(node.sh("aether config list -o json | jq -r '.items[].name' | sort | xargs"), "c1 c2 c3 c4 c5 c6 c7 c8")


@scenario
def a_linked_file_of_contexts_stays_a_link(node):
    login = start_with_user(node)
    node.sh(f"mkdir dotfiles; touch dotfiles/aether.yaml; ln -s dotfiles/aether.yaml client.yaml; {login}")
    same(os.readlink(node.folder + "/client.yaml"), "dotfiles/aether.yaml")
    assert "current: local" in read(node.folder + "/dotfiles/aether.yaml")
    same(node.sh("stat -c %a dotfiles/aether.yaml"), "600")


@scenario
def sudo_leaves_the_contexts_to_their_user(node):
    login = start_with_user(node)
    node.sh("install -d -o 1000 -g 1000 own; install -d -o 1001 -g 1001 other")
    for home, owner in [("own", "1000:1000"), ("own", "1000:1000"), ("other", "0:0")]:
        node.sh(f"env -u AETHER_CONFIG HOME=$PWD/{home} SUDO_UID=1000 {login}")
        same(node.sh(f"stat -c %u:%g {home}/.aether {home}/.aether/config.yaml").split(), [owner, owner])


class Tunnel(http.server.BaseHTTPRequestHandler):
    """A proxy with a login, for which every name is this host."""

    def do_CONNECT(self):
        is_known = self.headers["Proxy-Authorization"] == "Basic " + base64.b64encode(b"ada:p@ss").decode()
        self.send_response(200 if is_known else 407)
        self.end_headers()
        if not is_known:
            return
        with socket.create_connection(("127.0.0.1", int(self.path.rpartition(":")[2]))) as target:
            while True:
                source = select.select([self.connection, target], [], [])[0][0]
                if not (data := source.recv(65536)):
                    return
                (self.connection if source is target else target).sendall(data)

    def log_message(self, *_):
        pass


@scenario
def requests_and_terminals_pass_a_proxy(node):
    start_with_user(node, serverNames=["daemon.test"])
    node.apply("Cell", "shop", hostname="till")
    proxy = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Tunnel)
    threading.Thread(target=proxy.serve_forever, daemon=True).start()
    address = f"127.0.0.1:{proxy.server_port}"
    remote = f"AETHER_TOKEN=$(cat token) AETHER_SERVER=https://daemon.test:{node.port} aether"
    node.refuses(f"HTTPS_PROXY=http://{address} {remote} get cells", "set AETHER_PROXY")
    same(node.sh(f"AETHER_PROXY=http://ada:p%40ss@{address} {remote} exec shop -- hostname"), "till")
    node.refuses(f"AETHER_PROXY=http://{address} {remote} get cells", "407")
    node.refuses(f"AETHER_PROXY={address} {remote} get cells", "accepted: http://")
    node.sh("AETHER_PROXY=http://127.0.0.1:1 aether get cells")


@scenario
def terminals_pass_a_reverse_proxy_with_a_path_and_older_tls(node):
    start_with_user(node)
    node.apply("Cell", "shop", hostname="till")
    url = start_nginx(node, "/aether")
    same(node.sh(f"AETHER_TOKEN=$(cat token) aether --server {url} --ca front.pem exec shop -- hostname"), "till")


@scenario
def a_typed_secret_can_be_corrected(node):
    node.start()
    keyboard, terminal = pty.openpty()
    command = node.spawn("aether secret create db password=- 2>prompt", stdin=terminal)
    until(lambda: "password:" in node.result("cat prompt").stdout)
    os.write(keyboard, "wrong\x15huntä\x7fer3\x7f2\r".encode())
    same(command.wait(PATIENCE), 0)
    node.apply("Cell", "shop", mounts=[{"secret": "db", "target": "/run/db"}])
    same(node.sh("aether exec shop -- cat /run/db/password"), "hunter2")


@scenario
def a_frozen_daemon_does_not_hang_commands(node):
    node.start()
    node.daemon.send_signal(signal.SIGSTOP)
    result = node.result("aether ps")
    assert result.returncode == 7 and "has answered nothing" in result.stderr, result


@scenario
def contexts_are_found_without_the_variable_home(node):
    home = pwd.getpwuid(os.geteuid()).pw_dir
    same(node.sh("env -u HOME -u AETHER_CONFIG aether config path"), home + "/.aether/config.yaml")


@scenario
def wide_characters_keep_columns_aligned(node):
    node.start()
    for name, text in [("a", "日本語"), ("b", "née"), ("c", "🙂x")]:
        node.apply("Config", name, wait=None, data={"text": text})
    table = node.sh("aether get configs -o custom-columns=TEXT:.spec.data.text,NAME:.metadata.name")
    same(table.splitlines(), ["TEXT    NAME", "日本語  a", "née     b", "🙂x     c"])


@scenario
def redirected_output_of_a_terminal_comes_with_a_warning(node):
    node.start()
    node.apply("Cell", "shop")
    for options, redirection, warns in [("-it", ">dump", True), ("-it", "", False), ("-i", ">dump", False)]:
        screen = node.sh(f"script -qec 'aether exec {options} shop -- echo data {redirection}' /dev/null")
        same("damages dumps" in screen, warns)


@scenario
def a_value_of_several_lines_in_an_env_file_comes_with_a_warning(node):
    node.start()
    node.sh("mkdir -p files/bin; cp /bin/busybox files/bin; tar -C files -cf box.tar .")
    node.sh("aether image import box.tar --name box; cat >values", 'ONE="whole"\nKEY="first\nsecond"\n')
    errors = node.result("aether run --rm --env-file values box -- /bin/busybox true").stderr
    assert "quote of KEY is not closed" in errors and "ONE" not in errors and "first" not in errors, errors


@scenario
def cp_explains_a_colon_in_a_local_name(node):
    node.refuses("aether cp dump-22:34.sql web:/tmp", "start a local path that contains a colon with ./")


main()
