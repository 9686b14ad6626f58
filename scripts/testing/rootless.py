"""Decides what a run without root can do; see the table `without-root` in Tests/plan.toml."""

import subprocess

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


def divide(jobs: list[Job], tests: list[str]) -> tuple[list[Job], dict[str, str]]:
    """Returns the jobs that can run, and why each of the others cannot. A job comes after those that it needs."""
    installed = installed_packages()
    obstacles: dict[str, str] = {}
    for job in jobs:
        missing = [package for package in RULES["packages"].get(job.name, []) if package not in installed]
        inherited = [obstacles[need] for need in job.needs if need in obstacles]
        if needs_root(job.name, tests):
            obstacles[job.name] = "root"
        elif missing:
            obstacles[job.name] = "sudo apt-get install --no-install-recommends " + " ".join(missing)
        elif inherited:
            obstacles[job.name] = inherited[0]
    return [job for job in jobs if job.name not in obstacles], obstacles


def describe(obstacles: dict[str, str]) -> list[str]:
    """Returns a line for each obstacle, with the steps that it keeps from running."""
    names_by_obstacle: dict[str, list[str]] = {}
    for name, obstacle in obstacles.items():
        names_by_obstacle.setdefault(obstacle, []).append(name)
    return [f"Not run, needs {obstacle}:\n  {' '.join(sorted(names))}" for obstacle, names in names_by_obstacle.items()]
