import { inline } from "./edit/write";

export function automatonTemplate(name: string): string {
  return `version: 0.0.1

config:
  name: ${inline(name, "block")}

automata:
  initial_state: idle
  states:
    idle: {}
`;
}

/** @param sources by id. */
export function systemTemplate(name: string, sources: readonly [id: string, source: string][]): string {
  return `version: 0.0.1

system:
  name: ${inline(name, "block")}
  automata:
${sources.map(([id, source]) => `    ${inline(id, "flow")}: ${inline({ source }, "block")}\n`).join("")}`;
}

/** A name as part of a file's name. */
export const fileStem = (name: string) => name.replace(/[^\p{L}\d_-]+/gu, "-").slice(0, 100) || "automaton";
