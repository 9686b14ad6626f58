// The code of `aether automaton`, compiled to WebAssembly (toolchain.wasm). Calls are synchronous and do no I/O.
import type * as T from "./types.js";
export * from "./simulation.js";
export * from "./receipts.js";
export type {
  Analysis,
  AnalysisReport,
  AnalyzeOptions,
  AutomatonDescription,
  Change,
  ChangeOptions,
  CheckOptions,
  Comparison,
  CompileOptions,
  Completion,
  Content,
  Contention,
  Converted,
  ConvertOptions,
  Description,
  Format,
  MemberDescription,
  PetriArc,
  PetriNet,
  PetriPlace,
  PetriTransition,
  Place,
  Problem,
  Property,
  ReplayResult,
  Report,
  RunOptions,
  RunResult,
  RunSummary,
  Source,
  StateDescription,
  TestResult,
  TransitionDescription,
  TransitionKind,
  Value,
  VariableDescription,
  WireDescription,
} from "./types.js";

/** Refused input, or with `trapped` a failure of the module itself, after which it starts afresh. */
export class EngineError extends Error {
  constructor(message: string, readonly problems: T.Problem[] = [], readonly trapped = false) {
    super(message);
    this.name = "EngineError";
  }
}

/** The module: compiled, as bytes, or as the response to a request for it. */
export type ModuleSource = WebAssembly.Module | Uint8Array | ArrayBuffer | Response;

interface Exports {
  memory: WebAssembly.Memory;
  aether_request(length: number): number;
  aether_run(): number;
  aether_answer(): number;
}

type Answer<Result> = { result: Result } | { error: { message: string; problems: T.Problem[] } };

export class Engine {
  /** Counts the traps. Each discards the module's memory, and with it all sessions. */
  generation = 0;
  private exports: Exports | undefined;

  /** `module` can be posted to a worker, which loads its own engine from it. */
  private constructor(readonly module: WebAssembly.Module, instance: WebAssembly.Instance) {
    this.exports = instance.exports as unknown as Exports;
  }

  static async load(source: ModuleSource | Promise<ModuleSource>): Promise<Engine> {
    const module = await compileModule(await source);
    return new Engine(module, await WebAssembly.instantiate(module, {}));
  }

  /** Runs an operation of SDK/wasm/Operations.swift. A `Uint8Array` anywhere in the request is sent as `{base64}`. */
  call<Result>(op: string, request: object = {}): Result {
    const text = JSON.stringify({ ...request, op }, function (this: Record<string, unknown>, key, value: unknown) {
      // `value` is no longer the array if it is Node's Buffer, which has `toJSON`.
      const given = this[key];
      return given instanceof Uint8Array ? { base64: toBase64(given) } : value;
    });
    const answer = JSON.parse(this.exchange(op, new TextEncoder().encode(text))) as Answer<Result>;
    if ("error" in answer) throw new EngineError(answer.error.message, answer.error.problems);
    return answer.result;
  }

  private exchange(op: string, request: Uint8Array): string {
    try {
      const exports = this.exports ??= new WebAssembly.Instance(this.module, {}).exports as unknown as Exports;
      const start = exports.aether_request(request.length) >>> 0;
      new Uint8Array(exports.memory.buffer, start, request.length).set(request);
      const length = exports.aether_run() >>> 0;
      const address = exports.aether_answer() >>> 0;
      return new TextDecoder().decode(new Uint8Array(exports.memory.buffer, address, length));
    } catch (error) {
      this.exports = undefined;
      this.generation += 1;
      throw new EngineError(`the engine failed in "${op}" and starts afresh: ${String(error)}`, [], true);
    }
  }

  /** All problems, as `aether automaton validate` reports them. A refused file is a result, not an error. */
  check(source: T.Source, options: T.CheckOptions = {}): T.Report {
    return this.call("check", { ...source, ...options });
  }

  /** The automata and wires as plain data. Like all that follow, throws `EngineError` for a refused file. */
  describe(source: T.Source): T.Description {
    return this.call("describe", source);
  }

  /** The names known to scripts, with the variables of `source` if it is given and accepted. */
  complete(source?: T.Source): T.Completion[] {
    return this.call("complete", source);
  }

  /** The artifact that is sent to devices. */
  compile(source: T.Source, options: T.CompileOptions = {}): Uint8Array {
    return fromBase64(this.call("compile", { ...source, ...options }));
  }

  /** An artifact as a YAML document. */
  decompile(source: T.Source): string {
    return this.call("decompile", source);
  }

  /** The formats of `aether automaton convert` and `graph`. */
  convert(source: T.Source, format: T.Format, options: T.ConvertOptions = {}): T.Converted {
    type Encoded = { files: { path: string; base64: string }[]; notes: string[] };
    const { files, notes } = this.call<Encoded>("convert", { ...source, ...options, format });
    return { files: files.map(({ path, base64 }) => ({ path, bytes: fromBase64(base64) })), notes };
  }

  /** SCXML or XState as a YAML document, with what could not be carried over; `null` for other files. */
  statechart(source: T.Source): { text: string; notes: string[] } | null {
    return this.call("statechart", source);
  }

  /** What replacing one automaton by another means for the running one. */
  change(before: T.Source, after: T.Source, options: T.ChangeOptions = {}): T.Change {
    return this.call("change", { before, after, ...options });
  }

  /** Runs with the virtual clock. */
  run(source: T.Source, options: T.RunOptions = {}): T.RunResult {
    return this.call("run", { now: Date.now(), ...source, ...options });
  }

  /** Runs a trace again and compares. `automaton` is for traces that do not hold theirs. */
  replay(trace: T.Content, automaton?: T.Source): T.ReplayResult {
    return this.call("replay", { trace, automaton });
  }

  /** The state of a trace's automata at a tick. */
  replayTo(trace: T.Content, tick: number, automaton?: T.Source): T.RunSummary {
    return this.call("replay", { trace, automaton, toTick: tick });
  }

  /** Gives the inputs of a trace to a changed automaton or system, and finds the first difference in behaviour. */
  replayAgainst(trace: T.Content, against: T.Source, automaton?: T.Source): T.Comparison {
    return this.call("replay", { trace, automaton, against });
  }

  /** Runs a file of tests on `source`. Its paths are relative to `testsFile`, by default NAME.test.yaml beside it. */
  test(source: T.Source, tests: T.Content, options: { only?: string; testsFile?: string } = {}): T.TestResult {
    return this.call("test", { ...source, tests, ...options });
  }

  /** Builds the Petri net and explores its markings, which can take long: pages call it in a worker. */
  analyze(source: T.Source, options: T.AnalyzeOptions = {}): T.Analysis {
    return this.call("analyze", { ...source, ...options });
  }

  /** The JSON Schema of a file format. */
  schema(kind: "automaton" | "composition" = "automaton"): Record<string, unknown> {
    return this.call("schema", { kind });
  }
}

async function compileModule(source: ModuleSource): Promise<WebAssembly.Module> {
  if (source instanceof Uint8Array || source instanceof ArrayBuffer) return WebAssembly.compile(source);
  if (!("arrayBuffer" in source)) return source;
  if (!source.ok) throw new EngineError(`the engine cannot be loaded: ${source.url} answers ${source.status}`);
  return WebAssembly.compile(await source.arrayBuffer());
}

export function toBase64(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += 8192) text += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return btoa(text);
}

export function fromBase64(text: string): Uint8Array {
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
}
