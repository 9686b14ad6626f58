export interface Point {
  x: number;
  y: number;
}

export interface Size {
  width: number;
  height: number;
}

export interface Box extends Point, Size {}

export const plus = (a: Point, b: Point): Point => ({ x: a.x + b.x, y: a.y + b.y });
export const minus = (a: Point, b: Point): Point => ({ x: a.x - b.x, y: a.y - b.y });
export const times = (a: Point, factor: number): Point => ({ x: a.x * factor, y: a.y * factor });
export const length = (a: Point) => Math.hypot(a.x, a.y);
export const middle = (a: Point, b: Point) => times(plus(a, b), 0.5);
export const centre = (box: Box): Point => ({ x: box.x + box.width / 2, y: box.y + box.height / 2 });
export const shift = (box: Box, by: Point): Box => ({ ...box, ...plus(box, by) });
export const around = (point: Point, { width, height }: Size = { width: 0, height: 0 }): Box => (
  { x: point.x - width / 2, y: point.y - height / 2, width, height }
);

export function grown(box: Box, by: number): Box {
  return { x: box.x - by, y: box.y - by, width: box.width + 2 * by, height: box.height + 2 * by };
}

export function overlaps(a: Box, b: Box): boolean {
  return a.x <= b.x + b.width && b.x <= a.x + a.width && a.y <= b.y + b.height && b.y <= a.y + a.height;
}

export function contains(a: Box, b: Box): boolean {
  return a.x <= b.x && a.y <= b.y && b.x + b.width <= a.x + a.width && b.y + b.height <= a.y + a.height;
}

export function union(boxes: readonly Box[]): Box {
  return boxes.reduce((a, b) => {
    const [x, y] = [Math.min(a.x, b.x), Math.min(a.y, b.y)];
    return {
      x,
      y,
      width: Math.max(a.x + a.width, b.x + b.width) - x,
      height: Math.max(a.y + a.height, b.y + b.height) - y,
    };
  }, boxes[0] ?? around({ x: 0, y: 0 }));
}

/** Where a line from a point outside meets a box: head-on if the point faces one of its sides. */
export function border(box: Box, from: Point): Point {
  const mid = centre(box);
  const within = (value: number, middle: number, half: number) =>
    middle + Math.max(-half, Math.min(half, value - middle));
  const reach = Math.max(0, (box.width - box.height) / 2);
  const aim = { x: within(from.x, mid.x, reach), y: within(from.y, mid.y, Math.max(0, (box.height - box.width) / 2)) };
  const ray = minus(from, aim);
  if (length(ray) === 0) return { x: mid.x, y: box.y };
  const room = (start: number, size: number, at: number, step: number) =>
    step === 0 ? Infinity : ((step > 0 ? start + size : start) - at) / step;
  return plus(aim, times(ray, Math.min(room(box.x, box.width, aim.x, ray.x), room(box.y, box.height, aim.y, ray.y))));
}

const pair = ({ x, y }: Point) => `${x.toFixed(1)},${y.toFixed(1)}`;

/** A smooth line from the first point to the last, drawn towards those between. */
export function curve(points: readonly Point[]): string {
  return points.map((point, index) => {
    const next = points[index + 1];
    if (index === 0) return `M${pair(point)}`;
    if (!next) return `L${pair(point)}`;
    return `Q${pair(point)} ${pair(index === points.length - 2 ? next : middle(point, next))}`;
  }).join("");
}

export function arrowhead(points: readonly Point[]): string {
  const [tip, before] = [points[points.length - 1], points[points.length - 2]];
  if (!tip || !before) return "";
  const back = times(minus(before, tip), 9 / (length(minus(before, tip)) || 1));
  const side = { x: back.y * 0.4, y: -back.x * 0.4 };
  return `M${pair(tip)}L${pair(plus(plus(tip, back), side))}L${pair(minus(plus(tip, back), side))}Z`;
}

/** The box that follows `from` in a direction, preferring those straight ahead. */
export function nearest<Item>(
  from: Point,
  direction: Point,
  items: readonly Item[],
  at: (item: Item) => Point,
): Item | undefined {
  let best: Item | undefined;
  let least = Infinity;
  for (const item of items) {
    const step = minus(at(item), from);
    const ahead = step.x * direction.x + step.y * direction.y;
    const cost = ahead + 2 * Math.abs(step.x * direction.y - step.y * direction.x);
    if (ahead > 1 && cost < least) [best, least] = [item, cost];
  }
  return best;
}
