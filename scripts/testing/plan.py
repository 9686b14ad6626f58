"""Turns Tests/plan.toml and the names that the user has given into jobs."""

import os
import platform
import re
import shlex
import sys
import tomllib
from pathlib import Path

from jobs import Job
from progress import expected_cpu_seconds, expected_seconds

PLAN = tomllib.loads(Path("Tests/plan.toml").read_text())
SCENARIOS: dict[str, list[str]] = PLAN["scenarios"]
LISTED = list(dict.fromkeys(entry for entries in SCENARIOS.values() for entry in entries))
MODULES = sorted(
    folder.name.removesuffix("Tests") for folder in Path("Tests").rglob("*Tests") if any(folder.glob("*.swift"))
)
FILES = {file.name: file for file in Path("Tests").glob("**/Scenarios/*.py")}
# The folders of layers and systems by name, such as Platform, Containers and Jobs.
GROUPS = {readme.parent.name: readme.parent for readme in Path("Sources").rglob("README.md")}
UNITS = [module for module in MODULES if module not in LISTED and module != "EndToEnd"]
# The build folder of scripts/testing/test-sanitize, or the usual one.
SCRATCH = Path((re.findall(r"--scratch-path (\S+)", os.environ.get("AETHER_TEST_FLAGS", "")) or [".build"])[0])
# This avoids the link .build/debug, which each build removes and creates again, also while scenarios run.
BUILD = SCRATCH / f"{platform.machine()}-unknown-linux-gnu/debug"
SECOND_TIER: list[str] = PLAN["order"]["second-tier"]
# A test with this much CPU time in Tests/times.tsv, which is from a slow Xeon, is a heavy job.
HEAVY_CPU_SECONDS = 85
FORMER_NAMES = {
    "Agent": "Agents",
    "Device": "Devices",
    "Machine": "Machines",
    "Base": "Platform",
    "Fleet": "ControlPlane",
    "Resources": "Node",
}
PROGRAMS = "aetherd,aether,aether-agent"
# This prefix gives a test its own network without a route out, so that no test takes another's port or sees its firewall rules.
ISOLATED = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "-"] if os.geteuid() == 0 else []


def problems() -> list[str]:
    """Returns a message for each mistake in the plan that would keep scenarios from running."""
    found = [name for name, file in FILES.items() if re.search(r"^ *main\(\)$", file.read_text(), re.MULTILINE)]
    for file in Path("Tests/Programs/EndToEndTests").glob("*.swift"):
        found += [
            "EndToEnd." + name
            for name in re.findall(r"^@Suite.* (?:struct|class) (\w+)", file.read_text(), re.MULTILINE)
        ]
    files = [file.name for file in Path("Tests").glob("**/Scenarios/*.py")]
    twice = [
        f"two files of scenarios are called {name}; they share one search path"
        for name in FILES
        if files.count(name) > 1
    ]
    unknown = [
        f"Tests/plan.toml has {name} in second-tier, but in no system" for name in SECOND_TIER if name not in LISTED
    ]
    return (
        twice
        + unknown
        + [f"Tests/plan.toml does not list {name}" for name in found if name not in LISTED + PLAN["order"]["others"]]
    )


def select(name: str) -> list[str]:
    """Returns the unit tests and scenarios of a system, a module, a suite or a file."""
    if name == "--release":
        return list(PLAN["order"]["release"])
    name = name.removesuffix("Scenario")
    name = FORMER_NAMES.get(name, name)
    groups = [group for group in GROUPS.values() if name in group.parts]
    selected_modules = {name} | {folder.name for group in groups for folder in group.iterdir()}
    entries = [module for module in UNITS if module in selected_modules]
    entries += [
        entry
        for system in dict.fromkeys([name, *(group.name for group in groups)])
        for entry in SCENARIOS.get(system, [])
    ]
    entries += [
        entry for entry in LISTED if selected_modules & {entry, entry.partition(".")[0]} and not entry.endswith(".py")
    ]
    if name in LISTED:
        entries.append(name)
    if not entries:
        sys.exit(
            f"test: nothing is called {name}; accepted: a module with tests, an entry of Tests/plan.toml, or {', '.join(sorted(GROUPS))}"
        )
    return entries


def is_swift(entry: str) -> bool:
    """Whether an entry of the plan is a module or a suite of Swift tests."""
    return entry.partition(".")[0] in MODULES


def test_job(entry: str, logs: Path) -> Job:
    """Returns the job that runs one entry of the plan: a file of scenarios, a module or a suite."""
    systems = [system for system, entries in SCENARIOS.items() if entry in entries]
    needs_of_systems = [step for system in systems for step in PLAN["needs"].get(system, [])]
    needs = [*PLAN["needs"].get(entry, needs_of_systems), "python"]
    if entry == "server":
        return Job(entry, ["scripts/testing/test-server", "--short", str(BUILD)], [*needs, "programs"])
    if not is_swift(entry):
        environment = {"AETHER_SHARED_NETWORK": "yes"} if entry in PLAN["order"]["shared-network"] else {}
        return Job(entry, ["scripts/scenario", entry], [*needs, "programs"], environment)
    module, _, suite = entry.partition(".")
    # The test binary is started directly: `swift test` loads the package each time, and its lock prevents parallel runs.
    isolated = [] if entry in PLAN["order"]["shared-network"] else ISOLATED
    command = [
        *isolated,
        str(BUILD / "aetherPackageTests.xctest"),
        "--testing-library",
        "swift-testing",
        "--no-parallel",
    ]
    suite_pattern = f"{suite}/" if suite else ""
    command += ["--filter", rf"^{module}Tests\.{suite_pattern}", "--xunit-output", str(logs / f"{entry}.xml")]
    if not suite:
        # The suites that the plan lists run as jobs of their own.
        for other in LISTED:
            if other.startswith(module + "."):
                command += ["--skip", rf"^{module}Tests\.{other.partition('.')[2]}/"]
    needs.append("tests")
    if module == "EndToEnd":
        needs.append("programs")
    return Job(entry, command, needs)


def modules(entries: list[str]) -> str:
    """Returns the modules that must be built for the entries, in the format of $AETHER_ONLY."""
    needs_programs = any(entry.startswith("EndToEnd") or not is_swift(entry) for entry in entries)
    names = test_modules(entries)
    if needs_programs:
        names.append(PROGRAMS)
    return ",".join(names)


def test_modules(entries: list[str]) -> list[str]:
    """Returns the names of the modules whose Swift tests the entries run."""
    return sorted({entry.partition(".")[0] for entry in entries if is_swift(entry)})


def tier_entries(tier: str) -> list[str]:
    """Returns the tests of `make test` (1), those that `make test-all` adds (2), or both (all)."""
    first = UNITS + [entry for entry in LISTED if entry not in SECOND_TIER + PLAN["order"]["release"]]
    return {"1": first, "2": SECOND_TIER, "all": first + SECOND_TIER}[tier]


def is_first_tier(entries: list[str]) -> bool:
    return set(entries) <= set(tier_entries("1"))


def firmware_job(name: str, features: str, boards: list[str]) -> Job:
    """Returns the job that builds the firmware of these boards with other features than the default."""
    loop = "for board; do BOARD=$board scripts/building/build-board; done"
    return Job(name, ["sh", "-ec", loop, name, *boards], ["board"], {"FEATURES": features})


def build_steps(entries: list[str], builds_apps: bool, is_full_run: bool) -> list[Job]:
    """Returns the jobs that build or install what tests need. Each does nothing if its result is up to date."""
    # The programs are not among these modules, so that they are not linked again while scenarios run them.
    built_modules = test_modules(entries)
    tests = ["scripts/swift-build", "debug"]
    if built_modules:
        tests.append("--build-tests")
    tests += shlex.split(os.environ.get("TEST_BUILD_FLAGS", ""))
    if builds_apps:
        built_modules.append("aether-build-apps")

    programs = ["make", "--silent", "programs"]
    if is_full_run and os.geteuid() == 0:
        programs.insert(0, "scripts/testing/only-setup")

    python_lists = ["packages.pip"]
    if not is_first_tier(entries):
        python_lists.append("packages.test-all.pip")
    real_boards = ["nrf52840dk", "nucleo-h753zi", "pico", "pico2"]
    return [
        Job("programs", programs, lock="swift"),
        Job("helper", ["scripts/building/build-init"], ["programs"]),
        Job("tests", tests, ["helper"], {"AETHER_ONLY": ",".join(built_modules)}, "swift"),
        Job("python", ["scripts/dependencies/setup-python", *python_lists]),
        Job("apps", ["scripts/build-apps", "--keep-builder"], ["tests"], lock="swift"),
        Job("engine", ["scripts/building/build-toolchain"]),
        Job("board", ["scripts/building/build-board"]),
        Job("ports", ["scripts/building/build-board"], ["board"], {"BOARD": "all", "CORPUS": "yes"}),
        firmware_job("wifi-board", "automata apps wifi", ["mps2-an386"]),
        firmware_job("wifi-ports", "automata wifi", real_boards),
        firmware_job("bluetooth-ports", "apps bluetooth", ["mps2-an386", *real_boards]),
        firmware_job("hid-ports", "apps hid", ["pico", "pico2"]),
        firmware_job("radio-firmware", "apps radio", real_boards),
        Job("riscv", ["scripts/setup", "riscv"]),
        Job("library", ["scripts/building/build-library"], [], {"PROCESSOR": "riscv32"}),
        Job("released-firmware", ["scripts/testing/released-firmware"], ["board"]),
        Job("released-nucleo", ["scripts/testing/released-firmware"], ["board"], {"BOARD": "nucleo-h753zi"}),
        Job("renode", ["scripts/dependencies/setup-renode"]),
        Job("rp2040", ["scripts/dependencies/setup-rp2040"], ["python"]),
        Job("embedded", ["scripts/testing/check-embedded"], ["engine", "board"]),
        Job("firmware", ["scripts/build-firmware"]),
        Job("wasm", ["scripts/build-wasm"]),
        Job("server-image", ["scripts/testing/server-image"]),
        Job("debian-image", ["scripts/testing/debian-image"]),
        Job("postgres-image", ["scripts/testing/debian-image", "postgres"], ["debian-image"]),
        Job("debian-root", ["scripts/testing/debian-root"]),
        Job("home-assistant", ["scripts/dependencies/setup-home-assistant"]),
        Job("llama", ["scripts/dependencies/setup-llama"]),
        Job("old-nftables", ["scripts/dependencies/setup-old-nftables"]),
        Job("qemu-10", ["scripts/dependencies/setup-qemu-10"]),
        Job("device-kernel", ["scripts/testing/device-kernel"]),
        Job("helm", ["scripts/dependencies/setup-helm"]),
        Job("compose", ["scripts/dependencies/setup-compose"]),
        Job("proxies", ["scripts/dependencies/setup-proxies"]),
        Job("rclone", ["scripts/dependencies/setup-rclone"]),
        Job("restic", ["scripts/dependencies/setup-restic"]),
        Job("guest", ["scripts/building/guest-image", str(BUILD)], ["programs"]),
        Job("check", ["scripts/check"], ["python"]),
    ]


def jobs(names: list[str], tier: str, builds: bool, logs: Path) -> tuple[list[Job], list[str]]:
    """Returns all jobs in their order, and the names of those that are tests. Without names, it selects the tier."""
    entries = list(dict.fromkeys(entry for name in names for entry in select(name))) or tier_entries(tier)
    # The longest start first, so that none of them runs alone at the end.
    entries = sorted(entries, key=expected_seconds, reverse=True)
    tests = [test_job(entry, logs) for entry in entries]
    for job in tests:
        job.is_gate = False
        job.is_heavy = expected_cpu_seconds(job.name) >= HEAVY_CPU_SECONDS

    is_full_run = builds and not names
    wanted = {need for job in tests for need in job.needs}
    if is_full_run:
        wanted |= {"1": {"check"}, "2": {"embedded"}, "all": {"check", "embedded"}}[tier]
    needs_programs = "programs" in wanted
    available = build_steps(entries, "apps" in wanted, is_full_run)
    for step in reversed(available):
        if step.name in wanted:
            wanted.update(step.needs)
    # Unit tests need only the helper, which waits for the programs because their build writes it too.
    if not (builds and needs_programs):
        wanted.discard("programs")
    if not builds:
        wanted.discard("tests")
    chosen = [step for step in available if step.name in wanted] + tests
    for job in chosen:
        job.needs = [need for need in job.needs if need in wanted]
    return chosen, entries
