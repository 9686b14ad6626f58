import type { Scalar } from "./tree";

export type Value = string | number | boolean | readonly Value[] | { readonly [key: string]: Value | undefined };

/** Where a value is written: on a line of its own, between braces, or in a JSON document. */
export type Context = "block" | "flow" | "json";

const unprintable = /[^\n\x20-\x7e\xa0-\u2027\u202a-\ufefe]/;

function isPlain(text: string, context: Context): boolean {
  if (!/^([\p{L}\d_(]|-[\d.]).*$/u.test(text) || /: | #|[ :]$|^null$/i.test(text) || unprintable.test(text)) {
    return false;
  }
  return context === "block" || !/[,:[\]{}]/.test(text);
}

/** One line. Scalars are read as they are spelled, so that the text "5" may be written as 5. */
export function inline(value: Value, context: Context, style: Scalar["style"] = "plain"): string {
  if (typeof value === "string") {
    if (context === "json") return /^(true|false|-?(0|[1-9]\d*)(\.\d+)?)$/.test(value) ? value : JSON.stringify(value);
    if (style !== "single" && style !== "double" && isPlain(value, context)) return value;
    const single = style === "single" || (style !== "double" && value.includes('"'));
    const fits = !value.includes("\n") && !unprintable.test(value);
    return single && fits ? `'${value.replace(/'/g, "''")}'` : JSON.stringify(value);
  }
  if (typeof value !== "object") return String(value);
  const inner = context === "json" ? "json" : "flow";
  if (Array.isArray(value)) return `[${value.map((item: Value) => inline(item, inner)).join(", ")}]`;
  return `{${defined(value).map(([key, item]) => `${keyText(key, inner)}: ${inline(item, inner)}`).join(", ")}}`;
}

export function keyText(key: string, context: Context, style?: Scalar["style"]): string {
  return context === "json" ? JSON.stringify(key) : inline(key, "flow", style);
}

function defined(value: object): [string, Value][] {
  return Object.entries(value).filter(([, item]) => item !== undefined);
}

/** Whether a value is a text of several lines that a literal block holds exactly. */
export function isLiteral(value: Value): value is string {
  return typeof value === "string" && /^\S[^]*\n/.test(value) && !/\s\n$|\n\s+$| $/.test(value) &&
    !unprintable.test(value);
}

/** Moves all lines but the first; empty lines stay empty. */
export function shifted(text: string, columns: number): string {
  if (columns >= 0) return text.replace(/\n(?=[^\n])/g, "\n" + " ".repeat(columns));
  return text.replace(new RegExp(`\\n {1,${-columns}}`, "g"), "\n");
}

/** The header of a literal block, and its lines, each after a line break. */
export function literal(text: string, columns: number): [string, string] {
  return [text.endsWith("\n") ? "|" : "|-", shifted("\n" + text.replace(/\n$/, ""), columns)];
}

function hasLiteral(value: Value): boolean {
  return typeof value === "object" ? defined(value).some(([, item]) => hasLiteral(item)) : isLiteral(value);
}

/** `key: value` as a person would write it: short maps in braces, the others and scripts on lines of their own. */
export function member(key: string, value: Value, context: Context): string {
  const head = `${keyText(key, context)}:`;
  const line = `${head} ${inline(value, context)}`;
  if (context !== "block") return line;
  if (isLiteral(value)) return `${head} ${literal(value, 2).join("")}`;
  if (typeof value !== "object" || Array.isArray(value) || (line.length <= 100 && !hasLiteral(value))) return line;
  return head + shifted(defined(value).map(([name, item]) => "\n" + member(name, item, context)).join(""), 2);
}
