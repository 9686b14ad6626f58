// Lets the user select rows of a table and apply one action to all of them.
import { type FormEvent, type ReactNode, useEffect, useRef, useState } from "react";
import type { Tone } from "@/data/status";
import { Badge, Button, Notice } from "./basics";
import { awaitsApproval, Command, currentCommand, toast } from "./command";
import { Dialog } from "./Dialog";
import { errorText, number } from "./format";

/** The selected rows of a table, with functions to test and change the selection. */
export interface Selection<Row> {
  /** The selected rows. Rows that a filter hides are left out, so that no action affects a row that is not listed. */
  rows: readonly Row[];
  has(row: Row): boolean;
  set(rows: readonly Row[], isSelected: boolean): void;
  nameOf(row: Row): string;
}

/** Keeps track of the selected rows. `keyOf` identifies a row, and `nameOf` names it for the user. */
export function useSelection<Row>(
  rows: readonly Row[],
  keyOf: (row: Row) => string,
  nameOf = keyOf,
): Selection<Row> {
  const [keys, setKeys] = useState<ReadonlySet<string>>(new Set());
  const has = (row: Row) => keys.has(keyOf(row));
  const set = (changed: readonly Row[], isSelected: boolean) =>
    setKeys((last) => {
      const next = new Set(last);
      for (const row of changed) {
        if (isSelected) next.add(keyOf(row));
        else next.delete(keyOf(row));
      }
      return next;
    });
  return { rows: keys.size > 0 ? rows.filter(has) : [], has, set, nameOf };
}

/**
 * Shows the number of selected rows, and the actions in `children`. Put it before the table, where the keyboard reaches
 * it first. It is drawn below the table, so that the rows do not move when it appears.
 */
export function SelectionBar<Row>({ selection, children }: { selection: Selection<Row>; children: ReactNode }) {
  const isEmpty = selection.rows.length === 0;
  // The bar disappears after an action. If it had the focus, the focus moves to the page.
  useEffect(() => {
    if (isEmpty && document.activeElement === document.body) document.querySelector("main")?.focus();
  }, [isEmpty]);
  if (isEmpty) return null;
  return (
    <div className="toolbar selection" role="group" aria-label="Selection">
      <strong>{number(selection.rows.length)} selected</strong>
      {children}
      <Button className="actions" look="quiet" onClick={() => selection.set(selection.rows, false)}>Clear</Button>
    </div>
  );
}

interface BulkDialogProps<Row> {
  /** The dialog acts on the rows that are selected when it opens, and deselects those that succeed. */
  selection: Selection<Row>;
  /** The action, such as `Stop`. */
  verb: string;
  /** The word that reports success, such as `Stopped`. */
  done: string;
  /** A description of the rows, such as `3 workloads`. */
  subject: string;
  danger?: boolean;
  /** Describes what happens to a row. Rows with the same description are listed together. */
  effectOf?: (row: Row) => string;
  command: readonly string[];
  run: (row: Row) => Promise<unknown>;
  onClose: () => void;
  children?: ReactNode;
}

interface Failure {
  name: string;
  tone: Tone;
  text: string;
}

const namesMax = 20;
const commandWordsMax = 24;

/** Asks for confirmation, then acts on one row after the other. It stays open to report the rows that failed. */
export function BulkDialog<Row>(props: BulkDialogProps<Row>) {
  // The first props are kept, because the selection shrinks while the action runs.
  const [initialProps] = useState(props);
  const { selection, verb, done, subject, danger, effectOf, command, run } = initialProps;
  const { rows, nameOf, set } = selection;
  const [finishedCount, setFinishedCount] = useState<number>();
  const [failures, setFailures] = useState<Failure[]>();
  const isOpen = useRef(true);
  useEffect(() => () => void (isOpen.current = false), []);

  async function submit(event: FormEvent) {
    event.preventDefault();
    if (finishedCount !== undefined) return;
    currentCommand.set(command);
    const failed: Failure[] = [];
    for (const [index, row] of rows.entries()) {
      if (!isOpen.current) return;
      setFinishedCount(index);
      try {
        await run(row);
        set([row], false);
      } catch (error) {
        failed.push({ name: nameOf(row), tone: awaitsApproval(error) ? "warn" : "bad", text: errorText(error) });
      }
    }
    if (failed.length > 0) return setFailures(failed);
    toast(`${done} ${subject}`);
    props.onClose();
  }

  if (failures) {
    return (
      <Dialog title={`${done} ${number(rows.length - failures.length)} of ${subject}`} onClose={props.onClose}>
        <ul className="outcomes" tabIndex={0} aria-label="Failures">
          {failures.map(({ name, tone, text }, index) => (
            <li key={index}>
              <Badge tone={tone}>{name}</Badge> {text}
            </li>
          ))}
        </ul>
        <Button className="actions" look="primary" autoFocus onClick={props.onClose}>Done</Button>
      </Dialog>
    );
  }
  const namesByEffect = new Map<string, string[]>();
  for (const row of rows) {
    const effect = effectOf?.(row) ?? "";
    const names = namesByEffect.get(effect) ?? [];
    names.push(nameOf(row));
    namesByEffect.set(effect, names);
  }
  return (
    <Dialog title={`${verb} ${subject}?`} onClose={props.onClose}>
      <form className="stack" onSubmit={submit}>
        {[...namesByEffect].map(([effect, names]) => (
          <p key={effect} className="effect">
            <strong>
              {names.slice(0, namesMax).join(", ")}
              {names.length > namesMax && ` and ${number(names.length - namesMax)} more`}
            </strong>
            {effect}
          </p>
        ))}
        {props.children}
        {command.length <= commandWordsMax && <Command words={command} />}
        {finishedCount !== undefined && (
          <Notice tone="busy">{number(finishedCount)} of {number(rows.length)} done</Notice>
        )}
        <div className="row actions">
          <Button onClick={props.onClose}>Cancel</Button>
          <Button type="submit" look={danger ? "danger" : "primary"} aria-busy={finishedCount !== undefined}>
            {verb}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
