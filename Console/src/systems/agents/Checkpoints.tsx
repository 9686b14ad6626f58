import { useState } from "react";
import { client } from "@/data/client";
import type { ResourceProps } from "@/shell/registry";
import { Field, FormDialog, Notice } from "@/ui";
import { type Checkpoint, checkpointRoute, routeOf } from "./agent";

type DialogProps = ResourceProps & { onClose: () => void };

export function TakeCheckpoint({ resource, existing, onClose }: DialogProps & { existing: Checkpoint[] }) {
  const [name, setName] = useState("");
  const submit = () => client.request("PUT", checkpointRoute(resource, name));
  const command = ["agent", "checkpoint", resource.metadata.name, name || "NAME"];
  return (
    <FormDialog title="Take a checkpoint" submit="Take" command={command} onSubmit={submit} onClose={onClose}>
      <p>It saves the files and the conversation, and in a machine also the processes.</p>
      <Field label="Name">
        <input required value={name} onChange={({ target }) => setName(target.value)} />
      </Field>
      {existing.some((each) => each.name === name) && (
        <Notice tone="warn">This replaces the checkpoint of that name.</Notice>
      )}
    </FormDialog>
  );
}

export function RollBack({ resource, checkpoint, onClose }: DialogProps & { checkpoint: string }) {
  const submit = () => client.request("POST", routeOf(resource, "rollback"), { json: { checkpoint } });
  const command = ["agent", "rollback", resource.metadata.name, checkpoint];
  return (
    <FormDialog
      title={`Go back to ${checkpoint}?`}
      submit="Go back"
      danger
      command={command}
      onSubmit={submit}
      onClose={onClose}
    >
      <p>Files and conversation become as they were then. What came later is lost, unless a later checkpoint has it.</p>
    </FormDialog>
  );
}

export function DeleteCheckpoint({ resource, checkpoint, onClose }: DialogProps & { checkpoint: string }) {
  const submit = () => client.request("DELETE", checkpointRoute(resource, checkpoint));
  const command = ["agent", "checkpoint", resource.metadata.name, checkpoint, "--rm"];
  return (
    <FormDialog
      title={`Delete ${checkpoint}?`}
      submit="Delete"
      danger
      command={command}
      onSubmit={submit}
      onClose={onClose}
    >
      <p>The agent cannot go back there afterwards. Its forks are not affected.</p>
    </FormDialog>
  );
}
