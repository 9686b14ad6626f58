import { useState } from "react";
import { client } from "@/data/client";
import { useFetch } from "@/data/fetch";
import { go } from "@/data/route";
import type { ResourceProps } from "@/shell/registry";
import { Field, FormDialog, time } from "@/ui";
import { type Checkpoint, checkpointRoute, routeOf } from "./agent";
import { create, nextName } from "./creating";

export default function Fork(
  { resource, start = "", onClose }: ResourceProps & { start?: string; onClose: () => void },
) {
  const agent = resource.metadata.name;
  const [name, setName] = useState(() => nextName(agent));
  const [checkpoint, setCheckpoint] = useState(start);
  const { data } = useFetch<{ items: Checkpoint[] }>(routeOf(resource, "checkpoints"));
  const submit = async () => {
    if (!checkpoint) {
      // A name that is refused must not cost the earlier checkpoint.
      await create(name, { from: { agent } }, { dryRun: true });
      await client.request("PUT", checkpointRoute(resource, "fork"));
    }
    await create(name, { from: { agent, checkpoint: checkpoint || "fork" } });
    go("agents", name, "chat");
  };
  const command = ["agent", "fork", agent, name, ...checkpoint ? ["--checkpoint", checkpoint] : []];
  return (
    <FormDialog title={`Fork ${agent}`} submit="Fork" command={command} onSubmit={submit} onClose={onClose}>
      <p>The new agent continues with a copy of the files and the conversation.</p>
      <Field label="Name">
        <input required value={name} onChange={({ target }) => setName(target.value)} />
      </Field>
      <Field label="Start from" hint={!checkpoint && "This takes or replaces the checkpoint “fork”."}>
        <select value={checkpoint} onChange={({ target }) => setCheckpoint(target.value)}>
          <option value="">Now</option>
          {data?.items.map(({ name, takenAt }) => <option key={name} value={name}>{name}, {time(takenAt)}</option>)}
        </select>
      </Field>
    </FormDialog>
  );
}
