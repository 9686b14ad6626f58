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
# These documents have a schema, but are not resources.
DOCUMENTS = ["Initiative"]
# These keywords describe a schema itself, so a schema that extends it does not inherit them.
IDENTITY = ["$schema", "$id", "title", "description"]


@dataclass
class Operation:
    """An operation of the REST API. Its key is the method and the path, such as `GET /v1/workloads`."""

    # The name of the file that defines the operation, without its extension.
    file: str
    key: str
    name: str
    summary: str
    # The schema of each part of the request: params, query and json.
    parts: dict[str, Schema]
    required: set[str]
    takes_bytes: bool
    answers: list[Schema]


def parameters_schema(fields: list[Schema]) -> Schema:
    """Returns the schema of an object that has a property for each OpenAPI parameter."""
    required = [field["name"] for field in fields if field.get("required")]
    properties = {field["name"]: field.get("schema", {}) for field in fields}
    return {"type": "object", "required": required, "properties": properties}


def overlaid(base: Any, own: Any) -> Any:
    """Returns `base` with the keywords of `own` merged in, recursively."""
    if not isinstance(base, dict) or not isinstance(own, dict):
        return own
    return base | {key: overlaid(base.get(key), value) for key, value in own.items()}


class Contract:
    """All schemas: the spec of each kind, and the components and operations of the OpenAPI files."""

    def __init__(self) -> None:
        self.specs: dict[str, Schema] = {}
        # The name of the file, without its extension, that defines each specification and each component.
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
        self.operations: list[Operation] = []
        for stem, document in files.items():
            for path, methods in document["paths"].items():
                for method, source in methods.items():
                    if path.startswith("/v1/") and (operation := self.operation(stem, method, path, source)):
                        self.operations.append(operation)

    def status(self, kind: str) -> str:
        """Returns the name of the component that describes the status of a kind."""
        own = kind + "ResourceStatus"
        return own if own in self.components["schemas"] else "ResourceStatus"

    def expanded(self, node: Any) -> Any:
        """Returns a schema with the parts that it takes from other schemas filled in.

        `$ref` stands for another schema. `x-extends` adds the fields of another, except those in `x-without`.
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
        """Follows `$ref` and merges `allOf`, at the top level of a schema only."""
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
        """Parses an operation, or returns None unless it responds with JSON or with no body.

        Streams and WebSockets have handwritten functions in the SDKs.
        """
        successes = [response for status, response in source["responses"].items() if str(status).startswith("2")]
        contents = [self.resolve(response).get("content") for response in successes]
        if not contents or any(content and "application/json" not in content for content in contents):
            return None
        answers = [
            content["application/json"].get("schema", {}) if content else {"type": "null"} for content in contents
        ]
        parameters = [self.resolve(parameter) for parameter in source.get("parameters", [])]
        parts = {}
        for part_name, location in {"params": "path", "query": "query"}.items():
            fields = [parameter for parameter in parameters if parameter["in"] == location]
            if fields:
                parts[part_name] = parameters_schema(fields)
        required = {name for name, part in parts.items() if part["required"]}
        body = source.get("requestBody", {})
        types = body.get("content", {})
        if "application/json" in types:
            parts["json"] = types["application/json"].get("schema", {})
            if body.get("required") and len(types) == 1:
                required.add("json")
        takes_bytes = bool(set(types) - {"application/json"})
        key = f"{method.upper()} {path}"
        name = camel(source["operationId"])
        return Operation(file, key, name, source.get("summary", ""), parts, required, takes_bytes, answers)


def camel(name: str) -> str:
    """Returns a name in UpperCamelCase."""
    return "".join(word[:1].upper() + word[1:] for word in re.split(r"[^A-Za-z0-9]+", name))
