import { graphlib, layout } from "dagre";
import type { Point, Size } from "./geometry";

/** The children of one state, by index, and the arrows between different ones with the sizes of their labels. */
export interface Group {
  nodes: Size[];
  edges: (Size & { from: number; to: number })[];
}

export interface Arrangement {
  centres: Point[];
  /** The points that each edge passes, and the centre of its label; missing if it is to be drawn directly. */
  routes: { through: Point[]; label: Point }[];
}

/** Beyond these, dagre takes many seconds, and its layers are too long to read. */
const layeredMax = { nodes: 120, edges: 240 };

function layered({ nodes, edges }: Group): Arrangement {
  const graph = new graphlib.Graph({ multigraph: true });
  graph.setGraph({ nodesep: 32, edgesep: 8, ranksep: 64 });
  nodes.forEach((size, index) => graph.setNode(`n${index}`, { ...size }));
  edges.forEach(({ from, to, ...size }, index) =>
    graph.setEdge(`n${from}`, `n${to}`, { ...size, labelpos: "c" }, `e${index}`)
  );
  layout(graph);
  const point = ({ x, y }: Point) => {
    if (!Number.isFinite(x + y)) throw new Error("dagre gave no position");
    return { x, y };
  };
  return {
    centres: nodes.map((_, index) => point(graph.node(`n${index}`))),
    routes: edges.map(({ from, to }, index) => {
      const edge = graph.edge(`n${from}`, `n${to}`, `e${index}`);
      return { through: edge.points.slice(1, -1).map(point), label: point(edge) };
    }),
  };
}

/** Rows that run to and fro in the order of declaration, so that neighbours in the text stay neighbours. */
function rows({ nodes, edges }: Group): Arrangement {
  const most = (sizes: Size[], side: keyof Size) => sizes.reduce((most, size) => Math.max(most, size[side]), 0);
  const width = most(nodes, "width") + most(edges, "width") + 40;
  const height = most(nodes, "height") + most(edges, "height") + 40;
  const columns = Math.ceil(Math.sqrt(nodes.length * height / width));
  const centres = nodes.map((_, index) => {
    const [row, column] = [Math.floor(index / columns), index % columns];
    return { x: (row % 2 ? columns - 1 - column : column) * width, y: row * height };
  });
  return { centres, routes: [] };
}

/** States without arrows between them, such as regions: side by side, in rows that make up a square. */
function shelves(nodes: readonly Size[]): Arrangement {
  const gap = 24;
  const room = 1.6 * Math.sqrt(nodes.reduce((area, { width, height }) => area + (width + gap) * (height + gap), 0));
  let [x, y, bottom] = [0, 0, 0];
  const centres = nodes.map(({ width, height }) => {
    if (x > 0 && x + width > room) [x, y] = [0, bottom + gap];
    x += width + gap;
    bottom = Math.max(bottom, y + height);
    return { x: x - gap - width / 2, y: y + height / 2 };
  });
  return { centres, routes: [] };
}

const recent = new Map<string, Arrangement>();
const recentMax = 500;

/** Remembers its results, since an edit changes few groups. */
export function arrange(group: Group): Arrangement {
  const { nodes, edges } = group;
  if (edges.length === 0) return shelves(nodes);
  if (nodes.length > layeredMax.nodes || edges.length > layeredMax.edges) return rows(group);
  const key = JSON.stringify(group);
  let result = recent.get(key);
  try {
    result ??= layered(group);
  } catch {
    // dagre fails on some graphs with several edges between two nodes.
    result = rows(group);
  }
  if (recent.size >= recentMax) recent.clear();
  recent.set(key, result);
  return result;
}
