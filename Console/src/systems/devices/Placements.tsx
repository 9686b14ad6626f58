import type { Schemas } from "aether";
import { useFetch } from "@/data/fetch";
import { href } from "@/data/route";
import { resourcePath } from "@/data/session";
import { toneOfPhase } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import { Badge, type Column, Problem, Section, Table } from "@/ui";
import { useSlowly } from "./slowly";

type Placement = Schemas["Placement"];

const common: Column<Placement>[] = [
  {
    title: "Phase",
    width: 120,
    cell: ({ phase }) => <Badge tone={toneOfPhase(phase)}>{phase}</Badge>,
    sortBy: ({ phase }) => phase,
  },
  { title: "State", from: 500, cell: ({ state }) => state, sortBy: ({ state }) => state },
  { title: "Message", from: 640, cell: ({ message }) => <span title={message}>{message}</span> },
];
const ofWork: Column<Placement>[] = [
  {
    title: "Device",
    cell: ({ device }) => <a href={href("devices", device)}>{device}</a>,
    sortBy: ({ device }) => device,
  },
  ...common,
];
const ofDevice: Column<Placement>[] = [
  {
    title: "Name",
    cell: ({ kind, name = "" }) => <a href={href(kind === "App" ? "apps" : "automata", name)}>{name}</a>,
  },
  { title: "Kind", width: 110, from: 640, cell: ({ kind }) => kind },
  ...common,
];

/** What is placed on a device, or where an automaton or app is placed. */
export default function Placements({ resource }: ResourceProps) {
  const isDevice = resource.kind === "Device";
  const { data, error } = useFetch<Schemas["PlacementList"]>(
    `${resourcePath(resource)}/${isDevice ? "placements" : "devices"}`,
    { version: useSlowly(resource.metadata.revision), every: 5000 },
  );
  const title = isDevice ? "Automata and apps" : "Devices";
  const section = (
    <Section title={title}>
      <Problem error={error} />
      {data && (
        <Table
          label={title}
          columns={isDevice ? ofDevice : ofWork}
          rows={data.items}
          rowKey={(_, index) => index}
          rowsMax={16}
          empty={<p className="muted">{isDevice ? "Nothing is placed on it." : "No device matches."}</p>}
        />
      )}
    </Section>
  );
  return isDevice ? section : <div className="sections">{section}</div>;
}
