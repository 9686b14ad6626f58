// The dialogs that add or change a part, as data for `Ask`.
import type { Part } from "../graph/highlights";
import { checkName, resolved, withText } from "./edit/files";
import { entryOf, freeName, names, outline } from "./edit/outline";
import { added, withDescendants, withKey } from "./edit/parts";
import { transitionTypes, triggerKeys } from "./edit/transitions";
import { Refusal } from "./edit/tree";
import type { Editing } from "./editing";
import { automatonTemplate, fileStem } from "./templates";

export type Answers = Record<string, string>;

export interface Input {
  key: string;
  label: string;
  initial?: string;
  /** Used if the input is left empty. */
  placeholder?: string;
  hint?: string;
  /** The only values. */
  choices?: readonly string[];
  /** Offered while typing. */
  suggestions?: readonly string[];
}

export interface Question {
  title: string;
  submit: string;
  inputs(answers: Partial<Answers>): Input[];
  run(answers: Answers): void;
}

export const variableTypes = ["bool", "int", "int64", "float", "double", "string", "binary"];
export const directions = ["input", "output", "internal"];
export const transforms = ["negate", "invert", "double", "half", "to_string"];

function selected(editing: Editing, kind: Part["kind"]): string | undefined {
  return editing.current?.kind === kind ? editing.current.name : undefined;
}

function selectedState(editing: Editing): string {
  const name = selected(editing, "state");
  if (name === undefined) throw new Refusal("Select a state first.");
  return name;
}

function known(name: string, what: string, accepted: readonly string[]): string {
  if (accepted.includes(name)) return name;
  throw new Refusal(
    `${what} is "${name}"; accepted: ${accepted.slice(0, 12).join(", ") || "none"}${accepted.length > 12 ? ", …" : ""}`,
  );
}

export function newState(editing: Editing, where: "beside" | "inside" | "region"): Question {
  const parent = where === "beside" ? editing.parent : selectedState(editing);
  const noun = where === "region" ? "region" : "state";
  const placeholder = freeName(noun, names(editing.tree, "state"));
  const hint = where === "region"
    ? `Makes ${parent} parallel: all states directly inside it are active at once.`
    : undefined;
  const parallel = (text: string) => withKey(text, { kind: "state", name: parent ?? "" }, ["parallel"], true);
  return {
    title: parent === undefined ? "New state" : `New ${noun} in ${parent}`,
    submit: "Add",
    inputs: () => [{ key: "name", label: "Name", placeholder, hint }],
    run: ({ name }) => editing.add({ kind: "state", name }, {}, parent, where === "region" ? parallel : undefined),
  };
}

export function newTransition(editing: Editing, from = selectedState(editing), target?: string): Question {
  const states = [...names(editing.tree, "state")];
  const taken = names(editing.tree, "transition");
  const details: Partial<Record<string, Omit<Input, "key">>> = {
    classic: { label: "Condition", hint: "A Lua expression, such as temp < 19; without one it is always taken." },
    timed: { label: "After", placeholder: "1s" },
    event: { label: "Signal", placeholder: "signal", suggestions: [...names(editing.tree, "variable")] },
    probabilistic: { label: "Weight", placeholder: "1" },
  };
  return {
    title: `New transition from ${from}`,
    submit: "Add",
    inputs: ({ to = target, type = "classic" }) => {
      const detail = details[type];
      return [
        { key: "to", label: "To", initial: target, suggestions: states },
        { key: "type", label: "Type", choices: transitionTypes },
        ...detail ? [{ key: `${type} detail`, ...detail }] : [],
        { key: "name", label: "Name", placeholder: freeName(`${from}_to_${to ?? ""}`, taken) },
      ];
    },
    run: ({ name, to, type, ...rest }) =>
      editing.add({ kind: "transition", name }, {
        from,
        to: known(to, "To", states),
        ...triggerKeys(type, rest[`${type} detail`]),
      }),
  };
}

export function newVariable(editing: Editing): Question {
  const placeholder = freeName("variable", names(editing.tree, "variable"));
  return {
    title: "New variable",
    submit: "Add",
    inputs: () => [
      { key: "name", label: "Name", placeholder },
      { key: "type", label: "Type", choices: variableTypes },
      { key: "direction", label: "Direction", choices: directions },
    ],
    run: ({ name, type, direction }) => editing.add({ kind: "variable", name }, { type, direction }),
  };
}

export function newAutomaton(editing: Editing): Question {
  const { files, main } = editing.place;
  const placeholder = freeName("automaton", names(editing.tree, "automaton"));
  const suggestions = editing.model?.members.map(({ source }) => source) ?? [];
  const beside = main.includes("/")
    ? []
    : Object.keys(files).filter((path) => path !== main && /\.(ya?ml|json)$/.test(path));
  return {
    title: "New automaton",
    submit: "Add",
    inputs: ({ name }) => [
      { key: "name", label: "Name", placeholder },
      {
        key: "source",
        label: "File",
        placeholder: `${fileStem(name || placeholder)}.yaml`,
        suggestions: [...new Set([...suggestions, ...beside])],
        hint: "A file of this draft, or a new one.",
      },
    ],
    run: ({ name, source }) => {
      const part: Part = { kind: "automaton", name };
      const path = resolved(main, source);
      checkName(editing.tree, part);
      if (path === main) throw new Refusal("A system cannot contain itself.");
      const changed = withText(editing.place, added(editing.tree.text, part, { source }));
      editing.open.change({ files: { ...changed, [path]: files[path] ?? automatonTemplate(name) } });
      editing.select([part]);
    },
  };
}

/** The ends that wires can have, as `ID.out.NAME` or `ID.in.NAME`. */
export function ports({ model }: Editing, side: "in" | "out", only?: string): string[] {
  return (model?.members ?? []).filter(({ id }) => only === undefined || id === only).flatMap(({ id, automaton }) =>
    automaton.variables.filter(({ direction }) => direction === `${side}put`).map(({ name }) => `${id}.${side}.${name}`)
  );
}

export function newWire(editing: Editing, source = selected(editing, "automaton"), target?: string): Question {
  const [outputs, inputs] = [ports(editing, "out", source), ports(editing, "in", target)];
  if (!outputs.length) {
    throw new Refusal(`${source ?? "The system"} has no output. Open an automaton and add a variable.`);
  }
  if (!inputs.length) {
    throw new Refusal(`${target ?? "The system"} has no input. Open an automaton and add a variable.`);
  }
  const wired = new Set(editing.model?.wires.map(({ to }) => `${to.member}.in.${to.variable}`));
  const initial = inputs.find((input) => !wired.has(input) && !input.startsWith(`${source}.`));
  return {
    title: "New wire",
    submit: "Add",
    inputs: () => [
      { key: "from", label: "From", choices: outputs },
      { key: "to", label: "To", choices: inputs, initial },
      { key: "transform", label: "Transform", choices: ["", ...transforms] },
    ],
    run: ({ from, to, transform }) =>
      editing.add({ kind: "wire", name: String(outline(editing.tree, "wire").length) }, {
        from,
        to,
        transform: transform || undefined,
      }),
  };
}

export function renaming(editing: Editing): Question {
  const part = editing.current;
  if (!part || part.kind === "wire") throw new Refusal("Select something that has a name first.");
  const initial = entryOf(editing.tree, part).name;
  return {
    title: `Rename ${initial}`,
    submit: "Rename",
    inputs: () => [{ key: "name", label: "Name", initial, hint: "What refers to it is renamed too." }],
    run: ({ name }) => editing.rename(part, name),
  };
}

export function nesting(editing: Editing): Question {
  const name = selectedState(editing);
  const family = withDescendants(editing.tree, [name]);
  const suggestions = [...names(editing.tree, "state")].filter((state) => !family.has(state));
  return {
    title: `Move ${name}`,
    submit: "Move",
    inputs:
      () => [{ key: "parent", label: "Into", initial: editing.parent, suggestions, hint: "Empty for the top level." }],
    run: ({ parent }) => editing.nest(name, parent ? known(parent, "Into", suggestions) : undefined),
  };
}

export function finding(editing: Editing): Question {
  const parts = outline(editing.tree).filter(({ kind }) => kind !== "wire");
  return {
    title: "Go to",
    submit: "Select",
    inputs: () => [{ key: "name", label: "Name", suggestions: [...new Set(parts.map(({ name }) => name))] }],
    run: ({ name }) => {
      const part = parts.find((each) => each.name === name) ?? parts.find((each) => each.name.includes(name));
      if (!part) throw new Refusal(`Nothing is named ${name}.`);
      editing.select([{ kind: part.kind, name: part.name }]);
    },
  };
}
