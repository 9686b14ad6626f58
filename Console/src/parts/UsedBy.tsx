import type { Resource, Schemas } from "aether";
import { useFetch } from "@/data/fetch";
import { hrefOf } from "@/data/route";
import { kindOf, session } from "@/data/session";
import { useSignal } from "@/data/signal";
import { changes, resourceOf, resourcesOf } from "@/data/store";
import { type Column, Empty, Phase, Section, Table } from "@/ui";

type User = Schemas["Relations"]["usedBy"][number];

function UserPhase({ user }: { user: User }) {
  const resource = resourceOf(user.kind, user.name);
  return resource ? <Phase resource={resource} /> : null;
}

const columns: Column<User>[] = [
  { title: "Name", cell: ({ kind, name }) => <a href={hrefOf({ kind, metadata: { name } })}>{name}</a> },
  { title: "Kind", width: 110, cell: ({ kind }) => kind },
  { title: "Phase", width: 120, from: 500, cell: (user) => <UserPhase user={user} /> },
  { title: "Field", from: 640, cell: ({ fields }) => <code>{fields.join(", ")}</code> },
];

/** Returns a text that changes when a resource is created, deleted or edited, but not when only a status changes. */
function versionOfSpecs(): string {
  let count = 0;
  let generations = 0;
  let newestCreation = "";
  for (const { metadata } of session.kinds.flatMap(({ kind }) => resourcesOf(kind))) {
    count += 1;
    generations += metadata.generation;
    if (metadata.createdAt > newestCreation) newestCreation = metadata.createdAt;
  }
  return `${count} ${generations} ${newestCreation}`;
}

/** Lists the resources that use a secret or config. */
export function UsedBy({ resource }: { resource: Resource }) {
  useSignal(changes);
  const path = `/v1/${kindOf(resource.kind)?.plural}/${encodeURIComponent(resource.metadata.name)}/relations`;
  const { data } = useFetch<Schemas["Relations"]>(path, { version: versionOfSpecs() });
  if (!data) return null;
  const field = resource.kind.toLowerCase();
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
      <Table
        label="Used by"
        columns={columns}
        rows={data.usedBy}
        rowKey={({ kind, name }) => `${kind}/${name}`}
        rowsMax={10}
        empty={empty}
      />
    </Section>
  );
}
