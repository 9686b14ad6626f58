"""The reference pages of fields and of the daemon's settings, from their JSON Schemas."""

import json
import re
from collections.abc import Iterator

from contract import DOCUMENTS, NOTICE, ROOT, Contract, Schema
from markdown_text import cell, code, table

FOLDER = "docs/reference/fields"
SETTINGS = ROOT / "schemas/aetherd.schema.json"
# Formats that the index page explains.
FORMATS = {
    "bytes": "size",
    "cpu": "CPUs",
    "duration": "duration",
    "resource-name": "name",
    "absolute-path": "absolute path",
    "ip": "IP address",
    "signal": "signal",
    "date-time": "time",
}
STATUS_HEAD = ["field", "type", "description"]
Row = list[str]

INDEX = """# Fields of resources

A manifest has `kind`, `metadata` and `spec` ([manifests](../files.md)). The daemon adds `status`. `aether explain KIND` prints the
same fields in a terminal.

{kinds}
## Values

| type | examples |
|---|---|
| size | `1048576`, `512Mi`, `2G`; K, M, G and T count by 1000, Ki, Mi, Gi and Ti by 1024 |
| CPUs | `2`, `0.5`, `500m`; from `1m` to `4096` |
| duration | `500ms`, `30s`, `1m30s`, `2h`, `30d`; a number means seconds; up to `365d` |
| name | the name of another resource |
| signal | `SIGTERM`, `hup`, `SIGIOT`, `SIGRTMIN+3`, `SIGRTMAX-1`; with or without `SIG`, in any case. `SIGRTMIN` is 34 |

In the names of fields, `[]` stands for an item of a list and `*` for any key of a map.

## Status of every kind

{status}"""


def bounds(schema: Schema, low: str, high: str, unit: str = "") -> str:
    """A minimum length of 1 is not worth a word."""
    first, last = schema.get(low), schema.get(high)
    if first is not None and first == last:
        return f" ({first}{unit})"
    if last is None:
        return f" (at least {first}{unit})" if first is not None and (first != 1 or not unit) else ""
    if first is None or (first == 1 and unit):
        return f" (up to {last}{unit})"
    return f" ({first} to {last}{unit})"


def literal(value: object) -> str:
    return code(value if isinstance(value, str) and value else json.dumps(value, ensure_ascii=False))


def accepted(schema: Schema) -> str:
    if forms := schema.get("oneOf", schema.get("anyOf")):
        return " or ".join(dict.fromkeys(map(accepted, forms)))
    if "enum" in schema:
        return ", ".join(map(literal, schema["enum"]))
    if schema.get("format") in FORMATS:
        return FORMATS[schema["format"]] + bounds(schema, "x-minimum", "x-maximum")
    kind = schema.get("type", "any")
    if isinstance(kind, list):
        return " or ".join(accepted(schema | {"type": each}) for each in kind)
    if kind == "array":
        return f"list{bounds(schema, 'minItems', 'maxItems', ' items')} of {accepted(schema.get('items', {}))}"
    if kind == "object" and isinstance(values := schema.get("additionalProperties"), dict):
        return f"map{bounds(schema, 'minProperties', 'maxProperties', ' keys')} of {accepted(values)}"
    if kind == "string":
        return "string" + bounds(schema, "minLength", "maxLength", " bytes")
    return str(kind) + bounds(schema, "minimum", "maximum")


def as_documented(setting: Schema) -> Schema:
    """With examples in the descriptions, and without the settings that only repeat others by `$ref`."""
    result = dict(setting)
    for example in setting.get("examples", []):
        result["description"] += f" Example: {literal(example)}."
    if "properties" in setting:
        own = {name: field for name, field in setting["properties"].items() if "$ref" not in field}
        result["properties"] = {name: as_documented(field) for name, field in own.items()}
    for key in ["items", "additionalProperties"]:
        if isinstance(setting.get(key), dict):
            result[key] = as_documented(setting[key])
    return result


class Fields:
    def __init__(self, contract: Contract) -> None:
        self.contract = contract

    def files(self) -> dict[str, str]:
        kinds = sorted(self.contract.specs)
        pages = {f"{FOLDER}/{self.page(kind)}": self.kind(kind) for kind in kinds}
        rows = [[self.link(kind), cell(self.contract.specs[kind]["description"])] for kind in kinds]
        pages[f"{FOLDER}/README.md"] = INDEX.format(
            kinds=table(["kind", "what it is"], rows), status=table(STATUS_HEAD, self.status_rows("ResourceStatus"))
        )
        pages["docs/reference/settings.md"] = self.settings(json.loads(SETTINGS.read_text("utf-8")))
        return {name: f"<!-- {NOTICE} -->\n\n{text}" for name, text in pages.items()}

    def page(self, kind: str) -> str:
        return self.contract.spec_files[kind] + ".md"

    def link(self, kind: str) -> str:
        return f"[{kind}]({self.page(kind)})"

    def kind(self, kind: str) -> str:
        # As it is written, so that what it takes from another kind becomes a link.
        spec = json.loads((ROOT / f"schemas/{self.contract.spec_files[kind]}.json").read_text("utf-8"))
        text = f"# {kind}\n\n{cell(spec['description'])}\n\n## Spec\n\n"
        if "x-extends" in spec:
            text += self.inherited(spec) + "\n\n"
        text += table(["field", "type", "default", "description"], list(self.rows(spec, "")))
        if kind in DOCUMENTS:
            return text
        status = self.contract.components["schemas"][self.contract.status(kind)]
        common = self.status_rows("ResourceStatus")
        own = [row for row in self.status_rows(self.contract.status(kind)) if row not in common]
        text += "\n## Status\n\n"
        if own and "description" in status:
            text += cell(status["description"]) + "\n\n"
        text += "It has the [status fields of every kind](README.md#status-of-every-kind)"
        return text + (f", and:\n\n{table(STATUS_HEAD, own)}" if own else ".\n")

    def status_rows(self, component: str) -> list[Row]:
        status = self.resolved({"$ref": "#/components/schemas/" + component}, [])
        return [[name, kind, description] for name, kind, _, description in self.rows(status, "")]

    def settings(self, schema: Schema) -> str:
        head = ["setting", "type", "default", "description"]
        fields = as_documented(schema)["properties"]
        sections = {name: field for name, field in fields.items() if "properties" in field.get("items", field)}
        plain = {name: field for name, field in fields.items() if name not in sections}
        text = f"# {schema['title']}\n\n{schema['description']}\n\n"
        text += table(head, list(self.rows({"properties": plain}, "")))
        for name, section in sorted(sections.items(), key=lambda item: item[0].lower()):
            text += f"\n## {name}\n\n{section['description']}\n\n{table(head, list(self.rows(section, name)))}"
        return text

    def resolved(self, node: Schema, within: list[str]) -> Schema:
        """A status with its components in place. One that contains itself ends there."""
        reference = node.get("$ref", "")
        if reference in within:
            return {"type": "object"}
        within = [*within, reference] if reference else within
        own = {key: value for key, value in node.items() if key == "description"}
        result = self.contract.resolve(node) | own
        result.pop("required", None)
        if "properties" in result:
            result["properties"] = {name: self.resolved(field, within) for name, field in result["properties"].items()}
        for key in ["items", "additionalProperties"]:
            if isinstance(result.get(key), dict):
                result[key] = self.resolved(result[key], within)
        if "oneOf" in result:
            result["oneOf"] = [self.resolved(each, within) for each in result["oneOf"]]
        return result

    def origin(self, reference: str) -> str:
        kind, pointer = reference.split("#")
        path = re.sub(r"/properties/", ".", pointer).replace("/items", "[]").lstrip(".")
        return f"{code(path)} of {self.link(kind)}" if path else self.link(kind)

    def inherited(self, schema: Schema) -> str:
        without = ", ".join(map(code, schema.get("x-without", [])))
        return f"It has the fields of {self.origin(schema['x-extends'])}{f', except {without}' if without else ''}."

    def rows(self, schema: Schema, path: str) -> Iterator[Row]:
        """One for each field below `path`."""
        forms = [form for form in schema.get("oneOf", []) if "properties" in form or "items" in form]
        for form in forms:
            # Objects of several forms are told by their first field.
            key = next(iter(form.get("properties", [])), None) if len(forms) > 1 else None
            for name, *rest in self.rows(form, path):
                yield [name if key is None or name == code(f"{path}.{key}") else f"{name} with {code(key)}", *rest]
        for key, step in [("items", "[]"), ("additionalProperties", ".*")]:
            if isinstance(schema.get(key), dict):
                yield from self.rows(schema[key], path + step)
        for name, field in schema.get("properties", {}).items():
            inner = f"{path}.{name}".lstrip(".")
            yield self.row(field, inner, name in schema.get("required", []))
            yield from self.rows(field, inner)

    def row(self, field: Schema, path: str, is_required: bool) -> Row:
        whole = self.contract.expanded(field)
        notes = [cell(whole.get("description", ""))]
        if "$ref" in field:
            notes.append(f"The same as {self.origin(field['$ref'])}.")
        notes += [self.inherited(part) for part in [field, field.get("items", {})] if "x-extends" in part]
        if "properties" in whole:
            whole = {"type": "object"} | whole
        default = "required" if is_required else literal(whole["default"]) if "default" in whole else ""
        return [code(path), accepted(whole), default, " ".join(filter(None, notes))]
