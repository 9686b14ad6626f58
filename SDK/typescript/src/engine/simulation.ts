// Debugging sessions on the engine: run, pause at breakpoints, go back in time, branch off, ask why.
import { type Engine, EngineError } from "./index.js";
import type { Content, RunOptions, Source, Value, VariableDescription } from "./types.js";

export type SimulationOptions = Omit<RunOptions, "ticks" | "for" | "toTheEnd" | "trace">;

export interface SimulatedVariable extends Pick<VariableDescription, "name" | "type" | "direction" | "initial"> {
  /** A wire of the system leads to it. */
  wired: boolean;
}

export interface SimulatedAutomaton {
  /** Its name in the system; empty for a single automaton. */
  id: string;
  hash: string;
  states: string[];
  transitions: { name: string; from: string; to: string }[];
  variables: SimulatedVariable[];
  /** The events without a variable that its transitions wait for. */
  events: string[];
}

/** What does not change during a simulation. Times are milliseconds. */
export interface About {
  name: string;
  system: boolean;
  tickLength: number;
  seed: string;
  epoch: number;
  hasFaults: boolean;
  automata: SimulatedAutomaton[];
  notes: string[];
  /** The tick that sees the last of the readings. */
  lastReading?: number;
  /** Of a trace: the hash of its lines, which `View.hash` equals at its last tick if it replays. */
  recordedHash?: string;
}

/** A line of a trace. */
export interface TraceLine {
  seq: number;
  tick: number;
  t: number;
  kind: string;
  automaton?: string;
  [member: string]: Value | string[] | undefined;
}

export type Pause =
  | { reason: "breakpoint"; index: number; /** The error of a condition. */ problem: string | null }
  | { reason: "transition" | "ended" };

export interface Branch {
  id: number;
  /** The tick at which it left another. */
  fork: number | null;
  end: number;
}

/** The run after a tick and the inputs that followed it. Lists are in the order of `About`. */
export interface View {
  tick: number;
  time: number;
  /** The hash in the last line of the trace if the run ended here. */
  hash: string;
  /** The ticks that the current branch holds. */
  first: number;
  end: number;
  branch: number;
  branches: Branch[];
  automata: { execution: string; states: string[]; transitions: number; errors: number; values: Value[] }[];
  /** The last lines of the trace, up to 16 KiB; see `parseLines`. */
  lines: string;
  /** Why `run` returned early. */
  pause?: Pause;
}

/**
 * A condition is a script expression over the variables (`ID.NAME` in a system), `active("STATE")` and `now()`. It
 * pauses the run when it becomes true.
 */
export type Breakpoint =
  | { state: string; automaton?: string }
  | { transition: string; automaton?: string }
  | { condition: string };

/** Why a transition was taken in a tick, or was not; see Sources/Core/Automata/Explanation.swift. */
export type Verdict =
  & (
    | { reason: "taken" | "disabled" | "notRunning" | "sourceInactive" | "notTriggered" | "expired" }
    | { reason: "conditionFalse" | "noEdge" | "passedOver" }
    | { reason: "debouncing" | "waiting"; left: number }
    | { reason: "failed"; message: string }
    | { reason: "outranked" | "preceded" | "notDrawn" | "displaced" | "blocked"; by: string }
  )
  & { condition?: string; signals?: string[]; requiresAll?: boolean; reads?: { name: string; value: Value }[] };

/** A value holds until the next time; null is not a finite number. */
export interface Samples {
  times: number[];
  values: (number | null)[];
}

export interface Limit {
  /** The most ticks to execute in this call, not counting idle ones. A page keeps it low and calls again. */
  work?: number;
}

const unlimited = 2 ** 30;

/** Lives in the engine's memory until `close`. Methods that return a view also store it in `view`. */
export class Simulation {
  readonly about: About;
  view: View;
  private readonly session: number;
  private readonly generation: number;

  /** `faults` is the text of the fault schedule. */
  private constructor(private readonly engine: Engine, request: object, private readonly faults?: Content) {
    const opened = engine.call<{ session: number; about: About; view: View }>("simulation", {
      ...request,
      action: "open",
    });
    this.session = opened.session;
    this.about = opened.about;
    this.view = opened.view;
    this.generation = engine.generation;
  }

  /** Starts an automaton or a system, with the options of `aether automaton run`. */
  static open(engine: Engine, source: Source, options: SimulationOptions = {}): Simulation {
    const faults = options.faults === undefined ? undefined : source.files?.[options.faults];
    return new Simulation(engine, { ...source, ...options, now: Date.now() }, faults);
  }

  /** Opens the last run of a trace at its beginning. Its ticks are executed again, not read. */
  static ofTrace(engine: Engine, trace: Content): Simulation {
    return new Simulation(engine, { trace });
  }

  close(): void {
    if (this.engine.generation === this.generation) this.call("close");
  }

  /** Runs up to a tick, unless a breakpoint pauses it or all automata have stopped. */
  run(tick: number, options: Limit & { untilTransition?: boolean } = {}): View {
    return this.change("run", { work: unlimited, ...options, tick });
  }

  step(): View {
    return this.run(this.view.tick + 1);
  }

  /** Goes to a tick that the current branch holds, without regard to breakpoints. */
  seek(tick: number, options: Limit = {}): View {
    return this.change("seek", { work: unlimited, ...options, tick });
  }

  /** Sets an input, which the next tick sees. Before the end of the branch, this begins a new one. */
  set(name: string, value: Value, automaton?: string): View {
    return this.change("send", { name, value, automaton });
  }

  raise(event: string, automaton?: string): View {
    return this.change("send", { event, automaton });
  }

  setBreakpoints(breakpoints: readonly Breakpoint[]): void {
    this.call("breakpoints", { breakpoints });
  }

  /** Forgets what came after the current tick. Readings from files still apply. */
  restore(): View {
    return this.change("restore");
  }

  /** Like `restore`, on a new branch; the old one is kept. */
  branch(): View {
    return this.change("branch");
  }

  /** Goes to the end of another branch. */
  selectBranch(branch: number, options: Limit = {}): View {
    return this.seek(this.change("select", { branch }).end, options);
  }

  removeBranch(branch: number): View {
    return this.change("remove", { branch });
  }

  /** For each automaton and transition, the verdict of the current tick; empty at the start. Does not change the run. */
  explain(): Verdict[][] {
    return this.call("explain");
  }

  /** Numbers and booleans of the whole branch over time, by `NAME` or `ID.NAME`. Dense stretches keep their peaks. */
  samples(names: readonly string[], since = 0): Map<string, Samples> {
    const found = this.call<Record<string, (number | null)[]>>("series", { names, since: Math.floor(since) });
    return new Map(
      Object.entries(found).map(([name, points]) => [name, {
        times: points.filter((_, index) => index % 2 === 0).map(Number),
        values: points.filter((_, index) => index % 2 === 1),
      }]),
    );
  }

  /** What was set and raised so far, as `--input` takes it; null if that is over 1000 inputs or cannot express it. */
  inputs(): string[] | null {
    return this.call("inputs");
  }

  /** The complete trace up to the current tick, in parts, some of which may be empty. */
  *trace(options: Limit = {}): Generator<string, void> {
    for (let first = true;; first = false) {
      const part = this.call<{ text: string; last: boolean }>("export", { work: unlimited, ...options, first });
      yield part.text;
      if (part.last) return;
    }
  }

  /**
   * The run up to the current tick as a test for `aether automaton test`. Given a name for it, the result gives the file
   * of tests, then the files that it refers to. They belong beside `file`, the automaton or system.
   */
  toTest(file: string): (name: string) => { path: string; content: Content }[] {
    const { about, faults } = this;
    if (about.hasFaults && faults === undefined) {
      throw new EngineError("a test needs the file of the fault schedule, which a trace does not hold");
    }
    const { steps, readings } = this.call<{ steps: string[]; readings: string | null }>("test");
    const subject = file.slice(file.lastIndexOf("/") + 1);
    const base = subject.replace(/\.[^.]*$/, "");
    const others = [
      ...(faults === undefined ? [] : [{ key: "faults", path: `${base}.test-faults.yaml`, content: faults }]),
      ...(readings ? [{ key: "inputs", path: `${base}.test-inputs.jsonl`, content: readings }] : []),
    ];
    const lines = (name: string) => [
      `automaton: ${JSON.stringify(subject)}`,
      "tests:",
      `  - name: ${JSON.stringify(name)}`,
      `    tick: ${about.tickLength}ms`,
      `    seed: "${about.seed}"`,
      ...(about.epoch > 0 ? [`    start: ${new Date(about.epoch).toISOString()}`] : []),
      ...others.map(({ key, path }) => `    ${key}: ${JSON.stringify(path)}`),
      "    steps:",
      ...steps.map((step) => `      - ${step}`),
    ];
    return (name) => [
      { path: `${base}.test.yaml`, content: lines(name).join("\n") + "\n" },
      ...others.map(({ path, content }) => ({ path, content })),
    ];
  }

  private change(action: string, request: object = {}): View {
    return this.view = this.call(action, request);
  }

  private call<Result>(action: string, request: object = {}): Result {
    if (this.engine.generation !== this.generation) {
      throw new EngineError("the engine has started afresh, and the simulation is lost", [], true);
    }
    return this.engine.call("simulation", { ...request, action, session: this.session });
  }
}

/** The events among lines of a trace, without its header. */
export function parseLines(text: string): TraceLine[] {
  return text.split("\n").filter((line) => line.startsWith('{"seq":')).map((line) => JSON.parse(line) as TraceLine);
}
