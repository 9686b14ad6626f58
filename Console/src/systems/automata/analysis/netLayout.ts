import type { PetriNet } from "aether/engine";
import { arrange } from "../graph/arrange";
import { around, type Box, grown, length, minus, plus, type Point, times, union } from "../graph/geometry";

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

/** Runs from left to right, as the panel is wide and low; `arrange` runs downwards, so both axes are swapped. */
export function layOut(net: PetriNet): NetLayout {
  const first = net.places.length;
  const sizes = captionsOf(net).map((text) => ({ width: Math.max(30, text.length * characterWidth), height: 34 }));
  const edges = net.transitions.flatMap(({ takes, puts }, transition) => [
    ...takes.map(({ place, count }) => ({ from: place, to: first + transition, transition, count })),
    ...puts.map(({ place, count }) => ({ from: first + transition, to: place, transition, count })),
  ]);
  const { centres, routes } = arrange({
    // Captions may reach into the room between two layers.
    nodes: sizes.map(({ width, height }) => ({ width: height, height: Math.max(30, width - 30) })),
    edges: edges.map(({ from, to }) => ({ from, to, width: 0, height: 0 })),
  });
  const swapped = ({ x, y }: Point) => ({ x: y, y: x });
  const nodes = centres.map(swapped);
  const reach = (node: number) => node < first ? placeRadius : 7;
  const arcs = edges.map(({ from, to, transition, count }, index) => {
    const through = routes[index]?.through.map(swapped) ?? [];
    const start = towards(nodes[from], through[0] ?? nodes[to], reach(from));
    const end = towards(nodes[to], through.at(-1) ?? nodes[from], reach(to) + 1);
    const points = [start, ...through, end];
    return { transition, count, points, box: union(points.map((point) => around(point))) };
  });
  const boxes = [...nodes.map((node, index) => around(node, sizes[index])), ...arcs.map(({ box }) => box)];
  return { places: nodes.slice(0, first), transitions: nodes.slice(first), arcs, bounds: grown(union(boxes), 4) };
}
