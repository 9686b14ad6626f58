"""The states that versions 0.1.0 (f7e59d1) and 0.2.0 (cbaa45e) wrote open whole, and go on working."""

import time
from datetime import datetime

from node import PROJECT, free_port, main, same, scenario, until

STORED = {
    "aether exec shop/api -- cat /data/orders": "order-4711",
    "aether exec shop/api -- cat /run/db/password": "hunter4711",
    "aether exec shop/api -- cat /run/site/motto": "kept",
    "curl -sk --resolve shop.localhost:$HTTPS:127.0.0.1 https://shop.localhost:$HTTPS/orders": "order-4711",
    "aether get networks": "backend",
    "aether get deployments": "2/2",
    "aether job logs reports/prepare": "prepared",
    "aether automaton state thermostat": "17.5",
    "aether image list": "notes",
    "aether agent exec scout -- cat notes.txt": "second-4711",
    "aether agent record scout": "first-4711",
}
# libfaketime cannot be used: with it, Swift finds no arguments and Task.sleep never returns.
SHIFTED_CLOCK = """
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *now) {
  int result = syscall(SYS_clock_gettime, clock, now);
  if (result == 0 && clock == CLOCK_REALTIME) now->tv_sec += OFFSET_SECONDS;
  return result;
}
"""


def prints(node, command, text):
    try:
        until(lambda: text in node.result(command).stdout)
    except TimeoutError:
        raise AssertionError(f"{text!r} is missing: {node.result(command)}") from None


def unpack(node, release):
    node.sh(f"tar -xzpf {PROJECT}/Tests/Programs/EndToEndTests/Releases/{release}.tgz --numeric-owner --xattrs")
    node.environment |= {"HOME": node.folder + "/home", "HTTPS": str(free_port())}


def start_as_owner(node, prefix="", **configuration):
    node.start(prefix, routes={"https": "127.0.0.1:" + node.environment["HTTPS"]}, **configuration)
    # Everything belongs to this user.
    node.environment["AETHER_TOKEN"] = node.sh("aether user add tester --role admin >&2; aether user token tester")


def clock_at(node, moment):
    """The prefix for a daemon whose clock starts at that moment."""
    offset = int(datetime.fromisoformat(moment).timestamp() - time.time())
    node.sh(f"gcc -shared -fPIC -DOFFSET_SECONDS={offset}L -o clock.so -x c -", SHIFTED_CLOCK)
    return f"env LD_PRELOAD={node.folder}/clock.so"


def finds_what_both_releases_stored(node):
    for command, text in STORED.items():
        prints(node, command, text)
    # The archive has the user, but her token was not saved with it.
    prints(node, "aether user list", "ada")
    node.sh('AETHER_TOKEN=$(aether user token ada) aether get cells')
    node.sh("aether agent rollback scout one")
    prints(node, "aether agent exec scout -- cat notes.txt", "first-4711")
    until(lambda: node.succeeds("aether swarm status grants"))
    prints(node, "aether swarm show grants 1", "ada    4000   approve")
    task = "{name: note, apply: [{kind: Config, metadata: {name: granted}, spec: {data: {}}}]}"
    node.sh("aether swarm propose grants -f -", f"{{title: Another, category: climate, amount: 10, tasks: [{task}]}}")
    for voter in ["ada", "bob"]:
        node.sh(f"aether swarm vote grants 2 approve --as {voter}")
    prints(node, "aether swarm show grants 2", "executed")
    node.spawn("aether device run --state home/device >device.log 2>&1")
    prints(node, "aether get devices", "Online")


@scenario
def everything_that_f7e59d1_stored_is_there(node):
    unpack(node, "f7e59d1")
    start_as_owner(node)
    finds_what_both_releases_stored(node)
    # Its stored initiative had a day for its votes.
    prints(node, "aether swarm show grants 1", "is expired")


@scenario
def everything_that_cbaa45e_stored_is_there(node):
    unpack(node, "cbaa45e")
    start_as_owner(node)
    finds_what_both_releases_stored(node)
    # From 64 images on, their index has another format.
    same(node.sh("aether image list | grep -c ^many"), "70")
    node.sh("aether start layer")
    prints(node, "aether exec layer -- /busybox cat /note", "layer-4711")


@scenario
def the_trash_of_cbaa45e_can_be_restored(node):
    unpack(node, "cbaa45e")
    # The volume was deleted on 2027-01-04, and the trash keeps it for a year at most.
    start_as_owner(node, clock_at(node, "2027-01-04T20:00:00Z"), trash={"keep": "365d"})
    node.sh("aether trash restore volume/old")
    prints(node, "aether volume backup old - | tar -xO note", "trash-4711")


@scenario
def a_backup_of_cbaa45e_can_be_restored(node):
    unpack(node, "cbaa45e")
    node.sh(f"rm -r state; RESTIC_PASSWORD=throwaway-4711 aetherd restore --root {node.root} {node.folder}/repository")
    start_as_owner(node)
    prints(node, "aether exec shop/api -- cat /data/orders", "order-4711")


@scenario
def a_swarm_of_f7e59d1_warns_until_it_is_upgraded(node):
    def doctor():
        return node.result(f"aetherd doctor --root {node.root} -c aetherd.yaml").stdout

    warning = "two ways around a vote"
    unpack(node, "f7e59d1")
    assert warning in doctor()
    start_as_owner(node)
    until(lambda: node.succeeds("aether swarm status grants"))
    for words in [warning, "removing a voter", "weak key", "aether swarm upgrade grants"]:
        prints(node, "aether swarm status grants", words)
    until(lambda: "swarm grants of tester: version 1" in doctor())

    node.sh("aether swarm upgrade grants")
    assert warning not in node.sh("aether swarm status grants")
    until(lambda: warning not in doctor())
    node.kill()
    assert warning not in doctor()


@scenario
def a_swarm_of_f7e59d1_is_not_founded_again(node):
    node.sh(f"tar -xzpf {PROJECT}/Tests/Programs/EndToEndTests/Releases/f7e59d1.tgz --numeric-owner --xattrs; rm -r state/swarms")
    for _ in range(2):
        node.start()
        node.refuses("aether swarm status grants --owner tester", "is missing")
        node.kill()


main()
