"""Paths of the node whose symbolic links change after they were declared."""

import json

from node import free_port, main, same, scenario, until

LIMIT = "aether/host-paths"
REFUSAL = "leads outside of what policy.hostPaths allowed"
PLANTED = "has a symbolic link that a user can change"


def apply(node, aether, kind, name, annotations=None, **spec):
    document = {
        "kind": kind,
        "metadata": {"name": name, "annotations": annotations or {}},
        "spec": spec,
    }
    node.sh(aether("apply -f -"), json.dumps(document))


def get(node, aether, what):
    return json.loads(node.result(aether(f"get {what} -o json")).stdout or "{}")


def outcome(node, aether, cell):
    """The marker that a cell has, or why it does not start."""

    def find():
        status = get(node, aether, f"cell {cell}").get("status", {})
        if status.get("phase") == "Failed" and status.get("reason") != "Lost":
            return status["message"]
        return node.result(
            aether(f"exec cell/{cell}") + " -- sh -c 'cat /mnt/marker 2>&1'"
        ).stdout.strip()

    return until(find)


def require_refusal(message, field, reason=REFUSAL):
    assert field in message and reason in message and "/other" not in message, message


@scenario
def a_link_gives_a_user_no_more(node):
    """The user ada may use `shop` and `spare`, everyone `common`, and all can read `public`. Nothing gives her `other`."""
    folders = "shop/out shop/in shop/over shop/next shop/given shop/earlier shop/app shop/tls shop/inner spare common/www"
    folders += " lent lent/conf home/apps home/site public other v1 v2"
    allowed = [
        f"{node.folder}/{name}" for name in ["shop", "named", "shop/inner", "home/apps"]
    ]
    node.sh(f"""umask 022; for name in {folders}; do mkdir -p $name; echo $name >$name/marker; done
        mkdir shop/root shop/dev; mknod shop/dev/zero c 1 5; mknod other/zero c 1 5
        chmod 700 shop spare common lent other v1 v2; chown 1000 home; ln -s v1 current; ln -s spare named""")

    def mount(path, mode="readWrite"):
        return {
            "mounts": [
                {"source": f"{node.folder}/{path}", "target": "/mnt", "mode": mode}
            ]
        }

    def reboot(script):
        node.kill()
        node.sh(f"aetherd end-work --root {node.root}; {script}")
        node.start(
            policy={
                "hostPaths": [node.folder + "/common"],
                "users": {"ada": {"hostPaths": allowed}},
            },
            routes={
                "http": f"127.0.0.1:{free_port()}",
                "https": f"127.0.0.1:{free_port()}",
            },
        )

    def admin(words):
        return f"aether {words}"

    def for_ada(words):
        return f"aether {words} --owner ada"

    def ada(words):
        return f"AETHER_TOKEN={token} aether {words}"

    # It is stored without a limit, like the resources of earlier versions.
    node.start()
    token = node.sh("aether user add ada >/dev/null; aether user token ada")
    apply(node, for_ada, "Cell", "earlier", **mount("shop/earlier"))
    reboot("true")
    until(
        lambda: (
            LIMIT in get(node, ada, "cell earlier")["metadata"].get("annotations", {})
        )
    )

    # A limit that she sends does not count, with a new specification or with the same.
    for _ in range(2):
        apply(
            node,
            ada,
            "Cell",
            "out",
            {LIMIT: '{"allowed": ["/:rw"]}'},
            **mount("shop/out"),
        )
    same(outcome(node, ada, "out"), "shop/out")
    apply(node, ada, "Cell", "in", **mount("shop/in"))
    apply(node, ada, "Cell", "over", **mount("shop/over"))
    apply(node, ada, "Cell", "public", **mount("public", "readOnly"))
    apply(node, ada, "Cell", "root", root={"path": node.folder + "/shop/root"})
    apply(
        node,
        ada,
        "Cell",
        "device",
        devices=[{"source": node.folder + "/shop/dev/zero", "target": "/dev/stick"}],
    )
    app = {"cell": mount("shop/app"), "process": {"command": ["sleep", "1000"]}}
    apply(node, ada, "Deployment", "app", replicas=0, **app)
    files = dict.fromkeys(["certificate", "key"], node.folder + "/shop/tls/marker")
    apply(
        node,
        ada,
        "Route",
        "site",
        host="a.localhost",
        paths=[{"cell": "in", "port": 80}],
        tls={"files": files},
    )
    apply(node, for_ada, "Cell", "given", **mount("shop/given"))
    apply(node, for_ada, "Cell", "release", **mount("current"))
    apply(node, admin, "Cell", "own", **mount("shop/out"))
    apply(node, ada, "Cell", "www", **mount("common/www"))
    apply(node, for_ada, "Cell", "site", **mount("home/site"))
    # The policy does not name this folder, and the cell that has made the link is gone.
    apply(node, for_ada, "Cell", "lent", **mount("lent"))
    apply(node, for_ada, "Cell", "conf", **mount("lent/conf"))
    same(outcome(node, ada, "lent"), "lent")
    node.sh(
        ada("exec cell/lent")
        + " -- sh -c 'rm -r /mnt/conf; ln -s ../other /mnt/conf'; aether delete cell lent --owner ada"
    )

    reboot("""for name in out given earlier app tls root dev inner; do rm -r shop/$name; ln -s ../other shop/$name; done
        rm -r shop/in shop/over public; ln -s next shop/in; ln -s ../spare shop/over; ln -s other public
        rm -r common/www home/*; ln -s ../spare common/www; ln -s ../other home/apps; ln -s ../other home/site
        ln -sfn v2 current""")
    require_refusal(outcome(node, ada, "out"), "mounts.source")
    # A change by an administrator does not lift the limit.
    apply(node, for_ada, "Deployment", "app", replicas=1, **app)
    apply(node, for_ada, "Cell", "later", **mount("shop/out"))
    for cell in ["public", "app/v1-1"]:
        require_refusal(outcome(node, ada, cell), "mounts.source")
    for cell in ["given", "earlier", "later", "conf", "site", "www"]:
        require_refusal(outcome(node, ada, cell), "mounts.source", PLANTED)
    require_refusal(outcome(node, admin, "own"), "mounts.source", PLANTED)
    require_refusal(outcome(node, ada, "root"), "root.path")
    require_refusal(outcome(node, ada, "device"), "devices.source")
    until(
        lambda: (
            REFUSAL
            in get(node, ada, "route site")["status"]
            .get("certificate", {})
            .get("message", "")
        )
    )
    same(
        [outcome(node, ada, cell) for cell in ["in", "over", "release"]],
        ["shop/next", "spare", "v2"],
    )
    # Neither entry of the policy that has become a link allows its target.
    document = {"kind": "Cell", "metadata": {"name": "direct"}, "spec": mount("other")}
    node.refuses(
        ada("apply -f -"), "only administrators may mount", json.dumps(document)
    )


main()
