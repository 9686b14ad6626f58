import { freeName } from "../studio/edit/outline";
import { Refusal } from "../studio/edit/tree";
import {
  addTransition,
  declareValue,
  depthMax,
  emptyChart,
  guardInput,
  identifier,
  leftOut,
  script,
  trigger,
} from "./chart";
import type { Chart, ChartState, Keys } from "./chart";

type Json = Record<string, unknown>;

interface Node {
  key: string;
  /** Unique in the chart, which keys need not be. */
  name: string;
  config: Json;
  parent?: Node;
  children: Node[];
}

const read =
  "id key type parallel initial states on after always onDone invoke entry exit onEntry onExit description history"
    .split(" ");
/** Keys that say how XState itself is set up. */
const settings = "context version predictableActionArguments preserveActionOrder tsTypes schema types".split(" ");
const readInTransitions = "event target guard cond actions description reenter internal".split(" ");

export const isObject = (value: unknown): value is Json =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const entries = (value: unknown) => isObject(value) ? Object.entries(value) : [];
const list = (value: unknown): unknown[] =>
  value === undefined || value === null ? [] : Array.isArray(value) ? value : [value];
const text = (value: unknown) => typeof value === "string" ? value : undefined;
const all = (node: Node): Node[] => [node, ...node.children.flatMap(all)];
const isParallel = ({ config }: Node) => config.type === "parallel" || config.parallel === true;
const isHistory = (node: Node) => node.config.type === "history";
/** An action or guard by its name, with its parameters if it has any. */
const shown = (value: unknown) =>
  text(value) ?? (isObject(value) && entries(value).length === 1 ? text(value.type) : undefined) ??
    JSON.stringify(value).slice(0, 120);

function tree(key: string, config: unknown, parent: Node | undefined, depth: number): Node {
  if (depth > depthMax) throw new Refusal(`States are nested more than ${depthMax} levels deep.`);
  const node: Node = { key, name: key, config: isObject(config) ? config : {}, parent, children: [] };
  node.children = entries(node.config.states).map(([name, child]) => tree(name, child, node, depth + 1));
  return node;
}

/** `sibling.child`, `.child`, or `#id.child`. */
function resolve(root: Node, source: Node, target: string): Node | undefined {
  const below = (node: Node | undefined, path: string): Node | undefined => {
    if (!node || path === "") return node;
    const child = node.children.find(({ key }) => path === key || path.startsWith(key + "."));
    return child && below(child, path.slice(child.key.length + 1));
  };
  if (target.startsWith(".")) return below(source, target.slice(1));
  if (!target.startsWith("#")) return below(source.parent ?? source, target);
  return all(root).map((node) => {
    const id = `#${text(node.config.id) ?? (node === root ? "(machine)" : " ")}`;
    return target === id || target.startsWith(id + ".") ? below(node, target.slice(id.length + 1)) : undefined;
  }).find((node) => node);
}

function actions(chart: Chart, value: unknown, where: string): string | undefined {
  return script(list(value).map((action) => leftOut(chart, `the action ${shown(action)}`, where)));
}

function readTransitions(chart: Chart, root: Node, node: Node): void {
  const { config } = node;
  const add = (name: string, value: unknown, keys: (guard: string | undefined) => Keys) => {
    for (const item of list(value ?? {})) {
      const where = `The transition ${name} of ${node.name}`;
      const transition = isObject(item) ? item : { target: item };
      const [target, ...further] = list(transition.target).map(String);
      const found = target === undefined ? undefined : resolve(root, node, target);
      const to = found && isHistory(found) ? found.parent : found;
      if (target !== undefined && !to) {
        chart.notes.push(`${where} is left out: there is no state ${target}.`);
        continue;
      }
      if (further.length) chart.notes.push(`${where} leads only to ${target}, not to ${further.join(", ")}.`);
      if (
        to && all(node).includes(to) && transition.reenter !== true && (config.entry || config.exit || config.after)
      ) {
        chart.notes.push(`${where} leaves and enters ${node.name}, so its scripts run and its timers start again.`);
      }
      for (const key of Object.keys(transition)) {
        if (!readInTransitions.includes(key)) chart.notes.push(`${where}: "${key}" is left out.`);
      }
      const guard = transition.guard ?? transition.cond;
      addTransition(chart, name, {
        from: node.name,
        to: to?.name,
        internal: !to || undefined,
        ...keys(guard ? guardInput(chart, shown(guard), shown(guard), where) : undefined),
        body: actions(chart, transition.actions, where),
        description: text(transition.description),
      });
    }
  };
  const always = (value: unknown) => add(`${node.name}_always`, value, (guard) => trigger([], guard));
  const onEvent = (event: string, value: unknown) => add(event, value, (guard) => trigger([event], guard));
  if (config.always) always(config.always);
  const events = Array.isArray(config.on)
    ? config.on.filter(isObject).map((on) => [String(on.event), on] as const)
    : entries(config.on);
  for (const [event, value] of events) {
    if (event.includes("*")) {
      chart.notes.push(`${node.name}: ${event} is not a wildcard; it waits for exactly this name.`);
    }
    if (event === "") always(value);
    else onEvent(event, value);
  }
  const delays = Array.isArray(config.after)
    ? config.after.filter(isObject).map(({ delay, ...rest }) => [String(delay), rest] as const)
    : entries(config.after);
  for (const [delay, value] of delays) {
    const isNumber = /^\d+$/.test(delay);
    if (!isNumber) {
      chart.notes.push(`${node.name}: the length of the delay ${delay} is not in the file; it is set to 1s.`);
    }
    add(
      `${node.name}_after_${delay}`,
      value,
      (condition) => ({ type: "timed", after: isNumber ? `${delay}ms` : "1s", condition }),
    );
  }
  const finals = node.children.filter((child) => child.config.type === "final").map(({ name }) => name);
  if (config.onDone && finals.length && node !== root) {
    add(
      `${node.name}_done`,
      config.onDone,
      (guard) => ({ from: finals.length > 1 ? finals : finals[0], ...trigger([], guard) }),
    );
  } else if (config.onDone) {
    chart.notes.push(
      `${node.name}: onDone waits for the event done.state.${node.name}, which is not raised by itself.`,
    );
    onEvent(`done.state.${node.name}`, config.onDone);
  }
  for (const invoke of list(config.invoke)) {
    const service = isObject(invoke) ? invoke : { src: invoke };
    const id = text(service.id) ?? text(service.src) ?? node.name;
    chart.notes.push(`${node.name} does not invoke ${id}; its results are the events done.${id} and error.${id}.`);
    if (service.onDone) onEvent(`done.${id}`, service.onDone);
    if (service.onError) onEvent(`error.${id}`, service.onError);
    if (service.onSnapshot) chart.notes.push(`${node.name}: "onSnapshot" is left out.`);
  }
}

function initialOf(chart: Chart, node: Node): string | undefined {
  const { initial } = node.config;
  if (!initial || isParallel(node)) return undefined;
  const key = isObject(initial) ? String(list(initial.target)[0]) : String(initial);
  if (isObject(initial) && list(initial.actions).length) {
    chart.notes.push(`${node.name}: the actions of "initial" are left out.`);
  }
  const child = node.children.find((other) => other.key === key && !isHistory(other));
  if (!child) chart.notes.push(`${node.name} begins in its first state, instead of ${key}.`);
  return child?.name;
}

function stateOf(chart: Chart, node: Node): ChartState {
  const { config, name } = node;
  const [history, second] = node.children.filter(isHistory);
  if (history) chart.notes.push(`${name} restores its history at every entry, and else begins in its initial state.`);
  if (second) chart.notes.push(`${name}: only the first of its histories counts.`);
  for (const key of Object.keys(config)) {
    if (!read.includes(key) && (node.parent || !settings.includes(key))) {
      chart.notes.push(`${name}: "${key}" is left out.`);
    }
  }
  const states = node.children.filter((child) => !isHistory(child)).map((child) => stateOf(chart, child));
  const keys = {
    description: text(config.description),
    parallel: (isParallel(node) && states.length > 0) || undefined,
    initial: initialOf(chart, node),
    history: history && (history.config.history === "deep" ? "deep" : "shallow"),
    on_enter: actions(chart, config.entry ?? config.onEntry, name),
    on_exit: actions(chart, config.exit ?? config.onExit, name),
  };
  return { name, keys, states };
}

/** The configuration of a machine, of version 4 or 5, as JSON. */
export function fromXState(config: Json, fileName: string): Chart {
  const chart = emptyChart(text(config.id) ?? fileName);
  const root = tree(chart.name, config, undefined, 0);
  if (root.children.length === 0) throw new Refusal("It has no states.");
  const nodes = [...all(root).slice(1), root];
  const counts = new Map<string, number>();
  for (const { key } of nodes) counts.set(key, (counts.get(key) ?? 0) + 1);
  const taken = new Set<string>();
  for (const node of nodes) {
    const isShared = (counts.get(node.key) ?? 0) > 1 && node.parent && node.parent !== root;
    node.name = freeName(isShared ? identifier(`${node.parent?.name}_${node.key}`) : node.key || "state", taken);
    taken.add(node.name);
  }
  for (const [name, value] of entries(config.context)) {
    if (!declareValue(chart, name, value)) {
      chart.notes.push(`context.${name} is left out: it is not a number, a text, true or false.`);
    }
  }
  for (const node of all(root)) if (!isHistory(node)) readTransitions(chart, root, node);
  const top = stateOf(chart, root);
  const { initial, ...others } = top.keys;
  // The machine needs a state of its own only if it does something itself.
  const isNamed = [...chart.transitions.values()].some(({ from, to }) => from === root.name || to === root.name);
  const wraps = isNamed || Object.values(others).some((value) => value !== undefined);
  return { ...chart, initial: wraps ? root.name : text(initial), states: wraps ? [top] : top.states };
}
