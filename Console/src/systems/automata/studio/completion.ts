import type { Proposal } from "@/parts/CodeEditor";
import { loadEngine } from "../engine";
import { outline } from "./edit/outline";
import { tryParse } from "./edit/tree";
import type { Editing } from "./editing";
import { ports } from "./questions";

export const luaFields = [
  "on_enter",
  "on_exit",
  "code",
  "on_tick",
  "condition",
  "body",
  "triggered",
  "weight_expression",
  "file",
];

interface Schema {
  $ref?: string;
  $defs?: Record<string, Schema>;
  anyOf?: Schema[];
  items?: Schema;
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | boolean;
  enum?: unknown[];
  description?: string;
}

/** The keys around the end of a text, outermost first. It goes by indentation, since the text is half written. */
function keysBefore(text: string): { keys: string[]; isValue: boolean } {
  const lines = text.split("\n");
  const line = lines.pop() ?? "";
  const indentation = (of: string) => /^[ -]*/.exec(of)?.[0].length ?? 0;
  const keys: string[] = [];
  let depth = indentation(line);
  for (const above of lines.reverse()) {
    const key = /^[ -]*([^\s#:][^:]*):(\s|$)/.exec(above)?.[1];
    if (key === undefined || indentation(above) >= depth) continue;
    keys.unshift(key);
    depth = indentation(above);
  }
  if (luaFields.includes(keys[keys.length - 1])) return { keys, isValue: true };
  // One level for the line itself, and one for each open bracket.
  const levels: (string | undefined)[] = [undefined];
  const brackets = [""];
  for (const [token, key] of line.matchAll(/"[^"]*"|'[^']*'|([\w-]+): |[{}[\],]/g)) {
    const last = levels.length - 1;
    if (key) levels[last] ??= key;
    else if (token === "," && last > 0) levels[last] = undefined;
    else if ("{[".includes(token)) [levels[last + 1], brackets[last + 1]] = [undefined, token];
    else if ("}]".includes(token) && last > 0) levels.length = brackets.length = last;
  }
  const isValue = levels[levels.length - 1] !== undefined || brackets[brackets.length - 1] === "[";
  return { keys: [...keys, ...levels.flatMap((key) => key ?? [])], isValue };
}

/** The schemas that may describe the value below some keys; lists count as their items. */
function schemasAt(root: Schema, keys: readonly string[]): Schema[] {
  const opened = (schemas: Schema[]) => {
    const all = new Set(schemas);
    for (const { $ref = "", anyOf = [], items } of all) {
      for (const inner of [root.$defs?.[$ref.replace("#/$defs/", "")], items, ...anyOf]) if (inner) all.add(inner);
    }
    return [...all];
  };
  return keys.reduce((schemas, key) => {
    const named = schemas.flatMap(({ properties }) => properties?.[key] ?? []);
    const any = schemas.flatMap(({ additionalProperties }) =>
      typeof additionalProperties === "object" ? additionalProperties : []
    );
    return opened(named.length ? named : any);
  }, opened([root]));
}

function automatonOf({ model, path, place }: Editing) {
  return model?.members.find(({ source }) => path === place.main || path.endsWith(source.replace(/^(\.+\/)+/, "")))
    ?.automaton;
}

/** What the compiler knows in scripts, and the variables of the last valid version and of the text. */
export async function scriptProposals(editing: Editing, before: string): Promise<Proposal[]> {
  const variables = automatonOf(editing)?.variables ?? [];
  // A script is rarely valid while it is typed, so a new variable may not have been in any valid version.
  const tree = tryParse(editing.place.files[editing.path] ?? "");
  const known = new Set(variables.map(({ name }) => name));
  const added = tree ? outline(tree, "variable").filter(({ name }) => !known.has(name)) : [];
  const replaces = /(\w+\.)?\w*$/.exec(before.slice(-200))?.[0].length;
  return [
    ...variables.map(({ name, direction, type, description }) => ({
      text: name,
      detail: `${direction} ${type}`,
      documentation: description,
    })),
    ...added.map(({ name }) => ({ text: name, detail: "variable" })),
    ...(await loadEngine()).complete().map(({ name, detail, doc }) => ({ text: name, detail, documentation: doc })),
  ].map((proposal) => ({ ...proposal, replaces }));
}

const schemas = new Map<string, Schema>();

export async function documentProposals(editing: Editing, before: string, isSystem: boolean): Promise<Proposal[]> {
  if (/(^|\s)#[^\n]*$/.test(before.slice(-200))) return [];
  const { keys, isValue } = keysBefore(before);
  const key = keys[keys.length - 1];
  if (isValue && luaFields.includes(key)) return scriptProposals(editing, before);
  const kind = isSystem ? "composition" : "automaton";
  const root = schemas.get(kind) ?? (await loadEngine()).schema(kind) as Schema;
  schemas.set(kind, root);
  const here = schemasAt(root, keys);
  if (!isValue) {
    // Where names are expected, such as below `states`, any word is right.
    if (here.some(({ additionalProperties }) => typeof additionalProperties === "object")) return [];
    return [...new Map(here.flatMap(({ properties = {} }) => Object.entries(properties)))]
      .filter(([name]) => !/[A-Z]/.test(name))
      .map(([name, { description }]) => ({ text: `${name}: `, label: name, documentation: description }));
  }
  if (isSystem && (key === "from" || key === "to")) {
    const replaces = /[\w.-]*$/.exec(before.slice(-200))?.[0].length;
    return ports(editing, key === "from" ? "out" : "in").map((text) => ({ text, replaces }));
  }
  const { states = [], variables = [] } = automatonOf(editing) ?? {};
  const words = /^(from|to|parent|initial|(initial|fault)_state|observable_states)$/.test(key)
    ? states.map(({ name }) => name)
    : /^(event|signal|triggers|inputs|outputs|variables)$/.test(key)
    ? variables.map(({ name }) => name)
    : here.flatMap((schema) => schema.enum ?? []).filter((word) => word !== null).map(String);
  return [...new Set(words)].map((text) => ({ text }));
}
