import type { AutomatonDescription, Description } from "aether/engine";
import type { Point } from "./geometry";
import type { Part } from "./highlights";

/** A state, or an automaton of a system. */
export interface Shape {
  key: string;
  part: Part;
  lines: string[];
  /** The key of the shape around it. */
  parent?: string;
  /** Relative to the inside of its parent; without one it is laid out. */
  position?: Point;
  initial?: boolean;
  final?: boolean;
  region?: boolean;
  /** Shown beside the name, such as `H*` for deep history. */
  badge?: string;
}

/** A transition or a wire. */
export interface Arrow {
  key: string;
  part: Part;
  from: string;
  to: string;
  lines: string[];
  disabled: boolean;
  dashed: boolean;
}

/** What is drawn, without coordinates. Parents come before their children. */
export interface Diagram {
  shapes: Shape[];
  arrows: Arrow[];
}

export const keyOf = ({ kind, name }: Pick<Part, "kind" | "name">) => `${kind}:${name}`;

/** Narrow labels keep the diagram narrow, so that it fits beside the text at a readable size. */
const lineLengthMax = 20;

export function shortened(line: string, lengthMax = 28): string {
  return line.length > lengthMax ? line.slice(0, lengthMax - 1) + "…" : line;
}

function wrapped(lines: readonly string[]): string[] {
  const pieces = new RegExp(`\\S.{0,${lineLengthMax - 1}}(?=\\s|$)|\\S+`, "g");
  const all = lines.flatMap((line) => line.match(pieces) ?? []);
  return all.slice(0, 4).map((line, index) => shortened(index === 3 && all.length > 4 ? `${line} …` : line));
}

function summary(title: string, script: string): string[] {
  const lines = script.split("\n").map((line) => line.trim()).filter((line) => line && !line.startsWith("--"));
  return lines.length ? [shortened(`${title} ${lines[0]}${lines.length > 1 ? " …" : ""}`)] : [];
}

function ofAutomaton({ states, transitions }: AutomatonDescription, automaton: string | undefined): Diagram {
  const stateKey = (name: string) => keyOf({ kind: "state", name });
  const histories = { none: "", shallow: "H", deep: "H*" };
  return {
    shapes: states.map((state) => ({
      key: stateKey(state.name),
      part: { kind: "state", name: state.name, automaton },
      lines: [...summary("enter", state.onEnter), ...summary("tick", state.body), ...summary("exit", state.onExit)],
      parent: state.parent === null ? undefined : stateKey(state.parent),
      position: state.position ?? undefined,
      initial: state.initial && !state.region,
      final: state.final && state.children.length === 0,
      region: state.region,
      badge: [state.parallel ? "parallel" : "", histories[state.history]].join(" ").trim(),
    })),
    arrows: transitions.map(({ name, from, to, label, enabled, internal }) => ({
      key: keyOf({ kind: "transition", name }),
      part: { kind: "transition", name, automaton },
      from: stateKey(from),
      to: stateKey(to),
      lines: [shortened(name), ...wrapped(label.filter((line) => line !== name))],
      disabled: !enabled,
      dashed: internal,
    })),
  };
}

function ofSystem({ members, wires }: Description, positions: Readonly<Record<string, Point>>): Diagram {
  const memberKey = (name: string) => keyOf({ kind: "automaton", name });
  return {
    shapes: members.map(({ id, source, automaton }) => ({
      key: memberKey(id),
      part: { kind: "automaton", name: id },
      lines: [
        shortened(source || automaton.name),
        `${automaton.states.length} ${automaton.states.length === 1 ? "state" : "states"}`,
      ],
      position: positions[memberKey(id)],
    })),
    arrows: wires.map(({ from, to, transform, enabled, feedback }, index) => ({
      key: keyOf({ kind: "wire", name: String(index) }),
      part: { kind: "wire", name: String(index) },
      from: memberKey(from.member),
      to: memberKey(to.member),
      lines: [from.variable, `→ ${to.variable}`, ...transform ? [`(${transform})`] : []].map((line) => shortened(line)),
      disabled: !enabled,
      dashed: feedback,
    })),
  };
}

/** The states of an automaton; of a system its automata and wires, or the states of the one named `member`. */
export function diagramOf(
  model: Description,
  member?: string,
  positions: Readonly<Record<string, Point>> = {},
): Diagram {
  const shown = model.kind === "automaton" ? model.members[0] : model.members.find(({ id }) => id === member);
  return shown ? ofAutomaton(shown.automaton, member) : ofSystem(model, positions);
}
