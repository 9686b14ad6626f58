import { arrange } from "./arrange";
import { shortened } from "./diagram";
import type { Arrow, Diagram, Shape } from "./diagram";
import { around, border, grown, minus, overlaps, plus, shift, union } from "./geometry";
import type { Box, Point, Size } from "./geometry";
import { clear, labelSize, loop, loopHeight, loopReach, routed, text } from "./routes";
import type { Route } from "./routes";

export interface Placed {
  shape: Shape;
  box: Box;
  /** What its `position` is relative to. */
  origin: Point;
  hasChildren: boolean;
}

export interface Layout {
  /** Parents before their children. */
  shapes: Placed[];
  routes: Route[];
  bounds: Box;
}

/** The inside of a state, or the whole diagram, in coordinates of its own. */
interface Inside {
  children: { shape: Shape; box: Box; inside?: Inside }[];
  routes: { arrow: Arrow; through: Point[]; label: Point }[];
  bounds: Box;
}

/** An arrow between two children of a state, which are its ends or lie around them. */
interface Link {
  arrow: Arrow;
  from: string;
  to: string;
}

const obstaclesMax = 2000;
const padding = 20;
/** Between the header of a state and the states inside it. */
const headroom = 14;
const origin = { x: 0, y: 0 };

function groupBy<Item, Key>(items: readonly Item[], key: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const group = groups.get(key(item)) ?? [];
    group.push(item);
    groups.set(key(item), group);
  }
  return groups;
}

const headerHeight = (shape: Shape) => text.header + (shape.lines.length && shape.lines.length * text.lineHeight + 11);

function sizeOf(shape: Shape, inside: Inside | undefined, loops: readonly Arrow[]): Size {
  const title = (shortened(shape.part.name).length + (shape.badge ? shape.badge.length + 2 : 0)) * text.titleWidth;
  const content = inside ? inside.bounds : { width: 0, height: -padding - headroom };
  return {
    width: Math.ceil(Math.max(72, title + 24, labelSize(shape.lines).width + 16, content.width + 2 * padding)),
    height: Math.max(
      headerHeight(shape) + headroom + content.height + padding,
      loops.reduce((sum, arrow) => sum + loopHeight(arrow), 0),
    ),
  };
}

/** Lays out each state's children by themselves, from the inside out, since dagre cannot end an arrow at a group. */
export function layOut({ shapes, arrows }: Diagram): Layout {
  const byKey = new Map(shapes.map((shape) => [shape.key, shape]));
  const families = groupBy(shapes, (shape) => shape.parent);
  const loops = groupBy(arrows.filter(({ from, to }) => from === to), (arrow) => arrow.from);
  const lineage = (key: string | undefined): string[] =>
    key === undefined ? [] : [...lineage(byKey.get(key)?.parent), key];
  const links = groupBy(
    arrows.flatMap((arrow): Link[] => {
      const [above, other] = [lineage(arrow.from), lineage(arrow.to)];
      const level = above.findIndex((key, index) => key !== other[index]);
      const [from, to] = [above[level], other[level]];
      return from && to ? [{ arrow, from, to }] : [];
    }),
    (link) => byKey.get(link.from)?.parent,
  );
  const loopsWidth = (shape: Shape) =>
    (loops.get(shape.key) ?? []).reduce((most, arrow) => Math.max(most, labelSize(arrow.lines).width + loopReach), 0);
  const withLoops = ({ shape, box }: { shape: Shape; box: Box }) => ({ ...box, width: box.width + loopsWidth(shape) });

  function insideOf(parent: string | undefined): Inside | undefined {
    const family = families.get(parent)?.map((shape) => {
      const inside = insideOf(shape.key);
      return { shape, inside, size: sizeOf(shape, inside, loops.get(shape.key) ?? []) };
    });
    if (!family) return undefined;
    const indexes = new Map(family.map(({ shape }, index) => [shape.key, index]));
    const own = links.get(parent) ?? [];
    const arranged = arrange({
      nodes: family.map(({ shape, size }) => ({ ...size, width: size.width + loopsWidth(shape) })),
      edges: own.map(({ arrow, from, to }) => ({
        from: indexes.get(from) ?? 0,
        to: indexes.get(to) ?? 0,
        ...labelSize(arrow.lines),
      })),
    });
    const loose = family.map(({ shape, size, inside }, index) => (
      {
        shape,
        inside,
        box: shift(around(arranged.centres[index] ?? origin, size), { x: -loopsWidth(shape) / 2, y: 0 }),
      }
    ));
    const paths = own.flatMap((link, index) =>
      arranged.routes.slice(index, index + 1).map((route) => ({ ...link, ...route }))
    );
    const extentOf = (children: Inside["children"], routes: Inside["routes"]) =>
      union([
        ...children.map(withLoops),
        ...routes.map(({ arrow, through, label }) => routed(arrow, through, label).bounds),
      ]);
    const start = minus(origin, extentOf(loose, paths));
    // States with a position keep it; the others make way for them.
    const fixed = loose.flatMap(({ shape, box }) =>
      shape.position ? withLoops({ shape, box: { ...box, ...shape.position } }) : []
    );
    const moved = new Set<string>();
    const children = loose.map((child) => {
      const { shape } = child;
      let box = shape.position ? { ...child.box, ...shape.position } : shift(child.box, start);
      if (shape.position) moved.add(shape.key);
      const obstacle = () => shape.position ? undefined : fixed.find((other) => overlaps(grown(other, 8), box));
      for (let other = obstacle(); other; other = obstacle()) {
        box = { ...box, x: other.x + other.width + 60 };
        moved.add(shape.key);
      }
      if (!shape.position && moved.has(shape.key)) fixed.push(box);
      return { ...child, box };
    });
    const routes = paths.filter(({ from, to }) => !moved.has(from) && !moved.has(to))
      .map(({ arrow, through, label }) => ({
        arrow,
        through: through.map((point) => plus(point, start)),
        label: plus(label, start),
      }));
    return { children, routes, bounds: union([extentOf(children, routes), around(origin)]) };
  }

  const placed = new Map<string, Placed>();
  const paths = new Map<string, Inside["routes"][number]>();
  function place(inside: Inside | undefined, at: Point): void {
    for (const { arrow, through, label } of inside?.routes ?? []) {
      paths.set(arrow.key, { arrow, through: through.map((point) => plus(point, at)), label: plus(label, at) });
    }
    for (const child of inside?.children ?? []) {
      const box = shift(child.box, at);
      placed.set(child.shape.key, { shape: child.shape, box, origin: at, hasChildren: !!child.inside });
      place(
        child.inside,
        minus(plus(box, { x: padding, y: headerHeight(child.shape) + headroom }), child.inside?.bounds ?? origin),
      );
    }
  }
  place(insideOf(undefined), origin);

  const leaves = [...placed.values()].flatMap(({ box, hasChildren }) => hasChildren ? [] : [box]);
  // Avoiding them takes quadratic time.
  const obstacles = leaves.length <= obstaclesMax ? leaves : undefined;
  const pairs = groupBy(arrows, ({ from, to }) => JSON.stringify([from, to].sort()));
  const routes = [...pairs.values()].flatMap((pair) => {
    let top = 0;
    return pair.flatMap((arrow, index): Route | Route[] => {
      const [from, to] = [placed.get(arrow.from)?.box, placed.get(arrow.to)?.box];
      if (!from || !to) return [];
      if (from === to) {
        top += loopHeight(arrow);
        return loop(arrow, from, top - loopHeight(arrow));
      }
      const { through = [], label } = paths.get(arrow.key) ?? {};
      const [first, last] = [through[0], through[through.length - 1]];
      const lane = index - (pair.length - 1) / 2;
      if (!first || !last || !label) return clear(arrow, from, to, lane, obstacles);
      return { ...routed(arrow, [border(from, first), ...through, border(to, last)], label), lane };
    });
  });
  const all = [...placed.values()];
  return { shapes: all, routes, bounds: union([...all.map(({ box }) => box), ...routes.map(({ bounds }) => bounds)]) };
}
