import { hex, utf8 } from "@/data/bytes";
import { type HeldKey, sign } from "./keyring";
import type { Ballot, Choice } from "./types";

/** What a ballot's text says (docs/reference/swarms.md, API). */
export interface BallotFields {
  subject: string;
  role: "voter" | "validator" | "proposer";
  name: string;
  choice: Choice;
  number: number;
  reason?: string;
  feasibility?: number;
  impact?: number;
}

/** Computed here, so that a signature covers the words that the page shows. A proposer has 0 as the id. */
export async function subjectOf(swarm: string, id: number, proposal: string): Promise<string> {
  return hex(new Uint8Array(await crypto.subtle.digest("SHA-256", utf8(`${swarm} ${id} ${proposal}`))));
}

export async function signBallot(fields: BallotFields, key: HeldKey): Promise<Ballot> {
  const text = JSON.stringify(fields);
  return { text, signature: await sign(key, `aether ballot\n${text}`) };
}

/** The last ballot of each person. */
export function latestBallots(ballots: Ballot[]): Map<string, BallotFields & Ballot> {
  return new Map(ballots.map((ballot) => {
    const fields = JSON.parse(ballot.text) as BallotFields;
    return [fields.name, { ...fields, ...ballot }];
  }));
}

/** Those of the people whose keys this browser holds. */
export function signers<Person extends { key?: string }>(people: Person[], keys: HeldKey[]) {
  return people.flatMap((person) => keys.filter(({ key }) => key === person.key).map((held) => ({ ...person, held })));
}
