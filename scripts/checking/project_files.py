"""Finds the files of the project, and the language of each."""

import os
import re
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from enum import Enum, auto
from fnmatch import fnmatchcase
from itertools import islice
from pathlib import Path


class Language(Enum):
    C = auto()
    CSS = auto()
    JAVASCRIPT = auto()
    PYTHON = auto()
    SHELL = auto()
    SWIFT = auto()
    TYPESCRIPT = auto()


EXTENSIONS = {
    Language.C: [".c", ".h"],
    Language.CSS: [".css"],
    Language.JAVASCRIPT: [".js", ".cjs", ".mjs", ".jsx"],
    Language.PYTHON: [".py", ".pyi"],
    Language.SHELL: [".sh", ".bash"],
    Language.SWIFT: [".swift"],
    Language.TYPESCRIPT: [".ts", ".cts", ".mts", ".tsx"],
}
FIRST_LINES = {
    Language.PYTHON: re.compile(r"#!.*\bpython[\d.]*\b"),
    Language.SHELL: re.compile(r"#!.*\b(ba|da)?sh\b|# Sourced\b|# shellcheck "),
}
# Matches a shell's `source` command, and captures the name of the file without its folders.
SOURCE_COMMAND = re.compile(r"""(?:^|&&|\|\||;)\s*(?:source|\.) +(?:.*/)?["']?([\w.-]+)["']?(?:\s|;|$)""", re.MULTILINE)


class MissingSetupError(Exception):
    """A check needs something that has not been installed. The message says how to install it."""


def require_debian_packages() -> None:
    """Raises MissingSetupError unless scripts/setup has unpacked all of its Debian packages."""
    if not Path(".build/debian/list").exists():
        raise MissingSetupError("the libraries in .build/debian are missing; run `make setup`")


def as_argument(path: str) -> str:
    """Returns a relative path in a form that no program mistakes for an option or a file of options."""
    return f"./{path}" if path.startswith(("-", "@")) else path


@dataclass
class ProjectFile:
    # The path is relative to the project's root, which is the working directory.
    path: str
    language: Language | None

    @property
    def argument(self) -> str:
        """The path for a command line."""
        return as_argument(self.path)

    def matches(self, *patterns: str) -> bool:
        """Whether the path matches one of the glob patterns, in which `*` also matches slashes."""
        return any(fnmatchcase(self.path, pattern) for pattern in patterns)

    def text(self) -> str:
        return Path(self.path).read_text(errors="replace")

    def first_lines(self, count: int) -> str:
        with open(self.path, errors="replace") as file:
            return "".join(islice(file, count))


@contextmanager
def git_repository() -> Iterator[None]:
    """Gives a source archive an empty repository, in which git lists the files that .gitignore does not exclude."""
    if Path(".git").exists():
        yield
        return
    with tempfile.TemporaryDirectory() as repository:
        subprocess.run(["git", "init", "--quiet", "--bare", repository], check=True)
        # The manual's build lists files with git too, and inherits these.
        os.environ.update(GIT_DIR=repository, GIT_WORK_TREE=os.getcwd())
        yield


def list_paths() -> list[str]:
    """Returns the paths of the files that are tracked, or untracked and not ignored."""
    listing = subprocess.check_output(
        ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], text=True
    )
    paths = sorted(set(listing.split("\0")))
    # Git also lists links, and tracked files that have been deleted.
    return [path for path in paths if Path(path).is_file() and not Path(path).is_symlink()]


def language_of(path: Path) -> Language | None:
    """Returns the language that a file's extension or its first line indicates, or None."""
    for language, extensions in EXTENSIONS.items():
        if path.suffix in extensions:
            return language
    with path.open(errors="replace") as file:
        first_line = file.readline(200)
    for language, pattern in FIRST_LINES.items():
        if pattern.match(first_line):
            return language
    return None


def mark_sourced_files(files: list[ProjectFile]) -> None:
    """Marks each file without an extension or a shebang as shell if a shell file sources a file of its name."""
    unknown = [file for file in files if file.language is None and not Path(file.path).suffix]
    unread = [file for file in files if file.language is Language.SHELL]
    while unread:
        sourced_names = SOURCE_COMMAND.findall(unread.pop().text())
        for file in unknown:
            if file.language is None and Path(file.path).name in sourced_names:
                file.language = Language.SHELL
                unread.append(file)


def find_files() -> list[ProjectFile]:
    files = [ProjectFile(path, language_of(Path(path))) for path in list_paths()]
    mark_sourced_files(files)
    return files
