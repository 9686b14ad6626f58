"""Networks with the oldest nft that Aether accepts, that of Debian 11. Ubuntu 22.04 has a slightly newer one."""

import glob
import json
import os
import shutil
import sys

from node import PROJECT, SEARCH_PATH, main, scenario, write

UNPACKED = PROJECT + "/.build/old-nftables"
NETWORKS = os.path.dirname(__file__) + "/networks.py"


def with_old_nft(node):
    """Returns the prefix for a command that gets the old program in place of the installed one."""
    libraries = ":".join(glob.glob(UNPACKED + "/usr/lib/*-linux-gnu"))
    script = f'#!/bin/sh\nLD_LIBRARY_PATH={libraries} exec {UNPACKED}/usr/sbin/nft "$@"\n'
    wrapper = write(node.folder + "/nft", script)
    os.chmod(wrapper, 0o755)
    return f"""unshare --mount sh -ec 'mount --bind {wrapper} {shutil.which("nft")}; exec "$@"' -"""


def run_scenario_of_networks(node, name):
    command = f"{with_old_nft(node)} env PYTHONPATH={SEARCH_PATH} {sys.executable} -B {NETWORKS} {name}"
    assert node.sh(command).startswith("ok")


@scenario
def it_accepts_every_kind_of_rule(node):
    result = node.result(f"{with_old_nft(node)} aether doctor --root {node.root} -o json")
    findings = {each["subject"]: each for each in json.loads(result.stdout)}
    assert "nft 0.9.8," in findings["versions"]["message"], findings
    assert findings["rules"]["status"] == "ok", findings


@scenario
def declared_networks_work_and_are_adopted(node):
    run_scenario_of_networks(node, "members_find_each_other_and_outlive_the_daemon")


@scenario
def a_member_sends_only_as_itself(node):
    run_scenario_of_networks(node, "a_member_sends_only_as_itself")


main()
