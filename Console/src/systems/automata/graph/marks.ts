import { type RefObject, useLayoutEffect, useRef } from "react";
import { keyOf, shortened } from "./diagram";
import type { Highlights, Marks, Named, Part } from "./highlights";
import type { Layout } from "./layout";

/** The names of the marks by the key of each marked shape or arrow. A system shows its automata's marks on them. */
function marksByKey(marks: Marks, parents: ReadonlyMap<string, string | undefined>, member: string | undefined) {
  const result = new Map<string, Set<string>>();
  const mark = (key: string, name: string) => result.set(key, (result.get(key) ?? new Set<string>()).add(name));
  const isHere = ({ automaton }: Named) => member === undefined || automaton === undefined || automaton === member;
  const markAll = (parts: readonly Part[], name: string) => {
    for (const part of parts.filter(isHere)) {
      mark(keyOf(part), name);
      if (part.automaton) mark(keyOf({ kind: "automaton", name: part.automaton }), name);
    }
  };
  const active = marks.active.map((state): Part => ({ ...state, kind: "state" }));
  markAll(active, "active");
  for (const state of active.filter(isHere)) {
    for (let key = parents.get(keyOf(state)); key; key = parents.get(key)) mark(key, "active");
  }
  markAll(marks.fired.map((transition) => ({ ...transition, kind: "transition" })), "fired");
  markAll(marks.breakpoints, "breakpoint");
  markAll(marks.flagged, "flagged");
  return result;
}

function write(element: Element, attribute: string, value: string | null): void {
  if (element.getAttribute(attribute) === value) return;
  if (value === null) element.removeAttribute(attribute);
  else element.setAttribute(attribute, value);
}

/** Writes highlights into the drawn elements as `data-marks`, touching only those that change. */
export function useMarks(world: RefObject<Element>, highlights?: Highlights, layout?: Layout, member?: string): void {
  const marked = useRef<ReadonlyMap<string, unknown>>(new Map());
  // After every render, since it may have drawn other elements.
  useLayoutEffect(() => {
    if (!highlights || !layout || !world.current) return;
    const drawn = [...world.current.querySelectorAll("[role=option]")];
    const elements = new Map(drawn.map((element) => [element.getAttribute("data-key"), element]));
    const parents = new Map(layout.shapes.map(({ shape }) => [shape.key, shape.parent]));
    const paint = () => {
      const marks = highlights.get();
      const next = marksByKey(marks, parents, member);
      for (const key of new Set([...marked.current.keys(), ...next.keys()])) {
        const [element, names] = [elements.get(key), next.get(key)];
        if (!element) continue;
        write(element, "data-marks", names ? [...names].join(" ") : null);
        write(element, "aria-current", names?.has("active") ? "true" : null);
        const caption = element.querySelector(".graph-now");
        if (!caption) continue;
        const states = marks.active.filter(({ automaton = "" }) =>
          keyOf({ kind: "automaton", name: automaton }) === key
        );
        caption.textContent = shortened(states.map(({ name }) => name).join(", "));
      }
      marked.current = next;
    };
    paint();
    return highlights.subscribe(paint);
  });
}
