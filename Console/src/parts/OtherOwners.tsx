// Tells an administrator that a list leaves out what other owners have, and lists everything on request.
import { useEffect, useState } from "react";
import type { Resource, Schemas } from "aether";
import { actFor, client } from "@/data/client";
import { useFetch } from "@/data/fetch";
import { href, hrefOf } from "@/data/route";
import { type Kind, session } from "@/data/session";
import { Button, type Column, Dialog, label, Loading, Notice, Problem, Table } from "@/ui";

interface Row {
  owner: string;
  kind: string;
  name: string;
  state: string;
  /** The address of the page that shows it to its owner. */
  page: string;
}

const namedOwnersMax = 3;
const rowsMax = 14;
const headers = { "aether-owner": "*" };

function open({ owner, page }: Row) {
  actFor(owner === session.name ? undefined : owner, page);
}

const columns: Column<Row>[] = [
  { title: "Owner", width: 140, cell: ({ owner }) => owner, sortBy: ({ owner }) => owner },
  { title: "Name", cell: ({ name }) => <span title={name}>{name}</span>, sortBy: ({ name }) => name },
  { title: "Kind", width: 110, from: 480, cell: ({ kind }) => label(kind), sortBy: ({ kind }) => kind },
  { title: "State", width: 110, cell: ({ state }) => state, sortBy: ({ state }) => state },
  {
    title: "Actions",
    width: 84,
    cell: (row) => <Button title={`Act for ${row.owner} in this tab`} onClick={() => open(row)}>Open</Button>,
  },
];

/** Lists the resources of a kind of all owners. */
async function loadResources(path: string, selector?: string): Promise<Resource[]> {
  const resources: Resource[] = [];
  let next: string | undefined;
  do {
    const query = { selector, limit: 1000, continue: next };
    const page = await client.request<{ items: Resource[]; continue?: string }>("GET", path, { query, headers });
    resources.push(...page.items);
    next = page.continue;
  } while (next);
  return resources;
}

function AllOwnersDialog(props: { things: string; load: () => Promise<Row[]>; onClose: () => void }) {
  const [result, setResult] = useState<{ rows?: Row[]; error?: unknown }>({});
  useEffect(() => {
    props.load().then((rows) => setResult({ rows }), (error) => setResult({ error }));
  }, []);
  const title = `The ${props.things} of all owners`;
  return (
    <Dialog title={title} wide onClose={props.onClose}>
      <Problem error={result.error} />
      {!result.rows && !result.error && <Loading />}
      {result.rows && (
        <Table
          label={title}
          columns={columns}
          rows={result.rows}
          rowKey={(_, index) => index}
          rowsMax={rowsMax}
        />
      )}
    </Dialog>
  );
}

function OwnersNotice(props: { things: string; owners: readonly string[] | undefined; load: () => Promise<Row[]> }) {
  const { things, owners = [], load } = props;
  const [isOpen, setOpen] = useState(false);
  if (owners.length === 0) return null;
  const unnamed = owners.length - namedOwnersMax;
  const names = owners.slice(0, namedOwnersMax).join(", ") + (unnamed > 0 ? ` and ${unnamed} more` : "");
  return (
    <>
      <Notice>
        The {things} of other owners ({names}) are not shown.{" "}
        <Button look="quiet" onClick={() => setOpen(true)}>Show all owners</Button>
      </Notice>
      {isOpen && <AllOwnersDialog things={things} load={load} onClose={() => setOpen(false)} />}
    </>
  );
}

/** Returns the other owners that have resources of a kind, or workloads. Only administrators ask. */
function useOtherOwners(kinds?: string, selector?: string): string[] | undefined {
  const path = session.isAdministrator ? "/v1/other-owners" : undefined;
  return useFetch<Schemas["OwnerList"]>(path, { query: { kinds, selector } }).data?.items;
}

/** The notice for a list of the resources of one kind, or of those that match a selector. */
export function OtherOwnersResources(props: { kind: Kind; things?: string; selector?: string }) {
  const { kind, things = kind.plural, selector } = props;
  const rowOf = (resource: Resource): Row => ({
    owner: resource.metadata.owner ?? "",
    kind: resource.kind,
    name: resource.metadata.name,
    state: resource.status?.phase ?? "",
    page: hrefOf(resource),
  });
  const load = async () => (await loadResources(kind.path, selector)).map(rowOf);
  return <OwnersNotice things={things} owners={useOtherOwners(kind.plural, selector)} load={load} />;
}

/** The notice for the list of workloads. */
export function OtherOwnersWorkloads() {
  const load = async () => {
    const { items } = await client.request<Schemas["WorkloadList"]>("GET", "/v1/workloads", { headers });
    return items.map(({ owner = "", kind, name, state }) => {
      return { owner, kind, name, state, page: hrefOf({ kind, metadata: { name } }) };
    });
  };
  return <OwnersNotice things="workloads" owners={useOtherOwners()} load={load} />;
}

async function loadTrash(): Promise<Row[]> {
  const { items } = await client.request<Schemas["Trash"]>("GET", "/v1/trash", { headers });
  return items.map(({ owner, kind, name }) => ({ owner, kind, name, state: "Deleted", page: href("trash") }));
}

/** The notice for the trash. */
export function OtherOwnersTrash() {
  const [owners, setOwners] = useState<string[]>();
  useEffect(() => {
    if (!session.isAdministrator) return;
    const othersIn = (rows: Row[]) => new Set(rows.map(({ owner }) => owner).filter((each) => each !== session.owner));
    // The page shows the error of its own request.
    loadTrash().then((rows) => setOwners([...othersIn(rows)].sort()), () => setOwners([]));
  }, []);
  return <OwnersNotice things="deleted resources" owners={owners} load={loadTrash} />;
}
