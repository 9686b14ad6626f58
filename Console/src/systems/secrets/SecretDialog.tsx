import { type ClipboardEvent, useRef, useState } from "react";
import plus from "bootstrap-icons/svg/plus-lg.svg";
import trash from "bootstrap-icons/svg/trash3.svg";
import type { Manifest, Resource } from "aether";
import { client } from "@/data/client";
import { go } from "@/data/route";
import { withSpec } from "@/parts/actions";
import { ApplyDialog } from "@/parts/ApplyDialog";
import { Button, Field, FileButton, FormDialog, Problem, toast } from "@/ui";
import { entriesOf, type Entry, valueBytesMax, valuesOf } from "./entries";

/** Creates a secret, or changes the given one. */
export default function SecretDialog({ resource, onClose }: { resource?: Resource; onClose: () => void }) {
  const [base] = useState(resource);
  const [name, setName] = useState(base?.metadata.name ?? "");
  const [registry, setRegistry] = useState(String(base?.spec.registry ?? ""));
  const [entries, setEntries] = useState<Entry[]>(() => base ? entriesOf(base) : [{ id: 0, key: "" }]);
  const [changed, setChanged] = useState<Manifest>();
  // The form closes when it is submitted; a change goes on to its review.
  const goesOn = useRef(false);
  const command = [
    ...["secret", "create", ...base ? ["--replace"] : [], name || "NAME"],
    ...registry ? ["--registry", registry] : [],
    ...entries.map(({ key, fileName }) => `${key || "KEY"}=${fileName ? `@${fileName}` : "-"}`),
  ];

  async function submit() {
    const spec = { ...valuesOf(entries), registry: registry || undefined };
    if (base) {
      goesOn.current = true;
      return setChanged(withSpec(base, spec));
    }
    await client.request("POST", "/v1/secrets", { json: { kind: "Secret", metadata: { name }, spec } });
    go("secrets", name);
  }
  if (changed) {
    const onApplied = () => toast(`Changed ${name}`);
    return <ApplyDialog documents={changed} base={base} command={command} onApplied={onApplied} onClose={onClose} />;
  }
  return (
    <FormDialog
      title={base ? `Change ${name}` : "New secret"}
      submit={base ? "Review" : "Create"}
      wide
      command={command}
      onSubmit={submit}
      onClose={() => goesOn.current || onClose()}
    >
      {!base && (
        <Field label="Name">
          <input required value={name} onChange={({ target }) => setName(target.value)} />
        </Field>
      )}
      {entries.map((entry, index) => (
        <EntryRow
          key={entry.id}
          entry={entry}
          number={index + 1}
          onChange={(next) =>
            setEntries((all) =>
              all.flatMap((each) => each.id !== entry.id ? [each] : next ? [{ ...each, ...next }] : [])
            )}
        />
      ))}
      <div className="row">
        <Button icon={plus} onClick={() => setEntries([...entries, { id: (entries.at(-1)?.id ?? 0) + 1, key: "" }])}>
          Add a value
        </Button>
        <small>Values are encrypted, and never shown again.</small>
      </div>
      <Field label="Registry" hint="Only for a container registry: its host. The keys are then username and password.">
        <input value={registry} onChange={({ target }) => setRegistry(target.value)} />
      </Field>
    </FormDialog>
  );
}

/** `onChange` without a change removes the entry. */
function EntryRow(
  { entry, number, onChange }: { entry: Entry; number: number; onChange: (change?: Partial<Entry>) => void },
) {
  const [error, setError] = useState<string>();
  // Says where a value is from that the input does not hold.
  const [origin, setOrigin] = useState<string>();
  function take(value: Uint8Array | undefined, from?: string, fileName?: string) {
    setOrigin(from);
    setError(undefined);
    onChange({ value, fileName });
  }
  function paste(event: ClipboardEvent<HTMLInputElement>) {
    const text = event.clipboardData.getData("text");
    // An input would drop the line breaks of a pasted key.
    if (!text.trim().includes("\n")) return;
    event.preventDefault();
    event.currentTarget.value = "";
    take(new TextEncoder().encode(text), "Several pasted lines");
  }
  async function read([file]: File[]) {
    if (file.size > valueBytesMax) {
      throw new Error(`${file.name} has ${file.size} bytes; accepted: up to ${valueBytesMax}`);
    }
    take(new Uint8Array(await file.arrayBuffer()), `The content of ${file.name}`, file.name);
  }
  return (
    <div className="row" role="group" aria-label={entry.sealed ? entry.key : `Value ${number}`}>
      <input
        className="mono"
        aria-label="Key"
        placeholder="Key"
        required
        // A sealed value opens only under its own key.
        readOnly={!!entry.sealed}
        autoFocus={!entry.key && number > 1}
        value={entry.key}
        onChange={({ target }) => onChange({ key: target.value })}
      />
      <input
        key={entry.fileName}
        type="password"
        autoComplete="new-password"
        aria-label="Value"
        style={{ flex: "1 1 120px" }}
        placeholder={origin ?? (entry.sealed ? "Unchanged" : "Value")}
        onPaste={paste}
        onChange={({ target }) => take(target.value ? new TextEncoder().encode(target.value) : undefined)}
      />
      <FileButton onFiles={(files) => read(files).catch(setError)}>File</FileButton>
      <Button icon={trash} title="Remove" onClick={() => onChange()} />
      <Problem error={error} />
    </div>
  );
}
