import { useState } from "react";
import type { AgentSpec } from "aether";
import { go } from "@/data/route";
import { specOf } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import { Field, FormDialog } from "@/ui";
import { create, nextName } from "./creating";

export default function Clone({ resource, onClose }: ResourceProps & { onClose: () => void }) {
  const [name, setName] = useState(() => nextName(resource.metadata.name));
  const own = { from: undefined, state: undefined, restartedAt: undefined, displayName: undefined };
  const submit = () => create(name, { ...specOf<AgentSpec>(resource), ...own }).then(() => go("agents", name, "chat"));
  return (
    <FormDialog
      title={`Clone ${resource.metadata.name}`}
      submit="Clone"
      command={["apply", "-f", `${name}.yaml`]}
      onSubmit={submit}
      onClose={onClose}
    >
      <p>
        The new agent has the same image, size, model, tools and egress, but no files and no conversation. A fork copies
        those, too.
      </p>
      <Field label="Name">
        <input required value={name} onChange={({ target }) => setName(target.value)} />
      </Field>
    </FormDialog>
  );
}
