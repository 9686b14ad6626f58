"""The plan of tests: what each tier runs and builds, and what a run without root leaves out."""

import os
import sys
from pathlib import Path

from node import PROJECT, main, same, scenario

os.chdir(PROJECT)
sys.path.insert(0, "scripts/testing")

import plan
import rootless


def steps_of(tier):
    jobs, tests = plan.jobs([], tier, True, Path("logs"))
    return jobs, tests, {job.name for job in jobs}


@scenario
def the_two_tiers_have_every_test_once(_):
    _, first, first_steps = steps_of("1")
    _, second, second_steps = steps_of("2")
    same(sorted(first + second + plan.PLAN["order"]["release"]), sorted(plan.UNITS + plan.LISTED))
    same(first_steps | second_steps, steps_of("all")[2])


@scenario
def the_first_tier_builds_nothing_slow(_):
    _, tests, names = steps_of("1")
    same(sorted(names - set(tests)), ["apps", "check", "guest", "helper", "programs", "python", "tests"])


@scenario
def without_root_each_test_runs_or_is_listed(_):
    jobs, tests, _ = steps_of("1")
    rootless.installed_packages = lambda: {"lua5.4"}
    possible, left_out = rootless.divide(jobs, tests)
    names = [job.name for job in possible]
    same(
        sorted([name for name in names if name in tests] + left_out.for_root + left_out.for_packages),
        sorted([*tests, "check"]),
    )
    assert "Script" in names and "Node" in left_out.for_root and "guest" not in names, names
    # DeviceApps lacks no package itself, but it needs the sample apps.
    assert "DeviceApps" in left_out.for_packages and "rustc" in left_out.missing_packages, left_out


main()
