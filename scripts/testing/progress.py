"""Reads how long each step took when Tests/times.tsv was recorded, to order the steps and to say how far a run is."""

from pathlib import Path

from jobs import Job, JobResult

RECORDED = Path("Tests/times.tsv")
# A step that has no recorded time is taken for an ordinary file of scenarios.
USUAL_SECONDS = 10


def read_times(file: Path) -> dict[str, tuple[int, int]]:
    """Returns the seconds of wall time and of CPU time of each step."""
    rows = [line.split("\t") for line in file.read_text().splitlines()]
    return {name: (int(seconds), int(cpu_seconds)) for name, seconds, cpu_seconds in rows}


def write_times(file: Path, ended: list[JobResult]) -> None:
    rows = sorted(f"{each.job.name}\t{each.seconds:.0f}\t{each.cpu_seconds:.0f}\n" for each in ended)
    file.write_text("".join(rows))


TIMES = read_times(RECORDED)


def expected_seconds(name: str) -> int:
    return max(1, TIMES[name][0]) if name in TIMES else USUAL_SECONDS


def expected_cpu_seconds(name: str) -> int:
    return TIMES[name][1] if name in TIMES else USUAL_SECONDS


class Progress:
    """Counts the steps that have ended. The percentage weighs each by its recorded time."""

    def __init__(self, jobs: list[Job]) -> None:
        self.step_count = len(jobs)
        self.total_seconds = sum(expected_seconds(job.name) for job in jobs)
        self.ended_count = 0
        self.ended_seconds = 0

    def count(self, job: Job) -> str:
        """Counts a step that has ended, and returns a text such as `[ 12/140  43 %]`."""
        self.ended_count += 1
        self.ended_seconds += expected_seconds(job.name)
        percent = 100 * self.ended_seconds // self.total_seconds
        return f"[{self.ended_count:3}/{self.step_count} {percent:3} %]"
