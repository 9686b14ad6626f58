import type { Resource } from "aether";
import { statusOf } from "@/data/status";
import { resourcesOf } from "@/data/store";

/** `shop` for `shop/web`. */
export const parentOf = ({ metadata: { name } }: Resource) => name.slice(0, Math.max(0, name.lastIndexOf("/")));

/** The names of a deployment's replicas, a process's cell, or the cell itself. */
export function cellsOf(resource: Resource): string[] {
  if (resource.kind === "Deployment") {
    return statusOf<{ replicas: { cells: string[] } }>(resource).replicas?.cells ?? [];
  }
  return [resource.kind === "Cell" ? resource.metadata.name : parentOf(resource)];
}

/** The processes of a cell or deployment, without the runs of jobs. */
export function processesOf(resource: Resource): Resource[] {
  const cells = new Set(cellsOf(resource));
  return resourcesOf("Process").filter((each) => cells.has(parentOf(each)) && !each.metadata.labels?.["aether/job"]);
}
