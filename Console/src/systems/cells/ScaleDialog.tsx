import { useState } from "react";
import { applyCommand, changeSpec } from "@/parts/actions";
import type { ResourceProps } from "@/shell/registry";
import { Field, FormDialog } from "@/ui";

export default function ScaleDialog({ resource, onClose }: ResourceProps & { onClose: () => void }) {
  const [replicas, setReplicas] = useState(String(resource.spec.replicas ?? 1));
  const [sharesVolumes, setSharesVolumes] = useState(resource.spec.shareVolumes === true);
  return (
    <FormDialog
      title={`Scale ${resource.metadata.name}`}
      submit="Scale"
      command={applyCommand(resource)}
      onSubmit={() => changeSpec(resource, { replicas: Number(replicas), shareVolumes: sharesVolumes || undefined })}
      onClose={onClose}
    >
      <Field label="Replicas" hint="Sets spec.replicas, until the next apply of its file.">
        <input
          type="number"
          required
          min={0}
          max={100}
          value={replicas}
          onChange={({ target }) => setReplicas(target.value)}
        />
      </Field>
      <label className="row">
        <input type="checkbox" checked={sharesVolumes} onChange={({ target }) => setSharesVolumes(target.checked)} />
        Let them write to the same volumes at once, which destroys a database
      </label>
    </FormDialog>
  );
}
