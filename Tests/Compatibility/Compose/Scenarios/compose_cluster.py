"""A Compose project whose services are on several nodes."""

from hosts import on_hosts
from node import main, same, until
from projects import Journal, after, declare, import_box, statuses


@on_hosts(cluster={"timeout": "10m"})
def order_across_nodes(hosts):
    leader = hosts.leader
    import_box(leader)
    journal = Journal(leader)
    services = {
        "db": journal.service("db"),
        "api": journal.service("api", depends_on=after(db="healthy")),
        "web": journal.service("web", "sleep 1", depends_on=["api"]),
    }
    compose = declare(leader, services)
    journal.heal(*services)
    leader.sh(f"aether node cordon c1; aether node cordon w2; {compose} up -d --wait db")
    leader.sh(f"aether node cordon w1; aether node uncordon w2; {compose} up -d --wait; aether node uncordon w1")
    same([hosts.replicas("shop-" + name)["v1-1"] for name in services], ["w1", "w2", "w2"])
    until(lambda: "compose/depends-on" in leader.get("cell shop-web/v1-1")["metadata"]["annotations"])
    # This returns when the worker has everything that the leader had stored before.
    leader.sh(f"{compose} exec -T web true")

    journal.clear()
    hosts.power_off("w2")
    hosts.power_off("w1")
    same(journal.events(), ["-web", "-api", "-db"])

    # The leader still has db as running and healthy.
    journal.harm("db")
    journal.clear()
    hosts.power_on("w2")
    until(lambda: "db to become healthy; it is pending: node w1 does not answer" in statuses(leader, compose)["api"])
    hosts.power_on("w1")
    until(lambda: statuses(leader, compose)["api"] == "starting (waiting for service db to become healthy)")
    until(lambda: journal.events() == ["+db"])
    journal.heal("db")
    until(lambda: sorted(journal.events()) == ["+api", "+db", "+web"])


main()
