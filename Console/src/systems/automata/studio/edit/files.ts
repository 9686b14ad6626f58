// Edits that reach beyond one file: to the system around an automaton, and to the scripts of a folder layout.
import type { Part } from "../../graph/highlights";
import type { Files } from "../drafts";
import { isIdentifier, variableUses, withVariablesRenamed } from "./lua";
import { entryOf, names, outline } from "./outline";
import { deleted } from "./parts";
import { renamed, scripts, wireEnd, wireEndsRenamed } from "./references";
import { removed, respelled, spliced } from "./splice";
import { children, field, parse, Refusal, textOf, type Tree, tryParse } from "./tree";

/** The files of a draft, and the one that is edited. */
export interface Place {
  files: Files;
  main: string;
  path: string;
}

/** `relative` as a file named `from` means it. */
export function resolved(from: string, relative: string): string {
  const parts: string[] = [];
  for (const part of [...from.split("/").slice(0, -1), ...relative.split("/")]) {
    if (part === ".." && parts.length && parts[parts.length - 1] !== "..") parts.pop();
    else if (part !== "." && part !== "") parts.push(part);
  }
  return parts.join("/");
}

/** The path of each automaton of a system by id. */
export function sourcesOf(tree: Tree, path: string): Map<string, string> {
  return new Map(
    outline(tree, "automaton").map(({ name, body }) => [name, resolved(path, textOf(field(body, "source")) ?? "")]),
  );
}

/** The script file of a state or transition; undefined unless the automaton has the folder layout. */
export function scriptPath(tree: Tree, path: string, name: string): string | undefined {
  if (textOf(field(tree.root, "config", "type")) !== "folder") return undefined;
  return resolved(path, `${textOf(field(tree.root, "config", "location")) ?? "."}/${name}.lua`);
}

/** The script files that an automaton may have, by the name of their state or transition. */
export function scriptFiles(tree: Tree, path: string): Map<string, string> {
  if (scriptPath(tree, path, "") === undefined) return new Map();
  const owners = outline(tree).filter(({ kind, body }) => kind !== "variable" && !field(body, "file"));
  return new Map(owners.map(({ name }) => [name, scriptPath(tree, path, name) ?? ""]));
}

/**
 * Replaces a text, unless the edit has broken it. Script files come and go with their states.
 * @param originals the former name of each part that was renamed or copied.
 */
export function withText(
  { files, path }: Place,
  text: string,
  originals: ReadonlyMap<string, string> = new Map(),
): Files {
  const before = scriptFiles(parse(files[path]), path);
  const tree = tryParse(text);
  if (!tree) throw new Refusal("This part is written in a form that can only be edited in the text.");
  const after = scriptFiles(tree, path);
  const result: Record<string, string> = { ...files, [path]: text };
  for (const [name, file] of before) if (!after.has(name)) delete result[file];
  const states = names(tree, "state");
  for (const [name, file] of after) {
    const script = files[file] ?? files[before.get(originals.get(name) ?? "") ?? ""] ??
      (states.has(name) ? "" : undefined);
    if (script !== undefined) result[file] = script;
  }
  return result;
}

/** The system, and the ids that it has for the edited automaton. */
function usesIn({ files, main, path }: Place): [Tree, string[]] {
  const system = parse(files[main]);
  return [system, [...sourcesOf(system, main)].filter(([, source]) => source === path).map(([id]) => id)];
}

function presetInputs(system: Tree, ids: string[], variables: string[]) {
  return outline(system, "automaton").filter(({ name }) => ids.includes(name))
    .flatMap(({ body }) => children(field(body, "inputs"))).filter(({ key }) => variables.includes(key?.text ?? ""));
}

export function checkName(tree: Tree, { kind, name }: Part): void {
  if (name.trim() === "") throw new Refusal("The name is empty.");
  if (names(tree, kind).has(name)) throw new Refusal(`Another ${kind} is already named ${name}.`);
  if (kind === "variable" && !isIdentifier(name)) {
    throw new Refusal(`Scripts cannot use the name ${name}; accepted: letters, digits and _, and no Lua keyword.`);
  }
}

export function withRenamed(place: Place, part: Part, name: string): Files {
  const { files, main, path } = place;
  const tree = parse(files[path]);
  const old = entryOf(tree, part).name;
  if (old === name) return files;
  checkName(tree, { ...part, name });
  const renames = new Map([[old, name]]);
  const result = { ...withText(place, renamed(tree.text, part.kind, renames), new Map([[name, old]])) };
  if (part.kind !== "variable") return result;
  const luaFiles = [...scriptFiles(tree, path).values()].filter((file) => file in files);
  const code = [...scripts(tree).map((item) => textOf(item) ?? ""), ...luaFiles.map((file) => files[file])];
  if (code.some((script) => variableUses(script).some((use) => use.name === name))) {
    throw new Refusal(`A script already uses the name ${name}.`);
  }
  for (const file of luaFiles) result[file] = withVariablesRenamed(files[file], renames);
  if (path === main) return result;
  const [system, ids] = usesIn(place);
  result[main] = spliced(system.text, [
    ...wireEndsRenamed(system, (id, port) => [id, ids.includes(id) && port === old ? name : port]),
    ...presetInputs(system, ids, [old]).flatMap(({ key }) => key ? respelled(system, key, name) : []),
  ]);
  return result;
}

export function withDeleted(place: Place, parts: readonly Part[]): Files {
  const result = withText(place, deleted(place.files[place.path], parts));
  const variables = parts.filter(({ kind }) => kind === "variable").map(({ name }) => name);
  if (place.path === place.main || variables.length === 0) return result;
  const [system, ids] = usesIn(place);
  const wires = outline(system, "wire").filter(({ body }) =>
    ["from", "to"].map((end) => wireEnd(textOf(field(body, end))))
      .some(({ automaton, port }) => ids.includes(automaton) && variables.includes(port))
  );
  const gone = [...wires.map(({ whole }) => whole), ...presetInputs(system, ids, variables)];
  return { ...result, [place.main]: spliced(system.text, removed(system, gone)) };
}
