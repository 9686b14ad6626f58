import { useState } from "react";
import { client } from "@/data/client";
import type { ResourceProps } from "@/shell/registry";
import { Field, FormDialog } from "@/ui";
import { optionsOf } from "./machine";
import "./machines.css";

function written(memory: unknown): string {
  return typeof memory === "number" && memory % 2 ** 20 === 0 ? `${memory / 2 ** 20}Mi` : String(memory ?? "512Mi");
}

export default function Resize({ resource, onClose }: ResourceProps & { onClose: () => void }) {
  const { name } = resource.metadata;
  const [memory, setMemory] = useState(written(resource.spec.memory));
  const [cpus, setCpus] = useState(String(resource.spec.cpus ?? 1));
  const [mayReboot, setMayReboot] = useState(false);
  const submit = async () => {
    const { labels, annotations, approval, placement } = resource.metadata;
    const machine = {
      kind: "Machine",
      metadata: { name, labels, annotations, approval, placement },
      spec: { ...resource.spec, memory, cpus: Number(cpus) },
    };
    const [{ notice }] = (await client.apply(machine, { dryRun: true })).results;
    if (notice && !mayReboot) {
      throw new Error(`This is more than the machine had at boot: ${notice}. Allow a reboot to continue.`);
    }
    await client.apply(machine);
  };
  const command = ["machine", "resize", name, ...optionsOf({ memory, cpus }), ...mayReboot ? ["--reboot"] : []];
  return (
    <FormDialog title={`Resize ${name}`} submit="Resize" command={command} onSubmit={submit} onClose={onClose}>
      <div className="machine-fields">
        <Field label="Memory">
          <input required value={memory} onChange={({ target }) => setMemory(target.value.trim())} />
        </Field>
        <Field label="CPUs">
          <input
            required
            type="number"
            min={1}
            max={64}
            value={cpus}
            onChange={({ target }) => setCpus(target.value)}
          />
        </Field>
      </div>
      <label className="check">
        <input type="checkbox" checked={mayReboot} onChange={({ target }) => setMayReboot(target.checked)} />
        Allow a reboot, which is needed to grow beyond the size at boot
      </label>
    </FormDialog>
  );
}
