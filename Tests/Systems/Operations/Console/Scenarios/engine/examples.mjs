// The engine, and the automata of the project as sources. The program's argument is the project's folder.
import { readdirSync, readFileSync } from "node:fs";
import { Engine } from "../../../../../../SDK/typescript/src/engine/index.ts";

export const project = process.argv[2];
export const moduleBytes = readFileSync(`${project}/.build/web/toolchain.wasm`);
export const engine = await Engine.load(moduleBytes);

function pathsIn(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (entry.name === "package") return [];
    return entry.isDirectory() ? pathsIn(`${folder}/${entry.name}`) : [`${folder}/${entry.name}`];
  });
}

/** Every document below a folder that has states or is a system, each with the files of the folder. */
export function sourcesIn(folder) {
  const paths = pathsIn(`${project}/${folder}`).filter((path) => /\.(yaml|lua)$/.test(path)).sort();
  const files = Object.fromEntries(paths.map((path) => [path, readFileSync(path, "utf8")]));
  return paths.filter((file) => /^(automata|system):/m.test(files[file])).map((file) => ({ file, text: files[file], files }));
}

export const examples = sourcesIn("Examples/automata");
export const example = (name) => examples.find(({ file }) => file.endsWith(`/${name}.yaml`));
