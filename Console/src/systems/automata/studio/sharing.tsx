// Creates and opens links that carry a whole draft in the fragment of the URL, which browsers never send to a server.
import { useEffect, useState } from "react";
import { base64, fromBase64 } from "@/data/bytes";
import { href } from "@/data/route";
import { bytes, Copy, Dialog, Field, Loading, Problem } from "@/ui";
import type { Content, Draft } from "./drafts";
import { allDrafts, createDraft, openDraft } from "./OpenDraft";

type Codec = new (format: "deflate") => ReadableWritablePair<Uint8Array, Uint8Array>;
declare const CompressionStream: Codec;
declare const DecompressionStream: Codec;

type SharedDraft = Content & Pick<Draft, "main">;

const linkBytesMax = 64 << 10;
const draftBytesMax = 4 << 20;

/** Returns a link that contains the draft as deflated JSON in base64url. Throws if the draft is too large. */
async function linkOf({ main, files, positions }: SharedDraft): Promise<string> {
  const plain = new Blob([JSON.stringify({ main, files, positions })]);
  const stream = new Response(plain).body?.pipeThrough(new CompressionStream("deflate"));
  const encoded = base64(new Uint8Array(await new Response(stream).arrayBuffer()));
  if (encoded.length > linkBytesMax || plain.size > draftBytesMax) {
    throw new Error(`This draft is too large for a link of up to ${bytes(linkBytesMax)}. Use Export instead.`);
  }
  const text = encoded.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  return location.origin + location.pathname + href("studio", "shared", text);
}

/** Decodes and inflates the text of a link. It stops at the size limit, since a short link can expand to gigabytes. */
async function decompress(text: string): Promise<string> {
  const reader = new Response(fromBase64(text)).body?.pipeThrough(new DecompressionStream("deflate")).getReader();
  const chunks: Uint8Array[] = [];
  for (let size = 0; size <= draftBytesMax;) {
    const chunk = (await reader?.read())?.value;
    if (!chunk) return new Blob(chunks).text();
    chunks.push(chunk);
    size += chunk.length;
  }
  await reader?.cancel();
  throw new RangeError("the draft is too large");
}

/** Returns the draft in the text of a link, or undefined if the text is not a valid draft. */
async function parseSharedDraft(text: string): Promise<SharedDraft | undefined> {
  try {
    const { main, files, positions }: SharedDraft = JSON.parse(await decompress(text));
    const hasMainFile = typeof main === "string" && Object.keys(files).includes(main);
    const hasOnlyText = Object.values(files).every((file) => typeof file === "string");
    const hasValidPositions = Object.values(positions).every(({ x, y }) => Number.isFinite(x) && Number.isFinite(y));
    if (!hasMainFile || !hasOnlyText || !hasValidPositions) return undefined;
    return { main, files: { ...files }, positions: { ...positions } };
  } catch {
    return undefined;
  }
}

/** Returns the ID of a draft with the content of a link, and creates the draft unless an equal one exists. */
export async function draftOfLink(text: string): Promise<string> {
  const shared = await parseSharedDraft(text);
  if (!shared) throw new Error("This link is incomplete or damaged. Ask for it again, or for an exported file.");
  const { main, files, positions } = shared;
  const existing = allDrafts().find((draft) =>
    draft.main === main && JSON.stringify(draft.files) === JSON.stringify(files)
  );
  if (existing) return existing.id;
  const id = createDraft(main, files);
  if (Object.keys(positions).length > 0) openDraft(id)?.change({ positions });
  return id;
}

export function ShareDialog({ draft, onClose }: { draft: Draft; onClose: () => void }) {
  const [{ link, error }, setResult] = useState<{ link?: string; error?: unknown }>({});
  useEffect(() => void linkOf(draft).then((link) => setResult({ link }), (error) => setResult({ error })), [draft]);
  return (
    <Dialog title={`Share ${draft.main}`} onClose={onClose}>
      <p>
        The link contains all files of this draft as they are now. Anyone who has it can read them, and gets a copy by
        opening it in this console.
      </p>
      <Problem error={error} />
      {!link && !error && <Loading />}
      {link && (
        <div className="studio-share">
          <Field label="Link">
            <input readOnly autoFocus value={link} onFocus={({ target }) => target.select()} />
          </Field>
          <Copy text={link} title="Copy the link" />
        </div>
      )}
    </Dialog>
  );
}
