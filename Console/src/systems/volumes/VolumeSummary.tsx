import { href } from "@/data/route";
import { specOf, statusOf } from "@/data/status";
import { useResources } from "@/data/store";
import type { ResourceProps } from "@/shell/registry";
import type { CellSpec } from "@/systems/cells/sections";
import { bytes, type Column, Empty, Figure, Section, Table } from "@/ui";

interface Use {
  cell: string;
  /** Not known if the caller may not read the cell. */
  target?: string;
  mode?: string;
}

const columns: Column<Use>[] = [
  { title: "Cell", cell: ({ cell }) => <a href={href("cells", cell)}>{cell}</a> },
  { title: "Mounted at", from: 480, cell: ({ target }) => target && <code>{target}</code> },
  {
    title: "Access",
    width: 100,
    cell: ({ target, mode }) => target && (mode === "readWrite" ? "Writable" : "Read-only"),
  },
];

export default function VolumeSummary({ resource }: ResourceProps) {
  const { name } = resource.metadata;
  const { used, free, size, users = [] } = statusOf<"volumes">(
    resource,
  );
  const cells = new Map(useResources("Cell").map((cell) => [cell.metadata.name, specOf<CellSpec>(cell)]));
  const uses = users.flatMap((cell): Use[] =>
    cells.get(cell)?.mounts?.filter(({ volume }) => volume === name).map((mount) => ({ cell, ...mount })) ?? [{ cell }]
  );
  // The file system takes a part of the size for itself.
  const share = used === undefined || free === undefined ? undefined : used / Math.max(1, used + free);
  const empty = (
    <Empty title="Nothing mounts it">
      <p>
        A container or cell mounts it with <code>{`mounts: [{volume: ${name}, target: /data, mode: readWrite}]`}</code>.
      </p>
    </Empty>
  );
  return (
    <>
      <div className="figures">
        <Figure label="Used" value={used === undefined ? "Unknown" : bytes(used)} />
        {free !== undefined && (
          <Figure label="Free" value={bytes(free)} tone={(share ?? 0) > 0.9 ? "warn" : undefined} />
        )}
        <Figure label="Size" value={size ? bytes(size) : resource.spec.size ? "Unknown" : "No limit"} />
      </div>
      {share !== undefined && (
        <div className="row">
          <progress aria-label="Used" value={share} /> {Math.round(share * 100)} % full
        </div>
      )}
      <Section title="Used by">
        <Table label="Used by" columns={columns} rows={uses} rowKey={(_, index) => index} rowsMax={10} empty={empty} />
      </Section>
    </>
  );
}
