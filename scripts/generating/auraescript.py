"""Generates the modules that AuraeScript programs import from proto/. They export the same names as Aurae's."""

import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from contract import ROOT
from google.protobuf.descriptor_pb2 import (
    DescriptorProto,
    EnumDescriptorProto,
    FieldDescriptorProto,
    FileDescriptorProto,
    FileDescriptorSet,
    ServiceDescriptorProto,
)

FOLDER = "Sources/Compatibility/Aurae/AuraeCommands/Embedded"
MODULES = {
    "aurae/cells/v0/cells.proto": "cells",
    "aurae/discovery/v0/discovery.proto": "discovery",
    "aurae/observe/v0/observe.proto": "observe",
    "aurae/vms/v0/vms.proto": "vms",
    "grpc/health/v1/health.proto": "grpc_health",
    "runtime/v1/api.proto": "cri",
}
# These are the scalar types that messages.ts can encode.
SCALARS = ["bool", "bytes", "int32", "int64", "string", "uint32", "uint64"]


def lower_first(name: str) -> str:
    return name[0].lower() + name[1:]


class Module:
    """Writes the TypeScript module for one .proto file."""

    def __init__(self, file: FileDescriptorProto) -> None:
        self.file = file

    def name(self, full_name: str) -> str:
        """Returns the TypeScript name of a protobuf type. A nested type is called `Outer_Inner`."""
        return full_name.removeprefix(f".{self.file.package}.").replace(".", "_")

    def kind(self, field: FieldDescriptorProto) -> str:
        """Returns a field's type as messages.ts expects it: the name of a message or enum, or a quoted scalar."""
        if field.type_name:
            return self.name(field.type_name)
        scalar = str(FieldDescriptorProto.Type.Name(field.type)).removeprefix("TYPE_").lower()
        if scalar not in SCALARS:
            sys.exit(f"{self.file.name}: {field.name} is a {scalar}; accepted: {', '.join(SCALARS)}")
        return f'"{scalar}"'

    def field(self, field: FieldDescriptorProto, message: DescriptorProto) -> str:
        """Returns the line that describes a field to messages.ts: its number, its type and any modifier."""
        entries = [entry for entry in message.nested_type if entry.options.map_entry]
        entry = next((entry for entry in entries if field.type_name.endswith(f".{entry.name}")), None)
        if entry and self.kind(entry.field[0]) != '"string"':
            sys.exit(f"{self.file.name}: the keys of {field.name} are not strings, which messages.ts needs")
        parts = [str(field.number), self.kind(entry.field[1] if entry else field)]
        if entry:
            parts.append('"map"')
        elif field.label == FieldDescriptorProto.LABEL_REPEATED:
            parts.append('"repeated"')
        elif field.HasField("oneof_index"):
            parts.append('"optional"')
        return f"  {field.json_name}: [{', '.join(parts)}],\n"

    def message(self, message: DescriptorProto, scope: str = "") -> Iterator[str]:
        """Yields the declarations of a message and of the types that are nested in it."""
        name = scope + message.name
        fields = "".join(self.field(field, message) for field in message.field)
        body = "\n" + fields if fields else ""
        yield f"export const {name}: MessageType = new MessageType(() => ({{{body}}}));\n"
        for values in message.enum_type:
            yield self.enum(values, name + "_")
        for inner in message.nested_type:
            if not inner.options.map_entry:
                yield from self.message(inner, name + "_")

    def enum(self, values: EnumDescriptorProto, scope: str = "") -> str:
        """Returns the declaration of an enum, with its conversions from and to JSON."""
        name = scope + values.name
        members = "".join(f"  {value.name} = {value.number},\n" for value in values.value)
        return (
            f"export enum {name} {{\n{members}  UNRECOGNIZED = -1,\n}}\n"
            f"export const {lower_first(name)}FromJSON = (value: unknown): {name} => enumFromJSON({name}, value);\n"
            f"export const {lower_first(name)}ToJSON = (value: {name}): string => enumToJSON({name}, value);\n"
        )

    def client(self, service: ServiceDescriptorProto) -> str:
        """Returns the client class of a service, with a method for each RPC."""
        text = f"export class {service.name}Client extends ServiceClient {{\n"
        text += f'  protected readonly service = "{self.file.package}.{service.name}";\n'
        for method in service.method:
            if method.client_streaming:
                sys.exit(f"{self.file.name}: {method.name} takes a stream, which calls.ts cannot send")
            call = "stream" if method.server_streaming else "unary"
            result = "AsyncIterable<Message>" if method.server_streaming else "Message"
            types = f"{self.name(method.input_type)}, {self.name(method.output_type)}"
            text += f"  {lower_first(method.name)}(request: Message = {{}}): Promise<{result}> {{\n"
            text += f'    return this.{call}("{method.name}", {types}, request);\n  }}\n'
        return text + "}\n"

    def text(self) -> str:
        """Returns the source of the whole module."""
        parts = [f'export const protobufPackage = "{self.file.package}";\n']
        parts += map(self.enum, self.file.enum_type)
        parts += [part for message in self.file.message_type for part in self.message(message)]
        parts += map(self.client, self.file.service)
        body = "\n".join(parts)
        enum_imports = "enumFromJSON, enumToJSON, " if "export enum " in body else ""
        return (
            f"// deno-fmt-ignore-file\n// Written by scripts/generate from proto/{self.file.name}; do not edit.\n\n"
            'import { ServiceClient } from "./calls.ts";\n'
            f'import {{ {enum_imports}type Message, MessageType }} from "./messages.ts";\n\n{body}'
        )


def files() -> dict[str, str]:
    """Runs protoc, and returns the source of each module by its path."""
    with tempfile.TemporaryDirectory() as folder:
        output = Path(folder) / "descriptors"
        subprocess.run(
            ["protoc", f"--proto_path={ROOT / 'proto'}", f"--descriptor_set_out={output}", *MODULES], check=True
        )
        schemas = FileDescriptorSet.FromString(output.read_bytes())
    return {f"{FOLDER}/{MODULES[file.name]}.ts": Module(file).text() for file in schemas.file}
