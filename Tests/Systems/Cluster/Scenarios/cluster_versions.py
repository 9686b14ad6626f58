"""Upgrades of a cluster from the release in $AETHER_EARLIER, a directory of programs."""

import contextlib
import json
import os

import wires
import yaml
from cluster import clustered
from cluster_serving import Writer, site, wait_until_served
from etcd_servers import Etcd
from hosts import LAN, Hosts, document
from node import PROGRAMS, PROJECT, main, read, same, scenario, scenarios, until, write

# Those of the imported files run with their files.
scenarios.clear()
EARLIER = {"programs": os.environ["AETHER_EARLIER"], "onExit": "keep"}
BALANCER = f"""listen routes
  mode http
  bind {LAN}.254:7080
  timeout connect 5s
  timeout client 30s
  timeout server 30s
  retry-on all-retryable-errors
  server c1 {LAN}.1:7080
"""


@clustered(workers=0)
def requests_reach_a_worker_before_and_after_its_upgrade(cluster):
    leader, worker = cluster.leader, cluster.machine("w1")
    worker.environment["PATH"] = os.path.abspath(os.environ["AETHER_EARLIER"]) + ":" + os.environ["PATH"]
    worker.start()
    worker.sh("aether node join - --name w1", leader.sh("aether node token"))
    cluster.wait_connected("w1")
    leader.sh("aether node cordon c1; aether run -d --name web -- sh -c 'echo up; exec sleep 999'")
    wires.automaton(leader)
    same({cluster.node_of("cell web"), cluster.node_of("automaton a")}, {"w1"})

    def requests_work(temperature):
        until(lambda: leader.sh("aether logs web/main") == "up")
        same(leader.sh("aether exec -i web -- cat", "hi"), "hi")
        wires.put(leader, temp=temperature)
        until(lambda: json.loads(wires.api(leader, "/v1/automata/a/state"))["outputs"]["power"] == temperature)

    requests_work(21.5)
    worker.kill()
    cluster.wait_connected("w1", False)
    worker.environment["PATH"] = PROGRAMS + ":" + os.environ["PATH"]
    worker.start()
    cluster.wait_connected("w1")
    until(lambda: leader.succeeds("aether automaton state a"))
    requests_work(22.5)


def upgrade(hosts, name):
    """As the package and its unit do."""
    member = hosts[name]
    member.use(PROGRAMS)
    member.sh(f"{member.prefix} aetherd prepare-restart --root {member.root} -c aetherd.yaml")
    hosts.stop(name)
    member.start()


def upgrade_under_load(hosts, *order, entry="c1"):
    """Clients use the first leader, the only node that serves routes in 0.1.0.

    That version closes idle connections when it stops, which wrk counts as errors. With slow responses they are never idle.
    """

    def serves():
        same([hosts.visit(entry, "/slow")[0] for _ in range(4)], [200] * 4)

    wait_until_served(hosts, entry)
    with hosts.load(entry, path="/slow"):
        for name in order:
            serves()
            upgrade(hosts, name)
            until(lambda name=name: hosts.status(name).get("connected") and hosts.status(name)["version"] != "0.1.0")
        serves()


@scenario
def no_request_fails_in_the_upgrade_of_one_control_plane_and_its_workers(_):
    with Hosts() as hosts:
        hosts.plane("c1", **EARLIER)
        for name in ["w1", "w2"]:
            hosts.add_worker(name, **EARLIER)
        hosts.apply(*site())
        upgrade_under_load(hosts, "c1", "w1", "w2")
        wait_until_served(hosts)


@contextlib.contextmanager
def shop_on(node):
    """In 0.1.0 all members of a network are on one node, and replicas have no volumes of their own."""
    with Hosts() as hosts, Etcd(host=f"{LAN}.254") as etcd:
        for name in ["c1", "c2"]:
            hosts.plane(name, etcd, **EARLIER)
        hosts.add_worker("w1", **EARLIER)
        for name in hosts.members.keys() - {node}:
            hosts.leader.sh(f"aether node cordon {name}")
        example = yaml.safe_load(read(PROJECT + "/Examples/cluster/postgres.yaml"))["spec"]
        for number in [1, 2]:
            name = f"db-{number}"
            volume = {"mounts": [{"volume": name, "target": "/srv"}]}
            server = example["containers"][0] | volume
            server["environment"] = server["environment"] | {"AETHER_REPLICA": str(number)}
            spec = {"network": example["network"], "initContainers": [example["initContainers"][0] | volume], "containers": [server]}
            hosts.apply(document("Volume", name), document("Pod", name, **spec))
        hosts.apply(*site(network=example["network"]))
        sql(hosts, "db-1", "create table rows (n int primary key)")
        wait_until_served(hosts, "c1")
        yield hosts
        wait_until_served(hosts)


def sql(hosts, pod, statement):
    return hosts.leader.sh(f"aether exec {pod}/v1-1/main -- psql -h localhost -U postgres -Atc '{statement}'").split()


@scenario
def no_request_fails_in_the_upgrade_of_a_shop_on_the_leader(_):
    with shop_on("c1") as hosts:
        with Writer(hosts, "c1") as writer:
            upgrade_under_load(hosts, "c2", "c1", "w1")
            writer.goes_on()
        until(lambda: writer.rows <= set(sql(hosts, "db-2", "select n from rows")))


@scenario
def no_request_fails_in_the_upgrade_of_a_shop_on_a_worker(_):
    """A leader of 0.1.0 closes its links before it has answered, so this needs a load balancer that retries."""
    with shop_on("w1") as hosts:
        hosts.addresses["balancer"] = f"{LAN}.254"
        hosts.leader.spawn("haproxy -db -f " + write(hosts.leader.folder + "/haproxy.cfg", BALANCER))
        wait_until_served(hosts, "balancer")
        with Writer(hosts, "balancer") as writer:
            upgrade_under_load(hosts, "c2", "c1", "w1", entry="balancer")
            writer.goes_on()
        until(lambda: writer.rows <= set(sql(hosts, "db-2", "select n from rows")))


if __name__ == "__main__":
    main()
