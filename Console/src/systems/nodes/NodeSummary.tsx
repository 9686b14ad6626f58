import { useEffect, useState } from "react";
import type { Resource } from "aether";
import { client } from "@/data/client";
import { hrefOf } from "@/data/route";
import { nodeLabel, session } from "@/data/session";
import { specOf, statusOf } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import {
  bytes,
  type Column,
  Empty,
  Facts,
  Figure,
  nameColumn,
  number,
  phaseColumn,
  Problem,
  Section,
  Table,
} from "@/ui";

interface Taint {
  key: string;
  value?: string;
  effect?: string;
}
/** Of each kind. */
const shownMax = 200;
const cores = (thousandths: number) => number(thousandths / 1000);
const figures = [["cpu", "Cores", cores], ["memory", "Memory", bytes], ["workloads", "Workloads", number]] as const;

const columns: Column<Resource>[] = [
  {
    ...nameColumn,
    cell: (row) =>
      row.metadata.owner === session.owner ? <a href={hrefOf(row)}>{row.metadata.name}</a> : row.metadata.name,
  },
  { title: "Kind", width: 140, cell: (row) => row.kind, sortBy: (row) => row.kind },
  { title: "Owner", width: 140, from: 640, cell: (row) => row.metadata.owner, sortBy: (row) => row.metadata.owner },
  { ...phaseColumn, from: 480 },
];

/** What all owners have on a node; the store has only the caller's. */
function useWork({ metadata: { name, revision } }: Resource) {
  const [work, setWork] = useState<{ rows?: Resource[]; isCut?: boolean; error?: unknown }>({});
  useEffect(() => {
    let isCurrent = true;
    const options = { query: { selector: `${nodeLabel}=${name}`, limit: shownMax }, headers: { "aether-owner": "*" } };
    const pages = session.kinds.filter((kind) => kind.runsOnNodes).map(({ path }) =>
      client.request<{ items: Resource[]; continue?: string }>("GET", path, options)
    );
    Promise.all(pages).then(
      (all) => ({ rows: all.flatMap((page) => page.items), isCut: all.some((page) => page.continue) }),
      (error) => ({ error }),
    ).then((found) => isCurrent && setWork(found));
    return () => void (isCurrent = false);
  }, [name, revision]);
  return work;
}

export default function NodeSummary({ resource }: ResourceProps) {
  const { capacity, allocated, labels, taints = [] } = statusOf<"nodes">(resource);
  const spec = specOf<{ taints: Taint[]; capacity: Record<string, string | number> }>(resource);
  const { rows, isCut, error } = useWork(resource);
  const allTaints = [...spec.taints ?? [], ...taints].map(({ key, value, effect = "noSchedule" }) =>
    `${key}${value ? "=" + value : ""}:${effect}`
  );
  const allLabels = Object.entries({ ...labels, ...resource.metadata.labels }).map((pair) => pair.join("="));
  return (
    <>
      <div className="figures">
        {figures.map(([field, title, format]) => (
          <Figure
            key={field}
            label={`${title}, of ${spec.capacity?.[field] ?? format(capacity?.[field] ?? 0)}`}
            value={format(allocated?.[field] ?? 0)}
          />
        ))}
      </div>
      <Section title="Placement">
        <Facts items={[["Selected by", allLabels.join(", ")], ["Taints", allTaints.join(", ") || "None"]]} />
      </Section>
      <Section title="Runs here">
        <Problem error={error} />
        {rows && (
          <Table
            label="Runs here"
            columns={columns}
            rows={rows}
            rowKey={(row) => row.metadata.uid}
            rowsMax={12}
            empty={<Empty title="Nothing is placed on it" />}
          />
        )}
        {isCut && <p className="muted">The first {shownMax} of each kind are shown.</p>}
      </Section>
    </>
  );
}
