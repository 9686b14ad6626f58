import { href } from "@/data/route";
import { specOf, statusOf } from "@/data/status";
import { useResources } from "@/data/store";
import type { ResourceProps } from "@/shell/registry";
import type { CellSpec } from "@/systems/cells/sections";
import { bytes, type Column, Empty, Figure, Section, Table } from "@/ui";

interface Use {
  /** The name of a cell, `machine NAME` or `agent NAME`. */
  user: string;
  /** Not known if the caller may not read it. */
  target?: string;
  mode?: string;
}

function User({ user }: Use) {
  const [kind, name] = user.split(" ");
  return <a href={name ? href(`${kind}s`, name) : href("cells", user)}>{user}</a>;
}

const columns: Column<Use>[] = [
  { title: "Workload", cell: (use) => <User {...use} /> },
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
  const specs = new Map(
    [...useResources("Cell"), ...useResources("Machine"), ...useResources("Agent")].map((each) => [
      (each.kind === "Cell" ? "" : `${each.kind.toLowerCase()} `) + each.metadata.name,
      specOf<CellSpec>(each),
    ]),
  );
  const uses = users.flatMap((user): Use[] =>
    specs.get(user)?.mounts?.filter(({ volume }) => volume === name).map((mount) => ({ ...mount, user })) ?? [{ user }]
  );
  // The file system takes a part of the size for itself.
  const share = used === undefined || free === undefined ? undefined : used / Math.max(1, used + free);
  const empty = (
    <Empty title="Nothing mounts it">
      <p>
        A workload mounts it with <code>{`mounts: [{volume: ${name}, target: /data, mode: readWrite}]`}</code>.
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
