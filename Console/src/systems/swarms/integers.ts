import { parse } from "yaml";

/** Reads YAML, and refuses an integer that `JSON.stringify` would write as another one. */
export function parseUnrounded(text: string) {
  return parse(text, (_, value) => {
    if (typeof value !== "bigint") return value;
    if (Number(value).toLocaleString("en", { useGrouping: false }) === String(value)) return Number(value);
    throw new Error(
      `Browsers round whole numbers above 2⁵³, such as ${value}. Put it in quotes, or propose with the command line.`,
    );
  }, { intAsBigInt: true });
}

/** Reads JSON to be shown, with all digits of its integers. Older browsers do not tell them. */
export function parseForShowing(text: string): Record<string, unknown> {
  return JSON.parse(text, (_, value: unknown, context?: { source?: string }) => {
    if (typeof value !== "number" || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
    if (context?.source === undefined) return `about ${value}`;
    return /^-?\d+$/.test(context.source) ? BigInt(context.source) : value;
  });
}
