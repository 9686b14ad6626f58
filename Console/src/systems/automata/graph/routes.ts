import type { Arrow } from "./diagram";
import { around, border, centre, contains, length, middle, minus, overlaps, plus, times, union } from "./geometry";
import type { Box, Point, Size } from "./geometry";

/** Measures of the monospaced text in graph.css. */
export const text = { titleWidth: 7.8, width: 6.6, lineHeight: 14, header: 30 };

export interface Route {
  arrow: Arrow;
  points: Point[];
  label: Box;
  bounds: Box;
  /** Its place among the arrows between the same two shapes, counted from their middle. */
  lane?: number;
}

export function labelSize(lines: readonly string[]): Size {
  return {
    width: Math.max(0, ...lines.map((line) => line.length)) * text.width + 8,
    height: lines.length * text.lineHeight + 4,
  };
}

export function routed(arrow: Arrow, points: Point[], labelCentre: Point): Route {
  const label = around(labelCentre, labelSize(arrow.lines));
  return { arrow, points, label, bounds: union([label, ...points.map((point) => around(point))]) };
}

export const loopReach = 30;
export const loopHeight = (arrow: Arrow) => labelSize(arrow.lines).height + 6;

/** A transition to its own state, `top` below the upper edge on its right side. */
export function loop(arrow: Arrow, box: Box, top: number): Route {
  const [x, y] = [box.x + box.width, box.y + top + loopHeight(arrow) / 2];
  const points = [{ x, y: y - 6 }, { x: x + 26, y: y - 12 }, { x: x + 26, y: y + 12 }, { x, y: y + 6 }];
  return routed(arrow, points, { x: x + loopReach + labelSize(arrow.lines).width / 2, y });
}

/** A route without regard to what lies between. `lane` moves it aside, for several between the same two boxes. */
export function direct(arrow: Arrow, from: Box, to: Box, lane = 0): Route {
  if (contains(from, to) || contains(to, from)) {
    const [outer, inner] = contains(from, to) ? [from, to] : [to, from];
    const y = centre(inner).y + lane * 10;
    const points = [{ x: outer.x, y }, { x: inner.x, y }];
    const size = labelSize(arrow.lines);
    const label = { x: outer.x + size.width / 2 + 4, y: y + lane * size.height - size.height / 2 - 2 };
    return routed(arrow, outer === from ? points : points.reverse(), label);
  }
  const [start, end] = [border(from, centre(to)), border(to, centre(from))];
  const along = times(minus(end, start), (arrow.from < arrow.to ? 1 : -1) / (length(minus(end, start)) || 1));
  const { width, height } = labelSize(arrow.lines);
  const aside = times({ x: -along.y, y: along.x }, lane * (Math.abs(along.y) * width + Math.abs(along.x) * height + 6));
  const label = plus(middle(start, end), aside);
  const control = plus(label, aside);
  return routed(arrow, lane ? [border(from, control), control, border(to, control)] : [start, end], label);
}

/** A direct route, bent if its label would cover one of `obstacles`. The label then becomes one of them. */
export function clear(arrow: Arrow, from: Box, to: Box, lane: number, obstacles: Box[] = []): Route {
  const tries = [0, -0.6, 0.6, -1.4, 1.4].map((aside) => ({
    ...direct(arrow, from, to, lane + aside),
    lane: lane + aside,
  }));
  const route = tries.find(({ label }) => !obstacles.some((box) => overlaps(box, label))) ?? tries[0];
  obstacles.push(route.label);
  return route;
}
