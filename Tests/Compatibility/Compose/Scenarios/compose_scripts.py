"""The commands and flags that scripts for Docker Compose use, with their output and exit statuses."""

import json
import os
import signal
import subprocess

from node import Collected, free_port, main, same, scenario, until, write

IDLE = {"image": "box", "command": "sleep 1000"}


def start(node, **configuration):
    node.start(**configuration)
    node.sh("""mkdir -p files/bin files/tmp; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
        aether image import ./files --name box""")
    node.environment["COMPOSE_PROJECT_NAME"] = "shop"


def declare(node, services, file="compose.yaml", **rest):
    write(f"{node.folder}/{file}", json.dumps({"services": services} | rest))


def shell(script, **fields):
    return {"image": "box", "command": ["sh", "-c", script]} | fields


def containers(node):
    rows = json.loads(node.sh("aether compose ps --format json"))
    return [(row["Service"], row["State"], row["ExitCode"]) for row in rows]


def volumes(node):
    return [each["metadata"]["name"] for each in node.get("volumes")["items"]]


@scenario
def inspecting_and_controlling(node):
    node.sh("printf '2.32.2\\n%s\\n' $(aether compose version --short) | sort --version-sort --check")
    same(json.loads(node.sh("aether compose version -f json"))["version"], node.sh("aether compose version").split()[3])
    start(node)
    port = free_port()
    # It needs longer to end than its file allows.
    slow = "trap 'echo usr1' USR1; trap 'sleep 0.5; exit 7' TERM; echo up; sleep 1000 & while :; do wait; done"
    web = shell(slow, ports=[f"{port}:80"], stop_grace_period="1ms", restart="always", environment={"MODE": "own"})
    declare(node, {"web": web, "worker": IDLE})
    same(node.sh("aether compose ps -q web; aether compose rm -fsv web worker; aether compose kill"), "")
    node.refuses("aether compose stop wbe", "no service wbe")
    node.refuses("aether compose up -d --scale worker", "SERVICE=COUNT")
    node.refuses("aether compose up -d --exit-code-from web", "cannot be combined with --detach")

    node.sh("aether compose create")
    same(containers(node), [("web", "created", 0), ("worker", "created", 0)])
    same(node.sh("aether compose ls -q; aether compose ls -aq"), "shop")
    result = node.result("aether compose --ansi never --progress quiet up -d --scale worker=2")
    same((result.returncode, result.stderr), (0, ""))
    same(
        json.loads(node.sh("aether compose ls --format json")),
        [{"Name": "shop", "Status": "running(3)", "ConfigFiles": node.folder + "/compose.yaml"}],
    )
    same(node.sh("aether compose port web 80"), f"0.0.0.0:{port}")
    node.refuses("aether scale web 2", "did you mean shop-web?")
    node.refuses("aether compose port web 81", "it publishes 80/tcp")
    same("sha256:" + node.sh("aether compose images -q"), json.loads(node.sh("aether image list -o json"))["items"][0]["digest"])
    rows = [line.split(None, 9) for line in node.sh("aether compose top worker").splitlines()[1:]]
    same([(row[1], row[2], row[9]) for row in rows], [("1", "0", "sleep 1000"), ("2", "0", "sleep 1000")])
    node.sh("echo MODE=outer >other.env; aether compose cp other.env worker:/tmp/note")
    same(node.sh("aether compose cp --index 2 worker:/tmp/note back; cat back"), "MODE=outer")
    same(node.sh("aether compose --env-file other.env exec web sh -c 'echo $MODE'"), "own")

    until(lambda: node.sh("aether compose logs web"))
    node.sh("aether compose kill -s USR1 web")
    until(lambda: node.sh("aether compose logs --no-log-prefix --tail all web") == "up\nusr1")
    node.sh("aether compose stop -t 60 web; aether compose kill worker")
    same(containers(node), [("web", "exited", 7), ("worker", "exited", 137), ("worker", "exited", 137)])
    node.sh("aether compose scale worker=1")
    same(node.sh("aether compose ps --services --status running"), "worker")


@scenario
def exit_statuses(node):
    start(node)
    after = {"db": {"condition": "service_started"}, "seed": {"condition": "service_completed_successfully"}}
    services = {"db": IDLE, "seed": shell("true"), "tests": shell("echo last words; exit ${CODE}", depends_on=after)}
    declare(node, services)
    same(node.sh("CODE=3 aether compose up --exit-code-from tests", status=3), "tests | last words")
    same(containers(node), [("db", "exited", 143), ("seed", "exited", 0), ("tests", "exited", 3)])
    node.sh("aether compose wait tests", status=3)
    node.sh("CODE=0 aether compose up -t 0 --abort-on-container-exit")
    node.sh("CODE=0 aether compose up --no-deps --abort-on-container-failure seed tests")

    # An exit counts although the daemon was down when it happened.
    node.sh("aether compose down -t 0")
    script = "echo begun; until test -e /here/go; do sleep 0.1; done; echo done; exit 5"
    declare(node, {"tests": shell(script, volumes=["./here:/here"])})
    up = node.spawn("aether compose up --exit-code-from tests", stderr=subprocess.PIPE)
    said = Collected(up.stderr)
    said.until(lambda line: line == "service tests started\n")
    logs = node.spawn("aether compose logs -f 2>&1", stdout=subprocess.PIPE)
    shown = Collected(logs.stdout)
    shown.until(lambda line: line == "tests | begun\n")
    node.kill()
    for output in [said, shown]:
        output.until(lambda line: "retrying for 120 seconds" in line)
    node.sh("touch here/go")
    node.start()
    same((up.wait(), logs.wait()), (5, 0))
    shown.until(lambda line: line == "tests | done\n")

    node.sh("aether compose down -t 0")
    declare(node, {"seed": shell("exit ${CODE}"), "db": IDLE | {"depends_on": {"seed": after["seed"]}}})
    node.sh("CODE=0 aether compose up -d")
    node.refuses("CODE=1 aether compose up -d", "db keeps running as it was")


@scenario
def only_what_docker_deletes_is_deleted(node):
    start(node)
    write(node.folder + "/Dockerfile", "FROM box\nARG WORD\nENV WORD=$WORD\n")
    write(node.folder + "/.dockerignore", "*\n")
    db = {"build": ".", "command": "sleep 1000", "volumes": ["data:/data", "/own"]}
    declare(node, {"db": db}, volumes={"data": {}})
    declare(node, {"tests": shell("true", volumes=["/scratch"])}, "test.yaml")
    node.refuses("aether compose up -d --no-build", "remove --no-build")
    same(node.result("aether compose build -q --build-arg 'WORD=a$b'").stderr, "")
    node.sh("aether compose up -d --no-build; aether compose exec db sh -c 'echo $WORD | tee /data/a >/own/a'")

    node.sh("aether compose up -d -V")
    same(node.sh("aether compose exec db find /data /own -type f"), "/data/a")
    (old,) = [name for name in volumes(node) if "-old-" in name]
    mounts = f"-v {old}:/old -v data:/named:ro -v ./made:/made"
    name = node.sh(f"aether compose run -d --name copy {mounts} db sh -c 'cat /old/a /named/a >/made/both; sleep 1000'")
    same(name, "copy")
    until(lambda: node.result("cat made/both").stdout == "a$b\na$b\n")
    same(node.sh("aether compose run -p shop --entrypoint echo db -v -d"), "-v -d")

    node.sh("aether compose -f test.yaml up; aether compose stop")
    before = volumes(node)
    node.sh("aether compose rm -v", "n\n")
    node.refuses("aether compose -f test.yaml rm -fv db", "no service db")
    same(volumes(node), before)
    node.sh("aether compose rm -fv")
    same(containers(node), [("tests", "exited", 0)])
    (deleted,) = set(before) - set(volumes(node))
    assert deleted.startswith("shop-db-") and deleted != old, deleted

    assert "cell copy uses it" in node.result("aether compose down --rmi local").stderr
    node.sh("aether compose down --rmi local --remove-orphans")
    same([image["names"] for image in json.loads(node.sh("aether image list -o json"))["items"] if image["names"]], [["box:latest"]])
    same(node.get("cells")["items"], [])
    node.sh("aether compose -p shop down -v")
    same(volumes(node), [old])


@scenario
def a_user_mounts_a_missing_folder(node):
    node.sh("mkdir allowed")
    start(node, policy={"hostPaths": [node.folder + "/allowed"]})
    node.sh("aether user add ada; tar -C files -cf box.tar .")
    node.environment["AETHER_TOKEN"] = node.sh("aether user token ada")
    node.sh("aether image import box.tar --name box")
    declare(node, {"db": IDLE | {"volumes": ["./allowed/a/data:/data", "./other:/other"]}})
    node.refuses("aether compose up -d", "hostPaths")
    same((os.listdir(node.folder + "/allowed"), os.path.exists(node.folder + "/other")), ([], False))
    declare(node, {"db": IDLE | {"volumes": ["./allowed/a/data:/data"]}})
    node.sh("aether compose up -d; test -d allowed/a/data")


@scenario
def watching(node):
    start(node)
    node.sh("mkdir -p app/src/cache; cd app; echo 1 | tee version settings src/first src/cache/a >trigger")
    write(node.folder + "/app/Dockerfile", "FROM box\nCOPY version /\n")
    rules = [
        {"action": "sync", "path": "app/src", "target": "/srv/deep/src", "ignore": ["cache/"], "initial_sync": True},
        {"action": "sync+restart", "path": "app/settings", "target": "/settings"},
        {"action": "sync+exec", "path": "app/later", "target": "/later", "exec": {"command": "cp /later/a /seen"}},
        {"action": "restart", "path": "app/trigger"},
        {"action": "rebuild", "path": "app", "include": ["vers*"]},
    ]
    command = ["sh", "-c", "echo start $$(cat /settings) >>/starts; exec sleep 1000"]
    declare(node, {"web": {"build": "app", "command": command, "develop": {"watch": [{"action": "sync", "path": "."}]}}})
    node.refuses("aether compose watch", "services.web.develop.watch[0]: lacks target")
    declare(node, {"web": {"build": "app", "command": command, "develop": {"watch": rules}}})
    watch = node.spawn("aether compose watch", stderr=subprocess.PIPE)
    Collected(watch.stderr).until(lambda line: line == "watching for changes\n")

    def becomes(command, words):
        until(lambda: node.result(f"aether compose exec web sh -c '{command}'").stdout.split() == words)

    files = "cd /srv/deep/src; find . -type f"
    becomes(files, ["./first"])
    becomes("cat /starts", ["start"])
    node.sh("cd app/src; mkdir -p new/inner; touch cache/b .first.swp; mv first new/inner/moved")
    becomes(files, ["./new/inner/moved"])
    node.sh("cd app; mkdir later; echo hook >later/a; echo 2 >next; mv next settings")
    becomes("cat /starts /seen", ["start", "start", "2", "hook"])
    node.sh("touch app/trigger")
    becomes("grep -c start /starts", ["3"])
    node.sh("echo 2 >app/version")
    becomes("cat /version /starts", ["2", "start"])
    watch.send_signal(signal.SIGINT)
    watch.wait()
    same(containers(node), [("web", "running", 0)])


main()
