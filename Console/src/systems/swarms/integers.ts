import { parse, parseDocument, visit } from "yaml";

/** Returns the digits of a decimal number before its exponent, without leading zeros. */
function significantDigits(number: string): string {
  return number.replace(/e.*/i, "").replace(/\D/g, "").replace(/^0+/, "");
}

/** Whether a number of at least 2⁵³ spells out its integer part, and `JSON.stringify` would write other digits. */
function losesDigits(number: string): boolean {
  const magnitude = Math.abs(Number(number));
  const written = significantDigits(number);
  const isLargeAndSpelledOut = magnitude >= 2 ** 53 && magnitude <= Number(`1e${written.length}`);
  if (!isLargeAndSpelledOut) return false;
  return significantDigits(String(magnitude)).padEnd(written.length, "0") !== written;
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

/**
 * Parses JSON for display, and keeps all digits of large integers. Older browsers do not provide the source text, so
 * there such a number becomes "about N".
 */
export function parseForShowing(text: string): Record<string, unknown> {
  return JSON.parse(text, (_, value: unknown, context?: { source?: string }) => {
    if (typeof value !== "number" || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
    if (context?.source === undefined) return `about ${value}`;
    return /^-?\d+$/.test(context.source) ? BigInt(context.source) : value;
  });
}
