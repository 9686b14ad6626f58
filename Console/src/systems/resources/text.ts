import { Document, isMap, isScalar, parseDocument, visit } from "yaml";
import type { Resource } from "aether";
import { manifestOf } from "@/parts/apply/applying";
import { changesBetween } from "@/parts/apply/changes";

const layout = { lineWidth: 0 };

/** Short lists of words, such as commands, stay on one line. */
export function yamlOf(value: unknown): string {
  const document = new Document(value, { aliasDuplicateObjects: false });
  visit(document, {
    Seq(_, list) {
      list.flow = list.items.every(isScalar) && /^[^\\]{0,80}$/.test(JSON.stringify(list));
    },
  });
  return document.toString(layout);
}

/** Whether a whole number, such as a seed, lost digits when the browser read it. */
export function hasRounded(value: unknown): boolean {
  if (typeof value === "number") return !Number.isSafeInteger(Math.trunc(value)) && Math.abs(value) <= 2 ** 64;
  return typeof value === "object" && value !== null && Object.values(value).some(hasRounded);
}

export const textOf = (resource: Resource) => yamlOf(manifestOf(resource));

/** Brings the changes from `base` to `current` into an edit of `base`. Where both changed a field, the edit wins. */
export function merged(text: string, base: Resource, current: Resource): { text: string; conflicts: string[] } {
  const document = parseDocument(text);
  if (document.errors.length > 0 || !isMap(document.contents)) {
    throw new Error("The text is not one valid YAML document; correct that, then merge.");
  }
  const mine = changesBetween(manifestOf(base), document.toJS());
  const conflicts: string[] = [];
  for (const { keys, path, type, new: value } of changesBetween(manifestOf(base), manifestOf(current))) {
    const overlap = mine.find((change) => change.keys.every((key, index) => (keys[index] ?? key) === key));
    if (overlap) {
      if (JSON.stringify(overlap.new) !== JSON.stringify(value)) conflicts.push(path);
    } else if (type === "removed") document.deleteIn(keys);
    else document.setIn(keys, document.createNode(value));
  }
  return { text: document.toString(layout), conflicts };
}
