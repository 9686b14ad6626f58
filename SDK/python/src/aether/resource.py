from typing import Any, Generic, TypeAlias, TypeVar

from typing_extensions import NotRequired, Required, TypedDict

from .errors import ApiError

Spec = TypeVar("Spec")
Status = TypeVar("Status")

# Phases in which nothing more happens by itself, and that somebody has asked for.
RESTING = ("Completed", "Scheduled", "Stopped", "Paused", "Suspended", "Hibernated", "Hibernating")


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


def is_observed(resource: Resource) -> bool:
    """Whether its status belongs to its current specification."""
    generation = resource["metadata"]["generation"]
    status = resource.get("status") or {}
    return bool(status and status.get("observedGeneration", generation) >= generation)


def has_reached(resource: Resource, goal: str, title: str) -> bool:
    """The rule of `aether wait` for a phase or "ready". Raises ApiError if the resource will not get there by itself."""
    if not is_observed(resource):
        return False
    status = resource["status"]
    phase = status.get("phase")
    conditions = {condition["type"]: condition for condition in status.get("conditions", [])}
    updated = conditions.get("Updated", {})
    # What is running then has the previous specification.
    is_outdated = goal in ("Running", "ready") and updated.get("status") == "False"
    if is_outdated and updated.get("reason") == "RolledBack":
        raise ApiError(422, "FAILED_PRECONDITION", f"{title} is rolled back: {updated['message']}")
    if phase == goal or (goal == "ready" and is_ready(resource, conditions.get("Ready"))):
        return not is_outdated
    # While the node takes a new version over, the phase is still that of the old one.
    is_retried = "nextRetryAt" in status or status.get("reason") in ("Installing", "Starting")
    if conditions.get("Ended", {}).get("status") == "True" or (phase in ("Failed", "Error") and not is_retried):
        raise ApiError(422, "FAILED_PRECONDITION", f"{title} is {state_of(resource)}")
    return False


def is_ready(resource: Resource, condition: dict[str, str] | None) -> bool:
    phase = resource["status"].get("phase")
    if phase in RESTING or (phase == "Installed" and resource["spec"].get("autostart") is False):
        return True
    return condition["status"] == "True" if condition else phase in ("Ready", "Running")
