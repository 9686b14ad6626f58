// Which keys of a part the property panel shows, and how.
import { type Entry, names, outline } from "../edit/outline";
import { typeOf } from "../edit/transitions";
import { children, field, type Item, type Path, textOf, type Tree } from "../edit/tree";
import { directions, transforms, variableTypes } from "../questions";

export interface Spec {
  label: string;
  /** Where it may be written. The first place that is there counts; a new value goes to the first. */
  paths: Path[];
  type?: "flag" | "script" | "expression" | "list";
  choices?: readonly string[];
  suggestions?: readonly string[];
  /** What holds without the key. */
  fallback?: string;
  /** Takes a whole row of the panel. */
  wide?: boolean;
}

function spec(label: string, path: string, more: Omit<Spec, "label" | "paths"> = {}): Spec {
  const steps = (text: string) => text.split(".").map((step) => /^\d+$/.test(step) ? Number(step) : step);
  return { label, paths: path.split(" ").map(steps), ...more };
}

export const itemOf = (body: Item, { paths }: Spec) => paths.map((path) => field(body, ...path)).find((item) => item);

const flag = { type: "flag", fallback: "false" } as const;
const script = { type: "script", wide: true } as const;
const expression = { type: "expression", wide: true } as const;
const description = (path = "description") => spec("Description", path, { wide: true });
const enabled = spec("Enabled", "enabled", { type: "flag", fallback: "true" });

export function documentSpecs(tree: Tree): Spec[] {
  if (field(tree.root, "system")) {
    return [
      spec("Name", "system.name", { wide: true }),
      spec("Tick", "system.tick", { fallback: "10ms" }),
      spec("Seed", "system.seed", { fallback: "0" }),
      spec("An edit on a node", "system.on_change", { choices: ["keep", "restart", "reset"], fallback: "keep" }),
      description("system.description"),
    ];
  }
  const suggestions = [...names(tree, "state")];
  const outermost = outline(tree, "state").filter(({ parent }) => parent === undefined).map(({ name }) => name);
  return [
    spec("Name", "config.name"),
    spec("Initial state", "automata.initial_state", { suggestions: outermost, fallback: outermost[0] }),
    description("config.description"),
    spec("After an error", "automata.error_policy", {
      choices: ["continue", "fault_state", "stop"],
      fallback: "continue",
    }),
    spec("Fault state", "automata.fault_state", { suggestions }),
    spec("Semantics", "config.semantics", { choices: ["strict", "compat"], fallback: "strict" }),
    spec("Time zone", "config.time_zone"),
  ];
}

function stateSpecs(inside: string[]): Spec[] {
  const ofParents = [
    spec("Initial state", "initial", { suggestions: inside, fallback: inside[0] }),
    spec("History", "history", { choices: ["none", "shallow", "deep"], fallback: "none" }),
    spec("Parallel regions", "parallel", { ...flag, wide: true }),
  ];
  return [
    ...inside.length ? ofParents : [],
    spec("On entry", "on_enter", script),
    spec("Each tick", "code", script),
    spec("On exit", "on_exit", script),
    description(),
  ];
}

function timedSpecs(body: Item): Spec[] {
  const implied = field(body, "timeout")
    ? "timeout"
    : field(body, "at") || field(body, "timed", "at")
    ? "calendar"
    : "after";
  const mode = textOf(field(body, "timed", "mode")) ?? implied;
  const delay = spec("Delay", "timed.after timed.delay_ms after delay_ms timeout", { fallback: "0s" });
  const repeats = [delay, spec("Repetitions", "timed.repeat_count", { fallback: "0" })];
  const byMode: Partial<Record<string, Spec[]>> = {
    every: repeats,
    periodic: repeats,
    window: [delay, spec("End of window", "timed.window_end timed.window_end_ms")],
    at: [spec("Milliseconds since 1970", "timed.absolute_time_ms")],
    calendar: [
      spec("Time of day", "timed.at at", { suggestions: ["06:30", "sunrise", "sunset-30m"] }),
      ...["Weekdays", "Days", "Months"].map((label) =>
        spec(label, `timed.${label.toLowerCase()}`, { type: "list", fallback: "all" })
      ),
    ],
  };
  return [
    spec("Mode", "timed.mode", {
      choices: ["after", "timeout", "every", "window", "at", "calendar"],
      fallback: implied,
    }),
    ...byMode[mode] ?? [delay],
    spec("Jitter", "timed.jitter_ms", { fallback: "0ms" }),
    spec("Blocks lower priorities", "timed.blocking", { ...flag, wide: true }),
    spec("Condition", "condition timed.condition", expression),
  ];
}

const triggers = ["on_change", "on_rise", "on_fall", "on_threshold", "on_match", "on_write", "on_silence"];

/** One more signal than there are, so that another can be added. */
function eventSpecs(body: Item, suggestions: string[]): Spec[] {
  const event = field(body, "event");
  const written = event && textOf(event) !== undefined ? [event] : children(field(event, "triggers"));
  const specs = written.flatMap((trigger, index) => {
    const at = `event.triggers.${index}`;
    const number = index ? ` ${index + 1}` : "";
    const kind = textOf(field(trigger, "trigger")) ?? "";
    const threshold = [
      spec(`Comparison${number}`, `${at}.threshold.operator`, {
        choices: [">", ">=", "<", "<=", "==", "!="],
        fallback: ">",
      }),
      spec(`Threshold${number}`, `${at}.threshold.value`, { fallback: "0" }),
      spec(`Once per crossing${number}`, `${at}.threshold.one_shot`, { ...flag, wide: true }),
    ];
    return [
      spec(`Signal${number}`, trigger === event ? "event" : textOf(trigger) === undefined ? `${at}.signal` : at, {
        suggestions,
      }),
      spec(`Trigger${number}`, `${at}.trigger`, { choices: triggers, fallback: "on_change" }),
      ...kind.endsWith("threshold") ? threshold : [],
      ...kind.endsWith("match") ? [spec(`Pattern${number}`, `${at}.pattern`, { wide: true })] : [],
    ];
  });
  return [
    ...specs,
    spec(written.length ? `Signal ${written.length + 1}` : "Signal", `event.triggers.${written.length}.signal`, {
      suggestions,
    }),
    spec("Debounce", "event.debounce_ms", { fallback: "0ms" }),
    ...written.length > 1 ? [spec("All in the same tick", "event.require_all", { ...flag, wide: true })] : [],
    spec("Condition", "event.condition condition", expression),
  ];
}

function triggerSpecs(tree: Tree, body: Item): Spec[] {
  switch (typeOf(body)) {
    case "classic":
      return [
        spec("Condition", "condition", expression),
        spec("Only when it becomes true", "on_rising_edge", { ...flag, wide: true }),
      ];
    case "timed":
      return timedSpecs(body);
    case "event":
      return eventSpecs(body, [...names(tree, "variable")]);
    case "probabilistic":
      return [
        spec("Computed weight", "probabilistic.weight_expression", expression),
        spec("Least weight", "probabilistic.min_weight", { fallback: "0", wide: true }),
      ];
    default:
      return [];
  }
}

/** @param related the states inside a state; the outputs and the inputs that a wire can join. */
export function partSpecs(
  tree: Tree,
  { kind, body }: Entry,
  related: Record<"inside" | "outputs" | "inputs", string[]>,
): Spec[] {
  const suggestions = kind === "transition" ? [...names(tree, "state")] : [];
  switch (kind) {
    case "state":
      return stateSpecs(related.inside);
    case "transition":
      return [
        spec("From", "from", { type: "list", suggestions }),
        spec("To", "to", { suggestions }),
        ...triggerSpecs(tree, body),
        spec("Script", "body", script),
        ...field(body, "triggered") ? [spec("Script afterwards", "triggered", script)] : [],
        spec("Priority", "priority", { fallback: "0" }),
        spec("Weight", "weight probabilistic.weight", { fallback: "1" }),
        enabled,
        spec("Internal", "internal", flag),
        description(),
      ];
    case "variable":
      return [
        spec("Type", "type", { choices: variableTypes }),
        spec("Direction", "direction", { choices: directions, fallback: "internal" }),
        spec("Initial value", "default"),
        textOf(field(body, "direction"))?.startsWith("out")
          ? spec("Safe value", "safe")
          : spec("Silent after", "silent_after"),
        description(),
      ];
    case "automaton":
      return [spec("File", "source", { wide: true }), description()];
    case "wire":
      return [
        spec("From", "from", { choices: related.outputs, wide: true }),
        spec("To", "to", { choices: related.inputs, wide: true }),
        spec("Transform", "transform", { choices: ["", ...transforms], fallback: "", wide: true }),
        enabled,
        spec("Feedback", "feedback", flag),
        description(),
      ];
  }
}
