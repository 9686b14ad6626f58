import { isAlias, isMap, isScalar, isSeq, parseAllDocuments } from "yaml";
import type { CST, ParsedNode } from "yaml";

/** An edit that cannot be made; the message is for the user. */
export class Refusal extends Error {}

export interface Scalar {
  kind: "scalar";
  start: number;
  end: number;
  /** As it is spelled; undefined for null and for an alias. */
  text: string | undefined;
  style: "plain" | "single" | "double" | "block" | "alias";
}

export interface Collection {
  kind: "map" | "list";
  start: number;
  end: number;
  flow: boolean;
  items: Item[];
  owner: Item;
}

export type Node = Scalar | Collection;

/** A member of a map, an item of a list, or a whole document. */
export interface Item {
  parent?: Collection;
  key?: Scalar;
  value: Node;
  /** Where its key or dash is. */
  start: number;
  /** Just after its colon or dash. */
  mark: number;
}

/** A YAML text with the offsets of everything in it. */
export interface Tree {
  text: string;
  root: Item;
  /** The documents after the first. */
  others: Item[];
  /** What is added to a JSON document has to be JSON too. */
  json: boolean;
}

const styles = {
  PLAIN: "plain",
  QUOTE_SINGLE: "single",
  QUOTE_DOUBLE: "double",
  BLOCK_LITERAL: "block",
  BLOCK_FOLDED: "block",
} as const;

function empty(at: number): Scalar {
  return { kind: "scalar", start: at, end: at, text: undefined, style: "plain" };
}

function scalar(text: string, node: ParsedNode | null, mark: number): Scalar {
  if (isAlias(node)) return { ...empty(node.range[0]), end: node.range[1], style: "alias" };
  if (!isScalar(node) || node.range[0] === node.range[1]) return empty(mark);
  const start = node.range[0];
  const end = start + text.slice(start, node.range[1]).trimEnd().length;
  const style = styles[node.type ?? "PLAIN"];
  return { kind: "scalar", start, end, text: node.value === null ? undefined : node.source, style };
}

function offsetOf(tokens: CST.SourceToken[] | undefined, type: string): number | undefined {
  return tokens?.find((token) => token.type === type)?.offset;
}

function item(text: string, node: ParsedNode | null, place: Omit<Item, "value">): Item {
  const made: Item = { ...place, value: empty(place.mark) };
  if (!isMap(node) && !isSeq(node)) return { ...place, value: scalar(text, node, place.mark) };
  const [start, end] = node.range;
  const parent: Collection = {
    kind: isMap(node) ? "map" : "list",
    start,
    end,
    flow: !!node.flow,
    items: [],
    owner: made,
  };
  if (isMap(node)) {
    parent.items = node.items.map((pair) => {
      const key = scalar(text, pair.key, start);
      const colon = offsetOf(pair.srcToken?.sep, "map-value-ind");
      return item(text, pair.value, { parent, key, start: key.start, mark: colon === undefined ? key.end : colon + 1 });
    });
  } else {
    const tokens = node.srcToken?.type === "block-seq" ? node.srcToken.items : [];
    const dashes = tokens.flatMap((token) => offsetOf(token.start, "seq-item-ind") ?? []);
    parent.items = (node.items as ParsedNode[]).map((value, index) => {
      const at = dashes[index] ?? value.range[0];
      return item(text, value, { parent, start: at, mark: parent.flow ? at : at + 1 });
    });
  }
  // The range of a block reaches over the comments that follow it.
  if (!parent.flow) parent.end = parent.items[parent.items.length - 1]?.value.end ?? start;
  made.value = parent;
  return made;
}

/** Parsing a long text takes many frames, and an edit looks at the same few texts again and again. */
let recent: Tree[] = [];

/** Throws a `Refusal` if the text is not YAML. */
export function parse(text: string): Tree {
  const known = recent.find((tree) => tree.text === text);
  if (known) return known;
  // The compiler reports duplicate keys; looking for them here would take quadratic time.
  const documents = parseAllDocuments(text, { keepSourceTokens: true, uniqueKeys: false });
  const [root = item(text, null, { start: 0, mark: 0 }), ...others] = [...documents].map((document) => {
    const error = document.errors[0];
    if (error) throw new Refusal(`The text is not valid YAML at line ${error.linePos?.[0].line ?? 1}.`);
    return item(text, document.contents, { start: 0, mark: 0 });
  });
  const tree = { text, root, others, json: root.value.kind === "map" && root.value.flow };
  recent = [tree, ...recent.slice(0, 3)];
  return tree;
}

export function tryParse(text: string): Tree | undefined {
  try {
    return parse(text);
  } catch (error) {
    if (error instanceof Refusal) return undefined;
    throw error;
  }
}

export function children(of: Item | undefined): Item[] {
  return !of || of.value.kind === "scalar" ? [] : of.value.items;
}

export function textOf(of: Item | undefined): string | undefined {
  return of?.value.kind === "scalar" ? of.value.text : undefined;
}

export const isSet = (flag = "") => /^(true|yes|on|1)$/i.test(flag);

/** The items of a list; a single value counts as a list of one. */
export function listed(of: Item | undefined): Item[] {
  return of && textOf(of) !== undefined ? [of] : children(of);
}

/** The members of a section, which may be written as a map or as a list of maps. */
export function members(of: Item | undefined): Item[] {
  const all = of?.value.kind === "list" ? children(of).flatMap(children) : children(of);
  return all.flatMap((member) => member.key?.text === "hooks" ? children(member) : [member]);
}

const synonyms = new Map([
  ["ontick", "code"],
  ["initialstate", "initial"],
  ["contract", "blackbox"],
  ["additionalcondition", "condition"],
  ["signalname", "signal"],
  ["triggertype", "trigger"],
  ["op", "operator"],
  ["atms", "absolutetimems"],
]);

function canonical(key = ""): string {
  const plain = key.toLowerCase().replace(/_/g, "");
  return synonyms.get(plain) ?? plain;
}

/** Keys in any of their spellings, and indexes of lists. */
export type Path = readonly (string | number)[];

export function field(of: Item | undefined, ...path: Path): Item | undefined {
  return path.reduce<Item | undefined>((at, step) => {
    if (typeof step === "number") return children(at)[step];
    const wanted = canonical(step);
    return members(at).find((member) => canonical(member.key?.text) === wanted);
  }, of);
}

/** Finds an item again in a text that was changed without adding or removing anything before it. */
export function again(text: string, old: Item): Item {
  if (!old.parent) return parse(text).root;
  const found = children(again(text, old.parent.owner))[old.parent.items.indexOf(old)];
  if (!found) throw new Refusal("This part is written in a form that can only be edited in the text.");
  return found;
}
