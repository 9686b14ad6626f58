"""Random updates, undos and crashes of a project whose PostgreSQL is being written to.

No acknowledged row is lost, and there are never two servers on its volume.
"""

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
from pathlib import Path

from chats import FAST
from holders import shut_down
from node import PROJECT, free_port, main, same, scenario, until, write

SEED = int(os.environ.get("AETHER_SEED") or random.randrange(1 << 32))
PSQL = max(glob.glob("/usr/lib/postgresql/*/bin/psql"))
UP = "aether compose up --wait"


class Trial:
    def __init__(self, node):
        self.node = node
        self.port = free_port()
        self.random = random.Random(SEED)
        self.rows = []
        self.servers_max = 0
        self.is_over = False
        # The command line of each server of this trial has this word.
        self.mark = f"cluster_name=trial{self.port}"
        node.start(rate=FAST)
        image = subprocess.check_output([PROJECT + "/scripts/testing/debian-image", "postgres"], text=True).strip()
        node.sh(f"aether image import {image} --name postgres")
        self.update()
        self.update()
        until(lambda: self.sql("create table if not exists t (n int primary key)"))

    def sql(self, statement):
        address = f"host=127.0.0.1 port={self.port} user=postgres password=word connect_timeout=5"
        with contextlib.suppress(subprocess.TimeoutExpired):
            words = [PSQL, address, "-XAtc", statement]
            result = subprocess.run(words, capture_output=True, text=True, timeout=20, check=False)
            return result.stdout if result.returncode == 0 else None

    def write_rows(self):
        for number in itertools.takewhile(lambda _: not self.is_over, itertools.count()):
            if self.sql(f"insert into t values ({number})"):
                self.rows.append(str(number))
            time.sleep(0.1)

    def count_servers(self):
        """Counts the containers that have a server. Its children and its start script are in the same PID namespace."""
        while not self.is_over:
            namespaces = set()
            for process in Path("/proc").glob("[0-9]*"):
                with contextlib.suppress(OSError):
                    if self.mark.encode() in (process / "cmdline").read_bytes():
                        namespaces.add((process, (process / "ns/pid").readlink()))
            # One server may have ended, and the next begun, while the list was read.
            alive = {namespace for process, namespace in namespaces if process.exists()}
            self.servers_max = max(self.servers_max, len(alive))
            time.sleep(0.2)

    def check(self):
        count = len(self.rows)
        until(lambda: len(self.rows) > count)
        rows = set(self.rows)
        same(rows - set(until(lambda: self.sql("select n from t")).split()), set())
        assert self.servers_max <= 1, "two servers have run on one volume"

    def write_file(self, **changes):
        database = {
            "image": "postgres",
            "command": ["postgres", "-c", self.mark],
            "environment": {"POSTGRES_PASSWORD": "word", "VERSION": str(self.random.getrandbits(32))},
            "ports": [f"127.0.0.1:{self.port}:5432"],
            "volumes": ["data:/var/lib/postgresql/data"],
            "healthcheck": {"test": "pg_isready -h 127.0.0.1", "start_period": "120s", "start_interval": "200ms"},
            "restart": "always",
        }
        client = {"image": "postgres", "entrypoint": ["sleep", str(self.random.randrange(10**6, 10**7))]}
        services = {"db": database | changes, "client": client | {"depends_on": ["db"]}}
        write(
            self.node.folder + "/compose.yaml",
            json.dumps({"name": "shop", "services": services, "volumes": {"data": {}}}),
        )

    def kill_daemon_during(self, command):
        client = self.node.spawn(command + " >/dev/null 2>&1")
        time.sleep(self.random.random())
        client.kill()
        client.wait()
        self.node.kill()
        self.node.start(rate=FAST)
        until(lambda: self.node.get("project shop")["status"]["phase"] != "Deploying")
        same(self.node.get("project shop")["status"]["phase"], "Ready")

    def update(self):
        self.write_file()
        self.node.sh(UP)

    def update_with_saved_data(self):
        self.write_file()
        self.node.sh(UP + " --save-data; aether trash purge --all")

    def update_that_rolls_back(self):
        self.write_file(command=["postgres", "--no-such-option"], restart="no")
        self.node.refuses(UP + " --rollback", "it was rolled back")

    def update_that_starts_first(self):
        self.write_file(deploy={"update_config": {"order": "start-first"}})
        self.node.sh(UP)

    def undo(self):
        self.update()
        self.node.sh("aether compose undo")

    def undo_of_the_pod(self):
        self.update()
        self.node.sh("aether rollout undo shop-db")

    def scale_up(self):
        self.write_file()
        self.node.refuses("aether scale shop-db 2", "second writer")
        self.node.refuses(UP + " --scale db=3", "second writer")

    def scale_down_and_up(self):
        self.node.sh("aether scale shop-db 0; aether scale shop-db 1")

    def bad_image(self):
        self.write_file(image="127.0.0.1:1/none")
        self.node.refuses(UP, "127.0.0.1:1")

    def bad_image_in_the_pod(self):
        pod = self.node.get("pod shop-db")
        pod["spec"]["containers"][0]["image"] = "127.0.0.1:1/none"
        self.node.sh("aether apply -f -", json.dumps(pod))
        until(lambda: self.node.get("pod shop-db")["status"].get("reason") == "RolledBack")
        self.check()
        self.update()

    def kill_daemon_in_an_update(self):
        self.update()
        self.write_file()
        self.kill_daemon_during(UP + self.random.choice(["", " --save-data", " --rollback"]))

    def kill_daemon_in_an_undo(self):
        self.update()
        self.kill_daemon_during("aether compose undo")

    def down_and_back_from_the_trash(self):
        self.update()
        self.node.sh("aether trash purge --all; aether compose down -v; aether trash restore project/shop")

    def reboot(self):
        shut_down(self.node)
        self.node.start(rate=FAST)


@scenario
def no_row_is_lost_and_no_second_server_starts(node):
    print(f"AETHER_SEED={SEED}", flush=True)
    trial = Trial(node)
    for work in [trial.write_rows, trial.count_servers]:
        threading.Thread(target=work, daemon=True).start()
    updates = [trial.update, trial.update_with_saved_data, trial.update_that_rolls_back, trial.update_that_starts_first]
    mistakes = [trial.scale_up, trial.scale_down_and_up, trial.bad_image, trial.bad_image_in_the_pod]
    returns = [trial.undo, trial.undo_of_the_pod, trial.down_and_back_from_the_trash]
    kinds = updates + mistakes + returns + [trial.kill_daemon_in_an_update, trial.kill_daemon_in_an_undo, trial.reboot]
    extra = max(0, int(os.environ.get("AETHER_OPERATIONS", "0")) - len(kinds))
    operations = kinds + trial.random.choices(kinds, k=extra)
    trial.random.shuffle(operations)
    try:
        for number, operation in enumerate(operations):
            signal.alarm(600)
            print(f"{number + 1} of {len(operations)}: {operation.__name__}, {len(trial.rows)} rows", flush=True)
            operation()
            trial.check()
    finally:
        trial.is_over = True
    same(trial.servers_max, 1)


main()
