import type { ResourceProps } from "@/shell/registry";
import { FormDialog, toast } from "@/ui";
import { useProgress } from "./progress";

/** A dialog that asks for confirmation, then checks the backup's repository and shows the progress. */
export default function VerifyBackup({ resource, onClose }: ResourceProps & { onClose: () => void }) {
  const { post, progress } = useProgress(resource);
  const { name } = resource.metadata;
  const verify = () => post("verifications").then(() => toast(`No errors were found in ${name}`));
  const command = ["backup", "verify", name];
  return (
    <FormDialog title={`Verify ${name}?`} submit="Verify" command={command} onSubmit={verify} onClose={onClose}>
      <p>This reads and checks all data in the repository, which can take as long as a full restore.</p>
      {progress}
    </FormDialog>
  );
}
