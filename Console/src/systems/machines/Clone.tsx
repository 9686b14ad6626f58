import { useRef, useState } from "react";
import { client } from "@/data/client";
import { go } from "@/data/route";
import type { ResourceProps } from "@/shell/registry";
import { Command, Field, FormDialog } from "@/ui";
import { create } from "./machine";

/** Of a snapshot, or of a machine by way of a new snapshot. */
export default function Clone({ resource, onClose }: ResourceProps & { onClose: () => void }) {
  const source = resource.metadata.name;
  const isMachine = resource.kind === "Machine";
  const [name, setName] = useState("");
  const taken = useRef<string>();
  const from = isMachine ? `${name || "NAME"}-base` : source;
  const submit = async () => {
    if (isMachine && taken.current !== from) {
      // A name that is refused must not leave a snapshot behind.
      await create("Machine", name, { memory: resource.spec.memory, cpus: resource.spec.cpus }, { dryRun: true });
      await create("MachineSnapshot", from, { machine: source });
      taken.current = from;
    }
    const isOver = ({ status }: { status: { phase?: string } }) => ["Ready", "Failed"].includes(status.phase ?? "");
    const { status } = await client.wait("machinesnapshots", from, isOver, { timeoutSeconds: 1800 });
    if (status.phase !== "Ready") throw new Error(`The snapshot ${from} has failed: ${status.message}`);
    await create("Machine", name, { from });
    go("machines", name);
  };
  return (
    <FormDialog
      title={`Clone ${source}`}
      submit="Clone"
      command={["machine", "run", "--name", name || "NAME", "--from", from]}
      onSubmit={submit}
      onClose={onClose}
    >
      <p>
        The clone resumes with the same processes, memory and disk, keys and other secrets included. It has no ports and
        no network.
        {isMachine && " A snapshot is taken first, and kept for further clones."}
      </p>
      <Field label="Name">
        <input required value={name} onChange={({ target }) => setName(target.value)} />
      </Field>
      {isMachine && <Command words={["machine", "snapshot", source, from]} />}
    </FormDialog>
  );
}
