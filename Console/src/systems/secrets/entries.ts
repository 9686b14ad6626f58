import type { Resource } from "aether";
import { specOf } from "@/data/status";

type Field = "data" | "binary";

/** One value of a secret, in a form. */
export interface Entry {
  id: number;
  key: string;
  /** As the daemon has it; it stays unless there is a new value. */
  sealed?: { field: Field; text: string };
  value?: Uint8Array;
  /** Of the file that the value is from. */
  fileName?: string;
}

export const valueBytesMax = 512 << 10;

export function entriesOf(secret: Resource): Entry[] {
  const spec = specOf<Record<Field, Record<string, string>>>(secret);
  return (["data", "binary"] as const)
    .flatMap((field) => Object.entries(spec[field] ?? {}).map(([key, text]) => ({ key, sealed: { field, text } })))
    .map((entry, id) => ({ ...entry, id }));
}

/** Text where the bytes are text that the daemon would not take for a sealed value; otherwise Base64. */
function encoded(value: Uint8Array): { field: Field; text: string } {
  const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(value);
  if (!text.includes("\uFFFD") && !text.includes("\0") && !text.startsWith("sealed:")) return { field: "data", text };
  return { field: "binary", text: btoa(Array.from(value, (byte) => String.fromCharCode(byte)).join("")) };
}

export function valuesOf(entries: Entry[]): Record<Field, Record<string, string>> {
  const twice = entries.find(({ key }, index) => entries.findIndex((other) => other.key === key) < index);
  if (twice) throw new Error(`The key ${twice.key} appears twice; each key has one value.`);
  const values = entries.map(({ key, sealed, value }) => ({
    key,
    ...!value && sealed || encoded(value ?? new Uint8Array()),
  }));
  const of = (wanted: Field) =>
    Object.fromEntries(values.filter(({ field }) => field === wanted).map(({ key, text }) => [key, text]));
  return { data: of("data"), binary: of("binary") };
}
