import { useState } from "react";
import { download, Field, FormDialog, toast } from "@/ui";
import { loadEngine } from "../engine";
import { exported, exportedFiles, type Form, type FormName, forms, stemOf } from "../import/export";
import type { Place } from "./edit/files";

export function ExportDialog({ place, isSystem, onClose }: { place: Place; isSystem: boolean; onClose: () => void }) {
  const { files, main, path } = place;
  const [name, setName] = useState<FormName>("source");
  const { command, extension }: Form = forms[name];
  const output = name === "folder" ? stemOf(path) : `${stemOf(path)}.${extension}`;
  const [verb, ...options] = command ?? [];
  const target = name === "yaml" ? [] : [verb === "compile" ? "-o" : "--output", output];
  const save = async () => {
    const result = name === "source" ? exportedFiles(files, main) : exported(await loadEngine(), files, path, name);
    download(result.name, result.content);
    if (result.notes.length) toast(result.notes.join("\n"), "warn");
  };
  return (
    <FormDialog
      title={`Export ${path}`}
      submit="Export"
      command={verb && !(isSystem && verb === "convert") ? ["automaton", verb, path, ...options, ...target] : undefined}
      onSubmit={save}
      onClose={onClose}
    >
      <Field label="Format" hint={isSystem && "Open an automaton of the system for the other formats."}>
        <select value={name} onChange={({ target }) => setName(target.value as FormName)}>
          {Object.entries<Form>(forms).filter(([, form]) => !isSystem || form.forSystems)
            .map(([value, { title }]) => <option key={value} value={value}>{title}</option>)}
        </select>
      </Field>
    </FormDialog>
  );
}
