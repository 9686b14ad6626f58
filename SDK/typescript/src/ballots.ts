// Builds and signs the ballots of a swarm's voters and validators (docs/reference/swarms.md, API), without the network.
import type { Schemas } from "./contract.js";
import { invalid } from "./errors.js";
import { hexOf, sign, type SigningKey, subtle } from "./keys.js";
import { bytesOf } from "./streams.js";

type Ballot = Schemas["Ballot"];
export type Choice = "approve" | "reject" | "abstain";

/** The fields in the signed text of a ballot. */
export interface BallotFields {
  /** The result of `subjectOf`, which identifies what the ballot is about. */
  subject: string;
  role: "voter" | "validator" | "proposer";
  name: string;
  choice: Choice;
  /** The sequence number, which must be higher than that of the signer's previous ballot. */
  number: number;
  reason?: string;
  feasibility?: number;
  impact?: number;
}

const choices = ["approve", "reject", "abstain"];
const textBytesMax = 2048;

/**
 * Returns the hash that binds a ballot to a swarm's ID, an initiative and the exact text of its proposal. A deposit has
 * 0 as the `id`.
 */
export async function subjectOf(swarm: string, id: number, proposal: string): Promise<string> {
  return hexOf(await subtle().digest("SHA-256", bytesOf(`${swarm} ${id} ${proposal}`)));
}

/** Returns the digest that `aether swarm show` prints, computed from the proposal's text. */
export function digestOf(initiative: Pick<Schemas["Initiative"], "swarm" | "id" | "proposal">): Promise<string> {
  return subjectOf(initiative.swarm, initiative.id, initiative.proposal);
}

/** Validates the fields, and returns them as JSON together with the key's signature. */
export async function signBallot(fields: BallotFields, key: SigningKey): Promise<Ballot> {
  if (!choices.includes(fields.choice)) throw invalid("choice", `is "${fields.choice}"`, choices.join(", "));
  requireInteger("number", fields.number, 0, Number.MAX_SAFE_INTEGER);
  for (const score of ["feasibility", "impact"] as const) {
    const value = fields[score];
    if (value !== undefined) requireInteger(score, value, 0, 100);
  }
  const text = exactJson("reason", fields);
  const size = bytesOf(text).length;
  if (size > textBytesMax) {
    throw invalid("reason", `makes the ballot ${size} bytes long`, `a ballot of up to ${textBytesMax} bytes in UTF-8`);
  }
  return { text, signature: await sign(key, bytesOf(`aether ballot\n${text}`)) };
}

/** Returns the last ballot of each person, by name. The signatures are not checked. */
export function latestBallots(ballots: readonly Ballot[]): Map<string, BallotFields & Ballot> {
  return new Map(ballots.map((ballot) => {
    const fields = JSON.parse(ballot.text) as BallotFields;
    return [fields.name, { ...fields, number: fields.number ?? 0, ...ballot }];
  }));
}

export function requireInteger(field: string, value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return;
  throw invalid(field, `is ${value}`, `an integer from ${min} to ${max}`);
}

/**
 * Serializes a value as JSON, and refuses values that would be signed as something else: `JSON.stringify` writes NaN as
 * null, and UTF-8 cannot encode an unpaired surrogate.
 */
export function exactJson(field: string, content: unknown): string {
  return JSON.stringify(content, (_, value: unknown) => {
    if (typeof value === "bigint" || (typeof value === "number" && !Number.isFinite(value))) {
      throw invalid(field, `contains the ${typeof value} ${value}`, "finite values of the type number");
    }
    if (typeof value === "string" && /\p{Surrogate}/u.test(value)) {
      throw invalid(field, "contains an unpaired surrogate", "valid Unicode");
    }
    return value;
  });
}
