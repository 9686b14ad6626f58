import type { Kinds, Resource } from "aether";
import { resourcesInside, useResources } from "./store";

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
    "Updating Connecting Deploying Removing Restarting",
  warn: "Degraded RolledBack Disconnected Unready Retrying Incomplete Offline Withdrawing Withdrawn Unknown " +
    "Cordoned Draining",
  bad: "Failed BackOff Error Crashed Lost Firing Refused Unreachable NoQuorum",
};
const tones = new Map(
  Object.entries(phases).flatMap(([tone, words]) => words.split(" ").map((word) => [word, tone as Tone] as const)),
);

export function toneOfPhase(phase: string): Tone {
  return tones.get(phase) ?? "idle";
}

/** The worst first. */
export const toneOrder: Tone[] = ["bad", "warn", "busy", "good", "idle"];

/**
 * The resource whose status says how this one is doing. A cell is `Running` as long as it exists on its node, so if
 * none of its processes runs, the one in the worst state speaks for it.
 */
export function representativeOf(resource: Resource): Resource {
  const isRunning = (each: Resource) => each.status?.phase === "Running";
  if (resource.kind !== "Cell" || !isRunning(resource)) return resource;
  const { name, owner } = resource.metadata;
  const processes = resourcesInside("Process", name)
    .filter(({ metadata }) => metadata.owner === owner && !metadata.labels?.["aether/job"]);
  if (processes.some(isRunning)) return resource;
  const rank = (process: Resource) => toneOrder.indexOf(toneOfPhase(process.status?.phase ?? "Pending"));
  return processes.sort((left, right) => rank(left) - rank(right)).at(0) ?? resource;
}

/** Renders the caller again when the representatives of this kind may have changed. */
export function useRepresentatives(kind: string): readonly Resource[] {
  return useResources(kind === "Cell" ? "Process" : kind);
}

/** A cell is not ready without a process that runs. */
export function conditionsOf(resource: Resource): Condition[] {
  const { conditions = [] } = statusOf(resource);
  const representative = representativeOf(resource);
  if (representative === resource) return conditions;
  const { phase = "Pending", conditions: own } = statusOf(representative);
  const ready = {
    type: "Ready",
    status: "False",
    message: `process ${representative.metadata.name} is ${phase}`,
    since: own?.find(({ type }) => type === "Ready")?.since,
  };
  return conditions.map((each) => each.type === "Ready" ? ready : each);
}

export function toneOf(resource: Resource): Tone {
  if (resource.metadata.deletedAt) return "busy";
  const { phase, conditions } = statusOf(representativeOf(resource));
  const tone = toneOfPhase(phase ?? "");
  return tone === "good" && conditions?.some((each) => each.type === "Ready" && each.status === "False")
    ? "warn"
    : tone;
}

export function phaseOf(resource: Resource): string | undefined {
  return resource.metadata.deletedAt ? "Deleting" : statusOf(representativeOf(resource)).phase;
}

/** Why it is as it is, if the daemon says. */
export function messageOf(resource: Resource): string {
  const { message, conditions } = statusOf(representativeOf(resource));
  return message || conditions?.find((each) => each.status === "False")?.message || "";
}

/** Whether an automaton or app runs on devices instead of the node. */
export function isPlaced({ kind, spec }: Resource): boolean {
  return (kind === "Automaton" || kind === "App") && valueAt(spec, "device") !== undefined;
}
