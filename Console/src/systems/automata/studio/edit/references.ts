import type { Part } from "../../graph/highlights";
import { withVariablesRenamed } from "./lua";
import { outline, written } from "./outline";
import { lineEnd, respelled, rewritten, spliced, withField } from "./splice";
import type { Splice } from "./splice";
import { children, field, listed, parse, textOf } from "./tree";
import type { Item, Path, Tree } from "./tree";

export type Renames = ReadonlyMap<string, string>;

function fields(tree: Tree, kind: Part["kind"], paths: readonly Path[]): Item[] {
  return outline(tree, kind).flatMap((entry) => paths.flatMap((path) => field(entry.body, ...path) ?? []));
}

/** The values that name a state, apart from the ends of transitions. */
export function stateMentions(tree: Tree): Item[] {
  const paths = [["automata", "initial"], ["automata", "fault_state"], ["black_box", "observable_states"]];
  return [...paths.map((path) => field(tree.root, ...path)), ...fields(tree, "state", [["initial"], ["parent"]])]
    .flatMap(listed);
}

/** The items `NAME` or `NAME:TYPE` in the lists of states. */
export function variableMentions(tree: Tree): Item[] {
  return fields(tree, "state", [["inputs"], ["outputs"], ["variables"]]).flatMap(listed);
}

export const withoutType = (mention = "") => mention.replace(/ *:[^:]*$/, "");

export function signals(tree: Tree): Item[] {
  return fields(tree, "transition", [["event"]]).flatMap((event) => {
    if (textOf(event) !== undefined) return [event];
    return children(field(event, "triggers")).map((trigger) => field(trigger, "signal") ?? trigger);
  });
}

export function scripts(tree: Tree): Item[] {
  const ofTransitions = [["condition"], ["body"], ["triggered"], ["file"], ["timed", "condition"], [
    "event",
    "condition",
  ]];
  return [
    ...fields(tree, "state", [["on_enter"], ["code"], ["on_exit"], ["file"]]),
    ...fields(tree, "transition", [...ofTransitions, ["probabilistic", "weight_expression"]]),
  ];
}

/** Rewrites the values for which `change` gives another text. */
export function changed(tree: Tree, items: readonly Item[], change: (text: string) => string | undefined): Splice[] {
  return items.flatMap((item) => {
    const old = textOf(item);
    const text = old === undefined ? undefined : change(old);
    return text === undefined || text === old ? [] : rewritten(tree, item, text);
  });
}

function inScripts(tree: Tree, renames: Renames): Splice[] {
  return scripts(tree).flatMap((item) => {
    const { value } = item;
    if (value.kind !== "scalar" || value.style !== "block") {
      return changed(tree, [item], (script) => withVariablesRenamed(script, renames));
    }
    const start = lineEnd(tree.text, value.start);
    return [{ start, end: value.end, text: withVariablesRenamed(tree.text.slice(start, value.end), renames) }];
  });
}

/** A wire's end `ID.out.NAME` as its three parts. */
export function wireEnd(text = ""): { automaton: string; side: string; port: string } {
  const [, automaton = "", side = "", port = ""] = /^(.*)\.(in|out)\.([^.]*)$/.exec(text) ?? [];
  return { automaton, side, port };
}

/** Renames the ends of wires, also in the manifests after `---`, which spell them `SYSTEM-ID/NAME`. */
export function wireEndsRenamed(tree: Tree, rename: (automaton: string, port: string) => [string, string]): Splice[] {
  const prefix = `${textOf(field(tree.root, "system", "name")) ?? ""}-`;
  const outer = tree.others.flatMap((root) =>
    ["from", "to"].flatMap((end) => field(root, "spec", end, "automaton") ?? [])
  );
  const inResourceName = (id: string) => id.toLowerCase().replace(/[^a-z0-9]/g, "-");
  return [
    ...changed(tree, fields(tree, "wire", [["from"], ["to"]]), (text) => {
      const { automaton, side, port } = wireEnd(text);
      return side ? rename(automaton, port).join(`.${side}.`) : text;
    }),
    ...changed(tree, outer, (text) => {
      const [resource, port = ""] = text.split("/");
      const id = outline(tree, "automaton").find(({ name }) => prefix + inResourceName(name) === resource)?.name;
      if (id === undefined) return text;
      const [automaton, renamed] = rename(id, port);
      return `${prefix}${inResourceName(automaton)}/${renamed}`;
    }),
  ];
}

function followers(tree: Tree, kind: Part["kind"], renames: Renames): Splice[] {
  if (kind === "state") {
    const ends = fields(tree, "transition", [["from"], ["to"]]).flatMap(listed);
    return changed(tree, [...stateMentions(tree), ...ends], (name) => renames.get(name));
  }
  if (kind === "automaton") return wireEndsRenamed(tree, (id, port) => [renames.get(id) ?? id, port]);
  if (kind !== "variable") return [];
  const ports = written(field(tree.root, "black_box", "ports")).flatMap(({ label }) => {
    const name = renames.get(label?.text ?? "");
    return label && name !== undefined ? [respelled(tree, label, name)] : [];
  });
  const mentions = changed(tree, [...variableMentions(tree), ...signals(tree)], (text) => {
    const name = withoutType(text);
    return (renames.get(name) ?? name) + text.slice(name.length);
  });
  return [...ports, ...mentions, ...inScripts(tree, renames)];
}

/** Renames parts of one kind, and all that refers to them in this text. */
export function renamed(text: string, kind: Part["kind"], renames: Renames): string {
  const tree = parse(text);
  const labels = outline(tree, kind).flatMap(({ name, label }) => {
    const next = renames.get(name);
    return label && next !== undefined ? [respelled(tree, label, next)] : [];
  });
  const result = spliced(text, [...labels, ...followers(tree, kind, renames)]);
  const unnamed = outline(tree, kind).filter(({ name, label }) => !label && renames.has(name));
  return unnamed.reduce((before, { name }) => {
    const entry = outline(parse(before), kind).find((other) => other.name === name);
    return entry ? withField(parse(before), entry.body, ["id"], renames.get(name)) : before;
  }, result);
}
