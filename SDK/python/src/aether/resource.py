import re
from typing import Any, Generic, TypeAlias, TypeVar

from typing_extensions import NotRequired, Required, TypedDict

from .connection import Connection, path, segment
from .errors import invalid

Spec = TypeVar("Spec")
Status = TypeVar("Status")


class DeclaredMetadata(TypedDict, total=False):
    name: Required[str]
    labels: dict[str, str]
    annotations: dict[str, str]
    approval: str


class Metadata(DeclaredMetadata):
    owner: str
    uid: str
    generation: int
    revision: int
    createdAt: str
    deletedAt: NotRequired[str]
    finalizers: NotRequired[list[str]]


class ResourceWith(TypedDict, Generic[Spec, Status]):
    apiVersion: str
    kind: str
    metadata: Metadata
    spec: Spec
    status: Status


ResourceOf: TypeAlias = ResourceWith[Spec, Any]
Resource: TypeAlias = ResourceWith[Any, Any]


class Untyped(Connection):
    """What `call`, `get` and `list` do; `contract.Typed` gives them their types."""

    def _call(self, operation: str, /, **options: Any) -> Any:
        method, _, template = operation.partition(" ")

        def fill(match: re.Match[str]) -> str:
            if match[1] not in options:
                raise invalid(match[1], "is missing", f"a value for {match[0]} in {template}")
            return segment(options.pop(match[1]))

        filled = re.sub(r"\{(\w+)\}", fill, template)
        return self.request(method, filled, **options)

    def _get(self, plural: str, name: str) -> Any:
        return self.request("GET", path("/v1/resources/{}/{}", plural, name))

    def _list(self, plural: str, *, selector: str | None = None) -> Any:
        items: list[Resource] = []
        page: dict[str, Any] = {}
        while not page or page.get("continue"):
            query = {"selector": selector, "limit": 1000, "continue": page.get("continue")}
            page = self.request("GET", path("/v1/resources/{}", plural), query=query)
            items += page["items"]
        return items
