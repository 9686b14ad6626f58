import type { Resource } from "aether";
import { phaseOf } from "./status";

/** The resources that fit every word: a part of the name or phase, or a label as `tier=web`. */
export function filtered(resources: readonly Resource[], text: string): readonly Resource[] {
  const words = text.split(/[\s,]+/).filter(Boolean).map((word) => {
    const [label, value] = word.split("=");
    const part = word.toLowerCase();
    return value === undefined
      ? (each: Resource) => `${each.metadata.name} ${phaseOf(each) ?? ""}`.toLowerCase().includes(part)
      : (each: Resource) => each.metadata.labels?.[label] === value;
  });
  return words.length === 0 ? resources : resources.filter((each) => words.every((fits) => fits(each)));
}
