import type { Resource } from "aether";
import type { Description } from "aether/engine";
import type { Highlights, Part } from "../graph/highlights";

/** The deployed resource that a draft came from, or was last deployed as. */
export interface Origin {
  name: string;
  /** Its revision at that time. */
  revision: string;
  /** As they were at that time, to tell a stale deployment and what has changed since; a system has several. */
  resources: Resource[];
}

/** What the studio gives its panels. */
export interface Studio {
  /** Identifies the draft, for what a panel keeps in the browser. */
  draft: string;
  /** Name of the draft's main file: an automaton or a system. */
  file: string;
  /** Text of the main file, as typed; it may be invalid. */
  text: string;
  /** All files of the draft by path, the main file included: automata of a system, scripts of a folder. */
  files: Readonly<Record<string, string>>;
  /** The last valid version of the main file; undefined if there has been none. */
  model: Description | undefined;
  /** Whether `model` describes `text` and `files` as they are now. */
  valid: boolean;
  selection: Part | undefined;
  /** Selects in graph and text. A part of an automaton in a system opens the file of that automaton. */
  select(part: Part | undefined): void;
  highlights: Highlights;
  /** Replaces or adds a file, by default the main file, as one step of the undo history. */
  replaceText(text: string, file?: string): void;
  origin: Origin | undefined;
  setOrigin(origin: Origin): void;
}

export interface PanelProps {
  studio: Studio;
  /** A panel is mounted when it is first opened, and stays mounted while another is shown. */
  visible: boolean;
}
