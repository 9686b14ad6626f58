"""The types of the SDKs in TypeScript and Python."""

import json
import re
from typing import Any

from contract import NOTICE, Contract, Operation, Schema, camel

# The SDKs define these themselves, with the type of the specification as a parameter.
GENERIC = ["Resource", "Manifest"]


def union(types: list[str]) -> str:
    return " | ".join(dict.fromkeys(types))


class Language:
    """Turns a schema into a type. `name` is for languages in which every object type needs one."""

    words: dict[str, str]

    def __init__(self, contract: Contract) -> None:
        self.contract = contract

    def type(self, schema: Schema, name: str) -> str:
        if schema.get("$ref", "").startswith("#/components/schemas/"):
            target = schema["$ref"].split("/")[-1]
            return target if target in GENERIC else self.reference(target)
        schema = self.contract.resolve(schema)
        choices = schema.get("oneOf", schema.get("anyOf"))
        if "enum" in schema:
            types = [self.literals([value for value in schema["enum"] if value is not None])]
        elif choices and "properties" not in schema:
            types = [self.type(choice, name) for choice in choices]
        else:
            kinds = schema.get("type", "object" if "properties" in schema else "any")
            types = [self.plain(kind, schema, name) for kind in ([kinds] if isinstance(kinds, str) else kinds)]
        return union(types + [self.words["null"]] * bool(schema.get("nullable")))

    def plain(self, kind: str, schema: Schema, name: str) -> str:
        if kind == "array":
            return self.words["array"].format(self.type(schema.get("items", {}), name + "Item"))
        if kind != "object":
            return self.words[kind]
        if schema.get("properties"):
            return self.record(schema, name)
        values = schema.get("additionalProperties")
        return self.words["map"].format(self.type(values if isinstance(values, dict) else {}, name + "Value"))

    def reference(self, name: str) -> str:
        raise NotImplementedError

    def literals(self, values: list[Any]) -> str:
        raise NotImplementedError

    def record(self, schema: Schema, name: str) -> str:
        raise NotImplementedError


def comment(text: str) -> str:
    return "/** " + " ".join(text.split()).replace("*/", "*\\/") + " */ " if text else ""


def block(lines: list[str]) -> str:
    return "{\n" + "".join("  " + line.replace("\n", "\n  ") + ";\n" for line in lines) + "}"


class TypeScript(Language):
    def __init__(self, contract: Contract) -> None:
        super().__init__(contract)
        self.words = {"string": "string", "integer": "number", "number": "number", "boolean": "boolean"}
        self.words |= {"null": "null", "any": "unknown", "array": "Array<{}>", "map": "Record<string, {}>"}
        self.has_comments = True

    def reference(self, name: str) -> str:
        return f'Schemas["{name}"]'

    def literals(self, values: list[Any]) -> str:
        return union([json.dumps(value) for value in values])

    def record(self, schema: Schema, name: str) -> str:
        fields = [
            comment(value.get("description", "") if self.has_comments else "")
            + (key if key.isidentifier() else json.dumps(key))
            + (": " if key in schema.get("required", []) else "?: ")
            + self.type(value, name)
            for key, value in schema["properties"].items()
        ]
        return block(fields) if self.has_comments else "{ " + "; ".join(fields) + " }"

    def operation(self, operation: Operation) -> str:
        parts = [f"{k}{'' if k in operation.required else '?'}: {self.type(v, '')}" for k, v in operation.parts.items()]
        parts += ["body?: Body"] * operation.takes_bytes
        answer = union([self.type(answer, "") for answer in operation.answers]).removeprefix("null | ")
        answer = re.sub(r"^null$", "undefined", answer)
        return f'"{operation.key}": {{ {"; ".join([*parts, "answer: " + answer])} }}'

    def file(self) -> str:
        specs, kinds = self.contract.specs, self.contract.kinds
        lines = [f"// {NOTICE}", "// deno-fmt-ignore-file", 'import type { Body } from "./connection.js";']
        lines += ['import type { Manifest, Resource } from "./resource.js";']
        for name, spec in specs.items():
            lines += ["", comment(spec["description"]).strip(), f"export type {name}Spec = {self.type(spec, '')};"]
            status = self.reference(self.contract.status(name))
            lines += [f"export type {name} = Resource<{name}Spec, {status}>;"] * (name in kinds)
        self.has_comments = False
        schemas = self.contract.components["schemas"]
        tables = {
            "Kinds": [f"{plural}: {name}" for name, plural in kinds.items()],
            "Specs": [f"{name}: {name}Spec" for name in kinds],
            "Schemas": [f"{name}: {self.type(schema, '')}" for name, schema in schemas.items() if name not in GENERIC],
            "Operations": [self.operation(operation) for operation in self.contract.operations],
        }
        lines += [f"\nexport interface {name} {block(members)}" for name, members in tables.items()]
        return "\n".join(lines) + "\n"


class Python(Language):
    def __init__(self, contract: Contract) -> None:
        super().__init__(contract)
        self.words = {"string": "str", "integer": "int", "number": "float", "boolean": "bool"}
        self.words |= {"null": "None", "any": "Any", "array": "list[{}]", "map": "dict[str, {}]"}
        # Definitions in the order of their dependencies, and the names of object types by their fields.
        self.definitions: dict[str, str] = {}
        self.shapes: dict[str, str] = {}
        self.reserved = {*contract.kinds, *contract.components["schemas"]}
        self.defining = ""

    def reference(self, name: str) -> str:
        return self.define(name, self.contract.components["schemas"][name])

    def define(self, name: str, schema: Schema) -> str:
        if name not in self.definitions:
            outer, self.defining = self.defining, name
            if (found := self.type(schema, name)) != name:
                self.definitions[name] = f"{name}: TypeAlias = {found}"
            self.defining = outer
        return name

    def literals(self, values: list[Any]) -> str:
        return f"Literal[{', '.join(json.dumps(v) if isinstance(v, str) else repr(v) for v in values)}]"

    def record(self, schema: Schema, name: str) -> str:
        fields = []
        for key, value in schema["properties"].items():
            found = self.type(value, name + camel(key))
            fields.append(f'"{key}": ' + (f"Required[{found}]" if key in schema.get("required", []) else found))
        shape = "{" + ", ".join(fields) + "}"
        if shape not in self.shapes:
            while (
                name in self.definitions
                or (name in self.reserved and name != self.defining)
                or (name == self.defining and schema.get("nullable"))
            ):
                name += "Fields"
            self.shapes[shape] = name
            self.definitions[name] = f'{name} = TypedDict("{name}", {shape}, total=False)'
        return self.shapes[shape]

    def operation(self, operation: Operation) -> str:
        parts = dict(operation.parts)
        words = [f"{name}: str | int" for name in parts.pop("params", {}).get("properties", [])]
        for part, schema in parts.items():
            words += [
                f"{part}: {self.type(schema, operation.name + camel(part))}"
                + " = ..." * (part not in operation.required)
            ]
        words += ["body: AsyncBody = ..."] * operation.takes_bytes + ["headers: Headers = ..."]
        answer = union([self.type(answer, operation.name + "Answer") for answer in operation.answers])
        return f'(self, operation: Literal["{operation.key}"], /, *, {", ".join(words)}) -> {answer}'

    def files(self) -> dict[str, str]:
        """By their paths in the package."""
        # Equal types are named after their first use, so those that consist of other specifications come last.
        for name in sorted(self.contract.specs, key=lambda name: name in ("Deployment", "Pod")):
            self.define(name + "Spec", self.contract.specs[name])
        for name in self.contract.components["schemas"]:
            if name not in GENERIC:
                self.reference(name)
        for name in self.contract.kinds:
            self.definitions[name] = f"{name}: TypeAlias = ResourceWith[{name}Spec, {self.contract.status(name)}]"
            fields = f'"apiVersion": str, "kind": Required[Literal["{name}"]], "metadata": Required[DeclaredMetadata], "spec": {name}Spec'
            self.definitions[name + "Manifest"] = (
                f'{name}Manifest = TypedDict("{name}Manifest", {{{fields}}}, total=False)'
            )
        self.definitions["Manifest"] = "Manifest: TypeAlias = " + union(
            [name + "Manifest" for name in self.contract.kinds]
        )
        # Python evaluates the definitions in order, so those that use a manifest move behind it.
        late = {"Manifest"}
        for name, definition in list(self.definitions.items()):
            if name != "Manifest" and late & set(re.findall(r'(?<!")\b\w+', definition)):
                late.add(name)
                self.definitions[name] = self.definitions.pop(name)
        lines = [
            f'"""Types of the API. {NOTICE}"""',
            "# fmt: off\n# ruff: noqa",
            "from typing import Any, Literal, TypeAlias\n",
            "from typing_extensions import Required, TypedDict\n",
            "from .resource import DeclaredMetadata, Resource, ResourceOf, ResourceWith\n",
        ]
        methods = self.methods()
        return {"contract.py": "\n".join([*lines, *self.definitions.values()]) + "\n", "aio/typed.py": methods}

    def methods(self) -> str:
        """Also defines the types of the operations."""
        kinds = {f'Literal["{plural}"]': name for name, plural in self.contract.kinds.items()} | {"str": "Resource"}
        methods = {
            "call": [self.operation(operation) for operation in self.contract.operations],
            "get": [f"(self, plural: {plural}, name: str) -> {name}" for plural, name in kinds.items()],
            "list": [
                f"(self, plural: {plural}, *, selector: str | None = None) -> builtins.list[{name}]"
                for plural, name in kinds.items()
            ],
        }
        lines = [
            f'"""The signatures of `call`, `get` and `list`. {NOTICE}"""',
            "# fmt: off\n# ruff: noqa\n# mypy: disable-error-code=performance-limit",
            "import builtins\nfrom typing import Any, Literal, overload\n",
            "from ..contract import *\nfrom ..resource import Resource, ResourceOf",
            "from .connection import AsyncBody, AsyncUntyped, Headers\n\n",
            "class AsyncTyped(AsyncUntyped):",
            '    """The methods of `AsyncUntyped`, with the types that each operation and kind has."""',
        ]
        # `list` comes last, since it hides the type of that name.
        for method, signatures in methods.items():
            lines += [""] + [f"    @overload\n    async def {method}{signature}: ..." for signature in signatures]
            lines += [
                f"    async def {method}(self, *arguments: Any, **options: Any) -> Any:",
                f"        return await self._{method}(*arguments, **options)",
            ]
        return "\n".join(lines) + "\n"
