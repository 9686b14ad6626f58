"""What `up` does after ordinary changes to a running project: its ports, mounts and networks."""

from node import free_port, main, same, scenario, until, write
from projects import after, declare, import_box

IDLE = {"image": "box", "command": "sleep 999", "stop_signal": "SIGKILL"}


def start(node, **configuration):
    node.start(**configuration)
    import_box(node)


@scenario
def ports_move_between_services(node):
    start(node)
    first, second = free_port(), free_port()

    def server(name, ports):
        command = f"sh -c 'echo {name} >/tmp/index.html; exec httpd -f -h /tmp'"
        return IDLE | {"command": command, "ports": [f"127.0.0.1:{port}:80" for port in ports]}

    def deploy(app, db):
        services = {"app": server("app", app) | {"depends_on": after(db="started")}, "db": server("db", db)}
        compose = declare(node, services | {"other": IDLE})
        node.sh(f"{compose} up -d")
        return compose

    def serves(port, name):
        until(lambda: node.result(f"curl -fsS --noproxy '*' http://127.0.0.1:{port}/").stdout.strip() == name)

    deploy([first], [])
    # The service that takes the port is updated first.
    deploy([], [first])
    serves(first, "db")
    deploy([second], [first])
    compose = deploy([first], [second])
    serves(first, "app")
    serves(second, "db")
    node.sh(f"{compose} undo")
    serves(first, "db")
    serves(second, "app")
    same(node.get("pod shop-other")["status"]["revision"], 1)

    rival = declare(node, {"web": IDLE | {"ports": [f"{first}:80"]}}, "blog")
    node.refuses(f"{rival} up -d", f"cannot be started: port {first}/tcp belongs to pod shop-db")


@scenario
def a_missing_file_is_created_later(node):
    start(node)
    compose = declare(node, {"app": IDLE | {"volumes": ["./app.conf:/app.conf", "./conf.d:/conf.d", "./data:/data"]}})
    warnings = [line for line in node.result(f"{compose} up -d").stderr.splitlines() if "as a directory" in line]
    assert len(warnings) == 1 and "app.conf does not exist" in warnings[0], warnings
    node.sh(f"{compose} up -d")
    same(node.get("pod shop-app")["status"]["revision"], 1)
    node.sh(f"rmdir app.conf; echo setting >app.conf; {compose} up -d; {compose} up -d")
    same(node.sh(f"{compose} exec -T app cat /app.conf"), "setting")
    same(node.get("pod shop-app")["status"]["revision"], 2)


@scenario
def wrong_mounts_are_explained(node):
    start(node)
    write(node.folder + "/file", "")
    node.sh("mkdir folder")
    for volumes, message in [
        (["./file:/etc"], "mount /etc: Is a directory; a file can be mounted only on a file"),
        (["./folder:/etc/passwd"], "mount /etc/passwd: Not a directory; a directory cannot be mounted on a file"),
        (["./folder:/app:ro", "/app/modules"], "mount /app/modules: Read-only file system; create the mount point"),
    ]:
        compose = declare(node, {"app": IDLE | {"volumes": volumes}})
        node.refuses(f"{compose} up -d", message)
        node.sh(f"{compose} down")
    compose = declare(node, {"app": IDLE | {"volumes": ["./folder:/data"], "tmpfs": ["/data"]}})
    assert "replaces the volume at /data" in node.result(f"{compose} up -d").stderr


@scenario
def replicas_do_not_get_the_volumes_of_their_image(node):
    start(node)
    node.sh("mkdir image; printf 'FROM box\\nVOLUME /data\\n' >image/Dockerfile; aether build -t keeper image")
    compose = declare(node, {"app": IDLE | {"image": "keeper"}})
    assert "each replica" not in node.result(f"{compose} up -d").stderr
    node.sh(f"{compose} exec -T app touch /data/kept")
    for command in ["up -d --scale app=2", "scale app=3"]:
        assert (
            "each replica starts with the image's files in its volume /data"
            in node.result(f"{compose} {command}").stderr
        )
    node.sh(f"{compose} up -d; {compose} exec -T app ls /data/kept")


@scenario
def volumes_that_stand_for_directories(node):
    start(node)
    node.sh("mkdir photos")

    def project(options, folder="photos"):
        volume = {"driver_opts": {"type": "none", "o": options, "device": f"{node.folder}/{folder}"}}
        return declare(node, {"app": IDLE | {"volumes": ["photos:/photos"]}}, volumes={"photos": volume})

    compose = project("bind,ro")
    node.sh(f"{compose} up -d")
    node.refuses(f"{compose} exec -T app touch /photos/new", "Read-only file system")
    assert "noexec has no effect" in node.result(project("rw,bind,noexec") + " up -d").stderr
    node.sh(f"{compose} exec -T app touch /photos/new")
    node.refuses(project("bind", "absent") + " up -d", "keeps running")
    node.sh("aether exec shop-app -- test -e /photos/new")


@scenario
def networks_and_volumes_in_use(node):
    start(node)

    def project(name, **fields):
        network = {"ipam": {"config": [{"subnet": "172.28.0.0/24"}]}} | fields
        service = IDLE | {"networks": [name], "volumes": ["data:/data"]}
        return declare(node, {"app": service}, networks={name: network}, volumes={"data": {}})

    compose = project("old")
    node.sh(f"{compose} up -d; {compose} exec -T app touch /data/kept; aether volume create spare")
    node.refuses("aether volume rm shop-data spare", "volume shop-data was not deleted: it is used by pod shop-app")
    node.refuses("aether get volume spare", "does not exist")
    node.refuses("aether network rm --all", "network shop-old was not deleted: it is used by pod shop-app")
    changed = node.result(project("old", internal=True) + " up -d")
    assert "network shop-old updated" in changed.stdout + changed.stderr, changed
    node.refuses(project("new") + " up -d", "run aether compose down first")
    node.sh(f"{compose} down; {compose} up -d; {compose} exec -T app test -e /data/kept")

    node.sh("aether volume rm shop-data --no-wait")
    node.refuses(f"{compose} up -d", "aether compose down completes the deletion")
    node.sh(f"{compose} down; aether wait volume shop-data --for deleted; aether trash restore volume/shop-data")
    node.sh(f"{compose} up -d; {compose} exec -T app test -e /data/kept")
    # A user that is being deleted does not count.
    node.sh("aether delete pod shop-app --no-wait; aether volume rm shop-data")


main()
