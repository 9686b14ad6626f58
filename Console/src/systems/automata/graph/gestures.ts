import { type PointerEvent as ReactPointerEvent, useRef, useState } from "react";
import { length, minus, type Point } from "./geometry";
import type { Part } from "./highlights";
import type { Layout } from "./layout";
import { familyOf, positionAfter, shapeAt } from "./moving";
import type { Viewport } from "./viewport";

/** What a graph that can be edited asks for. Those that return false have changed nothing. */
export interface GraphEdits {
  place(part: Part, position: Point): boolean;
  nest(part: Part, parent: Part): void;
  connect(from: Part, to: Part): void;
  /** Adds a state at the top level; a system has none. */
  add?(name: string, position: Point): boolean;
}

/** A drag that is under way, or whose result has not been laid out yet. It holds for `layout` only. */
export interface Drag {
  layout: Layout;
  key: string;
  /** How far the shape has been moved. */
  by?: Point;
  /** Where the loose end of a new arrow is. */
  to?: Point;
  target?: string;
}

interface Scene {
  layout: Layout | undefined;
  viewport: Viewport;
  edits: GraphEdits | undefined;
  onClick(part: Part | undefined, adds: boolean): void;
}

export function partAt(layout: Layout | undefined, target: EventTarget): Part | undefined {
  const key = (target as Element).closest("[data-key]")?.getAttribute("data-key");
  return layout?.shapes.find(({ shape }) => shape.key === key)?.shape.part ??
    layout?.routes.find(({ arrow }) => arrow.key === key)?.arrow.part;
}

const clickReach = 4;

/** Dragging the background, or anything with Space or the middle button, pans; a shape moves; its handle connects. */
export function useGestures({ layout, viewport, edits, onClick }: Scene) {
  const [drag, setDrag] = useState<Drag>();
  const isSpaceDown = useRef(false);
  const onPointerDown = (down: ReactPointerEvent<HTMLElement>) => {
    if (!layout || down.button > 1 || !down.isPrimary) return;
    down.currentTarget.focus();
    const part = partAt(layout, down.target);
    const connects = (down.target as Element).classList.contains("graph-handle");
    // A finger pans, since a small screen is mostly covered by shapes.
    const pans = !edits || isSpaceDown.current || down.button === 1 || (down.pointerType === "touch" && !connects);
    const held = pans ? undefined : layout.shapes.find(({ shape }) => shape.part === part);
    const start = viewport.at(down.nativeEvent);
    let last = { x: down.clientX, y: down.clientY };
    let hasMoved = false;
    const targetAt = (point: Point) => {
      if (!held || connects) return shapeAt(layout, point);
      const below = held.shape.part.kind === "state"
        ? shapeAt(layout, point, familyOf(layout, held.shape.key))
        : undefined;
      return below && !familyOf(layout, below.shape.key).has(held.shape.key) ? below : undefined;
    };
    const listeners = new AbortController();
    const on = (type: "pointermove" | "pointerup" | "pointercancel", handle: (event: PointerEvent) => void) =>
      addEventListener(type, (event) => event.isPrimary && handle(event), { signal: listeners.signal });
    on("pointermove", (event) => {
      const step = minus({ x: event.clientX, y: event.clientY }, last);
      if (!hasMoved && length(step) < clickReach) return;
      hasMoved = true;
      last = { x: event.clientX, y: event.clientY };
      if (!held) return viewport.pan(step);
      viewport.hold();
      const to = viewport.at(event);
      setDrag({
        layout,
        key: held.shape.key,
        target: targetAt(to)?.shape.key,
        ...connects ? { to } : { by: minus(to, start) },
      });
    });
    on("pointercancel", () => {
      listeners.abort();
      setDrag(undefined);
    });
    on("pointerup", (event) => {
      listeners.abort();
      if (!hasMoved) return onClick(part, event.shiftKey);
      if (!held || !edits) return;
      const to = viewport.at(event);
      const target = targetAt(to)?.shape.part;
      onClick(held.shape.part, false);
      if (target) edits[connects ? "connect" : "nest"](held.shape.part, target);
      if (target || connects || !edits.place(held.shape.part, positionAfter(held, minus(to, start)))) {
        setDrag(undefined);
      }
    });
  };
  return { drag: drag?.layout === layout ? drag : undefined, setDrag, isSpaceDown, onPointerDown };
}
