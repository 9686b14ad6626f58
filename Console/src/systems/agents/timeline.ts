// An agent's record as moments to look at and go back to.

import { useEffect, useRef, useState } from "react";
import { client } from "@/data/client";
import type { Tone } from "@/data/status";
import type { Checkpoint } from "./agent";
import { converse, type Entry, parseEntry, subject, tokens, type Turn, word } from "./conversation";

export interface Moment {
  key: string;
  time: number;
  title: string;
  text: string;
  tone: Tone;
  /** Of the entry; for a checkpoint, of the last one before it. */
  seq: number;
  checkpoint?: string;
}

/** Pieces of an answer or of a command's output, which a later entry has as a whole. */
const pieces = ["text_delta", "thinking_delta", "tool_output", "step_start"];
const charactersMax = 64 << 20;

function describe(entry: Entry): [title: string, text: string, tone: Tone] {
  const { fields } = entry;
  switch (entry.type) {
    case "prompt":
      return ["Prompt", word(fields.prompt), "busy"];
    case "step_end":
      return ["Answer", word(fields.text), "idle"];
    case "tool_start":
      return ["Tool call", `${word(fields.tool_name)} ${word(fields.title ?? subject(fields.args))}`, "idle"];
    case "plan":
      return ["Plan", "", "idle"];
    case "notice":
      return ["Notice", word(fields.text), "warn"];
    case "permission_request":
      return ["Permission asked", word(fields.title), "busy"];
    case "permission_answer":
      return [
        fields.is_allowed ? "Allowed" : "Not allowed",
        `${word(fields.title)}, by ${word(fields.by)}`,
        fields.is_allowed ? "idle" : "warn",
      ];
    case "tool_complete":
      return [fields.is_error ? "Tool failed" : "Result", word(fields.result), fields.is_error ? "warn" : "idle"];
    case "turn_complete":
      return ["Turn ended", tokens(entry), "idle"];
    case "error":
      return ["Error", word(fields.error), "bad"];
    case "retry":
      return ["Retry", word(fields.reason), "warn"];
    case "compacted":
      return fields.summary ? ["Summary", word(fields.summary), "idle"] : ["Cleared", "", "idle"];
    case "spent":
      return ["Extra request", tokens(entry), "idle"];
    case "profile":
      return ["Model profile", fields.window ? `Window of ${word(fields.window)} tokens` : "", "idle"];
    case "cancelled":
      return ["Cancelled", "", "warn"];
    case "rolled_back":
      return ["Rolled back", "Everything in between was discarded", "warn"];
    default:
      return [entry.type, "", "idle"];
  }
}

/** Newest last. A checkpoint knows only its time, which gives its place. */
export function momentsOf(entries: readonly Entry[], checkpoints: readonly Checkpoint[]): Moment[] {
  const moments: Moment[] = [];
  const waiting = checkpoints.map(({ name, takenAt }) => ({ name, time: Date.parse(takenAt) })).sort((a, b) =>
    b.time - a.time
  );
  const addCheckpoints = (before: number) => {
    for (let next = waiting.at(-1); next && next.time < before; waiting.pop(), next = waiting.at(-1)) {
      const { name, time } = next;
      moments.push({
        key: `@${name}`,
        time,
        title: "Checkpoint",
        text: name,
        tone: "good",
        seq: moments.at(-1)?.seq ?? 0,
        checkpoint: name,
      });
    }
  };
  for (const entry of entries) {
    addCheckpoints(entry.time);
    const [title, text, tone] = describe(entry);
    if (["turn_start", "tool_update", "usage"].includes(entry.type) || (entry.type === "step_end" && !text)) continue;
    moments.push({ key: `${entry.seq}`, time: entry.time, title, text: text.slice(0, 300), tone, seq: entry.seq });
  }
  addCheckpoints(Infinity);
  return moments;
}

/** The turn that an entry belongs to, as it was at that entry. */
export function turnAt(entries: readonly Entry[], seq: number): Turn | undefined {
  const id = entries.find((entry) => entry.seq === seq)?.turn;
  const own = entries.filter((entry) => entry.turn === id && entry.seq <= seq);
  const told = own.flatMap((entry) =>
    entry.type === "step_end" && entry.fields.text ? [{ ...entry, type: "text_delta" }, entry] : [entry]
  );
  return told.reduce(converse, [])[0];
}

export interface RecordState {
  entries?: Entry[];
  /** Whether the oldest entries were left out, for their size. */
  isCut?: boolean;
  error?: unknown;
}

/** Reads the record, and what is new in it whenever `version` changes. */
export function useRecord(route: string | undefined, version: string): RecordState {
  const [state, setState] = useState<RecordState>({});
  const kept = useRef({ entries: [] as Entry[], sizes: [] as number[], characters: 0, seq: 0, isCut: false });
  useEffect(() => {
    if (!route) return;
    const stop = new AbortController();
    const read = async (): Promise<void> => {
      const record = kept.current;
      const after = record.seq;
      for await (const line of client.lines(route, { query: { after }, signal: stop.signal })) {
        if (stop.signal.aborted) return;
        const entry = parseEntry(line);
        if (entry.type === "rolled_back" && after > 0) {
          kept.current = { entries: [], sizes: [], characters: 0, seq: 0, isCut: false };
          return read();
        }
        record.seq = Math.max(record.seq, entry.seq);
        if (pieces.includes(entry.type)) continue;
        record.entries.push(entry);
        record.sizes.push(line.length);
        if ((record.characters += line.length) <= charactersMax) continue;
        const count = Math.ceil(record.entries.length / 4);
        record.entries.splice(0, count);
        for (const size of record.sizes.splice(0, count)) record.characters -= size;
        record.isCut = true;
      }
      if (!stop.signal.aborted) setState({ entries: [...record.entries], isCut: record.isCut });
    };
    read().catch((error) => stop.signal.aborted || setState((last) => ({ ...last, error })));
    return () => stop.abort();
  }, [route, version]);
  return state;
}
