// The page's side of a chat. The SDK's `chat` follows one turn of its own; this follows everybody's, with their history.

import { ApiError } from "aether";
import { client } from "@/data/client";
import { daemonTime } from "@/data/clock";
import { Signal } from "@/data/signal";
import { converse, type Entry, entryOf, parseEntry, type Turn, turnsMax, word } from "./conversation";

export interface Prompt {
  request: string;
  text: string;
}

export interface ChatState {
  turns: Turn[];
  /** Sent, but not in the record yet. */
  pending: Prompt[];
  connection: "closed" | "opening" | "open";
  problem?: unknown;
}

const messageBytesMax = 1 << 20;
const drawMilliseconds = 50;
const pendingMax = 64;
const attemptsMax = 60;
/** Close codes after which the conversation goes on: the connection broke, or the agent or the daemon restarts. */
const interruptions = [1006, 4012];

/** With its key, a prompt that is sent again does not run again. */
const messageOf = ({ request, text }: Prompt) =>
  JSON.stringify({ type: "prompt", request_id: request, key: request, prompt: text });

export class ChatLink {
  readonly state = new Signal<ChatState>({ turns: [], pending: [], connection: "closed" });
  /** Ahead of `state`, so that a long history is not drawn entry by entry. */
  private latest = this.state.get();
  private timer?: number;
  private socket?: WebSocket;
  private attempt = new AbortController();
  private failures = 0;
  private seq = 0;

  /** An image's own runtime speaks only the stream protocol, and keeps no history. */
  constructor(private readonly route: string, private readonly hasRecord: boolean) {}

  /** Wakes the agent. */
  open(): void {
    if (this.latest.connection !== "closed") return;
    this.failures = 0;
    this.connect();
  }

  close(): void {
    this.attempt.abort();
    this.socket?.close();
    this.socket = undefined;
    this.change({ connection: "closed" });
  }

  send(text: string): void {
    const prompt = { request: `console-${crypto.getRandomValues(new Uint32Array(3)).join("-")}`, text };
    if (new Blob([messageOf(prompt)]).size > messageBytesMax) {
      throw new Error("The message is longer than 1 MiB. Upload it as a file.");
    }
    if (this.latest.pending.length >= pendingMax) throw new Error(`${pendingMax} messages are waiting already.`);
    this.change({ pending: [...this.latest.pending, prompt], problem: undefined });
    if (this.socket) this.deliver(prompt);
    else this.open();
  }

  cancel(request: string): void {
    this.change({ pending: this.latest.pending.filter((prompt) => prompt.request !== request) });
    this.socket?.send(JSON.stringify({ type: "cancel", request_id: request }));
  }

  /** Without a connection it is not sent, and the request stays open. */
  readonly answer = (permission: string, option: string): void => {
    this.socket?.send(JSON.stringify({ type: "permission", permission_id: permission, option_id: option }));
  };

  private deliver(prompt: Prompt): void {
    this.socket?.send(messageOf(prompt));
    if (this.hasRecord) return;
    this.take(
      entryOf({
        type: "prompt",
        seq: this.seq + 1,
        time: daemonTime(),
        request_id: prompt.request,
        prompt: prompt.text,
      }),
    );
  }

  private change(fields: Partial<ChatState>): void {
    this.latest = { ...this.latest, ...fields };
    if (this.timer !== undefined) return;
    this.timer = setTimeout(() => {
      this.timer = undefined;
      this.state.set(this.latest);
    }, drawMilliseconds);
  }

  private async connect(): Promise<void> {
    const { signal } = this.attempt = new AbortController();
    this.change({ connection: "opening" });
    const after = this.seq;
    const query = this.hasRecord ? { protocol: "record", ...after > 0 ? { after } : { tail: turnsMax } } : {};
    try {
      const socket = this.socket = await client.socket(this.route, { query, signal });
      socket.onmessage = ({ data }) => signal.aborted || this.receive(data, after > 0);
      socket.onclose = ({ code, reason }) => {
        if (signal.aborted) return;
        const isPassing = interruptions.includes(code) || reason.endsWith("rolled back");
        this.end(isPassing, code > 1001 ? reason || "The connection was lost." : undefined);
      };
      this.change({ connection: "open", problem: undefined });
      for (const prompt of this.latest.pending) this.deliver(prompt);
    } catch (error) {
      if (!signal.aborted) {
        this.end(error instanceof ApiError && (error.code === "UNAVAILABLE" || error.status >= 500), error);
      }
    }
  }

  private end(isPassing: boolean, problem: unknown): void {
    this.socket = undefined;
    const goesOn = isPassing && ++this.failures < attemptsMax;
    this.change({ connection: goesOn ? "opening" : "closed", problem });
    const { signal } = this.attempt;
    if (goesOn) setTimeout(() => signal.aborted || this.connect(), Math.min(250 * this.failures, 3000));
  }

  private receive(text: string, isResumed: boolean): void {
    const entry = parseEntry(text);
    const request = entry.fields.request_id;
    this.failures = 0;
    if (!this.hasRecord) {
      const turn = this.latest.turns.find((each) => each.request === request) ?? this.latest.turns.at(-1);
      this.take({ ...entry, seq: this.seq, turn: turn?.seq ?? 0 });
    } else if (entry.seq === 0) {
      // A refusal, which is not recorded.
      this.change({
        problem: word(entry.fields.error),
        pending: this.latest.pending.filter((each) => each.request !== request),
      });
    } else if (entry.type === "rolled_back" && isResumed) {
      // Some of the turns that are shown have been undone.
      this.close();
      this.seq = 0;
      this.change({ turns: [] });
      this.open();
    } else if (entry.seq > this.seq) {
      this.take(entry);
    }
  }

  private take(entry: Entry): void {
    this.seq = entry.seq;
    const { turns, pending } = this.latest;
    this.change({
      turns: converse(turns, entry),
      pending: pending.filter((each) => each.request !== entry.fields.request_id),
    });
  }
}
