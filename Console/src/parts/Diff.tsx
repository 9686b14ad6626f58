import { useMemo } from "react";
import { diffArrays } from "diff";
import { counted } from "@/ui";
import type { Change } from "./apply/changes";
import "./Diff.css";

export { type Change, changesBetween } from "./apply/changes";

type Line = { type: "added" | "removed" | "same" | "gap"; text: string };

const contextLines = 3;
const shownMax = 1000;
/** Comparing takes the square of this at worst. */
const comparedLinesMax = 3000;
const signs = { added: "+", removed: "−", same: " ", gap: " " };

function linesOf(before: string, after: string): Line[] {
  const [old, now] = [before, after].map((text) => text ? text.replace(/\n$/, "").split("\n") : []);
  const shorter = Math.min(old.length, now.length);
  let [start, end] = [0, 0];
  while (start < shorter && old[start] === now[start]) start++;
  while (start + end < shorter && old.at(-1 - end) === now.at(-1 - end)) end++;
  const [removed, added] = [old, now].map((lines) => lines.slice(start, lines.length - end));
  const parts: { value: string[]; added?: boolean; removed?: boolean }[] = [
    { value: old.slice(0, start) },
    ...removed.length + added.length > comparedLinesMax
      ? [{ value: removed, removed: true }, { value: added, added: true }]
      : diffArrays(removed, added),
    { value: old.slice(old.length - end) },
  ];
  return parts.flatMap(({ value, added, removed }, place): Line[] => {
    const lines = value.map((text): Line => ({ type: added ? "added" : removed ? "removed" : "same", text }));
    const [head, tail] = [place === 0 ? 0 : contextLines, place === parts.length - 1 ? 0 : contextLines];
    const hidden = lines.length - head - tail;
    if (added || removed || hidden < 2) return lines;
    return [...lines.slice(0, head), { type: "gap", text: `… ${hidden} equal lines` }, ...lines.slice(head + hidden)];
  });
}

/** Two texts, line by line. */
export function Diff({ before, after }: { before: string; after: string }) {
  const lines = useMemo(() => linesOf(before, after), [before, after]);
  return (
    <div className="diff">
      {lines.slice(0, shownMax).map(({ type, text }, index) => (
        <div key={index} className={`diff-${type}`}>{signs[type]} {text.slice(0, 2000)}{text.length > 2000 && "…"}</div>
      ))}
      {lines.length > shownMax && <div className="diff-gap">and {counted(lines.length - shownMax, "more line")}</div>}
    </div>
  );
}

export default Diff;

function textOf(value: unknown): string {
  if (value === undefined) return "";
  if (typeof value === "string" && value.includes("\n")) return value;
  const line = JSON.stringify(value);
  return line.length > 80 ? JSON.stringify(value, null, 2) : line;
}

/** Fields with their old and new values. */
export function Changes({ changes }: { changes: readonly Change[] }) {
  return (
    <dl className="changes">
      {changes.slice(0, shownMax).map((change) => (
        <div key={change.path}>
          <dt>{change.path}</dt>
          <dd>
            {change.old === undefined && change.new === undefined
              ? <span className="muted">{change.type}; the value is not shown</span>
              : <Diff before={textOf(change.old)} after={textOf(change.new)} />}
          </dd>
        </div>
      ))}
      {changes.length > shownMax && <dt>and {counted(changes.length - shownMax, "more field")}</dt>}
    </dl>
  );
}
