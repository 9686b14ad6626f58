import type { Schemas } from "aether";
import type { ResourceProps } from "@/shell/registry";
import { FormDialog, toast } from "@/ui";
import { useProgress } from "./progress";

/** A dialog that asks for confirmation, then cancels the backup that is running. */
export default function CancelBackup({ resource, onClose }: ResourceProps & { onClose: () => void }) {
  const { post, progress } = useProgress(resource);
  const cancel = async () => {
    const { id, cancelled } = await post<Schemas["BackupRun"]>("cancellations");
    toast(cancelled ? `Backup ${id} is cancelled` : `Backup ${id} had already ended`);
  };
  const command = ["backup", "cancel", resource.metadata.name];
  return (
    <FormDialog title="Cancel the backup?" submit="Cancel backup" command={command} onSubmit={cancel} onClose={onClose}>
      <p>Its after hooks still run, and earlier backups are kept.</p>
      {progress}
    </FormDialog>
  );
}
