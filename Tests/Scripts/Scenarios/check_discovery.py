"""scripts/check finds new files of each language in new folders, and leaves alone those that are exempt."""

from node import main, same, scenario
from small_project import SmallProject

UNUSED_VARIABLE = "int answer(void) { int unused; return 42; }\n"
NULL_DEREFERENCE = "int answer(void) { int *pointer = 0; return *pointer; }\n"
UNCHECKED_CD = "cd /tmp\nls\n"
# Each file breaks exactly one check.
BAD_FILES = {
    "Plugins/New/Spaces.swift": ("swift-format", "let  answer = 42\n"),
    "new/unused.py": ("python-lint", "import os\n"),
    "new/spaces.py": ("python-format", "answer  =  42\n"),
    "new/untyped.py": ("python-types", "def answer():\n    return 42\n"),
    "new/python-program": ("python-types", '#!/usr/bin/env python3\nanswer: int = "text"\n'),
    "new/shell-program": ("shell-lint", "#!/bin/sh\n" + UNCHECKED_CD),
    "new/library.sh": ("shell-lint", UNCHECKED_CD),
    "new/only-sourced": ("shell-lint", UNCHECKED_CD),
    "new/unused.c": ("c-compile", UNUSED_VARIABLE),
    "new/unused.h": ("c-compile", "static inline " + UNUSED_VARIABLE),
    "new/null pointer.c": ("c-lint", NULL_DEREFERENCE),
    "new/debugger.mjs": ("js-lint", "debugger;\n"),
    "new/spaces.ts": ("js-format", "export const  answer = 42;\n"),
    "new/mistyped.ts": ("js-types", 'export const answer: number = "text";\n'),
    "new/untyped.mjs": ("js-types", "export const twice = (value) => 2 * value;\n"),
    "site/src/mistyped.ts": ("js-types", 'export const answer: number = "text";\n'),
    "Tests/New/unused.py": ("python-lint", "import os\n"),
    "Tests/New/debugger.ts": ("js-lint", "debugger;\n"),
}
GOOD_FILES = {
    "new/sourcing-program": '#!/bin/bash\nsource "$(dirname "$0")/only-sourced"\n',
    "site/tsconfig.json": '{"compilerOptions": {"types": [], "lib": ["es5"]}, "include": ["src"]}\n',
    "Tests/New/untyped.py": "def answer():\n    return 42\n",
    "Tests/New/untyped.mjs": "export const twice = (value) => 2 * value;\n",
    "ignored/unused.py": "import os\n",
}


def with_bad_files(node):
    project = SmallProject(node)
    for path, (_, text) in BAD_FILES.items():
        project.write(path, text)
    for path, text in GOOD_FILES.items():
        project.write(path, text)
    return project


def failures(paths):
    return sorted(f"{BAD_FILES[path][0]} failed on {path}" for path in paths)


@scenario
def each_new_bad_file_is_refused_unless_it_is_exempt(node):
    project = with_bad_files(node)
    node.sh("git -C project init --quiet; git -C project add Plugins Tests")
    same(project.problems(), failures(BAD_FILES))

    exemptions = "".join(f"[{check}]\n{path}\n" for path, (check, _) in BAD_FILES.items())
    project.write("scripts/checking/exempt.txt", exemptions)
    same(project.problems(), [])

    # An exemption holds neither for another check nor for another file of the folder.
    project.write("new/spaces.py", "import  os\n")
    project.write("new/second.c", UNUSED_VARIABLE)
    expected = ["c-compile failed on new/second.c", "python-lint failed on new/spaces.py"]
    same(project.problems("python-lint python-format c-compile"), expected)


@scenario
def a_source_archive_has_the_same_files_as_a_clone(node):
    project = with_bad_files(node)
    in_archive = node.sh("project/scripts/check --list")
    assert "swift-format Plugins/New/Spaces.swift" in in_archive and "ignored/" not in in_archive, in_archive
    project.write("new/deleted.py", "")
    node.sh("git -C project init --quiet; git -C project add .; rm project/new/deleted.py")
    same(node.sh("project/scripts/check --list"), in_archive)


@scenario
def a_stale_exemption_is_an_error(node):
    project = SmallProject(node)
    project.write("kept.py", "")
    project.write("scripts/checking/exempt.txt", "[python-format]\nkept.py\ngone.py\n[c-lint spelling]\nkept.py\n")
    expected = [
        "scripts/checking/exempt.txt:3: python-format finds no file gone.py; remove the line, or correct its path",
        "scripts/checking/exempt.txt:4: no check is called spelling",
        "scripts/checking/exempt.txt:5: c-lint finds no file kept.py; remove the line, or correct its path",
    ]
    same(project.problems("python-format"), expected)
    node.refuses("project/scripts/check spelling", "no check is called spelling; accepted: swift-format")


@scenario
def the_formatters_rewrite_new_files_and_no_exempt_one(node):
    project = with_bad_files(node)
    project.write("old/spaces.py", "answer  =  42\n")
    project.write("scripts/checking/exempt.txt", "[python-format]\nold/spaces.py\n")
    same(project.problems("--fix"), [])
    same(node.sh("cat project/Plugins/New/Spaces.swift"), "let answer = 42")
    same(node.sh("cat project/new/spaces.py"), "answer = 42")
    same(node.sh("cat project/new/spaces.ts"), "export const answer = 42;")
    same(node.sh("cat project/old/spaces.py"), "answer  =  42")


@scenario
def new_c_is_read_with_the_target_and_the_headers_of_its_folder(node):
    project = SmallProject(node)
    project.link("SDK/apps/c")
    project.write("Sources/Platform/CNew/include/CNew.h", "int answer(void);\n")
    sources = {
        "Sources/Systems/CUser/user.c": ('"CNew.h"', "<openssl/ssl.h>", "defined(__GLIBC__)"),
        "Sources/Node/aether-init/new.c": ("<stdio.h>", "<linux/mount.h>", "!defined(__GLIBC__)"),
        "Examples/apps/new/main.c": ('"aether_app.h"', "<stdint.h>", "defined(__wasm32__)"),
        "SDK/wasm/C/new.c": ("<stdlib.h>", "<string.h>", "defined(__wasm32__)"),
    }
    for path, (first, second, target) in sources.items():
        project.write(path, f"#include {first}\n#include {second}\n#if !({target})\n#error wrong target\n#endif\n")
    same(project.problems("c-compile c-lint"), [])


@scenario
def more_files_than_a_shell_may_open_are_checked(node):
    project = SmallProject(node)
    for number in range(1100):
        project.write(f"Sources/New/File{number}.swift", "let answer = 42\n")
    node.sh("ulimit -n 1024; project/scripts/check swift-format")


main()
