import type { Cursor, Proposal } from "@/parts/CodeEditor";
import { alternatives, documentSchema, KindSchema, Path, Schema, schemasAt, setByDaemon, typesOf } from "./schema";

/** What is typed at a cursor: a key of the mapping at `path`, or the value there. */
interface Place {
  path: Path;
  isValue: boolean;
  isFlow: boolean;
  /** Keys that the mapping has already. */
  taken: string[];
  typed: string;
}

interface Level {
  column: number;
  step: string | number;
}

const blockLine = /^( *)((?:- +|-$)*)(?:([^\s#:{["'][^:#]*|"[^"]*"):(?: +|$))?(.*)$/;

/** Follows the indentation of one more line. Text that is being typed is rarely valid YAML, so no parser is asked. */
function descend(levels: Level[], line: string) {
  const [, indent = "", dashes = "", key, rest = ""] = blockLine.exec(line) ?? [];
  // A list may stand at the column of its key.
  const kept = levels.filter(({ column, step }) =>
    column < indent.length || column === indent.length && dashes && typeof step === "string"
  );
  for (const { index = 0 } of dashes.matchAll(/-/g)) kept.push({ column: indent.length + index, step: 0 });
  const column = indent.length + dashes.length;
  const parent = kept.map(({ step }) => step);
  if (key) kept.push({ column, step: key.replace(/"/g, "") });
  return { levels: kept, parent, column, key, rest, beginsItem: dashes !== "" };
}

/** Goes on inside `{…}` and `[…]` on the cursor's line. */
function inFlow(place: Place, text: string): Place {
  const open: Place[] = [];
  for (const [token] of text.matchAll(/"[^"]*"?|'[^']*'?|[{}[\],]|:(?: +|$)|(?:[^{}[\],:"']|:(?=\S))+/g)) {
    const outer = open[open.length - 1];
    if (token === "{" || token === "[") {
      const isList = token === "[";
      open.push(
        place = { path: isList ? [...place.path, 0] : place.path, isValue: isList, isFlow: true, taken: [], typed: "" },
      );
    } else if (token === "}" || token === "]") place = { ...open.pop() ?? place, path: ["", ""], typed: token };
    else if (token === "," && outer) place = outer;
    else if (/^:( |$)/.test(token) && outer && !place.isValue) {
      outer.taken.push(place.typed);
      place = { ...place, path: [...place.path, place.typed], isValue: true, typed: "" };
    } else place = { ...place, typed: (place.typed + token).trimStart() };
  }
  return place;
}

const isBlank = (line: string) => /^\s*(#|$)/.test(line);

/** The keys of a block mapping in the lines after (or, reversed, before) one of its lines. */
function siblings(lines: string[], column: number, isUpwards: boolean): string[] {
  const keys: string[] = [];
  for (const line of lines.filter((line) => !isBlank(line))) {
    const found = descend([], line);
    const isEdge = found.column === column && found.beginsItem;
    if (found.column < column || isEdge && !isUpwards) break;
    if (found.column === column && found.key) keys.push(found.key);
    if (isEdge) break;
  }
  return keys;
}

function placeOf(before: string[], current: string, after: string[]): Place {
  const levels = before.filter((line) => !isBlank(line)).reduce<Level[]>((all, line) => descend(all, line).levels, []);
  const { parent, column, key, rest, beginsItem } = descend(levels, current);
  const taken = [...beginsItem ? [] : siblings([...before].reverse(), column, true), ...siblings(after, column, false)];
  return inFlow({ path: key ? [...parent, key] : parent, isValue: !!key, isFlow: false, taken, typed: "" }, rest);
}

const samples: Record<string, string[]> = {
  bytes: ["64Mi", "256Mi", "1Gi"],
  cpu: ["500m", "1", "2"],
  duration: ["10s", "1m", "1h"],
  signal: ["SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT", "SIGUSR1", "SIGKILL"],
};

function keyProposal(name: string, schema: Schema, isRequired: boolean, isFlow: boolean): Proposal {
  const types = typesOf(schema);
  const holdsMappings = schema.items && typesOf(schema.items).join() === "object";
  const opening = isFlow ? " " : types.join() === "object" ? "\n  " : holdsMappings ? "\n  - " : " ";
  const standard = typeof schema.default === "object" || schema.default === undefined
    ? ""
    : `, default ${schema.default}`;
  return {
    text: `${name}:${opening}`,
    label: name,
    detail: `${schema.format ?? types.join(" or ")}${isRequired ? ", required" : standard}`,
    documentation: schema.description,
  };
}

function valuesOf(schema: Schema): string[] {
  return alternatives(schema).flatMap((option) =>
    option.enum ?? (option.type === "boolean" ? ["true", "false"] : samples[option.format ?? ""] ?? [])
  );
}

/** The fields or values that the schema allows at the cursor. */
export function proposalsAt(kinds: readonly KindSchema[], cursor: Cursor, text: string): Proposal[] {
  const lines = text.split("\n");
  const isSeparator = (line: string) => /^---(\s|$)/.test(line);
  const upTo = (part: string[]) => part.slice(0, [...part, "---"].findIndex(isSeparator));
  const before = upTo(lines.slice(0, cursor.line - 1).reverse()).reverse();
  const after = upTo(lines.slice(cursor.line));
  const current = (lines[cursor.line - 1] ?? "").slice(0, cursor.column - 1);
  if (/(^|\s)#/.test(current)) return [];
  const kind = /^kind: *["']?(\w+)/m.exec([...before, ...after].join("\n"))?.[1];
  const { path, isValue, isFlow, taken, typed } = placeOf(before, current, after);
  const schemas = schemasAt(documentSchema(kinds, kind), path);

  const isKind = path.join() === "kind";
  const values = schemas.flatMap((schema) =>
    valuesOf(schema).map((value) => ({
      text: current.endsWith(":") ? ` ${value}` : value,
      documentation: isKind ? kinds.find(({ kind }) => kind === value)?.summary : schema.description,
    }))
  );
  const keys = isValue ? [] : schemas.flatMap(({ properties = {}, required = [] }) =>
    Object.entries(properties)
      .filter(([name]) => !taken.includes(name) && (path[0] === "spec" || !setByDaemon.includes(name)))
      .map(([name, schema]) => keyProposal(name, schema, required.includes(name), isFlow))
  );
  const unique = new Map<string, Proposal>([...keys, ...values].map((proposal) => [proposal.text, proposal]));
  return [...unique.values()].map((proposal) => ({ ...proposal, replaces: typed.length }));
}
