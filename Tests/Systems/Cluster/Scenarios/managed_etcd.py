"""The etcd that control planes run themselves: its process, its members, backups, and the rotation of keys."""

import json
import os
import shutil
import signal

from cluster import Cluster
from holders import declare_backup
from hosts import sh
from managed_hosts import ETCD_USER, ManagedHosts
from node import main, read, same, scenario, until, write


def add_config(member, name):
    """Repeats the write until the cluster accepts it."""
    config = json.dumps({"kind": "Config", "metadata": {"name": name}, "spec": {"data": {"text": name}}})
    until(lambda: member.result("aether apply -f -", config).returncode == 0)


def config_names(member):
    return [config["metadata"]["name"] for config in member.get("configs")["items"]]


def worker_identity(worker):
    """Writes a worker's key and certificate into one file, and returns its path."""
    certificate = json.loads(read(worker.root + "/cluster/node.json"))["worker"]["certificate"]
    return write(worker.folder + "/identity.pem", read(worker.root + "/cluster/node.key") + "\n" + certificate)


@scenario
def a_member_is_supervised_and_admits_only_control_planes(_):
    with ManagedHosts() as hosts:
        host = hosts.standalone("c1")
        add_config(host, "before")
        host.refuses("aether node init --address c1:7445", "without a port")
        host.refuses("aether node init --name C_1", "name")
        host.refuses("aether node init --listen 0.0.0.0:65535", "a port up to 65533")
        host.refuses("aether node recover-quorum --force", "runs no etcd")
        same(host.sh("aether node status"), "a standalone node")

        host.sh("aether node init")
        same(config_names(host), ["before"])
        pid = hosts.etcd_pid("c1")
        status = read(f"/proc/{pid}/status")
        for line in [f"Gid:\t{ETCD_USER}", "CapEff:\t0000000000000000", "NoNewPrivs:\t1"]:
            assert line in status, status

        worker = hosts.add_worker("w1")
        worker.refuses("aether node init", "this host is a worker")
        host.sh(f"{hosts.etcdctl('c1')} get --keys-only /aether/store/head")
        identity = worker_identity(worker)
        assert not host.succeeds(
            f"{hosts.etcdctl('c1', identity)} --command-timeout 2s get --keys-only /aether/store/head"
        )
        ask_peer = (
            f"curl -fsS --http1.1 --cacert {host.root}/etcd/trusted.pem https://{hosts.addresses['c1']}:7445/members"
        )
        host.sh(f"{ask_peer} --cert {host.root}/etcd/member.pem")
        assert not host.succeeds(f"{ask_peer} --cert {identity}")
        assert not host.succeeds(ask_peer)

        host.restart()
        host.sh("aether node init")
        same(hosts.etcd_pid("c1"), pid)
        os.kill(pid, signal.SIGKILL)
        until(lambda: hosts.etcd_pid("c1") not in [None, pid])
        add_config(host, "after")

        hosts.stop("c1")
        host.refuses("aetherd migrate --root state --to etcd", "runs its own etcd")
        # The daemon that was killed counts as running until its lease has expired.
        until(lambda: host.succeeds(f"{hosts.enter('c1')} aetherd migrate --root {host.root} --to rocksdb"))
        host.start()
        same((hosts.etcd_pid("c1"), config_names(host)), (None, ["after", "before"]))


@scenario
def a_failed_init_is_undone_and_a_new_program_is_started(_):
    with ManagedHosts() as hosts:
        host = hosts.standalone("c1")
        add_config(host, "before")
        installed = shutil.which("etcd")
        copy = shutil.copy(installed, host.folder + "/etcd")
        broken = write(host.folder + "/broken", f'#!/bin/sh\nexec {copy} "$@" --election-timeout=1\n')
        os.chmod(broken, 0o755)

        def restart_with(program):
            host.kill()
            host.start(f"{host.prefix} unshare --mount sh -c 'mount --bind {program} {installed}; exec \"$@\"' -")

        restart_with(broken)
        host.refuses("aether node init", "continues without it")
        same((hosts.etcd_pid("c1"), config_names(host)), (None, ["before"]))

        restart_with(copy)
        host.sh("aether node init")
        pid = hosts.etcd_pid("c1")
        restart_with(installed)
        until(lambda: hosts.etcd_pid("c1") not in [None, pid])
        add_config(host, "after")
        same(config_names(host), ["after", "before"])

        hosts.readdress("c1", 101)
        assert "no longer has the address" in host.sh("aether node status")
        host.restart()
        second = hosts.standalone("c2")
        second.refuses("aether node join -", "--address HOST` on c1", host.sh("aether node token --control-plane"))
        host.sh(f"aether node init --address {hosts.addresses['c1']}")
        assert f"c1 at {hosts.addresses['c1']}:7445" in host.sh("aether node status")
        second.sh("aether node join -", host.sh("aether node token --control-plane"))
        same(hosts.voters("c2"), ["c1", "c2"])


@scenario
def a_join_checks_the_ports_and_uses_the_network_of_etcd(_):
    with ManagedHosts() as hosts:
        first, second, third = [hosts.standalone(name) for name in ["c1", "c2", "c3"]]
        for number in [1, 2, 3]:
            sh(f"{hosts.enter(f'c{number}')} ip address add 10.9.0.{number}/24 dev eth0")
        token = first.sh("aether node init --address 10.9.0.1")

        firewall = (
            "add table inet test; add chain inet test input { type filter hook input priority 0; }; "
            "add rule inet test input tcp dport 7445 drop"
        )
        for name, message in [("c1", "cannot reach the etcd member c1"), ("c2", "cannot reach this host")]:
            sh(f"{hosts.enter(name)} nft '{firewall}'")
            second.refuses("aether node join -", message, token)
            sh(f"{hosts.enter(name)} nft delete table inet test")
        same(second.sh("aether node status"), "a standalone node")
        assert not first.succeeds("aether get node c2")

        second.sh("aether node join -", token)
        third.refuses("aether node join - --address c3:7445", "without a port", token)
        third.refuses("aether node join - --address 10.9.0.3", "run etcd", first.sh("aether node token"))
        third.sh(f"aether node join - --address {hosts.addresses['c3']}", token)
        addresses = [member["address"] for member in hosts.place("c1")["etcd"]["members"]]
        same(addresses, ["10.9.0.1:7445", "10.9.0.2:7445", f"{hosts.addresses['c3']}:7445"])


@scenario
def hosts_with_only_ipv6_form_a_cluster(_):
    with ManagedHosts() as hosts:
        first, second = [hosts.standalone(name) for name in ["c1", "c2"]]
        for number in [1, 2]:
            sh(f"{hosts.enter(f'c{number}')} ip -4 address flush dev eth0")
            sh(f"{hosts.enter(f'c{number}')} ip address add fd77::{number}/64 dev eth0 nodad")
        second.sh("aether node join -", first.sh("aether node init"))
        addresses = [member["address"] for member in hosts.place("c1")["etcd"]["members"]]
        same(addresses, ["[fd77::1]:7445", "[fd77::2]:7445"])


@scenario
def a_control_plane_without_its_member_is_not_ready(_):
    with ManagedHosts() as hosts:
        hosts.form("c1", "c2", "c3")
        first, third = hosts["c1"], hosts["c3"]
        hosts.wait_until_connected("c1", "c2", "c3")
        logs = third.root + "/etcd/data/member/wal"
        os.rename(logs, logs + ".away")
        os.kill(hosts.etcd_pid("c3"), signal.SIGKILL)

        until(lambda: "the etcd member of c3 does not run" in first.result("aether get nodes -o wide").stdout)
        until(lambda: first.get("node c3")["status"]["phase"] == "Unreachable")
        first.refuses("aether node remove c2", "no quorum without c2")
        status = third.result("aether node status")
        assert status.returncode == 1 and "is missing" in status.stdout, status.stdout
        assert "recover-quorum" not in status.stdout, status.stdout

        os.rename(logs + ".away", logs)
        hosts.wait_until_connected("c1", "c2", "c3")
        add_config(third, "afterwards")


@scenario
def a_member_survives_a_full_disk(_):
    with ManagedHosts() as hosts:
        host = hosts.standalone("c1")
        hosts.stop("c1")
        sh(f"mount -t tmpfs -o size=512m,mode=711 tmpfs {host.root}")
        try:
            host.start()
            host.sh("aether node init")
            add_config(host, "unwanted")
            pid = hosts.etcd_pid("c1")
            host.result(f"head -c 512M /dev/zero > {host.root}/filler")
            host.result(f"head -c 1000000 /dev/zero | {hosts.etcdctl('c1')} put filler")
            until(lambda: hosts.etcd_pid("c1") != pid)
            # A deletion that is reported as failed may have been applied.
            until(lambda: "does not exist" in host.result("aether delete config unwanted").stderr)

            hosts.crash("c1")
            hosts.reconnect("c1")
            host.start()
            same(config_names(host), [])
        finally:
            sh(f"umount --lazy {host.root}")


@scenario
def a_follower_starts_on_a_full_disk(_):
    with ManagedHosts() as hosts:
        leader, follower = [hosts.standalone(name) for name in ["c1", "c2"]]
        hosts.stop("c2")
        follower.sh("cp -a state/store empty-store; mount -t tmpfs -o size=512m,mode=711 tmpfs state")
        try:
            follower.start()
            follower.sh("aether node join -", leader.sh("aether node init"))
            hosts.wait_until_connected("c1", "c2")
            follower.kill()
            # A host has this store from its time before the join.
            follower.sh("rm -rf state/store; cp -a empty-store state/store")
            follower.sh("head -c 512M /dev/zero >state/filler", status=1)
            follower.start()
            assert not os.path.exists(follower.root + "/store")
        finally:
            follower.kill()
            follower.result(f"aetherd end-work --root {follower.root}")
            sh(f"umount --lazy {follower.root}")


@scenario
def a_control_plane_joins_after_another_has_changed_its_address(_):
    with ManagedHosts() as hosts:
        planes = ["c1", "c2", "c3"]
        hosts.form(*planes)
        hosts.wait_until_connected(*planes)
        hosts.crash("c2")
        # Connections to the old address time out, as they do behind a router.
        sh(f"{hosts.enter('c1')} ip neighbor replace {hosts.addresses['c2']} lladdr 02:00:00:00:00:02 dev eth0")
        hosts.readdress("c2", 102)
        hosts.power_on("c2")
        hosts.wait_until_connected(*planes)
        pid = hosts.etcd_pid("c2")
        hosts["c2"].sh(f"aether node init --address {hosts.addresses['c2']}")
        until(lambda: hosts.etcd_pid("c2") not in [None, pid])
        hosts.wait_until_connected(*planes)
        hosts.crash("c3")
        hosts.wait_connected("c3", connected=False)
        hosts["c1"].sh("aether node remove c3")
        hosts.standalone("c4").sh("aether node join -", hosts["c1"].sh("aether node token --control-plane"))
        same(hosts.voters("c4"), ["c1", "c2", "c4"])


@scenario
def free_space_is_returned(_):
    with ManagedHosts() as hosts:
        hosts.form("c1")
        host = hosts["c1"]
        etcdctl = hosts.etcdctl("c1")
        database = host.root + "/etcd/data/member/snap/db"
        host.sh(f"for n in $(seq 80); do head -c 1000000 /dev/zero | {etcdctl} put filler; done")
        assert os.path.getsize(database) > 64 << 20
        revision = json.loads(host.sh(f"{etcdctl} del filler -w json"))["header"]["revision"]
        host.sh(f"{etcdctl} compact --physical {revision}")
        # etcd counts pages as free only after later commits.
        until(lambda: host.succeeds(f"{etcdctl} put filler small") and os.path.getsize(database) < 16 << 20)
        add_config(host, "afterwards")


@scenario
def members_follow_the_control_planes(_):
    with ManagedHosts() as hosts:
        hosts.form("c1", "c2", "c3")
        first = hosts["c1"]
        hosts.wait_until_connected("c1", "c2", "c3")
        same(hosts.voters("c1"), ["c1", "c2", "c3"])
        assert "warning" not in first.sh("aether node status")
        first.refuses(f"aether node remove {hosts.place('c1')['leader']}", "stop its daemon")

        hosts.crash("c3")
        hosts.wait_until_connected("c1", "c2")
        hosts.wait_connected("c3", connected=False)
        first.refuses("aether node remove c2", "no quorum without c2")
        token = first.sh("aether node token --control-plane")
        spare = hosts.standalone("c4")
        spare.refuses("aether node join -", "c3 is not connected", token)
        same(spare.sh("aether node status"), "a standalone node")
        assert "two members" in first.sh("aether node remove c3 2>&1")

        # The refused join has not used the token up.
        spare.sh("aether node join -", token)
        hosts.wait_until_connected("c1", "c2", "c4")
        first.sh("aether node remove c4")
        until(lambda: spare.daemon.poll() is not None and hosts.etcd_pid("c4") is None)
        same(hosts.voters("c1"), ["c1", "c2"])
        assert not os.path.exists(spare.root + "/cluster/authority/ca.key")
        add_config(first, "afterwards")


@scenario
def a_backup_becomes_a_new_etcd(_):
    with ManagedHosts() as hosts:
        hosts.form("c1", "c2")
        first = hosts["c1"]
        hosts.wait_until_connected("c1", "c2")
        add_config(first, "saved")
        declare_backup(first, name="nightly")
        first.sh("aether backup run nightly")
        add_config(first, "lost")

        hosts.crash("c1")
        hosts.reconnect("c1")
        shutil.rmtree(first.root)
        first.sh(f"aetherd restore {first.folder}/repository --node c1 --root state -c aetherd.yaml")
        assert not os.path.exists(first.root + "/etcd")
        first.refuses(
            f"{first.prefix} aetherd run --root {first.root} -c aetherd.yaml", "c2 of its cluster is still running"
        )

        hosts.crash("c2")
        first.start()
        same((config_names(first), hosts.voters("c1")), (["saved"], ["c1"]))
        until(lambda: not first.succeeds("aether get node c2"))
        hosts.standalone("c3").sh("aether node join -", first.sh("aether node token --control-plane"))
        same(config_names(hosts["c3"]), ["saved"])


@scenario
def keys_are_rotated(_):
    with ManagedHosts() as hosts:
        planes = ["c1", "c2", "c3"]
        hosts.form(*planes)
        first = hosts["c1"]
        worker = hosts.add_worker("w1")
        hosts.wait_until_connected(*planes, "w1")
        first.apply("Cell", "kept", placement={"node": "w1"})
        old_token = first.sh("aether node token")
        old_identity = shutil.copy(first.root + "/etcd/member.pem", first.folder + "/old.pem")
        files = ["cluster/cluster.key", "cluster/authority/ca.pem"]
        old_lines = [
            read(f"{first.root}/{file}").splitlines()[index] for file, index in zip(files, [-1, 1], strict=True)
        ]

        hosts.stop("w1")
        hosts.wait_connected("w1", connected=False)
        first.refuses("aether node rotate-keys", "w1 is not ready")
        worker.start()
        hosts.wait_until_connected(*planes, "w1")
        same(first.sh("aether node rotate-keys"), "cluster key replaced\nCA replaced on all nodes")

        for file, old_line in zip(files, old_lines, strict=True):
            texts = {read(f"{hosts[name].root}/{file}") for name in planes}
            assert len(texts) == 1 and old_line not in texts.pop(), file
        authority = read(first.root + "/cluster/authority/ca.pem")
        same(json.loads(read(worker.root + "/cluster/node.json"))["worker"]["authority"].strip(), authority)
        for name in planes:
            first.sh(f"{hosts.etcdctl(name)} get --keys-only /aether/store/head")
            assert not first.succeeds(
                f"{hosts.etcdctl(name, old_identity)} --command-timeout 2s get --keys-only /aether/store/head"
            )
        spare = hosts.standalone("c4")
        spare.refuses("aether node join -", "not the cluster that the token is for", old_token)

        # A new control plane reads everything with the new key alone.
        hosts.wait_until_connected(*planes, "w1")
        spare.sh("aether node join -", first.sh("aether node token --control-plane"))
        same(read(spare.root + "/secrets.key"), read(first.root + "/secrets.key"))
        spare.sh("aether wait cell kept --for phase=Running")


@scenario
def a_single_control_plane_rotates_its_ca(_):
    with Cluster() as cluster:
        leader = cluster.control_plane()
        worker = cluster.worker("w1")
        old = read(leader.root + "/cluster/authority/ca.pem")
        worker.refuses("aether node rotate-keys", "not a control plane")
        same(leader.sh("aether node rotate-keys"), "CA replaced on all nodes")
        assert read(leader.root + "/cluster/authority/ca.pem") != old
        worker.restart()
        leader.apply("Cell", "placed", placement={"node": "w1"})


main()
