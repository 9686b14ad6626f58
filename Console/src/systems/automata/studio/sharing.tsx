// Links that carry a whole draft in the fragment of the URL, which browsers do not send to any server.
import { useEffect, useState } from "react";
import { base64, fromBase64 } from "@/data/bytes";
import { href } from "@/data/route";
import { bytes, Copy, Dialog, Field, Loading, Problem } from "@/ui";
import type { Content, Draft } from "./drafts";
import { allDrafts, createDraft, openDraft } from "./OpenDraft";

type Codec = new (format: "deflate") => ReadableWritablePair<Uint8Array, Uint8Array>;
declare const CompressionStream: Codec;
declare const DecompressionStream: Codec;

type Shared = Content & Pick<Draft, "main">;

const linkBytesMax = 64 << 10;
const draftBytesMax = 4 << 20;

async function linkOf({ main, files, positions }: Shared): Promise<string> {
  const plain = new Blob([JSON.stringify({ main, files, positions })]);
  const stream = new Response(plain).body?.pipeThrough(new CompressionStream("deflate"));
  const packed = base64(new Uint8Array(await new Response(stream).arrayBuffer()));
  if (packed.length > linkBytesMax || plain.size > draftBytesMax) {
    throw new Error(`This draft is too large for a link of up to ${bytes(linkBytesMax)}. Use Export instead.`);
  }
  const text = packed.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  return location.origin + location.pathname + href("studio", "shared", text);
}

/** Stops at the limit, since a short link can expand to gigabytes. */
async function unpacked(text: string): Promise<string> {
  const reader = new Response(fromBase64(text)).body?.pipeThrough(new DecompressionStream("deflate")).getReader();
  const pieces: Uint8Array[] = [];
  for (let size = 0; size <= draftBytesMax;) {
    const piece = (await reader?.read())?.value;
    if (!piece) return new Blob(pieces).text();
    pieces.push(piece);
    size += piece.length;
  }
  await reader?.cancel();
  throw new RangeError("the draft is too large");
}

/** Undefined for anything but a draft. */
async function sharedIn(text: string): Promise<Shared | undefined> {
  try {
    const { main, files, positions }: Shared = JSON.parse(await unpacked(text));
    const isValid = typeof main === "string" && Object.keys(files).includes(main) &&
      Object.values(files).every((file) => typeof file === "string") &&
      Object.values(positions).every(({ x, y }) => Number.isFinite(x) && Number.isFinite(y));
    return isValid ? { main, files: { ...files }, positions: { ...positions } } : undefined;
  } catch {
    return undefined;
  }
}

/** The id of a draft with the content of a link. Opening the link again does not add another one. */
export async function draftOfLink(text: string): Promise<string> {
  const shared = await sharedIn(text);
  if (!shared) throw new Error("This link is incomplete or damaged. Ask for it again, or for an exported file.");
  const { main, files, positions } = shared;
  const known = allDrafts().find((draft) =>
    draft.main === main && JSON.stringify(draft.files) === JSON.stringify(files)
  );
  if (known) return known.id;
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
      {!link ? !error && <Loading /> : (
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
