"""The WebAssembly toolchain gives what the command line gives, and withstands garbage."""

import os

from browser import PROJECT, main, scenario

HERE = os.path.dirname(os.path.abspath(__file__))


def run(node, name):
    node.sh(f"esbuild {HERE}/engine/{name}.mjs --bundle --format=esm --platform=node --log-level=error --outfile=test.mjs")
    result = node.result(f"node test.mjs {PROJECT}")
    assert result.returncode == 0, result.stderr[-4000:]


@scenario
def results_equal_those_of_the_command_line(node):
    run(node, "compare")


@scenario
def garbage_is_refused_and_traps_are_survived(node):
    run(node, "garbage")


main()
