"""Reads what jobs have printed, and reports it."""

import os
import re
import shutil
from dataclasses import dataclass, field
from xml.etree import ElementTree

from jobs import Job, JobResult
from plan import PLAN, is_swift
from progress import Progress


@dataclass
class Outcome:
    """The tests of one job that have passed, failed and been skipped."""

    passed: int = 0
    failed: list[str] = field(default_factory=list)
    # The name of each skipped test, with the reason.
    skipped: list[tuple[str, str]] = field(default_factory=list)


def swift_outcome(ended: JobResult, text: str) -> Outcome:
    """Reads the outcome of Swift tests from their xUnit file, and the reasons for skips from their output."""
    outcome = Outcome()
    try:
        cases = list(ElementTree.parse(ended.log.with_suffix(".xml")).iter("testcase"))
    except (OSError, ElementTree.ParseError):
        # The process has exited before it wrote the file.
        return outcome
    for case in cases:
        if case.find("failure") is not None:
            outcome.failed.append(f"{case.get('classname')}/{case.get('name')}")
        elif case.find("skipped") is None:
            outcome.passed += 1
    skips = re.findall(
        r'^\S+ +(Test|Suite) (\w+)\S* (?:skipped|was cancelled after [\d.]+ seconds)(?:: "([^"\n]*)|\.)',
        text,
        re.MULTILINE,
    )
    suites = tuple("." + name for kind, name, _ in skips if kind == "Suite")
    # A suite that is skipped stands for its tests.
    in_skipped_suites = {
        case.get("name", "").partition("(")[0] for case in cases if case.get("classname", "").endswith(suites)
    }
    outcome.skipped = [(name, reason) for _, name, reason in skips if name not in in_skipped_suites]
    return outcome


def scenario_outcome(text: str) -> Outcome:
    """Reads the outcome from the lines that scenarios and the server's checks print."""
    return Outcome(
        len(re.findall(r"^ok    ", text, re.MULTILINE)),
        re.findall(r"^FAIL  (.*)", text, re.MULTILINE),
        re.findall(r"^skip  (\w+): (.*)", text, re.MULTILINE),
    )


def failure_excerpt(ended: JobResult, text: str) -> str:
    """Returns the end of a failed job's output without the lines of passed tests, and the last test that started."""
    lines = [line[:2000] for line in text.splitlines() if not line.startswith(("✔ ", "◇ ", "ok    "))]
    started = re.findall(r"^◇ Test (?!run ).* started", text, re.MULTILINE)[-1:]
    return "\n".join([f"--- {ended.log}", *lines[-80:], *(f"last: {line}" for line in started)])


class Report:
    """Prints the result of each job as it ends, and collects them for the summary."""

    def __init__(self, tests: list[str], progress: Progress | None = None) -> None:
        self.tests = tests
        self.progress = progress
        self.passed = 0
        self.failed: list[str] = []
        self.skipped: list[str] = []
        self.ended: list[JobResult] = []
        self.excerpts: list[str] = []

    def passes(self, ended: JobResult) -> bool:
        """Records and prints a job's result, and returns whether it has passed. An unexpected skip is a failure."""
        name = ended.job.name
        text = ended.log.read_text(errors="replace")
        outcome = Outcome()
        if name in self.tests:
            outcome = swift_outcome(ended, text) if is_swift(name) else scenario_outcome(text)
        for test, reason in outcome.skipped:
            expected = PLAN["skips"].get(f"{name}.{test}")
            has_required_program = expected and "unless" in expected and shutil.which(expected["unless"])
            if expected and not has_required_program:
                self.skipped.append(f"{name}.{test}: {expected['reason']}")
            elif reason.startswith("needs root") and os.geteuid() != 0:
                self.skipped.append(f"{name}.{test}: {reason}")
            else:
                outcome.failed.append(f"{test} was skipped unexpectedly: {reason or 'no reason given'}")
        if ended.status != 0 and not outcome.failed:
            timeout_note = (
                f", after its limit of {ended.job.seconds_max} s" if ended.seconds > ended.job.seconds_max else ""
            )
            outcome.failed.append(f"exited with status {ended.status}{timeout_note}")
        if name in self.tests and outcome == Outcome():
            outcome.failed.append("no test has run")

        self.ended.append(ended)
        self.passed += outcome.passed
        self.failed += [f"{name}: {failure}" for failure in outcome.failed]
        count = f"{outcome.passed} passed, " if name in self.tests else ""
        position = f"{self.progress.count(ended.job)} " if self.progress else ""
        print(f"{position}{'FAIL' if outcome.failed else 'ok':6}{name}: {count}{ended.seconds:.0f} s", flush=True)
        if outcome.failed:
            self.excerpts.append(failure_excerpt(ended, text))
            print(self.excerpts[-1], flush=True)
        return not outcome.failed

    def summary(self, not_run: list[Job], seconds: float) -> str:
        """Returns the closing report: the slowest steps, the skips, the failures and the totals."""
        slowest = sorted(self.ended, key=lambda ended: -ended.seconds)[:12]
        lines = ["", f"Slowest steps, of {seconds / 60:.1f} minutes in all:"]
        lines += [f"  {ended.seconds:5.0f} s, {ended.cpu_seconds:4.0f} s of CPU  {ended.job.name}" for ended in slowest]
        if self.skipped:
            lines += ["Skipped:", *(f"  {skip}" for skip in self.skipped)]
        if self.failed:
            # The first excerpts are repeated, since the end of a long log is what gets read.
            lines += [*self.excerpts[:3], "Failed:", *(f"  {failure}" for failure in self.failed)]
        if not_run:
            lines.append(f"Stopped early: {len(not_run)} steps did not run.")
        return "\n".join([*lines, f"{self.passed} passed, {len(self.failed)} failed, {len(self.skipped)} skipped"])
