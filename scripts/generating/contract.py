"""Reads schemas/: the specifications of kinds, and the OpenAPI description with their statuses."""

import json
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

Schema = dict[str, Any]
ROOT = Path(__file__).resolve().parents[2]
NOTICE = "Written by scripts/generate from schemas/; do not edit."
PLURALS = {"Automaton": "automata", "Process": "processes"}
# These have a schema, but are no resources.
DOCUMENTS = ["Initiative"]
# What a schema says about itself is not passed on to those that extend it.
IDENTITY = ["$schema", "$id", "title", "description"]


@dataclass
class Operation:
    # Without its ending.
    file: str
    key: str
    name: str
    summary: str
    # Schemas by part of the request: params, query, json.
    parts: dict[str, Schema]
    required: set[str]
    takes_bytes: bool
    answers: list[Schema]


def record(fields: list[Schema]) -> Schema:
    required = [field["name"] for field in fields if field.get("required")]
    return {"type": "object", "required": required, "properties": {f["name"]: f.get("schema", {}) for f in fields}}


def overlaid(base: Any, own: Any) -> Any:
    """`base` with the keywords of `own`, at every level."""
    if not isinstance(base, dict) or not isinstance(own, dict):
        return own
    return base | {key: overlaid(base.get(key), value) for key, value in own.items()}


class Contract:
    def __init__(self) -> None:
        self.specs: dict[str, Schema] = {}
        # The name of the file, without its ending, that defines each specification and each component.
        self.spec_files: dict[str, str] = {}
        self.component_files: dict[str, str] = {}
        for file in sorted(ROOT.glob("schemas/*.json")):
            spec = json.loads(file.read_text("utf-8"))
            if spec.get("$id", "").startswith("aether/v1/") and "$ref" not in spec:
                self.specs[spec["title"]] = spec
                self.spec_files[spec["title"]] = file.stem
        self.specs = {name: self.expanded(spec) for name, spec in self.specs.items()}
        self.kinds = {name: PLURALS.get(name, name.lower() + "s") for name in self.specs if name not in DOCUMENTS}
        self.components: dict[str, dict[str, Schema]] = {"schemas": {}, "parameters": {}, "responses": {}}
        files = {file.stem: yaml.safe_load(file.read_text("utf-8")) for file in sorted(ROOT.glob("schemas/*.yaml"))}
        for stem, document in files.items():
            components = document.get("components", {})
            self.component_files |= dict.fromkeys(components.get("schemas", []), stem)
            for group, members in self.components.items():
                members.update(components.get(group, {}))
        self.operations = [
            operation
            for stem, document in files.items()
            for path, methods in document["paths"].items()
            for method, source in methods.items()
            if path.startswith("/v1/") and (operation := self.operation(stem, method, path, source))
        ]

    def status(self, kind: str) -> str:
        """The component that describes the status of a kind."""
        own = kind + "ResourceStatus"
        return own if own in self.components["schemas"] else "ResourceStatus"

    def expanded(self, node: Any) -> Any:
        """A specification with the parts that it takes from others.

        `$ref` stands for another schema. `x-extends` adds the fields of another, but for those in `x-without`.
        """
        if isinstance(node, list):
            return [self.expanded(item) for item in node]
        if not isinstance(node, dict):
            return node
        if "$ref" in node:
            return self.expanded(self.resolve(node))
        own = {key: self.expanded(value) for key, value in node.items() if key not in ("x-extends", "x-without")}
        if "x-extends" not in node:
            return own
        base = self.expanded({"$ref": node["x-extends"]})
        fields = {name: field for name, field in base["properties"].items() if name not in node["x-without"]}
        added = {name: field for name, field in own.get("properties", {}).items() if name not in fields}
        inherited = {key: value for key, value in base.items() if key not in IDENTITY}
        return overlaid(inherited | {"properties": added | fields}, own)

    def resolve(self, node: Schema) -> Schema:
        if "allOf" in node:
            parts = [self.resolve(part) for part in node["allOf"]]
            return {key: value for key, value in node.items() if key != "allOf"} | {
                "type": "object",
                "required": [name for part in parts for name in part.get("required", [])],
                "properties": {name: field for part in parts for name, field in part["properties"].items()},
            }
        if "$ref" not in node:
            return node
        title, pointer = node["$ref"].split("#")
        target: Any = self.specs[title] if title else {"components": self.components}
        for step in pointer.split("/")[1:]:
            target = target[step]
        return self.resolve(target)

    def operation(self, file: str, method: str, path: str, source: Schema) -> Operation | None:
        """Only those that answer with JSON or nothing; streams and WebSockets have functions of their own."""
        contents = [self.resolve(v).get("content") for k, v in source["responses"].items() if str(k).startswith("2")]
        if not contents or any(content and "application/json" not in content for content in contents):
            return None
        answers = [c["application/json"].get("schema", {}) if c else {"type": "null"} for c in contents]
        parameters = [self.resolve(parameter) for parameter in source.get("parameters", [])]
        places = {"params": "path", "query": "query"}
        parts = {k: record(fields) for k, v in places.items() if (fields := [p for p in parameters if p["in"] == v])}
        required = {name for name, part in parts.items() if part["required"]}
        body = source.get("requestBody", {})
        types = body.get("content", {})
        if "application/json" in types:
            parts["json"] = types["application/json"].get("schema", {})
            if body.get("required") and len(types) == 1:
                required.add("json")
        takes_bytes = bool(set(types) - {"application/json"})
        key, name = f"{method.upper()} {path}", camel(source["operationId"])
        return Operation(file, key, name, source.get("summary", ""), parts, required, takes_bytes, answers)


def camel(name: str) -> str:
    return "".join(word[:1].upper() + word[1:] for word in re.split(r"[^A-Za-z0-9]+", name))
