"""A small project with the real scripts/check, its configuration and its tools."""

import shutil
from pathlib import Path

from node import PROJECT

CONFIGURATION = [".swift-format", "ruff.toml", "Console/deno.json"]


class SmallProject:
    def __init__(self, node):
        self.node = node
        self.root = Path(node.folder, "project")
        shutil.copytree(f"{PROJECT}/scripts", self.root / "scripts")
        for path in CONFIGURATION:
            self.write(path, Path(PROJECT, path).read_text())
        self.write(".gitignore", "/.build/\n/scripts/\n/ignored/\n")
        self.write("scripts/checking/exempt.txt", "")
        self.link(".build/venv")
        self.link(".build/debian")

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)
        if text.startswith("#!"):
            (self.root / path).chmod(0o755)

    def link(self, path):
        """Shares a folder of the real project. The check does not follow links."""
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).symlink_to(Path(PROJECT, path))

    def problems(self, arguments=""):
        """The list with which scripts/check ends."""
        result = self.node.result(f"project/scripts/check {arguments}")
        problems = sorted(line.removeprefix("check: ") for line in result.stderr.splitlines())
        assert result.returncode == (1 if problems else 0), result
        # The runner prints the end of this log if the scenario fails.
        Path(self.node.folder, "log").write_text(result.stdout)
        return problems
