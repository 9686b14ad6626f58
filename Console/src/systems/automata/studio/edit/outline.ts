import type { Part } from "../../graph/highlights";
import { column, extent, memberSnippet, removed, spliced, withField, withMembers } from "./splice";
import type { Snippet } from "./splice";
import { again, children, field, parse, Refusal, textOf } from "./tree";
import type { Item, Path, Scalar, Tree } from "./tree";
import { inline, keyText, shifted } from "./write";
import type { Value } from "./write";

/** Where a part is written. */
export interface Entry extends Part {
  /** Its name in the text; a transition in a list and a wire have none. */
  label?: Scalar;
  /** The item whose value holds its keys. */
  body: Item;
  /** The item that goes when it is deleted. */
  whole: Item;
  /** The state around a state. */
  parent?: string;
}

type Written = Pick<Entry, "label" | "body" | "whole">;

const sectionKeys = /^(initial(_state)?|states|transitions|error_policy|fault_state)$/;
const isNameKey = (item: Item) => item.key?.text === "id" || item.key?.text === "name";

/** Aetherium Automata writes `- states:` with the states beside the key instead of below it. */
function besideKey(section: Item | undefined): Item[] {
  const map = section?.parent;
  if (!map || section.value.kind !== "scalar" || map.owner.parent?.kind !== "list" || map.items[0] !== section) {
    return [];
  }
  return map.items.filter((item) => !sectionKeys.test(item.key?.text ?? ""));
}

/** The entries of a map of names, of a list of maps with `id`, or of a list of maps with one member. */
export function written(section: Item | undefined): Written[] {
  if (section?.value.kind !== "list") {
    return [...children(section), ...besideKey(section)].map((item) => ({ label: item.key, body: item, whole: item }));
  }
  return children(section).map((whole) => {
    const [first, second] = children(whole);
    if (first && !second && !isNameKey(first) && textOf(first) === undefined) {
      return { label: first.key, body: first, whole };
    }
    const name = children(whole).find(isNameKey)?.value;
    return { label: name?.kind === "scalar" ? name : undefined, body: whole, whole };
  });
}

function entries(kind: Part["kind"], section: Item | undefined): Entry[] {
  return written(section).map((entry, index) => ({
    ...entry,
    kind,
    name: entry.label?.text ?? `${kind}_${index + 1}`,
  }));
}

function states(section: Item | undefined, around?: string): Entry[] {
  return entries("state", section).flatMap((state) => [
    { ...state, parent: around ?? textOf(field(state.body, "parent")) },
    ...states(field(state.body, "states"), state.name),
  ]);
}

const outlines = new WeakMap<Tree, Entry[]>();

/** The parts of an automaton or system, in the order of the text within each kind. */
export function outline(tree: Tree, kind?: Part["kind"]): Entry[] {
  const { root } = tree;
  const all = outlines.get(tree) ?? [
    ...states(field(root, "automata", "states")),
    ...entries("transition", field(root, "automata", "transitions")),
    ...entries("variable", field(root, "variables")),
    ...entries("automaton", field(root, "system", "automata")),
    ...children(field(root, "system", "wiring"))
      .map((item, index): Entry => ({ kind: "wire", name: String(index), body: item, whole: item })),
  ];
  outlines.set(tree, all);
  return kind ? all.filter((entry) => entry.kind === kind) : all;
}

/** A transition from several states is one entry, and `NAME@STATE` in the model. */
export function find(tree: Tree, part: Part): Entry | undefined {
  const all = outline(tree, part.kind);
  return all.find((entry) => entry.name === part.name) ??
    (part.kind === "transition" ? all.find((entry) => part.name.startsWith(entry.name + "@")) : undefined);
}

export function entryOf(tree: Tree, part: Part): Entry {
  const entry = find(tree, part);
  if (!entry) throw new Refusal(`The ${part.kind} ${part.name} is not declared in the text.`);
  return entry;
}

/** The innermost part around an offset of the text. */
export function entryAt(tree: Tree, offset: number): Entry | undefined {
  return outline(tree).filter(({ whole }) => whole.start <= offset && offset <= whole.value.end).pop();
}

export function freeName(wanted: string, taken: ReadonlySet<string>): string {
  if (!taken.has(wanted)) return wanted;
  const stem = wanted.replace(/_\d+$/, "");
  let number = 2;
  while (taken.has(`${stem}_${number}`)) number += 1;
  return `${stem}_${number}`;
}

export function names(tree: Tree, kind: Part["kind"]): Set<string> {
  return new Set(outline(tree, kind).map((entry) => entry.name));
}

export function plain(item: Item): Value | undefined {
  const { value } = item;
  if (value.kind === "scalar") return value.text;
  if (value.kind === "list") return value.items.flatMap((inner) => [plain(inner) ?? {}]);
  return Object.fromEntries(value.items.map((inner) => [inner.key?.text ?? "", plain(inner) ?? {}]));
}

/** An entry as `NAME: …` to be put somewhere else, with the comments in it and those from `start` on. */
export function snippetOf(tree: Tree, entry: Entry, start = entry.whole.start): Snippet {
  const { text } = tree;
  const { body, whole } = entry;
  const above = shifted(text.slice(start, whole.start), -column(text, whole.start));
  let source = shifted(text.slice(body.start, extent(text, body)), -column(text, body.start));
  if (!body.key) {
    const keys = shifted(text.slice(body.value.start, extent(text, body)), -column(text, body.value.start));
    const inner = parse(`${keyText(entry.name, "block")}:${keys.startsWith("{") ? " " : "\n  "}${shifted(keys, 2)}`);
    source = spliced(inner.text, removed(inner, children(field(inner.root, 0)).filter(isNameKey)));
  }
  return (context) => {
    if (context === "block") return above + source;
    if (context === "flow") return above || /[\n#]|:$/.test(source) ? undefined : source;
    return inline(plain(parse(source).root) ?? {}, context).slice(1, -1);
  };
}

/** Adds entries to the section at `path` below `owner`, which is made if it is missing. */
export function withEntries(tree: Tree, owner: Item, path: Path, snippets: readonly Snippet[]): string {
  if (snippets.length === 0) return tree.text;
  const section = field(owner, ...path);
  if (section) return withMembers(tree, besideKey(section)[0]?.parent?.owner ?? section, snippets);
  const text = withField(tree, owner, path, {});
  const made = field(again(text, owner), ...path);
  if (!made) throw new Refusal("This part is written in a form that can only be edited in the text.");
  return withMembers(parse(text), made, snippets);
}

/** Adds one entry, in the form that its neighbours have. */
export function withEntry(
  tree: Tree,
  owner: Item,
  path: Path,
  name: string,
  keys: Record<string, Value | undefined>,
): string {
  const section = field(owner, ...path);
  const neighbour = written(section).pop();
  if (!section || !neighbour || neighbour.body.key) return withEntries(tree, owner, path, [memberSnippet(name, keys)]);
  const nameKey = children(neighbour.body).find(isNameKey)?.key?.text ?? "id";
  return withField(tree, section, [children(section).length], { [nameKey]: name, ...keys });
}
