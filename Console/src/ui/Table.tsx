import {
  type KeyboardEvent,
  memo,
  type ReactNode,
  useCallback,
  useEffect,
  useLayoutEffect,
  useRef,
  useState,
} from "react";
import down from "bootstrap-icons/svg/arrow-down.svg";
import up from "bootstrap-icons/svg/arrow-up.svg";
import { Icon } from "./basics";
import type { Selection } from "./selection";
import { type Order, type SortValue, useSorting } from "./sorting";

export interface Column<Row> {
  title: string;
  cell: (row: Row) => ReactNode;
  /** In pixels; columns without a width share the rest. */
  width?: number;
  align?: "right";
  /** Left out when the table is narrower than this many pixels. */
  from?: number;
  /** Makes the table sortable by this column. */
  sortBy?: (row: Row) => SortValue;
  /** Its values are current only for rows that `useLive` is given. */
  isLive?: boolean;
}

interface TableProps<Row> {
  label: string;
  columns: readonly Column<Row>[];
  rows: readonly Row[];
  rowKey: (row: Row, index: number) => string | number;
  /** Shown in place of a table without rows. */
  empty?: ReactNode;
  /** Scrolls beyond so many rows; without it the table fills its parent, a `.fill`. */
  rowsMax?: number;
  /** Adds a column of checkboxes. */
  selection?: Selection<Row>;
  /** Called with the rows that are drawn, and the column that they are sorted by. */
  onShown?: (rows: readonly Row[], sortedBy?: Column<Row>) => void;
}

/** As in ui.css. */
const rowHeight = 30;
const spareRows = 4;
/** Rows are added in groups, so that most frames of scrolling render nothing. */
const groupRows = 12;

interface LineProps<Row> {
  row: Row;
  columns: readonly Column<Row>[];
  index: number;
  /** Without a name the row cannot be selected. */
  name?: string;
  isSelected?: boolean;
  onSelect: (row: Row, isSelected: boolean) => void;
}

function PlainLine<Row>({ row, columns, index, name, isSelected, onSelect }: LineProps<Row>) {
  return (
    <tr aria-rowindex={index + 2} className={isSelected ? "selected" : undefined}>
      {name !== undefined && (
        <td className="select">
          <input
            type="checkbox"
            aria-label={`Select ${name}`}
            checked={isSelected}
            onChange={({ target }) => onSelect(row, target.checked)}
          />
        </td>
      )}
      {columns.map((column) => <td key={column.title} className={column.align}>{column.cell(row)}</td>)}
    </tr>
  );
}
const Line = memo(PlainLine) as typeof PlainLine;

function Heading<Row>({ column, order, onSort }: { column: Column<Row>; order?: Order; onSort: () => void }) {
  const { title, width, align, sortBy } = column;
  const direction = order?.title === title ? order.direction : undefined;
  return (
    <th scope="col" className={align} style={{ width }} aria-sort={direction}>
      {!sortBy ? title : (
        <button type="button" className="sort" onClick={onSort}>
          {title}
          {direction && <Icon icon={direction === "ascending" ? up : down} />}
        </button>
      )}
    </th>
  );
}

function SelectAll<Row>({ rows, selection }: { rows: readonly Row[]; selection: Selection<Row> }) {
  const count = selection.rows.length;
  return (
    <th scope="col" className="select">
      <input
        ref={(input) => input && (input.indeterminate = count > 0 && count < rows.length)}
        type="checkbox"
        aria-label="Select all"
        checked={count > 0 && count === rows.length}
        onChange={({ target }) => selection.set(rows, target.checked)}
      />
    </th>
  );
}

/** Draws only the rows in view. Up and down move between the rows' first links or buttons. */
export function Table<Row>(props: TableProps<Row>) {
  const { label, columns, rowKey, empty, rowsMax, selection, onShown } = props;
  const { rows, column: sortedBy, order, cycle } = useSorting(props.rows, columns, rowsMax ? label : undefined);
  // The same function in every render, so that unchanged rows are not drawn again.
  const latest = useRef(selection);
  latest.current = selection;
  const onSelect = useCallback((row: Row, isSelected: boolean) => latest.current?.set([row], isSelected), []);
  const box = useRef<HTMLDivElement>(null);
  const [view, setView] = useState({ top: 0, count: 40, width: innerWidth });
  const measure = () => {
    if (!box.current) return;
    const { scrollTop, clientHeight, clientWidth: width } = box.current;
    const [top, count] = [
      Math.floor(scrollTop / rowHeight / groupRows) * groupRows,
      Math.ceil(clientHeight / rowHeight) + groupRows,
    ];
    setView((last) => last.top === top && last.count === count && last.width === width ? last : { top, count, width });
  };
  const isEmpty = rows.length === 0 && empty !== undefined;
  useLayoutEffect(() => {
    if (!box.current) return;
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(box.current);
    return () => observer.disconnect();
  }, [isEmpty]);
  const first = Math.max(0, Math.min(view.top, rows.length - view.count) - spareRows);
  const shown = rows.slice(first, first + view.count + 2 * spareRows);
  useEffect(() => onShown?.(shown, sortedBy));

  // The same array as long as the same columns fit, so that unchanged rows are not drawn again.
  const fitting = columns.filter((column) => (column.from ?? 0) <= view.width);
  const kept = useRef(fitting);
  if (kept.current.length !== fitting.length || fitting.some((each, at) => each !== kept.current[at])) {
    kept.current = fitting;
  }

  if (isEmpty) return <>{empty}</>;
  const below = rows.length - first - shown.length;
  return (
    <div
      ref={box}
      className="table"
      style={rowsMax ? { maxHeight: (rowsMax + 1) * rowHeight + 2, flex: "none" } : undefined}
      tabIndex={0}
      role="group"
      aria-label={label}
      onScroll={measure}
      onKeyDown={(event) => {
        const table = event.currentTarget;
        if (event.target !== table || !["Home", "End"].includes(event.key)) return moveFocus(event);
        // The browser's animation can stop halfway when rows are exchanged meanwhile.
        event.preventDefault();
        table.scrollTop = event.key === "Home" ? 0 : table.scrollHeight;
      }}
    >
      <table aria-label={label} aria-rowcount={rows.length + 1}>
        <thead>
          <tr aria-rowindex={1}>
            {selection && <SelectAll rows={rows} selection={selection} />}
            {fitting.map((column) => (
              <Heading
                key={column.title}
                column={column}
                order={order}
                onSort={() => cycle(column)}
              />
            ))}
          </tr>
        </thead>
        <tbody>
          {first > 0 && <tr aria-hidden style={{ height: first * rowHeight }} />}
          {shown.map((row, at) => (
            <Line
              key={rowKey(row, first + at)}
              row={row}
              columns={kept.current}
              index={first + at}
              name={selection?.nameOf(row)}
              isSelected={selection?.has(row)}
              onSelect={onSelect}
            />
          ))}
          {below > 0 && <tr aria-hidden style={{ height: below * rowHeight }} />}
        </tbody>
      </table>
    </div>
  );
}

function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  const target = event.target as HTMLElement;
  const isCheckbox = target.matches(".select > input");
  if (!["ArrowDown", "ArrowUp"].includes(event.key) || (target.matches("input, select") && !isCheckbox)) return;
  const row = target.closest("tbody > tr");
  const next = !row
    ? event.currentTarget.querySelector("tbody")
    : event.key === "ArrowDown"
    ? row.nextElementSibling
    : row.previousElementSibling;
  const stop = next?.querySelector<HTMLElement>(isCheckbox ? ".select > input" : "a, button");
  if (!stop) return;
  event.preventDefault();
  stop.focus({ preventScroll: true });
  stop.scrollIntoView({ block: "nearest" });
}
