import type { Resource } from "aether";
import { statusOf } from "@/data/status";
import { resourcesOf } from "@/data/store";

const above = (name: string) => name.slice(0, Math.max(0, name.lastIndexOf("/")));

/** `shop` for `shop/web`. */
export const parentOf = ({ metadata: { name } }: Resource) => above(name);

export const hasReplicas = ({ kind }: Resource) => kind === "Deployment" || kind === "Pod";

export const replicasOf = (resource: Resource) => statusOf<"deployments">(resource).replicas?.cells ?? [];

/** The names of a deployment's replicas, of a pod's containers that run, a process's cell, or the cell itself. */
export function cellsOf(resource: Resource): string[] {
  if (resource.kind === "Pod") {
    return processesOf(resource).filter((each) => statusOf(each).phase === "Running").map(parentOf);
  }
  if (resource.kind === "Deployment") return replicasOf(resource);
  return [resource.kind === "Cell" ? resource.metadata.name : parentOf(resource)];
}

/** The processes of a cell, deployment or pod, without the runs of jobs. */
export function processesOf(resource: Resource): Resource[] {
  const isPod = resource.kind === "Pod";
  const cells = new Set(isPod ? replicasOf(resource) : cellsOf(resource));
  return resourcesOf("Process").filter((each) =>
    cells.has(isPod ? above(parentOf(each)) : parentOf(each)) && !each.metadata.labels?.["aether/job"]
  );
}
