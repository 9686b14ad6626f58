"""Holds schemas/aetherd.schema.json against the daemon, which reads its configuration with code of its own.

Each case changes a file that has every setting, with its default or example. `aetherd features` reads all of it, and
starts nothing.
"""

import copy
import json
import re
import subprocess

import jsonschema
from node import PATIENCE, PROGRAMS, PROJECT, main, read, same, scenario, write

SCHEMA = json.loads(read(PROJECT + "/schemas/aetherd.schema.json"))
# These sections have no settings: the daemon says so, and does not list them as accepted.
EMPTY_SECTIONS = {
    "alerts", "backups", "deployments", "discovery", "guest", "jobs", "mcp", "placements", "secrets", "volumes", "wires",
}  # fmt: skip
# The key of each map of objects; it is valid as a user, a role and a registry.
KEY = "example.com"
UNITS = {
    "bytes": {"": 1, "Ki": 1 << 10, "Mi": 1 << 20, "Gi": 1 << 30, "Ti": 1 << 40},
    "cpu": {"m": 1, "": 1000},
    "duration": {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000},
}


def resolved(schema):
    target = SCHEMA if "$ref" in schema else schema
    for step in schema.get("$ref", "").split("/")[1:]:
        target = target[step]
    return target


def settings(schema=SCHEMA, path=()):
    """The path and schema of everything in the file: objects, fields, the first item of lists, and their alternative forms."""
    schema = resolved(schema)
    yield path, schema
    for form in schema.get("anyOf", []):
        yield from settings(form, path)
    for name, field in schema.get("properties", {}).items():
        yield from settings(field, (*path, name))
    if "items" in schema:
        yield from settings(schema["items"], (*path, 0))
    if isinstance(schema.get("additionalProperties"), dict):
        yield from settings(schema["additionalProperties"], (*path, KEY))


def complete(node, schema=SCHEMA, name=""):
    schema = resolved(schema)
    if "properties" in schema:
        return {name: complete(node, field, name) for name, field in schema["properties"].items()}
    if "properties" in schema.get("items", {}):
        return [complete(node, schema["items"])]
    if "properties" in schema.get("additionalProperties", {}):
        return {KEY: complete(node, schema["additionalProperties"])}
    if name.endswith("File"):
        # Some are read with the configuration. This text will do as a token, a password and a header.
        return node.folder + "/secret"
    values = [schema["default"]] if "default" in schema else schema.get("examples", schema.get("enum"))
    assert values, f"{name} needs a default or an example"
    return copy.deepcopy(values[0])


def changed(node, changes):
    document = complete(node)
    for path, value in changes:
        parent = document
        for step in path[:-1]:
            parent = parent[step]
        if path[-1] == 0:
            parent[:1] = [value]
        else:
            parent[path[-1]] = value
    return document


def dotted(path):
    return "".join("[0]" if step == 0 else "." + step for step in path).lstrip(".")


def load(node, document):
    write(node.folder + "/secret", "Name: sixteen bytes or more\n")
    file = write(node.folder + "/aetherd.yaml", json.dumps(document))
    command = [PROGRAMS + "/aetherd", "features", "--root", node.root, "--config", file]
    return subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)


def accept(node, changes):
    document = changed(node, changes)
    jsonschema.Draft202012Validator(SCHEMA).validate(document)
    result = load(node, document)
    same((result.returncode, result.stderr), (0, ""))


def refusal(node, path, value):
    """The message, which must have a line of the file and the setting."""
    result = load(node, changed(node, [(path, value)]))
    place = rf"aetherd\.yaml:\d+:\d+: {re.escape(dotted(path))}[ :]"
    assert result.returncode == 3 and re.search(place, result.stderr), (dotted(path), value, result.stderr)
    return result.stderr


def listed(message):
    """The names that a message gives as accepted, without remarks on them."""
    names = re.search(r"(?:accepted:|expected) (.*)", message)
    assert names, message
    return set(re.split(r", or |, | and | or ", re.sub(r", which [^,]*", "", names[1])))


def beyond(schema, bound, step):
    """A value just outside of a bound, which is `minimum` or `maximum`."""
    if bound in schema:
        return schema[bound] + step
    number, unit = re.fullmatch(r"(\d+)(\w*)", schema["x-" + bound]).groups()
    units = UNITS[schema["format"]]
    # Some values are rounded down to whole seconds or MiB before they are compared.
    if step > 0:
        step = units.get("s", units.get("Mi", 1))
    return f"{int(number) * units[unit] + step}{next(iter(units))}"


@scenario
def every_setting_is_accepted(node):
    jsonschema.Draft202012Validator.check_schema(SCHEMA)
    accept(node, [])
    for path, schema in settings():
        for name, field in schema.get("properties", {}).items():
            assert resolved(field).get("description"), f"{dotted((*path, name))} has no description"


@scenario
def the_daemon_knows_the_same_names(node):
    for path, schema in settings():
        if "properties" in schema:
            assert schema["additionalProperties"] is False, dotted(path)
            names = listed(refusal(node, (*path, "unknown"), 1))
            expected = set(schema["properties"])
            assert names == expected, f"{dotted(path)} differs in {names ^ expected}"
    for name in EMPTY_SECTIONS:
        result = load(node, {name: {"unknown": 1}})
        assert result.returncode == 3 and re.search(r"has no settings|known field(; accepted: )?$", result.stderr), result


@scenario
def required_settings_are_the_same(node):
    # What these objects need depends on their other settings.
    needed = {
        "agents.model": ["name"],
        "console.oidc.admins": ["users"],
        "console.oidc.allow": ["users"],
        "policy.access[0]": ["users"],
    }
    by_depth = {}
    for path, schema in settings():
        if not path or "properties" not in schema:
            continue
        whole = complete(node, schema)
        value = {name: whole[name] for name in schema.get("required", []) + needed.get(dotted(path), [])}
        by_depth.setdefault(len(path), []).append((path, value))
        for name in schema.get("required", []):
            result = load(node, changed(node, [(path, {key: value[key] for key in value if key != name})]))
            assert result.returncode == 3 and dotted((*path, name)) in result.stderr, result
    for changes in by_depth.values():
        accept(node, changes)


@scenario
def choices_are_the_same(node):
    for path, schema in settings():
        if "enum" in schema and schema.get("type") == "string":
            same((dotted(path), listed(refusal(node, path, "unknown"))), (dotted(path), set(schema["enum"])))
    accept(node, [(path, schema["enum"][0]) for path, schema in settings() if list(schema) == ["enum"]])


@scenario
def bounds_are_the_same(node):
    for bound, step in [("minimum", -1), ("maximum", 1)]:
        bounded = [(path, schema) for path, schema in settings() if bound in schema or "x-" + bound in schema]
        accept(node, [(path, schema.get(bound, schema.get("x-" + bound))) for path, schema in bounded])
        for path, schema in bounded:
            refusal(node, path, beyond(schema, bound, step))


main()
