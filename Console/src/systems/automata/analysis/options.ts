// The options of `aether automaton analyze`, as they are typed.
import type { AnalyzeOptions } from "aether/engine";

/** Each has one entry per line. */
export const lists = [
  { flag: "invariant", label: "Invariants", hint: "Must hold in every marking: not (ann.eating and bob.eating)" },
  { flag: "goal", label: "Goals", hint: "Must hold in some marking: bob.eating" },
  {
    flag: "resource",
    label: "Shared resources",
    hint: "Renames a resource so that automata share it: ann.first_fork=left",
  },
  { flag: "capacity", label: "Capacities", hint: "How many automata may hold a resource at once: left=2" },
  { flag: "wire", label: "Further wires", hint: "From an output to an input: A.out.x->B.in.y" },
] as const;

export type Typed = Partial<Record<typeof lists[number]["flag"] | "max-markings", string>>;

const linesOf = (text = "") => text.split("\n").map((line) => line.trim()).filter(Boolean);

function pairs(label: string, text: string | undefined): [string, string][] {
  return linesOf(text).map((line) => {
    const equals = line.indexOf("=");
    if (equals < 1) throw new Error(`${label}: "${line}" has no name; accepted: NAME=VALUE`);
    return [line.slice(0, equals), line.slice(equals + 1)];
  });
}

/** Throws for what the engine could not be asked; it checks names and statements itself. */
export function optionsOf(typed: Typed): AnalyzeOptions {
  const capacities = pairs("Capacities", typed.capacity).map(([name, count]) => {
    if (!/^\d+$/.test(count)) throw new Error(`Capacities: ${name} is "${count}"; accepted: a whole number from 1`);
    return [name, Number(count)] as const;
  });
  return {
    invariants: linesOf(typed.invariant),
    goals: linesOf(typed.goal),
    wires: linesOf(typed.wire),
    resources: Object.fromEntries(pairs("Shared resources", typed.resource)),
    capacities: Object.fromEntries(capacities),
    maxMarkings: typed["max-markings"] ? Number(typed["max-markings"]) : undefined,
  };
}

export function commandOf(file: string, typed: Typed): string[] {
  const flags = Object.entries(typed).flatMap(([flag, text]) => linesOf(text).flatMap((line) => [`--${flag}`, line]));
  return ["automaton", "analyze", file, ...flags];
}

const keyOf = (draft: string) => `aether.analysis.${draft}`;

export function storedOptions(draft: string): Typed {
  try {
    const stored: object = JSON.parse(localStorage.getItem(keyOf(draft)) ?? "{}");
    return Object.fromEntries(Object.entries(stored).filter(([, text]) => typeof text === "string"));
  } catch {
    return {};
  }
}

export function storeOptions(draft: string, typed: Typed): void {
  localStorage.setItem(keyOf(draft), JSON.stringify(typed));
}
