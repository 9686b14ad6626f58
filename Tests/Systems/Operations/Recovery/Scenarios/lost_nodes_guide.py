"""The guide to lost nodes works as it is written, with a real PostgreSQL whose rows are counted."""

import base64
import glob
import json
import os
import re
import shutil

from cluster import Cluster
from etcd_servers import Etcd
from guides import blocks, follow
from holders import declare_backup, document, shut_down
from node import PROJECT, free_port, main, read, same, scenario, until, write

POSTGRES = max(glob.glob("/usr/lib/postgresql/*/bin"))
DATABASE = f"""test -d /srv/db || {POSTGRES}/initdb -U shop --wal-segsize 1 /srv/db
rm -f /srv/db/postmaster.pid; exec {POSTGRES}/postgres -D /srv/db -k '' -c dynamic_shared_memory_type=mmap"""
PSQL = [POSTGRES + "/psql", "-h", "127.0.0.1", "-U", "shop", "-XAt", "postgres", "-c"]
# It listens once the database answers. A POST adds as many orders as its path says.
WEB = f"""import http.server, subprocess, time
sql = lambda statement: subprocess.run({PSQL} + [statement], capture_output=True, text=True)
while sql("create table if not exists orders (n int)").returncode: time.sleep(0.2)
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200); self.end_headers()
        self.wfile.write(sql("select count(*) || ' orders' from orders").stdout.encode())
    def do_POST(self):
        sql("insert into orders select generate_series(1, %d)" % int(self.path[1:])); self.do_GET()
http.server.HTTPServer(("", 8080), Handler).serve_forever()"""


def shop(port):
    database = {"name": "db", "command": ["sh", "-c", DATABASE], "user": 65534, "stop": {"signal": "SIGINT"}}
    database["mounts"] = [{"volume": "data", "target": "/srv"}]
    web = {
        "name": "web",
        "command": ["python3", "-c", WEB],
        "stop": {"signal": "SIGINT"},
        "probes": {"readiness": {"tcp": 8080}},
    }
    return json.dumps(document("Pod", "shop", containers=[database, web], ports=[{"port": 8080, "hostPort": port}]))


def add_control_plane(cluster, name, etcd, key):
    member = cluster.control_plane(name, start=False, store=etcd.store())
    path = write(member.folder + "/cluster.key", key)
    os.chmod(path, 0o600)
    member.configuration["cluster"]["keyFile"] = path
    member.start()
    cluster.wait_connected(name)
    return member


def follow_on(hosts, section):
    """Runs each command on the host that its prompt names. The scenario itself starts and stops daemons."""
    steps = re.split(r"^(\w+)\$ (?:sudo )?", "".join(blocks(section, "console")), flags=re.MULTILINE)[1:]
    assert steps
    for name, step in zip(steps[::2], steps[1::2], strict=True):
        print(name, step.splitlines()[0], flush=True)
        if step.startswith("systemctl start"):
            hosts[name].start()
            until(lambda name=name: hosts[name].get("node w2")["status"].get("connected"))
        elif not step.startswith("systemctl stop"):
            step = re.sub(r"^aetherd (\w+)", r"aetherd \1 --root state -c aetherd.yaml", step)
            follow(hosts[name], f"```console\n$ {step}```")


def lose(member):
    shut_down(member)
    shutil.rmtree(member.root)
    write(member.folder + "/aetherd.yaml", "")


@scenario
def from_lost_nodes_to_a_serving_application(_):
    port = free_port()
    with Etcd() as etcd, Cluster() as cluster:
        key = base64.b64encode(os.urandom(32)).decode()
        leader = add_control_plane(cluster, "c1", etcd, key)
        follower = add_control_plane(cluster, "c2", etcd, key)
        first = cluster.worker("w1")
        leader.sh("aether node cordon c1; aether node cordon c2; aether run --rm -v data:/srv -- chmod 777 /srv")
        leader.sh("aether apply --wait -f -", shop(port))
        second = cluster.worker("w2")
        same(first.sh(f"curl -sS -X POST http://127.0.0.1:{port}/144"), "144 orders")
        declare_backup(leader, name="nightly")
        leader.sh("aether backup run nightly; echo $RESTIC_PASSWORD >password")
        page = read(PROJECT + "/docs/guides/lost-nodes.md") + "\n"
        page = page.replace("127.0.0.1:8080", f"127.0.0.1:{port}").replace(
            "/mnt/backup/aether", leader.folder + "/repository"
        )
        _, lost_worker, lost_control_planes = page.split("\n## ")

        lose(first)
        until(lambda: cluster.status("w1")["phase"] == "Unreachable")
        follow_on({"c1": leader, "w2": second}, lost_worker)

        leader.sh("aether backup run nightly")
        for member in [follower, leader]:
            lose(member)
        etcd.ctl("del", "--prefix", "")
        same(second.sh(f"curl -sS -X POST http://127.0.0.1:{port}/6"), "150 orders")
        del leader.environment["RESTIC_PASSWORD"]
        follow_on({"new": leader, "w2": second}, lost_control_planes)


main()
