import type { Schemas } from "aether";
import type { ResourceProps } from "@/shell/registry";
import { bytes, FormDialog, toast } from "@/ui";
import { useProgress } from "./progress";

/** A dialog that asks for confirmation, then runs a backup and shows its progress. */
export default function RunBackup({ resource, onClose }: ResourceProps & { onClose: () => void }) {
  const { post, progress } = useProgress(resource);
  const run = async () => {
    const { id, addedBytes, problems, leftOut = [] } = await post<Schemas["BackupRun"]>("runs");
    if (problems.length > 0) throw new Error(problems.join("\n"));
    const exception = leftOut.length > 0 ? `, but leaves out ${leftOut.slice(0, 3).join(", ")}` : "";
    toast(`Backup ${id} is complete, with ${bytes(addedBytes)} of new data${exception}`);
  };
  const command = ["backup", "run", resource.metadata.name];
  return (
    <FormDialog title="Back up now?" submit="Back up" command={command} onSubmit={run} onClose={onClose}>
      <p>
        This backs up all nodes. Workloads that write meanwhile are paused briefly. Once started, the backup continues
        even if you close this dialog.
      </p>
      {progress}
    </FormDialog>
  );
}
