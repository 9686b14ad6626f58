"""The cache of the results that SwiftPM does not build (scripts/building/cache), and its limit."""

import shlex
from pathlib import Path

from node import PROJECT, main, same, scenario

PRELUDE = """
source scripts/building/build-steps
work=.build
mkdir -p $work
make_folder() { echo built; mkdir $work/result; echo "$1" >$work/result/file; }
make_file() { echo built; head -c "$2" /dev/zero >"$work/$1"; }
"""


def command(node, clone, lines, settings=""):
    node.sh(f"mkdir -p {clone}; ln -sfn {PROJECT}/scripts {clone}/scripts")
    script = shlex.quote(PRELUDE + lines)
    return f"cd {clone}; env AETHER_CACHE={node.folder}/cache {settings} bash -euo pipefail -c {script}"


def builds(node, clone, state, settings=""):
    """Returns whether the step had to run its command. Either way, its result must be that of the state."""
    said = node.sh(command(node, clone, f"cached_step $work/result {state} make_folder {state}", settings))
    same(node.sh(f"cat {clone}/.build/result/file"), state)
    return said == "built"


@scenario
def a_result_is_built_once_for_all_clones(node):
    assert builds(node, "first", "one")
    assert not builds(node, "first", "one")
    assert not builds(node, "second", "one")
    assert builds(node, "second", "two")
    assert not builds(node, "second", "one")


@scenario
def a_build_without_the_cache_keeps_nothing_that_came_from_it(node):
    assert builds(node, "first", "one")
    assert not builds(node, "second", "one")
    assert builds(node, "second", "one", "AETHER_CACHE=off")
    assert not builds(node, "second", "one", "AETHER_CACHE=off")
    assert builds(node, "third", "one", "AETHER_CACHE=/proc/cannot-be-created")


@scenario
def a_damaged_result_is_built_again(node):
    assert builds(node, "first", "one")
    for size in [0, 1100]:
        node.sh(f"truncate --size {size} cache/results/*")
        assert builds(node, f"after-{size}", "one")
    assert not builds(node, "last", "one")


@scenario
def a_failed_command_leaves_nothing_in_the_cache(node):
    lines = "fail() { make_folder half; false; echo went on; }; cached_step $work/result one fail"
    same(node.sh(command(node, "first", lines), status=1), "built")
    assert builds(node, "first", "one")


@scenario
def the_results_that_were_used_longest_ago_make_room(node):
    def is_built(clone, name):
        lines = f"cached_step $work/{name} state make_file {name} 110M"
        return node.sh(command(node, clone, lines, "AETHER_CACHE_GIGABYTES=1")) == "built"

    assert is_built("first", "used")
    assert is_built("first", "unused")
    assert not is_built("second", "used")
    assert is_built("second", "new")
    assert sum(file.stat().st_size for file in Path(node.folder, "cache/results").iterdir()) <= 300_000_000
    assert not is_built("third", "used")
    assert is_built("third", "unused")


@scenario
def the_compiler_keeps_two_generations(node):
    trim = command(node, "clone", "trim_compiler_cache", "AETHER_CACHE_GIGABYTES=1")
    node.sh("mkdir -p cache/swift/v1.{9,10}; fallocate --length 300M cache/swift/v1.10/data")
    node.sh(trim)
    same(node.sh("ls -v cache/swift").split(), ["v1.9", "v1.10"])
    node.sh("fallocate --length 400M cache/swift/v1.10/data")
    node.sh(trim)
    same(node.sh("ls -v cache/swift").split(), ["v1.10", "v1.11"])


@scenario
def a_folder_that_cannot_be_used_is_reported_once(node):
    node.sh("touch file; mkdir foreign read-only; chown 65534 foreign")
    lines = "bash -c 'source scripts/building/cache'; cached $work/result one make_folder one"
    read_only = f"unshare --mount sh -c 'mount --bind -o ro $0 $0 && exec \"$@\"' {node.folder}/read-only"
    for folder, cause in [
        ("file/cache", "file is not a folder"),
        ("read-only", "read-only is not writable"),
        ("read-only/cache", "read-only/cache cannot be created: Read-only file system"),
        ("foreign", "foreign belongs to another user"),
        ("foreign/cache", "foreign belongs to another user"),
    ]:
        result = node.result(command(node, "clone", lines, f"AETHER_CACHE={node.folder}/{folder} {read_only}"))
        same((result.returncode, result.stdout), (0, "built\n"))
        same(result.stderr, f"warning: building without the cache in AETHER_CACHE, because {node.folder}/{cause}\n")
    by_default = node.result(command(node, "clone", lines, f"AETHER_CACHE= XDG_CACHE_HOME={node.folder}/foreign"))
    same((by_default.stdout, by_default.stderr), ("built\n", ""))
    same(node.sh("ls -A foreign"), "")


@scenario
def wrong_settings_are_refused(node):
    node.refuses(command(node, "clone", "", "AETHER_CACHE=here"), "accepted: an absolute path, or off")
    node.refuses(command(node, "clone", "", "AETHER_CACHE_GIGABYTES=2G"), "accepted: a whole number")


main()
