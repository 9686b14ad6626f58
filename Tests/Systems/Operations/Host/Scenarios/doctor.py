"""`aether doctor`, and cells beside the firewalls of others. Each fault is made for real, in namespaces of the scenario."""

import json
import os
import re
import shlex
import shutil
import socket
import sys

from node import PROGRAMS, PROJECT, main, read, same, scenario, until, write

# The scenarios change the rules of the network that they run in.
if "OWN_NETWORK" not in os.environ:
    os.execvp("unshare", ["unshare", "--net", "env", "OWN_NETWORK=1", sys.executable, "-B", *sys.argv])

DOCKER = "for t in iptables ip6tables; do $t -N DOCKER-USER; $t -A FORWARD -j DOCKER-USER; $t -P FORWARD DROP; done"
LEGACY = DOCKER.replace("tables", "tables-legacy")
ONE_WAY = "iptables -P FORWARD DROP; iptables -A FORWARD -i ae+ -j ACCEPT"
ONE_CLIENT = "{0} -N DOCKER-USER; {0} -A FORWARD -j DOCKER-USER; {0} -A DOCKER-USER -i up0 ! -s 192.0.2.9 -j DROP"
RED_HAT = "iptables -A FORWARD -j REJECT --reject-with icmp-host-prohibited"
PLAIN = "nft 'add table inet own; add chain inet own pass { type filter hook forward priority 0; policy drop; }'"
FIREWALLD = """nft 'add table inet firewalld
    add chain inet firewalld filter_FORWARD { type filter hook forward priority 10; policy accept; }
    add rule inet firewalld filter_FORWARD ct state established,related accept
    add rule inet firewalld filter_FORWARD reject with icmpx admin-prohibited'"""
# As on a board without a battery. With libfaketime, which changes the environment, Swift's runtime finds no arguments.
PAST = "int clock_gettime(int clock, long *time) { return time[0] = time[1] = 0; }"


def findings(node, subject, faults="true", prefix=""):
    """The findings on a subject, after commands in a mount namespace of its own."""
    script = f"{faults}; {prefix} aether doctor --root {node.root} -c aetherd.yaml -o json"
    result = node.result(f"unshare --mount bash -ec {shlex.quote(script)}")
    assert result.stdout, result
    found = json.loads(result.stdout)
    same(result.returncode, int(any(each["status"] == "failed" for each in found)))
    assert all(("fix" in each) == (each["status"] != "ok") for each in found), found
    return [each for each in found if each["subject"] == subject]


def doctor(node, subject, faults="true", prefix=""):
    return findings(node, subject, faults, prefix)[0]


def write_program(path, script):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    os.chmod(write(path, f"#!/bin/sh\n{script}\n"), 0o755)
    return path


def showing(path, text):
    return f"echo {text} >fake; mount --bind fake {path}"


def fails(found, message, fix, status="failed"):
    assert found["status"] == status and message in found["message"] and fix in found["fix"], found


@scenario
def each_fault_of_the_host_comes_with_its_fix(node):
    node.sh("ip link set lo up")
    text = node.sh(f"aether doctor --root {node.root}")
    for subject in ["kernel", "cgroups", "firewall", "rules", "apparmor", "versions", "disk", "clock", "ports"]:
        assert f" {subject} " in text, text
    assert not os.path.exists(node.root)
    node.refuses("aether --server https://127.0.0.1:1 doctor", "on the host to be checked")

    jammy = "printf 'ID=ubuntu\\nVERSION_ID=\"22.04\"\\n' >release; mount --bind release /etc/os-release"
    old = doctor(node, "kernel", f"{jammy}; {showing('/proc/sys/kernel/osrelease', '5.15.0-91-generic')}")
    fails(old, "5.19", "linux-generic-hwe-22.04")
    same(doctor(node, "kernel", showing("/proc/sys/kernel/osrelease", "5.19.0"))["status"], "ok")
    fails(doctor(node, "namespaces", showing("/proc/sys/user/max_user_namespaces", 0)), "off", "max_user_namespaces")
    fails(doctor(node, "cgroups", "umount -lR /sys/fs/cgroup"), "not mounted", "unified_cgroup_hierarchy=1")
    restricted = """mount -t tmpfs none /sys/module; mkdir -p /sys/module/apparmor/parameters
        echo Y >/sys/module/apparmor/parameters/enabled; mount -t tmpfs none /proc/sys/kernel
        echo 1 >/proc/sys/kernel/apparmor_restrict_unprivileged_userns"""
    fails(doctor(node, "apparmor", restricted), "user namespaces", "apparmor_parser", "warning")
    disk = f"mkdir -p {node.root}; mount -t tmpfs none {node.root} -o"
    fails(doctor(node, "disk", f"{disk} size=100m"), "only 100 MiB", "aether image prune")
    fails(doctor(node, "disk", f"{disk} size=2g"), "only 2048 MiB", "aether image prune", "warning")
    fails(doctor(node, "disk", f"{disk} ro"), "read-only", "remount,rw")
    fails(doctor(node, "disk", f"{disk} nr_inodes=50"), "more files", "--inodes")
    overlay = f"mount -t tmpfs none {node.root}; (cd {node.root}; mkdir a b c; mount -t overlay -o lowerdir=a,upperdir=b,workdir=c none .)"
    fails(doctor(node, "folder", overlay), "overlayfs", "--bind", "warning")
    node.refuses(f"aetherd run --root {node.root}/{'long' * 25}", "too long for a socket")
    node.sh("gcc -shared -o past.so -x c -", PAST)
    fails(doctor(node, "clock", prefix="LD_PRELOAD=./past.so"), "in the past", "set-ntp")

    fails(doctor(node, "programs", prefix="AETHER_INIT=/missing"), "/missing", "install")
    node.sh(f"cp {PROGRAMS}/aetherd .")
    user = f"setpriv --reuid 65534 --regid 65534 --clear-groups ./aetherd doctor --root {node.root}"
    node.environment["LD_LIBRARY_PATH"] = node.sh(f"cp {PROJECT}/.build/wasmtime/lib/* .; pwd")
    assert "warning  firewall    only root can read" in node.result(user).stdout
    for listen, message in [("192.0.2.7:7443", "`listen` is 192.0.2.7:7443"), ("127.0.0.1:7080", "are both")]:
        write(node.folder + "/aetherd.yaml", json.dumps({"listen": listen}))
        fails(doctor(node, "ports"), message, "aetherd.yaml")
    write(node.folder + "/aetherd.yaml", json.dumps({"listen": f"127.0.0.1:{node.port}"}))
    with socket.create_server(("127.0.0.2", node.port)):
        same(doctor(node, "ports")["status"], "ok")
    for port, field in [(node.port, "`listen`"), (7080, "`routes.http`")]:
        with socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True):
            found = doctor(node, "ports")
            fails(found, field, "")
            assert f"(pid {os.getpid()})" in found["message"], found
    node.start()
    assert "in use by the daemon" in doctor(node, "ports")["message"]


@scenario
def cells_say_which_firewall_blocks_them_and_the_fix_works(node):
    node.sh("ip link set lo up")
    node.start()
    for name in ["db", "web"]:
        node.apply("Cell", name, network={"name": "shop"})
    node.apply("Cell", "alone")
    node.apply("Process", "db/main", command=["/bin/busybox", "nc", "-ll", "-p", "8000", "-e", "/bin/echo", "reached"])

    def reaches():
        return "reached" in node.result("aether exec web -- timeout 2 bash -c 'cat </dev/tcp/db/8000'").stdout

    def status(name="web"):
        return json.dumps(node.get(f"cell {name}")["status"])

    until(reaches)
    # ufw keeps its rules in a copy of its folder, and leaves the kernel's settings alone.
    node.sh("cp -a /etc/ufw .; : >ufw/sysctl.conf; sed -i 's/^LOGLEVEL=.*/LOGLEVEL=off/' ufw/ufw.conf")
    ufw = "ufw route deny from any to any; ufw --force enable; ufw allow in on ae+"
    firewalls = {"Docker": DOCKER, "iptables": RED_HAT, "nftables": PLAIN, "ufw": ufw}
    for name, rules in [*firewalls.items(), ("Docker", f"{DOCKER}; {PLAIN}"), ("firewalld", FIREWALLD), ("Docker", LEGACY)]:
        own = "unshare --mount bash -ec " + shlex.quote('mount --bind ufw /etc/ufw; eval "$0"')
        node.sh(f"{own} {shlex.quote(rules)}")
        blocks = [each for each in findings(node, "firewall") if each["status"] == "failed"]
        # The daemon may have looked while only some of the rules existed, and then it looks again.
        advice = "allow it with: " + "; ".join(each["fix"] for each in blocks)
        until(lambda advice=advice: node.get("cell web")["status"].get("message", "").endswith(advice))
        assert f"firewall of the node ({name}," in status()
        assert not reaches() and "firewall" not in status("alone")
        found = blocks[0]
        fails(found, name + " blocks", "ae")
        if name == "firewalld":
            assert "firewall-cmd --permanent" in found["fix"] and found["fix"] in status(), found
        else:
            node.sh(f"{own} {shlex.quote(node.get('cell web')['status']['message'].partition('allow it with: ')[2])}")
            until(lambda: reaches() and "firewall" not in status())
            same(doctor(node, "firewall")["status"], "ok")
        node.sh("nft flush ruleset")
        until(lambda: reaches() and "firewall" not in status())


@scenario
def replies_and_addresses_are_checked_against_the_routes_of_the_host(node):
    def on_host(commands, subject="firewall"):
        uplink = "ip link add up0 up type veth; ip address add 192.0.2.2/24 dev up0; ip route add default via 192.0.2.1"
        script = f'ip link set lo up; {uplink}; {commands}; exec "$@"'
        return doctor(node, subject, prefix=f"unshare --net bash -ec {shlex.quote(script)} -")

    for rules in [ONE_WAY, ONE_CLIENT.format("iptables"), ONE_CLIENT.format("iptables-legacy")]:
        found = on_host(rules)
        fails(found, "blocks", "-o ae+")
        same(on_host(f"{rules}; {found['fix']}")["status"], "ok")
        replies = f"{rules.split()[0]} -I FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT"
        same(on_host(f"{rules}; {replies}")["status"], "ok")
    same(on_host("ip6tables -P FORWARD DROP")["status"], "ok")
    fails(on_host("ip6tables -P FORWARD DROP; ip -6 route add default dev up0"), "blocks", "ip6tables")
    fails(on_host("ip address add 10.0.0.2/8 dev up0", "addresses"), "10.0.0.0/8 through up0", "network.pool")


@scenario
def the_rules_of_each_feature_are_tried_and_none_is_loaded(node):
    node.sh(f"nft flush ruleset; {PLAIN}")
    before = node.sh("nft list ruleset")
    same(doctor(node, "rules")["status"], "ok")
    same(node.sh("nft list ruleset"), before)
    node.sh("nft flush ruleset")

    installed = shutil.which("nft")
    copy = shutil.copy(installed, node.folder)

    def with_edited_rules(edit):
        """The finding when the real nft gets rules that sed has changed."""
        script = f'if [ "$1" = --check ]; then sed {shlex.quote(edit)} | {copy} "$@"; else exec {copy} "$@"; fi'
        return doctor(node, "rules", f"mount --bind {write_program(copy + '-edited', script)} {installed}")

    # A word that nft does not know takes the place of one that only this feature uses.
    for word, feature in [
        ("masquerade", "cells with a network"),
        ("dnat to 127", "name resolution in cells"),
        ("flags timeout", "egress lists"),
        ("numgen", "published ports"),
        ("arrivals ip saddr", "networks across nodes"),
        ("@th,64,128", "declared networks and Compose projects"),
        ("delete chain", "removing cells"),
    ]:
        found = with_edited_rules(f"s/{word}/unknown word/")
        fails(found, f"refuses the rules for {feature}: ", "install nftables")
        assert found["message"].startswith("nft ") and "unknown word" in found["message"], found

    # Only the kernel knows that the family bridge has no chains for NAT.
    found = with_edited_rules("s/type filter hook prerouting priority -300/type nat hook prerouting priority -300/")
    fails(found, "the kernel refuses the rules for declared networks", "reboot")


def replacing(node, name, script):
    """Returns a command that puts a script in the place of an installed program."""
    return f"mount --bind {write_program(f'{node.folder}/fake-{name}', script)} {shutil.which(name)}"


@scenario
def a_program_that_does_not_work_is_reported_with_its_error(node):
    error = "error while loading shared libraries: libx.so.1.2"
    broken = f"echo '{error}' >&2; exit 127"
    fails(doctor(node, "versions", replacing(node, "git", broken)), error, "reinstall", "warning")
    fails(doctor(node, "versions", replacing(node, "git", "sleep 600")), "within 20 s", "reinstall", "warning")

    fails(doctor(node, "firewall", replacing(node, "nft", broken)), error, "reinstall")
    same(findings(node, "rules", replacing(node, "nft", broken)), [])
    for error, fix in [
        ("Unable to initialize Netlink socket: Protocol not supported", "modprobe nf_tables"),
        ("Error: cache initialization failed: Operation not permitted", "CAP_NET_ADMIN"),
        ("Error: something else", "reinstall"),
    ]:
        script = f"[ $1 != --version ] || exec echo nftables v1.0.6; echo '{error}' >&2; exit 1"
        found = doctor(node, "firewall", replacing(node, "nft", script))
        fails(found, error, fix)
        same(found["message"], f"its rules cannot be read: {error}")


@scenario
def a_program_that_hangs_is_killed_and_named(node):
    copy = shutil.copy(shutil.which("nft"), node.folder)
    script = f'case "$*" in *ruleset) sleep 600 & echo $! >{node.folder}/child; wait ;; *) exec {copy} "$@" ;; esac'
    fails(doctor(node, "programs", replacing(node, "nft", script)), "list ruleset` did not finish within 30 s", "ps ")
    until(lambda: not node.result("ps -o stat= -p $(cat child)").stdout.strip("Z\n"))


@scenario
def an_address_that_the_host_lacks_is_named_and_worth_another_start(node):
    node.sh("ip link set lo up")
    result = node.result(f"aetherd run --root {node.root} --listen 192.0.2.7:7443")
    # systemd starts the daemon again after any status but 2 and 3.
    assert result.returncode == 1 and "`listen` is 192.0.2.7:7443" in result.stderr, result


@scenario
def programs_older_than_the_manual_says_are_reported(node):
    section = read(PROJECT + "/docs/guides/install.md").partition("## Versions of other programs")[2]
    rows = re.findall(r"^\| `([\w-]+)`[^|]*\| (.+?) \| (.+?) \| (.+?) \|$", section.partition("\n## ")[0], re.MULTILINE)
    assert rows, section

    def with_versions(versions):
        for name, version in versions.items():
            for folder in ["bin", "sbin", "libexec", "local/bin", "local/sbin"]:
                write_program(f"{node.folder}/usr/{folder}/{name}", f"echo {name} GNU coreutils OpenSSH {version}")
        overlay = "mount -t overlay -o lowerdir=usr:/usr none /usr"
        return findings(node, "versions", overlay, f"PATH={PROGRAMS}:/usr/bin")

    found = with_versions({name: "0.0.1" for name, *_ in rows})
    same(len(found), len(rows))
    for finding, (name, accepted, purpose, reason) in zip(found, rows):
        message = f"/{name} has version 0.0.1, but {purpose} need {accepted}: {reason.replace('`', '')}"
        fails(finding, message, "install", "warning")

    oldest = {name: accepted.split()[0] + ".0" for name, accepted, *_ in rows}
    summary = ", ".join(f"{name} {version}" for name, version in oldest.items())
    same(with_versions(oldest), [{"subject": "versions", "status": "ok", "message": summary}])

    # The programs of this host print their versions in a form that is understood.
    installed = findings(node, "versions")[-1]["message"]
    assert "nft " in installed and "unknown" not in installed, installed


main()
