import { Document, isMap, isNode, isScalar, isSeq, LineCounter, parseAllDocuments } from "yaml";
import type { Problem } from "@/parts/CodeEditor";
import { isComposeRoot } from "@/systems/compose/files";
import { alternatives, childOf, documentSchema, KindSchema, Path, pathText, Schema, typesOf } from "./schema";

/** A text with its documents. */
export interface Parsed {
  documents: Document.Parsed[];
  /** The roots of the resources, in the order in which the daemon counts them. */
  resources: unknown[];
  lines: LineCounter;
}

interface Finding {
  node: unknown;
  message: string;
}

const isEmpty = (node: unknown) => node === null || isScalar(node) && node.value === null;

export function parse(text: string): Parsed {
  const lines = new LineCounter();
  const documents = [...parseAllDocuments(text, { lineCounter: lines, prettyErrors: false })];
  const resources = documents.flatMap(({ contents }): unknown[] => isSeq(contents) ? contents.items : [contents]);
  return { documents, resources: resources.filter((node) => !isEmpty(node)), lines };
}

export const valueIn = (node: unknown, ...path: Path): unknown => isMap(node) ? node.getIn(path) : undefined;

function typeOf(node: unknown): string | undefined {
  if (isMap(node) || isSeq(node)) return isMap(node) ? "object" : "array";
  if (!isScalar(node) || node.value === null) return undefined;
  return Number.isInteger(node.value) ? "integer" : typeof node.value;
}

const typeWords: Record<string, string> = {
  object: "a mapping",
  array: "a list",
  string: "text",
  integer: "a whole number",
  number: "a number",
  boolean: "true or false",
};

function outside(value: number, min = -Infinity, max = Infinity): string | undefined {
  if (value >= min && value <= max) return undefined;
  return max === Infinity ? `at least ${min}` : min === -Infinity ? `at most ${max}` : `${min} to ${max}`;
}

function checkMembers(node: unknown, schema: Schema, path: Path, at: unknown): Finding[] {
  if (isSeq(node)) {
    const accepted = outside(node.items.length, schema.minItems, schema.maxItems);
    if (accepted) {
      return [{ node: at, message: `${pathText(path)} has ${node.items.length} items; accepted: ${accepted}` }];
    }
    return node.items.flatMap((item, index) => check(item, schema.items ?? {}, [...path, index], item));
  }
  if (!isMap(node)) return [];
  const members = node.items.flatMap(({ key, value }): Finding[] => {
    const name = String(isScalar(key) ? key.value : "");
    if (name === "<<") return [];
    const child = childOf(schema, name);
    if (child) return check(value, child, [...path, name], key);
    if (schema.additionalProperties !== false) return [];
    const accepted = Object.keys(schema.properties ?? {}).join(", ");
    return [{ node: key, message: `${pathText([...path, name])} is not a known field; accepted: ${accepted}` }];
  });
  const missing = node.has("<<") ? [] : (schema.required ?? []).filter((name) => isEmpty(node.get(name) ?? null));
  return [...members, ...missing.map((name) => ({ node: at, message: `${pathText([...path, name])} is missing` }))];
}

/** Messages never quote a value, which may be a secret. `at` is where a problem of the whole is shown. */
function check(node: unknown, schema: Schema, path: Path, at: unknown): Finding[] {
  const [type, types] = [typeOf(node), typesOf(schema)];
  if (!type || types.length === 0) return [];
  const refused = (problem: string, accepted?: string) =>
    accepted
      ? [{
        node: isScalar(node) ? node : at,
        message: `${pathText(path) || "The document"} ${problem}; accepted: ${accepted}`,
      }]
      : [];
  const fitting = alternatives(schema).filter((option) =>
    typesOf(option).some((name) => name === type || name === "number" && type === "integer")
  );
  if (fitting.length === 0) {
    const quotes = types.includes("string") && isScalar(node) ? " (put it in quotes)" : "";
    return refused(`is ${typeWords[type]}`, types.map((name) => typeWords[name]).join(" or ") + quotes);
  }
  const value = isScalar(node) ? node.value : undefined;
  return fitting.map((option) => {
    if (typeof value === "number") return refused("is out of range", outside(value, option.minimum, option.maximum));
    if (typeof value !== "string") return checkMembers(node, option, path, at);
    if (option.enum && !option.enum.includes(value)) return refused("has an unknown value", option.enum.join(", "));
    return refused(`has ${value.length} characters`, outside([...value].length, option.minLength, option.maxLength));
  }).reduce((best, findings) => findings.length < best.length ? findings : best);
}

function problemAt({ lines }: Parsed, start: number, end: number, message: string): Problem {
  const { line, col } = lines.linePos(start);
  return { line: Math.max(line, 1), column: col, length: end - start, severity: "error", message };
}

function problemOf(parsed: Parsed, { node, message }: Finding): Problem {
  const [start = 0, end = 0] = isNode(node) ? node.range ?? [] : [];
  return problemAt(parsed, start, isScalar(node) ? end : start, message);
}

/** Documents that `aether apply` reads itself, and the daemon does not. */
function otherFormat(node: unknown): Finding[] | undefined {
  if (!isMap(node) || node.has("kind")) return undefined;
  if (isComposeRoot(node)) return [{ node, message: "This is a Compose file; deploy it as a project" }];
  if (node.has("automata")) return [{ node, message: "This is an automaton's own file; open it in the studio" }];
  const isHeader = node.has("variables") || node.has("include");
  return isHeader ? [{ node, message: "variables and include work only with aether apply" }] : undefined;
}

/** Errors of syntax, or else what the schemas refuse. */
export function problemsOf(parsed: Parsed, kinds: readonly KindSchema[]): Problem[] {
  const syntax = parsed.documents.flatMap(({ errors }) => errors);
  if (syntax.length > 0) return syntax.map(({ pos, message }) => problemAt(parsed, pos[0], pos[1], message));
  return parsed.resources
    .flatMap((node) => otherFormat(node) ?? check(node, documentSchema(kinds, valueIn(node, "kind")), [], node))
    .map((finding) => problemOf(parsed, finding));
}

/** The key of the deepest member on the way to a field such as `.spec.ports[0].port`. Keys may contain dots. */
function closest(node: unknown, field: string): unknown {
  const [step, index] = /^\[(\d+)\]/.exec(field) ?? [];
  if (isSeq(node) && step) {
    return closest(node.items[Number(index)], field.slice(step.length)) ?? node.items[Number(index)];
  }
  for (const { key, value } of isMap(node) ? node.items : []) {
    const name = `.${isScalar(key) ? key.value : ""}`;
    const rest = field.slice(name.length);
    if (field.startsWith(name) && /^($|[.[])/.test(rest)) return closest(value, rest) ?? key;
  }
  return undefined;
}

/** Puts what the daemon refused at the line of its field. */
export function refusalIn(parsed: Parsed, { field = "", message }: { field?: string; message: string }): Problem {
  const [, line, column = 1] = field.startsWith("body") || !field
    ? /line (\d+)(?:, column (\d+))?/.exec(message) ?? []
    : [];
  if (line) return { line: Number(line), column: Number(column), severity: "error", message };
  const [, index = 0, rest = ""] = /^(?:\[(\d+)\])?\.?(.*)$/s.exec(field) ?? [];
  const root = parsed.resources[Number(index)];
  return problemOf(parsed, { node: closest(root, `.${rest}`) ?? root, message });
}
