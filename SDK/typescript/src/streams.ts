import { ApiError, unavailable } from "./errors.js";

const lineLengthMax = 16 << 20;
/** Unread messages, in bytes or characters: a socket that can pause does so at the first, others close at the second. */
const backlogPause = 1 << 20;
const backlogMax = 256 << 20;

/** Ends early, without an error, when `signal` aborts. */
export function sleep(milliseconds: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, signal?.aborted ? 0 : milliseconds);
    signal?.addEventListener("abort", end);
  });
}

/** A signal that aborts after a time, or with `outer`. Its owner must release it. */
export function timeLimit(seconds: number, outer?: AbortSignal): { signal: AbortSignal; release: () => void } {
  const end = new AbortController();
  const abort = () => end.abort();
  const timer = setTimeout(abort, seconds * 1000);
  outer?.addEventListener("abort", abort);
  if (outer?.aborted) abort();
  const release = () => {
    clearTimeout(timer);
    outer?.removeEventListener("abort", abort);
  };
  return { signal: end.signal, release };
}

export function bytesOf(content: string | Uint8Array): Uint8Array {
  return typeof content === "string" ? new TextEncoder().encode(content) : content;
}

/** The lines of a body as they arrive. Leaving the loop ends the request. */
export async function* linesOf(response: Response, signal?: AbortSignal): AsyncGenerator<string, void> {
  if (!response.body) return;
  const reader = response.body.getReader();
  const decoder = new TextDecoder();
  let rest = "";
  try {
    for (;;) {
      const { value } = await reader.read().catch((error: unknown) => {
        throw signal?.aborted ? error : unavailable("the connection to the daemon broke during the answer");
      });
      if (!value) break;
      const lines = decoder.decode(value, { stream: true }).split("\n");
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? "";
      if (rest.length > lineLengthMax) {
        throw new ApiError(413, "TOO_LARGE", "the answer has a line of more than 16 MiB");
      }
      for (const line of lines) yield line;
    }
    rest += decoder.decode();
    if (rest) yield rest;
  } finally {
    reader.cancel().catch(() => undefined);
  }
}

/** The messages of a WebSocket, kept from now on until they are read. Its owner must close it. */
export class Inbox implements AsyncIterable<string | Uint8Array> {
  /** Set once the socket has closed. */
  closed?: { code: number; reason: string };
  private waiting: (string | Uint8Array)[] = [];
  private backlog = 0;
  private wake?: () => void;

  constructor(private readonly socket: WebSocket & { pause?(): void; resume?(): void }, private signal?: AbortSignal) {
    socket.addEventListener("message", ({ data }: MessageEvent<string | ArrayBuffer>) => {
      if (this.closed) return;
      const message = typeof data === "string" ? data : new Uint8Array(data);
      this.waiting.push(message);
      this.backlog += message.length;
      if (this.backlog > backlogMax) this.end(1009, "more than 256 MiB of messages were not read");
      else if (this.backlog > backlogPause) socket.pause?.();
      this.wake?.();
    });
    socket.addEventListener("close", ({ code, reason }) => this.end(code, reason));
    signal?.addEventListener("abort", this.close);
    if (signal?.aborted) this.close();
  }

  readonly close = (): void => this.end(1000, "closed by the client");

  private end(code: number, reason: string): void {
    this.closed ??= { code, reason };
    this.signal?.removeEventListener("abort", this.close);
    this.socket.close();
    this.wake?.();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<string | Uint8Array, void> {
    while (this.waiting.length > 0 || !this.closed) {
      if (this.waiting.length === 0) await new Promise<void>((resolve) => (this.wake = resolve));
      const batch = this.waiting;
      this.waiting = [];
      this.backlog = 0;
      this.socket.resume?.();
      for (const message of batch) {
        if (this.signal?.aborted) return;
        yield message;
      }
    }
  }
}
