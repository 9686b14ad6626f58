"""Compose projects of small services that record when they start and stop."""

import json

from node import read, write


def import_box(node):
    node.sh("""mkdir -p files/bin files/etc files/tmp; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
        echo root:x:0:0::/:/bin/sh >files/etc/passwd; tar -C files -cf box.tar .; aether image import box.tar --name box""")


def declare(node, services, name="shop", **sections):
    """Returns the command for the project."""
    write(f"{node.folder}/{name}.yaml", json.dumps({"name": name, "services": services} | sections))
    return f"aether compose -f {name}.yaml"


class Journal:
    """A directory in which services record their starts and ends. A service is healthy while its file there exists."""

    def __init__(self, node):
        self.node, self.folder = node, node.folder + "/journal"
        node.sh("mkdir -m 777 journal; touch journal/events")

    def service(self, name, last_words="true", **fields):
        script = f"""trap '{last_words}; echo -{name} >>/journal/events; exit' TERM
            echo +{name} >>/journal/events; httpd -h /etc; while :; do sleep 1 & wait $$!; done"""
        check = {"test": f"test -e /journal/{name}", "interval": "200ms", "retries": 100000}
        return {
            "image": "box",
            "volumes": [self.folder + ":/journal"],
            "command": ["sh", "-c", script],
            "healthcheck": check,
        } | fields

    def heal(self, *names):
        for name in names:
            write(f"{self.folder}/{name}", "")

    def harm(self, *names):
        self.node.sh("cd journal; rm " + " ".join(names))

    def events(self):
        return read(self.folder + "/events").split()

    def clear(self):
        write(self.folder + "/events", "")


def after(**conditions):
    return {name: {"condition": "service_" + condition} for name, condition in conditions.items()}


def statuses(node, compose):
    return {row["service"]: row["Status"] for row in json.loads(node.sh(f"{compose} ps --format json"))}
