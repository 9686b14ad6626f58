"""The table of checks, and the commands of each."""

import json
import re
import shutil
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from urllib.parse import quote

from c_flags import flags_for
from project_files import Language, ProjectFile, as_argument, require_debian_packages

Command = list[str]
Files = list[ProjectFile]
Filter = Callable[[ProjectFile], bool]
Commands = Callable[[Files], list[Command]]

PYTHON = ".build/venv/bin/python3"
DENO = ".build/venv/bin/deno"
DENO_OPTIONS = ["--config", "Console/deno.json"]
MYPY = [".build/venv/bin/mypy", "--strict", "--no-error-summary"]
RUFF_CHECK = [".build/venv/bin/ruff", "check", "--no-cache", "--quiet"]
RUFF_FORMAT = [".build/venv/bin/ruff", "format", "--no-cache"]


@dataclass(frozen=True)
class Check:
    """A named check: the files that it covers, and the commands that check them."""

    name: str
    applies_to: Filter
    commands: Commands
    # A formatter's commands for --fix.
    fix: Commands | None = None
    # Runs before any check starts.
    setup: Command | None = None


def written_in(*languages: Language) -> Filter:
    return lambda file: file.language in languages


def named(*patterns: str) -> Filter:
    """Returns a filter for the files whose path matches one of the glob patterns."""
    return lambda file: file.matches(*patterns)


def paths(files: Files) -> list[str]:
    return [file.argument for file in files]


def on_files(*command: str) -> Commands:
    """Returns the `Commands` of a check that runs one command, with all files as its arguments."""
    return lambda files: [[*command, *paths(files)]]


def once(*command: str) -> Commands:
    """Returns the `Commands` of a check that runs one command, which finds its files by itself."""
    return lambda _: [list(command)]


def grouped(files: Files, command_for: Callable[[ProjectFile], Command]) -> list[Command]:
    """Returns each distinct command once, with its files as the last arguments."""
    groups: dict[tuple[str, ...], list[str]] = {}
    for file in files:
        groups.setdefault(tuple(command_for(file)), []).append(file.argument)
    return [[*command, *members] for command, members in groups.items()]


# Swift and C


@cache
def toolchain() -> Path:
    """Runs scripts/dependencies/find-swift, and returns the path of the `swift` program."""
    found = subprocess.run(["scripts/dependencies/find-swift"], capture_output=True, text=True, check=True)
    return Path(found.stdout.strip())


def swift_format(*arguments: str) -> Commands:
    # swift-format opens all of its files at once, and a shell usually allows 1,024.
    batch_size = 500

    def commands(files: Files) -> list[Command]:
        batches = [files[start : start + batch_size] for start in range(0, len(files), batch_size)]
        return [[str(toolchain()), "format", *arguments, "--parallel", *paths(batch)] for batch in batches]

    return commands


def clang(file: ProjectFile, *arguments: str) -> Command:
    """Returns a command that runs the toolchain's clang with the file's flags, and discards what it compiles."""
    return [str(toolchain().resolve().parent / "clang"), *flags_for(file), "-x", "c", *arguments, "-o", "/dev/null"]


def compile_c(files: Files) -> list[Command]:
    commands = []
    for file in files:
        # A header is included in an empty file, since clang would report its unused functions otherwise.
        source = ["-include", str(Path(file.path).resolve()), "/dev/null"] if file.matches("*.h") else [file.argument]
        commands.append(clang(file, "-Wall", "-Werror", "-c", *source))
    return commands


def analyze_c(files: Files) -> list[Command]:
    """Returns a command of clang's static analyzer for each file. Compiler warnings are left to `compile_c`."""
    options = ["--analyze", "--analyzer-output", "text", "-Xanalyzer", "-analyzer-werror", "-Wno-everything"]
    # Firmware reaches the registers of its chip at fixed addresses.
    for_firmware = [*options, "-Xanalyzer", "-analyzer-disable-checker=core.FixedAddressDereference"]
    return [clang(file, *(for_firmware if file.matches("Firmware/*") else options), file.argument) for file in files]


# Shell


def shellcheck_for(file: ProjectFile) -> Command:
    """Returns the shellcheck command for a file, without the file's path."""
    command = ["shellcheck", "--severity=warning"]
    if not file.matches("Sources/*"):
        # These two rules report variables that are shared through `source`. Embedded scripts source nothing.
        command.append("--exclude=SC2034,SC2154")
    if not re.search(r"\A#!|^# shellcheck .*shell=", file.text(), re.MULTILINE):
        command.append("--shell=bash")
    return command


def lint_shell(files: Files) -> list[Command]:
    return grouped(files, shellcheck_for)


# Python

# The only test that is type-checked. It shows that the SDK's types can be used.
SDK_TYPES_TEST = "Tests/*/Scenarios/sdk/typed.py"
# A package that has no types, or that is not installed, may be imported. An exempt file may be imported too.
USUAL_MYPY_OPTIONS = ["--ignore-missing-imports", "--follow-imports=silent"]
# Each row is one run of mypy, and a file belongs to the first row that matches it. All other files are checked folder by
# folder, because their module names may repeat.
MYPY_RUNS = [
    (["SDK/python/*", SDK_TYPES_TEST], ["--python-version=3.10"]),
    (["scripts/testing/to_gguf.py", "Sources/*/E2BService/*"], ["--ignore-missing-imports", "--follow-imports=skip"]),
    (["scripts/building/*", "scripts/dependencies/*", "scripts/generat*", "*/screenshots"], USUAL_MYPY_OPTIONS),
    (["scripts/check", "scripts/checking/*", "scripts/test", "scripts/testing/*", "Examples/swarm/*"], []),
]


def is_python_source(file: ProjectFile) -> bool:
    return file.language is Language.PYTHON and (not file.matches("Tests/*") or file.matches(SDK_TYPES_TEST))


def is_read_by_ruff(file: ProjectFile) -> bool:
    return file.language is Language.PYTHON or Path(file.path).name == "pyproject.toml"


def mypy_cache(run_name: str, files: Files) -> Path:
    """Returns the cache folder of one run of mypy, after emptying it if one of the run's files has moved.

    mypy recognizes a module by its name and contents, and repeats its errors with the path that it had at first.
    """
    folder = Path(".build/mypy", "run-" + quote(run_name, safe=""))
    record = folder / "paths"
    if record.exists() and not set(record.read_text().split("\0")) <= set(paths(files)):
        shutil.rmtree(folder)
    folder.mkdir(parents=True, exist_ok=True)
    record.write_text("\0".join(paths(files)))
    return folder


def mypy(run_name: str, options: list[str], files: Files) -> Command:
    return [*MYPY, f"--cache-dir={mypy_cache(run_name, files)}", *options, *paths(files)]


def mypy_commands(run_name: str, options: list[str], files: Files) -> list[Command]:
    """Returns the commands of one run. A script that has the module name of another file gets its own."""
    names = [Path(file.path).stem for file in files]
    importable = [file for file in files if file.matches("*.py", "*.pyi")]
    commands = []
    modules = []
    for file in files:
        if file not in importable and names.count(Path(file.path).stem) > 1:
            # Without --scripts-are-modules, the script is called __main__ and can import the other file.
            commands.append(mypy(file.path, options, [file, *importable]))
        else:
            modules.append(file)
    if modules:
        commands.append(mypy(run_name, ["--scripts-are-modules", *options], modules))
    return commands


def check_python_types(files: Files) -> list[Command]:
    """Returns the mypy commands for each row of MYPY_RUNS, and each other folder, that has some of the files."""
    runs: dict[str, Files] = {}
    options_of_run: dict[str, list[str]] = {}
    for file in files:
        matching = [(patterns[0], options) for patterns, options in MYPY_RUNS if file.matches(*patterns)]
        name, options = matching[0] if matching else (str(Path(file.path).parent), USUAL_MYPY_OPTIONS)
        runs.setdefault(name, []).append(file)
        options_of_run[name] = options
    return [command for name, members in runs.items() for command in mypy_commands(name, options_of_run[name], members)]


# JavaScript and TypeScript

is_script = written_in(Language.JAVASCRIPT, Language.TYPESCRIPT)
is_formatted_by_deno = written_in(Language.JAVASCRIPT, Language.TYPESCRIPT, Language.CSS)


def is_script_source(file: ProjectFile) -> bool:
    """Whether a file is JavaScript or TypeScript whose types are checked.

    The SDK's examples are left out like tests: they import the built package, and the tests run them against it.
    """
    return is_script(file) and not file.matches("Tests/*", "SDK/typescript/examples/*")


def project_of(file: ProjectFile) -> Path | None:
    """Returns the folder whose tsconfig.json includes the file, or None."""
    for folder in Path(file.path).parents:
        configuration = folder / "tsconfig.json"
        if configuration.exists():
            included = json.loads(configuration.read_text()).get("include", ["."])
            if any(Path(file.path).is_relative_to(folder / entry) for entry in included):
                return folder
    return None


def type_checker_for(file: ProjectFile) -> Command:
    """Returns the command that type-checks a file that belongs to no project."""
    if file.language is Language.TYPESCRIPT:
        return [DENO, "check", "--quiet", "--no-config", "--no-lock", "--no-remote", "--no-npm"]
    target = ["--target", "es2022", "--module", "es2022", "--moduleResolution", "node", "--lib", "es2022,dom"]
    return ["tsc", "--noEmit", "--allowJs", "--checkJs", "--strict", *target]


def check_script_types(files: Files) -> list[Command]:
    """Returns the commands that type-check the files' TypeScript projects, and the files outside of projects."""
    projects = set()
    single_files = []
    for file in files:
        if file.language is Language.TYPESCRIPT and (project := project_of(file)):
            projects.add(project)
        else:
            single_files.append(file)
    if Path("Console") in projects:
        require_debian_packages()
    commands = [["tsc", "--noEmit", "--project", as_argument(str(project))] for project in sorted(projects)]
    return commands + grouped(single_files, type_checker_for)


# Generated files

GENERATED_HEADER = re.compile(r"^(?://|#|/\*|<!--)? *Generated (?:by|from) |(?i:\bdo not edit\b)", re.MULTILINE)
# A header may follow a shebang, a directive for a formatter, or the title of a page.
HEADER_LINES = 3


def has_generated_header(file: ProjectFile) -> bool:
    return GENERATED_HEADER.search(file.first_lines(HEADER_LINES)) is not None


# The checks start in this order, so the slowest come first.
CHECKS = [
    Check(
        "swift-format", written_in(Language.SWIFT), swift_format("lint", "--strict"), fix=swift_format("format", "-i")
    ),
    Check("python-types", is_python_source, check_python_types),
    Check("js-types", is_script_source, check_script_types),
    Check(
        "manual",
        named("*.md"),
        once(PYTHON, "scripts/building/build-docs"),
        setup=["scripts/dependencies/setup-python", "packages.docs.pip"],
    ),
    Check("generated", named("schemas/*", "proto/*"), once(PYTHON, "scripts/generate", "--check")),
    Check("generated-marks", has_generated_header, on_files(PYTHON, "scripts/checking/check-marks")),
    Check("shell-lint", written_in(Language.SHELL), lint_shell),
    Check("layers", named("Sources/*.swift"), once(PYTHON, "scripts/testing/check-layers")),
    Check("c-compile", written_in(Language.C), compile_c),
    Check("c-lint", written_in(Language.C), analyze_c),
    Check("python-lint", is_read_by_ruff, on_files(*RUFF_CHECK)),
    Check("python-format", written_in(Language.PYTHON), on_files(*RUFF_FORMAT, "--check"), fix=on_files(*RUFF_FORMAT)),
    Check("js-lint", is_script, on_files(DENO, "lint", *DENO_OPTIONS)),
    Check(
        "js-format",
        is_formatted_by_deno,
        on_files(DENO, "fmt", "--check", *DENO_OPTIONS),
        fix=on_files(DENO, "fmt", *DENO_OPTIONS),
    ),
]
