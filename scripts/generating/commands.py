"""Generates the reference pages of commands from the man pages that the programs print (ManualPage.swift)."""

import re
import subprocess
from dataclasses import dataclass, field
from itertools import groupby
from pathlib import Path

from markdown_text import cell, code, table

FOLDER = "docs/reference/commands"
NOTICE = "<!-- Written by scripts/generate from the help of the programs; do not edit. -->\n\n"
ESCAPES = {"e": "\\", "-": "-", "(aq": "'", "(ga": "`", "(ha": "^", "(ti": "~", "(dq": '"', "&": "", "fB": "", "fP": ""}


@dataclass
class Section:
    """A command, or another part of a manual page."""

    heading: str
    summary: str = ""
    discussion: list[str] = field(default_factory=list)
    options: list[list[str]] = field(default_factory=list)

    @property
    def words(self) -> list[str]:
        """The words of the command, which are the heading without its arguments and options."""
        return re.findall(r"\S+", re.split(r" [A-Z\[]", self.heading)[0])

    def body(self) -> str:
        """Returns the discussion and the table of options as Markdown."""
        discussion = "\n".join(self.discussion)
        text = f"\n```\n{discussion}\n```\n" if discussion else ""
        return text + ("\n" + table(["argument or option", "description"], self.options) if self.options else "")

    def text(self) -> str:
        """Returns the whole section as Markdown, with its heading, summary and usage."""
        return f"## {' '.join(self.words)}\n\n{cell(self.summary)}\n\n`{self.heading}`\n{self.body()}"


def sections(program: Path) -> list[Section]:
    """Runs a program to get its man page, and returns the sections of that page."""
    source = subprocess.check_output([program, "__manual"], encoding="utf-8")
    found: list[Section] = []
    lines = iter(source.splitlines()[1:])
    for line in lines:
        if line.startswith((".SH ", ".SS ")):
            found.append(Section(unescape_roff(line[5:-1])))
        elif line == ".nf":
            found[-1].discussion = list(map(unescape_roff, iter(lines.__next__, ".fi")))
        elif line == ".TP":
            found[-1].options.append([code(unescape_roff(next(lines))), cell(unescape_roff(next(lines)))])
        elif line != ".PP":
            found[-1].summary += unescape_roff(line)
    return found


def unescape_roff(roff: str) -> str:
    return re.sub(r"\\(\(..|f.|.)", lambda found: ESCAPES[found[1]], roff)


def files(programs: Path) -> dict[str, str]:
    """Returns a page for each command of `aether` with its subcommands, one for `aetherd`, and their index."""
    pages = {}
    rows = []
    client = sections(programs / "aether")
    commands = sorted((each for each in client if each.words[0] == "aether"), key=lambda each: each.words[1])
    for name, group in groupby(commands, lambda each: each.words[1]):
        members = list(group)
        text = "\n".join(member.text() for member in members)
        is_single = [member.words for member in members] == [["aether", name]]
        # The heading of a command without subcommands becomes the page's title.
        pages[name] = text.removeprefix("#") if is_single else f"# aether {name}\n\n{text}"
        subcommands = ", ".join(code(" ".join(member.words[2:])) for member in members if member.words[2:])
        rows.append([f"[{name}]({name}.md)", cell(members[0].summary) if is_single else subcommands])
    pages["README"] = (
        "# Commands\n\nThese pages have the text of `aether COMMAND --help` and `man aether`. Contexts, output formats and exit\n"
        "statuses are explained in [the aether command](../cli.md). The daemon has [its own commands](aetherd.md).\n\n"
        f"{table(['command', 'description or subcommands'], rows)}\n## Options of every command\n{common_options(client)}"
    )
    daemon = sections(programs / "aetherd")
    daemon_commands = "\n".join(each.text() for each in daemon if each.words[0] == "aetherd")
    pages["aetherd"] = (
        f"# aetherd\n\nEvery command of the daemon takes these options:\n{common_options(daemon)}\n{daemon_commands}"
    )
    return {f"{FOLDER}/{name}.md": NOTICE + text for name, text in pages.items()}


def common_options(manual: list[Section]) -> str:
    """Returns the section OPTIONS of a man page as Markdown, without its heading."""
    return next(each for each in manual if each.heading == "OPTIONS").body()
