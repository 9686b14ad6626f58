import type { Resource } from "aether";
import { statusOf, type Tone } from "@/data/status";

/** As the device describes it. */
export interface Firmware {
  version?: string;
  state?: string;
  reason?: string;
  previous?: { version?: string };
}

export const conditions = { online: "good", unhealthy: "bad", offline: "warn", pending: "idle" } as const;
export type Condition = keyof typeof conditions;

export function conditionOf(device: Resource): Condition {
  const { phase, healthy } = statusOf<"devices">(device);
  if (phase === "Online") return healthy === false ? "unhealthy" : "online";
  return phase === "Offline" ? "offline" : "pending";
}

export function shares(devices: readonly Resource[]): [Condition, number, Tone][] {
  const all = devices.map(conditionOf);
  return (Object.keys(conditions) as Condition[]).map((each) => [
    each,
    all.filter((condition) => condition === each).length,
    conditions[each],
  ]);
}

export const isOnline = (device: Resource) => device.status.phase === "Online";
/** Only version 2 of the protocol has a shell, a screen, reboots and updates. */
export const hasOperations = (device: Resource) => statusOf<"devices">(device).protocol === 2;
