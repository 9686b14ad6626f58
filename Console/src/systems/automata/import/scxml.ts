import { freeName } from "../studio/edit/outline";
import { Refusal } from "../studio/edit/tree";
import {
  addTransition,
  declare,
  declareValue,
  depthMax,
  emptyChart,
  guardInput,
  leftOut,
  script,
  trigger,
} from "./chart";
import type { Chart, ChartState, Keys } from "./chart";
import { translated, truth } from "./expression";

interface Reading {
  chart: Chart;
  /** States and histories by id. */
  ids: Map<string, Element>;
  names: Map<Element, string>;
  /** Events that the chart sends to itself. */
  raised: Set<string>;
  /** The events that the document raises or waits for. */
  named: Set<string>;
}

const stateTags = ["state", "parallel", "final"];
const readInStates = [...stateTags, "history", "initial", "transition", "onentry", "onexit", "datamodel"];

const within = (element: Element, ...tags: string[]) =>
  [...element.children].filter((child) => tags.includes(child.localName));
const words = (element: Element | undefined, attribute: string) =>
  element?.getAttribute(attribute)?.match(/\S+/g) ?? [];
const everywhere = (root: Element, tag: string) =>
  [...root.getElementsByTagNameNS("*", tag)].filter((element) => !element.closest("invoke, content"));

function shown(element: Element): string {
  const attributes = [...element.attributes].map(({ name, value }) => ` ${name}="${value}"`).join("");
  return `<${element.tagName}${attributes.slice(0, 120)}>`;
}

function condition({ chart }: Reading, element: Element, where: string): string | undefined {
  const source = element.getAttribute("cond");
  if (source === null) return undefined;
  const expression = translated(source, chart);
  return expression ? truth(expression) : guardInput(chart, `guard ${source}`, source, where);
}

/** The event of a `raise`, or of a `send` to the chart itself that has neither delay nor data. */
function raisedBy(element: Element): string | null {
  const isOwn = element.attributes.length === 1 ||
    (element.attributes.length === 2 && element.getAttribute("target") === "#_internal");
  return isOwn && element.children.length === 0 ? element.getAttribute("event") : null;
}

/** A script cannot raise an event, but transitions see the change of a variable. */
function counter({ chart }: Reading, event: string): string {
  const { name } = declare(chart, `event ${event}`, "int", { description: `Counts the event ${event}` });
  chart.notes.push(`The event ${event} became the counter ${name}; transitions see it in the next tick, once.`);
  return name;
}

/** A delayed `send` on entry that a transition of the same state waits for is a timer. */
function timers(state: Element): Map<string, Element> {
  const awaited = within(state, "transition").map((transition) => transition.getAttribute("event"));
  const sends = within(state, "onentry").flatMap((entry) => within(entry, "send")).filter((send) =>
    /^\d*\.?\d+m?s$/.test(send.getAttribute("delay") ?? "") && !send.hasAttribute("target") &&
    awaited.includes(send.getAttribute("event") ?? "")
  );
  return new Map(sends.map((send) => [send.getAttribute("event") ?? "", send]));
}

function statement(reading: Reading, element: Element, where: string): string[] {
  const { chart } = reading;
  const value = translated(element.getAttribute("expr") ?? '""', chart);
  const variable = chart.variables.get(element.getAttribute("location") ?? "");
  const event = raisedBy(element);
  switch (element.localName) {
    case "assign":
      if (variable && element.hasAttribute("expr") && value?.type === variable.type) {
        return [`${variable.name} = ${value.lua}`];
      }
      break;
    case "log": {
      const label = (element.getAttribute("label")?.concat(": ") ?? "").replace(/["\\\p{C}]/gu, " ");
      if (value) return [`log("info", ${label && `"${label}" .. `}tostring(${value.lua}))`];
      break;
    }
    case "raise":
    case "send":
      if (event) return [`${counter(reading, event)} = ${counter(reading, event)} + 1`];
      break;
    case "if":
      return [
        `if ${condition(reading, element, where) ?? "true"} then`,
        ...[...element.children].flatMap((child) => {
          if (child.localName === "else") return ["else"];
          if (child.localName === "elseif") return [`elseif ${condition(reading, child, where) ?? "true"} then`];
          return statement(reading, child, where).map((line) => "  " + line);
        }),
        "end",
      ];
  }
  return [leftOut(chart, shown(element), where)];
}

function actions(reading: Reading, blocks: Element[], where: string, skipped: Element[] = []): string | undefined {
  const elements = blocks.flatMap((block) => [...block.children]).filter((element) => !skipped.includes(element));
  return script(elements.flatMap((element) => statement(reading, element, where)));
}

function eventsOf(transition: Element): string[] {
  return words(transition, "event").map((event) => event.replace(/\.\*?$/, ""));
}

function transitionTrigger(reading: Reading, state: Element, element: Element, where: string): Keys {
  const { chart, names, raised, named } = reading;
  const events = eventsOf(element);
  const guard = condition(reading, element, where);
  const timer = timers(state).get(element.getAttribute("event") ?? "");
  if (timer) {
    chart.notes.push(`${where}: ${shown(timer)} became a timer, which ends when the state is left.`);
    return { type: "timed", after: timer.getAttribute("delay")?.replace(/^\./, "0."), condition: guard };
  }
  const finals = within(state, "final").flatMap((final) => names.get(final) ?? []);
  if (events.join() === `done.state.${state.id}` && finals.length) {
    return { from: finals.length === 1 ? finals[0] : finals, ...trigger([], guard) };
  }
  const matched = new Set(events);
  for (const event of events) {
    // A name also matches the longer names that begin with it (SCXML 3.12.1).
    const longer = [...named].filter((other) => other.startsWith(event + "."));
    if (/^(\*|(done|error)(\..*)?)$/.test(event)) {
      chart.notes.push(`${where}: ${event} has no special meaning; it waits for an event of exactly this name.`);
    } else if (longer.length) {
      longer.forEach((other) => matched.add(other));
      chart.notes.push(`${where}: of the events that begin with ${event}, it matches only ${longer.join(", ")}.`);
    } else if (!words(element, "event").includes(event)) {
      chart.notes.push(`${where}: ${event} no longer matches events whose names only begin with it.`);
    }
  }
  return trigger([...matched].map((event) => raised.has(event) ? counter(reading, event) : event), guard);
}

function readTransition(reading: Reading, state: Element, element: Element): void {
  const { chart, ids, names } = reading;
  const from = names.get(state) ?? "";
  const where = `A transition of ${from}`;
  const [id, ...further] = words(element, "target");
  const found = ids.get(id ?? "");
  const target = found?.localName === "history" ? found.parentElement : found;
  const to = target ? names.get(target) : undefined;
  if (id !== undefined && to === undefined) {
    return void chart.notes.push(`${where} is left out: there is no state ${id}.`);
  }
  if (further.length) chart.notes.push(`${where} leads only to ${id}, not to ${further.join(", ")}.`);
  if (to !== undefined && element.getAttribute("type") === "internal") {
    chart.notes.push(`${where} to ${to} is not internal: it leaves and enters ${from}.`);
  }
  addTransition(chart, words(element, "event")[0] ?? `${from}_${to ?? "stays"}`, {
    from,
    to,
    internal: to === undefined || undefined,
    ...transitionTrigger(reading, state, element, where),
    body: actions(reading, [element], where),
  });
}

function initialOf({ chart, ids, names }: Reading, element: Element, where: string): string | undefined {
  const transition = within(element, "initial").flatMap((initial) => within(initial, "transition"))[0];
  const wanted = transition ? words(transition, "target") : words(element, "initial");
  if (transition?.children.length) chart.notes.push(`${where}: the actions of <initial> are left out.`);
  const target = ids.get(wanted[0] ?? "");
  const child = within(element, ...stateTags).find((state) => target && state.contains(target));
  if (wanted.length > 1 || (wanted.length && (!child || child !== target))) {
    chart.notes.push(
      `${where} begins in ${child ? names.get(child) : "its first state"}, instead of ${wanted.join(", ")}.`,
    );
  }
  return child && names.get(child);
}

function readStates(reading: Reading, parent: Element, depth: number): ChartState[] {
  const { chart, names } = reading;
  if (depth > depthMax) throw new Refusal(`States are nested more than ${depthMax} levels deep.`);
  for (const child of parent.children) {
    if (
      readInStates.includes(child.localName) && (depth > 0 || !/^(transition|onentry|onexit)$/.test(child.localName))
    ) continue;
    chart.notes.push(`${names.get(parent) ?? "The chart"}: ${shown(child)} is left out.`);
  }
  return within(parent, ...stateTags).map((element) => {
    const name = names.get(element) ?? "";
    const [history, second] = within(element, "history");
    for (const { name: attribute } of element.attributes) {
      if (!/^(id|initial|xmlns.*)$/.test(attribute)) {
        chart.notes.push(`${name}: the attribute ${attribute} is left out.`);
      }
    }
    if (history) chart.notes.push(`${name} restores its history at every entry, and else begins in its initial state.`);
    if (second) chart.notes.push(`${name}: only the first of its histories counts.`);
    within(element, "transition").forEach((transition) => readTransition(reading, element, transition));
    const keys = {
      parallel: (element.localName === "parallel" && within(element, ...stateTags).length > 0) || undefined,
      initial: initialOf(reading, element, name),
      history: history && (history.getAttribute("type") === "deep" ? "deep" : "shallow"),
      on_enter: actions(reading, within(element, "onentry"), name, [...timers(element).values()]),
      on_exit: actions(reading, within(element, "onexit"), name),
    };
    return { name, keys, states: readStates(reading, element, depth + 1) };
  });
}

function readData(chart: Chart, element: Element): void {
  const source = (element.getAttribute("expr") ?? element.textContent ?? "").trim();
  const text = /^(["'])([^"'\\]*)\1$/.exec(source)?.[2];
  const value = /^(true|false)$/.test(source)
    ? source === "true"
    : /^-?\d+(\.\d+)?$/.test(source)
    ? Number(source)
    : text;
  if (declareValue(chart, element.id, value)) return;
  chart.notes.push(`${shown(element)} is left out: a variable begins as a number, a text, true or false.`);
}

export function fromScxml(text: string, name: string): Chart {
  const document = new DOMParser().parseFromString(text, "application/xml");
  const error = document.querySelector("parsererror");
  if (error) {
    throw new Refusal(`It is not well-formed XML: ${(error.querySelector("div") ?? error).textContent?.trim()}`);
  }
  const root = document.documentElement;
  if (root.localName !== "scxml") throw new Refusal(`Its root is <${root.tagName}>; accepted: <scxml>.`);
  const chart = emptyChart(root.getAttribute("name") ?? name);
  const states = stateTags.flatMap((tag) => everywhere(root, tag));
  if (states.length === 0) throw new Refusal("It has no states.");
  const taken = new Set<string>();
  const senders = [...everywhere(root, "raise"), ...everywhere(root, "send")];
  const raised = senders.flatMap((element) => raisedBy(element) ?? []);
  const reading: Reading = {
    chart,
    ids: new Map(
      [...states, ...everywhere(root, "history")].filter(({ id }) => id).map((element) => [element.id, element]),
    ),
    names: new Map(states.map((element) => {
      const free = freeName(element.id || element.localName, taken);
      taken.add(free);
      return [element, free];
    })),
    raised: new Set(raised),
    named: new Set([...raised, ...everywhere(root, "transition").flatMap(eventsOf)]),
  };
  if (root.getAttribute("binding") === "late") chart.notes.push("Variables get their values at the start, not late.");
  everywhere(root, "data").forEach((element) => readData(chart, element));
  chart.initial = initialOf(reading, root, "The chart");
  chart.states = readStates(reading, root, 0);
  return chart;
}
