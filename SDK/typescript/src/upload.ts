import { type Connection, path } from "./connection.js";
import { ApiError } from "./errors.js";
import { sleep } from "./streams.js";

export interface UploadOptions {
  /** Called after each part with the bytes that the daemon has. */
  onProgress?: (received: number, size: number) => void;
  signal?: AbortSignal;
}

const partBytes = 1 << 20;
const attemptsMax = 20;

/** Uploads an app in parts; one that does not arrive is sent again, also after a restart of the daemon. */
export async function upload<Answer>(
  connection: Connection,
  content: Blob | Uint8Array,
  install: string | undefined,
  { onProgress, signal }: UploadOptions,
): Promise<Answer> {
  const size = "size" in content ? content.size : content.length;
  const { id } = await connection.request<{ id: string }>("POST", "/v1/app-uploads", { json: { size }, signal });
  const address = path`/v1/app-uploads/${id}`;
  try {
    for (let offset = 0, failures = 0; offset < size;) {
      const body = content.slice(offset, offset + partBytes);
      try {
        await connection.request("PUT", address, { query: { offset }, body, signal });
      } catch (error) {
        if (!(error instanceof ApiError && error.code === "UNAVAILABLE") || ++failures === attemptsMax) throw error;
        await sleep(100 * failures, signal);
        continue;
      }
      offset = Math.min(offset + partBytes, size);
      failures = 0;
      onProgress?.(offset, size);
    }
    return await connection.request("POST", `${address}/commit`, { query: { install }, signal });
  } catch (error) {
    // An owner can have only a few open uploads. The daemon deletes this one by itself if the request fails.
    await connection.request("DELETE", address).catch(() => undefined);
    throw error;
  }
}
