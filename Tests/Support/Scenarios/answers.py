"""Holds what the daemon answers against schemas/."""

import functools

import jsonschema
import yaml
from node import PROJECT, read


def closed(schema, components):
    """The schema of OpenAPI as JSON Schema that refuses members which it does not name."""
    if "$ref" in schema:
        return closed(components[schema["$ref"].split("/")[-1]], components)
    if "allOf" in schema:
        parts = [closed(part, components) for part in schema["allOf"]]
        return parts[0] | {"properties": {name: field for part in parts for name, field in part["properties"].items()}}
    result = {
        key: closed(schema[key], components) if isinstance(schema[key], dict) else schema[key]
        for key in schema.keys() & {"items", "additionalProperties", "type", "enum", "required"}
    }
    if "properties" in schema:
        result = {"additionalProperties": False} | result
        result["properties"] = {name: closed(field, components) for name, field in schema["properties"].items()}
    return {"anyOf": [result, {"type": "null"}]} if schema.get("nullable") else result


@functools.cache
def validator(file, name):
    components = yaml.safe_load(read(f"{PROJECT}/schemas/{file}.yaml"))["components"]["schemas"]
    return jsonschema.Draft202012Validator(closed(components[name], components))


def described(answer, file, name):
    """The answer, if it has the fields of that component and no others."""
    validator(file, name).validate(answer)
    return answer
