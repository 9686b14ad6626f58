import { ApiError, type ErrorBody, errorOf, invalid, unavailable } from "./errors.js";
import { bytesOf, Inbox } from "./streams.js";

export const execProtocol = "aether.exec.v1";
const channels = { stdin: 0, stdout: 1, stderr: 2, endOfInput: 3, size: 4, exit: 5, signal: 6, ready: 7 };
const messageBytesMax = 32 << 10;
const keptBytesMax = 64 << 20;

export interface ExecOptions {
  /** Whether input will be sent with `write`. */
  stdin?: boolean;
  tty?: boolean;
  columns?: number;
  rows?: number;
  user?: string;
  directory?: string;
  env?: Record<string, string>;
  /** Of a pod; otherwise its first. */
  container?: string;
  onStdout?: (bytes: Uint8Array) => void;
  onStderr?: (bytes: Uint8Array) => void;
  /** Closes the connection, which ends the command. */
  signal?: AbortSignal;
}

/** Has `code` or `signal`. */
export interface Exit {
  code?: number;
  signal?: number;
  message?: string;
}

export interface RunResult extends Exit {
  stdout: string;
  stderr: string;
}

/** A command that runs, on a WebSocket with the protocol of `exec`. */
export class Exec {
  /** Resolves after the last output. Rejects with `ApiError` if the command could not start or the connection ended. */
  readonly exit: Promise<Exit>;
  private readonly inbox: Inbox;
  private held?: Uint8Array[];

  /** With `waitsForReady`, as machines need it, what is sent is held back until the daemon is ready for it. */
  constructor(private readonly socket: WebSocket, options: ExecOptions = {}, waitsForReady = false) {
    if (waitsForReady) this.held = [];
    this.inbox = new Inbox(socket, options.signal);
    this.exit = this.read(options).finally(this.inbox.close);
    // Whoever closes a terminal need not wait for its exit.
    this.exit.catch(() => undefined);
  }

  write(input: string | Uint8Array): void {
    const bytes = bytesOf(input);
    for (let start = 0; start < bytes.length; start += messageBytesMax) {
      this.send(channels.stdin, bytes.subarray(start, start + messageBytesMax));
    }
  }

  /** Ends standard input. */
  end(): void {
    this.send(channels.endOfInput, []);
  }

  resize(columns: number, rows: number): void {
    const size = [whole("columns", columns, 65535), whole("rows", rows, 65535)];
    this.send(channels.size, size.flatMap((count) => [count >> 8, count & 255]));
  }

  /** Sends the signal with this number, such as 15 for SIGTERM. */
  signal(number: number): void {
    this.send(channels.signal, [whole("signal", number, 64)]);
  }

  /** Closes the connection; the daemon then ends the command. */
  close(): void {
    this.inbox.close();
  }

  private send(channel: number, bytes: ArrayLike<number>): void {
    if (this.inbox.closed) return;
    const message = new Uint8Array(1 + bytes.length);
    message[0] = channel;
    message.set(bytes, 1);
    if (this.held) this.held.push(message);
    else this.socket.send(message);
  }

  private async read({ onStdout, onStderr }: ExecOptions): Promise<Exit> {
    for await (const message of this.inbox) {
      if (typeof message === "string") continue;
      const bytes = message.subarray(1);
      if (message[0] === channels.stdout) onStdout?.(bytes);
      else if (message[0] === channels.stderr) onStderr?.(bytes);
      else if (message[0] === channels.ready) {
        for (const held of this.held ?? []) this.socket.send(held);
        this.held = undefined;
      } else if (message[0] === channels.exit) {
        const exit = JSON.parse(new TextDecoder().decode(bytes)) as Exit & { error?: ErrorBody };
        if (exit.error) throw errorOf(exit.error);
        return exit;
      }
    }
    throw unavailable(`the connection ended before the command did: ${this.inbox.closed?.reason || "it was lost"}`);
  }
}

function whole(field: string, value: number, max: number): number {
  if (!Number.isInteger(value) || value < 1 || value > max) throw invalid(field, `is ${value}`, `1 to ${max}`);
  return value;
}

/** Gathers one stream of output as text. */
export class Output {
  private readonly decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  private kept = "";

  readonly add = (bytes: Uint8Array): void => {
    this.kept += this.decoder.decode(bytes, { stream: true });
    if (this.kept.length > keptBytesMax) {
      throw new ApiError(413, "TOO_LARGE", "the command wrote more than 64 MiB; use exec, which streams its output");
    }
  };

  text(): string {
    return this.kept + this.decoder.decode();
  }
}
