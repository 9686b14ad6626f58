// What the voters and validators of a swarm sign (docs/reference/swarms.md, API). Nothing here uses the network.
import type { Schemas } from "./contract.js";
import { invalid } from "./errors.js";
import { hexOf, sign, type SigningKey, subtle } from "./keys.js";
import { bytesOf } from "./streams.js";

type Ballot = Schemas["Ballot"];
export type Choice = "approve" | "reject" | "abstain";

/** What a ballot's text says. */
export interface BallotFields {
  /** From `subjectOf`. */
  subject: string;
  role: "voter" | "validator" | "proposer";
  name: string;
  choice: Choice;
  /** Higher than that of the signer's previous ballot. */
  number: number;
  reason?: string;
  feasibility?: number;
  impact?: number;
}

const choices = ["approve", "reject", "abstain"];
const textBytesMax = 2048;

/** Binds a ballot to a swarm's ID, an initiative and the exact text of its proposal. A deposit has 0 as the `id`. */
export async function subjectOf(swarm: string, id: number, proposal: string): Promise<string> {
  return hexOf(await subtle().digest("SHA-256", bytesOf(`${swarm} ${id} ${proposal}`)));
}

/** The digest that `aether swarm show` prints, computed from the proposal's text. */
export function digestOf(initiative: Pick<Schemas["Initiative"], "swarm" | "id" | "proposal">): Promise<string> {
  return subjectOf(initiative.swarm, initiative.id, initiative.proposal);
}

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

/** The last ballot of each person, by name. The signatures are not checked. */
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

/** Refuses what would be signed as something else: `JSON.stringify` writes NaN as null, and UTF-8 has no surrogates. */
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
