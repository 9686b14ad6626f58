// Following a swarm's audit log, with requests that the daemon holds until there is a new event.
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

const holdSeconds = 30;
/** An answer that is this late counts as a lost connection. */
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

  /** Waits for events after a number, or without one returns those that are kept. None once the signal has aborted. */
  async next(after?: number): Promise<SwarmEvent[]> {
    const wait = after === undefined ? 0 : holdSeconds;
    const answer = await this.persist(async () => {
      this.requireSame((await this.get<Schemas["SwarmState"]>("state")).id);
      this.report(true);
      return await this.get<{ items: SwarmEvent[] }>("audit", { after, wait }, wait);
    });
    if (answer?.items.length === 0) await sleep(pauseMinMilliseconds, this.options.signal);
    return answer?.items ?? [];
  }

  /** `undefined` once the signal has aborted. */
  initiative(id: number): Promise<Schemas["Initiative"] | undefined> {
    return this.persist(async () => {
      const initiative = await this.get<Schemas["Initiative"]>(path`initiatives/${id}`);
      this.requireSame(initiative.swarm);
      this.report(true);
      return initiative;
    });
  }

  /** Another swarm of the same name numbers its events and initiatives from 1 again. */
  private requireSame(swarmId: string): void {
    this.swarmId ??= swarmId;
    if (swarmId !== this.swarmId) throw new ApiError(409, "CONFLICT", `swarm ${this.name} has been recreated`);
  }

  private report(connected: boolean): void {
    if (connected !== this.connected) this.options.onState?.(connected);
    this.connected = connected;
  }

  private async persist<T>(attempt: () => Promise<T>): Promise<T | undefined> {
    const { signal, onState } = this.options;
    for (let pause = pauseMinMilliseconds; !signal?.aborted; pause = Math.min(pause * 2, pauseMaxMilliseconds)) {
      try {
        return await attempt();
      } catch (error) {
        if (signal?.aborted) break;
        if (!isTransient(error) || (this.connected === undefined && !onState)) throw error;
      }
      this.report(false);
      await sleep(pause, signal);
    }
    return undefined;
  }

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
