/** What the daemon refused, or why it could not be reached (then `status` is 0 and `code` is `UNAVAILABLE`). */
export class ApiError extends Error {
  override readonly name = "ApiError";
  /** The field or parameter that is wrong, such as `spec.limits.memory`. */
  readonly field?: string;
  /** What that field accepts. */
  readonly accepted?: string;
  /** Under this id the audit log and the daemon's log have the request. */
  readonly requestId?: string;

  constructor(
    readonly status: number,
    readonly code: string,
    message: string,
    details: { field?: string; accepted?: string; requestId?: string } = {},
  ) {
    super(message);
    this.field = details.field;
    this.accepted = details.accepted;
    this.requestId = details.requestId;
  }
}

/** The member `error` of an answer or of a WebSocket's message. */
export interface ErrorBody {
  code: string;
  message: string;
  field?: string;
  accepted?: string;
  requestId?: string;
}

const statuses: Record<string, number | undefined> = {
  INVALID: 400,
  UNAUTHENTICATED: 401,
  FORBIDDEN: 403,
  NOT_FOUND: 404,
  ALREADY_EXISTS: 409,
  CONFLICT: 409,
  COMPACTED: 410,
  FAILED_PRECONDITION: 422,
  APPROVAL_PENDING: 423,
  RATE_LIMITED: 429,
  UNAVAILABLE: 503,
};

/** Errors inside a stream have no status of their own, and get the one that their code usually has. */
export function errorOf(body: ErrorBody, status = statuses[body.code] ?? 500): ApiError {
  return new ApiError(status, body.code, body.message, body);
}

export function invalid(field: string, found: string, accepted: string): ApiError {
  return new ApiError(400, "INVALID", `${field} ${found}; accepted: ${accepted}`, { field, accepted });
}

export function unavailable(message: string): ApiError {
  return new ApiError(0, "UNAVAILABLE", message);
}

/** Whether the same request may succeed later, such as after a restart of the daemon. */
export function isTransient(error: unknown): boolean {
  if (!(error instanceof ApiError)) return false;
  return [0, 408, 429].includes(error.status) || (error.status >= 500 && error.status !== 501);
}

export async function refusal(response: Response): Promise<ApiError> {
  const text = await response.text().catch(() => "");
  try {
    const { error } = JSON.parse(text) as { error?: ErrorBody };
    if (typeof error?.message === "string") return errorOf(error, response.status);
  } catch {
    // Not the daemon's answer, but perhaps a proxy's.
  }
  const code = response.status > 501 ? "UNAVAILABLE" : "UNKNOWN";
  return new ApiError(response.status, code, `HTTP ${response.status}: ${text.trim().slice(0, 200)}`);
}
