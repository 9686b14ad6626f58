import type { Schemas } from "aether";
import { useFetch } from "@/data/fetch";
import { href } from "@/data/route";
import { useResources } from "@/data/store";
import { Age, type Column, counted, Empty, Loading, number, Problem, Section, Table, useCommand } from "@/ui";
import { arrange } from "../automata/graph/arrange";
import { conditionOf } from "./device";
import "./devices.css";

type Connection = Schemas["DeviceConnection"];
type End = Connection["from"];

const box = { width: 190, height: 52 };
const margin = 8;
const shortened = (text: string, length: number) => text.length > length ? text.slice(0, length - 1) + "…" : text;
const valueOf = ({ value }: Connection) => value === undefined ? "" : JSON.stringify(value);
const labelOf = (each: Connection) => shortened(`${each.from.output}${valueOf(each) && " = " + valueOf(each)}`, 28);
const placeOf = ({ onNode, devices, deviceCount }: End) =>
  onNode ? "on the node" : deviceCount === 1 ? `on ${devices[0]}` : `on ${counted(deviceCount, "device")}`;

const columns: Column<Connection>[] = [
  { title: "From", cell: ({ from }) => `${from.automaton}/${from.output}` },
  { title: "To", cell: ({ to }) => `${to.automaton}/${to.input}` },
  { title: "Value", width: 110, cell: valueOf },
  { title: "Since", width: 84, align: "right", from: 640, cell: ({ valueAt }) => <Age of={valueAt} /> },
  { title: "Delivered", width: 96, align: "right", from: 640, cell: ({ delivered }) => number(delivered) },
  {
    title: "Latency",
    width: 96,
    align: "right",
    from: 800,
    cell: ({ latencyMilliseconds: latency }) => latency && `${Math.round(latency.average)} ms`,
  },
  {
    title: "Last error",
    from: 800,
    cell: ({ lastError }) => <span className="bad" title={lastError}>{lastError}</span>,
  },
];

export function ConnectionMap() {
  const { data, error } = useFetch<Schemas["DeviceConnectionList"]>("/v1/device-connections", { every: 3000 });
  useCommand(["device", "connections"]);
  if (!data) return error ? <Problem error={error} /> : <Loading />;
  if (data.items.length === 0) {
    return (
      <Empty title="No connections">
        <p>
          They appear when an automaton on a device has <code>spec.connections</code>, or is the source of one.
        </p>
      </Empty>
    );
  }
  return (
    <div className="sections">
      <Problem error={error} />
      <Graph connections={data.items} />
      <Section title="Connections">
        <Table label="Connections" columns={columns} rows={data.items} rowKey={(_, index) => index} rowsMax={12} />
      </Section>
    </div>
  );
}

function Graph({ connections }: { connections: Connection[] }) {
  const working = new Set(
    useResources("Device").filter((each) => conditionOf(each) === "online").map(({ metadata }) => metadata.name),
  );
  const ends = [
    ...new Map(connections.flatMap(({ from, to }) => [from, to]).map((end) => [end.automaton, end])).values(),
  ];
  const indexOf = (end: End) => ends.findIndex(({ automaton }) => automaton === end.automaton);
  // Arranged from top to bottom with the sides exchanged, so that values flow from left to right.
  const { centres, routes } = arrange({
    nodes: ends.map(() => ({ width: box.height, height: box.width })),
    edges: connections.map(({ from, to }) => ({ from: indexOf(from), to: indexOf(to), width: 24, height: 150 })),
  });
  const all = [...centres, ...routes.flatMap(({ through }) => through)];
  const [top, left] = [
    Math.min(...all.map(({ x }) => x)) - box.height / 2 - margin,
    Math.min(...all.map(({ y }) => y)) - box.width / 2 - margin,
  ];
  const width = Math.max(...all.map(({ y }) => y)) + box.width / 2 + margin - left;
  const height = Math.max(...all.map(({ x }) => x)) + box.height / 2 + margin - top;
  return (
    <div className="device-drawing" tabIndex={0} role="group" aria-label="Map of connections">
      <svg width={width} height={height} viewBox={`${left} ${top} ${width} ${height}`}>
        <Arrowhead />
        {connections.map((each, index) => {
          const [from, to] = [centres[indexOf(each.from)], centres[indexOf(each.to)]];
          const side = (to.y >= from.y ? 1 : -1) * box.width / 2;
          const { through = [], label = { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 } } = routes[index] ?? {};
          const points = [{ ...from, y: from.y + side }, ...through, { ...to, y: to.y - side }];
          return (
            <g key={index} className={each.lastError ? "bad" : "muted"}>
              <polyline className="arrow" points={points.map(({ x, y }) => `${y},${x}`).join(" ")} />
              <text x={label.y} y={label.x - 6} textAnchor="middle">{labelOf(each)}</text>
            </g>
          );
        })}
        {ends.map((end, index) => {
          const away = end.devices.filter((name) => !working.has(name)).length;
          return (
            <a key={end.automaton} href={href("automata", end.automaton)}>
              <g transform={`translate(${centres[index].y} ${centres[index].x})`} className={away ? "warn" : "good"}>
                <rect x={-box.width / 2} y={-box.height / 2} {...box} rx={6} />
                <text className="name" y={-4} textAnchor="middle">{shortened(end.automaton, 24)}</text>
                <text y={14} textAnchor="middle">{shortened(placeOf(end), 20)}{away > 0 && `, ${away} down`}</text>
              </g>
            </a>
          );
        })}
      </svg>
    </div>
  );
}

/** For the class `arrow`. */
export function Arrowhead() {
  return (
    <marker id="device-arrow" viewBox="0 0 8 8" refX={8} refY={4} markerWidth={6} markerHeight={6} orient="auto">
      <path d="M0 0L8 4L0 8z" fill="context-stroke" />
    </marker>
  );
}
