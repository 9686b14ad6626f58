import type { Resource } from "aether";
import { valueAt } from "@/data/status";
import { registry } from "./registry";

export const trashNote = "The trash keeps data for 7 days, unless it is full or the daemon is configured otherwise.";

/** Whether this resource's data is erased at once, even if its kind usually goes to the trash. */
function skipsTrash(resource: Resource | undefined): boolean {
  const isPurged = resource?.metadata.annotations?.["aether/purge"] === "true";
  const isAutoRemoved = valueAt(resource, "spec.autoRemove") === true;
  const runsOnKubernetes = valueAt(resource, "status.kubernetes") !== undefined;
  return isPurged || isAutoRemoved || runsOnKubernetes;
}

/** Whether deleting the resource moves its data to the trash. */
export function usesTrash(kind: string, resource: Resource | undefined): boolean {
  return registry.kinds[kind]?.deletion?.trashed !== undefined && !skipsTrash(resource);
}

/** Returns sentences that tell the user what deleting a resource does to its data. */
export function deletionEffect(kind: string, resource: Resource | undefined): string {
  const { trashed, erased, note } = registry.kinds[kind]?.deletion ?? {};
  const isTrashed = usesTrash(kind, resource);
  const lost = [!isTrashed && trashed, erased].filter(Boolean).join(", and ");
  const sentences = [isTrashed && `Moved to the trash: ${trashed}.`, lost && `Erased permanently: ${lost}.`, note];
  return sentences.filter(Boolean).join(" ") || "It is removed permanently, with everything inside it.";
}
