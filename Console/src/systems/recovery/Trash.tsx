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
import { OtherOwnersTrash } from "@/parts/OtherOwners";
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
type Pending = NonNullable<Schemas["Trash"]["pending"]>[number];

const titleOf = ({ kind, name }: Item | Pending) => `${kind.toLowerCase()}/${name}`;
const pendingTitleOf = (pending: Pending) => `${titleOf(pending)} on ${pending.node}`;
const erase = ({ id }: Item) => client.call("DELETE /v1/trash/{id}", { params: { id } });
const restore = ({ id }: Item, name?: string) =>
  client.call("POST /v1/trash/{id}/restore", { params: { id }, query: { name } });
const eraseWarning = ({ bytes: size }: Item) => `Its data (${bytes(size)}) is erased permanently.`;
const mayRestore = ({ kind }: Item) => can("apply", kind);
const mayErase = ({ kind }: Item) => can("delete", kind);

/**
 * Hides the items that are being restored. The API lists an item until its data has moved back, which happens after its
 * resource has been declared again.
 */
function withoutRestored(items: readonly Item[]): Item[] {
  const resources = session.kinds.flatMap(({ kind }) => resourcesOf(kind));
  const declared = new Set(resources.filter(({ metadata }) => !metadata.deletedAt).map(({ metadata }) => metadata.uid));
  return items.filter(({ id }) => !declared.has(id));
}

const itemColumns: Column<Item>[] = [
  {
    title: "Name",
    cell: ({ name, saved }) => <span title={name}>{saved ? `${name} (copy saved before an update)` : name}</span>,
    sortBy: ({ name }) => name,
  },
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
const nodeColumn: Column<Item> = {
  title: "Node",
  width: 120,
  from: 980,
  cell: (row) => row.node,
  sortBy: (row) => row.node,
};

/** The page that lists deleted resources, and restores or erases them. */
export default function Trash() {
  useSignal(changes);
  // The trash changes when resources are deleted or restored, so their counts trigger a reload.
  const version = session.kinds.map(({ kind }) => resourcesOf(kind).length).join();
  const { data, error, reload } = useFetch<Schemas["Trash"]>("/v1/trash", { version });
  const { dialog, open, close, confirm } = useDialog(reload);
  const [filter, setFilter] = useParameter("filter");
  useCommand(["trash", "list"]);
  const items = withoutRestored(data?.items ?? []).reverse();
  const rows = matching(items, filter, (item) => ({ text: titleOf(item) }));
  const selection = useSelection(rows, ({ id }) => id, titleOf);
  const actionsColumn: Column<Item> = {
    title: "Actions",
    width: 166,
    cell: (item) => (
      <div className="row">
        {mayRestore(item) && (
          <Button onClick={() => open(<RestoreDialog item={item} onClose={close} />)}>Restore</Button>
        )}
        {mayErase(item) && (
          <Button
            onClick={() =>
              confirm("Erase", titleOf(item), eraseWarning(item), ["trash", "purge", item.id], () => erase(item))}
          >
            Erase
          </Button>
        )}
      </div>
    ),
  };
  const bulkProps = { selection, subject: counted(selection.rows.length, "item"), onClose: close };
  const ids = selection.rows.map(({ id }) => id);
  const eraseSelected = () =>
    open(
      <BulkDialog {...bulkProps} verb="Erase" done="Erased" danger command={["trash", "purge", ...ids]} run={erase}>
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
      {!!data?.pending?.length && (
        <Notice tone="warn">
          These deletions wait for their nodes: {data.pending.map(pendingTitleOf).join(", ")}.
        </Notice>
      )}
      <OtherOwnersTrash />
      <SelectionBar selection={selection}>
        <Button onClick={eraseSelected}>Erase</Button>
      </SelectionBar>
      {!data && !error && <Loading />}
      {data && (
        <Table
          label="Trash"
          columns={[...itemColumns, ...session.isCluster ? [nodeColumn] : [], actionsColumn]}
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

function RestoreDialog({ item, onClose }: { item: Item; onClose: () => void }) {
  const [enteredName, setEnteredName] = useState(item.name);
  const name = enteredName.trim();
  const newName = name === item.name ? undefined : name;
  const submit = async () => {
    const { kind, metadata } = await restore(item, newName);
    toast(`Restored ${label(kind).toLowerCase()} ${metadata.name}`);
  };
  const isTaken = resourceOf(item.kind, name) !== undefined;
  return (
    <FormDialog
      title={`Restore ${titleOf(item)}`}
      submit="Restore"
      command={["trash", "restore", item.id, ...newName ? ["--as", newName] : []]}
      onSubmit={submit}
      onClose={onClose}
    >
      <Field
        label="Restore as"
        hint={isTaken ? "This name is in use. Enter another one." : "It comes back with its data."}
      >
        <input required value={enteredName} onChange={({ target }) => setEnteredName(target.value)} />
      </Field>
    </FormDialog>
  );
}
