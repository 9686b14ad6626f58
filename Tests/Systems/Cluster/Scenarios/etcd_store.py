"""A daemon with its resources in etcd, and migrations between the stores."""

import glob
import json
import os
import signal

from etcd_servers import Etcd
from node import free_port, main, read, same, scenario, until, write


def configure(node, **configuration):
    write(node.folder + "/aetherd.yaml", json.dumps(configuration))


def on(etcd, **settings):
    return {
        "store": etcd.store(**settings),
        "cluster": {"name": "c1", "listen": f"127.0.0.1:{free_port()}"},
    }


def aetherd(node, command):
    return f"aetherd {command} --root {node.root} -c aetherd.yaml"


def run(node):
    return aetherd(node, f"run --listen 127.0.0.1:{node.port}")


def stop(node):
    node.daemon.terminate()
    same(node.daemon.wait(), 0)


def declare(node, *names):
    documents = [
        {"kind": "Config", "metadata": {"name": name}, "spec": {"data": {"name": name}}}
        for name in names
    ]
    node.sh("aether apply -f -", "\n---\n".join(map(json.dumps, documents)))


def configs(node):
    fields = ["name", "uid", "generation", "createdAt"]
    return [
        ([item["metadata"][name] for name in fields], item["spec"])
        for item in node.get("configs")["items"]
    ]


@scenario
def work_keeps_running_through_migrations_in_both_directions(node):
    with Etcd(tls=True) as etcd:
        node.start()
        node.apply("Cell", "box")
        node.apply("Process", "box/main", command=["sleep", "1000"])
        declare(node, "one", "two")
        process, before = node.get("process box/main"), configs(node)

        def is_unchanged():
            node.sh("aether wait process box/main --for phase=Running --timeout 60s")
            now = node.get("process box/main")
            same(
                (now["metadata"]["uid"], now["status"]["pid"]),
                (process["metadata"]["uid"], process["status"]["pid"]),
            )
            same(configs(node), before)

        node.refuses(aetherd(node, "migrate --to etcd"), "store.etcd")
        configure(node, **on(etcd))
        node.refuses(aetherd(node, "migrate --to etcd"), "stop it first")
        stop(node)
        node.refuses(run(node), "aetherd migrate --to etcd")
        assert "verified 4 resources" in node.sh(aetherd(node, "migrate --to etcd"))
        same(len(glob.glob(node.root + "/store.migrated-*/CURRENT")), 1)
        node.refuses(
            f"aetherd run --root other -c aetherd.yaml --listen 127.0.0.1:{node.port}",
            "first start the daemon on which `aetherd migrate` has run",
        )
        configure(node)
        node.refuses(run(node), "the resources of this daemon are in etcd")

        node.start(**on(etcd))
        is_unchanged()
        declare(node, "three")
        before = configs(node)
        node.refuses(aetherd(node, "migrate --to rocksdb"), "stop it first")
        node.refuses(
            "aetherd migrate --to rocksdb --root other -c aetherd.yaml",
            "stop the daemons that use etcd",
        )
        stop(node)
        node.sh("rm -r state/store-cache")
        node.start()
        is_unchanged()
        stop(node)

        assert "verified" in node.sh(aetherd(node, "migrate --to rocksdb"))
        configure(node)
        node.start()
        is_unchanged()
        declare(node, "four")
        stop(node)
        configure(node, **on(etcd))
        node.refuses(aetherd(node, "migrate --to etcd"), "etcd already has a store")


@scenario
def a_lost_etcd_removes_nothing_and_a_backup_brings_it_back(node):
    with Etcd() as etcd:
        node.start(**on(etcd))
        declare(node, "one")
        before = configs(node)
        node.sh(aetherd(node, "backup running"))
        etcd.ctl("del", "--prefix", "/aether/store/")
        node.refuses("aether delete config one", "etcd has no store")
        node.kill()
        etcd.ctl("del", "--prefix", "/aether/")
        node.refuses(run(node), "etcd has no store")
        assert "as its cache has it" in node.sh(aetherd(node, "backup stopped"))
        node.sh("mkdir other; aetherd restore stopped --root other")
        assert "aetherd migrate --to etcd" in node.sh(aetherd(node, "restore running"))

        # A migration that is killed half way is not taken for a store.
        etcd.ctl("put", "/aether/store/migration", "begun")
        etcd.ctl("put", "/aether/store/resources/left", "over")
        node.refuses(
            "aetherd run --root fresh -c aetherd.yaml --listen 127.0.0.1:0",
            "has not finished",
        )
        node.sh(aetherd(node, "migrate --to etcd"))
        node.start()
        same(configs(node), before)


@scenario
def settings_are_checked_and_a_daemon_waits_for_etcd(node):
    endpoints = ["https://127.0.0.1:1"]
    for etcd, message in [
        ({}, "store.etcd.endpoints has 0 members"),
        ({"endpoints": ["127.0.0.1:1"]}, "store.etcd.endpoints[0] is not the URL"),
        ({"endpoints": ["http://etcd.invalid:1"]}, "insecure: true"),
        (
            {"endpoints": endpoints, "certificate": "/c.pem"},
            "store.etcd.key is missing",
        ),
        ({"endpoints": endpoints, "password": "x"}, "store.etcd.password"),
    ]:
        configure(node, store={"etcd": etcd})
        node.refuses(aetherd(node, "features"), message)
    with Etcd(tls=True) as etcd:
        configure(node, **on(etcd, certificate=None, key=None, timeoutSeconds=1))
        daemon = node.spawn(run(node) + " >>log 2>&1")
        until(lambda: "waiting for etcd" in read(node.folder + "/log"))
        assert not os.path.exists(node.root + "/run/aetherd.sock")
        daemon.send_signal(signal.SIGTERM)
        same(daemon.wait(), 0)
        same(etcd.ctl("get", "--prefix", "/aether/"), "")


if __name__ == "__main__":
    main()
