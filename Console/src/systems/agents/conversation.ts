// The entries of an agent's record (docs/internals/agents.md), and the conversation that they tell.

export interface Entry {
  seq: number;
  /** Milliseconds since 1970. */
  time: number;
  type: string;
  /** The `seq` of its prompt. */
  turn: number;
  fields: Record<string, unknown>;
}

export interface ToolCall {
  kind: "tool";
  id: string;
  name: string;
  /** What a program calls it. */
  title?: string;
  input: unknown;
  /** The changes of files that a program has announced, with `-` and `+` before the lines. */
  diff?: string;
  /** What it has printed so far, and in the end its result. */
  output: string;
  state: "running" | "done" | "failed";
}

export interface Plan {
  kind: "plan";
  entries: { content: string; status: string }[];
}

/** A request that was put to the chat. */
export interface Permission {
  kind: "permission";
  id: string;
  title: string;
  options: { id: string; name: string }[];
  answer?: { text: string; allows: boolean };
}

export type Part = ToolCall | Plan | Permission | { kind: "text" | "thinking" | "note"; text: string };

export interface Turn {
  seq: number;
  time: number;
  request: string;
  prompt: string;
  parts: Part[];
  /** Where the parts of the model's present answer begin. */
  stepStart?: number;
  state: "waiting" | "running" | "done" | "cancelled" | "failed";
  /** Tokens used, or the error. */
  outcome: string;
}

export const turnsMax = 100;
const outputCharactersMax = 32_768;

/** The agent's own commands can write anything into its record, so no field's type is taken on trust. */
export const word = (value: unknown): string => typeof value === "string" ? value : JSON.stringify(value) ?? "";

export function entryOf(value: unknown): Entry {
  const fields: Record<string, unknown> = typeof value === "object" ? { ...value } : {};
  const [seq, time] = [Number(fields.seq) || 0, new Date(Number(fields.time)).getTime() || 0];
  return { seq, time, type: word(fields.type), turn: Number(fields.turn) || seq, fields };
}

/** What is not JSON, as an image's own runtime may send, is an entry without a type. */
export function parseEntry(line: string): Entry {
  try {
    return entryOf(JSON.parse(line));
  } catch {
    return entryOf({});
  }
}

export const isOpen = (turn: Turn): boolean => turn.state === "waiting" || turn.state === "running";

export const tokens = ({ fields }: Entry): string =>
  `${word(fields.input_tokens ?? 0)} tokens in, ${word(fields.output_tokens ?? 0)} out`;

/** The argument that says most about a call. */
export function subject(input: unknown): string {
  const fields: Record<string, unknown> = typeof input === "object" ? { ...input } : {};
  return word(fields.command ?? fields.url ?? fields.pattern ?? fields.path ?? input).slice(0, 300);
}

const objects = (list: unknown): Record<string, unknown>[] =>
  Array.isArray(list) ? list.slice(0, 100).map((item) => typeof item === "object" ? { ...item } : {}) : [];

const titleOf = ({ title }: Entry["fields"]): string | undefined => title ? word(title) : undefined;

const marked = (mark: string, text: unknown): string =>
  text ? word(text).replace(/\n$/, "").replace(/^/gm, mark) + "\n" : "";

const diffOf = ({ diffs }: Entry["fields"]): string | undefined =>
  objects(diffs).map((diff) => `${word(diff.path)}\n${marked("- ", diff.old)}${marked("+ ", diff.new)}`).join("") ||
  undefined;

function withAnswer(part: Part, fields: Entry["fields"]): Part {
  if (part.kind !== "permission" || part.id !== fields.permission_id) return part;
  const chosen = part.options.find(({ id }) => id === fields.option_id);
  const text = fields.by === "timeout" ? "Rejected, since nobody answered" : chosen?.name ?? "Cancelled";
  return { ...part, answer: { text, allows: fields.is_allowed === true } };
}

function withText(turn: Turn, kind: "text" | "thinking", text: string): Turn {
  const last = turn.parts.length > (turn.stepStart ?? 0) ? turn.parts[turn.parts.length - 1] : undefined;
  if (last?.kind !== kind) return { ...turn, parts: [...turn.parts, { kind, text }] };
  return { ...turn, parts: [...turn.parts.slice(0, -1), { kind, text: last.text + text }] };
}

function withCall(turn: Turn, id: unknown, change: (call: ToolCall) => Partial<ToolCall>): Turn {
  const parts = turn.parts.map((part) =>
    part.kind === "tool" && part.id === id && part.state === "running" ? { ...part, ...change(part) } : part
  );
  return { ...turn, parts };
}

function advance(turn: Turn, entry: Entry): Turn {
  const { fields } = entry;
  switch (entry.type) {
    case "turn_start":
      return { ...turn, state: "running" };
    case "step_start": {
      // A step that starts again before it has ended replaces its text.
      const parts = turn.parts.filter((part, index) => index < (turn.stepStart ?? Infinity) || part.kind !== "text");
      return { ...turn, parts, stepStart: parts.length };
    }
    case "step_end":
      return { ...turn, stepStart: undefined };
    case "text_delta":
      return withText(turn, "text", word(fields.text));
    case "thinking_delta":
      return withText(turn, "thinking", word(fields.thinking));
    case "retry":
      return { ...turn, parts: [...turn.parts, { kind: "note", text: `Trying again: ${word(fields.reason)}` }] };
    case "tool_start": {
      const [id, name, title] = [word(fields.tool_id), word(fields.tool_name), titleOf(fields)];
      const call: ToolCall = {
        kind: "tool",
        id,
        name,
        title,
        input: fields.args,
        diff: diffOf(fields),
        output: "",
        state: "running",
      };
      return { ...turn, parts: [...turn.parts, call], stepStart: undefined };
    }
    case "tool_update":
      return withCall(
        turn,
        fields.tool_id,
        (call) => ({
          title: titleOf(fields) ?? call.title,
          input: fields.args ?? call.input,
          diff: diffOf(fields) ?? call.diff,
        }),
      );
    case "notice":
      return { ...turn, parts: [...turn.parts, { kind: "note", text: word(fields.text) }] };
    case "plan": {
      // Each has the whole plan.
      const entries = objects(fields.entries).map(({ content, status }) => ({
        content: word(content),
        status: word(status),
      }));
      return { ...turn, parts: [...turn.parts.filter(({ kind }) => kind !== "plan"), { kind: "plan", entries }] };
    }
    case "permission_request": {
      const options = objects(fields.options).map(({ id, name }) => ({ id: word(id), name: word(name) }));
      const asked: Permission = {
        kind: "permission",
        id: word(fields.permission_id),
        title: word(fields.title),
        options,
      };
      return { ...turn, parts: [...turn.parts, asked] };
    }
    case "permission_answer":
      return { ...turn, parts: turn.parts.map((part) => withAnswer(part, fields)) };
    case "tool_output":
      return withCall(
        turn,
        fields.tool_id,
        (call) => ({ output: (call.output + word(fields.content)).slice(-outputCharactersMax) }),
      );
    case "tool_complete":
      return withCall(
        turn,
        fields.tool_id,
        () => ({ output: word(fields.result), state: fields.is_error ? "failed" : "done" }),
      );
    case "turn_complete":
      return { ...turn, state: "done", outcome: tokens(entry) };
    case "cancelled":
      return { ...turn, state: "cancelled", outcome: "Cancelled" };
    case "error":
      return { ...turn, state: "failed", outcome: word(fields.error) };
    default:
      return turn;
  }
}

/** Turns that an entry does not change keep their identity. */
export function converse(turns: Turn[], entry: Entry): Turn[] {
  if (entry.type !== "prompt") return turns.map((turn) => turn.seq === entry.turn ? advance(turn, entry) : turn);
  const { seq, time, fields } = entry;
  const [request, prompt] = [word(fields.request_id), word(fields.prompt)];
  return [...turns.slice(1 - turnsMax), { seq, time, request, prompt, parts: [], state: "waiting", outcome: "" }];
}
