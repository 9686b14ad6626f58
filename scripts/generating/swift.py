"""The Swift types: views of JSON objects (Sources/ControlPlane/Model/Document.swift), in a module for each system."""

import json
import re
import sys
from dataclasses import dataclass
from typing import Any

from contract import NOTICE, Contract, Schema, camel

# The files of schemas/ that each module is made from. A specification comes before those that take fields from it.
MODULES = {
    "CommonSchema": ["openapi"],
    "ContainersSchema": [
        "cell", "process", "deployment", "pod", "job", "network", "route", "volume",
        "cells", "jobs", "routes", "volumes", "images", "builds", "discovery",
    ],
    "MachinesSchema": ["machine", "machine-snapshot", "machines"],
    "AgentsSchema": ["agent", "agents"],
    "AppsSchema": ["app", "apps"],
    "AutomataSchema": ["automaton", "wire", "automata", "wires"],
    "DevicesSchema": ["device", "firmware", "rollout", "devices", "device-telemetry", "placements", "rollouts"],
    "SwarmSchema": ["swarm", "initiative", "swarms"],
    "ClusterSchema": ["node", "cluster"],
    "ComposeSchema": ["compose"],
    "OperationsSchema": [
        "alert", "backup", "config", "secret", "alerts", "backups", "secrets", "console", "history", "host", "trash",
    ],
}  # fmt: skip
SCALARS = {"string": "String", "integer": "Int64", "number": "Double", "boolean": "Bool"}
QUANTITIES = {"bytes": "Int64", "cpu": "Int64", "duration": "Duration"}
# Components that are lists or maps, and read as empty when they are absent.
COLLECTIONS = {"V1.Labels", "V1.Roles", "V1.AccessRules"}
UNITS = {"bytes": "In bytes.", "cpu": "In thousandths of a core."}
KEYWORDS = {"as", "continue", "default", "for", "in", "internal", "private", "protocol", "public", "repeat", "static", "true", "false"}
# A nested type of such a name would hide one that its neighbours need.
TAKEN = {"Type", "Protocol", "Field", "Duration", "Timestamp"}


@dataclass
class Property:
    key: str
    type: str
    summary: str
    is_required: bool
    is_nullable: bool
    default: Any
    # The unit of a quantity, which is read as a number and written as it is spelt.
    unit: str | None

    @property
    def name(self) -> str:
        return identifier(self.key)

    @property
    def is_optional(self) -> bool:
        is_collection = self.type.startswith(("[", "Members<")) or self.type in COLLECTIONS
        return not is_collection and self.default is None and (self.is_nullable or not self.is_required)

    def declaration(self) -> list[str]:
        fallback = "" if self.is_optional else f", or: {literal(self.default)}"
        lines = comment(f"{self.summary} {UNITS.get(self.unit or '', '')}")
        head = f"public var {self.name}: {self.type}{'?' * self.is_optional}"
        if self.unit in UNITS:
            return [*lines, f'{head} {{ object.quantity("{self.key}", .{self.unit}{fallback}) }}']
        getter = f'object.value("{self.key}"{fallback})'
        if self.unit:
            return [*lines, f"{head} {{ {getter} }}"]
        return [*lines, f'{head} {{ get {{ {getter} }} set {{ object.set("{self.key}", newValue) }} }}']

    def parameter(self) -> str:
        label = self.name.strip("`")
        written = "JSON" if self.unit else self.type
        if not self.is_required:
            return f"{label}: {written}? = nil"
        return f"{label}: {written}{'?' * self.is_nullable}"

    def assignment(self) -> str:
        value = f"{self.name}?.json ?? .null" if self.is_required and self.is_nullable else self.name
        return f'object.add("{self.key}", {value})'


def identifier(key: str) -> str:
    """`oomKilled` for `OOMKilled`, `agentId` for `agent_id`."""
    name = re.sub(r"^[A-Z]+(?![a-z])|^[A-Z]", lambda start: start[0].lower(), camel(key))
    if name == "init":
        # Even in backticks it is easily taken for an initializer.
        return "hasInit"
    return f"`{name}`" if name in KEYWORDS else name


def singular(name: str) -> str:
    if re.search(r"(ss|us|[^s])$", name):
        return name + "Item"
    return re.sub(r"ies$", "y", name) if name.endswith("ies") else name[:-1]


def literal(value: Any) -> str:
    if isinstance(value, dict):
        return "[" + (", ".join(f'"{key}": {literal(item)}' for key, item in value.items()) or ":") + "]"
    return "nil" if value is None else json.dumps(value)


def comment(text: str) -> list[str]:
    return ["/// " + " ".join(text.split())] if text.strip() else []


def indented(head: str, lines: list[str]) -> list[str]:
    return [head + " {", *("  " + line for line in lines), "}"]


def merged(options: list[Schema]) -> Schema:
    """One object with the fields of all. A field is required, or has a default, only if all options agree on that."""
    fields: Schema = {}
    for option in options:
        for key, field in option["properties"].items():
            first = fields.setdefault(key, dict(field))
            if first.get("default") != field.get("default"):
                first.pop("default", None)
    required = [key for key in fields if all(key in option.get("required", []) for option in options)]
    return {"type": "object", "required": required, "properties": fields}


def is_alias(field: Schema) -> bool:
    """The gateway moves these fields to their targets, so the daemon never reads them."""
    return "x-alias" in field or bool(field.get("properties")) and all(map(is_alias, field["properties"].values()))


def shape(schema: Any) -> Any:
    """What of a schema decides its Swift type."""
    if not isinstance(schema, dict):
        return [shape(option) for option in schema] if isinstance(schema, list) else schema
    fields = {key: shape(field) for key, field in schema.get("properties", {}).items() if not is_alias(field)}
    plain = [schema.get(key) for key in ("$ref", "type", "format", "enum", "required", "nullable", "default")]
    return [fields, plain, [shape(schema.get(key)) for key in ("items", "oneOf", "additionalProperties")]]


class Swift:
    def __init__(self, contract: Contract) -> None:
        self.contract = contract
        # The first type that was made for each schema in the present module.
        self.made: dict[str, str] = {}
        # Specifications and statuses have enums for their words. Answers do not, since a later daemon may have more.
        self.is_resource = False
        self.in_statuses = {name for kind in contract.kinds for name in self.referred(contract.status(kind))}

    def referred(self, name: str) -> list[str]:
        """A component, and all that it consists of."""
        text = json.dumps(self.contract.components["schemas"][name])
        return [name, *(inner for part in re.findall(r"#/components/schemas/(\w+)", text) for inner in self.referred(part))]

    def type(self, schema: Schema, name: str, scope: str, lines: list[str]) -> str:
        """The type of a schema. If it needs a declaration, that is added to `lines` under `name`."""
        if schema.get("$ref", "").startswith("#/components/schemas/"):
            return "V1." + str(schema["$ref"].split("/")[-1])
        schema = self.contract.resolve(schema)
        kind = schema.get("type", "object" if "properties" in schema else None)
        if (options := schema.get("oneOf")) and "properties" not in schema:
            return self.choice(options, name, scope, lines)
        if kind == "array":
            return f"[{self.type(schema.get('items', {}), singular(name), scope, lines)}]"
        if kind == "object" and schema.get("properties") or kind == "string" and self.is_resource and "enum" in schema:
            return self.declare(schema, name + "Value" * (name in TAKEN), scope, lines)
        values = schema.get("additionalProperties")
        if kind == "object" and isinstance(values, dict) and values:
            return f"Members<{self.type(values, name + 'Value', scope, lines)}>"
        if schema.get("format") == "date-time":
            return "Timestamp"
        return SCALARS.get(str(kind), "JSON")

    def choice(self, options: list[Schema], name: str, scope: str, lines: list[str]) -> str:
        others = [option for option in options if option.get("type") != "string"]
        if len(others) > 1 and all("properties" in option for option in others):
            others = [merged(others)]
        if len(others) != 1:
            return "JSON"
        other = self.type(others[0], name, scope, lines)
        has_text = any(option.get("type") == "string" for option in options)
        return f"TextOr<{other}>" if has_text and other != "JSON" else other

    def declare(self, schema: Schema, name: str, scope: str, lines: list[str]) -> str:
        path = f"{scope}.{name}"
        if (first := self.made.setdefault(json.dumps([self.is_resource, shape(schema | {"default": None})]), path)) != path:
            lines.append(f"public typealias {name} = {first}")
        elif "enum" in schema:
            cases = [f"case {identifier(word)} = {literal(word)}" for word in schema["enum"]]
            lines += indented(f"public enum {name}: String, Word", cases)
        else:
            lines += indented(f"public struct {name}: Fields", self.members(schema, path))
        return path

    def members(self, schema: Schema, path: str) -> list[str]:
        nested: list[str] = []
        properties = []
        for key, field in schema["properties"].items():
            if is_alias(field):
                continue
            unit = field.get("format") if field.get("format") in QUANTITIES else None
            properties.append(
                Property(
                    key=key,
                    type=QUANTITIES[unit] if unit else self.type(field, camel(key), path, nested),
                    summary=field.get("description", ""),
                    is_required=key in schema.get("required", []),
                    is_nullable=bool(field.get("nullable")),
                    default=field.get("default"),
                    unit=unit,
                )
            )
        lines = ["public var object: JSONObject", "public init(object: JSONObject) { self.object = object }"]
        parameters = ", ".join(each.parameter() for each in properties)
        lines += indented(f"public init({parameters})", ["object = [:]", *(each.assignment() for each in properties)])
        cases = [each.name + f" = {literal(each.key)}" * (each.name.strip("`") != each.key) for each in properties]
        lines.append(f"public enum Field: String, CaseIterable, Sendable {{ case {', '.join(cases)} }}")
        return lines + [line for each in properties for line in each.declaration()] + nested

    def named(self, schema: Schema, name: str, scope: str) -> list[str]:
        lines = comment(schema.get("description", ""))
        if (found := self.type(schema, name, scope, lines)) != f"{scope}.{name}":
            lines.append(f"public typealias {name} = {found}")
        return lines

    def specification(self, kind: str) -> list[str]:
        self.is_resource = True
        spec = self.contract.specs[kind]
        text = json.dumps(spec, ensure_ascii=False, separators=(",", ":"))
        members = [f'public static let schema = SpecSchema(##"{text}"##)', *self.named(spec, "Spec", f"V1.{kind}")]
        if kind not in self.contract.kinds:
            return indented(f"extension V1.{kind}", members)
        name = self.contract.status(kind)
        status = {"$ref": f"#/components/schemas/{name}"} if name == "ResourceStatus" else self.contract.components["schemas"][name]
        members += [f'public static let kind = "{kind}"', *self.named(status, "Status", f"V1.{kind}")]
        views = [
            f"public var {identifier(kind)}{part}: V1.{kind}.{part} "
            f"{{ get {{ .init({part.lower()}) }} set {{ {part.lower()} = newValue.json }} }}"
            for part in ("Spec", "Status")
        ]
        return indented("extension V1", indented(f"public enum {kind}", members)) + indented("extension ResourceParts", views)

    def components(self, stem: str) -> list[str]:
        lines = []
        for name, schema in self.contract.components["schemas"].items():
            is_status = name.removesuffix("ResourceStatus") in self.contract.kinds and name not in self.contract.kinds
            if self.contract.component_files[name] == stem and not is_status:
                self.is_resource = name in self.in_statuses
                lines += self.named(schema, name, "V1")
        self.is_resource = False
        for operation in self.contract.operations:
            if operation.file == stem and "properties" in operation.answers[0]:
                lines += self.named(operation.answers[0], operation.name + "Answer", "V1")
        return indented("extension V1", lines) if lines else []

    def files(self) -> dict[str, str]:
        stems = {*self.contract.spec_files.values(), *self.contract.component_files.values()}
        for stem in stems.difference(*MODULES.values()):
            sys.exit(f"schemas/{stem} belongs to no module; add it to MODULES in scripts/generating/swift.py")
        kinds = {stem: kind for kind, stem in self.contract.spec_files.items()}
        files = {}
        for module, own in MODULES.items():
            self.made = {}
            imports = ["CommonSchema"] * (module != "CommonSchema") + ["JSON", "Model"]
            head = [f"// {NOTICE}", "// swift-format-ignore-file", *(f"import {name}" for name in imports), ""]
            for stem in own:
                if lines := self.specification(kinds[stem]) if stem in kinds else self.components(stem):
                    files[f"Sources/ControlPlane/Schemas/{module}/{stem}.generated.swift"] = "\n".join(head + lines) + "\n"
        return files
