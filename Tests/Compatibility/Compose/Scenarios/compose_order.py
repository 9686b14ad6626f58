"""`depends_on` outside of `up`: when a node stops and starts, and in `stop`, `start` and `restart`."""

import json

from node import main, same, scenario, until, write
from projects import Journal, after, declare, import_box, statuses

# A service that says this at its end is slower than its database, and needs it.
LAST_QUERY = "sleep 1; wget -qO /dev/null db/passwd || echo lost >>/journal/events"
WAITS = "starting (waiting for service db to become healthy)"


def start_shop(node, **fields):
    """Starts web, which needs api, which needs db only through a migration that runs once."""
    node.start(options="--on-exit stop")
    import_box(node)
    journal = Journal(node)
    services = {
        "db": journal.service("db", **fields),
        "migrate": {"image": "box", "command": "true", "depends_on": after(db="healthy")},
        "api": journal.service("api", LAST_QUERY, depends_on=after(migrate="completed_successfully"), **fields),
        "web": journal.service("web", LAST_QUERY, depends_on=["api"], **fields),
    }
    compose = declare(node, services)
    journal.heal("db", "api", "web")
    node.sh(f"{compose} up -d --wait")
    journal.clear()
    return journal, compose


def shut_down(node):
    node.daemon.terminate()
    node.daemon.wait()


def expect_ordered_boot(node, journal, compose):
    journal.harm("db")
    journal.clear()
    node.start()
    until(lambda: statuses(node, compose)["api"] == WAITS and journal.events())
    until(lambda: "waiting for service db" in node.sh("aether ps -o wide shop-api"))
    # A restart of the daemon does not end the wait.
    node.kill()
    node.start()
    until(lambda: statuses(node, compose)["web"] == "starting (waiting for service api to start)")
    same(journal.events(), ["+db"])
    journal.heal("db")
    until(lambda: sorted(journal.events()) == ["+api", "+db", "+web"])


@scenario
def shutdown_and_boot(node):
    journal, compose = start_shop(node)
    shut_down(node)
    same(journal.events(), ["-web", "-api", "-db"])
    expect_ordered_boot(node, journal, compose)

    # As systemd does it, with a daemon that has stopped in good order, and with one that has crashed.
    for stop_daemon in [shut_down, type(node).kill]:
        node.sh(f"{compose} start --wait web")
        journal.clear()
        stop_daemon(node)
        node.sh(f"aetherd end-work --root {node.root}")
        same(journal.events(), ["-web", "-api", "-db"])
        node.start()
        until(lambda: statuses(node, compose)["web"] == "running (healthy)")


@scenario
def boot_after_a_power_cut(node):
    journal, compose = start_shop(node, restart="always")
    node.kill()
    # Without the store, nothing records that the services have ended.
    node.sh(f"mv state/store store; aetherd end-work --root {node.root}; mv store state/store")
    expect_ordered_boot(node, journal, compose)


@scenario
def dependencies_that_do_not_come_up(node):
    node.start(options="--on-exit stop")
    import_box(node)
    journal = Journal(node)
    optional = {"db": {"condition": "service_healthy", "required": False}}
    services = {
        "db": journal.service("db"),
        "cache": journal.service("cache"),
        "needs": journal.service("needs", depends_on=after(db="healthy")),
        "forced": journal.service("forced", depends_on=after(db="healthy")),
        "likes": journal.service("likes", depends_on=optional),
        "alone": journal.service("alone", depends_on=after(cache="healthy")),
    }
    services["db"]["healthcheck"] |= {"retries": 1, "start_period": "1s", "start_interval": "200ms"}
    compose = declare(node, services)
    journal.heal(*services)
    node.sh(f"{compose} up -d --wait; {compose} stop cache")
    shut_down(node)
    journal.harm("db")
    journal.clear()
    node.start(options="--on-exit stop")
    until(lambda: "db to become healthy; it is unhealthy: " in statuses(node, compose)["needs"])
    until(lambda: sorted(journal.events()) == ["+alone", "+db", "+likes"])
    node.sh(f"{compose} restart forced")
    until(lambda: "+forced" in journal.events())
    shut_down(node)
    same([event for event in journal.events() if event.endswith("needs")], [])
    assert journal.events().index("-db") > journal.events().index("-forced"), journal.events()


@scenario
def a_cycle_holds_nothing_up(node):
    node.start(options="--on-exit stop")
    import_box(node)
    journal = Journal(node)
    compose = declare(node, {"a": journal.service("a"), "b": journal.service("b", depends_on=["a"])})
    node.sh(f"{compose} up -d")
    pod = node.get("pod shop-a")
    pod["metadata"]["annotations"]["compose/depends-on"] = '[{"service": "b", "pod": "shop-b"}]'
    node.sh("aether apply -f -", json.dumps(pod))
    until(lambda: len(journal.events()) == 2)
    shut_down(node)
    node.start()
    until(lambda: sorted(journal.events()) == ["+a", "+a", "+b", "+b", "-a", "-b"])


@scenario
def a_changed_secret_replaces_its_user_once_behind_many_other_changes(node):
    node.start()
    import_box(node)
    # The daemon computes a digest of each of these before that of the password.
    ballast = {f"a{number}": {"file": "large"} for number in range(24)}
    service = {"image": "box", "command": "sleep 999", "stop_signal": "SIGKILL", "secrets": [*ballast, "password"]}
    compose = declare(node, {"db": service}, secrets=ballast | {"password": {"file": "password"}})
    for revision in [1, 2, 3]:
        write(node.folder + "/large", str(revision) * 30_000)
        node.sh(f"echo {revision} >password; {compose} up -d --wait")
        same(node.get("pod shop-db")["status"]["history"][-1]["revision"], revision)


@scenario
def the_users_of_a_changed_secret_are_replaced_in_order(node):
    node.start()
    import_box(node)
    journal = Journal(node)
    services = {
        "db": journal.service("db", secrets=["password"]),
        "web": journal.service("web", secrets=["password"], depends_on=after(db="healthy")),
    }
    compose = declare(node, services, secrets={"password": {"file": "password"}})
    journal.heal("db", "web")
    node.sh(f"echo first >password; {compose} up -d --wait; echo second >password")
    for revision, (command, password) in enumerate([("up -d --wait", "second"), ("undo", "first")], start=2):
        journal.harm("db")
        journal.clear()
        running = node.spawn(f"{compose} {command} >/dev/null 2>&1")
        until(lambda: "+db" in journal.events())
        same(node.get("pod shop-web")["status"]["history"][-1]["revision"], revision - 1)
        journal.heal("db")
        same(running.wait(), 0)
        same([event for event in journal.events() if event.startswith("+")], ["+db", "+web"])
        for service in services:
            pod = node.get(f"pod shop-{service}")
            same(pod["status"]["revision"], revision)
            assert "compose/held-revision" not in pod["metadata"]["annotations"]
            same(node.sh(f"{compose} exec -T {service} cat /run/secrets/password").strip(), password)


@scenario
def restart_stop_and_start(node):
    journal, compose = start_shop(node)

    def ends(command):
        journal.clear()
        node.sh(f"{compose} {command}")
        return [event for event in journal.events() if not event.startswith("+")]

    same(ends("restart"), ["-web", "-api", "-db"])
    until(lambda: len(journal.events()) == 6)
    same(journal.events()[3], "+db")
    # These depend on each other only through services that are not named.
    same(ends("restart web db"), ["-web", "-db"])
    until(lambda: len(journal.events()) == 4)
    same(ends("stop web db"), ["-web", "-db"])
    journal.harm("db")
    journal.clear()
    starting = node.spawn(f"{compose} start >/dev/null 2>&1")
    until(lambda: journal.events() == ["+db"])
    journal.heal("db")
    same(starting.wait(), 0)
    until(lambda: journal.events() == ["+db", "+web"])


main()
