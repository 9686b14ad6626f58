import { type BallotFields, type Choice, exactJson, latestBallots, signBallot, subjectOf } from "./ballots.js";
import type { Cancellable, Client } from "./client.js";
import type { InitiativeSpec, Schemas, SwarmSpec } from "./contract.js";
import { ApiError, invalid } from "./errors.js";
import { follow, Follower, type FollowOptions } from "./follow.js";
import type { SigningKey } from "./keys.js";
import { sleep, timeLimit } from "./streams.js";
import { requireTimeout, type WaitOptions } from "./watch.js";

type Initiative = Schemas["Initiative"];
type Person = { name: string; key?: string };

export interface ProposeOptions extends Cancellable {
  /** The key of the voter who pays the deposit. It is used only if the swarm requires one. */
  key?: SigningKey;
}

export interface VoteOptions extends Cancellable {
  key: SigningKey;
  reason?: string;
  /** Sign only if the initiative's digest starts with this. See `digestOf`. */
  digest?: string;
}

export interface AttestOptions extends VoteOptions {
  /** The score for feasibility, from 0 to 100. */
  feasibility?: number;
  /** The score for impact, from 0 to 100. */
  impact?: number;
}

export interface InitiativeWaitOptions extends WaitOptions {
  /** The state to wait for, "closed" by default. "validated" is reached in any other phase than `validating`. */
  until?: "closed" | "validated";
}

const openPhases = ["validating", "voting", "approved", "executing"];
const defaultMembers = ["m1", "m2", "m3", "m4"];
const depositAttemptsMax = 64;
const validationPollsMax = 30;
const pollMilliseconds = 100;

/** Whether an initiative can still change. Phases that this SDK does not know count as closed. */
export function isOpen({ phase }: { phase: string }): boolean {
  return openPhases.includes(phase);
}

/** Returns the person who has this key. As in the CLI, the key's own name does not have to be theirs. */
function holderOf<P extends Person>(key: SigningKey, people: P[], role: string): P {
  if (typeof key?.key !== "string") {
    throw invalid("key", "is not a key", "the result of generateKey, importKey or loadKey");
  }
  const holder = people.find((person) => person.key === key.key.toLowerCase());
  if (holder) return holder;
  const names = people.filter((person) => person.key).map(({ name }) => name).join(", ");
  const accepted = `the key of a ${role}: ${names || "there is none"}`;
  throw new ApiError(403, "FORBIDDEN", `key of ${key.name} is not that of a ${role}; accepted: ${accepted}`, {
    field: "key",
    accepted,
  });
}

/** Removes the private key, so that callers can pass a `SigningKey` as a voter or validator. */
function withoutPrivateKey<P extends Person>(person: P): P {
  return { ...person, privateKey: undefined };
}

/** Creates a swarm, and waits until it has a quorum unless it is stopped. */
export async function createSwarm(
  client: Client,
  name: string,
  requestedSpec: SwarmSpec,
  { timeoutSeconds = 60, signal }: WaitOptions,
): Promise<SwarmHandle> {
  requireTimeout(timeoutSeconds);
  const spec: SwarmSpec = {
    ...requestedSpec,
    members: requestedSpec.members ?? defaultMembers.map((member) => ({ name: member })),
    voters: requestedSpec.voters?.map(withoutPrivateKey),
    validators: requestedSpec.validators?.map(withoutPrivateKey),
  };
  await client.request("POST", "/v1/resources/swarms", { json: { kind: "Swarm", metadata: { name }, spec }, signal });
  const swarm = client.swarm(name);
  if (spec.stopped) return swarm;
  const deadline = Date.now() + timeoutSeconds * 1000;
  do {
    const state = await swarm.state({ signal });
    const failed = state.members.filter((member) => member.local && member.height === undefined && member.problem);
    if (failed.length > 0) {
      throw new ApiError(503, "UNAVAILABLE", failed.map((member) => `${member.name}: ${member.problem}`).join("; "));
    }
    if (state.quorum && state.height > 0) return swarm;
    await sleep(pollMilliseconds, signal);
  } while (Date.now() < deadline);
  throw new ApiError(408, "REQUEST_TIMEOUT", `after ${timeoutSeconds} s the members of swarm ${name} have no quorum`);
}

/** A swarm, as the members on the daemon's node see it. Ballots are signed here, and private keys are never sent. */
export class SwarmHandle {
  constructor(private readonly client: Client, readonly name: string) {}

  /** Returns the swarm's members, voters, rules and fingerprint. */
  state({ signal }: Cancellable = {}): Promise<Schemas["SwarmState"]> {
    return this.client.call("GET /v1/swarms/{name}/state", { params: { name: this.name }, signal });
  }

  /** Returns the open initiatives and the most recent closed ones. */
  async initiatives({ signal }: Cancellable = {}): Promise<Schemas["InitiativeSummary"][]> {
    return (await this.client.call("GET /v1/swarms/{name}/initiatives", { params: { name: this.name }, signal })).items;
  }

  initiative(id: number, { signal }: Cancellable = {}): Promise<Initiative> {
    return this.client.call("GET /v1/swarms/{name}/initiatives/{id}", { params: { name: this.name, id }, signal });
  }

  /**
   * Proposes an initiative. A string must be JSON, and is proposed byte for byte. Repeating a proposal that is still
   * open returns the same initiative.
   */
  async propose(proposal: InitiativeSpec | string, { key, signal }: ProposeOptions = {}): Promise<Initiative> {
    const text = typeof proposal === "string" ? proposal : exactJson("initiative", proposal);
    const send = (ballot?: Schemas["Ballot"]) => {
      const json = { initiative: text, ballot };
      return this.client.call("POST /v1/swarms/{name}/initiatives", { params: { name: this.name }, json, signal });
    };
    const state = await this.state({ signal });
    if (state.stake.deposit === 0) return await send();
    if (!key) {
      throw invalid(
        "key",
        `is missing, and swarm ${this.name} takes a deposit of ${state.stake.deposit}`,
        "a voter's key",
      );
    }
    const subject = await subjectOf(state.id, 0, text);
    let voter = holderOf(key, state.voters, "voter");
    for (let attempt = 1;; attempt++) {
      const number = (voter.number ?? 0) + 1;
      try {
        return await send(
          await signBallot({ subject, role: "proposer", name: voter.name, choice: "approve", number }, key),
        );
      } catch (error) {
        if (!(error instanceof ApiError && error.code === "FORBIDDEN") || attempt === depositAttemptsMax) throw error;
        // Another proposal of this voter may have taken the number.
        voter = holderOf(key, (await this.state({ signal })).voters, "voter");
        if ((voter.number ?? 0) < number) throw error;
      }
    }
  }

  /** Votes, or changes the vote of the key's holder. */
  async vote(id: number, choice: Choice, options: VoteOptions): Promise<Initiative> {
    return await this.castBallot(id, { role: "voter", choice, reason: options.reason }, options);
  }

  /** States, as a validator, whether the initiative should go to a vote. */
  async attest(id: number, choice: Choice, options: AttestOptions): Promise<Initiative> {
    const { reason, feasibility, impact } = options;
    return await this.castBallot(id, { role: "validator", choice, reason, feasibility, impact }, options);
  }

  /** Withdraws your own initiative before it is decided. */
  withdraw(id: number, { signal }: Cancellable = {}): Promise<Initiative> {
    return this.client.call("DELETE /v1/swarms/{name}/initiatives/{id}", { params: { name: this.name, id }, signal });
  }

  /** Waits until an initiative is closed, also across a restart of the daemon. Its `phase` tells how it has ended. */
  async wait(id: number, options: InitiativeWaitOptions = {}): Promise<Initiative> {
    const { until = "closed", timeoutSeconds = 60 } = options;
    if (until !== "closed" && until !== "validated") throw invalid("until", `is "${until}"`, "closed, validated");
    requireTimeout(timeoutSeconds);
    const { signal, release } = timeLimit(timeoutSeconds, options.signal);
    const follower = new Follower(this.client, this.name, { signal });
    let phase = "not known";
    let after = 0;
    try {
      for (let initiative = await follower.initiative(id); initiative; initiative = await follower.initiative(id)) {
        phase = initiative.phase;
        const isReached = until === "closed" ? !isOpen(initiative) : phase !== "validating";
        if (isReached) return initiative;
        after = (await follower.next(after)).pop()?.number ?? after;
      }
    } finally {
      release();
    }
    if (options.signal?.aborted) throw options.signal.reason;
    throw new ApiError(408, "REQUEST_TIMEOUT", `after ${timeoutSeconds} s initiative ${id} is ${phase}`);
  }

  /** Returns the events that the swarm keeps, oldest first. */
  async events({ after, signal }: Cancellable & { after?: number } = {}): Promise<Schemas["SwarmEvent"][]> {
    const params = { name: this.name };
    return (await this.client.call("GET /v1/swarms/{name}/audit", { params, query: { after }, signal })).items;
  }

  /** Yields the events that the swarm keeps, then each new one. It reconnects without skipping or repeating any. */
  follow(options: FollowOptions = {}): AsyncGenerator<Schemas["SwarmEvent"], void> {
    return follow(this.client, this.name, options);
  }

  /** Returns the proof of an initiative's state, which `verifyReceipt` of "aether/engine" checks. */
  receipt(id: number, { signal }: Cancellable = {}): Promise<Schemas["Receipt"]> {
    const params = { name: this.name, id };
    return this.client.call("GET /v1/swarms/{name}/initiatives/{id}/receipt", { params, signal });
  }

  /** Checks the initiative's phase and digest, then signs and sends a vote or an attestation. */
  private async castBallot(
    id: number,
    fields: Omit<BallotFields, "subject" | "name" | "number">,
    { key, digest, signal }: VoteOptions,
  ): Promise<Initiative> {
    if (digest !== undefined && !/^[0-9a-f]{1,64}$/i.test(digest)) {
      throw invalid("digest", `is "${digest}"`, "1 to 64 hex digits, the start of an initiative's digest");
    }
    const isVote = fields.role === "voter";
    const state = await this.state({ signal });
    const initiative = isVote ? await this.waitForValidation(id, state, signal) : await this.initiative(id, { signal });
    const phase = isVote ? "voting" : "validating";
    if (initiative.phase !== phase) {
      throw new ApiError(422, "FAILED_PRECONDITION", `initiative ${id} is ${initiative.phase}, not ${phase}`);
    }
    const subject = await subjectOf(initiative.swarm, id, initiative.proposal);
    if (!subject.startsWith(digest?.toLowerCase() ?? "")) {
      const message = `digest is ${digest}, but that of initiative ${id} is ${subject}: it is not what you have read`;
      throw new ApiError(409, "CONFLICT", message, { field: "digest" });
    }
    const names = isVote ? initiative.electorate.map(({ name }) => name) : initiative.validators;
    // The current keys count, not the keys from when the vote began.
    const currentPeople: Person[] = isVote ? state.voters : state.validators;
    const { name } = holderOf(key, currentPeople.filter((person) => names.includes(person.name)), fields.role);
    const previous = latestBallots(isVote ? initiative.votes : initiative.attestations).get(name);
    const json = await signBallot({ ...fields, subject, name, number: (previous?.number ?? 0) + 1 }, key);
    const params = { name: this.name, id };
    return await this.client.call("POST /v1/swarms/{name}/initiatives/{id}/ballots", { params, json, signal });
  }

  /** Returns the initiative after giving automata and apps a moment to validate it, as the CLI does. */
  private async waitForValidation(id: number, state: Schemas["SwarmState"], signal?: AbortSignal): Promise<Initiative> {
    const polls = state.validators.some(({ key }) => key === undefined) ? validationPollsMax : 0;
    let initiative = await this.initiative(id, { signal });
    for (let poll = 0; poll < polls && initiative.phase === "validating"; poll++) {
      await sleep(pollMilliseconds, signal);
      initiative = await this.initiative(id, { signal });
    }
    return initiative;
  }
}
