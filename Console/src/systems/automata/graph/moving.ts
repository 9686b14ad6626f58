import { around, contains, minus, type Point, shift } from "./geometry";
import type { Layout, Placed } from "./layout";
import { direct } from "./routes";

/** The keys of a shape and of all inside it. */
export function familyOf({ shapes }: Layout, key: string): Set<string> {
  const family = new Set([key]);
  for (const { shape } of shapes) if (shape.parent && family.has(shape.parent)) family.add(shape.key);
  return family;
}

/** The layout while a shape is being moved, before the text says so. */
export function withMove(layout: Layout, key: string, by: Point): Layout {
  const family = familyOf(layout, key);
  const shapes = layout.shapes.map((placed) =>
    family.has(placed.shape.key) ? { ...placed, box: shift(placed.box, by) } : placed
  );
  const boxes = new Map(shapes.map(({ shape, box }) => [shape.key, box]));
  const routes = layout.routes.map((route) => {
    const { arrow } = route;
    const [from, to] = [boxes.get(arrow.from), boxes.get(arrow.to)];
    const ends = Number(family.has(arrow.from)) + Number(family.has(arrow.to));
    if (ends === 0 || !from || !to) return route;
    if (ends === 1) return direct(arrow, from, to, route.lane);
    const points = route.points.map((point) => shift(around(point), by));
    return { ...route, points, label: shift(route.label, by), bounds: shift(route.bounds, by) };
  });
  return { ...layout, shapes, routes };
}

/** The innermost shape at a point. */
export function shapeAt({ shapes }: Layout, point: Point, except?: ReadonlySet<string>): Placed | undefined {
  return shapes.filter(({ shape, box }) => contains(box, around(point)) && !except?.has(shape.key)).pop();
}

const grid = 10;

/** The `position` of a shape after a move. */
export function positionAfter({ box, origin }: Placed, by: Point): Point {
  return onGrid(minus(shift(box, by), origin));
}

export function onGrid({ x, y }: Point): Point {
  return { x: Math.round(x / grid) * grid || 0, y: Math.round(y / grid) * grid || 0 };
}
