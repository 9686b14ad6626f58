// What cells, processes, deployments and pods show alike.
import type { Resource } from "aether";
import { href } from "@/data/route";
import { statusOf } from "@/data/status";
import { useResources } from "@/data/store";
import { bytes, type Column, columnOf, Facts, label, nameColumn, portRange, Section, Table } from "@/ui";

interface Port {
  port: number;
  hostPort: number;
  count?: number;
  hostAddress?: string;
  protocol?: string;
}

export type Mount = Partial<Record<"source" | "secret" | "config" | "volume" | "emptyDir" | "mode", string>> & {
  target: string;
  tmpfs?: Amount;
};
type Amount = string | number;

export interface CellSpec {
  root?: { image?: string; path?: string; mode?: string };
  isolation?: string;
  limits?: Record<string, unknown>;
  network?: { name?: string; others?: { name: string }[] };
  ports?: Port[];
  mounts?: Mount[];
}

const plain = (title: string, path: string, format: string, wide = false) => columnOf({ title, path, format, wide });

export const memberColumns: Column<Resource>[] = [
  nameColumn,
  { title: "Kind", width: 84, from: 480, cell: (row) => row.kind, sortBy: (row) => row.kind },
  plain("PHASE", "status.phase", "text"),
  plain("CPU", "status.usage.cpu", "cpu"),
  plain("MEMORY", "status.usage.memory", "bytes"),
  plain("RESTARTS", "status.restarts", "integer"),
  { title: "Message", from: 900, cell: (row) => <span title={statusOf(row).message}>{statusOf(row).message}</span> },
];

export function limitsText(limits: Record<string, unknown> = {}): string {
  return Object.entries(limits).map(([name, value]) => {
    const isBytes = typeof value === "number" && /^memory|^swap|Size$/.test(name);
    return `${label(name)} ${isBytes ? bytes(value) : typeof value === "object" ? JSON.stringify(value) : value}`;
  }).join(", ");
}

export const hostPortText = ({ hostAddress = "127.0.0.1", hostPort, count }: Port) =>
  `${hostAddress.includes(":") ? `[${hostAddress}]` : hostAddress}:${portRange(hostPort, count)}`;

const portColumns: Column<Port>[] = [
  { title: "On the node", cell: hostPortText },
  { title: "In the cell", width: 120, cell: ({ port, count }) => portRange(port, count) },
  { title: "Protocol", width: 90, cell: ({ protocol = "tcp" }) => protocol },
];

function Source({ mount: { source, secret, config, volume, emptyDir, tmpfs, mode } }: { mount: Mount }) {
  if (volume) return <a href={href("volumes", volume)}>volume {volume}</a>;
  if (emptyDir) return <>emptyDir {emptyDir}</>;
  if (secret) return <a href={href("secrets", secret)}>secret {secret}</a>;
  if (config) return <a href={href("configs", config)}>config {config}</a>;
  return <>{source ? `${source}, ${mode === "readWrite" ? "writable" : "read-only"}` : `memory, ${tmpfs}`}</>;
}

export const mountFacts = (mounts: Mount[] = []) =>
  mounts.map((mount, index): [string, JSX.Element] => [mount.target, <Source key={index} mount={mount} />]);

/** A network need not be declared, and then has no page. */
function Networks({ names }: { names: string[] }) {
  const declared = new Set(useResources("Network").map(({ metadata }) => metadata.name));
  return (
    <div className="row">
      {names.map((name) =>
        declared.has(name) ? <a key={name} href={href("networks", name)}>{name}</a> : <span key={name}>{name}</span>
      )}
    </div>
  );
}

/** What a cell is made of. The containers of a pod have roots of their own. */
export function Environment({ spec, isPod }: { spec: CellSpec; isPod?: boolean }) {
  const { root, isolation, limits, network, ports = [], mounts } = spec;
  const rootText = `${root?.image ?? root?.path ?? "/"}${root?.mode ? `, ${label(root.mode).toLowerCase()}` : ""}`;
  const networks = [network, ...network?.others ?? []].flatMap((each) => each?.name ?? []);
  return (
    <div className="columns">
      <Section title="Environment">
        <Facts
          items={[
            ["Root", !isPod && rootText],
            ["Isolation", isolation],
            ["Limits", limitsText(limits) || "None"],
            ["Networks", networks.length > 0 && <Networks key="networks" names={networks} />],
            ...mountFacts(mounts),
          ]}
        />
      </Section>
      {ports.length > 0 && (
        <Section title="Ports">
          <Table label="Ports" columns={portColumns} rows={ports} rowKey={(_, index) => index} rowsMax={6} />
        </Section>
      )}
    </div>
  );
}
