"""Decides what a run without root can do; see the table `without-root` in Tests/plan.toml."""

import subprocess
import textwrap
from dataclasses import dataclass, field

from jobs import Job
from plan import PLAN, UNITS

RULES = PLAN["without-root"]


def installed_packages() -> set[str]:
    listing = subprocess.check_output(["dpkg-query", "--show", "-f", "${db:Status-Status} ${Package}\n"], text=True)
    return {line.removeprefix("installed ") for line in listing.splitlines() if line.startswith("installed ")}


def needs_root(name: str, tests: list[str]) -> bool:
    if name in UNITS:
        return name in RULES["units-that-need-root"]
    return name in tests and name not in RULES["scenarios"]


@dataclass
class LeftOut:
    """The tests and checks that cannot run."""

    for_root: list[str] = field(default_factory=list)
    for_packages: list[str] = field(default_factory=list)
    missing_packages: set[str] = field(default_factory=set)

    def describe(self) -> list[str]:
        """Returns lines that say what was not run and why, and how to install the missing packages."""
        lines = []
        if self.for_root:
            lines += ["Not run, because they need root:", *wrapped(self.for_root)]
        if self.for_packages:
            lines += ["Not run, because packages are missing:", *wrapped(self.for_packages), "To install those:"]
            lines.append("  sudo apt-get install --no-install-recommends " + " ".join(sorted(self.missing_packages)))
        return lines


def wrapped(names: list[str]) -> list[str]:
    """Returns the names, sorted, as indented lines of up to 100 characters."""
    return textwrap.wrap(" ".join(sorted(names)), 100, initial_indent="  ", subsequent_indent="  ")


def divide(jobs: list[Job], tests: list[str]) -> tuple[list[Job], LeftOut]:
    """Returns the jobs that can run, and what is left out. Each job must come after those that it needs."""
    installed = installed_packages()
    missing: dict[str, set[str]] = {}
    for job in jobs:
        own = set(RULES["packages"].get(job.name, [])) - installed
        missing[job.name] = own.union(*(missing[need] for need in job.needs))

    left_out = LeftOut()
    wanted = set()
    for name in missing.keys() & {*tests, "check", "embedded"}:
        if needs_root(name, tests):
            left_out.for_root.append(name)
        elif missing[name]:
            left_out.for_packages.append(name)
            left_out.missing_packages |= missing[name]
        else:
            wanted.add(name)

    # Nothing is built for tests that do not run.
    for job in reversed(jobs):
        if job.name in wanted:
            wanted.update(job.needs)
    return [job for job in jobs if job.name in wanted], left_out
