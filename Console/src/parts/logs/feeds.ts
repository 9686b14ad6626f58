import { ApiError, Client, Query } from "aether";
import { linesMax, LogLine } from "./buffer";

export interface LogSource {
  name: string;
  /** A route that answers with one JSON entry per line, and knows `follow`, `tail`, and `since` or `from`. */
  path: string;
  query?: Query;
}

/** The lines after the one with this number; at first the history. */
export type Poll = (after: number | undefined, signal: AbortSignal) => Promise<LogLine[]>;

export interface FeedState {
  phase: "loading" | "live" | "ended" | "retrying" | "refused" | "paused";
  message?: string;
}

export interface Sink {
  add(lines: LogLine[]): void;
  tell(state: FeedState): void;
}

/** Delivers new lines until it has to wait. Called again, it goes on where it stopped. */
export type Feed = (sink: Sink, signal: AbortSignal) => Promise<void>;

interface Entry {
  time: string;
  line: string;
  stream?: string;
  level?: string;
  number?: number;
}

export const mergedSourcesMax = 16;
export const mergedHistoryLines = 10_000;
/** So many lines at once are taken for history that is still loading. */
const historyBatchLines = 100;
const workMilliseconds = 10;

const pause = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));

/** Reads one log, over any number of connections. */
class Reader {
  private last?: Entry;
  private lastTime = 0;
  /** Lines with the time of the last one: `since` sends them again. */
  private sameTime = 0;

  constructor(private readonly client: Client, private readonly tail: number) {}

  async read(source: LogSource, follow: boolean, signal: AbortSignal, take: (lines: LogLine[]) => void) {
    const { last, tail } = this;
    const start = !last ? { tail } : last.number === undefined ? { since: last.time } : { from: last.number + 1 };
    const query = { ...source.query, ...start, follow };
    const headers = { accept: "application/x-ndjson" };
    const response = await this.client.fetch("GET", source.path, { query, headers, signal });
    const body = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    let repeats = last?.number === undefined ? this.sameTime : 0;
    let rest = "";
    let restedAt = performance.now();
    for (let part = await body?.read(); part && !part.done && !signal.aborted; part = await body?.read()) {
      const texts = part.value.split("\n");
      texts[0] = rest + texts[0];
      rest = texts.pop() ?? "";
      const lines: LogLine[] = [];
      for (const text of texts) {
        const entry = JSON.parse(text) as Entry;
        if (entry.time !== this.last?.time) [this.lastTime, this.sameTime, repeats] = [Date.parse(entry.time), 0, 0];
        if (repeats-- > 0) continue;
        this.sameTime++;
        this.last = entry;
        const isError = entry.stream === "stderr" || entry.level === "error";
        lines.push({ time: this.lastTime, text: entry.line, isError, source: follow ? undefined : source.name });
      }
      if (lines.length > 0) take(lines);
      // A long history is read without any wait, which would leave no time to draw.
      if (performance.now() - restedAt > workMilliseconds && !document.hidden) {
        await pause(0);
        restedAt = performance.now();
      }
    }
  }
}

export function streamed(client: Client, source: LogSource): Feed {
  const reader = new Reader(client, linesMax);
  return async (sink, signal) => {
    // The log of an ended process is asked again and again, and ends at once each time.
    const tellSoon = () => setTimeout(() => sink.tell({ phase: "live" }), 500);
    let timer = tellSoon();
    await reader.read(source, true, signal, (lines) => {
      sink.add(lines);
      if (lines.length < historyBatchLines) return;
      clearTimeout(timer);
      timer = tellSoon();
    }).finally(() => clearTimeout(timer));
    sink.tell({ phase: "ended" });
  };
}

/** Asks the sources in turn, since a stream for each would use up the six connections that a browser allows. */
export function merged(client: Client, sources: () => readonly LogSource[]): Feed {
  let readers = new Map<string, Reader>();
  return async (sink, signal) => {
    const current = sources().slice(0, mergedSourcesMax);
    readers = new Map(current.map(({ path }) => [path, readers.get(path) ?? new Reader(client, mergedHistoryLines)]));
    const parts: LogLine[][] = [];
    const failures: unknown[] = [];
    for (const source of current) {
      await readers.get(source.path)?.read(source, false, signal, (lines) => parts.push(lines)).catch((error) => {
        // A replica may be gone, or not started yet.
        if (!(error instanceof ApiError && [404, 409, 422].includes(error.status))) failures.push(error);
      });
    }
    sink.add(parts.flat().sort((a, b) => a.time - b.time));
    if (failures.length > 0) throw failures[0];
    sink.tell({ phase: "live" });
  };
}

export function polled(poll: Poll): Feed {
  let after: number | undefined;
  return async (sink, signal) => {
    const lines = await poll(after, signal);
    if (signal.aborted) return;
    after = lines[lines.length - 1]?.number ?? after;
    sink.add(lines);
    sink.tell({ phase: "live" });
  };
}

/** Runs a feed again and again until the signal, or until the daemon refuses it. */
export async function keepFeeding(feed: Feed, sink: Sink, signal: AbortSignal) {
  // Each request is a line in the audit log, so a log that stays silent is asked less often.
  let wait = 0;
  const add = (lines: LogLine[]) => {
    if (lines.length > 0) wait = 0;
    sink.add(lines);
  };
  while (!signal.aborted) {
    try {
      await feed({ ...sink, add }, signal);
    } catch (error) {
      if (signal.aborted) return;
      const message = error instanceof ApiError ? error.message : "the connection was lost";
      const isFinal = error instanceof ApiError && [400, 401, 403].includes(error.status);
      sink.tell({ phase: isFinal ? "refused" : "retrying", message });
      if (isFinal) return;
    }
    wait = Math.min(wait + 1000, 5000);
    await pause(wait);
  }
}
