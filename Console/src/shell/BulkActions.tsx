import { useState } from "react";
import trash from "bootstrap-icons/svg/trash3.svg";
import { ApiError, path } from "aether";
import { client } from "@/data/client";
import { can, hasVerb, kindOf } from "@/data/session";
import { resourceOf } from "@/data/store";
import { BulkDialog, Button, counted, label, type Selection, SelectionBar } from "@/ui";
import { deletionEffect, trashNote, usesTrash } from "./deletion";
import { controls } from "./verbs";

/** The kind and name of a resource that a bulk action applies to. */
interface Target {
  kind: string;
  name: string;
}

/** Returns the name of a resource as commands take it, such as `pod/shop`. */
export const targetName = ({ kind, name }: Target) => `${kindOf(kind)?.singular ?? kind}/${name}`;

/** Whether the user may start and stop resources of this kind. A cell is controlled through its processes. */
const mayControl = (kind: string) => can("control", kind === "Cell" ? "Process" : kind);

/** Whether the caller may do anything with a selection of this kind. */
export const hasBulkActions = (kind: string) => can("delete", kind) || (hasVerb(kind, "stop") && mayControl(kind));

/** Requests an action such as `stop` for a resource. Throws if its kind does not have that action. */
async function control({ kind, name }: Target, action: string): Promise<void> {
  const plural = kindOf(kind)?.plural ?? "";
  if (!hasVerb(kind, action)) throw new Error(`${action} is not possible for ${plural}`);
  await client.request("POST", path`/v1/${plural}/${name}/control`, { json: { action } });
}

/** Deletes a resource. One that no longer exists counts as deleted. */
async function remove({ kind, name }: Target): Promise<void> {
  try {
    await client.delete(kindOf(kind)?.plural ?? "", name);
  } catch (error) {
    // The resource may have been deleted together with its parent, earlier in the same selection.
    if (!(error instanceof ApiError && error.status === 404)) throw error;
  }
}

interface BulkActionsProps<Row> {
  selection: Selection<Row>;
  targetOf: (row: Row) => Target;
}

/** Starts, stops, restarts or deletes the selected resources. */
export function BulkActions<Row>({ selection, targetOf }: BulkActionsProps<Row>) {
  const [openVerb, setOpenVerb] = useState<string>();
  const targets = selection.rows.map(targetOf);
  const kinds = [...new Set(targets.map(({ kind }) => kind))];
  const onlyKind = kinds.length === 1 ? kindOf(kinds[0]) : undefined;
  const dialogProps = {
    selection,
    subject: counted(targets.length, onlyKind?.singular ?? "resource", onlyKind?.plural),
    command: [openVerb ?? "", ...targets.map(targetName)],
    onClose: () => setOpenVerb(undefined),
  };
  const openControl = controls.find(({ verb }) => verb === openVerb);
  const availableControls = controls.filter(({ verb }) =>
    kinds.some((kind) => hasVerb(kind, verb) && mayControl(kind))
  );
  const effectOf = (row: Row) => {
    const { kind, name } = targetOf(row);
    return deletionEffect(kind, resourceOf(kind, name));
  };
  return (
    <>
      <SelectionBar selection={selection}>
        {availableControls.map(({ verb, icon }) => (
          <Button key={verb} icon={icon} onClick={() => setOpenVerb(verb)}>{label(verb)}</Button>
        ))}
        {kinds.some((kind) => can("delete", kind)) && (
          <Button icon={trash} onClick={() => setOpenVerb("delete")}>Delete</Button>
        )}
      </SelectionBar>
      {openControl && (
        <BulkDialog
          {...dialogProps}
          verb={label(openControl.verb)}
          done={openControl.done}
          run={(row) => control(targetOf(row), openControl.verb)}
        />
      )}
      {openVerb === "delete" && (
        <BulkDialog
          {...dialogProps}
          verb="Delete"
          done="Deleted"
          danger
          effectOf={effectOf}
          run={(row) => remove(targetOf(row))}
        >
          {targets.some(({ kind, name }) => usesTrash(kind, resourceOf(kind, name))) && <small>{trashNote}</small>}
        </BulkDialog>
      )}
    </>
  );
}
