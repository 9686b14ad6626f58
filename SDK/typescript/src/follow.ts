// Follows a swarm's audit log by long polling: the daemon holds each request until there is a new event.
import { requireInteger } from "./ballots.js";
import { type Connection, path, type Query } from "./connection.js";
import type { Schemas } from "./contract.js";
import { ApiError, isTransient, unavailable } from "./errors.js";
import { sleep, timeLimit } from "./streams.js";

type SwarmEvent = Schemas["SwarmEvent"];

/** The numbers of the first and the last event that were missed. */
export interface Gap {
  first: number;
  last: number;
}

export interface FollowOptions {
  /** Begin after the event with this number; by default with the oldest that the swarm keeps. */
  after?: number;
  /** Ends the loop, without an error. */
  signal?: AbortSignal;
  /** Called when the connection is made or lost. Without it, a failure of the first attempt is thrown. */
  onState?: (connected: boolean) => void;
  /** Called when the swarm no longer keeps the next events. Without it, that is thrown as `COMPACTED`. */
  onGap?: (gap: Gap) => void;
}

const longPollSeconds = 30;
/** A response that is this much overdue counts as a lost connection. */
const graceSeconds = 15;
const pauseMinMilliseconds = 100;
const pauseMaxMilliseconds = 3000;

/** Reads from one swarm, and tries again when the connection is lost. */
export class Follower {
  private connected?: boolean;
  private swarmId?: string;

  constructor(
    private readonly connection: Connection,
    private readonly name: string,
    private readonly options: Pick<FollowOptions, "signal" | "onState">,
  ) {}

  /**
   * Waits for the events after a number. Without a number it returns the events that the swarm keeps. The list is empty
   * if none has arrived in time, or the signal has aborted.
   */
  async next(after?: number): Promise<SwarmEvent[]> {
    const wait = after === undefined ? 0 : longPollSeconds;
    const answer = await this.withRetries(async () => {
      this.requireSameSwarm((await this.get<Schemas["SwarmState"]>("state")).id);
      this.reportConnection(true);
      return await this.get<{ items: SwarmEvent[] }>("audit", { after, wait }, wait);
    });
    if (answer?.items.length === 0) await sleep(pauseMinMilliseconds, this.options.signal);
    return answer?.items ?? [];
  }

  /** Returns an initiative, or `undefined` once the signal has aborted. */
  initiative(id: number): Promise<Schemas["Initiative"] | undefined> {
    return this.withRetries(async () => {
      const initiative = await this.get<Schemas["Initiative"]>(path`initiatives/${id}`);
      this.requireSameSwarm(initiative.swarm);
      this.reportConnection(true);
      return initiative;
    });
  }

  /** Throws if the swarm has been recreated, since the new one numbers its events and initiatives from 1 again. */
  private requireSameSwarm(swarmId: string): void {
    this.swarmId ??= swarmId;
    if (swarmId !== this.swarmId) throw new ApiError(409, "CONFLICT", `swarm ${this.name} has been recreated`);
  }

  private reportConnection(connected: boolean): void {
    if (connected !== this.connected) this.options.onState?.(connected);
    this.connected = connected;
  }

  /** Repeats `attempt` with back-off after transient errors. Returns `undefined` once the signal has aborted. */
  private async withRetries<T>(attempt: () => Promise<T>): Promise<T | undefined> {
    const { signal, onState } = this.options;
    for (let pause = pauseMinMilliseconds; !signal?.aborted; pause = Math.min(pause * 2, pauseMaxMilliseconds)) {
      try {
        return await attempt();
      } catch (error) {
        if (signal?.aborted) break;
        const isUnreportedFirstFailure = this.connected === undefined && !onState;
        if (!isTransient(error) || isUnreportedFirstFailure) throw error;
      }
      this.reportConnection(false);
      await sleep(pause, signal);
    }
    return undefined;
  }

  /** Gets a route of the swarm. `heldSeconds` is how long the daemon may hold the request. */
  private async get<T>(route: string, query?: Query, heldSeconds = 0): Promise<T> {
    const seconds = heldSeconds + graceSeconds;
    const { signal, release } = timeLimit(seconds, this.options.signal);
    try {
      return await this.connection.request<T>("GET", path`/v1/swarms/${this.name}/` + route, { query, signal });
    } catch (error) {
      throw signal.aborted ? unavailable(`the daemon has not answered in ${seconds} s`) : error;
    } finally {
      release();
    }
  }
}

/** Yields a swarm's events in order, and reports gaps. See `SwarmHandle.follow`. */
export async function* follow(
  connection: Connection,
  name: string,
  options: FollowOptions,
): AsyncGenerator<SwarmEvent, void> {
  const { signal, onGap } = options;
  let after = options.after;
  if (after !== undefined) requireInteger("after", after, 0, Number.MAX_SAFE_INTEGER);
  const follower = new Follower(connection, name, options);
  while (!signal?.aborted) {
    for (const event of await follower.next(after)) {
      if (after !== undefined && event.number > after + 1) {
        const gap = { first: after + 1, last: event.number - 1 };
        if (!onGap) {
          throw new ApiError(410, "COMPACTED", `swarm ${name} no longer keeps events ${gap.first} to ${gap.last}`);
        }
        onGap(gap);
      }
      if (signal?.aborted) return;
      after = event.number;
      yield event;
    }
    // A swarm that had no events begins with 1.
    after ??= 0;
  }
}
