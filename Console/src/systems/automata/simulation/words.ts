// What a simulation shows, in words.
import type { Value } from "aether/engine";
import type { Breakpoint, TraceLine, Verdict } from "aether/engine";
import type { Tone } from "@/data/status";

/** Exact, as on the command line: 2h30m5s20ms. */
export function span(milliseconds: number): string {
  const units = [[86_400_000, "d"], [3_600_000, "h"], [60_000, "m"], [1000, "s"], [1, "ms"]] as const;
  let [rest, text] = [Math.round(milliseconds), ""];
  for (const [size, unit] of units) {
    if (rest >= size) text += `${Math.floor(rest / size)}${unit}`;
    rest %= size;
  }
  return text || "0s";
}

/** Of steady width, for a running clock: 0:02:05.020. */
export function clock(milliseconds: number): string {
  const pad = (value: number, digits = 2) => String(Math.floor(value)).padStart(digits, "0");
  const [days, seconds] = [Math.floor(milliseconds / 86_400_000), milliseconds / 1000];
  const time = `${pad(seconds / 3600 % 24, 1)}:${pad(seconds / 60 % 60)}:${pad(seconds % 60)}`;
  return `${days > 0 ? `${days}d ` : ""}${time}.${pad(milliseconds % 1000, 3)}`;
}

export function qualified(automaton: string | undefined, name: string): string {
  return automaton ? `${automaton}.${name}` : name;
}

export function valueText(value: Value | string[] | undefined): string {
  return JSON.stringify(value ?? null);
}

export function breakpointText(breakpoint: Breakpoint): string {
  if ("condition" in breakpoint) return `${breakpoint.condition} becomes true`;
  return "state" in breakpoint
    ? `${qualified(breakpoint.automaton, breakpoint.state)} is entered`
    : `${qualified(breakpoint.automaton, breakpoint.transition)} is taken`;
}

export function verdictText(verdict: Verdict, from: string): [tone: Tone, title: string, detail: string] {
  const reads = verdict.reads?.map(({ name, value }) => `${name} = ${valueText(value)}`).join(", ");
  const read = (text: string) => [text, reads].filter(Boolean).join(", with ");
  const condition = verdict.condition || "its script";
  switch (verdict.reason) {
    case "taken":
      return ["good", "Taken", verdict.condition ? read(verdict.condition) : reads ?? ""];
    case "disabled":
      return ["idle", "Disabled", "it has enabled: false"];
    case "notRunning":
      return ["idle", "Not running", "the automaton is paused or has stopped"];
    case "sourceInactive":
      return ["idle", "Source inactive", `${from} was not active`];
    case "notTriggered":
      return ["idle", "No trigger", read(`waits for ${verdict.signals?.join(verdict.requiresAll ? " and " : " or ")}`)];
    case "debouncing":
      return ["busy", "Debouncing", read(`its signals must be stable for ${span(verdict.left)} more`)];
    case "waiting":
      return ["busy", "Timer running", `due in ${span(verdict.left)}`];
    case "expired":
      return ["idle", "Timer over", `not due again until ${from} is entered again`];
    case "conditionFalse":
      return ["idle", "Guard false", read(condition)];
    case "noEdge":
      return ["idle", "No edge", read(`${condition} is true, but was not false before`)];
    case "failed":
      return ["bad", "Script error", read(verdict.message)];
    case "outranked":
      return ["warn", "Lost by priority", `${verdict.by} has a higher priority`];
    case "preceded":
      return ["warn", "Lost by order", `${verdict.by} has the same priority, and goes first`];
    case "notDrawn":
      return ["warn", "Lost by chance", `${verdict.by} was drawn`];
    case "displaced":
      return ["warn", "Displaced", `${verdict.by} was taken in a nested state or another region`];
    case "blocked":
      return ["warn", "Blocked", `the timer of ${verdict.by} holds back lower priorities`];
    case "passedOver":
      return ["warn", "Not evaluated", "a nested state had a transition, which lost to another region"];
  }
}

export function lineText(line: TraceLine): string {
  const name = qualified(line.automaton, String(line.name));
  const own = (text: string) => line.automaton ? `${line.automaton}: ${text}` : text;
  if (line.kind === "transition") return own(`${line.from} → ${line.to} (${line.transition})`);
  if (line.kind === "error") return own(String(line.message));
  if (line.kind === "fault") return `${name}: ${String(line.actions)}`;
  if (line.value !== undefined) return `${name} = ${valueText(line.value)}`;
  return line.name !== undefined ? name : own(String(line.text ?? line.state ?? line.reason ?? ""));
}
