import type { Connection } from "./connection.js";
import { ApiError, type ErrorBody, errorOf, invalid, isTransient } from "./errors.js";
import type { Condition, Fields, Plural, Resource, Status } from "./resource.js";
import { Inbox, sleep, timeLimit } from "./streams.js";

/** "reset": forget all resources; those that exist follow as "created", then "synced". */
export type WatchEvent<R = Resource> =
  | { type: "created" | "updated" | "deleted"; resource: R; revision: number }
  | { type: "reset" }
  | { type: "synced"; revision: number };

export interface WatchOptions<P extends Plural = string> {
  /** Plural names; all kinds by default. */
  kinds?: readonly P[];
  selector?: string;
  /** Begin after this revision instead of with a listing. */
  since?: number;
  /** Ends the loop, without an error. */
  signal?: AbortSignal;
  /** Called when the connection is made or lost. Without it, a failure of the first attempt is thrown. */
  onState?: (connected: boolean) => void;
}

type Message<R> = Exclude<WatchEvent<R>, { type: "reset" }> | { type: "error"; error: ErrorBody };

const pauseMinMilliseconds = 100;
const pauseMaxMilliseconds = 3000;
/** Phases in which nothing more happens by itself, and that somebody has asked for. */
const resting = ["Completed", "Scheduled", "Stopped", "Paused", "Suspended", "Hibernated", "Hibernating"];

export async function* watch<R>(connection: Connection, options: WatchOptions): AsyncGenerator<WatchEvent<R>, void> {
  const { kinds, selector, signal, onState } = options;
  let since = options.since;
  let pause = pauseMinMilliseconds;
  let connected: boolean | undefined;
  const report = (state: boolean) => {
    if (state !== connected) onState?.(state);
    connected = state;
  };
  while (!signal?.aborted) {
    const began = Date.now();
    try {
      const query = { kinds: kinds?.join(",") || undefined, selector, since };
      const inbox = new Inbox(await connection.socket("/v1/watch", { query, signal }), signal);
      try {
        report(true);
        if (since === undefined) yield { type: "reset" };
        for await (const text of inbox) {
          const event = JSON.parse(text as string) as Message<R>;
          if (event.type === "error") throw errorOf(event.error);
          // A listing is not in the order of revisions, so there is none to resume from until it is complete.
          if (since !== undefined || event.type === "synced") since = event.revision;
          yield event;
        }
      } finally {
        inbox.close();
      }
    } catch (error) {
      if (signal?.aborted) return;
      if (!(error instanceof ApiError)) throw error;
      if (since !== undefined && error.code === "COMPACTED") {
        since = undefined;
        continue;
      }
      const passes = isTransient(error) || error.status === 410;
      if (!passes || (connected === undefined && !onState)) throw error;
    }
    if (signal?.aborted) return;
    report(false);
    if (Date.now() - began > pauseMaxMilliseconds) pause = pauseMinMilliseconds;
    await sleep(pause, signal);
    pause = Math.min(pause * 2, pauseMaxMilliseconds);
  }
}

export interface WaitOptions {
  /** 60 by default. */
  timeoutSeconds?: number;
  signal?: AbortSignal;
}

export function requireTimeout(timeoutSeconds: number): void {
  if (!(timeoutSeconds > 0 && timeoutSeconds <= 604_800)) {
    throw invalid("timeoutSeconds", `is ${timeoutSeconds}`, "more than 0, up to 604800");
  }
}

export async function wait<R extends Resource<unknown>>(
  connection: Connection,
  plural: string,
  name: string,
  until: string | ((resource: R) => boolean),
  { timeoutSeconds = 60, signal }: WaitOptions,
): Promise<R> {
  requireTimeout(timeoutSeconds);
  const title = `${plural}/${name}`;
  const holds = typeof until === "function" ? until : (resource: R) => hasReached(resource, until, title);
  const end = timeLimit(timeoutSeconds, signal);
  let last: R | undefined;
  try {
    for await (const event of watch<R>(connection, { kinds: [plural], signal: end.signal })) {
      if (event.type === "reset") last = undefined;
      else if (event.type !== "synced") {
        if (event.resource.metadata.name !== name) continue;
        last = event.type === "deleted" ? undefined : event.resource;
        if (last && holds(last)) return last;
      }
      if (!last && event.type !== "reset") throw new ApiError(404, "NOT_FOUND", `${title} does not exist`);
    }
  } finally {
    end.release();
  }
  if (signal?.aborted) throw signal.reason;
  throw new ApiError(408, "REQUEST_TIMEOUT", `after ${timeoutSeconds} s ${title} is ${stateOf(last?.status)}`);
}

function stateOf(status?: Status): string {
  return [status?.phase ?? "Pending", status?.message].filter(Boolean).join(": ");
}

/** Whether its status belongs to its current specification. */
export function isObserved({ metadata, status }: Resource<unknown>): boolean {
  return Object.keys(status ?? {}).length > 0 && (status.observedGeneration ?? Infinity) >= metadata.generation;
}

/** The rule of `aether wait` for a phase or "ready". Throws if the resource will not get there by itself. */
function hasReached(resource: Resource<unknown>, goal: string, title: string): boolean {
  if (!isObserved(resource)) return false;
  const { status } = resource;
  const updated = conditionOf(status, "Updated");
  // What is running then has the previous specification.
  const isOutdated = ["Running", "ready"].includes(goal) && updated?.status === "False";
  if (isOutdated && updated.reason === "RolledBack") {
    throw new ApiError(422, "FAILED_PRECONDITION", `${title} is rolled back: ${updated.message}`);
  }
  if (goal === "ready" ? isReady(resource) : status.phase === goal) return !isOutdated;
  // While the node takes a new version over, the phase is still that of the old one.
  const isRetried = status.nextRetryAt !== undefined || ["Installing", "Starting"].includes(status.reason ?? "");
  const hasFailed = ["Failed", "Error"].includes(status.phase ?? "") && !isRetried;
  if (hasFailed || conditionOf(status, "Ended")?.status === "True") {
    throw new ApiError(422, "FAILED_PRECONDITION", `${title} is ${stateOf(status)}`);
  }
  return false;
}

function isReady({ spec, status }: Resource<unknown>): boolean {
  const phase = status.phase ?? "";
  if (resting.includes(phase) || (phase === "Installed" && (spec as Fields).autostart === false)) return true;
  const ready = conditionOf(status, "Ready");
  return ready ? ready.status === "True" : ["Ready", "Running"].includes(phase);
}

function conditionOf(status: Status, type: string): Condition | undefined {
  return status.conditions?.find((each) => each.type === type);
}
