// Selecting rows of a table, and doing one thing to all of them.
import { type FormEvent, type ReactNode, useEffect, useRef, useState } from "react";
import type { Tone } from "@/data/status";
import { Badge, Button, Notice } from "./basics";
import { awaitsApproval, Command, currentCommand, toast } from "./command";
import { Dialog } from "./Dialog";
import { errorText, number } from "./format";

export interface Selection<Row> {
  /** Selected rows that a filter hides are left out, so that no action reaches what is not listed. */
  rows: readonly Row[];
  has(row: Row): boolean;
  set(rows: readonly Row[], isSelected: boolean): void;
  nameOf(row: Row): string;
}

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
      for (const row of changed) next[isSelected ? "add" : "delete"](keyOf(row));
      return next;
    });
  return { rows: keys.size > 0 ? rows.filter(has) : [], has, set, nameOf };
}

/** Put it before the table, where the keyboard finds it. It is shown below, so that the rows do not move. */
export function SelectionBar<Row>({ selection, children }: { selection: Selection<Row>; children: ReactNode }) {
  const isEmpty = selection.rows.length === 0;
  // The bar goes after an action, and the focus with it.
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
  /** Its rows as they are when the dialog opens. Those that succeed are deselected. */
  selection: Selection<Row>;
  /** Such as `Stop`, `Stopped` and `3 workloads`. */
  verb: string;
  done: string;
  subject: string;
  danger?: boolean;
  /** What happens to a row; rows with the same text are listed together. */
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

/** Asks, then acts on one row after the other. It stays open to report the rows that failed. */
export function BulkDialog<Row>(props: BulkDialogProps<Row>) {
  const [{ selection: { rows, nameOf, set }, verb, done, subject, danger, effectOf, command, run }] = useState(props);
  const [finished, setFinished] = useState<number>();
  const [failures, setFailures] = useState<Failure[]>();
  const isOpen = useRef(true);
  useEffect(() => () => void (isOpen.current = false), []);

  async function submit(event: FormEvent) {
    event.preventDefault();
    if (finished !== undefined) return;
    currentCommand.set(command);
    const failed: Failure[] = [];
    for (const [index, row] of rows.entries()) {
      if (!isOpen.current) return;
      setFinished(index);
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
  const groups = new Map<string, string[]>();
  for (const row of rows) {
    const effect = effectOf?.(row) ?? "";
    if (!groups.get(effect)?.push(nameOf(row))) groups.set(effect, [nameOf(row)]);
  }
  return (
    <Dialog title={`${verb} ${subject}?`} onClose={props.onClose}>
      <form className="stack" onSubmit={submit}>
        {[...groups].map(([effect, names]) => (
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
        {finished !== undefined && <Notice tone="busy">{number(finished)} of {number(rows.length)} done</Notice>}
        <div className="row actions">
          <Button onClick={props.onClose}>Cancel</Button>
          <Button type="submit" look={danger ? "danger" : "primary"} aria-busy={finished !== undefined}>{verb}</Button>
        </div>
      </form>
    </Dialog>
  );
}
