from typing import Any, Generic, TypeAlias, TypeVar

from typing_extensions import NotRequired, Required, TypedDict

from .errors import ApiError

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


def state_of(resource: Resource | None) -> str:
    status = resource["status"] if resource else {}
    return ": ".join(filter(None, [status.get("phase", "Pending"), status.get("message")]))


def has_reached(resource: Resource, phase: str, title: str) -> bool:
    """The rule of `aether wait --for phase=PHASE`. Raises ApiError if the resource can no longer reach the phase."""
    status = resource["status"]
    generation = resource["metadata"]["generation"]
    if status.get("observedGeneration", generation) < generation:
        return False
    conditions = {condition["type"]: condition for condition in status.get("conditions", [])}
    updated = conditions.get("Updated", {})
    # What is running then has the previous specification.
    is_outdated = phase == "Running" and updated.get("status") == "False"
    if is_outdated and updated.get("reason") == "RolledBack":
        raise ApiError(422, "FAILED_PRECONDITION", f"{title} is rolled back: {updated['message']}")
    if status.get("phase") == phase:
        return not is_outdated
    if conditions.get("Ended", {}).get("status") == "True":
        raise ApiError(422, "FAILED_PRECONDITION", f"{title} is {state_of(resource)}")
    return False
