/** A state or transition. In a system, `automaton` is the id of the automaton that has it. */
export interface Named {
  name: string;
  automaton?: string;
}

/** Something that can be selected. A wire is named by its index in `wiring`. */
export interface Part extends Named {
  kind: "state" | "transition" | "variable" | "automaton" | "wire";
}

export interface Marks {
  /** Active states. The states around them are shown as active too. */
  active: readonly Named[];
  /** Transitions that were just taken. */
  fired: readonly Named[];
  breakpoints: readonly Part[];
  /** Parts that a finding is about. */
  flagged: readonly Part[];
}

/** Marks live outside of React, so that they can change in every frame without rendering the graph again. */
export interface Highlights {
  get(): Marks;
  /** Replaces the lists that are given and keeps the others. */
  set(marks: Partial<Marks>): void;
  subscribe(listener: () => void): () => void;
}

export function createHighlights(): Highlights {
  let marks: Marks = { active: [], fired: [], breakpoints: [], flagged: [] };
  const listeners = new Set<() => void>();
  return {
    get: () => marks,
    set(changes) {
      marks = { ...marks, ...changes };
      listeners.forEach((listener) => listener());
    },
    subscribe(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
}
