import { CSSProperties, KeyboardEvent, MouseEvent, useEffect, useLayoutEffect, useRef, useState } from "react";
import type { LogBuffer, Rows } from "./buffer";
import { LogRow, rowCharactersMax, RowStyle } from "./LogRow";

const rowHeight = 18;
/** Browsers cut elements off at 17 million pixels or fewer when zoomed. Beyond this, a pixel stands for several. */
const heightMax = 6_000_000;
const spareRows = 30;

interface Props extends RowStyle {
  label: string;
  buffer: LogBuffer;
  rows: Rows;
  count: number;
  follows: boolean;
  onFollow: (follows: boolean) => void;
  /** The index of the line that is picked, and kept in view when it changes. */
  current?: number;
  onCurrent: (index: number | undefined) => void;
  onOpen: (index: number) => void;
}

const clamp = (value: number, max: number) => Math.max(0, Math.min(value, max));

/** Draws the rows that are in view. */
export function LogViewport(props: Props) {
  const { label, buffer, rows, count, follows, onFollow, current, onCurrent, onOpen, ...style } = props;
  const element = useRef<HTMLDivElement>(null);
  const [height, setHeight] = useState(0);
  // By line rather than by pixel, so that the view stays when lines come, go, or are filtered.
  const [anchor, setAnchor] = useState({ index: 0, fraction: 0 });
  const expectedScroll = useRef(0);

  const pageRows = height / rowHeight;
  const topMax = Math.max(0, count - pageRows);
  const fullHeight = Math.min(count * rowHeight, heightMax);
  const pixelsPerRow = topMax > 0 ? (fullHeight - height) / topMax : rowHeight;
  const top = follows ? topMax : clamp(rows.rowOf(anchor.index) + anchor.fraction, topMax);
  const scrollTop = top * pixelsPerRow;

  function moveTo(row: number) {
    const clamped = clamp(row, topMax);
    setAnchor({ index: rows.indexAt(Math.floor(clamped)) ?? 0, fraction: clamped % 1 });
  }

  useEffect(() => {
    const observer = new ResizeObserver(() => setHeight(element.current?.clientHeight ?? 0));
    if (element.current) observer.observe(element.current);
    return () => observer.disconnect();
  }, []);

  useLayoutEffect(() => {
    // Setting it without need would interrupt the user's smooth scrolling.
    if (!element.current || Math.abs(expectedScroll.current - scrollTop) < 1) return;
    element.current.scrollTop = scrollTop;
    expectedScroll.current = element.current.scrollTop;
  });

  // The row at the top while following is where the view stays when following stops.
  const lastTop = useRef(top);
  useLayoutEffect(() => {
    if (follows) lastTop.current = top;
  });
  const shown = useRef({ current, follows, rows });
  useLayoutEffect(() => {
    const before = shown.current;
    shown.current = { current, follows, rows };
    if (follows) return;
    const hasStopped = before.follows && !Number.isNaN(lastTop.current);
    const from = hasStopped ? lastTop.current : top;
    const row = current !== undefined && (current !== before.current || rows !== before.rows)
      ? rows.rowOf(current)
      : NaN;
    if (row < from - 1 || row > from + pageRows) moveTo(row - pageRows / 2);
    else if (row < from || row + 1 > from + pageRows) moveTo(row < from ? row : row + 1 - pageRows);
    else if (hasStopped) moveTo(from);
  });

  function onScroll() {
    const position = element.current?.scrollTop ?? 0;
    if (Math.abs(position - expectedScroll.current) < 1) return;
    expectedScroll.current = position;
    lastTop.current = NaN;
    moveTo(position / pixelsPerRow);
    onFollow(position >= fullHeight - height - 2);
  }

  function onKeyDown(event: KeyboardEvent) {
    const page = Math.max(1, Math.floor(pageRows) - 1);
    const picked = current === undefined ? NaN : rows.rowOf(current);
    const row = picked >= top - 1 && picked <= top + pageRows ? picked : Math.min(count, Math.floor(top + pageRows));
    const steps: Record<string, number> = { ArrowUp: -1, ArrowDown: 1, PageUp: -page, PageDown: page, Home: -count };
    const step = steps[event.key];
    if (step !== undefined) onCurrent(rows.indexAt(clamp(row + step, count - 1)));
    else if (event.key === "End") onFollow(true);
    else if (event.key === "Enter" && current !== undefined) onOpen(current);
    else return;
    event.preventDefault();
  }

  const onRow = (action: (index: number) => void) => (event: MouseEvent) => {
    const line = event.target instanceof Element && event.target.closest<HTMLElement>(".log-row")?.dataset.line;
    if (line) action(Number(line) - 1);
  };

  const first = Math.max(0, Math.floor(top) - spareRows);
  const indexes = Array.from(
    { length: clamp(Math.ceil(top + pageRows) + spareRows, count) - first },
    (_, place) => rows.indexAt(first + place) ?? 0,
  );
  const digits = String(buffer.end).length;
  const columns = digits + 8 + (style.hasTimes ? 24 : 0) + buffer.sourceLength +
    Math.min(buffer.textLength, rowCharactersMax + 32);
  const widths = { "--log-digits": `${digits}ch`, "--log-source": `${buffer.sourceLength + 1}ch` } as CSSProperties;
  return (
    <div
      ref={element}
      className="log-viewport"
      role="log"
      aria-label={label}
      aria-live="off"
      tabIndex={0}
      onScroll={onScroll}
      onKeyDown={onKeyDown}
      onClick={onRow(onCurrent)}
      onDoubleClick={onRow(onOpen)}
    >
      <div className="log-sheet" style={{ ...widths, height: fullHeight, width: `${columns}ch` }}>
        <div style={{ position: "relative", top: Math.round(scrollTop - (top - first) * rowHeight) }}>
          {indexes.map((index) => (
            <LogRow key={index} buffer={buffer} index={index} isCurrent={index === current} {...style} />
          ))}
        </div>
      </div>
    </div>
  );
}
