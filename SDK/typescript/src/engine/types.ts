// What the engine takes and returns. Lines and columns count from 1; numbers named `index` are positions in lists.

/** Text, or the bytes of a file in any encoding or binary format. */
export type Content = string | Uint8Array;

/** An automaton, a system, a project or an artifact, with the files that it refers to. */
export interface Source {
  text: Content;
  /** Its path; problems name it, and the paths in it are relative to its folder. */
  file?: string;
  /** Other files by path: members of a system, scripts of a folder layout, readings, faults. */
  files?: Record<string, Content>;
  /** Which automaton of a project with several. */
  id?: string;
  /** POSIX rules by zone name, which take precedence over the IANA zones that the module was built with. */
  zones?: Record<string, string>;
}

export interface Place {
  file: string;
  line: number;
  column: number;
}

export interface Problem {
  severity: "error" | "warning";
  rule: string;
  message: string;
  file?: string;
  /** Missing for a problem of the whole file. */
  line?: number;
  column?: number;
  fix?: string;
  accepted?: string[];
}

export interface CheckOptions {
  strictUnits?: boolean;
  profile?: string;
  /** True by default. */
  lint?: boolean;
}

export interface Report {
  file: string;
  valid: boolean;
  problems: Problem[];
  /** Such as `4 states, 6 transitions, 2 variables`. */
  contents: string;
}

export type Value = null | boolean | number | string;

export interface StateDescription {
  name: string;
  description: string;
  parent: string | null;
  children: string[];
  /** It is the initial state of the automaton, or the initial child of its parent. */
  initial: boolean;
  /** No enabled transition leaves it or a state around it. */
  final: boolean;
  /** Its children are regions, all active at once. */
  parallel: boolean;
  /** Its parent is parallel. */
  region: boolean;
  history: "none" | "shallow" | "deep";
  onEnter: string;
  body: string;
  onExit: string;
  /** Its script file, in the folder layout. */
  script: string;
  position: { x: number; y: number } | null;
  place: Place | null;
}

export type TransitionKind = "classic" | "timed" | "event" | "probabilistic" | "immediate";

export interface TransitionDescription {
  name: string;
  description: string;
  from: string;
  to: string;
  kind: TransitionKind;
  /** The trigger in words, one line per part, as in `aether automaton graph`. */
  label: string[];
  condition: string;
  body: string;
  triggered: string;
  /** Its script file, in the folder layout. */
  script: string;
  priority: number;
  weight: number;
  enabled: boolean;
  internal: boolean;
  place: Place | null;
}

export interface VariableDescription {
  name: string;
  description: string;
  type: "void" | "bool" | "int" | "int64" | "float" | "double" | "string" | "binary" | "table";
  direction: "input" | "output" | "internal";
  initial: Value;
  place: Place | null;
}

/** Lists are in the order of the model, parents before their children. */
export interface AutomatonDescription {
  name: string;
  description: string;
  initial: string;
  layout: "inline" | "folder";
  /** Hash of the model, in hexadecimal; equal for texts that differ only in comments and spelling. */
  hash: string;
  states: StateDescription[];
  transitions: TransitionDescription[];
  variables: VariableDescription[];
}

export interface MemberDescription {
  /** Its name in the system or project; for a single automaton, the automaton's name. */
  id: string;
  /** Its path as written in a system; otherwise empty. */
  source: string;
  /** The name of the resource that `aether apply` makes of it. */
  resource: string;
  automaton: AutomatonDescription;
}

export interface WireDescription {
  from: { member: string; variable: string };
  to: { member: string; variable: string };
  transform: string | null;
  enabled: boolean;
  feedback: boolean;
  place: Place | null;
}

export interface Description {
  kind: "automaton" | "system" | "project";
  form: "yaml" | "project" | "artifact" | "bytecode" | "model";
  name: string;
  /** One for an automaton. */
  members: MemberDescription[];
  wires: WireDescription[];
  /** Length of a tick in milliseconds. */
  tick: number;
  /** In decimal, since it has 64 bits. */
  seed: string;
  warnings: Problem[];
}

export interface Completion {
  /** Such as `setOutput`, `math.floor` or the name of a variable. */
  name: string;
  kind: "function" | "constant" | "variable" | "keyword";
  /** A signature or a type. */
  detail: string;
  doc: string;
}

export interface CompileOptions {
  /** By default bytecode if it supports the automaton, otherwise yaml. */
  format?: "bytecode" | "yaml" | "model";
  strip?: boolean;
}

export type Format = "yaml" | "folder" | "project" | "json" | "model" | "device" | "device-names" | "svg" | "dot";

export interface ConvertOptions {
  /** For `project`: an existing project, which keeps its other automata. */
  project?: Content;
  /** For `project`: the id under which the automaton is written. */
  projectId?: string;
}

export interface Converted {
  /** One file, except for `folder`, where the document comes first. */
  files: { path: string; bytes: Uint8Array }[];
  /** What the conversion changed in meaning. */
  notes: string[];
}

export interface ChangeOptions {
  /** `keep` by default. */
  onChange?: "keep" | "restart" | "reset";
  /** The innermost active states of the running automaton. */
  states?: string[];
  /** The running automaton has stopped or failed. */
  ended?: boolean;
}

export interface Change {
  /** The texts differ at most in comments, spelling, descriptions and positions. */
  same: boolean;
  /** What a running automaton keeps and loses; `aether diff` joins them with "; ". */
  parts: string[];
}

/** The options of `aether automaton run`. Times are texts such as `48h`; paths name entries of `files`. */
export interface RunOptions {
  seed?: number | string;
  ticks?: number;
  for?: string;
  tick?: string;
  /** Each as `TICK:NAME=VALUE`. */
  input?: string[];
  /** Paths of readings. */
  inputs?: string[];
  map?: Record<string, string>;
  /** Path of a fault schedule. */
  faults?: string;
  start?: string;
  epoch?: number;
  semantics?: "strict" | "compat";
  instructions?: number;
  toTheEnd?: boolean;
  /** Returns the trace, not only its hash. */
  trace?: boolean;
}

export interface RunSummary {
  ticks: number;
  automata: {
    name: string;
    execution: string;
    states: string[];
    transitions: number;
    errors: number;
    variables: Record<string, Value>;
  }[];
}

export interface RunResult extends RunSummary {
  /** SHA-256 of the trace's bytes, in hexadecimal. */
  traceHash: string;
  trace?: string;
  notes: string[];
}

export interface ReplayResult {
  identical: boolean;
  lines: number;
  /** The first line that differs. */
  line?: number;
  recorded?: string | null;
  now?: string | null;
}

export interface Comparison {
  same: boolean;
  /** When the first difference occurs. */
  milliseconds?: number;
  recorded?: string[];
  changed?: string[];
}

export interface TestResult {
  tests: { file: string; name: string; passed: boolean; line?: number; milliseconds?: number; message?: string }[];
}

/** The options of `aether automaton analyze`. */
export interface AnalyzeOptions {
  invariants?: string[];
  goals?: string[];
  /** How many automata may hold a resource at once. */
  capacities?: Record<string, number>;
  /** Such as `{"A.left": "fork1"}`. */
  resources?: Record<string, string>;
  /** Each as `A.out.x->B.in.y`. */
  wires?: string[];
  maxMarkings?: number;
}

export interface PetriArc {
  place: number;
  count: number;
}

export interface PetriPlace {
  name: string;
  kind: "state" | "resource" | "channel";
  initial: number;
  /** Further tokens are lost. */
  saturation: number | null;
  member?: string;
  state?: string;
}

export interface PetriTransition {
  name: string;
  takes: PetriArc[];
  puts: PetriArc[];
  /** It fires by itself without making progress. */
  background: boolean;
  member?: string;
  /** The transition of the automaton, if it stands for one. */
  transition?: string;
}

export interface PetriNet {
  places: PetriPlace[];
  transitions: PetriTransition[];
}

export interface Property {
  id: string;
  statement: string;
  verdict: "holds" | "fails" | "unknown";
  explanation: string;
  /** The way to a counterexample or to a goal, in words. */
  steps: string[];
  marking: string[];
}

export interface Contention {
  resource: string;
  markings: number;
  waiting: string;
  holders: string[];
  steps: string[];
}

/** What `aether automaton analyze -o json` prints. */
export interface AnalysisReport {
  name: string;
  exhaustive: boolean;
  explored: number;
  markingsMax: number;
  places: number;
  steps: number;
  reversible: boolean;
  fails: boolean;
  properties: Property[];
  contentions: Contention[];
  unreached: string[];
  neverTaken: string[];
  bounds: Record<string, number | "unbounded">;
  placeInvariants: string[];
  transitionInvariants: string[];
  assumptions: string[];
}

export interface Analysis extends AnalysisReport {
  net: PetriNet;
  /** The transitions of the net that lead from the initial marking to each finding. */
  paths: { properties: number[][]; contentions: number[][]; bounds: Record<string, number[]> };
}
