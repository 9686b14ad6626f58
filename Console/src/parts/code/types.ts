/** Lines and columns count from 1. */
export interface Position {
  line: number;
  column: number;
}

export interface Cursor extends Position {
  /** Index into the text. */
  offset: number;
}

/** `to` is the first position after the range. */
export interface Range {
  from: Position;
  to: Position;
}

export interface Problem extends Position {
  severity: "error" | "warning" | "info";
  message: string;
  /** Characters to underline; absent: the word there. */
  length?: number;
}

export interface Proposal {
  /** Replaces the word before the cursor. Further lines get the indentation of the first. */
  text: string;
  /** What the list shows, and what the typed word is looked for in; absent: `text`. */
  label?: string;
  /** A type or signature. */
  detail?: string;
  documentation?: string;
  /** Characters before the cursor that it replaces, where that is not the word. */
  replaces?: number;
}

export type Complete = (cursor: Cursor, text: string) => Proposal[] | Promise<Proposal[]>;
