// Calls go to the parent process (ScriptCalls.swift) over Node.js's IPC channel, which needs no permission.

import { fromBase64, type Message, type MessageType, toBase64 } from "./messages.ts";

interface Reply {
  id: number;
  value?: unknown;
  error?: string;
  code?: number;
}

interface Channel {
  send(request: object, sent: (error?: Error | null) => void): void;
  on(event: "message", listener: (reply: Reply) => void): void;
  off(event: "message", listener: (reply: Reply) => void): void;
}

const CODES = (
  "OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED " +
  "RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS " +
  "UNAUTHENTICATED"
).split(" ");

const PING_INTERVAL_MS = 1000;

const channel = (globalThis as unknown as { process: Channel }).process;
const pendingRequests = new Map<number, (reply: Reply) => void>();
let lastID = 0;
let pingTimer: ReturnType<typeof setInterval> | undefined;

/** Sends a request to the parent process. If that fails, all pending requests fail. */
function send(request: object): void {
  channel.send(request, (error) => {
    if (!error) return;
    for (const id of [...pendingRequests.keys()]) receive({ id, error: `aether has ended: ${error.message}` });
  });
}

/** Starts to receive replies, and to check that the parent process is alive. */
function listen(): void {
  channel.on("message", receive);
  // Deno does not always report that the parent was killed, but sending to it fails.
  pingTimer = setInterval(() => send({ operation: "ping" }), PING_INTERVAL_MS);
}

/** Resolves the request that a reply answers, and stops listening if no other is pending. */
function receive(reply: Reply): void {
  pendingRequests.get(reply.id)?.(reply);
  pendingRequests.delete(reply.id);
  if (pendingRequests.size > 0) return;
  // The listener and the timer would keep the script from exiting.
  channel.off("message", receive);
  clearInterval(pingTimer);
}

/**
 * Sends a request to the parent process and returns the value of its reply. Error messages begin with `subject`.
 * An error from a server has the name of its gRPC status as `code`.
 */
export async function ask<Value>(subject: string, request: object): Promise<Value> {
  const id = ++lastID;
  const reply = await new Promise<Reply>((resolve) => {
    // Sending comes first, because it throws at once if the request is not JSON. It reports other failures later.
    send({ id, ...request });
    if (pendingRequests.size === 0) listen();
    pendingRequests.set(id, resolve);
  });
  if (reply.error === undefined) return reply.value as Value;
  if (reply.code === undefined) throw new Error(`${subject}: ${reply.error}`);
  const code = CODES[reply.code];
  throw Object.assign(new Error(`${subject}: ${code}: ${reply.error}`), { code });
}

/** The base of the generated clients. */
export abstract class ServiceClient {
  protected abstract readonly service: string;

  /** Takes a handle from `createClient`. Without a handle, calls use the default configuration. */
  constructor(public client?: number) {}

  protected async unary(method: string, input: MessageType, output: MessageType, request: Message): Promise<Message> {
    return output.decode(fromBase64(await this.begin<string>("call", method, input, request)));
  }

  protected async stream(
    method: string,
    input: MessageType,
    output: MessageType,
    request: Message,
  ): Promise<AsyncIterable<Message>> {
    return responses(method, await this.begin<number>("open", method, input, request), output);
  }

  /** Sends the request of a call. Returns the response in Base64 for "call", or the stream's ID for "open". */
  private begin<Value>(operation: string, method: string, input: MessageType, request: Message): Promise<Value> {
    const message = toBase64(input.encode(request, "request"));
    return ask<Value>(method, { operation, client: this.client, path: `/${this.service}/${method}`, message });
  }
}

/** Yields the responses of a server stream, and cancels the stream when the caller stops reading. */
async function* responses(method: string, stream: number, output: MessageType): AsyncGenerator<Message> {
  const next = () => ask<string | null>(method, { operation: "next", stream });
  try {
    for (let response = await next(); response !== null; response = await next()) {
      yield output.decode(fromBase64(response));
    }
  } finally {
    await ask(method, { operation: "cancel", stream });
  }
}
