import { useState } from "react";
import camera from "bootstrap-icons/svg/camera.svg";
import { useCan } from "@/data/session";
import { useResources } from "@/data/store";
import type { ResourceProps } from "@/shell/registry";
import { Button, Empty, Field, FormDialog, ResourceTable, useCommand } from "@/ui";
import { canBeCopied, create } from "./machine";

export default function Snapshots({ resource }: ResourceProps) {
  const machine = resource.metadata.name;
  const rows = useResources("MachineSnapshot").filter(({ spec }) => spec.machine === machine);
  const [name, setName] = useState<string>();
  const can = useCan(resource);
  const mayTake = can("exec") && canBeCopied(resource);
  useCommand(["get", "snapshots"]);
  const empty = (
    <Empty title="No snapshots">
      <p>A snapshot has the memory and disk of a running, paused or hibernated machine. Clones resume from there.</p>
    </Empty>
  );
  return (
    <div className="fill">
      {mayTake && (
        <div className="toolbar">
          <Button icon={camera} onClick={() => setName("")}>Take a snapshot</Button>
        </div>
      )}
      <ResourceTable label="Snapshots" columns="MachineSnapshot" rows={rows} empty={empty} />
      {name !== undefined && (
        <FormDialog
          title={`Take a snapshot of ${machine}`}
          submit="Take"
          command={["machine", "snapshot", machine, name || "NAME"]}
          onSubmit={() => create("MachineSnapshot", name, { machine })}
          onClose={() => setName(undefined)}
        >
          <Field label="Name" hint="Its memory is stored unencrypted.">
            <input required value={name} onChange={({ target }) => setName(target.value)} />
          </Field>
        </FormDialog>
      )}
    </div>
  );
}
