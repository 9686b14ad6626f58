import { type RefObject, useLayoutEffect, useState } from "react";
import { Signal } from "@/data/signal";
import { type Box, centre, contains, grown, minus, plus, type Point, times } from "./geometry";

/** What is drawn: somewhat more than is seen, so that panning seldom needs to render. */
export interface Drawn {
  area: Box;
  /** Text is left out where it would be too small to read. */
  withText: boolean;
}

const scaleMin = 0.02;
const scaleMax = 3;
const readableScale = 0.4;
const margin = 20;

/** Pans and zooms by setting a transform, outside of React. */
export class Viewport {
  readonly drawn = new Signal<Drawn>({ area: { x: 0, y: 0, width: 0, height: 0 }, withText: true });
  /** What is kept in view, also when the size changes, until the user pans or zooms. */
  private fitted: Box | undefined;
  private bounds: Box | undefined;
  private lastScreen: Box | undefined;
  private offset: Point = { x: 0, y: 0 };
  private scale = 1;

  constructor(private readonly frame: RefObject<HTMLElement>, private readonly world: RefObject<SVGElement>) {}

  private get screen(): Box {
    return { x: 0, y: 0, width: this.frame.current?.clientWidth ?? 0, height: this.frame.current?.clientHeight ?? 0 };
  }

  private get seen(): Box {
    return this.inDiagram(this.screen);
  }

  private inDiagram({ width, height }: Box): Box {
    return { ...times(this.offset, -1 / this.scale), width: width / this.scale, height: height / this.scale };
  }

  private set(offset: Point, scale: number, fitted?: Box): void {
    Object.assign(this, { offset, scale, fitted });
    const { seen } = this;
    const world = this.world.current;
    // Moving the whole picture is left to the compositor; only another scale paints it again.
    if (world?.ownerSVGElement) {
      const scaled = `scale(${scale})`;
      if (world.getAttribute("transform") !== scaled) world.setAttribute("transform", scaled);
      world.ownerSVGElement.style.transform = `translate(${Math.round(offset.x)}px, ${Math.round(offset.y)}px)`;
    }
    const { area, withText } = this.drawn.get();
    const spare = Math.max(seen.width, seen.height) / 2;
    if (contains(area, seen) && area.width < 10 * spare && withText === scale >= readableScale) return;
    this.drawn.set({ area: grown(seen, spare), withText: scale >= readableScale });
  }

  /** Where the pointer is in the frame, in pixels. */
  inFrame({ clientX, clientY }: MouseEvent): Point {
    return minus({ x: clientX, y: clientY }, this.frame.current?.getBoundingClientRect() ?? this.screen);
  }

  /** Where the pointer is in the diagram. */
  at(event: MouseEvent): Point {
    return times(minus(this.inFrame(event), this.offset), 1 / this.scale);
  }

  pan(by: Point): void {
    this.set(plus(this.offset, by), this.scale);
  }

  zoom(factor: number, pointer?: MouseEvent): void {
    const scale = Math.max(scaleMin, Math.min(scaleMax, this.scale * factor));
    const fixed = pointer ? this.inFrame(pointer) : centre(this.screen);
    this.set(minus(fixed, times(minus(fixed, this.offset), scale / this.scale)), scale);
  }

  resetZoom(): void {
    this.zoom(1 / this.scale);
  }

  fit(box: Box): void {
    const { screen } = this;
    const room = Math.min(
      (screen.width - 2 * margin) / (box.width || 1),
      (screen.height - 2 * margin) / (box.height || 1),
    );
    const scale = Math.max(scaleMin, Math.min(1, room));
    this.set(minus(centre(screen), times(centre(box), scale)), scale, box);
  }

  /** Ends fitting, so that the diagram stays where it is while the user arranges it. */
  hold(): void {
    this.fitted = undefined;
  }

  /** After a change of the diagram. */
  refresh(bounds: Box): void {
    this.bounds = bounds;
    if (this.fitted) this.fit(bounds);
    else this.set(this.offset, this.scale);
  }

  /** A diagram that was seen whole stays so; else what was in the middle stays there. */
  resize(): void {
    const { screen, lastScreen = screen } = this;
    const bounds = this.fitted ?? this.bounds;
    if (screen.width === 0 || screen.height === 0) return;
    this.lastScreen = screen;
    const wasWhole = bounds && contains(this.inDiagram(lastScreen), bounds);
    if (!this.fitted) this.pan(minus(centre(screen), centre(lastScreen)));
    if (bounds && (this.fitted || (wasWhole && !contains(this.seen, bounds)))) this.fit(bounds);
  }

  /** Brings a box into view, large enough to be read. */
  show(box: Box): void {
    const isReadable = this.scale >= readableScale;
    if (isReadable && (contains(this.seen, box) || contains(box, this.seen))) return;
    const { screen } = this;
    const scale = isReadable
      ? this.scale
      : Math.max(this.scale, Math.min(0.8, screen.width / box.width, screen.height / box.height));
    this.set(minus(centre(screen), times(centre(box), scale)), scale);
  }
}

/** The wheel pans; with Ctrl, as which browsers also report a pinch, it zooms. */
export function useViewport(frame: RefObject<HTMLElement>, world: RefObject<SVGElement>): Viewport {
  const [viewport] = useState(() => new Viewport(frame, world));
  useLayoutEffect(() => {
    const element = frame.current;
    if (!element) return;
    const observer = new ResizeObserver(() => viewport.resize());
    observer.observe(element);
    const onWheel = (event: WheelEvent) => {
      event.preventDefault();
      const by = times({ x: event.deltaX, y: event.deltaY }, event.deltaMode ? -16 : -1);
      if (event.ctrlKey || event.metaKey) viewport.zoom(Math.exp(Math.max(-30, Math.min(30, by.y)) / 120), event);
      else viewport.pan(by);
    };
    element.addEventListener("wheel", onWheel, { passive: false });
    return () => {
      observer.disconnect();
      element.removeEventListener("wheel", onWheel);
    };
  }, []);
  return viewport;
}
