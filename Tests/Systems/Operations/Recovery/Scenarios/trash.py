"""Deleted data comes back, and goes when it is purged or has expired."""

import json

from cluster import clustered
from holders import READERS, document, fill, has_all_data, start, trash
from node import main, same, scenario, until
from wall_clock import HOUR, WallClock

NOTE = "aether run --rm -v {}:/srv -- sh -c 'echo {} >/srv/note'"
READ = "aether run --rm -v {}:/srv -- cat /srv/note"


@scenario
def every_kind_comes_back_or_is_purged(node):
    start(node)
    uids = fill(node)
    kept = [name for name in READERS if name != "agent/scout"]
    node.sh(f"aether delete {' '.join(kept)}")
    until(lambda: trash(node) == kept)
    for name in kept[:3]:
        node.sh(f"aether trash restore {name}")
    node.kill()
    start(node)
    for name in kept[3:]:
        node.sh(f"aether trash restore {name}")
    has_all_data(node)
    same(trash(node), [])

    node.sh(f"aether delete agent/scout {' '.join(kept[:2])}; aether delete --purge {' '.join(kept[2:])}")
    same(trash(node), kept[:2])
    node.refuses("aether trash purge", "--all")
    node.refuses(f"aether trash purge {kept[0]} ''", "is not in the trash")
    same(trash(node), kept[:2])
    node.sh("aether trash purge --all")
    for uid in uids.values():
        until(lambda uid=uid: not node.result(f"find state -name '*{uid}*'").stdout)


@scenario
def names_owners_and_expiry(node):
    node.start()
    node.sh(f"aether volume create data --size 32Mi; {NOTE.format('data', 'old')}; aetherd backup --root state early")
    uid = node.get("volume data")["metadata"]["uid"]
    node.sh(f"aether delete volume data; {NOTE.format('data', 'new')}")
    node.refuses("aether trash restore volume/data", "--as NAME")
    node.refuses("aether trash restore volume/data --as ''", "metadata.name")

    def call(user, method, path):
        token = node.sh(f"aether user token {user}")
        url = f"https://127.0.0.1:{node.port}{path}"
        return node.sh(f"curl -sk -X {method} -H 'Authorization: Bearer {token}' -o /dev/null -w '%{{http_code}}' {url}")

    node.sh("aether user add eve; aether user add carol --team root --role viewer; aether user add ada --role admin")
    for user, status in [("eve", "404"), ("carol", "403")]:
        same([call(user, "POST", f"/v1/trash/{uid}/restore?name=x"), call(user, "DELETE", f"/v1/trash/{uid}")], [status] * 2)
    same(call("ada", "POST", "/node/trash-list"), "403")

    node.sh("aether delete volume data")
    node.refuses("aether trash restore volume/data", "2 times")
    node.sh(f"aether trash restore {uid} --as earlier")
    same(node.sh(READ.format("earlier")), "old")
    node.sh("aether delete volume earlier")

    # An older store declares it again, and gets it although it has expired.
    node.kill()
    node.sh("rm -r state/store; aetherd restore --root state early")
    node.start(trash={"keep": "1s"})
    until(lambda: trash(node) == [] and node.result(READ.format("data")).stdout == "old\n")
    until(lambda: node.sh("ls state/volumes/trash") == "")


@scenario
def purging_one_leaves_the_others(node):
    node.start()
    for name in "abc":
        node.sh(f"mkdir {name}; echo {name} >{name}/note; aether image import ./{name} --name {name}; aether image delete {name}")
        node.sh(f"{NOTE.format(name, name)}; aether delete volume {name}")
    node.sh("aether trash purge image/a volume/a; aether trash restore volume/b --as renamed")
    until(lambda: trash(node) == ["image/b", "image/c", "volume/c"])
    # These images have been measured, and must still be missed.
    node.sh("aether image prune")
    same(trash(node), ["volume/c"])
    node.sh("aether trash purge --all")
    same((trash(node), node.sh(READ.format("renamed"))), ([], "b"))


@scenario
def the_owner_who_holds_most_makes_room(node):
    clock = WallClock(node)
    node.start(clock.prefix, trash={"size": "1Mi"})
    for owner, name, size in [("ada", "notes", "5K"), ("bob", "notes", "5K"), ("bob", "films", "2M")]:
        node.sh(f"aether --owner {owner} run --rm -v {name}:/srv -- sh -c 'head -c {size} /dev/urandom >/srv/file'")
        node.sh(f"aether --owner {owner} delete volume {name}")
    node.kill()
    clock.let_pass(2 * HOUR)
    node.start(clock.prefix)
    until(lambda: "films" not in node.sh("aether --owner bob trash list"))
    node.sh("aether --owner ada trash restore volume/notes; aether --owner bob trash restore volume/notes")


@clustered(workers=1)
def a_worker_has_its_own_trash(cluster):
    leader = cluster.leader
    leader.sh(f"aether node cordon c1; {NOTE.format('data', 'rows')}; aether node uncordon c1")
    leader.sh("aether delete volume data; aether trash restore volume/data")
    same((cluster.node_of("volume data"), leader.sh(READ.format("data"))), ("w1", "rows"))
    leader.sh("aether delete volume data --purge")
    same(trash(leader), [])
    same(cluster["w1"].sh("find state/volumes -type f"), "")
    leader.sh("aether apply --wait -f -", json.dumps(document("Volume", "data")))
    cluster["w1"].kill()
    cluster.wait_connected("w1", False)
    assert "w1 does not answer" in leader.sh("aether trash list 2>&1")


main()
