"""Runs the commands that a page of the manual shows."""

import re


def blocks(page, language):
    return re.findall(rf"```{language}\n(.*?)```", page, re.DOTALL)


def follow(node, page, varying=None):
    """Runs each `$ ` line of the page's console blocks, in order.

    Each line below a command must be a whole line of its output, where `...` stands for any text. The comparison ignores
    the width of white space, and what the pattern `varying` matches.
    """

    def comparable(text):
        return " ".join((re.sub(varying, "*", text) if varying else text).split())

    steps = re.split(r"^\$ ", "".join(blocks(page, "console")), flags=re.MULTILINE)[1:]
    assert steps, "the page has no commands"
    for step in steps:
        command, *expected = step.splitlines()
        printed = node.sh(command)
        printed_lines = [comparable(line) for line in printed.splitlines()]
        for line in expected:
            pattern = ".*".join(map(re.escape, comparable(line).split("...")))
            assert any(re.fullmatch(pattern, printed_line) for printed_line in printed_lines), (command, line, printed)
