import type { MachineSpec, Resource } from "aether";
import { client } from "@/data/client";
import { can } from "@/data/session";
import { specOf } from "@/data/status";

/** Whether the caller can take a snapshot of it now. Volumes and files of the node cannot be part of one. */
export function canBeCopied(machine: Resource): boolean {
  const { kernel, disks = [], mounts = [] } = specOf<MachineSpec>(machine);
  const hasNodeFiles = !!kernel || disks.length > 0 || mounts.some((mount) => "source" in mount || "volume" in mount);
  return !hasNodeFiles && ["Running", "Paused", "Hibernated"].includes(machine.status.phase ?? "") &&
    can("apply", "MachineSnapshot");
}

export function create(
  kind: "Machine" | "MachineSnapshot",
  name: string,
  spec: object,
  { dryRun = false } = {},
): Promise<unknown> {
  return client.request("POST", `/v1/${kind.toLowerCase()}s`, {
    query: { dryRun },
    json: { kind, metadata: { name }, spec },
  });
}

/** The options of a command for the values that are given. */
export function optionsOf(values: Record<string, string>): string[] {
  return Object.entries(values).flatMap(([name, value]) => value ? [`--${name}`, value] : []);
}
