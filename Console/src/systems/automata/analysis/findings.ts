// What an analysis has found, as one list, and the markings along the path to each finding.
import type { Analysis, PetriNet, Property } from "aether/engine";
import type { Tone } from "@/data/status";
import type { Marks, Part } from "../graph/highlights";

export interface Finding {
  /** Stays the same when the analysis is repeated. */
  key: string;
  tone: Tone;
  verdict: string;
  title: string;
  explanation: string;
  /** Transitions of the net, from the initial marking on. */
  path: readonly number[];
  /** The path in words. */
  steps: readonly string[];
  /** Places of the net that the finding is about. */
  places: readonly number[];
  /** Its states and transitions that no path reaches. */
  parts: readonly Part[];
}

const tones = { holds: "good", fails: "bad", unknown: "warn" } as const;
const order: readonly Tone[] = ["bad", "warn", "good", "idle"];

function titleOf({ id, statement }: Property): string {
  if (id === "deadlock-free") return "Free of deadlocks";
  if (id === "bounded") return "Bounded";
  return id === "progress" ? statement : `${id === "goal" ? "Goal" : "Invariant"}: ${statement}`;
}

/** The worst come first. `isSystem`: whether the graph names parts together with their automaton. */
export function findingsOf(analysis: Analysis, isSystem: boolean): Finding[] {
  const { net, paths } = analysis;
  const placeByName = new Map(net.places.map(({ name }, index) => [name, index]));
  const placesOf = (...names: string[]) => names.flatMap((name) => placeByName.get(name) ?? []);
  const found: Finding[] = [];
  const add = (tone: Tone, verdict: string, title: string, explanation: string, rest: Partial<Finding> = {}) =>
    found.push({ key: title, tone, verdict, title, explanation, path: [], steps: [], places: [], parts: [], ...rest });

  analysis.properties.forEach((property, index) => {
    const { verdict, explanation, steps } = property;
    add(tones[verdict], verdict, titleOf(property), explanation, { steps, path: paths.properties[index] });
  });
  analysis.contentions.forEach(({ resource, waiting, holders, markings, steps }, index) => {
    const held = holders.length ? `, held by ${holders.join(", ")}` : "";
    const explanation = `${waiting} waits for ${resource}${held}; in ${markings} of ${analysis.explored} markings`;
    const rest = { steps, path: paths.contentions[index], places: placesOf(resource) };
    add("warn", "contention", `Contention for ${resource}`, explanation, rest);
  });
  const never = analysis.exhaustive ? "never" : "not seen";
  for (const place of placesOf(...analysis.unreached)) {
    const { name, member, state = "" } = net.places[place];
    const parts: Part[] = [{ kind: "state", name: state, automaton: isSystem ? member : undefined }];
    add("warn", never, `State ${name}`, "no explored marking has this state active", { parts, places: [place] });
  }
  const members = [...new Set(net.places.flatMap(({ member }) => member ?? []))];
  for (const name of analysis.neverTaken) {
    const member = members.find((each) => name.startsWith(`${each}: `));
    const transition = name.slice(`${member}: `.length);
    const parts: Part[] = [{ kind: "transition", name: transition, automaton: isSystem ? member : undefined }];
    add("warn", never, `Transition ${name}`, "no explored marking enables this transition", { parts });
  }
  for (const [name, tokens] of Object.entries(analysis.bounds)) {
    const path = paths.bounds[name];
    const rest = { path, steps: path.map((step) => net.transitions[step].name), places: placesOf(name) };
    if (tokens === "unbounded") add("bad", "unbounded", `Bound of ${name}`, "its tokens can grow without limit", rest);
    else {add(
        "idle",
        `at most ${tokens}`,
        `Bound of ${name}`,
        `the most tokens in any explored marking: ${tokens}`,
        rest,
      );}
  }
  for (const sum of analysis.placeInvariants) add("idle", "constant", sum, "no step changes this sum of tokens");
  for (const steps of analysis.transitionInvariants) {
    add("idle", "cycle", steps, "these steps together lead back to the marking in which they start");
  }
  return found.sort((a, b) => order.indexOf(a.tone) - order.indexOf(b.tone));
}

/** The tokens of each place after the given transitions. */
export function markingAfter(net: PetriNet, path: readonly number[]): number[] {
  const marking = net.places.map(({ initial }) => initial);
  for (const step of path) {
    const { takes, puts } = net.transitions[step];
    for (const { place, count } of takes) marking[place] -= count;
    for (const { place, count } of puts) {
      marking[place] = Math.min(marking[place] + count, net.places[place].saturation ?? Infinity);
    }
  }
  return marking;
}

/** What the graph of the automata shows for a marking that the transition `fired` has led to. */
export function marksOf(
  net: PetriNet,
  marking: readonly number[],
  fired: number | undefined,
  isSystem: boolean,
): Pick<Marks, "active" | "fired"> {
  const named = (name: string | undefined, member: string | undefined) =>
    name === undefined ? [] : [{ name, automaton: isSystem ? member : undefined }];
  const step = fired === undefined ? undefined : net.transitions[fired];
  return {
    active: net.places.flatMap(({ state, member }, place) => marking[place] > 0 ? named(state, member) : []),
    fired: named(step?.transition, step?.member),
  };
}
