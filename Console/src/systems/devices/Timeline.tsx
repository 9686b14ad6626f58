import { useState } from "react";
import type { Schemas } from "aether";
import rewind from "bootstrap-icons/svg/skip-backward.svg";
import { useFetch } from "@/data/fetch";
import { can } from "@/data/session";
import type { ResourceProps } from "@/shell/registry";
import { Button, type Column, Empty, Loading, Period, periodStart, Problem, Table, useCommand } from "@/ui";
import { Arrowhead } from "./ConnectionMap";
import { Rewind } from "./Rewind";
import "./devices.css";

type Event = Schemas["NetworkEvent"];

const lane = { height: 36, step: 22 };
const clock = (at: string) =>
  new Date(at).toLocaleTimeString([], { hour12: false }) + "." + `${Date.parse(at) % 1000}`.padStart(3, "0");
const laneOf = ({ device, source }: Event) => source ? `${device} · ${source}` : device;

function summaryOf({ type, from, to, name, value, message }: Event): string {
  if (type === "transition") return `${from} → ${to}`;
  return name === undefined ? message ?? "" : `${name} = ${JSON.stringify(value)}`;
}

export default function DeviceTimeline({ resource }: ResourceProps) {
  return <Timeline device={resource.metadata.name} />;
}

/** Of one device, or of all that have automata. */
export function Timeline({ device }: { device?: string }) {
  const [from, setFrom] = useState(() => periodStart("1h"));
  const [picked, setPicked] = useState<Event>();
  const [rewinds, setRewinds] = useState(false);
  const { data, error } = useFetch<Schemas["NetworkTimeline"]>("/v1/device-timeline", {
    query: { devices: device, from },
    // What was picked stays in its place.
    every: picked ? undefined : 3000,
  });
  useCommand(["device", "timeline", ...device ? [device] : []]);
  const pick = (event: Event) => setPicked(event.cursor === picked?.cursor ? undefined : event);
  const columns: Column<Event>[] = [
    {
      title: "Time",
      width: 130,
      cell: (event) => (
        <Button look="quiet" aria-pressed={event.cursor === picked?.cursor} onClick={() => pick(event)}>
          {clock(event.at)}
        </Button>
      ),
    },
    { title: "Where", from: 500, cell: laneOf },
    { title: "Event", width: 120, from: 640, cell: ({ type }) => type },
    { title: "What", cell: (event) => <span title={summaryOf(event)}>{summaryOf(event)}</span> },
  ];
  return (
    <>
      <div className="toolbar">
        <Period initial="1h" onChange={(name) => setFrom(periodStart(name))} />
        <span className="muted">
          {picked ? `${laneOf(picked)}: ${summaryOf(picked)}` : "Pick an event to go back to it"}
        </span>
        {can("control", "Device") && (
          <Button
            className="actions"
            icon={rewind}
            disabled={!picked}
            onClick={() => setRewinds(true)}
          >
            Rewind
          </Button>
        )}
      </div>
      <div className="sections">
        <Problem error={error} />
        {!data && !error && <Loading />}
        {data?.items.length === 0 && <Empty title="Nothing has happened in this period" />}
        {data && data.items.length > 0 && (
          <>
            <Lanes timeline={data} picked={picked} onPick={pick} />
            <Table
              label="Events"
              columns={columns}
              rows={[...data.items].reverse()}
              rowKey={({ cursor }) => cursor}
              rowsMax={14}
            />
          </>
        )}
      </div>
      {rewinds && picked && (
        <Rewind
          device={picked.device}
          to={picked.at}
          network={!device}
          onClose={() => {
            setRewinds(false);
            setPicked(undefined);
          }}
        />
      )}
    </>
  );
}

/** Events in the order of their arrival, at equal distances: causes and effects are often a millisecond apart. */
function Lanes(props: { timeline: Schemas["NetworkTimeline"]; picked?: Event; onPick: (event: Event) => void }) {
  const { items, deliveries } = props.timeline;
  const lanes = [...new Set(items.map(laneOf))].sort();
  const places = new Map(items.map((event, index) => [event.cursor, {
    x: (index + 1) * lane.step,
    y: (lanes.indexOf(laneOf(event)) + 0.5) * lane.height,
  }]));
  const [width, height] = [(items.length + 1) * lane.step, lanes.length * lane.height];
  const marked = places.get(props.picked?.cursor ?? 0);
  const toneOf = ({ type = "" }: Event) =>
    type === "transition"
      ? "good"
      : /error|refused|offline|unhealthy/.test(type)
      ? "bad"
      : /put$/.test(type)
      ? "busy"
      : "muted";
  return (
    <div className="lanes">
      <div aria-hidden>
        {lanes.map((name) => <div key={name} title={name} style={{ lineHeight: `${lane.height}px` }}>{name}</div>)}
      </div>
      <div
        className="device-drawing newest-first"
        tabIndex={0}
        role="img"
        aria-label="The events of the table, and the deliveries between them"
      >
        <svg width={width} height={height}>
          <Arrowhead />
          {lanes.map((name, index) => (
            <path key={name} className="lane" d={`M0 ${(index + 0.5) * lane.height}H${width}`} />
          ))}
          {marked && <path className="picked" d={`M${marked.x} 0V${height}`} />}
          {deliveries.map(({ from, to }) => {
            const [start, end] = [places.get(from.cursor), places.get(to.cursor)];
            return start && end && (
              <path
                key={to.cursor}
                className="arrow muted"
                d={`M${start.x} ${start.y}L${end.x - 3} ${end.y + 5 * Math.sign(start.y - end.y)}`}
              />
            );
          })}
          {items.map((event) => (
            <circle
              key={event.cursor}
              className={toneOf(event)}
              cx={places.get(event.cursor)?.x}
              cy={places.get(event.cursor)?.y}
              r={event.type === "transition" ? 7 : 5}
              onClick={() => props.onPick(event)}
            >
              <title>{`${clock(event.at)} ${event.type} ${summaryOf(event)}`}</title>
            </circle>
          ))}
        </svg>
      </div>
    </div>
  );
}
