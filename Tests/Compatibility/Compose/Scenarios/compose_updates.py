"""Newer images are reported, and deployed on a schedule."""

import base64
import json
import platform

from chats import User
from holders import declare_backup, shut_down
from node import main, same, scenario, until, write
from updating import SERVICE, Publisher, next_result, result, revision, start, version, watch_project

EVERY_SECOND = "aether compose auto-update '@every 1s'"


def compose(node, registry, **services):
    """Writes the file, in which the field `image` of each service is a tag of the registry."""
    declared = {name: SERVICE | fields | {"image": registry.name(fields["image"])} for name, fields in services.items()}
    write(node.folder + "/compose.yaml", json.dumps({"name": "shop", "services": declared}))


def report(node, options=""):
    items = json.loads(node.sh("aether image outdated -o json " + options))["items"]
    return {f"{user['kind']}/{user['name']}": item for item in items for user in item["workloads"]}


def states(node):
    return {workload: item["state"] for workload, item in report(node).items()}


@scenario
def newer_images_are_reported(node):
    registry = start(node)
    private = Publisher(node)
    login = "Basic " + base64.b64encode(b"ada:sesame").decode()
    private.answer = lambda request: (
        request.headers["Authorization"] != login and request.reply(401, WWW_Authenticate="Basic")
    )
    node.sh(f"aether secret create login --registry {private.host} --username ada", "sesame")

    def publish_index(own, foreign):
        architecture = {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]
        entries = [
            registry.publish(None, text) | {"platform": {"os": "linux", "architecture": name}}
            for name, text in [("s390x", foreign), (architecture, own)]
        ]
        registry.index("multi", *entries)
        return entries[1]["digest"]

    first = registry.publish("web", "1")["digest"]
    publish_index("1", "other 1")
    private.publish("private", "1")
    compose(node, registry, web={"image": "web"})
    node.sh("aether compose up --wait; aether image import box.tar --name box")
    process = {"command": ["sleep", "999"], "stop": {"gracePeriod": "0s"}}
    node.apply("Deployment", "multi", cell={"root": {"image": registry.name("multi")}}, process=process)
    node.sh(f"aether image pull {private.name('private')}")
    for name, image in [
        ("own", "box"),
        ("private", private.name("private")),
        ("fixed", f"{registry.host}/app@{first}"),
    ]:
        node.apply("Cell", name, root={"image": image})
    expected = {
        "Pod/shop-web": "current",
        "Deployment/multi": "current",
        "Cell/private": "current",
        "Cell/own": "local",
    }
    same(states(node), expected)
    # A new image for another platform is none for this node.
    publish_index("1", "other 2")
    same(states(node), expected)

    second, own = registry.publish("web", "2")["digest"], publish_index("2", "other 2")
    private.server.shutdown()
    private.server.server_close()
    registry.requests.clear()
    found = report(node)
    same([found["Pod/shop-web"][field] for field in ["state", "running", "latest"]], ["outdated", first, second])
    same((found["Deployment/multi"]["state"], found["Deployment/multi"]["latest"]), ("outdated", own))
    same(found["Cell/private"]["state"], "unknown")
    assert private.host in found["Cell/private"]["message"], found
    same([path for _, path, _ in registry.requests if "/blobs/" in path], [])
    # A pull does not change what runs.
    node.sh("aether compose pull")
    row = node.sh("aether image outdated -l compose/project=shop").splitlines()[1:]
    same(
        [line.split()[:5] for line in row],
        [[registry.name("web"), "outdated", first[7:19], second[7:19], "pod/shop-web"]],
    )
    node.refuses("aether image outdated -l 'a b'", "selector")
    same(User(node, "eve").call("GET", "/v1/image-updates"), {"items": []})


@scenario
def a_schedule_updates_only_what_it_should(node):
    registry = start(node)
    registry.publish("app", "1")
    opted_out = {"image": "app", "labels": {"aether.auto-update": "false"}}
    compose(node, registry, web={"image": "app"}, idle={"image": "app"}, fixed=opted_out)
    node.refuses(EVERY_SECOND, "shop")
    node.sh("aether compose up --wait; aether compose scale web=2; aether compose stop idle")
    node.refuses("aether compose auto-update often", "spec.imageUpdates.schedule")
    node.refuses("aether compose auto-update @daily --time-zone Mars/Base", "spec.imageUpdates.timeZone")
    node.refuses("aether compose auto-update", "either SCHEDULE or --off")
    node.sh(EVERY_SECOND)
    same(next_result(node, "imageUpdates")["message"], "no newer images")
    assert "schedule: @every 1s" in node.sh("aether describe project shop")

    node.kill()
    registry.publish("app", "2")
    node.start()
    until(lambda: "updatedAt" in result(node, "imageUpdates"))
    same(next_result(node, "imageUpdates")["message"], "idle is not updated while it is stopped")
    same([version(node, "web"), version(node, "fixed"), revision(node, "idle")], ["2", "1", 1])
    same(node.get("pod shop-web")["status"]["replicas"]["ready"], 2)
    node.sh("aether compose start idle")
    until(lambda: version(node, "idle") == "2")

    # What has been changed by hand is not overwritten.
    next_result(node, "imageUpdates")
    pod = node.get("pod shop-web")
    pod["spec"]["hostname"] = "edited"
    node.sh("aether apply -f -", json.dumps({"kind": "Pod", "metadata": pod["metadata"], "spec": pod["spec"]}))
    until(lambda: [entry["outcome"] for entry in node.get("pod shop-web")["status"]["history"]][2:] == ["Complete"])
    registry.publish("app", "3")
    assert "the stored files differ" in next_result(node, "imageUpdates")["failure"]
    same(version(node, "web"), "2")

    node.sh("aether compose auto-update --off")
    same(result(node, "imageUpdates"), {})
    node.sh(f"{EVERY_SECOND}; aether compose down")
    same(node.get("projects,pods")["items"], [])


@scenario
def a_bad_image_is_rolled_back_and_not_tried_again(node):
    registry = start(node)
    alert = watch_project(node)
    good = registry.publish("web", "1")["digest"]
    registry.publish("db", "1")
    compose(node, registry, web={"image": "web"}, db={"image": "db"})
    node.sh(f"aether compose up --wait; {EVERY_SECOND}")
    registry.publish("web", "bad")
    registry.publish("db", "2")
    until(lambda: "the newer image of web" in result(node, "imageUpdates").get("failure", ""))
    next_result(node, "imageUpdates")
    same([version(node, "web"), version(node, "db")], ["1", "2"])
    same(json.loads(node.sh(f"aether image inspect {registry.name('web')}"))["digest"], good)
    until(lambda: alert() == "firing")
    settled = revision(node, "web")
    node.kill()
    node.start()
    assert "the newer image of web" in next_result(node, "imageUpdates")["failure"]
    same(revision(node, "web"), settled)

    registry.publish("web", "3")
    until(lambda: alert() == "resolved")
    same(version(node, "web"), "3")
    node.sh("aether rollout undo pod/shop-web")
    until(lambda: version(node, "web") == "1")
    assert "web keeps its image" in next_result(node, "imageUpdates")["message"]
    same(version(node, "web"), "1")
    registry.publish("web", "4")
    until(lambda: version(node, "web") == "4")


@scenario
def an_update_outlasts_the_daemon_and_can_be_undone(node):
    registry = start(node)
    registry.publish("web", "1")
    # A gated version becomes healthy when the scenario says so.
    check = {"test": "! grep -q gated /version || test -e /dev/shm/open", "interval": "100ms", "retries": 9999}
    compose(node, registry, web={"image": "web", "healthcheck": check})
    node.sh(f"aether compose up --wait; {EVERY_SECOND}")
    registry.publish("web", "gated")
    until(lambda: version(node, "web") == "gated")
    node.kill()
    node.start()
    assert "updatedAt" not in result(node, "imageUpdates")
    until(lambda: node.succeeds("aether exec shop-web -- touch /dev/shm/open"))
    until(lambda: "updatedAt" in result(node, "imageUpdates"))

    node.sh("aether compose undo")
    assert "web keeps its image" in next_result(node, "imageUpdates")["message"]
    same(version(node, "web"), "1")
    registry.publish("web", "3")
    until(lambda: version(node, "web") == "3")


@scenario
def updates_end_with_the_permissions_of_their_author(node):
    registry = start(node)
    registry.publish("web", "1")
    compose(node, registry, web={"image": "web"})
    ada, viewer = User(node, "ada"), User(node, "vic", role="viewer")
    node.sh(f"export AETHER_TOKEN={ada.token}; aether compose up --wait; {EVERY_SECOND}")
    path, hers = "/v1/compose/projects/shop/image-updates", "--owner ada"
    viewer.call("PUT", path, {"schedule": "@daily"}, 403)
    ada.call("PUT", path, {"schedule": "@daily", "author": {"name": "root", "since": ""}}, 400)
    project = ada.call("GET", "/v1/projects/shop")
    project["spec"]["imageUpdates"]["author"]["name"] = "root"
    ada.call("PUT", "/v1/projects/shop", project, 400)
    registry.publish("web", "2")
    until(lambda: "updatedAt" in result(node, "imageUpdates", hers))

    node.sh("aether user delete ada")
    registry.publish("web", "3")
    assert "the permissions of ada have changed" in next_result(node, "imageUpdates", hers)["failure"]
    same(version(node, "web", hers), "2")
    assert "shop" in node.sh("aether user workloads ada | grep -i project")
    node.sh("aether user delete ada --stop")
    same(node.get("project shop " + hers)["spec"]["suspend"], True)
    node.sh("aether wait project/shop " + hers)


@scenario
def a_rehearsal_updates_nothing(node):
    registry = start(node)
    registry.publish("web", "1")
    compose(node, registry, web={"image": "web"})
    node.sh(f"aether compose up --wait; {EVERY_SECOND}")
    declare_backup(node)
    node.sh("aether backup run all")
    shut_down(node)
    node.sh("rm -r state; aetherd restore --root state -c aetherd.yaml repository --rehearse")
    node.start()
    before = result(node, "imageUpdates")
    # Several checks would be due meanwhile.
    node.sh("sleep 3")
    same(result(node, "imageUpdates"), before)


if __name__ == "__main__":
    main()
