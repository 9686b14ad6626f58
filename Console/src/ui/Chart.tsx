import { type PointerEvent, useState } from "react";
import { number, time } from "./format";
import { timeTicks, valueTicks } from "./ticks";
import "./Chart.css";

/** With a peak, `y` is a mean. */
export type Point = readonly [x: number, y: number, peak?: number];

export interface Line {
  name?: string;
  /** Ascending in x. */
  points: readonly Point[];
}

export interface ChartProps {
  label: string;
  /** One line, or up to three `lines`. */
  points?: Line["points"];
  lines?: readonly Line[];
  /** Holds each value until the next, as for inputs and switches. */
  stepped?: boolean;
  /** How much of x each point stands for. Where points are further apart, the line has a gap. */
  step?: number;
  /** Default: from the first to the last point. */
  range?: readonly [number, number];
  /** Marks this x, and shows the values there. */
  cursor?: number;
  fromZero?: boolean;
  /** The value axis reaches at least this far, so that noise does not fill the chart. */
  topMin?: number;
  /** Labels both axes; x is in milliseconds since 1970. */
  axes?: boolean;
  /** 1024 for bytes. */
  base?: number;
  format?: (y: number) => string;
  /** Follows the values, such as "of 8 GiB". */
  suffix?: string;
  height?: number;
}

/** The newest point may be this old and still count as the current value. */
const delayMax = 30_000;

/** Lines with their current values, or those under the pointer. Several stand in a `<div className="charts">`. */
export function Chart(props: ChartProps) {
  const { label, step, axes, format = number, height = axes ? 96 : 64 } = props;
  const lines = props.lines ?? [{ points: props.points ?? [] }];
  const [pointer, setPointer] = useState<number>();
  const [left, right] = props.range ?? [lines[0]?.points[0]?.[0] ?? 0, lines[0]?.points.at(-1)?.[0] ?? 1];
  const marked = pointer === undefined ? props.cursor : left + pointer * (right - left);

  const [low, high] = extent(lines, props);
  const ticks = axes && low <= high ? valueTicks(low, high, props.base ?? 10, height < 90 ? 2 : 4) : [];
  const [bottom, top] = [ticks[0] ?? low, ticks.at(-1) ?? high];
  const across = (x: number) => Math.min(100, Math.max(0, (x - left) / (right - left || 1) * 100));
  const down = (y: number) => 100 - (y - bottom) / (top - bottom || 1) * 100;
  // A format that rounds may give neighbours the same label.
  const values = ticks.filter((y, index) => index === 0 || format(y) !== format(ticks[index - 1]));
  const times = ticks.length > 0 ? timeTicks(left, right) : [];

  const shown = lines.map(({ points }) => {
    const point = points[marked === undefined ? points.length - 1 : countUpTo(points, marked) - 1];
    if (!point || !step) return point;
    const isNear = marked === undefined ? right - point[0] <= 2 * step + delayMax : marked - point[0] <= step;
    return isNear ? point : undefined;
  });
  const follow = ({ clientX, currentTarget }: PointerEvent) => {
    const box = currentTarget.getBoundingClientRect();
    setPointer(Math.min(1, Math.max(0, (clientX - box.left) / box.width)));
  };

  return (
    <figure className="chart">
      <figcaption className="row">
        <span className="muted">{label}</span>
        {lines.map(({ name }, index) => (
          <span key={index} className={name && `chart-key line-${index}`}>
            {name && <span className="muted">{name + " "}</span>}
            <strong>{shown[index] ? format(shown[index]![1]) : "–"}</strong>
          </span>
        ))}
        {props.suffix && <span className="muted">{props.suffix}</span>}
        {!axes && low < high && <small className="actions">{format(low)} to {format(high)}</small>}
      </figcaption>
      <div className={axes ? "chart-area with-axes" : "chart-area"} aria-hidden>
        <div className="chart-values">
          {values.map((y) => <small key={y} style={{ top: `${down(y)}%` }}>{format(y).replace(".0 ", " ")}</small>)}
        </div>
        <div
          className="chart-plot"
          style={{ height }}
          onPointerDown={follow}
          onPointerMove={follow}
          onPointerLeave={() => setPointer(undefined)}
        >
          <svg viewBox="0 0 100 100" preserveAspectRatio="none">
            <path
              className="chart-grid"
              d={[...values.map((y) => `M0 ${down(y)}H100`), ...times.map(([x]) => `M${across(x)} 0V100`)].join("")}
            />
            {lines.map(({ points }, index) => {
              const { line, area, dots } = outline(runsOf(points, step), across, down, props.stepped);
              return (
                <g key={index} className={`line-${index}`}>
                  <path className="chart-fill" d={area} />
                  <path className="chart-line" d={line} />
                  <path className="chart-line chart-dots" d={dots} />
                </g>
              );
            })}
            {marked !== undefined && <path className="chart-mark" d={`M${across(marked)} 0V100`} />}
          </svg>
          {axes && pointer !== undefined && marked !== undefined && (
            <div className={pointer < 0.5 ? "chart-tip on-right" : "chart-tip"}>
              <small>{time((step && shown.find(Boolean)?.[0]) || marked)}</small>
              {lines.map(({ name }, index) => (
                <span key={index} className={`chart-key line-${index}`}>
                  {name} {describe(shown[index], format)}
                </span>
              ))}
            </div>
          )}
        </div>
        <div className="chart-times">
          {times.map(([x, text]) => <small key={x} style={{ left: `${across(x)}%` }}>{text}</small>)}
        </div>
      </div>
    </figure>
  );
}

function describe(point: Point | undefined, format: (y: number) => string): string {
  if (!point) return "no data";
  const [mean, peak] = [format(point[1]), format(point[2] ?? point[1])];
  return mean === peak ? mean : `${mean}, peak ${peak}`;
}

/** The lowest and highest value; the first is the greater without any. */
function extent(lines: readonly Line[], { fromZero, topMin }: ChartProps): [number, number] {
  let low = fromZero ? 0 : Infinity;
  let high = topMin ?? (fromZero ? 0 : -Infinity);
  for (const { points } of lines) {
    for (const [, y, peak = y] of points) {
      if (!isFinite(y)) continue;
      low = Math.min(low, y);
      high = Math.max(high, peak);
    }
  }
  return [low, high];
}

function countUpTo(points: readonly Point[], limit: number): number {
  const later = points.findIndex(([x]) => x > limit);
  return later < 0 ? points.length : later;
}

/** The stretches between gaps. */
function runsOf(points: readonly Point[], step = Infinity): Point[][] {
  const runs: Point[][] = [];
  let last: number | undefined;
  for (const point of points) {
    if (!isFinite(point[1])) continue;
    if (last === undefined || point[0] - last > step) runs.push([]);
    runs[runs.length - 1].push(point);
    last = point[0];
  }
  return runs;
}

/** SVG paths: the line through the values, the area below their peaks, and the points that stand alone. */
function outline(runs: Point[][], across: (x: number) => number, down: (y: number) => number, stepped?: boolean) {
  let line = "";
  let area = "";
  let dots = "";
  for (const run of runs) {
    const path = (value: (point: Point) => number) =>
      run.map((point, index) => {
        const [x, y] = [across(point[0]).toFixed(2), down(value(point)).toFixed(2)];
        return index === 0 ? `M${x} ${y}` : stepped ? `H${x}V${y}` : `L${x} ${y}`;
      }).join("") + (stepped ? "H100" : "");
    line += path(([, y]) => y);
    if (run.length === 1 && !stepped) dots += `${path(([, y]) => y)}h0`;
    area += `${path(([, y, peak]) => peak ?? y)}V100H${across(run[0][0])}Z`;
  }
  return { line, area, dots };
}
