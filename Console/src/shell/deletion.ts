import type { Resource } from "aether";
import { valueAt } from "@/data/status";
import { registry } from "./registry";

export const trashNote = "The trash keeps data for 7 days, unless it is full or the daemon is configured otherwise.";

function skipsTrash(resource: Resource | undefined): boolean {
  return resource?.metadata.annotations?.["aether/purge"] === "true" || valueAt(resource, "spec.autoRemove") === true ||
    valueAt(resource, "status.kubernetes") !== undefined;
}

export function usesTrash(kind: string, resource: Resource | undefined): boolean {
  return registry.kinds[kind]?.deletion?.trashed !== undefined && !skipsTrash(resource);
}

/** What deleting a resource does to its data. */
export function deletionEffect(kind: string, resource: Resource | undefined): string {
  const { trashed, erased, note } = registry.kinds[kind]?.deletion ?? {};
  const isTrashed = usesTrash(kind, resource);
  const lost = [!isTrashed && trashed, erased].filter(Boolean).join(", and ");
  const sentences = [isTrashed && `Moved to the trash: ${trashed}.`, lost && `Erased permanently: ${lost}.`, note];
  return sentences.filter(Boolean).join(" ") || "It is removed permanently, with everything inside it.";
}
