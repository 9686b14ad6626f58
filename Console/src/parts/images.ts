import { client } from "@/data/client";
import { bytes } from "@/ui";

/** The progress of an image pull. */
export interface Progress {
  text: string;
  /** The completed fraction, from 0 to 1. It is undefined if the total size is not known. */
  share?: number;
}

/** One line of JSON in the daemon's response to a pull. */
interface PullLine {
  bytes?: number;
  bytesTotal?: number;
  layers?: number;
  layersDone?: number;
  digest?: string;
  error?: { message: string };
}

/** Asks the daemon to pull an image from its registry, and resolves when the image is complete. */
export async function pullImage(
  name: string,
  onProgress: (progress: Progress) => void,
  signal?: AbortSignal,
): Promise<void> {
  onProgress({ text: "Asking the registry" });
  const { body } = await client.fetch("POST", "/v1/image-pulls", { json: { name }, signal });
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  let partialLine = "";
  for (let chunk = await reader?.read(); chunk?.value !== undefined; chunk = await reader?.read()) {
    // Only the newest complete line matters. The empty object stands in while there is none.
    const [line, rest] = ("{}\n" + partialLine + chunk.value).split("\n").slice(-2);
    partialLine = rest;
    const { bytes: done, bytesTotal, layers, layersDone, digest, error } = JSON.parse(line) as PullLine;
    if (error) throw new Error(error.message);
    if (digest) return;
    if (done === undefined) continue;
    onProgress({
      text: `${bytes(done)}, ${layersDone} of ${layers} layers`,
      share: bytesTotal ? done / bytesTotal : undefined,
    });
  }
  throw new Error("The connection ended before the image was complete; try again.");
}
