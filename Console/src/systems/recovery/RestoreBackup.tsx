import { useId } from "react";
import type { Resource, Schemas } from "aether";
import { hrefOf } from "@/data/route";
import { kindOf, session } from "@/data/session";
import { resourcesOf } from "@/data/store";
import type { ResourceProps } from "@/shell/registry";
import { useForm } from "@/systems/admin/forms";
import { Field, FormDialog, label, toast } from "@/ui";
import { useProgress } from "./progress";

export type Snapshot = Schemas["BackupRuns"]["items"][number];

const hostPath = "HostPath";
const kinds: NonNullable<Schemas["BackupRestore"]["kind"]>[] = [
  "Volume",
  "Machine",
  "MachineSnapshot",
  "Agent",
  "Cell",
  "App",
  "Automaton",
];
const suggestionsMax = 200;

/** A dialog that restores one resource or host path from `snapshot`, or else from the latest snapshot. */
export default function RestoreBackup(props: ResourceProps & { snapshot?: Snapshot; onClose: () => void }) {
  const { resource, snapshot, onClose } = props;
  const [form, bind] = useForm({ kind: "Volume", name: "", as: "", owner: "", onto: "" });
  const { post, progress } = useProgress(resource);
  const nameListId = useId();
  const name = form.name.trim();
  const isHostPath = form.kind === hostPath;
  const options = {
    as: form.as.trim() || undefined,
    from: snapshot?.id,
    node: snapshot?.node,
    onto: form.onto.trim() || undefined,
    owner: isHostPath ? undefined : form.owner.trim() || undefined,
  };
  const existing = isHostPath ? [] : resourcesOf(form.kind);
  const isTaken = !options.owner && existing.some(({ metadata }) => metadata.name === name);
  const restorePath = async () => {
    const { path } = await post<Schemas["RestoredPath"]>("restores", { path: name, ...options });
    toast(`Restored ${path}`);
  };
  const restoreResource = async () => {
    const restored = await post<Resource>("restores", { kind: form.kind, name, ...options });
    toast(`Restored ${label(restored.kind).toLowerCase()} ${restored.metadata.name}`);
    if (restored.metadata.owner === session.owner) location.hash = hrefOf(restored);
  };
  const flags = Object.entries(options).flatMap(([option, value]) => {
    if (!value) return [];
    return [option === "owner" ? "--of" : `--${option}`, value];
  });
  const operand = isHostPath ? name : `${kindOf(form.kind)?.singular}/${name}`;
  return (
    <FormDialog
      title={`Restore from ${snapshot ? `snapshot ${snapshot.id}` : "the latest snapshot"}`}
      submit="Restore"
      command={["backup", "restore", resource.metadata.name, operand, ...flags]}
      onSubmit={isHostPath ? restorePath : restoreResource}
      onClose={onClose}
    >
      <Field label="Kind">
        <select {...bind("kind")}>
          {kinds.filter(kindOf).map((kind) => <option key={kind} value={kind}>{label(kind)}</option>)}
          <option value={hostPath}>Host directory or file</option>
        </select>
      </Field>
      <Field label={isHostPath ? "Path" : "Name"} hint="As it was at the time of the backup.">
        <input required list={nameListId} autoComplete="off" {...bind("name")} />
      </Field>
      <datalist id={nameListId}>
        {existing.slice(0, suggestionsMax).map(({ metadata }) => (
          <option
            key={metadata.uid}
            value={metadata.name}
          />
        ))}
      </datalist>
      <Field
        label="Restore as"
        hint={isTaken ? `${name} exists and is never overwritten, so enter another name.` : "Default: the same name."}
      >
        <input required={isTaken} {...bind("as")} />
      </Field>
      {!isHostPath && (
        <Field label="Owner">
          <input placeholder={session.owner} {...bind("owner")} />
        </Field>
      )}
      {session.isCluster && (
        <Field label="Onto node" hint="Default: the node that it was on if that is connected, or the leader.">
          <input {...bind("onto")} />
        </Field>
      )}
      {progress}
    </FormDialog>
  );
}
