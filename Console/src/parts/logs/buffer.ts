import { withoutControls } from "./ansi";

export interface LogLine {
  /** Milliseconds since 1970. */
  time: number;
  text: string;
  isError: boolean;
  /** Its process, where a log has several. */
  source?: string;
  /** Its number, in logs that have them. */
  number?: number;
}

export const linesMax = 1_000_000;
const charactersMax = 128 << 20;
const chunkLines = 512;

/** Consecutive lines. A full chunk is one string and a few typed arrays, which the garbage collector need not walk. */
class Chunk {
  count = 0;
  characters = 0;
  readonly times = new Float64Array(chunkLines);
  readonly errors = new Uint8Array(chunkLines);
  readonly sources = new Uint16Array(chunkLines);
  /** Lines with escape sequences, as they came. */
  readonly styled = new Map<number, string>();
  private readonly starts = new Uint32Array(chunkLines + 1);
  private texts: string[] | string = [];

  add(line: LogLine, source: number) {
    if (typeof this.texts === "string") return;
    const index = this.count++;
    const text = withoutControls(line.text);
    if (text.length !== line.text.length && line.text.includes("\x1b[")) {
      this.styled.set(index, line.text);
      this.characters += line.text.length;
    }
    this.characters += text.length;
    this.times[index] = line.time;
    this.errors[index] = Number(line.isError);
    this.sources[index] = source;
    this.starts[index + 1] = (this.starts[index] ?? 0) + text.length;
    this.texts.push(text);
    if (this.count === chunkLines || this.characters > charactersMax / 8) this.texts = this.texts.join("");
  }

  get isFull() {
    return typeof this.texts === "string";
  }

  text(index: number): string {
    const { texts, starts } = this;
    return typeof texts === "string" ? texts.slice(starts[index], starts[index + 1]) : texts[index] ?? "";
  }
}

/** The index of the first element that is at least `value`. */
export function lowerBound(sorted: readonly number[], value: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? 0) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The latest lines of a log. A line keeps its index, from `start` up to `end`, when older ones are dropped. */
export class LogBuffer {
  start = 0;
  end = 0;
  /** Of the longest line, and of the longest name of a source. */
  textLength = 0;
  sourceLength = 0;
  private characters = 0;
  private readonly chunks: Chunk[] = [];
  private readonly chunkStarts: number[] = [];
  private readonly sources = [""];

  add(lines: readonly LogLine[]) {
    for (const line of lines) {
      let chunk = this.chunks[this.chunks.length - 1];
      if (!chunk || chunk.isFull) {
        this.chunks.push(chunk = new Chunk());
        this.chunkStarts.push(this.end);
      }
      this.characters -= chunk.characters;
      chunk.add(line, this.indexOfSource(line.source ?? ""));
      this.characters += chunk.characters;
      this.textLength = Math.max(this.textLength, line.text.length);
      this.end++;
    }
    while (
      this.chunks.length > 1 && (this.end - this.start >= linesMax + chunkLines || this.characters > charactersMax)
    ) {
      this.characters -= this.chunks.shift()?.characters ?? 0;
      this.chunkStarts.shift();
      this.start = this.chunkStarts[0] ?? this.end;
    }
  }

  private indexOfSource(name: string): number {
    const index = this.sources.indexOf(name);
    if (index >= 0 || this.sources.length > 0xffff) return Math.max(index, 0);
    this.sourceLength = Math.max(this.sourceLength, name.length);
    return this.sources.push(name) - 1;
  }

  /** `text` is without escape sequences, `styled` with them. */
  line(index: number): LogLine & { styled?: string } | undefined {
    const place = lowerBound(this.chunkStarts, index + 1) - 1;
    const chunk = this.chunks[place];
    if (!chunk || index >= this.end) return undefined;
    const at = index - (this.chunkStarts[place] ?? 0);
    return {
      time: chunk.times[at] ?? 0,
      text: chunk.text(at),
      isError: chunk.errors[at] === 1,
      source: this.sources[chunk.sources[at] ?? 0],
      styled: chunk.styled.get(at),
    };
  }

  /** Appends the indexes of the lines from `from` on that pass. */
  collect(from: number, passes: LineTest, into: number[]) {
    this.chunks.forEach((chunk, place) => {
      const start = this.chunkStarts[place] ?? 0;
      for (let at = Math.max(0, from - start); at < chunk.count; at++) {
        if (passes(chunk.text(at), chunk.errors[at] === 1)) into.push(start + at);
      }
    });
  }
}

export type LineTest = (text: string, isError: boolean) => boolean;

/** Some lines of a buffer, as rows counted from 0. Each line is tested once. */
export class Rows {
  private readonly indexes: number[] = [];
  private tested = 0;

  /** @param passes absent: all lines. */
  constructor(private readonly buffer: LogBuffer, private readonly passes?: LineTest) {}

  /** Catches up with the buffer, and returns the number of rows. */
  update(): number {
    const { buffer, indexes, passes } = this;
    if (!passes) return buffer.end - buffer.start;
    if (this.tested < buffer.end) buffer.collect(this.tested, passes, indexes);
    this.tested = buffer.end;
    indexes.splice(0, lowerBound(indexes, buffer.start));
    return indexes.length;
  }

  indexAt(row: number): number | undefined {
    if (this.passes) return this.indexes[row];
    return row >= 0 && this.buffer.start + row < this.buffer.end ? this.buffer.start + row : undefined;
  }

  /** The row of a line, or of the next one that has a row. */
  rowOf(index: number): number {
    return this.passes ? lowerBound(this.indexes, index) : Math.max(0, index - this.buffer.start);
  }
}
