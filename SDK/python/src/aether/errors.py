import json
from collections.abc import Mapping
from typing import Any

STATUSES = {
    "INVALID": 400,
    "UNAUTHENTICATED": 401,
    "FORBIDDEN": 403,
    "NOT_FOUND": 404,
    "ALREADY_EXISTS": 409,
    "CONFLICT": 409,
    "COMPACTED": 410,
    "FAILED_PRECONDITION": 422,
    "APPROVAL_PENDING": 423,
    "RATE_LIMITED": 429,
    "UNAVAILABLE": 503,
}


class ApiError(Exception):
    """What the daemon refused, or why it could not be reached (then `status` is 0 and `code` is UNAVAILABLE)."""

    def __init__(
        self,
        status: int,
        code: str,
        message: str,
        field: str | None = None,
        accepted: str | None = None,
        request_id: str | None = None,
    ) -> None:
        super().__init__(status, code, message)
        self.status, self.code, self.message = status, code, message
        self.field, self.accepted, self.request_id = field, accepted, request_id

    def __str__(self) -> str:
        return self.message


def error_of(body: Mapping[str, Any], status: int | None = None) -> ApiError:
    """Errors inside a stream have no status of their own, and get the one that their code usually has."""
    status = status or STATUSES.get(body["code"], 500)
    return ApiError(
        status, body["code"], body["message"], body.get("field"), body.get("accepted"), body.get("requestId")
    )


def refusal(status: int, answer: bytes) -> ApiError:
    try:
        return error_of(json.loads(answer)["error"], status)
    except (ValueError, KeyError, TypeError):
        # Not the daemon's answer, but perhaps a proxy's.
        text = answer.decode(errors="replace").strip()[:200]
        return ApiError(status, "UNAVAILABLE" if status > 501 else "UNKNOWN", f"HTTP {status}: {text}")


def invalid(field: str, found: str, accepted: str) -> ApiError:
    return ApiError(400, "INVALID", f"{field} {found}; accepted: {accepted}", field, accepted)


def unavailable(message: str) -> ApiError:
    return ApiError(0, "UNAVAILABLE", message)


def is_transient(error: ApiError) -> bool:
    """Whether the same request may succeed later, such as after a restart of the daemon."""
    return error.status in (0, 408, 429) or (error.status >= 500 and error.status != 501)
