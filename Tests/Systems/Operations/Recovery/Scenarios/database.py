"""Random operations and accidents beside a PostgreSQL that is being written to: no acknowledged row is lost."""

import contextlib
import glob
import itertools
import json
import os
import random
import signal
import subprocess
import threading
import time
from subprocess import DEVNULL, PIPE

from holders import declare_backup, document, shut_down
from node import free_port, main, same, scenario, until

SEED = int(os.environ.get("AETHER_SEED") or random.randrange(1 << 32))
PROGRAMS = max(glob.glob("/usr/lib/postgresql/*/bin"))
SERVER = f"rm -f /srv/db/postmaster.pid; exec {PROGRAMS}/postgres -D /srv/db -k '' -h '*' -c dynamic_shared_memory_type=mmap"


def psql(port):
    return [PROGRAMS + "/psql", f"host=127.0.0.1 port={port} user=db dbname=postgres connect_timeout=5", "-XAt"]


def sql(port, statement):
    words = [*psql(port), "-c", statement]
    try:
        result = subprocess.run(words, capture_output=True, text=True, timeout=20, check=False)
    except subprocess.TimeoutExpired:
        return None
    return result.stdout if result.returncode == 0 else None


def pod(name, volume, port, version=0):
    container = {"name": "main", "command": ["sh", "-c", SERVER], "user": 65534, "environment": {"VERSION": str(version)}}
    container |= {"mounts": [{"volume": volume, "target": "/srv"}], "stop": {"signal": "SIGINT"}}
    return json.dumps(document("Pod", name, containers=[container], ports=[{"port": 5432, "hostPort": port}]))


class Trial:
    def __init__(self, node):
        self.node, self.port, self.rows, self.is_over = node, free_port(), [], False
        self.random = random.Random(SEED)
        node.start()
        declare_backup(node, keep={"last": 2})
        node.sh(f"""aetherd backup --root state empty; aether run --rm -v data:/srv -- chmod 777 /srv
            aether run --rm -v data:/srv -u 65534 -- sh -c '{PROGRAMS}/initdb -k -U db --wal-segsize 1 /srv/db &&
                echo host all all all trust >>/srv/db/pg_hba.conf'""")
        self.rollout()
        until(lambda: sql(self.port, "create table if not exists t (n int primary key)"))

    def write(self):
        """Fifty rows for each connection. The server has committed a row when it answers the next statement."""
        for first in itertools.takewhile(lambda _: not self.is_over, itertools.count(step=50)):
            script = "".join(f"insert into t values ({n}); select {n}; select from pg_sleep(0.02) limit 1 offset 1;" for n in range(first, first + 50))
            with subprocess.Popen(["timeout", "20", *psql(self.port), "-qv", "ON_ERROR_STOP=1"], stdin=PIPE, stdout=PIPE, stderr=DEVNULL, text=True) as client:
                with contextlib.suppress(BrokenPipeError), client.stdin:
                    client.stdin.write(script)
                for line in client.stdout:
                    self.rows.append(line.strip())
            time.sleep(0.2 if client.returncode else 0)

    def check(self, port, rows):
        same(set(rows) - set(until(lambda: sql(port, "select n from t")).split()), set())

    def rollout(self):
        self.node.sh("aether apply -f -", pod("db", "data", self.port, self.random.getrandbits(32)))

    def kill_daemon(self):
        self.node.kill()
        self.node.start()

    def kill_daemon_in_a_rollout(self):
        self.rollout()
        time.sleep(self.random.random() / 2)
        self.kill_daemon()

    def kill_everything(self):
        self.node.kill()
        for group in self.node.groups():
            self.node.result(f"test -e {group}/cgroup.kill && echo 1 >{group}/cgroup.kill")
        self.node.start()
        # Otherwise each restart waits longer than the one before.
        self.rollout()

    def reboot(self):
        shut_down(self.node)
        self.node.start()

    def stop_and_start(self):
        self.node.sh("aether stop db; aether start db")

    def second_server(self):
        self.node.sh("aether wait pod/db --for ready; aether apply -f -", pod("twin", "data", free_port()))
        until(lambda: any(cell["status"].get("reason") == "VolumeInUse" for cell in self.node.get("cells")["items"]))
        self.node.sh("aether delete pod twin")

    def delete_by_mistake(self):
        self.node.sh("aether delete volume/data pod/db --no-wait")
        time.sleep(self.random.random() / 2)
        self.kill_daemon()
        self.node.sh("aether wait volume/data pod/db --for deleted; aether trash restore volume/data")
        self.rollout()

    def older_store(self):
        self.node.kill()
        self.node.sh("rm -r state/store; aetherd restore --root state empty")
        self.node.start()
        self.node.kill()
        self.node.sh("aetherd data adopt --root state volume/data")
        self.node.start()
        self.rollout()

    def disk_not_mounted(self):
        shut_down(self.node)
        self.node.sh("mv state/volumes disk")
        self.node.start()
        until(lambda: self.node.get("volume data")["status"].get("reason") == "DataMissing")
        self.node.kill()
        self.node.sh("rmdir state/volumes; mv disk state/volumes")
        self.node.start()

    def backup_and_restore(self):
        rows, port = list(self.rows), free_port()
        self.node.sh("aether backup run all; aether backup restore all volume/data --as copy")
        self.node.sh("aether apply -f -", pod("copy", "copy", port))
        self.check(port, rows)
        self.node.sh("aether delete pod/copy volume/copy --purge")

    def kill_daemon_while_frozen(self):
        """The database must continue while the daemon is down."""
        self.node.sh("aether wait pod/db --for ready")
        backup = self.node.spawn("aether backup run all >/dev/null 2>&1")
        marks = " ".join(group + "/cgroup.freeze" for group in self.node.groups())
        while backup.poll() is None and not self.node.succeeds(f"grep -qs 1 {marks}"):
            pass
        self.node.kill()
        self.check(self.port, list(self.rows))
        self.node.start()


@scenario
def no_acknowledged_row_is_lost(node):
    print(f"AETHER_SEED={SEED}", flush=True)
    trial = Trial(node)
    threading.Thread(target=trial.write, daemon=True).start()
    quick = [trial.rollout, trial.kill_daemon, trial.kill_daemon_in_a_rollout, trial.kill_everything, trial.reboot]
    quick += [trial.stop_and_start, trial.second_server, trial.delete_by_mistake, trial.older_store, trial.disk_not_mounted]
    slow = [trial.backup_and_restore, trial.kill_daemon_while_frozen]
    operations = quick + slow
    operations += trial.random.choices(quick * 4 + slow, k=max(0, int(os.environ.get("AETHER_OPERATIONS", "0")) - len(operations)))
    trial.random.shuffle(operations)
    try:
        for number, operation in enumerate([*operations, None]):
            signal.alarm(600)
            count = len(trial.rows)
            until(lambda count=count: len(trial.rows) > count)
            trial.check(trial.port, list(trial.rows))
            if operation:
                print(f"{number + 1} of {len(operations)}: {operation.__name__}, {count} rows", flush=True)
                operation()
    finally:
        trial.is_over = True


main()
