// The files of a project, as they are edited and sent.
import { isMap, parseDocument } from "yaml";
import { base64 } from "@/data/bytes";
import { readText } from "@/ui";

/** Binary files have `base64` instead of `text`. */
export interface ProjectFile {
  path: string;
  text?: string;
  base64?: string;
}

/** Leaves room in the daemon's limit for a request. */
const bytesMax = 2 << 20;
const isMainName = (name: string) => /^(docker-)?compose\.ya?ml$/.test(name);

/** The Compose file is always the first. */
export const blankFiles: ProjectFile[] = [{ path: "compose.yaml", text: "" }];

/** Whether the root of a YAML document is that of a Compose file. */
export const isComposeRoot = (node: unknown) => isMap(node) && !node.has("kind") && node.has("services");

const isComposeText = (text = "") => isComposeRoot(parseDocument(text).contents);

/** Byte for byte, since it may be a secret. */
async function contentOf(file: File): Promise<Omit<ProjectFile, "path">> {
  const content = new Uint8Array(await file.arrayBuffer());
  try {
    return { text: new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(content) };
  } catch {
    return { base64: base64(content) };
  }
}

/** Whether one of them is a Compose file. */
export async function hasComposeFile(files: File[]): Promise<boolean> {
  for (const file of files) {
    if (isMainName(file.name) || /\.ya?ml$/.test(file.name) && isComposeText(await readText(file))) return true;
  }
  return false;
}

/** Adds files. Browsers do not tell their directories, so each replaces the one whose path ends in its name. */
export async function withFiles(present: ProjectFile[], added: File[]): Promise<ProjectFile[]> {
  const size = added.reduce((sum, file) => sum + file.size, 0);
  if (size > bytesMax) throw new Error(`The files have ${size} bytes; accepted: up to ${bytesMax}`);
  const all = [...present];
  const needsMain = !added.some(({ name }) => isMainName(name));
  for (const file of added) {
    const { name } = file;
    const content = await contentOf(file);
    const index = all.findIndex(({ path }) => path.split("/").at(-1) === name);
    const isMain = isMainName(name) ||
      needsMain && !all[0].text?.trim() && /(?<!\.override)\.ya?ml$/.test(name) && isComposeText(content.text);
    if (isMain) all[0] = { path: isMainName(name) ? name : "compose.yaml", text: await readText(file) };
    else if (index > 0) all[index] = { path: all[index].path, ...content };
    else all.push({ path: name, ...content });
  }
  return all;
}
