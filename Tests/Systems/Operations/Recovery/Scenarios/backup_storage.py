"""Backups to storage that hangs, refuses or is locked, and backups while the clock is wrong."""

import json
import os
import re
import socket
import subprocess

from cluster import clustered
from holders import declare_backup, document, shut_down
from node import PROJECT, Node, Skipped, free_port, main, read, same, scenario, until
from restic_versions import use_private_mounts, with_both_restics
from wall_clock import DAY, WallClock

RUN = "aether backup run all"
RCLONE = PROJECT + "/.build/rclone/bin/rclone"
S3_LOGIN = {"AWS_ACCESS_KEY_ID": "key", "AWS_SECRET_ACCESS_KEY": "hunter2"}
LOCKING_HOOK = {"in": "db", "before": ["touch", "/srv/lock"], "after": ["rm", "/srv/lock"]}


def status(node, name="all"):
    return node.get("backup " + name)["status"]


def run_ids(node):
    return [run["id"] for run in json.loads(node.sh("aether backup list all -o json"))["items"]]


def start_database(node, prefix=""):
    node.start(prefix)
    node.sh("aether run -d --name db -v data:/srv -- sleep 1000; aether exec db -- sh -c 'echo rows >/srv/table'")


def restored_table(node, backup="all"):
    node.sh(f"aether backup restore {backup} volume/data --as copy")
    table = node.sh("aether run --rm -v copy:/srv -- cat /srv/table")
    node.sh("aether delete volume copy --purge")
    return table


def serve(node, protocol, options):
    if not os.path.exists(RCLONE):
        raise Skipped("the servers come from conda-forge")
    port = free_port()
    node.sh("mkdir -p served")
    node.spawn(
        f"{RCLONE} serve {protocol} served --addr 127.0.0.1:{port} {options} --config /dev/null >server.log 2>&1"
    )
    until(lambda: node.succeeds(f"curl -s http://127.0.0.1:{port}"))
    return port


@with_both_restics
def a_store_that_never_answers(node):
    start_database(node)
    with socket.create_server(("127.0.0.1", free_port())) as silent:
        repository = f"s3:http://127.0.0.1:{silent.getsockname()[1]}/bucket"
        declare_backup(node, repository, S3_LOGIN, name="offsite", hooks=[LOCKING_HOOK])
        declare_backup(node, variables=S3_LOGIN)
        node.refuses("aether backup cancel offsite", "is not running")
        hanging = node.spawn("aether backup run offsite 2>offsite.log")
        until(lambda: status(node, "offsite")["message"] == "opening the repository")
        node.sh(RUN)
        same(restored_table(node), "rows")
        assert node.sh("aether backup cancel offsite").endswith(" cancelled")
        same(node.sh("aether exec db -- ls /srv"), "table")
        same(hanging.wait(), 1)
        assert "cancelled by root (opening the repository)" in read(node.folder + "/offsite.log")
        same(status(node, "offsite")["reason"], "Cancelled")

        declare_backup(node, repository, S3_LOGIN, name="offsite", hooks=[LOCKING_HOOK], timeout="2s")
        node.refuses("aether backup run offsite", "did not finish within spec.timeout")
        node.refuses("aether backup verify offsite", "did not finish within")
        node.refuses("aether backup restore offsite volume/data --as x", "did not finish within")
        same(node.sh("aether exec db -- ls /srv"), "table")
        until(lambda: not node.succeeds(f"pgrep -x -P {node.daemon.pid} restic"))


@with_both_restics
def the_reason_for_retries_is_shown(node):
    start_database(node)
    port = serve(node, "restic", "")
    declare_backup(node, f"rest:http://127.0.0.1:{port}/")
    node.sh(RUN)
    # From now on the server fails to store files.
    node.sh("mv served/locks served/away; touch served/locks")
    node.spawn(RUN + " 2>run.log")
    until(lambda: "restic is retrying: " in status(node)["message"])
    until(lambda: "warning: restic is retrying: " in read(node.folder + "/run.log"))
    node.sh("aether backup cancel all")


@with_both_restics
def a_lock_is_not_damage(node):
    start_database(node)
    declare_backup(node, keep={"last": 1}, verifyPercent=0)
    node.sh(RUN)
    # A check that reads all data would find this.
    node.sh(
        "printf rot | dd of=$(ls -S repository/data/*/* | sed -n 1p) bs=1 seek=40 conv=notrunc; cp -a repository before"
    )
    other = node.spawn("restic -q --no-cache -r repository backup --stdin --host other", stdin=subprocess.PIPE)
    until(lambda: node.sh("ls repository/locks"))
    result = node.result(RUN)
    assert (
        result.returncode == 0 and "left to the next backup, since the repository is already locked" in result.stderr
    ), result
    same(len(run_ids(node)), 2)

    node.sh("touch verify.log")
    verifying = node.spawn("aether backup verify all 2>verify.log")
    until(lambda: "waiting, since the repository is already locked" in read(node.folder + "/verify.log"))
    verifying.kill()
    until(lambda: not node.succeeds(f"pgrep -x -P {node.daemon.pid} restic"))
    same(node.sh("ls state/repositories | grep -c unverified", status=1), "0")
    other.communicate("rows")


@with_both_restics
def other_kinds_of_storage(node):
    start_database(node)
    port = serve(node, "restic", "--user ada --pass 'p@ss/w:rd'")
    login = {"RESTIC_REST_USERNAME": "ada", "RESTIC_REST_PASSWORD": "p@ss/w:rd"}
    rclone = [f"rclone.program={RCLONE}"]
    for name, repository, options in [
        ("rest", f"rest:http://127.0.0.1:{port}/aether", []),
        ("rclone", f"rclone::local:{node.folder}/through-rclone", rclone),
    ]:
        declare_backup(node, repository, login, name=name, options=options)
        node.sh("aether backup run " + name)
        same(restored_table(node, name), "rows")
    declare_backup(node, f"rest:http://127.0.0.1:{free_port()}/", login, timeout="3s")
    failure = node.result(RUN)
    assert failure.returncode == 1 and "ss%2Fw" not in failure.stderr + read(node.folder + "/log"), failure

    for repository in ["azure:box:/a", "gs:bucket:/", "b2:bucket", "swift:box:/a", "local:/mnt/a"]:
        node.sh("aether apply -f -", json.dumps(document("Backup", "cloud", repository=repository, secret="restic")))
    for repository, message in [("rest:https://ada:pw@host/", "RESTIC_REST_PASSWORD"), ("ftp:host", "rclone:REMOTE")]:
        backup = document("Backup", "bad", repository=repository, secret="restic")
        node.refuses("aether apply -f -", message, json.dumps(backup))


@scenario
def a_wrong_clock_neither_reorders_nor_removes_backups(node):
    clock = WallClock(node)
    start_database(node, clock.prefix)
    declare_backup(node, keep={"daily": 2})
    made = []
    for days in [0, 400, -400, 800, 1]:
        clock.shift(days * DAY)
        node.sh(f"aether exec db -- sh -c 'echo {days} >/srv/table'; {RUN}")
        made.append(status(node)["lastRun"]["id"])
    same(run_ids(node), made)
    same(restored_table(node), "1")
    shut_down(node)
    assert made[-1] in node.sh("aetherd restore --root spare repository")

    clock.let_pass(3 * DAY)
    node.start(clock.prefix)
    node.sh(RUN)
    same(run_ids(node), [made[-1], status(node)["lastRun"]["id"]])


@scenario
def two_hosts_with_one_name_share_a_repository(node):
    other = Node()
    try:
        for host in [node, other]:
            start_database(host)
            declare_backup(host, node.folder + "/repository", verifyPercent=0)
        other.sh("aether exec db -- sh -c 'echo other rows >/srv/table'")
        node.sh(RUN)
        other.sh(RUN)
        same(restored_table(node), "rows")
        assert "also writes to this repository" in node.result(RUN).stderr
    finally:
        other.remove()

    listed = [line.split()[1] for line in node.sh("aetherd restore repository --list").splitlines()]
    node.refuses("aetherd restore --root spare repository", ", ".join(sorted(listed[:2])))
    node.sh(f"aetherd restore --root spare repository --node {listed[1]}")
    same(node.sh("cat spare/volumes/*/live/files/data/table"), "other rows")


@clustered(workers=2)
def the_password_of_all_repositories_is_changed(cluster):
    leader = cluster.leader
    leader.sh("aether node cordon c1; aether node cordon w1; aether run --rm -v data:/srv -- touch /srv/rows")
    declare_backup(leader, verifyPercent=0)
    leader.sh(RUN)
    shut_down(cluster["w2"])
    leader.sh("aether node remove w2 --force")

    declare_backup(leader, variables={"RESTIC_PASSWORD": "battery staple"})
    leader.refuses(RUN, "as PREVIOUS_RESTIC_PASSWORD")
    both = {"RESTIC_PASSWORD": "battery staple", "PREVIOUS_RESTIC_PASSWORD": "correct horse"}
    declare_backup(leader, variables=both, verifyPercent=0)
    result = leader.result(RUN)
    assert result.returncode == 0 and "all repositories have the new password" in result.stderr, result

    declare_backup(leader, variables={"RESTIC_PASSWORD": "battery staple"})
    same(len(run_ids(leader)), 5)
    for name in ["c1", "w1"]:
        listing = f"aetherd restore repository --list --node {name}"
        leader.refuses(f"RESTIC_PASSWORD='correct horse' {listing}", "wrong password")
    leader.sh("aetherd restore --root spare repository --node w2; ls spare/volumes/*/live/files/data/rows")


@scenario
def the_hook_of_a_stopped_workload_is_skipped(node):
    node.start()
    container = {"name": "main", "command": ["sleep", "1000"], "stop": {"gracePeriod": "0s"}}
    node.apply("Pod", "db", containers=[container])
    hook = {"in": "db/main", "before": ["true"], "after": ["true"]}
    declare_backup(node, hooks=[hook], keep={"last": 1}, verifyPercent=0)
    node.sh(f"{RUN}; aether stop db")
    result = node.result(RUN)
    assert result.returncode == 0 and "the hook in db/main was skipped" in result.stderr, result
    same(len(run_ids(node)), 2)
    node.sh("aether delete pod db")
    node.refuses(RUN, "no such workload is running")


@scenario
def a_repository_without_room_for_a_lock_says_so(node):
    node.sh("mkdir disk; mount -t tmpfs -o size=8m none disk")
    try:
        node.start()
        declare_backup(node, node.folder + "/disk/repository")
        node.sh("restic -q --no-cache -r disk/repository init")
        node.sh("head -c 9M /dev/zero >disk/filler", status=1)
        message = node.result(RUN).stderr
        assert "no space left" in message and not re.search(r"\.go:\d", message), message
    finally:
        node.sh("umount -l disk")


use_private_mounts()
main()
