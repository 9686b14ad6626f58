"""A project returns to an earlier revision, with or without its data, and from the trash."""

import json
import os
import subprocess

from chats import FAST, User
from cluster import clustered
from holders import import_box, trash
from node import PATIENCE, main, same, scenario, until, write

SLEEPER = {"image": "box", "command": "sleep 999", "stop_signal": "SIGKILL"}
WITH_DATA = SLEEPER | {"volumes": ["data:/volume", "./files:/directory", "./state.json:/state.json"]}
DIGEST = "aether exec shop-db -- sh -c 'cd /; ls -lnAR --full-time volume directory state.json | grep -v ^total; cat volume/a'"
UP = "cd shop; aether compose up -d"
UNDO = "aether compose -p shop undo"
# Writes one number to a host directory, and then to a volume.
COUNTER = "n=0; while :; do n=$$((n+1)); echo $$n >>/directory/count; echo $$n >>/volume/count; usleep 2000; done"


def start(node, **settings):
    node.start(rate=FAST, **settings)
    import_box(node, "one")
    node.sh("mkdir -p shop/files; echo '{}' >shop/state.json")


def compose(node, services, **rest):
    write(node.folder + "/shop/compose.yaml", json.dumps({"services": services, "volumes": {"data": {}}} | rest))


def inside(node, pod, script):
    return node.sh(f"aether exec {pod} -- sh -c '{script}'")


def history(node):
    items = json.loads(node.sh("aether compose -p shop history -o json"))["items"]
    return [(item["cause"], item["outcome"]) for item in items]


def pods(node):
    return sorted(item["metadata"]["name"] for item in node.get("pods")["items"])


def fill(node):
    for folder in ["/volume", "/directory"]:
        inside(
            node,
            "shop-db",
            f"cd {folder}; mkdir -m 700 d; echo rows >a; ln a d/linked; ln -s ../a d/link; mkfifo pipe; echo x >d/old; "
            "truncate -s 100M sparse; chown -R 70:70 d",
        )
    # Files that are older than two seconds are copied before the freeze.
    node.sh("sleep 3")


@scenario
def undo_returns_images_settings_secrets_and_services(node):
    start(node)
    compose(node, {"web": SLEEPER | {"environment": {"API_TOKEN": "first", "MODE": "a"}}, "old": SLEEPER})
    node.sh(UP)
    node.refuses(UNDO, "no other complete revision")
    node.sh(UP)
    same(history(node), [("up", "complete")])
    inside(node, "shop-old", "echo mine >/note")

    import_box(node, "two")
    compose(node, {"web": SLEEPER | {"environment": {"API_TOKEN": "hunter2", "MODE": "b"}}, "new": SLEEPER})
    node.sh(UP + " --remove-orphans; aether image prune")
    node.refuses(UNDO + " --data", "no saved data of revision 1")
    node.refuses(UNDO + " --to 7", "choose with --to: 1")
    node.sh(UNDO)
    state = "echo $API_TOKEN $MODE $(cat /version)"
    same((pods(node), inside(node, "shop-web", state)), (["shop-old", "shop-web"], "first a one"))
    same(inside(node, "shop-old", "cat /note /version"), "mine\none")
    [source] = node.get("project shop")["spec"]["sources"]
    same(sorted(source["services"]), ["old", "web"])

    node.sh(UNDO)
    same((pods(node), inside(node, "shop-web", state)), (["shop-new", "shop-web"], "hunter2 b two"))
    same([cause for cause, _ in history(node)], ["up", "up", "undo to 1", "undo to 2"])
    node.holds_nowhere("hunter2", paths="state/store state/trash log")


@scenario
def undo_replaces_a_service_whose_secret_alone_has_changed(node):
    start(node)
    for value in ["first", "second"]:
        compose(node, {"web": SLEEPER | {"environment": {"API_TOKEN": value}}, "other": SLEEPER})
        node.sh(UP + "; aether compose stop other")
    node.sh(UNDO)
    same(inside(node, "shop-web", "echo $API_TOKEN"), "first")
    assert not node.succeeds("aether exec shop-other -- true")
    for number in range(8):
        compose(node, {"web": SLEEPER | {"environment": {"N": str(number)}}, "other": SLEEPER})
        node.sh(UP)
    same(len(history(node)), 6)
    # Each revision has its files, and each but the last a snapshot.
    same(sum(item["metadata"]["name"].startswith("aether-projects/") for item in node.get("secrets")["items"]), 11)


@scenario
def a_failed_update_rolls_back_the_whole_project(node):
    start(node)
    compose(node, {"db": SLEEPER | {"environment": {"V": "1"}}, "web": SLEEPER | {"depends_on": ["db"]}})
    node.sh(UP)
    sick = {"healthcheck": {"test": ["CMD", "false"], "interval": "100ms", "retries": 1}, "depends_on": ["db"]}
    compose(node, {"db": SLEEPER | {"environment": {"V": "2"}}, "web": SLEEPER | sick})
    node.refuses(UP + " --rollback", "it was rolled back: service web is not healthy")
    same(inside(node, "shop-db", "echo $V"), "1")
    same(history(node), [("up", "complete"), ("up", "failed"), ("rollback to 1", "complete")])
    same({item["status"]["phase"] for item in node.get("pods")["items"]}, {"Running"})


@scenario
def a_later_up_takes_over_from_an_undo_that_waits(node):
    start(node)
    migration = SLEEPER | {"command": "sh -c 'test ! -e /volume/hang || sleep 999'", "volumes": ["data:/volume"]}
    web = SLEEPER | {
        "volumes": ["data:/volume"],
        "depends_on": {"migrate": {"condition": "service_completed_successfully"}},
    }
    compose(node, {"migrate": migration, "web": web})
    node.sh(UP)
    compose(node, {"migrate": migration | {"command": "touch /volume/hang"}, "web": web})
    node.sh(UP)
    undo = node.spawn(UNDO + " 2>/dev/null")
    until(lambda: node.succeeds("aether exec shop-migrate/v3-1/migrate -- true"))
    node.sh(UP)
    assert undo.wait() != 0
    same(history(node)[2:], [("undo to 1", "failed"), ("up", "complete")])


@scenario
def an_ordinary_owner_gets_all_data_back(node):
    start(node, policy={"hostPaths": [node.folder + "/shop"]})
    token = User(node, "ada").token
    node.sh("aether image import ./files --name box --owner ada")
    node.environment["AETHER_TOKEN"] = token
    compose(node, {"db": WITH_DATA})
    node.sh(UP)
    fill(node)
    expected = node.sh(DIGEST)
    compose(node, {"db": WITH_DATA | {"environment": {"V": "2"}}})
    node.sh(UP + " --save-data")
    inside(node, "shop-db", "for d in /volume /directory; do rm -r $d/d; echo later >$d/a; done; echo 2 >/state.json")

    same(node.sh("aether trash list | grep -c 'copy saved before an update'"), "3")
    node.sh(UNDO)
    same(inside(node, "shop-db", "echo $V; cat /volume/a"), "later")
    node.sh(UNDO + " --data")
    same(node.sh(DIGEST), expected)
    node.refuses(UNDO + " --data --to 1", "no saved data")

    node.sh("aether trash restore volume/shop-data --as between; aether trash restore $PWD/shop/files --as $PWD/shop/b")
    same(node.sh("aether run --rm -v between:/v box cat /v/a; cat shop/b/a"), "later\nlater")
    node.refuses("aether trash restore $PWD/shop/state.json", "exists")
    node.refuses("aether trash restore $PWD/shop/state.json --as $PWD/outside", "hostPaths")
    node.sh("ln -s $PWD shop/up")
    assert not node.succeeds("aether trash restore $PWD/shop/state.json --as $PWD/shop/up/outside")
    assert not os.path.exists(node.folder + "/outside")


@scenario
def no_service_stops_for_a_successor_that_a_quota_refuses(node):
    start(node)
    node.sh("aether user quota root memory=100Mi")
    compose(node, {"db": SLEEPER})
    node.refuses(UP, "give the service a mem_limit")
    for options in ["--rm", "--detach"]:
        node.refuses(f"aether run {options} box true", "--memory is missing")
    compose(node, {"db": SLEEPER | {"mem_limit": "60m"}})
    node.sh(UP)
    inside(node, "shop-db", "echo kept >/note")

    compose(node, {"db": SLEEPER | {"mem_limit": "101m"}})
    node.refuses(UP, "would be 101Mi, and the quota is 100Mi (set with: aether user quota root memory=AMOUNT)")
    same(inside(node, "shop-db", "cat /note"), "kept")
    compose(node, {"db": SLEEPER | {"mem_limit": "102m"}})
    node.refuses(UP + " --timeout 0", "would be 102Mi")
    same(inside(node, "shop-db", "cat /note"), "kept")

    # The memory of the old container counts as free, since it stops first.
    compose(node, {"db": SLEEPER | {"mem_limit": "100m"}})
    node.sh(UP)

    # A new service waits for room, and says so.
    compose(node, {"db": SLEEPER | {"mem_limit": "100m"}, "web": SLEEPER | {"mem_limit": "20m"}})
    waiting = node.spawn("sh -c 'cd shop; exec aether compose up -d 2>../warnings'")
    warning = "service web cannot start yet: memory of root would be 120Mi, and the quota is 100Mi (set with"
    until(lambda: node.succeeds(f"grep -qF '{warning}' warnings"))
    node.sh("aether user quota root memory=120Mi")
    same(waiting.wait(PATIENCE), 0)


@scenario
def the_timeout_of_up_holds_for_its_own_update_alone(node):
    def update(version, grace, options="", **rest):
        # The container takes a second to stop, and then notes its version.
        on_stop = f"sleep 1; echo {version} >>/directory/finished; exit"
        command = ["sh", "-c", f"trap '{on_stop}' TERM; touch /ready; sleep 999 & wait"]
        service = {"image": "box", "command": command, "stop_grace_period": grace, "volumes": ["./files:/directory"]}
        compose(node, {"db": service | {"mem_limit": "20m"} | rest})
        result = node.result(f"{UP} {options}")
        until(lambda: node.succeeds("aether exec shop-db -- test -e /ready"))
        return result.returncode

    start(node)
    node.sh("aether user quota root memory=100Mi")
    same(update("1", "0s"), 0)
    same(update("2", "1m", "-t 60"), 0)
    same(update("3", "1m", "-t 0"), 0)
    assert update("refused", "1m", "-t 0", mem_limit="101m") != 0
    same(update("4", "1m"), 0)
    same(update("5", "1m", "-t 0"), 0)
    node.sh("aether restart pod shop-db")
    until(lambda: "5" in node.sh("cat shop/files/finished"))
    same(node.sh("cat shop/files/finished").split(), ["1", "3", "5"])


@scenario
def the_timeout_of_up_outlasts_the_daemon(node):
    def declare(version):
        # The container ends only when the test lets it.
        wait = "until test -e release; do usleep 50000; done"
        script = f"cd /directory; trap 'touch stopping; {wait}; touch finished; exit' TERM; touch {version}; sleep 999 & wait"
        service = {"image": "box", "command": ["sh", "-c", script], "volumes": ["./files:/directory"]}
        compose(node, {"db": service | {"stop_grace_period": "0s"}})

    start(node)
    declare("first")
    node.sh(UP)
    until(lambda: node.succeeds("test -e shop/files/first"))
    declare("second")
    node.spawn("aether compose -f shop/compose.yaml up -d -t 600 >/dev/null 2>&1")
    until(lambda: node.succeeds("test -e shop/files/stopping"))
    node.kill()
    node.start()
    # With its own grace period, the container would be killed in this time.
    node.sh("sleep 2; touch shop/files/release")
    until(lambda: node.succeeds("test -e shop/files/second"))
    node.sh("test -e shop/files/finished")


@scenario
def the_history_says_when_saved_data_is_gone(node):
    start(node)
    compose(node, {"db": SLEEPER | {"volumes": ["data:/volume"]}})
    node.sh(f"{UP}; aether compose up -d --save-data")
    assert "no longer" not in node.sh("aether compose -p shop history")
    node.sh("aether trash restore volume/shop-data --as copy")
    until(lambda: "no longer in the trash" in node.sh("aether compose -p shop history"))

    # A saved copy has the name of its volume, so the error for that name says which item was deleted last.
    node.sh(f"{UP} --save-data; aether compose down -v")
    volumes = [item for item in json.loads(node.sh("aether trash list -o json"))["items"] if item["kind"] == "Volume"]
    (deleted,) = [item for item in volumes if not item.get("saved")]
    node.refuses("aether trash restore volume/shop-data", f"the latest is {deleted['id']}, deleted")


@scenario
def a_conditional_run_does_not_overtake_another(node):
    start(node)
    admin = User(node, "root", role="admin")
    text = json.dumps({"services": {"db": SLEEPER}})
    request = {"action": "up", "name": "shop", "files": [{"path": "compose.yaml", "text": text}]}
    first = admin.call("POST", "/v1/compose/runs", request)["run"]
    second = admin.call("POST", "/v1/compose/runs", request | {"afterRun": first})["run"]
    admin.call("POST", "/v1/compose/runs", request | {"afterRun": first}, 409)
    node.sh("aether compose -p shop down")
    for latest in [second, ""]:
        admin.call("POST", "/v1/compose/runs", request | {"afterRun": latest}, 409)
    same(pods(node), [])


@scenario
def an_update_is_refused_if_data_cannot_be_saved(node):
    start(node)
    compose(node, {"db": WITH_DATA | {"environment": {"V": "1"}}})
    node.refuses(UP + " --save-data", "no services to return to")
    node.sh(UP)
    compose(node, {"db": WITH_DATA | {"environment": {"V": "2"}}})
    node.sh("aether run -d --name guest -v shop-data:/v -v $PWD/shop/files:/f box sleep 999")
    node.refuses(UP + " --save-data", "volume shop-data: cell guest writes to it too")
    node.refuses(UP + " --save-data --except data", "a workload outside the application writes there too")
    node.refuses(UP + " --save-data --except typo", "which no service mounts")
    same((inside(node, "shop-db", "echo $V"), history(node), trash(node)), ("1", [("up", "complete")], []))

    node.sh(UP + " --save-data --except data --except ./files; aether trash purge --all")
    node.refuses(UNDO + " --data", "its copy is no longer in the trash")
    same(inside(node, "shop-db", "echo $V"), "2")


@scenario
def an_exception_leaves_out_one_mount(node):
    start(node)
    compose(node, {"web": SLEEPER | {"volumes": [".:/app"]}, "db": SLEEPER | {"volumes": ["./files:/directory"]}})
    node.sh(f"echo rows >shop/files/a; {UP}")
    assert "holds the Compose file" in node.result(UP + " --save-data").stderr
    node.refuses(UP + " --save-data --except files/", "around it is saved as a whole")
    node.sh(f"{UP} --save-data --except .; echo later | tee files/a code; {UNDO} --data")
    same(node.sh("cat shop/files/a shop/code"), "rows\nlater")


@scenario
def a_failed_revision_stays_failed(node):
    start(node)
    compose(node, {"web": SLEEPER | {"environment": {"V": "1"}}})
    node.sh(UP)
    sick = {"healthcheck": {"test": ["CMD", "false"], "interval": "100ms", "retries": 1}}
    compose(node, {"web": SLEEPER | sick})
    node.refuses(UP + " --wait", "not healthy")
    node.sh(UP)
    same(history(node), [("up", "complete"), ("up", "failed")])
    compose(node, {"web": SLEEPER | sick | {"environment": {"V": "3"}}})
    node.refuses(UP + " --rollback", "try aether compose undo")
    node.sh(UNDO)
    same(inside(node, "shop-web", "echo $V"), "1")


@scenario
def an_undo_with_data_outlasts_the_daemon(node):
    start(node)
    compose(node, {"db": WITH_DATA})
    node.sh(UP)
    fill(node)
    expected = node.sh(DIGEST)
    for number, sign in enumerate(["returning to", "pod shop-db stopped", "files restored", "state.json restored"]):
        compose(node, {"db": WITH_DATA | {"environment": {"V": str(number)}}})
        node.sh(UP + " --save-data")
        inside(node, "shop-db", "echo later | tee /volume/a /directory/a")
        with node.spawn(UNDO + " --data 2>&1", stdout=subprocess.PIPE) as client:
            assert any(sign in str(line) for line in client.stdout)
            node.kill()
            client.kill()
        node.start(rate=FAST)
        until(lambda: node.get("project shop")["status"]["phase"] != "Deploying")
        same((node.get("project shop")["status"]["phase"], node.sh(DIGEST)), ("Ready", expected))


@clustered(workers=1)
def the_data_of_two_nodes_is_saved_and_restored(cluster):
    leader = cluster.leader
    for member in [leader, cluster["w1"]]:
        import_box(member, "one")
    leader.sh("mkdir -p shop/files")
    counter = SLEEPER | {"command": ["sh", "-c", COUNTER], "volumes": ["data:/volume", "./files:/directory"]}
    alone = {"network_mode": "none"}
    services = {"db": counter | alone, "web": SLEEPER | alone | {"volumes": ["other:/volume"]}}
    compose(leader, services, volumes={"data": {}, "other": {}})
    for service, other_node in [("db", "c1"), ("web", "w1")]:
        leader.sh(f"aether node cordon {other_node}; {UP} {service}; aether node uncordon {other_node}")
    same([cluster.node_of("volume shop-" + name) for name in ["data", "other"]], ["w1", "c1"])
    inside(leader, "shop-web", "echo rows >/volume/a")
    leader.sh(UP + " --save-data")
    inside(leader, "shop-web", "echo later >/volume/a")
    leader.sh(UNDO + " --data")
    same(inside(leader, "shop-web", "cat /volume/a"), "rows")
    # The counter has begun again at 1. The number before that is the last of the saved moment.
    last = "grep -B1 -x 1 {}/count | tail -n 2 | head -n 1"
    until(lambda: inside(leader, "shop-db", "grep -cx 1 /volume/count") == "2")
    first, second = (int(inside(leader, "shop-db", last.format(folder))) for folder in ["/directory", "/volume"])
    leader.sh("aether compose -p shop down")
    assert first >= second >= first - 1 > 0, (first, second)


@scenario
def a_project_returns_from_the_trash(node):
    start(node)
    web = SLEEPER | {"environment": {"API_TOKEN": "word"}, "depends_on": ["db"]}
    compose(node, {"db": WITH_DATA, "web": web})
    node.sh(UP)
    inside(node, "shop-db", "echo rows >/volume/a; echo mine >/note")
    node.sh("cd shop; aether compose down -v")
    same((node.get("secrets")["items"], node.get("projects")["items"]), ([], []))
    node.refuses("aether trash restore project/shop --as other", "not possible for a project")
    node.sh("aether trash restore project/shop")
    same(
        (inside(node, "shop-db", "cat /volume/a /note"), inside(node, "shop-web", "echo $API_TOKEN")),
        ("rows\nmine", "word"),
    )
    same(trash(node), [])
    assert "pod shop-db unchanged" in node.result(UP + " 2>&1").stdout

    node.sh("cd shop; aether compose down; aether compose up -d")
    node.refuses("aether trash restore project/shop", "another project is called shop")


main()
