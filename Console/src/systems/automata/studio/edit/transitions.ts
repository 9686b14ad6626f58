import type { Part } from "../../graph/highlights";
import { entryOf, plain } from "./outline";
import { withKey } from "./parts";
import { children, field, type Item, parse, textOf } from "./tree";
import type { Value } from "./write";

export const transitionTypes = ["classic", "timed", "event", "probabilistic", "immediate"] as const;

const shortTimers = ["after", "delay_ms", "timeout", "at"];
const aliases = new Map([
  ["condition", "classic"],
  ["timer", "timed"],
  ["signal", "event"],
  ["random", "probabilistic"],
  ["epsilon", "immediate"],
]);
/** The keys that only one type uses. */
const ownKeys = {
  timed: ["timed", ...shortTimers],
  event: ["event"],
  probabilistic: ["probabilistic"],
  classic: ["on_rising_edge"],
};

/** Without `type`, the keys that are there decide. */
export function typeOf(body: Item): string {
  const written = textOf(field(body, "type"));
  if (written !== undefined) return aliases.get(written) ?? written;
  return Object.entries(ownKeys).find(([, keys]) => keys.some((key) => field(body, key)))?.[0] ?? "classic";
}

/** The keys of a new transition. `detail` is its condition, delay, signal or weight. */
export function triggerKeys(type: string, detail: string): Record<string, Value | undefined> {
  if (type === "timed") return { type, after: detail || "1s" };
  if (type === "event") return { type, event: detail || "signal" };
  if (type === "probabilistic") return { type, weight: detail || undefined };
  return type === "classic" ? { condition: detail || undefined } : { type };
}

/** Drops the keys of the former type. The condition stays if the new type can have one. */
export function withType(text: string, part: Part, type: string): string {
  const { body } = entryOf(parse(text), part);
  const old = typeOf(body);
  if (old === type) return text;
  const condition = textOf(field(body, old, "condition") ?? field(body, "condition"));
  const keys = { ...triggerKeys(type, ""), type };
  const dropped = Object.entries(ownKeys).flatMap(([owner, keys]) => owner === type ? [] : keys);
  for (const key of dropped) text = withKey(text, part, [key], undefined);
  text = withKey(text, part, ["condition"], type === "classic" || type === "timed" ? condition : undefined);
  for (const [key, value] of Object.entries(keys)) if (value !== undefined) text = withKey(text, part, [key], value);
  return type === "event" && condition
    ? withKey(spelledOut(text, part), part, ["event", "condition"], condition)
    : text;
}

/** Writes `after: 1s` and `event: NAME` as the blocks that they are short for, so that options can be added. */
export function spelledOut(text: string, part: Part): string {
  const { body } = entryOf(parse(text), part);
  const event = field(body, "event");
  if (textOf(event) !== undefined) return withKey(text, part, ["event"], { triggers: [{ signal: textOf(event) }] });
  children(field(event, "triggers")).forEach((trigger, index) => {
    if (textOf(trigger) !== undefined) {
      text = withKey(text, part, ["event", "triggers", index], { signal: textOf(trigger) });
    }
  });
  if (field(body, "timed")) return text;
  for (const key of shortTimers) {
    const item = field(body, key);
    if (!item) continue;
    if (key === "timeout") text = withKey(text, part, ["timed", "mode"], "timeout");
    text = withKey(text, part, ["timed", key === "timeout" ? "after" : key], plain(item));
    text = withKey(text, part, [key], undefined);
  }
  return text;
}
