// Debian has no types for dagre; this is the part that the layout uses.
declare module "dagre" {
  interface Label {
    width: number;
    height: number;
    labelpos?: "c";
  }
  interface Placed {
    x: number;
    y: number;
  }
  class Graph {
    constructor(options: { multigraph: boolean });
    setGraph(options: { nodesep: number; edgesep: number; ranksep: number }): void;
    setNode(id: string, label: Label): void;
    setEdge(from: string, to: string, label: Label, name: string): void;
    node(id: string): Placed;
    edge(from: string, to: string, name: string): Placed & { points: Placed[] };
  }
  export const graphlib: { Graph: typeof Graph };
  export function layout(graph: Graph): void;
}
