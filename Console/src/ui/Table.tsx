import { type KeyboardEvent, memo, type ReactNode, useEffect, useLayoutEffect, useRef, useState } from "react";

export interface Column<Row> {
  title: string;
  cell: (row: Row) => ReactNode;
  /** In pixels; columns without a width share the rest. */
  width?: number;
  align?: "right";
  /** Left out when the table is narrower than this many pixels. */
  from?: number;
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
  /** Called with the rows that are drawn. */
  onShown?: (rows: readonly Row[]) => void;
}

/** As in ui.css. */
const rowHeight = 30;
const spareRows = 4;
/** Rows are added in groups, so that most frames of scrolling render nothing. */
const groupRows = 12;

function PlainLine<Row>({ row, columns, index }: { row: Row; columns: readonly Column<Row>[]; index: number }) {
  return (
    <tr aria-rowindex={index + 2}>
      {columns.map((column) => <td key={column.title} className={column.align}>{column.cell(row)}</td>)}
    </tr>
  );
}
const Line = memo(PlainLine) as typeof PlainLine;

/** Draws only the rows in view. Up and down move between the rows' first links or buttons. */
export function Table<Row>({ label, columns, rows, rowKey, empty, rowsMax, onShown }: TableProps<Row>) {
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
  useEffect(() => onShown?.(shown));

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
            {fitting.map(({ title, width, align }) => (
              <th key={title} scope="col" className={align} style={{ width }}>{title}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {first > 0 && <tr aria-hidden style={{ height: first * rowHeight }} />}
          {shown.map((row, at) => (
            <Line key={rowKey(row, first + at)} row={row} columns={kept.current} index={first + at} />
          ))}
          {below > 0 && <tr aria-hidden style={{ height: below * rowHeight }} />}
        </tbody>
      </table>
    </div>
  );
}

function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  const target = event.target as HTMLElement;
  if (!["ArrowDown", "ArrowUp"].includes(event.key) || target.matches("input, select")) return;
  const row = target.closest("tr");
  const next = !row
    ? event.currentTarget.querySelector("tbody")
    : event.key === "ArrowDown"
    ? row.nextElementSibling
    : row.previousElementSibling;
  const stop = next?.querySelector<HTMLElement>("a, button");
  if (!stop) return;
  event.preventDefault();
  stop.focus({ preventScroll: true });
  stop.scrollIntoView({ block: "nearest" });
}
