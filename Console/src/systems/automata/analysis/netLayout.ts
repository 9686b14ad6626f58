import type { PetriNet } from "aether/engine";
import { arrange } from "../graph/arrange";
import { around, type Box, length, minus, plus, type Point, type Size, times, union } from "../graph/geometry";

export interface NetArc {
  transition: number;
  count: number;
  points: Point[];
  box: Box;
}

export interface NetLayout {
  places: Point[];
  transitions: Point[];
  arcs: NetArc[];
  bounds: Box;
}

export const placeRadius = 13;
const characterWidth = 6.4;
const captionMax = 30;
const laneGap = 60;

/** The name of the only automaton would say nothing. */
export function captionsOf({ places, transitions }: PetriNet): string[] {
  const only = new Set(places.flatMap(({ member }) => member ?? [])).size === 1;
  return [
    ...places.map(({ name, state }) => only ? state ?? name : name),
    ...transitions.map(({ name, transition }) => transition ?? name),
  ].map((text) => text.length > captionMax ? `${text.slice(0, captionMax - 1)}…` : text);
}

function towards(from: Point, to: Point, distance: number): Point {
  const way = minus(to, from);
  return plus(from, times(way, distance / (length(way) || 1)));
}

interface Edge {
  from: number;
  to: number;
}

/** One automaton's part of the net, from left to right. `arrange` runs downwards, so both axes are swapped. */
function lane(nodes: readonly number[], edges: readonly Edge[], sizes: readonly Size[], top: number) {
  const own = new Map(nodes.map((node, index) => [node, index]));
  const inner = edges.filter(({ from, to }) => own.has(from) && own.has(to));
  const { centres, routes } = arrange({
    // Captions may reach into the room between two layers.
    nodes: nodes.map((node) => ({ width: 16, height: Math.max(20, sizes[node].width - 34) })),
    // An arc is only routed if its label has a size.
    edges: inner.map(({ from, to }) => ({ from: own.get(from) ?? 0, to: own.get(to) ?? 0, width: 1, height: 1 })),
  });
  const box = union([...centres, ...routes.flatMap(({ through }) => through)].map((point) => around(point)));
  const placed = ({ x, y }: Point) => ({ x: y - box.y, y: x - box.x + top });
  return {
    centres: centres.map(placed),
    routes: inner.map((edge, index) => [edge, routes[index]?.through.map(placed) ?? []] as const),
    bottom: top + box.width,
  };
}

/** Each automaton has a lane. A resource or wire lies below the first one that uses it, near its transitions. */
export function layOut(net: PetriNet): NetLayout {
  const first = net.places.length;
  const parts = [...net.places, ...net.transitions];
  const sizes = captionsOf(net).map((text) => ({ width: Math.max(30, text.length * characterWidth), height: 34 }));
  const edges = net.transitions.flatMap(({ takes, puts }, transition) => [
    ...takes.map(({ place, count }) => ({ from: place, to: first + transition, transition, count })),
    ...puts.map(({ place, count }) => ({ from: first + transition, to: place, transition, count })),
  ]);
  const users = net.places.map((): number[] => []);
  for (const { from, to } of edges) users[Math.min(from, to)].push(Math.max(from, to));
  const nodesOf = (member?: string) => parts.flatMap((part, node) => part.member === member ? [node] : []);
  const members = [...new Set(parts.flatMap(({ member }) => member ?? []))];
  const shared = nodesOf();
  const nodes: Point[] = [];
  const routes = new Map<Edge, Point[]>();
  let top = 0;
  for (const member of members) {
    const own = nodesOf(member);
    const laid = lane(own, edges, sizes, top);
    own.forEach((node, index) => nodes[node] = laid.centres[index]);
    for (const [edge, through] of laid.routes) routes.set(edge, through);
    top = laid.bottom + laneGap;
    const below = shared.flatMap((place) => {
      const near = users[place].filter((node) => nodes[node]);
      if (nodes[place] || !near.length && member !== members.at(-1)) return [];
      return [{ place, x: near.reduce((sum, node) => sum + nodes[node].x / near.length, 0) }];
    }).sort((a, b) => a.x - b.x);
    let right = -Infinity;
    for (const { place, x } of below) {
      const half = sizes[place].width / 2 + 12;
      nodes[place] = { x: Math.max(x, right + half), y: top };
      right = nodes[place].x + half;
    }
    if (below.length) top += laneGap;
  }
  const reach = (node: number) => node < first ? placeRadius : 7;
  const arcs = edges.map((edge) => {
    const { from, to, transition, count } = edge;
    const through = routes.get(edge) ?? [];
    const start = towards(nodes[from], through[0] ?? nodes[to], reach(from));
    const end = towards(nodes[to], through.at(-1) ?? nodes[from], reach(to) + 1);
    const points = [start, ...through, end];
    return { transition, count, points, box: union(points.map((point) => around(point))) };
  });
  const boxes = [...nodes.map((node, index) => around(node, sizes[index])), ...arcs.map(({ box }) => box)];
  return { places: nodes.slice(0, first), transitions: nodes.slice(first), arcs, bounds: union(boxes) };
}
