"""Generates Swift views of JSON objects (Sources/ControlPlane/Model/Document.swift), in a module for each system."""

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
    "ComposeSchema": ["project", "compose"],
    "OperationsSchema": [
        "alert", "backup", "config", "secret", "alerts", "backups", "secrets", "console", "history", "host", "trash",
    ],
}  # fmt: skip
SCALARS = {"string": "String", "integer": "Int64", "number": "Double", "boolean": "Bool"}
QUANTITIES = {"bytes": "Int64", "cpu": "Int64", "duration": "Duration"}
# These components are lists or maps, and read as empty when they are absent.
COLLECTIONS = {"V1.Labels", "V1.Roles", "V1.AccessRules"}
UNITS = {"bytes": "In bytes.", "cpu": "In thousandths of a core."}
KEYWORDS = {
    "as",
    "continue",
    "default",
    "for",
    "in",
    "internal",
    "private",
    "protocol",
    "public",
    "repeat",
    "static",
    "true",
    "false",
}
# A nested type of such a name would hide one that its neighbours need.
RESERVED_TYPE_NAMES = {"Type", "Protocol", "Field", "Duration", "Timestamp"}


@dataclass
class Property:
    """A property of a generated struct, which reads and writes one key of the JSON object."""

    key: str
    type: str
    summary: str
    is_required: bool
    is_nullable: bool
    default: Any
    # The format of a quantity, such as "bytes". A quantity is read as a number, but is written as text such as "512Mi".
    unit: str | None

    @property
    def name(self) -> str:
        return identifier(self.key)

    @property
    def is_optional(self) -> bool:
        is_collection = self.type.startswith(("[", "Members<")) or self.type in COLLECTIONS
        return not is_collection and self.default is None and (self.is_nullable or not self.is_required)

    def declaration(self) -> list[str]:
        """Returns the lines that declare the property. A quantity gets no setter."""
        fallback = "" if self.is_optional else f", or: {literal(self.default)}"
        lines = comment(f"{self.summary} {UNITS.get(self.unit or '', '')}")
        swift_type = f"{self.type}?" if self.is_optional else self.type
        head = f"public var {self.name}: {swift_type}"
        if self.unit in UNITS:
            return [*lines, f'{head} {{ object.quantity("{self.key}", .{self.unit}{fallback}) }}']
        getter = f'object.value("{self.key}"{fallback})'
        if self.unit:
            return [*lines, f"{head} {{ {getter} }}"]
        return [*lines, f'{head} {{ get {{ {getter} }} set {{ object.set("{self.key}", newValue) }} }}']

    def parameter(self) -> str:
        """Returns the property's parameter in the struct's initializer."""
        label = self.name.strip("`")
        swift_type = "JSON" if self.unit else self.type
        if not self.is_required:
            return f"{label}: {swift_type}? = nil"
        return f"{label}: {swift_type}?" if self.is_nullable else f"{label}: {swift_type}"

    def field_case(self) -> str:
        """Returns the case for the struct's enum `Field`, with a raw value if the name differs from the key."""
        if self.name.strip("`") == self.key:
            return self.name
        return f"{self.name} = {literal(self.key)}"

    def assignment(self) -> str:
        """Returns the initializer's statement that adds the parameter to the JSON object."""
        value = f"{self.name}?.json ?? .null" if self.is_required and self.is_nullable else self.name
        return f'object.add("{self.key}", {value})'


def identifier(key: str) -> str:
    """Returns the Swift name for a JSON key, such as `oomKilled` for `OOMKilled` and `agentId` for `agent_id`."""
    name = re.sub(r"^[A-Z]+(?![a-z])|^[A-Z]", lambda start: start[0].lower(), camel(key))
    if name == "init":
        # Even in backticks it is easily taken for an initializer.
        return "hasInit"
    return f"`{name}`" if name in KEYWORDS else name


def singular(name: str) -> str:
    """Returns the type name for the items of a list."""
    if re.search(r"(ss|us|[^s])$", name):
        return name + "Item"
    return re.sub(r"ies$", "y", name) if name.endswith("ies") else name[:-1]


def literal(value: Any) -> str:
    """Returns a JSON value as a Swift literal."""
    if isinstance(value, dict):
        return "[" + (", ".join(f'"{key}": {literal(item)}' for key, item in value.items()) or ":") + "]"
    return "nil" if value is None else json.dumps(value)


def comment(text: str) -> list[str]:
    """Returns the text as a Swift doc comment of one line, or no lines if it is blank."""
    return ["/// " + " ".join(text.split())] if text.strip() else []


def block(head: str, lines: list[str]) -> list[str]:
    """Returns the lines indented and in braces, after `head`."""
    return [head + " {", *("  " + line for line in lines), "}"]


def merged(options: list[Schema]) -> Schema:
    """Merges object schemas into one that has the fields of all.

    A field is required, or has a default, only if all options agree on that.
    """
    fields: Schema = {}
    for option in options:
        for key, field in option["properties"].items():
            first = fields.setdefault(key, dict(field))
            if first.get("default") != field.get("default"):
                first.pop("default", None)
    required = [key for key in fields if all(key in option.get("required", []) for option in options)]
    return {"type": "object", "required": required, "properties": fields}


def is_alias(field: Schema) -> bool:
    """Whether a field is only an alias. The gateway moves those to their targets, so the daemon never reads them."""
    return "x-alias" in field or bool(field.get("properties")) and all(map(is_alias, field["properties"].values()))


def shape(schema: Any) -> Any:
    """Returns the parts of a schema that determine its Swift type."""
    if not isinstance(schema, dict):
        return [shape(option) for option in schema] if isinstance(schema, list) else schema
    fields = {key: shape(field) for key, field in schema.get("properties", {}).items() if not is_alias(field)}
    plain = [schema.get(key) for key in ("$ref", "type", "format", "enum", "required", "nullable", "default")]
    return [fields, plain, [shape(schema.get(key)) for key in ("items", "oneOf", "additionalProperties")]]


class Swift:
    """Writes the Swift files for all schemas."""

    def __init__(self, contract: Contract) -> None:
        self.contract = contract
        # The first type that was declared for each shape of schema in the current module. Later ones become aliases.
        self.declared_types: dict[str, str] = {}
        # Whether a spec or a status is being written. They get enums. Responses do not, since a later daemon may add values.
        self.is_resource = False
        self.status_components = {
            name for kind in contract.kinds for name in self.referenced_components(contract.status(kind))
        }

    def referenced_components(self, name: str) -> list[str]:
        """Returns the name of a component, and those of all components that it refers to, directly or not."""
        text = json.dumps(self.contract.components["schemas"][name])
        names = [name]
        for referenced in re.findall(r"#/components/schemas/(\w+)", text):
            names += self.referenced_components(referenced)
        return names

    def type(self, schema: Schema, name: str, scope: str, lines: list[str]) -> str:
        """Returns the Swift type of a schema. If it needs a declaration, that is added to `lines` under `name`."""
        if schema.get("$ref", "").startswith("#/components/schemas/"):
            return "V1." + str(schema["$ref"].split("/")[-1])
        schema = self.contract.resolve(schema)
        kind = schema.get("type", "object" if "properties" in schema else None)
        if (options := schema.get("oneOf")) and "properties" not in schema:
            return self.one_of_type(options, name, scope, lines)
        if kind == "array":
            return f"[{self.type(schema.get('items', {}), singular(name), scope, lines)}]"
        is_struct = kind == "object" and bool(schema.get("properties"))
        is_enum = kind == "string" and self.is_resource and "enum" in schema
        if is_struct or is_enum:
            return self.declare(schema, name + "Value" if name in RESERVED_TYPE_NAMES else name, scope, lines)
        values = schema.get("additionalProperties")
        if kind == "object" and isinstance(values, dict) and values:
            return f"Members<{self.type(values, name + 'Value', scope, lines)}>"
        if schema.get("format") == "date-time":
            return "Timestamp"
        return SCALARS.get(str(kind), "JSON")

    def one_of_type(self, options: list[Schema], name: str, scope: str, lines: list[str]) -> str:
        """Returns the Swift type of a `oneOf`, or JSON if no more specific type covers all options."""
        others = [option for option in options if option.get("type") != "string"]
        if len(others) > 1 and all("properties" in option for option in others):
            others = [merged(others)]
        if len(others) != 1:
            return "JSON"
        other = self.type(others[0], name, scope, lines)
        has_text = any(option.get("type") == "string" for option in options)
        return f"TextOr<{other}>" if has_text and other != "JSON" else other

    def declare(self, schema: Schema, name: str, scope: str, lines: list[str]) -> str:
        """Adds an enum or a struct to `lines`, or an alias if an equal type exists. Returns its qualified name."""
        path = f"{scope}.{name}"
        shape_key = json.dumps([self.is_resource, shape(schema | {"default": None})])
        first = self.declared_types.setdefault(shape_key, path)
        if first != path:
            lines.append(f"public typealias {name} = {first}")
        elif "enum" in schema:
            cases = [f"case {identifier(word)} = {literal(word)}" for word in schema["enum"]]
            lines += block(f"public enum {name}: String, StringEnum", cases)
        else:
            lines += block(f"public struct {name}: Fields", self.members(schema, path))
        return path

    def members(self, schema: Schema, path: str) -> list[str]:
        """Returns the body of the struct for an object schema."""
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
        lines += block(f"public init({parameters})", ["object = [:]", *(each.assignment() for each in properties)])
        cases = [each.field_case() for each in properties]
        lines.append(f"public enum Field: String, CaseIterable, Sendable {{ case {', '.join(cases)} }}")
        return lines + [line for each in properties for line in each.declaration()] + nested

    def named_declaration(self, schema: Schema, name: str, scope: str) -> list[str]:
        """Returns a declaration called `name` for a schema, which is a type alias if it needs no type of its own."""
        lines = comment(schema.get("description", ""))
        if (found := self.type(schema, name, scope, lines)) != f"{scope}.{name}":
            lines.append(f"public typealias {name} = {found}")
        return lines

    def specification(self, kind: str) -> list[str]:
        """Returns the declarations of a kind: its schema, its Spec and its Status."""
        self.is_resource = True
        spec = self.contract.specs[kind]
        text = json.dumps(spec, ensure_ascii=False, separators=(",", ":"))
        members = [
            f'public static let schema = SpecSchema(##"{text}"##)',
            *self.named_declaration(spec, "Spec", f"V1.{kind}"),
        ]
        if kind not in self.contract.kinds:
            return block(f"extension V1.{kind}", members)
        name = self.contract.status(kind)
        status = (
            {"$ref": f"#/components/schemas/{name}"}
            if name == "ResourceStatus"
            else self.contract.components["schemas"][name]
        )
        members += [f'public static let kind = "{kind}"', *self.named_declaration(status, "Status", f"V1.{kind}")]
        return block("extension V1", block(f"public enum {kind}: ResourceKind", members))

    def components(self, stem: str) -> list[str]:
        """Returns the declarations of the components and responses that one OpenAPI file defines."""
        lines = []
        for name, schema in self.contract.components["schemas"].items():
            is_status = name.removesuffix("ResourceStatus") in self.contract.kinds and name not in self.contract.kinds
            if self.contract.component_files[name] == stem and not is_status:
                self.is_resource = name in self.status_components
                lines += self.named_declaration(schema, name, "V1")
        self.is_resource = False
        for operation in self.contract.operations:
            if operation.file == stem and "properties" in operation.answers[0]:
                lines += self.named_declaration(operation.answers[0], operation.name + "Answer", "V1")
        return block("extension V1", lines) if lines else []

    def files(self) -> dict[str, str]:
        """Returns the source of each Swift file by its path. Exits if a schema belongs to no module."""
        stems = {*self.contract.spec_files.values(), *self.contract.component_files.values()}
        for stem in stems.difference(*MODULES.values()):
            sys.exit(f"schemas/{stem} belongs to no module; add it to MODULES in scripts/generating/swift.py")
        kinds = {stem: kind for kind, stem in self.contract.spec_files.items()}
        files = {}
        for module, module_stems in MODULES.items():
            self.declared_types = {}
            imports = ["JSON", "Model"] if module == "CommonSchema" else ["CommonSchema", "JSON", "Model"]
            head = [f"// {NOTICE}", "// swift-format-ignore-file", *(f"import {name}" for name in imports), ""]
            for stem in module_stems:
                lines = self.specification(kinds[stem]) if stem in kinds else self.components(stem)
                if lines:
                    files[f"Sources/ControlPlane/Schemas/{module}/{stem}.generated.swift"] = (
                        "\n".join(head + lines) + "\n"
                    )
        return files
