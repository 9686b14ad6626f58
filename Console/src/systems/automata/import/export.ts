import type { Engine, Format, Source } from "aether/engine";
import type { Files } from "../studio/drafts";
import { resolved } from "../studio/edit/files";
import { type Entry, packed } from "./tar";

export interface Form {
  title: string;
  extension: string;
  /** The arguments of `aether automaton` that write the same, without the file and the output. */
  command?: string[];
  forSystems?: boolean;
}

const convert = (format: Format): Form["command"] => ["convert", "-o", format];

export const forms = {
  source: { title: "The files as they are written", extension: "tar", forSystems: true },
  yaml: { title: "YAML in the standard order, without comments", extension: "yaml", command: convert("yaml") },
  json: { title: "JSON", extension: "json", command: convert("json") },
  folder: { title: "Folder with a script file for each state", extension: "tar", command: convert("folder") },
  project: { title: "Project of Aetherium Automata", extension: "aeth", command: convert("project"), forSystems: true },
  artifact: { title: "Artifact", extension: "aeth", command: ["compile"] },
  bytecode: {
    title: "Artifact with bytecode",
    extension: "aeth",
    command: ["compile", "--format", "bytecode", "--strip"],
  },
  model: { title: "Binary model", extension: "model", command: convert("model") },
  device: { title: "For a device without a compiler", extension: "device", command: convert("device") },
  "device-names": { title: "For a device with native scripts", extension: "device", command: convert("device-names") },
  svg: { title: "Diagram as SVG", extension: "svg", command: ["graph", "-o", "svg"], forSystems: true },
  dot: { title: "Diagram for Graphviz", extension: "dot", command: ["graph", "-o", "dot"], forSystems: true },
};

export type FormName = keyof typeof forms;

export interface Exported {
  name: string;
  content: BlobPart;
  notes: string[];
}

export const stemOf = (path: string) => path.replace(/^.*\/|\.[^./]*$/g, "");

/** One file as it is; several as an archive. */
export function exportedFiles(files: Files, main: string): Exported {
  const entries: Entry[] = Object.entries(files).map(([path, text]) => ({
    path,
    bytes: new TextEncoder().encode(text),
  }));
  if (entries.length === 1) return { name: main.replace(/^.*\//, ""), content: files[main], notes: [] };
  return { name: `${stemOf(main)}.tar`, content: packed(entries), notes: [] };
}

/** Writes each automaton into the project that the draft came from, in the place of the one with its name. */
function project(engine: Engine, source: Source & { file: string }, files: Files): Omit<Exported, "name"> {
  const { kind, members, wires } = engine.describe(source);
  const original = Object.entries(files).find(([path, text]) =>
    path.endsWith(".aeth") && text.includes('"schemaVersion"')
  )?.[1];
  const known: Record<string, { config?: { name?: string } }> = original ? JSON.parse(original).automata : {};
  const free = new Set(Object.keys(known));
  let content: string | Uint8Array | undefined = original;
  const notes = wires.length ? ["A project has no place for wires; they are left out."] : [];
  for (const { id, source: relative, automaton } of members) {
    const file = kind === "system" ? resolved(source.file, relative) : source.file;
    const projectId = [...free].find((other) => known[other].config?.name === automaton.name) ?? id;
    free.delete(projectId);
    const result: ReturnType<Engine["convert"]> = engine.convert({ text: files[file], file, files }, "project", {
      project: content,
      projectId,
    });
    content = result.files[0].bytes;
    notes.push(...result.notes);
  }
  return { content: content ?? "", notes };
}

/** @param file the automaton or system among the files. */
export function exported(engine: Engine, files: Files, file: string, form: Exclude<FormName, "source">): Exported {
  const source = { text: files[file], file, files };
  const name = `${stemOf(file)}.${forms[form].extension}`;
  if (form === "project") return { name, ...project(engine, source, files) };
  if (form === "artifact") return { name, content: engine.compile(source), notes: [] };
  if (form === "bytecode") {
    return { name, content: engine.compile(source, { format: "bytecode", strip: true }), notes: [] };
  }
  const result = engine.convert(source, form);
  return { name, content: form === "folder" ? packed(result.files) : result.files[0].bytes, notes: result.notes };
}
