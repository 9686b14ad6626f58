import { isIdentifier } from "../studio/edit/lua";
import { freeName } from "../studio/edit/outline";
import { keyText, member, shifted } from "../studio/edit/write";
import type { Value } from "../studio/edit/write";

export type Keys = Record<string, Value | undefined>;

export interface ChartState {
  name: string;
  keys: Keys;
  states: ChartState[];
}

export interface ChartVariable {
  name: string;
  type: "bool" | "double" | "int" | "string";
  keys: Keys;
}

/** A statechart of another tool on its way to being an automaton. */
export interface Chart {
  name: string;
  initial?: string;
  states: ChartState[];
  transitions: Map<string, Keys>;
  /** By the name that the other tool has for them. */
  variables: Map<string, ChartVariable>;
  /** What could not be carried over, or behaves differently. */
  notes: string[];
}

/** Deeper states would exceed the nesting of a file. */
export const depthMax = 28;

export function emptyChart(name: string): Chart {
  return { name, states: [], transitions: new Map(), variables: new Map(), notes: [] };
}

export function identifier(name: string): string {
  const plain = name.replace(/\W+/g, "_").slice(0, 80);
  return isIdentifier(plain) ? plain : "_" + plain;
}

/** Names that scripts need for themselves. */
const builtIn = "value check changed emit log print now rand clamp math string table type silent".split(" ");

export function declare(chart: Chart, id: string, type: ChartVariable["type"], keys: Keys): ChartVariable {
  const taken = new Set([...builtIn, ...[...chart.variables.values()].map(({ name }) => name)]);
  const variable = chart.variables.get(id) ?? { name: freeName(identifier(id), taken), type, keys };
  chart.variables.set(id, variable);
  return variable;
}

/** Declares a variable with a value of JSON; false if no type holds it. */
export function declareValue(chart: Chart, id: string, value: unknown): boolean {
  if (typeof value !== "boolean" && typeof value !== "number" && typeof value !== "string") return false;
  const type = typeof value === "boolean" ? "bool" : typeof value === "number" ? "double" : "string";
  const { name } = declare(chart, id, type, { default: value });
  if (name !== id) chart.notes.push(`The variable ${id} is named ${name}.`);
  return true;
}

/** A guard that has no translation becomes an input, so that the automaton can still be tried. */
export function guardInput(chart: Chart, name: string, original: string, where: string): string {
  const input = declare(chart, name, "bool", { direction: "input", description: `Stands for the guard ${original}` });
  chart.notes.push(`${where}: the guard ${original} became the input ${input.name}.`);
  return input.name;
}

/** A line of a script that marks the place of what was left out. */
export function leftOut(chart: Chart, what: string, where: string): string {
  chart.notes.push(`${where}: ${what} is left out; a comment marks its place.`);
  return `-- not imported: ${what.replace(/\s+/g, " ")}`;
}

export function script(lines: readonly string[]): string | undefined {
  return lines.length ? lines.join("\n") + "\n" : undefined;
}

/** The keys of a transition that waits for one of some events, or else for its condition alone. */
export function trigger(events: readonly string[], condition: string | undefined): Keys {
  if (events.length === 0) return condition === undefined ? { type: "immediate" } : { condition };
  return { type: "event", event: events.length === 1 && !condition ? events[0] : { triggers: events, condition } };
}

export function addTransition(chart: Chart, name: string, keys: Keys): void {
  chart.transitions.set(freeName(identifier(name), new Set(chart.transitions.keys())), keys);
}

function section(key: string, entries: readonly string[]): string[] {
  return entries.length
    ? [`${keyText(key, "block")}:` + shifted(entries.map((entry) => "\n" + entry).join(""), 2)]
    : [];
}

function stateText({ name, keys, states }: ChartState): string {
  const lines = Object.entries(keys).flatMap(([key, value]) => value === undefined ? [] : member(key, value, "block"));
  return section(name, [...lines, ...section("states", states.map(stateText))])[0] ?? member(name, {}, "block");
}

/** The notes head the document as comments, so that they stay with it. */
export function documentOf(chart: Chart, format: string): string {
  const notes = [...new Set(chart.notes)].map((note) => `# - ${note.replace(/[\s\p{C}]+/gu, " ")}`);
  return [
    [`# Imported from ${format}.`, ...notes, "version: 0.0.1"],
    section("config", [member("name", chart.name, "block")]),
    section("automata", [
      ...chart.initial === undefined ? [] : [member("initial_state", chart.initial, "block")],
      ...section("states", chart.states.map(stateText)),
      ...section("transitions", [...chart.transitions].map(([name, keys]) => member(name, keys, "block"))),
    ]),
    section(
      "variables",
      [...chart.variables.values()].map(({ name, type, keys }) => member(name, { type, ...keys }, "block")),
    ),
  ].filter((lines) => lines.length).map((lines) => lines.join("\n") + "\n").join("\n");
}
