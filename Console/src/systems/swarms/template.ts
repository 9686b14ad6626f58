// The text of the template editor, and the resources that it stands for.
import { Document, isSeq, parseAllDocuments, visit } from "yaml";
import type { Manifest } from "aether";
import { fromConfiguration, isConfiguration, type Person, type SwarmDocument } from "./configuration";
import { type HeldKey, makeKey, type NewKey } from "./keyring";

export const defaultThreshold = "2/3";

export const plain = `kind: Swarm
metadata:
  name: release
spec:
  # Without members, m1 to m4 run on this node. Voters without a key get one in this browser.
  voters:
    - { name: ada, stake: 1000 }
    - { name: bob, stake: 1000 }
    - { name: cy, stake: 1000 }
  voting:
    tally: hybrid
    threshold: 2/3
    period: 24h
`;

export function textOf(swarm: SwarmDocument): string {
  const document = new Document(JSON.parse(JSON.stringify(swarm)));
  visit(document, { Map: (_, map, path) => void (map.flow = isSeq(path.at(-1))) });
  return document.toString();
}

export interface Template {
  swarm: SwarmDocument;
  /** Applied with it, such as the automaton of a validator. */
  others: Manifest[];
  isConverted: boolean;
}

export const founders = (count: number) => Array.from({ length: count }, (_, at) => ({ name: `m${at + 1}` }));

/** Throws what is wrong, as far as the page needs it right; the daemon checks the rest. */
export function readTemplate(text: string): Template {
  const parsed = [...parseAllDocuments(text)];
  for (const { errors } of parsed) if (errors.length > 0) throw errors[0];
  const documents = parsed.map((document) => document.toJS()).filter((document) => document != null);
  const swarms = documents.filter((document) => document.kind === "Swarm" || isConfiguration(document));
  if (swarms.length !== 1) {
    throw new Error(`There are ${swarms.length} swarms; accepted: one Swarm, or a configuration of Aether Swarm`);
  }
  const isConverted = isConfiguration(swarms[0]);
  const given: SwarmDocument = isConverted ? fromConfiguration(swarms[0]) : swarms[0];
  const spec = { members: founders(4), ...given.spec };
  for (const list of ["members", "voters", "validators", "agents"] as const) {
    const people = spec[list] ?? [];
    if (!Array.isArray(people) || people.length > 256 || !people.every((person) => typeof person?.name === "string")) {
      throw new Error(`spec.${list} is not a list of up to 256 entries with a name`);
    }
  }
  return { swarm: { ...given, spec }, others: documents.filter((document) => document !== swarms[0]), isConverted };
}

/** Sets one field of the Swarm, and keeps the comments. */
export function withField(text: string, path: string[], value: unknown): string {
  return [...parseAllDocuments(text)].map((document) => {
    if (document.get("kind") === "Swarm") {
      document.setIn(path, document.createNode(value, { flow: Array.isArray(value) }));
    }
    return document.toString();
  }).join("");
}

const needsKey = (person: Person) => !["key", "automaton", "app", "agent"].some((field) => field in person);

/** Gives people without a key the one of their name in this browser, or else a new one, which `made` remembers. */
export async function withKeys({ swarm, others }: Template, held: HeldKey[], made: Map<string, Promise<NewKey>>) {
  const spec = { ...swarm.spec };
  const fresh = new Set<NewKey>();
  const keyOf = async (name: string) => {
    const known = held.find((key) => key.name === name);
    if (known) return known.key;
    const making = made.get(name) ?? makeKey(name);
    made.set(name, making);
    fresh.add(await making);
    return (await making).key;
  };
  for (const list of ["voters", "validators"] as const) {
    spec[list] &&= await Promise.all(
      (spec[list] ?? []).map(async (person) =>
        needsKey(person) ? { ...person, key: await keyOf(person.name) } : person
      ),
    );
  }
  return { documents: [{ ...swarm, spec }, ...others], fresh: [...fresh] };
}

/** The least whole part of `total` that reaches a threshold such as 0.7 or "2/3", without rounding. */
export function least(total: number, threshold: unknown): number | undefined {
  const [, whole, places = "", divisor] = /^(\d+)(?:\.(\d+)|\/([1-9]\d*))?$/.exec(String(threshold)) ?? [];
  if (whole === undefined || !Number.isSafeInteger(total)) return undefined;
  const denominator = BigInt(divisor ?? "1".padEnd(places.length + 1, "0"));
  return Number((BigInt(total) * BigInt(whole + places) + denominator - 1n) / denominator);
}

/** How many of the largest stakes reach `needed`. */
export function fewest(stakes: number[], needed: number): number {
  let sum = 0;
  return [...stakes].sort((a, b) => b - a).findIndex((stake) => (sum += stake) >= needed) + 1;
}
