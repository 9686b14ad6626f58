import type { Resource } from "aether";
import { hrefOf } from "@/data/route";
import { session } from "@/data/session";
import { useSignal } from "@/data/signal";
import { changes, resourcesOf } from "@/data/store";
import { type Column, Empty, Phase, Section, Table } from "@/ui";

interface Use {
  user: Resource;
  /** `secret` or `config`. */
  field: string;
  name: string;
  path: string;
}

/** Members with the user's own content, where a key `secret` means nothing. */
const opaque = ["data", "binary", "source", "manifest", "headers", "inputs"];

function usesIn(user: Resource, value: unknown, path: string): Use[] {
  if (Array.isArray(value)) return value.flatMap((item, index) => usesIn(user, item, `${path}[${index}]`));
  if (typeof value !== "object" || value === null) return [];
  const isEnvironment = path.endsWith(".environment");
  return Object.entries(value).flatMap(([field, name]) => {
    if (typeof name !== "string") {
      return opaque.includes(field) && !isEnvironment ? [] : usesIn(user, name, `${path}.${field}`);
    }
    return ["secret", "config"].includes(field) && !isEnvironment ? [{ user, field, name, path }] : [];
  });
}

const known = new WeakMap<Resource, Use[]>();
function usesOf(user: Resource): Use[] {
  const uses = known.get(user) ?? usesIn(user, user.spec, "spec");
  known.set(user, uses);
  return uses;
}

const columns: Column<Use>[] = [
  { title: "Name", cell: ({ user }) => <a href={hrefOf(user)}>{user.metadata.name}</a> },
  { title: "Kind", width: 110, cell: ({ user }) => user.kind },
  { title: "Phase", width: 120, from: 500, cell: ({ user }) => <Phase resource={user} /> },
  { title: "Field", from: 640, cell: ({ path }) => <code>{path}</code> },
];

/** The resources that name a secret or config. */
export function UsedBy({ resource }: { resource: Resource }) {
  useSignal(changes);
  const field = resource.kind.toLowerCase();
  const uses = session.kinds.flatMap(({ kind }) => resourcesOf(kind).flatMap(usesOf))
    .filter((use) => use.field === field && use.name === resource.metadata.name);
  const empty = (
    <Empty title="No resource that you can see uses it">
      <p>
        A cell mounts it as files with{" "}
        <code>{`mounts: [{${field}: ${resource.metadata.name}, target: /run/files}]`}</code>.
      </p>
    </Empty>
  );
  return (
    <Section title="Used by">
      <Table label="Used by" columns={columns} rows={uses} rowKey={(_, index) => index} rowsMax={10} empty={empty} />
    </Section>
  );
}
