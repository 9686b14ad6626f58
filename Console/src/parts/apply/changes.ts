/** As a dry run reports it. Without `old` and `new`, the values are confidential. */
export interface Change {
  path: string;
  type: "added" | "changed" | "removed";
  old?: unknown;
  new?: unknown;
}

const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** The fields in which two values differ, with the keys that lead there. A list counts as one field. */
export function changesBetween(old: unknown, now: unknown, keys: string[] = []): (Change & { keys: string[] })[] {
  if (JSON.stringify(old) === JSON.stringify(now)) return [];
  const [before, after] = [old ?? {}, now ?? {}];
  const names = isMapping(before) && isMapping(after) ? new Set([...Object.keys(before), ...Object.keys(after)]) : [];
  const member = (value: unknown, name: string) =>
    isMapping(value) && Object.hasOwn(value, name) ? value[name] : undefined;
  if ([...names].length > 0) {
    return [...names].flatMap((name) => changesBetween(member(old, name), member(now, name), [...keys, name]));
  }
  const type = old === undefined ? "added" : now === undefined ? "removed" : "changed";
  return [{ keys, path: keys.join("."), type, old, new: now }];
}

export const withoutValues = (changes: Change[]): Change[] => changes.map(({ path, type }) => ({ path, type }));
