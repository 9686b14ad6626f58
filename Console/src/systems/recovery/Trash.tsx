import { useState } from "react";
import refresh from "bootstrap-icons/svg/arrow-clockwise.svg";
import type { Schemas } from "aether";
import { client } from "@/data/client";
import { useFetch } from "@/data/fetch";
import { matching } from "@/data/filter";
import { useParameter } from "@/data/route";
import { can, session } from "@/data/session";
import { useSignal } from "@/data/signal";
import { changes, resourceOf, resourcesOf } from "@/data/store";
import { trashNote } from "@/shell/deletion";
import { Filter } from "@/shell/KindList";
import { useDialog } from "@/systems/admin/forms";
import {
  Age,
  ageOrder,
  BulkDialog,
  Button,
  bytes,
  type Column,
  counted,
  Empty,
  Field,
  FormDialog,
  label,
  Loading,
  Notice,
  PageFrame,
  Problem,
  SelectionBar,
  Table,
  toast,
  useCommand,
  useSelection,
} from "@/ui";

type Item = Schemas["Trash"]["items"][number];

const titleOf = ({ kind, name }: Item) => `${kind.toLowerCase()}/${name}`;
const erase = ({ id }: Item) => client.call("DELETE /v1/trash/{id}", { params: { id } });
const restore = ({ id }: Item, name?: string) =>
  client.call("POST /v1/trash/{id}/restore", { params: { id }, query: { name } });
const erasure = ({ bytes: size }: Item) => `Its data (${bytes(size)}) is erased permanently.`;
const mayRestore = ({ kind }: Item) => can("apply", kind);
const mayErase = ({ kind }: Item) => can("delete", kind);

/** The API lists an item until its data has moved back, which is after its resource has been declared again. */
function withoutRestored(items: readonly Item[]): Item[] {
  const resources = session.kinds.flatMap(({ kind }) => resourcesOf(kind));
  const declared = new Set(resources.filter(({ metadata }) => !metadata.deletedAt).map(({ metadata }) => metadata.uid));
  return items.filter(({ id }) => !declared.has(id));
}

const facts: Column<Item>[] = [
  { title: "Name", cell: ({ name }) => <span title={name}>{name}</span>, sortBy: ({ name }) => name },
  { title: "Kind", width: 140, from: 560, cell: ({ kind }) => label(kind), sortBy: ({ kind }) => kind },
  { title: "Size", width: 84, align: "right", from: 640, cell: (row) => bytes(row.bytes), sortBy: (row) => row.bytes },
  {
    title: "Deleted",
    width: 120,
    from: 760,
    cell: ({ deletedAt }) => <Age of={deletedAt} suffix=" ago" />,
    sortBy: ({ deletedAt }) => ageOrder(deletedAt),
  },
  {
    title: "Expires",
    width: 100,
    from: 860,
    cell: ({ expiresAt }) => <Age of={expiresAt} />,
    sortBy: ({ expiresAt }) => expiresAt,
  },
];
const node: Column<Item> = { title: "Node", width: 120, from: 980, cell: (row) => row.node, sortBy: (row) => row.node };

export default function Trash() {
  useSignal(changes);
  // The trash changes when resources go or come back.
  const version = session.kinds.map(({ kind }) => resourcesOf(kind).length).join();
  const { data, error, reload } = useFetch<Schemas["Trash"]>("/v1/trash", { version });
  const { dialog, open, close, confirm } = useDialog(reload);
  const [filter, setFilter] = useParameter("filter");
  useCommand(["trash", "list"]);
  const items = withoutRestored(data?.items ?? []).reverse();
  const rows = matching(items, filter, (item) => ({ text: titleOf(item) }));
  const selection = useSelection(rows, ({ id }) => id, titleOf);
  const action: Column<Item> = {
    title: "Actions",
    width: 166,
    cell: (item) => (
      <div className="row">
        {mayRestore(item) && <Button onClick={() => open(<Restore item={item} onClose={close} />)}>Restore</Button>}
        {mayErase(item) && (
          <Button
            onClick={() =>
              confirm("Erase", titleOf(item), erasure(item), ["trash", "purge", item.id], () => erase(item))}
          >
            Erase
          </Button>
        )}
      </div>
    ),
  };
  const bulk = { selection, subject: counted(selection.rows.length, "item"), onClose: close };
  const ids = selection.rows.map(({ id }) => id);
  const eraseSelected = () =>
    open(
      <BulkDialog {...bulk} verb="Erase" done="Erased" danger command={["trash", "purge", ...ids]} run={erase}>
        <p>Their data ({bytes(selection.rows.reduce((sum, item) => sum + item.bytes, 0))}) is erased permanently.</p>
      </BulkDialog>,
    );
  const empty = items.length > 0 ? <Empty title="Nothing matches the filter" /> : (
    <Empty title="The trash is empty">
      <p>When you delete a volume, container, image, machine, app, automaton or swarm, its data moves here.</p>
      <p>{trashNote}</p>
    </Empty>
  );
  const actions = (
    <>
      <Filter text={filter} placeholder="Name or kind" onChange={setFilter} />
      <Button look="quiet" icon={refresh} title="Refresh" onClick={reload} />
    </>
  );
  return (
    <PageFrame title="Trash" actions={actions} fills>
      <Problem error={error} />
      {!!data?.unreachable.length && (
        <Notice tone="warn">The trash of unreachable nodes is not listed: {data.unreachable.join(", ")}.</Notice>
      )}
      <SelectionBar selection={selection}>
        <Button onClick={eraseSelected}>Erase</Button>
      </SelectionBar>
      {!data ? !error && <Loading /> : (
        <Table
          label="Trash"
          columns={[...facts, ...session.isCluster ? [node] : [], action]}
          rows={rows}
          rowKey={({ id }) => id}
          selection={items.some(mayErase) ? selection : undefined}
          empty={empty}
        />
      )}
      {dialog}
    </PageFrame>
  );
}

function Restore({ item, onClose }: { item: Item; onClose: () => void }) {
  const [typed, setTyped] = useState(item.name);
  const name = typed.trim();
  const other = name === item.name ? undefined : name;
  const submit = async () => {
    const { kind, metadata } = await restore(item, other);
    toast(`Restored ${label(kind).toLowerCase()} ${metadata.name}`);
  };
  const isTaken = resourceOf(item.kind, name) !== undefined;
  return (
    <FormDialog
      title={`Restore ${titleOf(item)}`}
      submit="Restore"
      command={["trash", "restore", item.id, ...other ? ["--as", other] : []]}
      onSubmit={submit}
      onClose={onClose}
    >
      <Field
        label="Restore as"
        hint={isTaken ? "This name is in use. Enter another one." : "It comes back with its data."}
      >
        <input required value={typed} onChange={({ target }) => setTyped(target.value)} />
      </Field>
    </FormDialog>
  );
}
