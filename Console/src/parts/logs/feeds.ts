import { ApiError, Client, Query } from "aether";
import { linesMax, LogLine } from "./buffer";
import { withStreamSlot } from "./streamSlots";

export interface LogSource {
  name: string;
  /** A route that answers with one JSON entry per line, and knows `follow`, `tail`, and `since` or `from`. */
  path: string;
  query?: Query;
  /** Whether its program has ended, so that an unfinished last line will not grow any more. */
  hasEnded?: boolean;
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
  /** Reports that the log of a source has earlier lines than those that were asked for. */
  cut(source: string): void;
}

/** Delivers new lines until it has to wait. Called again, it goes on where it stopped. */
export type Feed = (sink: Sink, signal: AbortSignal) => Promise<void>;

interface Entry {
  time: string;
  line: string;
  stream?: string;
  level?: string;
  number?: number;
  partial?: boolean;
  /** The name of the process, in a log that the daemon has merged. */
  process?: string;
}

export const mergedSourcesMax = 16;
const mergedHistoryLines = 10_000;
/** So many lines at once are taken for history that is still loading. */
const historyBatchLines = 100;
const workMilliseconds = 10;

const pause = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));

/** Tracks how far the log of one process has been read, to drop the lines that the next connection sends again. */
class Position {
  time = "";
  milliseconds = 0;
  /** The number of lines that were read with the time of the last one. */
  private count = 0;
  /** How many of those the connection has yet to repeat. It is undefined once new lines have begun. */
  private repeats?: number;

  expectRepeats() {
    this.repeats = this.count;
  }

  /** Moves past an entry, and returns whether it is new. */
  advance({ time }: Entry): boolean {
    if (this.repeats !== undefined) {
      if (time < this.time || (time === this.time && this.repeats-- > 0)) return false;
      this.repeats = undefined;
    }
    if (time !== this.time) {
      this.time = time;
      this.milliseconds = Date.parse(time);
      this.count = 0;
    }
    this.count++;
    return true;
  }
}

/** Reads one log, over any number of connections. */
class Reader {
  private readonly positions = new Map<string | undefined, Position>();
  /** The number of the last line, in a log that numbers its lines. */
  private lastNumber?: number;

  /** @param sourceOf returns the name to show before a line of a process, if any. */
  constructor(
    private readonly client: Client,
    private readonly tail: number,
    private readonly sourceOf: (process?: string) => string | undefined,
  ) {}

  /** Returns the query that goes on after the last line. */
  private resume(): Query {
    if (this.lastNumber !== undefined) return { from: this.lastNumber + 1 };
    const positions = [...this.positions.values()];
    for (const position of positions) position.expectRepeats();
    return positions.length > 0 ? { since: positions.map(({ time }) => time).sort()[0] } : { tail: this.tail };
  }

  /** Returns the line of an entry, unless it has been read before. */
  private lineOf(entry: Entry): LogLine | undefined {
    const position = this.positions.get(entry.process) ?? new Position();
    this.positions.set(entry.process, position);
    this.lastNumber = entry.number;
    if (!position.advance(entry)) return undefined;
    const isError = entry.stream === "stderr" || entry.level === "error";
    return { time: position.milliseconds, text: entry.line, isError, source: this.sourceOf(entry.process) };
  }

  async read(source: LogSource, follow: boolean, signal: AbortSignal, sink: Pick<Sink, "add" | "cut">) {
    const start = this.resume();
    const query = { ...source.query, ...start, follow };
    const headers = { accept: "application/x-ndjson" };
    const response = await this.client.fetch("GET", source.path, { query, headers, signal });
    const body = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    let entryCount = 0;
    let rest = "";
    let restedAt = performance.now();
    for (let part = await body?.read(); part && !part.done && !signal.aborted; part = await body?.read()) {
      const texts = part.value.split("\n");
      texts[0] = rest + texts[0];
      rest = texts.pop() ?? "";
      const lines: LogLine[] = [];
      for (const text of texts) {
        const entry = JSON.parse(text) as Entry;
        if (++entryCount === start.tail) sink.cut(source.name);
        // The next request gets an unfinished line again, with all that has been added to it.
        if (entry.partial && !follow && !source.hasEnded) continue;
        const line = this.lineOf(entry);
        if (line) lines.push(line);
      }
      if (lines.length > 0) sink.add(lines);
      // A long history is read without any wait, which would leave no time to draw.
      if (performance.now() - restedAt > workMilliseconds && !document.hidden) {
        await pause(0);
        restedAt = performance.now();
      }
    }
  }
}

/** Follows one route. If the daemon merges several processes there, `sourceOf` names them. */
export function streamed(client: Client, source: LogSource, sourceOf = (process: string) => process): Feed {
  const reader = new Reader(client, linesMax, (process) => process && sourceOf(process));
  return async (sink, signal) => {
    // The log of an ended process is asked again and again, and ends at once each time.
    const tellSoon = () => setTimeout(() => sink.tell({ phase: "live" }), 500);
    let timer = tellSoon();
    const add = (lines: LogLine[]) => {
      sink.add(lines);
      if (lines.length < historyBatchLines) return;
      clearTimeout(timer);
      timer = tellSoon();
    };
    try {
      const hasStreamed = await withStreamSlot(() => reader.read(source, true, signal, { ...sink, add }));
      // While other tabs use all connections for streams, this log is polled.
      if (!hasStreamed) await reader.read(source, false, signal, { ...sink, add });
      sink.tell({ phase: hasStreamed ? "ended" : "live" });
    } finally {
      clearTimeout(timer);
    }
  };
}

/** Asks the sources in turn, since a stream for each would use up the six connections that a browser allows. */
export function merged(client: Client, sources: () => readonly LogSource[]): Feed {
  const readers = new Map<string, Reader>();
  return async (sink, signal) => {
    const parts: LogLine[][] = [];
    const failures: unknown[] = [];
    for (const source of sources().slice(0, mergedSourcesMax)) {
      // One line more than is promised tells whether the log has more.
      const reader = readers.get(source.path) ?? new Reader(client, mergedHistoryLines + 1, () => source.name);
      readers.set(source.path, reader);
      await reader.read(source, false, signal, { ...sink, add: (lines) => parts.push(lines) }).catch((error) => {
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
