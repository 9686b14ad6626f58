// What keys and buttons of the studio do, in one table.
import { report, toast } from "@/ui";
import { Refusal } from "./edit/tree";
import type { Editing } from "./editing";
import * as questions from "./questions";

export type Pane = "Graph" | "Text" | "Properties" | "Panel";

/** What a command can reach. */
export interface Bench {
  editing: Editing;
  isSystem: boolean;
  ask(question: questions.Question): void;
  show(dialog: "export" | "keys"): void;
  focus(pane: Pane): void;
  focusNext(step: number): void;
  toggle(pane: Pane): void;
  /** Into the selected automaton of a system, or back to the system. */
  descend(): void;
  ascend(): void;
  chooseFiles(): void;
  download(): void;
}

export interface Command {
  title: string;
  /** Such as `Mod+Shift+Z`, where Mod is Ctrl or Cmd. The first is shown. */
  keys: string[];
  /** Its keys work in the whole studio, not only in the graph. */
  anywhere?: boolean;
  run(bench: Bench): void;
}

/** Shows why an edit was refused. Returns whether it was made. */
export function attempt(edit: () => unknown): boolean {
  try {
    return edit() !== false;
  } catch (error) {
    if (error instanceof Refusal) toast(error.message, "warn");
    else report(error);
    return false;
  }
}

const asking = (question: (editing: Editing, isSystem: boolean) => questions.Question) => (bench: Bench) =>
  bench.ask(question(bench.editing, bench.isSystem));

const table = {
  add: {
    title: "New state, or automaton of a system",
    keys: ["N"],
    run: asking((editing, isSystem) =>
      isSystem ? questions.newAutomaton(editing) : questions.newState(editing, "beside")
    ),
  },
  addInside: {
    title: "New state inside",
    keys: ["Shift+N"],
    run: asking((editing) => questions.newState(editing, "inside")),
  },
  addRegion: {
    title: "New parallel region inside",
    keys: ["R"],
    run: asking((editing) => questions.newState(editing, "region")),
  },
  connect: {
    title: "New transition or wire",
    keys: ["T"],
    run: asking((editing, isSystem) => isSystem ? questions.newWire(editing) : questions.newTransition(editing)),
  },
  addVariable: {
    title: "New variable",
    keys: ["V"],
    run: asking((editing, isSystem) => {
      if (isSystem) throw new Refusal("Variables belong to an automaton; O opens the selected one.");
      return questions.newVariable(editing);
    }),
  },
  rename: { title: "Rename", keys: ["F2"], run: asking(questions.renaming) },
  nest: { title: "Move into another state", keys: ["M"], run: asking(questions.nesting) },
  initial: { title: "Make it the initial state", keys: ["I"], run: ({ editing }: Bench) => editing.makeInitial() },
  duplicate: { title: "Duplicate", keys: ["Mod+D"], run: ({ editing }: Bench) => editing.paste(editing.copy()) },
  delete: { title: "Delete", keys: ["Delete", "Backspace"], run: ({ editing }: Bench) => editing.delete() },
  layOut: { title: "Lay out again", keys: ["L"], run: ({ editing }: Bench) => editing.layOut() },
  find: { title: "Go to a name", keys: ["G", "Mod+F"], run: asking(questions.finding) },
  selectAll: { title: "Select all", keys: ["Mod+A"], run: ({ editing }: Bench) => editing.selectAll() },
  deselect: { title: "Select nothing", keys: ["Escape"], run: ({ editing }: Bench) => editing.select([]) },
  properties: { title: "Edit the properties", keys: ["Enter"], run: (bench: Bench) => bench.focus("Properties") },
  descend: { title: "Open an automaton of a system", keys: ["O"], run: (bench: Bench) => bench.descend() },
  ascend: { title: "Back to the system", keys: ["U"], run: (bench: Bench) => bench.ascend() },
  keys: { title: "These keys", keys: ["?"], run: (bench: Bench) => bench.show("keys") },
  undo: { title: "Undo", keys: ["Mod+Z"], anywhere: true, run: ({ editing }: Bench) => editing.open.undo() },
  redo: {
    title: "Redo",
    keys: ["Mod+Shift+Z", "Mod+Y"],
    anywhere: true,
    run: ({ editing }: Bench) => editing.open.redo(),
  },
  next: {
    title: "Next of graph, text, properties, panel",
    keys: ["F6"],
    anywhere: true,
    run: (bench: Bench) => bench.focusNext(1),
  },
  previous: { title: "Previous pane", keys: ["Shift+F6"], anywhere: true, run: (bench: Bench) => bench.focusNext(-1) },
  side: {
    title: "Show or hide the properties",
    keys: ["Mod+B"],
    anywhere: true,
    run: (bench: Bench) => bench.toggle("Properties"),
  },
  panel: {
    title: "Show or hide the panel",
    keys: ["Mod+`"],
    anywhere: true,
    run: (bench: Bench) => bench.toggle("Panel"),
  },
  import: { title: "Import", keys: ["Mod+O"], anywhere: true, run: (bench: Bench) => bench.chooseFiles() },
  download: { title: "Download the files", keys: ["Mod+S"], anywhere: true, run: (bench: Bench) => bench.download() },
  export: { title: "Export", keys: ["Mod+Shift+S"], anywhere: true, run: (bench: Bench) => bench.show("export") },
};

export const commands: Record<keyof typeof table, Command> = table;

/** Keys that the graph and the text editor handle themselves. */
export const otherKeys: Record<"graph" | "text", [title: string, keys: string][]> = {
  graph: [
    ["New state at the pointer", "Double-click"],
    ["Select the nearest state", "Arrows"],
    ["Select its next, previous transition", ". ,"],
    ["Move the state", "Shift+Arrows"],
    ["Pan", "Mod+Arrows Space+drag"],
    ["Zoom in, out, to 100%, to fit", "+ - 0 1"],
    ["Cut, copy, paste", "Mod+X Mod+C Mod+V"],
  ],
  text: [["Complete", "Ctrl+Space"], ["Next problem", "F8"], ["Find", "Mod+F"], ["Comment", "Mod+/"], [
    "Leave",
    "Escape Tab",
  ]],
};

export function commandFor(event: KeyboardEvent): Command | undefined {
  const key = event.key.length === 1 ? event.key.toUpperCase() : event.key;
  // Where a sign such as ? needs Shift depends on the keyboard.
  const shift = event.shiftKey && /^\w/.test(key);
  const name = `${event.ctrlKey || event.metaKey ? "Mod+" : ""}${event.altKey ? "Alt+" : ""}${
    shift ? "Shift+" : ""
  }${key}`;
  return Object.values(commands).find(({ keys }) => keys.includes(name));
}

export const spelled = (keys: string) => keys.replaceAll("Mod", /Mac|iP/.test(navigator.platform) ? "Cmd" : "Ctrl");
