"""Reads the list of the files that are older than a check."""

from pathlib import Path

from project_files import ProjectFile

EXEMPTIONS = Path("scripts/checking/exempt.txt")


def read_exemptions(candidates: dict[str, list[ProjectFile]]) -> tuple[dict[str, set[str]], list[str]]:
    """Returns the exempt paths of each check, and a message for each wrong or stale entry.

    `candidates` has the files that each check would cover without exemptions.
    """
    known_paths = {name: {file.path for file in files} for name, files in candidates.items()}
    exempt: dict[str, set[str]] = {name: set() for name in candidates}
    problems = []
    section: list[str] | None = None
    for number, line in enumerate(EXEMPTIONS.read_text().splitlines(), start=1):
        place = f"{EXEMPTIONS}:{number}"
        if not line or line.startswith("#"):
            continue
        if line.startswith("["):
            names = line.strip("[]").split()
            section = [name for name in names if name in candidates]
            problems += [f"{place}: no check is called {name}" for name in names if name not in candidates]
        elif section is None:
            problems.append(f"{place}: {line} comes before the first [CHECK] line")
        else:
            for name in section:
                exempt[name].add(line)
                if line not in known_paths[name]:
                    problems.append(f"{place}: {name} finds no file {line}; remove the line, or correct its path")
    return exempt, problems
