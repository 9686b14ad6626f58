"""The runs of automata that the manual shows print exactly what it says, and their traces replay.

A `yaml` block that starts with `# file: NAME` is a file of its page, and a `console` block on such a page has commands
with their complete output. With AETHER_UPDATE=1, the pages get the current output instead; review the difference.
"""

import os
import re
from pathlib import Path

from node import PROJECT, Node, main, scenario

FILE = re.compile(r"^```yaml\n(# file: (\S+)\n.*?)^```", re.MULTILINE | re.DOTALL)
CONSOLE_BLOCK = re.compile(r"^```console\n(.*?)^```", re.MULTILINE | re.DOTALL)
# A command continues on the next line after a backslash. Its output ends at the next command.
STEP = re.compile(r"^\$ ((?:.*\\\n)*.*)\n((?:(?!\$ ).*\n)*)", re.MULTILINE)
RUN = "aether automaton run "
# Guards against a change of the pages after which the patterns find no runs.
MINIMUM_RUNS = 32


def output_of(node: Node, command: str) -> str:
    """Returns standard output and standard error together, as a terminal shows them."""
    result = node.result(f"exec 2>&1; {command}")
    assert result.returncode == 0, result
    return "".join(line.rstrip() + "\n" for line in result.stdout.splitlines())


def check_replay(node: Node, command: str) -> None:
    trace_option = re.search(r"--trace (\S+)", command)
    trace = trace_option[1] if trace_option else "replayed.jsonl"
    if not trace_option:
        node.sh(f"{command} --trace {trace}")
    assert node.sh(f"aether automaton replay {trace}").startswith("identical"), command


@scenario
def runs_print_what_the_manual_shows(node: Node) -> None:
    is_updating = os.environ.get("AETHER_UPDATE") == "1"
    runs = 0
    for page in sorted(Path(PROJECT, "docs").rglob("*.md")):
        text = page.read_text("utf-8")
        files = FILE.findall(text)
        if not files:
            continue
        node.sh("rm -f ./*.yaml ./*.jsonl")
        for content, name in files:
            path = Path(node.folder, name)
            assert not path.exists(), f"{page} defines {name} twice"
            path.write_text(content, "utf-8")

        for block in CONSOLE_BLOCK.findall(text):
            actual = ""
            for command, _ in STEP.findall(block):
                actual += f"$ {command}\n{output_of(node, command)}"
                if command.startswith(RUN):
                    check_replay(node, command)
                    runs += 1
            if is_updating:
                text = text.replace(f"```console\n{block}```", f"```console\n{actual}```")
            else:
                assert block == actual, f"{page} shows\n{block}but the commands print\n{actual}"
        if is_updating:
            page.write_text(text, "utf-8")
    assert runs >= MINIMUM_RUNS, runs


main()
