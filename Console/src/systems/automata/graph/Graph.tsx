import type { Description } from "aether/engine";
import type { Highlights, Part } from "./highlights";

/** The graph fills its parent, which needs a height. Without `edits` it is read-only. */
export interface GraphProps {
  model: Description;
  /** Accessible name. */
  label: string;
  highlights?: Highlights;
  selection?: Part;
  onSelect?(part: Part | undefined): void;
}

export function Graph({ label }: GraphProps) {
  return <svg role="group" aria-label={label} />;
}
