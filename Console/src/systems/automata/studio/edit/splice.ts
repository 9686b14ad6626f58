import { again, children, field, parse, Refusal } from "./tree";
import type { Collection, Item, Path, Scalar, Tree } from "./tree";
import { inline, isLiteral, keyText, literal, member, shifted } from "./write";
import type { Context, Value } from "./write";

/** Replaces the characters from `start` up to `end`. Everything else in the text stays byte for byte. */
export interface Splice {
  start: number;
  end: number;
  text: string;
}

/** Of splices that overlap, as when a state and its child are both removed, the outer one counts. */
export function spliced(text: string, splices: readonly Splice[]): string {
  let result = "";
  let at = 0;
  for (const splice of [...splices].sort((a, b) => a.start - b.start || b.end - a.end)) {
    if (splice.start >= at) result += text.slice(at, splice.start) + splice.text;
    at = Math.max(at, splice.end);
  }
  return result + text.slice(at);
}

const insertion = (at: number, text: string): Splice => ({ start: at, end: at, text });
const deletion = (start: number, end: number): Splice => ({ start, end, text: "" });
const lineStart = (text: string, at: number) => at === 0 ? 0 : text.lastIndexOf("\n", at - 1) + 1;
export const column = (text: string, at: number) => at - lineStart(text, at);
const beginsLine = (text: string, at: number) => text.slice(lineStart(text, at), at).trim() === "";

export function lineEnd(text: string, at: number): number {
  const end = text.indexOf("\n", at);
  return end < 0 ? text.length : end;
}

/** The end of an item of a block, with the comment on its last line and the comments indented below it. */
export function extent(text: string, item: Item): number {
  if (item.parent?.flow) return item.value.end;
  const deeper = new RegExp(`(\\n {${column(text, item.start) + 1},}#.*)*`, "y");
  deeper.lastIndex = lineEnd(text, item.value.end);
  deeper.test(text);
  return deeper.lastIndex;
}

/** Where the comment lines directly above an item of a block begin; the item's start if there are none. */
export function commentsStart(text: string, item: Item): number {
  if (item.parent?.flow || !beginsLine(text, item.start)) return item.start;
  const columns = column(text, item.start);
  let start = item.start;
  while (start > columns) {
    const above = lineStart(text, start - columns - 1);
    if (!text.startsWith(" ".repeat(columns) + "#", above)) break;
    start = above + columns;
  }
  return start;
}

export function contextOf(tree: Tree, collection: Collection | undefined): Context {
  return tree.json ? "json" : collection?.flow ? "flow" : "block";
}

export function rewritten(tree: Tree, item: Item, value: Value): Splice[] {
  const { text } = tree;
  const old = item.value;
  const context = contextOf(tree, item.parent);
  if (old.kind !== "scalar" && !old.flow) {
    return [{ start: item.mark, end: old.end, text: " " + inline(value, context) }];
  }
  const style = old.kind === "scalar" ? old.style : "plain";
  const indentation = style === "block" ? /\n( +)\S/.exec(text.slice(old.start, old.end))?.[1]?.length : undefined;
  const [head, lines] = context === "block" && isLiteral(value)
    ? literal(value, indentation ?? column(text, item.start) + 2)
    : [inline(value, context, style), ""];
  // A comment on the line of the key stays on that line.
  const headEnd = style === "block" ? old.start + text.slice(old.start, old.end + 1).search(/\s|$/) : old.end;
  const rest = lineEnd(text, headEnd);
  const gap = old.start !== old.end || !item.key ? "" : text[old.start - 1] === ":" ? " " : ": ";
  const restEnd = style === "block" ? Math.max(rest, lineEnd(text, old.end)) : rest;
  const second = lines || restEnd > rest ? [{ start: rest, end: restEnd, text: lines }] : [];
  if (headEnd === rest) return [{ start: old.start, end: restEnd, text: gap + head + lines }];
  return [{ start: old.start, end: headEnd, text: gap + head }, ...second];
}

/** Replaces a key, or a name that is a value, in its style of quoting. */
export function respelled(tree: Tree, name: Scalar, text: string): Splice {
  return { start: name.start, end: name.end, text: keyText(text, contextOf(tree, undefined), name.style) };
}

function removedFromFlow(text: string, parent: Collection, gone: Set<Item>): Splice[] {
  const lastKept = parent.items.map((item) => gone.has(item)).lastIndexOf(false);
  return parent.items.flatMap((item, index) => {
    if (!gone.has(item)) return [];
    const [start, end] = index < lastKept
      ? [item.value.end, parent.items[index + 1]?.start ?? 0]
      : [parent.items[index - 1]?.value.end ?? parent.start + 1, item.start];
    const gap = text.slice(start, end);
    const kept = gap.includes("#") ? gap.replace(/^((?:\s|#.*\n)*),/, "$1") : "";
    return [deletion(item.start, item.value.end), ...(gap ? [{ start, end, text: kept }] : [])];
  });
}

function removedFromBlock(text: string, parent: Collection, gone: Set<Item>): Splice[] {
  const splices = parent.items.flatMap((item, index) => {
    if (!gone.has(item)) return [];
    const end = extent(text, item);
    if (beginsLine(text, item.start)) return [deletion(Math.max(0, lineStart(text, item.start) - 1), end)];
    // The first key after a dash: the next one takes its place.
    const next = parent.items[index + 1];
    return [deletion(item.start, next && !gone.has(next) && !text.slice(end, next.start).trim() ? next.start : end)];
  });
  if (!parent.items.every((item) => gone.has(item))) return splices;
  const { mark } = parent.owner;
  const placeholder = parent.kind === "map" ? " {}" : " []";
  const adjacent = splices.find((splice) => splice.start === mark);
  if (adjacent) adjacent.text = placeholder;
  return adjacent ? splices : [insertion(mark, placeholder), ...splices];
}

/** Removes items with the comments inside them. Comments above them stay. */
export function removed(tree: Tree, items: readonly (Item | undefined)[]): Splice[] {
  const gone = new Set(items.flatMap((item) => item ?? []));
  const parents = new Set([...gone].flatMap((item) => item.parent ?? []));
  return [...parents].flatMap((parent) => (parent.flow ? removedFromFlow : removedFromBlock)(tree.text, parent, gone));
}

/** Writes a collection in braces as a block, with `added` at its end. Its parent must be a block already. */
function expanded(text: string, collection: Collection, added: readonly string[]): string {
  const { owner } = collection;
  const comments = (start: number, end: number) => text.slice(start, end).match(/#.*/g) ?? [];
  const entry = (source: string) => collection.kind === "list" ? "- " + shifted(source, 2) : source;
  let at = collection.start;
  const lines = collection.items.flatMap((item) => {
    const before = comments(at, item.start);
    at = item.value.end;
    return [...before, entry(shifted(text.slice(item.start, at), 2))];
  }).concat(comments(at, collection.end), added.map(entry));
  const block = shifted("\n" + lines.join("\n"), column(text, owner.start) + 2);
  const end = lineEnd(text, collection.end);
  const rest = text.slice(owner.mark, collection.start).trimEnd() + text.slice(collection.end, end);
  const written = owner.key || rest.trim() ? rest + block : " " + block.trimStart();
  return spliced(text, [{ start: owner.mark, end, text: written }]);
}

/** The text with `collection` and all around it written as blocks. */
function asBlock(text: string, collection: Collection | undefined, added: readonly string[] = []): string {
  if (!collection?.flow) return text;
  const outer = asBlock(text, collection.owner.parent);
  return expanded(outer, again(outer, collection.owner).value as Collection, added);
}

/** What is to be added to a collection; undefined for a context in which it cannot stand. */
export type Snippet = (context: Context) => string | undefined;

/** Adds members to a map, or items to a list. An `owner` without a value becomes a map. */
export function appended(tree: Tree, owner: Item, snippets: readonly Snippet[]): string {
  const { text } = tree;
  const into = owner.value;
  if (snippets.length === 0) return text;
  if (into.kind === "scalar") {
    if (into.style === "alias") throw new Refusal("This part is an alias. Edit its anchor in the text.");
    const opened = spliced(text, rewritten(tree, owner, {}));
    return appended(parse(opened), again(opened, owner), snippets);
  }
  const last = into.items[into.items.length - 1];
  const sources = (context: Context) => snippets.flatMap((snippet) => snippet(context) ?? []);
  if (!into.flow && last) {
    const gap = !owner.parent && text[last.start - 2] === "\n" ? "\n\n" : "\n";
    const lines = sources("block").map((source) => gap + (into.kind === "list" ? "- " + shifted(source, 2) : source));
    return spliced(text, [insertion(extent(text, last), shifted(lines.join(""), column(text, last.start)))]);
  }
  const inBraces = sources(contextOf(tree, into));
  const roomy = !last && !owner.parent?.flow;
  if (!tree.json && (roomy || inBraces.length < snippets.length)) return asBlock(text, into, sources("block"));
  if (!last) return spliced(text, [insertion(into.start + 1, inBraces.join(", "))]);
  const gap = beginsLine(text, last.start) ? ",\n" + " ".repeat(column(text, last.start)) : ", ";
  return spliced(text, [insertion(last.value.end, inBraces.map((source) => gap + source).join(""))]);
}

export function memberSnippet(key: string, value: Value): Snippet {
  return (context) => context === "flow" && isLiteral(value) ? undefined : member(key, value, context);
}

/** Adds members to a map, or to a list of maps with one member each. */
export function withMembers(tree: Tree, owner: Item, snippets: readonly Snippet[]): string {
  const braced = (snippet: Snippet): Snippet => (context) => {
    const source = snippet(context);
    return source === undefined || context === "block" ? source : `{${source}}`;
  };
  return appended(tree, owner, owner.value.kind === "list" ? snippets.map(braced) : snippets);
}

/** Sets the value at `path` below `section`, adding the maps on the way; undefined removes it. */
export function withField(tree: Tree, section: Item, path: Path, value: Value | undefined): string {
  const [step, ...rest] = path;
  if (step === undefined) {
    if (value === undefined) return spliced(tree.text, removed(tree, [section]));
    if (tree.json || !isLiteral(value) || !section.parent?.flow) {
      return spliced(tree.text, rewritten(tree, section, value));
    }
    const text = asBlock(tree.text, section.parent);
    return spliced(text, rewritten(parse(text), again(text, section), value));
  }
  const existing = field(section, step);
  if (existing) {
    const empties = value === undefined && rest.length === 1 && children(existing).length === 1 &&
      field(existing, ...rest);
    return withField(tree, existing, empties ? [] : rest, value);
  }
  if (value === undefined) return tree.text;
  const nested = rest.reduceRight<Value>((inner, key) => typeof key === "number" ? [inner] : { [key]: inner }, value);
  if (typeof step === "string") return withMembers(tree, section, [memberSnippet(step, nested)]);
  return appended(tree, section, [(context) => inline(nested, context)]);
}
