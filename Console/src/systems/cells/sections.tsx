// What cells, processes and deployments show alike.
import type { Resource } from "aether";
import { href, hrefOf } from "@/data/route";
import { statusOf } from "@/data/status";
import { bytes, type Column, columnOf, Facts, label, Section, Table } from "@/ui";

interface Port {
  port: number;
  hostPort: number;
  hostAddress?: string;
  protocol?: string;
}

type Mount = Partial<Record<"source" | "secret" | "config" | "mode", string>> & { target: string; tmpfs?: Amount };
type Amount = string | number;

export interface CellSpec {
  root?: { image?: string; path?: string; mode?: string };
  isolation?: string;
  limits?: Record<string, unknown>;
  ports?: Port[];
  mounts?: Mount[];
}

const plain = (title: string, path: string, format: string, wide = false) => columnOf({ title, path, format, wide });

export const memberColumns: Column<Resource>[] = [
  { title: "Name", cell: (row) => <a href={hrefOf(row)}>{row.metadata.name}</a> },
  { title: "Kind", width: 84, from: 480, cell: (row) => row.kind },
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

const portColumns: Column<Port>[] = [
  {
    title: "On the node",
    cell: ({ hostAddress = "127.0.0.1", hostPort }) =>
      `${hostAddress.includes(":") ? `[${hostAddress}]` : hostAddress}:${hostPort}`,
  },
  { title: "In the cell", width: 90, cell: ({ port }) => port },
  { title: "Protocol", width: 90, cell: ({ protocol = "tcp" }) => protocol },
];

function Source({ mount: { source, secret, config, tmpfs, mode } }: { mount: Mount }) {
  if (secret) return <a href={href("secrets", secret)}>secret {secret}</a>;
  if (config) return <a href={href("configs", config)}>config {config}</a>;
  return <>{source ? `${source}, ${mode === "readWrite" ? "writable" : "read-only"}` : `memory, ${tmpfs}`}</>;
}

/** What a cell is made of. */
export function Environment({ spec: { root, isolation, limits, ports = [], mounts = [] } }: { spec: CellSpec }) {
  return (
    <div className="columns">
      <Section title="Environment">
        <Facts
          items={[
            ["Root", `${root?.image ?? root?.path ?? "/"}${root?.mode ? `, ${label(root.mode).toLowerCase()}` : ""}`],
            ["Isolation", isolation],
            ["Limits", limitsText(limits) || "None"],
            ...mounts.map((
              mount,
              index,
            ): [string, JSX.Element] => [mount.target, <Source key={index} mount={mount} />]),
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
