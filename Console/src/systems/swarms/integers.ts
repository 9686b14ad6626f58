import { parse, parseDocument, visit } from "yaml";

/** The digits of a decimal number before its exponent, without leading zeros. */
function digits(number: string): string {
  return number.replace(/e.*/i, "").replace(/\D/g, "").replace(/^0+/, "");
}

/** Whether a number from 2⁵³ on spells out its whole part, and `JSON.stringify` would write other digits. */
function losesDigits(number: string): boolean {
  const size = Math.abs(Number(number));
  const written = digits(number);
  if (!(size >= 2 ** 53 && size <= Number(`1e${written.length}`))) return false;
  return digits(String(size)).padEnd(written.length, "0") !== written;
}

/** Reads YAML, and refuses a number that would become another integer. */
export function parseUnrounded(text: string) {
  const value = parse(text);
  visit(parseDocument(text, { intAsBigInt: true }), {
    Scalar(_, scalar) {
      if (typeof scalar.value !== "bigint" && typeof scalar.value !== "number") return;
      const number = typeof scalar.value === "bigint" ? String(scalar.value) : scalar.source ?? "";
      if (!losesDigits(number)) return;
      throw new Error(
        `Browsers round numbers above 2⁵³, such as ${number}. Put it in quotes, or propose with the command line.`,
      );
    },
  });
  return value;
}

/** Reads JSON to be shown, with all digits of its integers. Older browsers do not tell them. */
export function parseForShowing(text: string): Record<string, unknown> {
  return JSON.parse(text, (_, value: unknown, context?: { source?: string }) => {
    if (typeof value !== "number" || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
    if (context?.source === undefined) return `about ${value}`;
    return /^-?\d+$/.test(context.source) ? BigInt(context.source) : value;
  });
}
