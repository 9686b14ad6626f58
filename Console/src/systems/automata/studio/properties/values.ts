import type { Part } from "../../graph/highlights";
import { entryOf } from "../edit/outline";
import { withKey } from "../edit/parts";
import { spelledOut } from "../edit/transitions";
import { field, isSet, type Item, listed, parse, textOf } from "../edit/tree";
import { itemOf, type Spec } from "./specs";

/** What the input of a key shows. */
export function shownValue(body: Item, spec: Spec): string {
  const item = itemOf(body, spec);
  if (spec.type === "list") return listed(item).map(textOf).join(", ");
  if (spec.type === "flag") return String(isSet(textOf(item) ?? spec.fallback));
  return textOf(item)?.replace(/\n$/, "") ?? (spec.choices && spec.fallback) ?? "";
}

/** Writes what was entered. An empty input, and a choice that holds without the key, remove the key. */
export function withValue(text: string, part: Part | undefined, spec: Spec, entered: string): string {
  const tree = parse(text);
  const body = part ? entryOf(tree, part).body : tree.root;
  const found = spec.paths.find((path) => field(body, ...path));
  const path = found ?? spec.paths[0];
  const typed = entered.trim();
  // The mode that holds without the key follows from other keys, which may change.
  const isDefault = (spec.choices || spec.type === "flag") && typed === spec.fallback && !path.includes("mode");
  if (typed === "" || isDefault) {
    return withKey(text, part, path[path.length - 1] === "signal" ? path.slice(0, -1) : path, undefined);
  }
  const old = itemOf(body, spec);
  const isBlock = typed.includes("\n") || !!textOf(old)?.endsWith("\n");
  const items = spec.type === "list" ? typed.split(/\s*,\s*/).filter(Boolean) : [];
  const value = items.length > 1 || (items.length && old?.value.kind === "list")
    ? items
    : items[0] ?? (isBlock ? typed + "\n" : typed);
  const needsBlock = !found && part && (path[0] === "timed" || path[0] === "event");
  return withKey(needsBlock ? spelledOut(text, part) : text, part, path, value);
}
