"""Writes plain text as Markdown that GitHub and MkDocs render alike."""

import re


def code(text: str) -> str:
    """Formats text as code. It uses HTML where needed, since GitHub and MkDocs disagree about `|` in a table's code."""
    if "|" not in text and "`" not in text:
        return f"`{text}`"
    return f"<code>{escaped(text)}</code>"


def escaped(text: str) -> str:
    """Replaces the characters that Markdown would interpret with HTML entities."""
    return re.sub(r"[&<|*\\`]|(?<!\w)_|\](?=[(\[])", lambda found: f"&#{ord(found[0])};", text)


def cell(text: str) -> str:
    """Escapes text for a table cell. Code in backticks and links to other pages are kept."""
    parts = re.split(r"(`[^`]+`|\[[^\]]+\]\([\w./-]+\.md(?:#[\w-]+)?\))", " ".join(text.split()))
    result = ""
    for index, part in enumerate(parts):
        is_plain_text = index % 2 == 0
        if is_plain_text:
            result += escaped(part)
        elif part.startswith("`"):
            result += code(part[1:-1])
        else:
            result += part
    return result


def table(head: list[str], rows: list[list[str]]) -> str:
    lines = ["| " + " | ".join(row) + " |" for row in [head, *rows]]
    lines.insert(1, "|" + "---|" * len(head))
    return "\n".join(lines) + "\n"
