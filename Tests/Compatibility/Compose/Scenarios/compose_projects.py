"""The daemon keeps a project's files and carries out its runs, without the client and across a crash."""

import json
import os
import random

from chats import FAST, User
from node import main, read, same, scenario, until, write

SLEEPER = {"image": "box", "command": "sleep 999", "stop_signal": "SIGKILL"}
# It becomes healthy when the scenario says so.
GATE = SLEEPER | {"healthcheck": {"test": ["CMD", "test", "-e", "/tmp/open"], "interval": "100ms", "retries": 9999}}
BEHIND_GATE = SLEEPER | {"depends_on": {"gate": {"condition": "service_healthy"}}}


def start(node, **settings):
    node.start(rate=FAST, **settings)
    node.sh("""mkdir -p files/{bin,tmp}; chmod 1777 files/tmp; cp /bin/busybox files/bin
        chroot files /bin/busybox --install -s /bin; aether image import ./files --name box""")


def compose(node, services, path="compose.yaml", **rest):
    os.makedirs(os.path.dirname(f"{node.folder}/{path}"), exist_ok=True)
    write(f"{node.folder}/{path}", json.dumps({"name": "shop", "services": services} | rest))


def pods(node):
    return {item["metadata"]["name"]: item for item in node.get("pods -A")["items"]}


def status(node, options=""):
    return node.get("project shop " + options)["status"]


def open_gate(node, options=""):
    until(lambda: node.succeeds(f"aether exec {options} shop-gate -- touch /tmp/open"))


def variable(node, pod, name):
    return node.result(f"aether exec {pod} -- sh -c 'echo ${name}'").stdout.strip()


def add_user(node, name, role=""):
    user = User(node, name, role=role)
    node.sh(f"aether image import ./files --name box --owner {name}")
    return user


def upload(services, **fields):
    text = json.dumps({"services": services})
    return {"action": "up", "name": "shop", "files": [{"path": "compose.yaml", "text": text}]} | fields


def follow(user, submission):
    assert "run" in submission, submission
    lines = user.send("GET", f"/v1/compose/projects/{submission['name']}/runs/{submission['run']}").text.splitlines()
    return json.loads(lines[-1])


@scenario
def a_run_outlasts_its_client_and_the_daemon(node):
    start(node)
    compose(node, {"gate": GATE, "web": BEHIND_GATE})
    client = node.spawn("aether compose up -d 2>/dev/null")
    until(lambda: "shop-gate" in pods(node))
    client.kill()
    node.kill()
    node.start(rate=FAST)
    same((status(node)["phase"], list(pods(node))), ("Deploying", ["shop-gate"]))
    open_gate(node)
    node.sh("aether wait project/shop; aether exec shop-web -- true")

    # A client that stays follows the run into the next daemon.
    client = node.spawn("aether compose up -d --force-recreate 2>up.log")
    until(lambda: pods(node)["shop-gate"]["status"]["revision"] == 2)
    until(lambda: "waiting for gate" in read(node.folder + "/up.log"))
    node.kill()
    node.start(rate=FAST)
    open_gate(node)
    same(client.wait(), 0)
    same([pod["status"]["revision"] for pod in pods(node).values()], [2, 2])

    node.sh("aether delete project shop")
    same(node.get("projects,pods,secrets,networks")["items"], [])


@scenario
def a_kill_at_any_moment_leaves_nothing_half_done(node):
    seed = int(os.environ.get("AETHER_SEED", "1"))
    print("seed", seed)
    choices = random.Random(seed)
    start(node)
    # The secret is shared, and changing it changes no pod's spec.
    service = SLEEPER | {"secrets": ["token"]}
    services = {"a": service, "b": service | {"depends_on": ["a"]}, "c": service | {"depends_on": ["b"]}}
    compose(node, services, secrets={"token": {"file": "token"}})
    for version in range(6):
        write(node.folder + "/token", str(version))
        node.sh("rm -f up.log; touch up.log")
        client = node.spawn("aether compose up -d 2>up.log")
        lines = choices.randint(1, 5)
        until(lambda lines=lines: len(read(node.folder + "/up.log").splitlines()) >= lines)
        node.kill()
        client.kill()
        node.start(rate=FAST)
        node.sh("aether wait project/shop")
        same([node.sh(f"aether exec shop-{name} -- cat /run/secrets/token") for name in services], [str(version)] * 3)
    same([pod["status"]["revision"] >= 6 for pod in pods(node).values()], [True] * 3)
    write(node.folder + "/token", "last")
    lines = node.sh("aether compose up -d 2>&1").splitlines()
    same([line for line in lines if line.startswith("pod ")], [f"pod shop-{name} updated" for name in services])
    same([node.sh(f"aether exec shop-{name} -- cat /run/secrets/token") for name in services], ["last"] * 3)


@scenario
def stored_files_are_edited_but_values_stay_secret(node):
    start(node)
    admin = User(node, "boss", role="admin")
    as_root = {"headers": {"Aether-Owner": "root"}}
    environment = {"DB_PASSWORD": "$DB_PASSWORD", "API_TOKEN": "inline-value", "COLOUR": "${COLOUR}"}
    compose(node, {"web": SLEEPER | {"environment": environment, "volumes": ["./data:/data"]}})
    write(node.folder + "/.env", "DB_PASSWORD=from-env-file\n")
    node.sh("COLOUR=red UNRELATED=not-mentioned aether compose up -d")
    shown = node.sh("aether get projects,secrets -o json; aether describe project shop")
    for value in ["from-env-file", "inline-value", "not-mentioned"]:
        assert value not in shown
        assert not node.succeeds(f"grep -rq {value} state/store log")
    [source] = node.get("project shop")["spec"]["sources"]
    stored = admin.call("GET", "/v1/compose/projects/shop/sources/" + source["id"], **as_root)
    same([(file["path"], "text" in file) for file in stored["files"]], [("compose.yaml", True), (".env", False)])
    same(stored["variables"], ["COLOUR", "HOME"])

    # The daemon has its own copy.
    node.sh("rm compose.yaml .env; echo rows >data/table; aether secret rotate")
    stored["files"][0]["text"] = stored["files"][0]["text"].replace("inline-value", "edited")
    request = {"action": "up", "name": "shop", "source": source["id"], "files": stored["files"]}
    assert "from-env-file" not in json.dumps(admin.call("POST", "/v1/compose/plans", request, **as_root))
    assert "run" in admin.call("POST", "/v1/compose/runs", request, **as_root)
    node.sh("aether wait project/shop")
    same([variable(node, "shop-web", name) for name in environment], ["from-env-file", "edited", "red"])
    same(node.sh("aether exec shop-web -- cat /data/table"), "rows")

    [source] = node.get("project shop")["spec"]["sources"]
    [secret] = source["secrets"]
    [first, _] = status(node)["history"]
    of_first = first["sources"][0]["secrets"] + first["snapshot"]["secrets"]
    same(
        {item["metadata"]["name"] for item in node.get("secrets")["items"]}, {secret, *of_first, "shop-web-environment"}
    )
    node.apply("Cell", "reader", wait=None, mounts=[{"secret": secret, "target": "/srv"}])
    until(lambda: node.get("cell reader")["status"].get("reason") == "NoSecret")
    changed = node.get("project shop")
    changed["spec"]["sources"] = []
    assert "is written by the daemon" in admin.call("POST", "/v1/apply", changed, 400, **as_root)["error"]["message"]
    node.sh("aether delete secret " + secret)
    error = admin.call("POST", "/v1/compose/runs", request, 422, **as_root)["error"]
    assert "does not have the files" in error["message"], error


@scenario
def a_wrong_file_changes_nothing(node):
    start(node)
    compose(node, {"web": SLEEPER})
    node.sh("aether compose up -d")
    before = node.get("project shop")
    write(
        node.folder + "/compose.yaml",
        "name: shop\nservices:\n  web:\n    image: box\n    networks: [out]\nnetworks: {out: {external: true}}",
    )
    node.refuses("aether compose up -d", "compose.yaml:6")
    same(node.get("project shop"), before)

    admin = User(node, "boss", role="admin")
    request = upload({"web": SLEEPER | {"image": "127.0.0.1:1/none"}})
    assert "run" in admin.call("POST", "/v1/compose/runs", request, headers={"Aether-Owner": "root"})
    until(lambda: status(node)["phase"] == "Failed")
    assert "compose.yaml:1: services.web.image" in status(node)["message"], status(node)
    same(pods(node)["shop-web"]["metadata"]["generation"], 1)
    for field, value in [
        ("scale", {"web": -1}),
        ("recreate", "soon"),
        ("origin", {"directory": "a"}),
        ("volumes", True),
    ]:
        assert admin.call("POST", "/v1/compose/runs", request | {field: value}, 400)["error"]["field"].startswith(field)


@scenario
def each_step_has_the_present_permissions_of_its_author(node):
    start(node)
    ada = add_user(node, "ada", "admin")
    submission = ada.call("POST", "/v1/compose/runs", upload({"gate": GATE, "web": BEHIND_GATE | {"privileged": True}}))
    until(lambda: "shop-gate" in pods(node))
    node.kill()
    node.start(rate=FAST)
    node.sh("aether user role ada none")
    open_gate(node, "--owner ada")
    until(lambda: status(node, "--owner ada")["phase"] == "Failed")
    same(list(pods(node)), ["shop-gate"])

    # A user whom rules limit to other services can neither read, replace nor remove these.
    node.sh("aether user add bob; aether user team bob ada; aether user allow bob --names 'shop-own*,box,shop-default'")
    bob = User(node, token=node.sh("aether user token bob"))
    [source] = node.get("project shop --owner ada")["spec"]["sources"]
    bob.call("GET", "/v1/compose/projects/shop/sources/" + source["id"], status=403)
    bob.call("GET", "/v1/compose/projects/shop/runs/" + submission["run"], status=403)
    same(follow(bob, bob.call("POST", "/v1/compose/runs", upload({"own": SLEEPER})))["state"], "succeeded")
    same(follow(bob, bob.call("POST", "/v1/compose/runs", {"action": "down", "name": "shop"}))["state"], "succeeded")
    same((list(pods(node)), node.get("project shop --owner ada")["spec"]["sources"]), (["shop-gate"], [source]))


@scenario
def later_runs_come_first(node):
    start(node)
    compose(node, {"gate": GATE, "web": BEHIND_GATE | {"environment": {"VERSION": "$VERSION"}}})
    first = node.spawn("env VERSION=old aether compose up -d 2>/dev/null")
    until(lambda: "shop-gate" in pods(node))
    node.sh("VERSION=new aether compose up -d --no-deps web")
    open_gate(node)
    same((first.wait(), variable(node, "shop-web", "VERSION")), (0, "new"))

    waiting = node.spawn("env VERSION=old aether compose up -d --force-recreate 2>up.log")
    until(lambda: pods(node)["shop-gate"]["status"]["revision"] == 2)
    node.sh("aether compose down")
    assert waiting.wait() != 0 and "cancelled: down by root" in read(node.folder + "/up.log")
    same(node.get("projects,pods,secrets")["items"], [])


@scenario
def several_files_share_a_name(node):
    start(node)
    for name in "ab":
        compose(node, {name: SLEEPER}, name + ".yaml")
        node.sh(f"aether compose -f {name}.yaml up -d")

    def stored():
        return [source["services"] for source in node.get("project shop")["spec"]["sources"]]

    same(stored(), [["a"], ["b"]])
    node.sh("aether compose -f a.yaml down")
    same((list(pods(node)), stored()), (["shop-b"], [["b"]]))


@scenario
def directories_of_one_name_stay_apart(node):
    start(node)
    for application in ["blog", "wiki"]:
        service = SLEEPER | {"environment": {"APP": application}, "volumes": ["data:/data"]}
        compose(node, {"db": service}, application + "/docker/compose.yaml", name="", volumes={"data": {}})
    compose(node, {"other": SLEEPER}, "tools/docker/compose.yaml", name="")
    node.sh("cd blog/docker; aether compose up -d")
    for command in ["up -d", "create", "run db true", "down -v", "stop", "restart", "kill", "rm -fs"]:
        node.refuses("cd wiki/docker; aether compose " + command, node.folder + "/blog/docker")
    node.sh("cd tools/docker; aether compose up -d --remove-orphans; aether compose down -v --remove-orphans")
    same((list(pods(node)), variable(node, "docker-db", "APP")), (["docker-db"], "blog"))

    node.sh("mv blog journal; cd journal/docker; aether compose up -d --moved; aether compose up -d")
    same(pods(node)["docker-db"]["status"]["revision"], 1)
    [source] = node.get("project docker")["spec"]["sources"]
    same(source["files"], [node.folder + "/journal/docker/compose.yaml"])


@scenario
def the_output_of_get_recreates_the_services(node):
    start(node)
    compose(node, {"web": SLEEPER})
    node.sh("aether compose up -d; aether get all -o yaml >all.yaml; aether compose down")
    node.sh("aether apply --wait -f all.yaml; aether exec shop-web -- true")


@scenario
def pods_without_a_project_are_taken_over(node):
    start(node)
    compose(node, {"web": SLEEPER})
    node.sh("aether compose convert | aether apply --wait --set shop -f -")
    node.kill()
    node.start(rate=FAST)
    until(lambda: node.succeeds("aether get project shop"))
    before = node.get("processes")["items"][0]["status"]["startedAt"]
    node.sh("aether compose up -d")
    same(node.get("processes")["items"][0]["status"]["startedAt"], before)
    [source] = node.get("project shop")["spec"]["sources"]
    assert source["secrets"], source


main()
