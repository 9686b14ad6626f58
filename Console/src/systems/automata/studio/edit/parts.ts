import type { Part } from "../../graph/highlights";
import { entryOf, find, freeName, names, outline, snippetOf, withEntries, withEntry, written } from "./outline";
import type { Entry } from "./outline";
import { renamed, stateMentions, variableMentions, wireEnd, withoutType } from "./references";
import { column, commentsStart, removed, spliced, withField } from "./splice";
import { children, field, isSet, listed, parse, Refusal, textOf } from "./tree";
import type { Item, Path, Tree } from "./tree";
import { shifted } from "./write";
import type { Value } from "./write";

const sections: Record<Part["kind"], Path> = {
  state: ["automata", "states"],
  transition: ["automata", "transitions"],
  variable: ["variables"],
  automaton: ["system", "automata"],
  wire: ["system", "wiring"],
};

function sectionOf(tree: Tree, kind: Part["kind"], parent: string | undefined): [Item, Path] {
  if (kind !== "state" || parent === undefined) return [tree.root, sections[kind]];
  return [entryOf(tree, { kind, name: parent }).body, ["states"]];
}

/** Adds a part at the end of its section; a state may get a `parent`. */
export function added(text: string, part: Part, keys: Record<string, Value | undefined>, parent?: string): string {
  const tree = parse(text);
  if (part.kind !== "wire") return withEntry(tree, ...sectionOf(tree, part.kind, parent), part.name, keys);
  const wiring = field(tree.root, ...sections.wire);
  if (wiring?.value.kind === "list") return withField(tree, wiring, [children(wiring).length], keys);
  return added(withField(tree, tree.root, sections.wire, []), part, keys);
}

/** Sets a key of a part, or of the document; undefined removes it. */
export function withKey(text: string, part: Part | undefined, path: Path, value: Value | undefined): string {
  const tree = parse(text);
  return withField(tree, part ? entryOf(tree, part).body : tree.root, path, value);
}

/** The states with these names and all states inside them. */
export function withDescendants(tree: Tree, roots: readonly string[]): Set<string> {
  const inside = new Map<string | undefined, string[]>();
  for (const { name, parent } of outline(tree, "state")) inside.set(parent, [...inside.get(parent) ?? [], name]);
  const all = new Set(roots);
  // A set's iterator also visits what is added meanwhile.
  for (const name of all) inside.get(name)?.forEach((child) => all.add(child));
  return all;
}

/** The items, with the section `states` of a state in the place of its entries if none of them stays. */
function withEmptied(tree: Tree, items: readonly Item[]): Item[] {
  const gone = new Set(items);
  const emptied = outline(tree, "state").flatMap((state) => field(state.body, "states") ?? [])
    .filter((section) => children(section).length > 0 && children(section).every((item) => gone.has(item)));
  return [...items.filter((item) => !item.parent || !emptied.includes(item.parent.owner)), ...emptied];
}

function named(parts: readonly Part[], kind: Part["kind"]): string[] {
  return parts.filter((part) => part.kind === kind).map((part) => part.name);
}

/** Deletes parts and what cannot stay without them: inner states, transitions, ports, wires. */
export function deleted(text: string, parts: readonly Part[]): string {
  const tree = parse(text);
  const states = withDescendants(tree, named(parts, "state"));
  if (states.size > 0 && outline(tree, "state").every(({ name }) => states.has(name))) {
    throw new Refusal("An automaton needs at least one state.");
  }
  const automata = named(parts, "automaton");
  if (automata.length > 0 && automata.length === outline(tree, "automaton").length) {
    throw new Refusal("A system needs at least one automaton.");
  }
  const variables = named(parts, "variable");
  const arrows = new Set(named(parts, "transition"));
  const isGone = (item: Item | undefined) => states.has(textOf(item) ?? "");
  const transitions = outline(tree, "transition").flatMap(({ name, body, whole }) => {
    const sources = listed(field(body, "from"));
    const lost = sources.filter((source) => isGone(source) || arrows.has(`${name}@${textOf(source)}`));
    return arrows.has(name) || isGone(field(body, "to")) || (lost.length && lost.length === sources.length)
      ? [whole]
      : lost;
  });
  const wires = outline(tree, "wire").filter(({ body }) =>
    ["from", "to"].some((end) => automata.includes(wireEnd(textOf(field(body, end))).automaton))
  );
  const policy = field(tree.root, "automata", "error_policy");
  const items = [
    ...parts.filter(({ kind }) => kind !== "state" && kind !== "transition").map((part) => entryOf(tree, part)),
    ...outline(tree, "state").filter(({ name }) => states.has(name)),
    ...written(field(tree.root, "black_box", "ports")).filter(({ label }) => variables.includes(label?.text ?? "")),
    ...wires,
  ].map(({ whole }) => whole).concat(
    transitions,
    stateMentions(tree).filter(isGone),
    variableMentions(tree).filter((item) => variables.includes(withoutType(textOf(item)))),
    policy && textOf(policy) === "fault_state" && isGone(field(tree.root, "automata", "fault_state")) ? [policy] : [],
  );
  return spliced(text, removed(tree, withEmptied(tree, items)));
}

/** A state and those around it, from the inside out. */
function lineage(tree: Tree, name: string): Entry[] {
  const states = new Set([entryOf(tree, { kind: "state", name })]);
  for (const { parent } of states) if (parent !== undefined) states.add(entryOf(tree, { kind: "state", name: parent }));
  return [...states];
}

/** The state that is entered with `parent`, or at the start. */
function initialOf(tree: Tree, parent: string | undefined): string | undefined {
  const body = parent === undefined
    ? field(tree.root, "automata")
    : entryOf(tree, { kind: "state", name: parent }).body;
  return textOf(field(body, "initial")) ?? outline(tree, "state").find((state) => state.parent === parent)?.name;
}

export function madeInitial(text: string, { name, parent }: Entry): string {
  if (parent === undefined) return withKey(text, undefined, ["automata", "initial_state"], name);
  const around: Part = { kind: "state", name: parent };
  const isParallel = isSet(textOf(field(entryOf(parse(text), around).body, "parallel")));
  return isParallel ? text : withKey(text, around, ["initial"], name);
}

/** Moves a state, with its comments, to the end of another state or of the automaton. */
export function moved(text: string, name: string, parent: string | undefined): string {
  const part: Part = { kind: "state", name };
  const before = parse(text);
  const old = entryOf(before, part).parent;
  if (old === parent) return text;
  const family = withDescendants(before, [name]);
  if (parent !== undefined && family.has(parent)) throw new Refusal(`${name} cannot be moved into itself.`);
  if (old !== undefined && textOf(field(entryOf(before, { kind: "state", name: old }).body, "initial")) === name) {
    text = withKey(text, { kind: "state", name: old }, ["initial"], undefined);
  }
  // A position is relative to the parent.
  for (const key of ["parent", "position"]) text = withKey(text, part, [key], undefined);
  const tree = parse(text);
  const entry = entryOf(tree, part);
  const { start } = entry.whole;
  const above = commentsStart(text, entry.whole);
  const comments = { start: above - column(text, above) - 1, end: start - column(text, start) - 1, text: "" };
  const snippet = snippetOf(tree, entry, above);
  const uncommented = parse(above < start ? spliced(text, [comments]) : text);
  const gone = withEmptied(uncommented, [entryOf(uncommented, part).whole]);
  const rest = parse(spliced(uncommented.text, removed(uncommented, gone)));
  const result = withEntries(rest, ...sectionOf(rest, "state", parent), [snippet]);
  // An automaton that began in this state still does.
  const detours = (tree: Tree) => lineage(tree, name).filter((state) => initialOf(tree, state.parent) !== state.name);
  return detours(before).length ? result : detours(parse(result)).reduce(madeInitial, result);
}

const copyable = ["state", "transition", "variable", "automaton"] as const;

/** The parts, and the transitions between the states among them, as a document for the clipboard. */
export function copied(text: string, parts: readonly Part[]): string {
  const tree = parse(text);
  const states = withDescendants(tree, named(parts, "state"));
  const chosen = new Set(parts.map((part) => find(tree, part)));
  const isCopied = (entry: Entry) => {
    if (entry.kind === "state") {
      return states.has(entry.name) && (field(entry.body, "parent") || !states.has(entry.parent ?? ""));
    }
    const ends = entry.kind === "transition" ? ["from", "to"].flatMap((end) => listed(field(entry.body, end))) : [];
    return chosen.has(entry) || (ends.length > 0 && ends.every((end) => states.has(textOf(end) ?? "")));
  };
  const section = (kind: Part["kind"], head: string, columns: number) => {
    const lines = outline(tree, kind).filter(isCopied).map((entry) => "\n" + snippetOf(tree, entry)("block"));
    return lines.length ? head + shifted(lines.join(""), columns) + "\n" : "";
  };
  const automata = section("state", "  states:", 4) + section("transition", "  transitions:", 4);
  return (automata && "automata:\n" + automata) + section("variable", "variables:", 2) +
    section("automaton", "system:\n  automata:", 4);
}

interface Pasted {
  text: string;
  parts: Part[];
  /** The name in the clipboard of each part that got another. */
  originals: Map<string, string>;
}

/** Adds the parts of a document under names that are free. States go into `parent`. */
export function pasted(text: string, clipboard: string, parent?: string): Pasted {
  const originals = new Map<string, string>();
  const target = parse(text);
  const kinds = copyable.filter((kind) => (kind === "automaton") === !!field(target.root, "system"));
  for (const kind of kinds) {
    const [existing, brought] = [names(target, kind), names(parse(clipboard), kind)];
    const taken = new Set([...existing, ...brought]);
    const renames = new Map(
      [...brought].filter((name) => existing.has(name)).map((name) => {
        const free = freeName(name, taken);
        taken.add(free);
        originals.set(free, name);
        return [name, free];
      }),
    );
    clipboard = renamed(clipboard, kind, renames);
  }
  const placed = parse(clipboard);
  const outermost = (tree: Tree, kind: Part["kind"]) => {
    const wholes = new Set(written(field(tree.root, ...sections[kind])).map(({ whole }) => whole));
    return outline(tree, kind).filter(({ whole }) => wholes.has(whole));
  };
  const inside = names(placed, "state");
  // A copy would lie on top of its original, and has the parent that it is pasted into.
  const stale = outermost(placed, "state").filter((state) => !inside.has(state.parent ?? ""))
    .flatMap(({ body }) => [field(body, "position"), field(body, "parent")]);
  const source = parse(spliced(clipboard, removed(placed, stale)));
  const parts = kinds.flatMap((kind) => outermost(source, kind)).map(({ kind, name }) => ({ kind, name }));
  if (parts.length === 0) throw new Refusal(`The clipboard holds no ${kinds.join(" or ")}.`);
  for (const kind of kinds) {
    const snippets = outermost(source, kind).map((entry) => snippetOf(source, entry));
    const tree = parse(text);
    text = withEntries(tree, ...sectionOf(tree, kind, parent), snippets);
  }
  return { text, parts, originals };
}

/** Removes the positions of all states, so that they are laid out again. */
export function unplaced(text: string): string {
  const tree = parse(text);
  return spliced(text, removed(tree, outline(tree, "state").map(({ body }) => field(body, "position"))));
}
