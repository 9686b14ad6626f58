"""Plain text as Markdown that GitHub and MkDocs show alike."""

import re


def code(text: str) -> str:
    """For a table, in which the two disagree about a `|` between backticks."""
    if "|" not in text and "`" not in text:
        return f"`{text}`"
    return f"<code>{escaped(text)}</code>"


def escaped(text: str) -> str:
    return re.sub(r"[&<|*\\`]|(?<!\w)_|\](?=[(\[])", lambda found: f"&#{ord(found[0])};", text)


def cell(text: str) -> str:
    """What stands between backticks stays code, and a link to another page stays a link."""
    parts = re.split(r"(`[^`]+`|\[[^\]]+\]\([\w./-]+\.md(?:#[\w-]+)?\))", " ".join(text.split()))
    return "".join(
        escaped(part) if index % 2 == 0 else code(part[1:-1]) if part[0] == "`" else part
        for index, part in enumerate(parts)
    )


def table(head: list[str], rows: list[list[str]]) -> str:
    lines = ["| " + " | ".join(row) + " |" for row in [head, *rows]]
    lines.insert(1, "|" + "---|" * len(head))
    return "\n".join(lines) + "\n"
