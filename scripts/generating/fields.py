"""Generates the reference pages of fields and of the daemon's settings from their JSON Schemas."""

import json
import re
from collections.abc import Iterator

from contract import DOCUMENTS, NOTICE, ROOT, Contract, Schema
from markdown_text import cell, code, table

FOLDER = "docs/reference/fields"
SETTINGS = ROOT / "schemas/aetherd.schema.json"
# The names that the pages use for formats. The index page explains the less obvious ones.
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


def bounds(schema: Schema, minimum_key: str, maximum_key: str, unit: str = "") -> str:
    """Describes a schema's limits, such as " (1 to 10)". A minimum length of 1 is not mentioned."""
    minimum = schema.get(minimum_key)
    maximum = schema.get(maximum_key)
    if minimum is not None and minimum == maximum:
        return f" ({minimum}{unit})"
    # Only lengths have a unit.
    omits_minimum = minimum is None or (minimum == 1 and unit != "")
    if maximum is None:
        return "" if omits_minimum else f" (at least {minimum}{unit})"
    if omits_minimum:
        return f" (up to {maximum}{unit})"
    return f" ({minimum} to {maximum}{unit})"


def literal(value: object) -> str:
    """Formats a value as Markdown code: a non-empty string as it is, and anything else as JSON."""
    return code(value if isinstance(value, str) and value else json.dumps(value, ensure_ascii=False))


def describe_type(schema: Schema) -> str:
    """Returns the text for the column "type", which says what values a schema accepts."""
    if forms := schema.get("oneOf", schema.get("anyOf")):
        return " or ".join(dict.fromkeys(map(describe_type, forms)))
    if "enum" in schema:
        return ", ".join(map(literal, schema["enum"]))
    if schema.get("format") in FORMATS:
        return FORMATS[schema["format"]] + bounds(schema, "x-minimum", "x-maximum")
    kind = schema.get("type", "any")
    if isinstance(kind, list):
        return " or ".join(describe_type(schema | {"type": each}) for each in kind)
    if kind == "array":
        return f"list{bounds(schema, 'minItems', 'maxItems', ' items')} of {describe_type(schema.get('items', {}))}"
    if kind == "object" and isinstance(values := schema.get("additionalProperties"), dict):
        return f"map{bounds(schema, 'minProperties', 'maxProperties', ' keys')} of {describe_type(values)}"
    if kind == "string":
        return "string" + bounds(schema, "minLength", "maxLength", " bytes")
    return str(kind) + bounds(schema, "minimum", "maximum")


def as_documented(setting: Schema) -> Schema:
    """Adds a setting's examples to its description, and drops the settings that only repeat others by `$ref`."""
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
    """Writes a page for each kind, their index, and the page of settings."""

    def __init__(self, contract: Contract) -> None:
        self.contract = contract

    def files(self) -> dict[str, str]:
        """Returns the Markdown of each page by its path."""
        kinds = sorted(self.contract.specs)
        pages = {f"{FOLDER}/{self.page_name(kind)}": self.kind_page(kind) for kind in kinds}
        rows = [[self.link(kind), cell(self.contract.specs[kind]["description"])] for kind in kinds]
        pages[f"{FOLDER}/README.md"] = INDEX.format(
            kinds=table(["kind", "what it is"], rows), status=table(STATUS_HEAD, self.status_rows("ResourceStatus"))
        )
        pages["docs/reference/settings.md"] = self.settings_page(json.loads(SETTINGS.read_text("utf-8")))
        return {name: f"<!-- {NOTICE} -->\n\n{text}" for name, text in pages.items()}

    def page_name(self, kind: str) -> str:
        return self.contract.spec_files[kind] + ".md"

    def link(self, kind: str) -> str:
        return f"[{kind}]({self.page_name(kind)})"

    def kind_page(self, kind: str) -> str:
        # The schema is read without expanding it, so that what it takes from another kind becomes a link.
        spec = json.loads((ROOT / f"schemas/{self.contract.spec_files[kind]}.json").read_text("utf-8"))
        text = f"# {kind}\n\n{cell(spec['description'])}\n\n## Spec\n\n"
        if "x-extends" in spec:
            text += self.describe_inheritance(spec) + "\n\n"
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
        """Returns the name, type and description of each field of a status schema."""
        status = self.resolved({"$ref": "#/components/schemas/" + component}, [])
        return [[name, kind, description] for name, kind, _, description in self.rows(status, "")]

    def settings_page(self, schema: Schema) -> str:
        head = ["setting", "type", "default", "description"]
        fields = as_documented(schema)["properties"]
        sections = {name: field for name, field in fields.items() if "properties" in field.get("items", field)}
        plain = {name: field for name, field in fields.items() if name not in sections}
        text = f"# {schema['title']}\n\n{schema['description']}\n\n"
        text += table(head, list(self.rows({"properties": plain}, "")))
        for name, section in sorted(sections.items(), key=lambda item: item[0].lower()):
            text += f"\n## {name}\n\n{section['description']}\n\n{table(head, list(self.rows(section, name)))}"
        return text

    def resolved(self, node: Schema, ancestors: list[str]) -> Schema:
        """Returns a status schema with its references replaced. A recursive reference becomes a plain object."""
        reference = node.get("$ref", "")
        if reference in ancestors:
            return {"type": "object"}
        ancestors = [*ancestors, reference] if reference else ancestors
        own = {key: value for key, value in node.items() if key == "description"}
        result = self.contract.resolve(node) | own
        result.pop("required", None)
        if "properties" in result:
            result["properties"] = {
                name: self.resolved(field, ancestors) for name, field in result["properties"].items()
            }
        for key in ["items", "additionalProperties"]:
            if isinstance(result.get(key), dict):
                result[key] = self.resolved(result[key], ancestors)
        if "oneOf" in result:
            result["oneOf"] = [self.resolved(each, ancestors) for each in result["oneOf"]]
        return result

    def describe_reference(self, reference: str) -> str:
        """Returns Markdown that names the field a `$ref` points to, and links to its kind's page."""
        kind, pointer = reference.split("#")
        path = re.sub(r"/properties/", ".", pointer).replace("/items", "[]").lstrip(".")
        return f"{code(path)} of {self.link(kind)}" if path else self.link(kind)

    def describe_inheritance(self, schema: Schema) -> str:
        """Returns the sentence that says which fields a schema inherits by `x-extends`."""
        without = ", ".join(map(code, schema.get("x-without", [])))
        exceptions = f", except {without}" if without else ""
        return f"It has the fields of {self.describe_reference(schema['x-extends'])}{exceptions}."

    def rows(self, schema: Schema, path: str) -> Iterator[Row]:
        """Yields a row for each field below `path`."""
        forms = [form for form in schema.get("oneOf", []) if "properties" in form or "items" in form]
        for form in forms:
            # If an object has several forms, the first field of each identifies it.
            key = next(iter(form.get("properties", [])), None) if len(forms) > 1 else None
            for name, *rest in self.rows(form, path):
                needs_qualifier = key is not None and name != code(f"{path}.{key}")
                yield [f"{name} with {code(str(key))}" if needs_qualifier else name, *rest]
        for key, step in [("items", "[]"), ("additionalProperties", ".*")]:
            if isinstance(schema.get(key), dict):
                yield from self.rows(schema[key], path + step)
        for name, field in schema.get("properties", {}).items():
            inner = f"{path}.{name}".lstrip(".")
            yield self.row(field, inner, name in schema.get("required", []))
            yield from self.rows(field, inner)

    def row(self, field: Schema, path: str, is_required: bool) -> Row:
        """Returns the name, type, default and description of one field."""
        expanded = self.contract.expanded(field)
        notes = [cell(expanded.get("description", ""))]
        if "$ref" in field:
            notes.append(f"The same as {self.describe_reference(field['$ref'])}.")
        notes += [self.describe_inheritance(part) for part in [field, field.get("items", {})] if "x-extends" in part]
        if "properties" in expanded:
            expanded = {"type": "object"} | expanded
        default = ""
        if is_required:
            default = "required"
        elif "default" in expanded:
            default = literal(expanded["default"])
        return [code(path), describe_type(expanded), default, " ".join(filter(None, notes))]
