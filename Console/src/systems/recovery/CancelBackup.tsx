import { path, type Schemas } from "aether";
import { client } from "@/data/client";
import type { ResourceProps } from "@/shell/registry";
import { FormDialog, toast } from "@/ui";

/** A dialog that asks for confirmation, then cancels the backup that is running. */
export default function CancelBackup({ resource, onClose }: ResourceProps & { onClose: () => void }) {
  const cancel = async () => {
    const route = path`/v1/backups/${resource.metadata.name}/cancellations`;
    const { id, cancelled } = await client.request<Schemas["BackupRun"]>("POST", route);
    toast(cancelled ? `Backup ${id} is cancelled` : `Backup ${id} had already ended`);
  };
  const command = ["backup", "cancel", resource.metadata.name];
  return (
    <FormDialog title="Cancel the backup?" submit="Cancel backup" command={command} onSubmit={cancel} onClose={onClose}>
      <p>Its after hooks still run, and earlier backups are kept.</p>
    </FormDialog>
  );
}
