// Reads what a module or package says about itself, to show it before the installation. The node checks it again.

import { expand } from "./capabilities";

export interface Inspection {
  name: string;
  version: string;
  description: string;
  capabilities: string[];
  /** Whether a signature is there; only the node knows whether it trusts the key. */
  hasSignature: boolean;
}

declare const DecompressionStream: new (format: "gzip") => ReadableWritablePair<Uint8Array, Uint8Array>;

const fileBytesMax = 64 << 20;
const unpackedBytesMax = fileBytesMax + (4 << 20);
const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
const begins = (bytes: Uint8Array, start: number[]) => start.every((byte, index) => bytes[index] === byte);
const isModule = (bytes: Uint8Array) => begins(bytes, [0, 0x61, 0x73, 0x6d]);

function embeddedManifest(module: Uint8Array): Uint8Array | undefined {
  let at = 8;
  const number = () => {
    for (let value = 0, shift = 0; shift < 35 && at < module.length; shift += 7) {
      const byte = module[at++] ?? 0;
      value += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) return value;
    }
    throw new Error("the module is cut off or damaged");
  };
  while (at < module.length) {
    const [id, size] = [number(), number()];
    const end = at + size;
    if (end > module.length) throw new Error("the module is cut off or damaged");
    if (id === 0) {
      const nameEnd = number() + at;
      if (text(module.subarray(at, nameEnd)) === ".akira.manifest") return module.subarray(nameEnd, end);
    }
    at = end;
  }
  return undefined;
}

async function unpack(file: Blob): Promise<Map<string, Uint8Array>> {
  const reader = new Response(file).body?.pipeThrough(new DecompressionStream("gzip")).getReader();
  const pieces: Uint8Array[] = [];
  for (let size = 0; reader;) {
    const { value } = await reader.read().catch(() => Promise.reject(new Error("the package is cut off or damaged")));
    if (!value) break;
    if ((size += value.length) > unpackedBytesMax) throw new Error("the package unpacks to more than 68 MiB");
    pieces.push(value);
  }
  const tar = new Uint8Array(await new Blob(pieces).arrayBuffer());
  const members = new Map<string, Uint8Array>();
  for (let at = 0; at + 512 <= tar.length && tar[at] !== 0;) {
    const size = parseInt(text(tar.subarray(at + 124, at + 136)), 8);
    if (!(size >= 0)) throw new Error("the package is not a tar archive");
    const name = text(tar.subarray(at, at + 100)).split("\0")[0] ?? "";
    members.set(name.replace(/^\.\//, ""), tar.subarray(at + 512, at + 512 + size));
    at += 512 + Math.ceil(size / 512) * 512;
  }
  return members;
}

function fields(manifest: Uint8Array | undefined): Record<string, unknown> {
  try {
    return manifest ? { ...JSON.parse(text(manifest).replace(/\0+$/, "")) } : {};
  } catch {
    throw new Error("its manifest is not valid JSON");
  }
}

export async function inspect(file: File): Promise<Inspection> {
  if (file.size > fileBytesMax) throw new Error("the file is larger than the limit of 64 MiB");
  const bytes = new Uint8Array(await file.arrayBuffer());
  const members = begins(bytes, [0x1f, 0x8b]) ? await unpack(file) : new Map([["app.wasm", bytes]]);
  const module = members.get("app.wasm");
  if (!module || !isModule(module)) throw new Error("it is neither a module (.wasm) nor a package (.akpkg)");
  const manifest = fields(embeddedManifest(module) ?? members.get("manifest.json"));
  const word = (value: unknown) => typeof value === "string" ? value : "";
  const name = word(manifest.name) || file.name.replace(/\..*/, "");
  return {
    name: name.split(/\W+/).filter(Boolean).join("-").slice(0, 31),
    version: word(manifest.version),
    description: word(manifest.description),
    capabilities: expand(Array.isArray(manifest.capabilities) ? manifest.capabilities.map(word) : []),
    hasSignature: members.has("sig.ed25519") || members.has("sig.rsa2048"),
  };
}
