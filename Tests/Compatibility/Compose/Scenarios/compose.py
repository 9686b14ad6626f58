"""`aether compose` with a daemon. How files are read and translated is in Tests/Compatibility/Compose/ComposeTranslationTests."""

import json
import os
import signal
import subprocess
import urllib.request

from node import (
    PATIENCE,
    Collected,
    free_port,
    main,
    read,
    same,
    scenario,
    until,
    write,
)


def start(node):
    """With the image `box`, and `store`, which has a volume, a health check and an entry point that changes its user."""
    node.start()
    node.sh("""mkdir -p files/bin files/etc files/tmp app; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
        printf 'root:x:0:0::/root:/bin/sh\\nweb:x:33:33::/:/bin/sh\\n' >files/etc/passwd; printf 'root:x:0:\\nweb:x:33:\\n' >files/etc/group
        aether image import ./files --name box""")
    write(
        node.folder + "/app/entry", '#!/bin/sh\nchown web /data\nexec su web -c "$*"\n'
    )
    write(
        node.folder + "/app/Dockerfile",
        """FROM box
COPY --chmod=755 entry /entry
ARG VERSION
ENV VERSION=$VERSION
VOLUME /data
HEALTHCHECK --interval=1s --retries=100 CMD wget -qO- http://store/ready
ENTRYPOINT ["/entry"]
CMD ["echo $VERSION >>/data/ready; exec httpd -f -h /data"]
""",
    )


def compose(node, text):
    write(node.folder + "/compose.yaml", "name: my_app\n" + text)


def states(node):
    return {
        row["service"]: row
        for row in json.loads(node.sh("aether compose ps --format json"))
    }


@scenario
def down_beside_another_deletion(node):
    # Five optimised clients at once exceed the default rate.
    node.start(rate={"requestsPerSecond": 100000, "burst": 100000})
    node.sh("mkdir -p files/bin; cp /bin/busybox files/bin; aether image import ./files --name box")
    web = "{image: box, network_mode: none, command: [/bin/busybox, sleep, '991'], stop_signal: SIGKILL}"
    write(node.folder + "/compose.yaml", f"{{name: p, services: {{web: {web}}}}}")
    for _ in range(10):
        node.sh("aether compose up -d")
        same(node.sh("for pause in 0 0.01 0.02 0.03 0.04; do (sleep $pause; said=$(aether compose down 2>&1) || echo \"failed: $said\") & done; wait"), "")


@scenario
def an_application_from_up_to_down(node):
    start(node)
    port = free_port()
    write(node.folder + "/.env", f"PORT={port}\nDB_PASSWORD='hunter$2'\nVERSION=1\n")
    write(node.folder + "/token", "t0ken")
    compose(
        node,
        """services:
  store:
    build: {context: app, args: [VERSION]}
    networks: [back]
  migrate:
    image: box
    command: sh -c "wget -qO /www/index.html http://store/ready && echo migrated"
    volumes: [www:/www]
    networks: [back]
    depends_on: {store: {condition: service_healthy}}
  web:
    image: box
    container_name: the_web
    hostname: www
    domainname: example.test
    command: sh -c "ulimit -n; ulimit -s; exec httpd -f -h /www"
    user: web
    read_only: true
    ports: ["127.0.0.1:${PORT}:80"]
    environment: [DB_PASSWORD]
    volumes: ["www:/www:ro", ./made/here:/here]
    tmpfs: /scratch:size=1m
    secrets: [{source: token, uid: "33", mode: 0400}]
    configs: [{source: script, target: /bin/hello, mode: 0555}]
    ulimits: {nofile: {soft: 100, hard: 200}, stack: 4194304}
    networks: [default, back]
    restart: always
    depends_on: {migrate: {condition: service_completed_successfully}}
  side:
    image: box
    command: sleep 1000
    network_mode: container:the_web
  tool: {image: box, profiles: [tools], depends_on: [web]}
networks: {back: {internal: true}}
volumes: {www: }
secrets: {token: {file: token}}
configs: {script: {content: "#!/bin/sh\\necho hello $$1"}}
""",
    )

    def page():
        with urllib.request.urlopen(f"http://127.0.0.1:{port}", timeout=PATIENCE) as response:
            return response.read().decode().split()

    node.sh("aether compose up -f compose.yaml --wait")
    until(lambda: node.succeeds("aether compose exec side wget -qO- 127.0.0.1"))
    same(page(), ["1"])
    before = states(node)
    same(
        [(name, row["state"]) for name, row in before.items()][:2],
        [("migrate", "exited"), ("side", "running")],
    )
    same(before["store"]["health"], "healthy")
    assert os.path.isdir(node.folder + "/made/here")
    assert "hunter" not in node.sh("aether get pods,processes,secrets -o json")
    inside = "echo $DB_PASSWORD $(id -un) $(cat /run/secrets/token) $(stat -c %a /run/secrets/token); hello you"
    same(
        node.sh(f"aether compose exec web sh -c '{inside}; touch /scratch/x'"),
        "hunter$2 web t0ken 400\nhello you",
    )
    node.refuses("aether compose exec web touch /x", "Read-only")
    same(node.sh("aether compose exec web sh -c 'ulimit -Sn; ulimit -Hn'").split(), ["100", "200"])
    same(node.sh("aether compose exec web hostname -f"), "www.example.test")
    address = node.sh("aether compose exec store hostname -i")
    for name in ["my_app-store-1", "store.my_app_back"]:
        assert address in node.sh(f"aether compose exec web nslookup -type=a {name} 127.0.0.11")
    same(
        node.sh("aether compose -f compose.yaml logs migrate web").splitlines(),
        ["migrate | migrated", "web | 100", "web | 4096"],
    )
    same(
        node.sh(
            "aether compose run --rm tool sh -c 'wget -qO- the_web; cat; exit 3'",
            "in",
            status=3,
        ),
        "1\nin",
    )
    assert not node.succeeds("aether compose run --no-deps tool nslookup store")

    # Only what has ended runs again.
    node.sh("aether compose up -d")
    same(
        {name: row["cell"] for name, row in states(node).items()},
        {name: row["cell"] for name, row in before.items()},
    )

    # A new image and a new secret are rolled out; the image's volume stays.
    write(node.folder + "/token", "other")
    node.sh("VERSION=2 aether compose up --build --wait")
    same(
        node.sh(
            "aether compose exec web cat /run/secrets/token /www/index.html"
        ).split(),
        ["other1", "2"],
    )

    same(node.sh("aether compose exec store hostname -i"), address)

    node.sh("aether compose exec -u root store touch /kept")
    node.sh("aether compose -p my_app stop")
    same(states(node)["store"]["state"], "stopped")
    node.sh(
        "aether compose start; aether compose restart store; aether compose exec store ls /kept"
    )

    node.sh("aether compose down")
    same(len(node.get("volumes")["items"]), 2)
    node.sh("aether compose -p my_app down -v")
    same(node.get("pods,cells,volumes,networks,secrets,configs")["items"], [])


@scenario
def health_checks_have_the_timing_of_docker(node):
    start(node)
    compose(
        node,
        """x-box: &box {image: box, command: sleep 1000}
services:
  late: {<<: *box, healthcheck: {test: touch /checked, interval: 1h}}
  slow:
    <<: *box
    healthcheck: {test: "echo >>/checks; test -e /up", interval: 1h, retries: 1, start_period: 1h, start_interval: 100ms}
  sick: {<<: *box, healthcheck: {test: exit 1, interval: 100ms, retries: 2, start_period: 1s, start_interval: 100ms}}
""",
    )

    def health():
        return {name: row["health"] for name, row in states(node).items()}

    node.sh("aether compose up -d")
    until(lambda: node.succeeds("aether compose exec slow sh -c 'test $(wc -l </checks) -gt 3'"))
    until(lambda: health()["sick"] == "unhealthy")
    same(health(), {"late": "starting", "slow": "starting", "sick": "unhealthy"})
    node.sh("aether compose exec slow touch /up; aether compose up --wait slow")
    same(health()["slow"], "healthy")
    node.sh("aether compose exec late test ! -e /checked")


@scenario
def images_are_pinned_until_up_or_apply(node):
    start(node)

    def release(version):
        node.sh(f"echo {version} >files/version; aether image import ./files --name box; aether image prune")

    def version(cell):
        return until(lambda: node.result(f"aether exec {cell} -- cat /version").stdout.strip())

    release(1)
    compose(node, "services: {a: {image: box, command: sleep 1000, read_only: true, environment: {KEY: one}}}")
    node.sh("aether compose up -d")
    root = {"image": "box", "mode": "readOnly"}
    node.apply("Cell", "fixed", root=root)
    node.apply("Cell", "fixed", wait="Stopped", root=root, stopped=True)
    node.sh("aether scale my-app-a 0")
    until(lambda: [cell["status"]["phase"] for cell in node.get("cells")["items"]] == ["Stopped"])
    release(2)
    node.kill()
    node.start()
    node.sh("aether image prune; aether scale my-app-a 1")
    node.apply("Cell", "fixed", root=root)
    same([version("fixed"), version("my-app-a/v1-1/a")], ["1", "1"])
    secret = node.get("secret my-app-a-environment") | {"spec": {"data": {"KEY": "two"}}}
    node.sh("aether apply -f -", json.dumps(secret))
    same(version("my-app-a/v2-1/a"), "1")

    node.apply("Cell", "fixed", root=root, hostname="other")
    until(lambda: version("fixed") == "2")
    node.sh("aether restart my-app-a")
    same(version("my-app-a/v3-1/a"), "2")
    # The previous revision keeps its image until another one takes its place.
    node.sh("aether rollout status my-app-a; aether image prune")
    same(len(json.loads(node.sh("aether image list -o json"))["items"]), 2)

    def revision():
        return node.get("pod my-app-a")["status"]["revision"]

    node.sh("aether get pod my-app-a -o yaml >pod.yaml")
    same(node.sh("aether apply -f pod.yaml"), "pod my-app-a unchanged")
    release(3)
    node.sh("aether compose up -d --no-recreate")
    assert "a new revision" in node.sh("aether diff -f pod.yaml", status=1)
    same(revision(), 3)
    same(node.sh("aether apply -f pod.yaml; aether apply -f pod.yaml --wait"), "pod my-app-a updated\npod my-app-a unchanged")
    same((revision(), node.sh("aether exec my-app-a -- cat /version")), (4, "3"))
    until(lambda: node.sh("aether image prune") and len(json.loads(node.sh("aether image list -o json"))["items"]) == 2)

    # Going back from an update that is stuck takes the new image, in one rollout.
    first = """services:
  a:
    image: box
    command: %s
    read_only: true
    stop_grace_period: 1ms
    deploy: {update_config: {order: start-first, monitor: 1ms}}
"""
    compose(node, first % "sleep 1000")
    node.sh("aether compose up -d; aether rollout status my-app-a")
    compose(node, first % "no-such-program")
    node.refuses("aether compose up -d", "cannot be started")
    stuck = revision()
    release(4)
    compose(node, first % "sleep 1000")
    node.sh("aether compose up -d")
    same((revision(), node.sh("aether compose exec a cat /version")), (stuck + 1, "4"))
    release(5)
    node.sh("aether compose up -d")
    same((revision(), node.sh("aether compose exec a cat /version")), (stuck + 2, "5"))
    node.sh("aether compose down; aether delete cell fixed")
    until(lambda: not os.listdir(node.root + "/images/holders"))


@scenario
def failures_are_explained(node):
    start(node)
    compose(
        node,
        """services:
  a:
    image: box
    cgroup_parent: other
    ports: [http]
    volumes: [./never:/x]
  b: {image: box, depend_on: [a]}
""",
    )
    errors = node.result("aether compose up -d").stderr
    for line in (
        "compose.yaml:5: services.a.cgroup_parent",
        "compose.yaml:6: services.a.ports[0]",
        "did you mean depends_on",
    ):
        assert line in errors, errors
    compose(
        node,
        "services:\n  a:\n    image: box\n    command: 'true'\n    cap_add: [NO_SUCH]\n    volumes: [./never:/x]\n",
    )
    node.refuses("aether compose up -d", "compose.yaml:6: services.a.cap_add")
    same(
        (node.get("pods,networks")["items"], os.path.exists(node.folder + "/never")),
        ([], False),
    )

    compose(node, "services:\n  a:\n    image: box\n    x-aether: {isolaton: machine}\n")
    node.refuses("aether compose convert", "compose.yaml:5: services.a.x-aether.isolaton")

    waiting = (
        "  b: {image: box, command: 'true', depends_on: {a: {condition: service_%s}}}\n"
    )
    compose(
        node,
        "services:\n  a: {image: box, command: sh -c 'echo no table; exit 4'}\n"
        + waiting % "completed_successfully",
    )
    node.refuses("aether compose up -d", "b is not started\n  | no table")
    sick = "  a: {image: box, command: sleep 1000, healthcheck: {test: exit 1, interval: 100ms, retries: 1}}\n"
    compose(node, "services:\n" + sick + waiting % "healthy")
    node.refuses("aether compose up -d", "service a is not healthy")
    same(
        [(name, row["health"], row["restarts"]) for name, row in states(node).items()],
        [("a", "unhealthy", 0)],
    )
    compose(node, "services:\n  c: {image: box, command: no-such-program}\n")
    node.refuses("aether compose up -d --remove-orphans", "service c cannot be started")
    same(list(states(node)), ["c"])
    node.refuses("aether compose -p my-app up -d", "belongs to the project my_app")

    node.sh("aether user add vic --role viewer")
    node.refuses("AETHER_TOKEN=$(aether user token vic) aether compose up -d", "vic may not apply Pod")

    # In the foreground it ends with its services, or stops them at a signal.
    compose(node, "services:\n  c: {image: box, command: echo once}\n")
    same(node.sh("aether compose up"), "c | once")
    compose(
        node,
        "services:\n  c: {image: box, command: sh -c 'echo here; exec sleep 1000'}\n",
    )
    up = node.spawn("aether compose up 2>up.log", stdout=subprocess.PIPE)
    Collected(up.stdout).until(lambda line: line == "c | here\n")
    up.send_signal(signal.SIGINT)
    same((up.wait(), states(node)["c"]["state"]), (130, "stopped"))
    assert "service c stopped" in read(node.folder + "/up.log")


main()
