import { useEffect, useMemo, useRef, useState } from "react";
import type { Resource } from "aether";
import { go } from "@/data/route";
import { statusOf } from "@/data/status";
import { useResource } from "@/data/store";
import { Badge, bytes, DropZone, Facts, Field, FileButton, FormDialog, Notice, Problem } from "@/ui";
import { allows, isPrivileged } from "./capabilities";
import { inspect, type Inspection } from "./inspect";
import { install } from "./installing";
import "./apps.css";

interface InstallProps {
  /** The app to update. */
  resource?: Resource;
  /** What was dropped on the list. */
  files?: File[];
  onClose: () => void;
}

export default function Install({ resource, files, onClose }: InstallProps) {
  const [found, setFound] = useState<Inspection & { file: File }>();
  const [error, setError] = useState<unknown>();
  const [name, setName] = useState(resource?.metadata.name ?? "");
  const [choices, setChoices] = useState<Record<string, boolean>>({});
  const [sent, setSent] = useState<number>();
  // Each file gets a new dialog, without the error of the one before.
  const [fileCount, setFileCount] = useState(0);
  const nameField = useRef<HTMLInputElement>(null);
  useEffect(() => nameField.current?.focus(), [fileCount]);
  const stored = useResource("App", name);
  const stop = useMemo(() => new AbortController(), []);
  // The app that is being installed appears in the store, and is not one that it replaces.
  const [present, setPresent] = useState(stored);
  if (sent === undefined && present !== stored) setPresent(stored);

  const open = async ([file, ...others]: File[]) => {
    if (!file || sent !== undefined) return;
    try {
      if (others.length > 0) throw new Error("install one app at a time");
      const inspection = await inspect(file);
      setFound({ ...inspection, file });
      setName(resource?.metadata.name ?? inspection.name);
      setChoices({});
      setError(undefined);
    } catch (failure) {
      setFound(undefined);
      setError(`${file.name}: ${failure instanceof Error ? failure.message : failure}`);
    }
    setFileCount((count) => count + 1);
  };
  useEffect(() => {
    open(files ?? []);
    return () => stop.abort();
  }, []);

  const { granted = [], denied = [] } = (present && statusOf<"apps">(present).capabilities) ?? {};
  const isChosen = (each: string) =>
    choices[each] ?? (granted.includes(each) || !(isPrivileged(each) || denied.includes(each)));
  const submit = async () => {
    if (!found) return;
    // The present version keeps what it has, in case it comes back.
    const capabilities = [...new Set([...granted, ...found.capabilities])].filter(isChosen);
    setSent(0);
    await install({
      file: found.file,
      name,
      capabilities,
      replaces: !!present,
      signal: stop.signal,
      onProgress: setSent,
    })
      .finally(() => setSent(undefined));
    go("apps", name);
  };

  return (
    <FormDialog
      key={fileCount}
      title={resource ? `Update ${name}` : "Install an app"}
      submit={present ? "Update" : "Install"}
      disabled={!found}
      command={found && ["app", "install", found.file.name, "--name", name]}
      onSubmit={submit}
      onClose={onClose}
    >
      <DropZone className="app-drop" onFiles={open}>
        <span className="muted">
          {found ? `${found.file.name}, ${bytes(found.file.size)}` : "Drop a .wasm or .akpkg file here"}
        </span>
        <FileButton accept=".wasm,.akpkg" onFiles={open}>Choose a file</FileButton>
      </DropZone>
      <Problem error={error} />
      {found && (
        <>
          <Facts
            items={[
              ["Description", found.description],
              ["Version", found.version],
              [
                "Signature",
                found.hasSignature ? "Present; the node checks it" : <Badge key="none" tone="warn">None</Badge>,
              ],
            ]}
          />
          <Field label="Name">
            <input
              required
              maxLength={31}
              value={name}
              ref={nameField}
              readOnly={!!resource || sent !== undefined}
              onChange={({ target }) => setName(target.value)}
            />
          </Field>
          {present && <Notice>This replaces {name} in place. It keeps its files and settings.</Notice>}
          <fieldset className="app-asks">
            <legend>
              {found.capabilities.length > 0 ? "It asks for these capabilities" : "It asks for no capabilities"}
            </legend>
            {found.capabilities.map((each) => (
              <label key={each}>
                <input
                  type="checkbox"
                  checked={isChosen(each)}
                  onChange={({ target }) => setChoices({ ...choices, [each]: target.checked })}
                />
                <code>{each}</code>
                <span>{allows(each)} {isPrivileged(each) && <Badge tone="warn">Privileged</Badge>}</span>
              </label>
            ))}
          </fieldset>
          {sent !== undefined && (
            <Field label={sent < found.file.size ? "Uploading" : "Installing"}>
              <progress max={found.file.size} value={sent} />
            </Field>
          )}
        </>
      )}
    </FormDialog>
  );
}
