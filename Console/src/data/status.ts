import type { Kinds, Resource } from "aether";

/** One colour per meaning: works, is on its way, needs a look, is broken, rests. */
export type Tone = "good" | "busy" | "warn" | "bad" | "idle";

export interface Condition {
  type: string;
  status: string;
  reason?: string;
  message?: string;
  since?: string;
}

/** What the status of every kind may have. */
export interface Status {
  phase?: string;
  reason?: string;
  message?: string;
  restarts?: number;
  observedGeneration?: number;
  conditions?: Condition[];
  usage?: { cpu?: number; memory?: number };
}

type StatusOf<P extends keyof Kinds> = Status & ([P] extends [never] ? unknown : Partial<Kinds[P]["status"]>);

/** The status of a resource, with the members that its kind adds. */
export function statusOf<P extends keyof Kinds = never>(resource: Resource): StatusOf<P> {
  return (resource.status ?? {}) as StatusOf<P>;
}

export function specOf<Spec>(resource: Resource): Partial<Spec> {
  return (resource.spec ?? {}) as Partial<Spec>;
}

/** The value at a path such as `status.usage.cpu`. */
export function valueAt(value: unknown, path: string): unknown {
  for (const key of path.split(".")) value = (value as Record<string, unknown> | undefined)?.[key];
  return value;
}

/** Other phases, such as Stopped and Completed, rest. */
const phases = {
  good: "Running Ready Available Connected Idle Scheduled Working Online",
  busy: "Pending Starting Creating Recreating Installing Provisioning Progressing RollingOut Stopping Terminating " +
    "Updating Connecting",
  warn: "Degraded RolledBack Disconnected Unready Retrying Incomplete Offline Withdrawing Withdrawn Unknown " +
    "Cordoned Draining",
  bad: "Failed BackOff Error Crashed Lost Firing Refused Unreachable",
};
const tones = new Map(
  Object.entries(phases).flatMap(([tone, words]) => words.split(" ").map((word) => [word, tone as Tone] as const)),
);

export function toneOfPhase(phase: string): Tone {
  return tones.get(phase) ?? "idle";
}

export function toneOf(resource: Resource): Tone {
  if (resource.metadata.deletedAt) return "busy";
  const { phase, conditions } = statusOf(resource);
  const tone = toneOfPhase(phase ?? "");
  return tone === "good" && conditions?.some((each) => each.type === "Ready" && each.status === "False")
    ? "warn"
    : tone;
}

export function phaseOf(resource: Resource): string | undefined {
  return resource.metadata.deletedAt ? "Deleting" : statusOf(resource).phase;
}

/** Why it is as it is, if the daemon says. */
export function messageOf(resource: Resource): string {
  const { message, conditions } = statusOf(resource);
  return message || conditions?.find((each) => each.status === "False")?.message || "";
}

/** Whether an automaton or app runs on devices instead of the node. */
export function isPlaced({ kind, spec }: Resource): boolean {
  return (kind === "Automaton" || kind === "App") && valueAt(spec, "device") !== undefined;
}
