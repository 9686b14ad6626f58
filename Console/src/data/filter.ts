import type { Resource } from "aether";
import { phaseOf } from "./status";

/** What a filter looks at. */
export interface Searchable {
  text: string;
  labels?: Record<string, string>;
}

/** The rows that match every word: a part of their text, or a label as `tier=web`. */
export function matching<Row>(rows: readonly Row[], filter: string, view: (row: Row) => Searchable): readonly Row[] {
  const tests = filter.split(/[\s,]+/).filter(Boolean).map((word) => {
    const [label, value] = word.split("=");
    const part = word.toLowerCase();
    return value === undefined
      ? ({ text }: Searchable) => text.toLowerCase().includes(part)
      : ({ labels }: Searchable) => labels?.[label] === value;
  });
  if (tests.length === 0) return rows;
  return rows.filter((row) => {
    const searchable = view(row);
    return tests.every((test) => test(searchable));
  });
}

/** By name, phase and labels. */
export function filtered(resources: readonly Resource[], filter: string): readonly Resource[] {
  return matching(resources, filter, (each) => ({
    text: `${each.metadata.name} ${phaseOf(each) ?? ""}`,
    labels: each.metadata.labels,
  }));
}
