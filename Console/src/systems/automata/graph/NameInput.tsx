import { type KeyboardEvent, useRef } from "react";
import { isComposing } from "@/ui";
import type { Point } from "./geometry";

interface NameInputProps {
  /** The position of the input, in pixels of the graph's frame. */
  at: Point;
  /** Adds a state with this name. Returns false if the name is refused. */
  onName(name: string): boolean;
  onClose(shouldRestoreFocus: boolean): void;
}

/** Asks for the name of a new state where it will be drawn. Enter or leaving the input adds it, and Escape cancels. */
export function NameInput({ at, onName, onClose }: NameInputProps) {
  // Closing moves the focus, which must not add the state again.
  const isClosed = useRef(false);
  const close = (shouldRestoreFocus: boolean) => {
    isClosed.current = true;
    onClose(shouldRestoreFocus);
  };
  const onKeyDown = (event: KeyboardEvent<HTMLInputElement>) => {
    if (isComposing(event.nativeEvent) || !["Enter", "Escape"].includes(event.key)) return;
    event.preventDefault();
    const name = event.currentTarget.value.trim();
    const isCancelled = event.key === "Escape" || !name;
    if (isCancelled || onName(name)) close(true);
  };
  return (
    <input
      className="graph-name"
      style={{ left: `clamp(64px, ${at.x}px, 100% - 64px)`, top: at.y }}
      aria-label="Name of the new state"
      placeholder="State name"
      autoFocus
      autoComplete="off"
      spellCheck={false}
      onKeyDown={onKeyDown}
      onBlur={({ target }) => {
        if (isClosed.current) return;
        if (target.value.trim()) onName(target.value.trim());
        close(false);
      }}
    />
  );
}
