import { client } from "@/data/client";
import { bytes } from "@/ui";

export interface Progress {
  text: string;
  /** From 0 to 1, if the total is known. */
  share?: number;
}

interface PullLine {
  bytes?: number;
  bytesTotal?: number;
  layers?: number;
  layersDone?: number;
  digest?: string;
  error?: { message: string };
}

/** Has the daemon fetch an image from its registry. */
export async function pullImage(name: string, show: (progress: Progress) => void, signal?: AbortSignal): Promise<void> {
  show({ text: "Asking the registry" });
  const { body } = await client.fetch("POST", "/v1/image-pulls", { json: { name }, signal });
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  let text = "";
  for (let piece = await reader?.read(); piece?.value !== undefined; piece = await reader?.read()) {
    // Only the newest whole line matters.
    const [line, rest] = ("{}\n" + text + piece.value).split("\n").slice(-2);
    text = rest;
    const { bytes: done, bytesTotal, layers, layersDone, digest, error } = JSON.parse(line) as PullLine;
    if (error) throw new Error(error.message);
    if (digest) return;
    if (done === undefined) continue;
    show({
      text: `${bytes(done)}, ${layersDone} of ${layers} layers`,
      share: bytesTotal ? done / bytesTotal : undefined,
    });
  }
  throw new Error("The connection ended before the image was complete; try again.");
}
