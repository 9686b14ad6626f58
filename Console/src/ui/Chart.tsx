import { useEffect, useRef, useState } from "react";
import { number } from "./format";

export interface ChartProps {
  label: string;
  /** Ascending in x. */
  points: readonly (readonly [x: number, y: number])[];
  /** Holds each value until the next, as for inputs and switches. */
  stepped?: boolean;
  /** Default: from the first to the last point. */
  range?: readonly [number, number];
  /** Marks this x, and shows the value there. */
  cursor?: number;
  fromZero?: boolean;
  format?: (y: number) => string;
  height?: number;
}

/** One series, with its current value. Several stand in a `<div className="charts">`. */
export function Chart({ label, points, stepped, range, cursor, fromZero, format = number, height = 64 }: ChartProps) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const [pointer, setPointer] = useState<number>();
  const [left, right] = range ?? [points[0]?.[0] ?? 0, points.at(-1)?.[0] ?? 1];
  const marked = pointer ?? cursor;
  let [low, high] = fromZero ? [0, 0] : [Infinity, -Infinity];
  let value: number | undefined;
  for (const [x, y] of points) {
    if (marked === undefined || x <= marked) value = y;
    if (isFinite(y)) [low, high] = [Math.min(low, y), Math.max(high, y)];
  }

  useEffect(() => {
    const element = canvas.current;
    const context = element?.getContext("2d");
    if (!element || !context) return;
    const width = element.clientWidth;
    [element.width, element.height] = [width * devicePixelRatio, height * devicePixelRatio];
    context.scale(devicePixelRatio, devicePixelRatio);
    const across = (x: number) => (x - left) / (right - left || 1) * width;
    const down = (y: number) => height - 3 - (y - low) / (high - low || 1) * (height - 6);
    const finite = points.filter(([, y]) => isFinite(y));
    if (finite.length === 0) return;
    context.strokeStyle = context.fillStyle = getComputedStyle(element).color;
    context.lineWidth = 1.5;
    context.lineJoin = "round";
    let last = finite[0];
    for (const point of finite) {
      if (stepped) context.lineTo(across(point[0]), down(last[1]));
      context.lineTo(across(point[0]), down(point[1]));
      last = point;
    }
    const end = stepped ? width : across(last[0]);
    context.lineTo(end, down(last[1]));
    context.stroke();
    context.lineTo(end, height);
    context.lineTo(across(finite[0][0]), height);
    context.globalAlpha = 0.1;
    context.fill();
    context.globalAlpha = 0.7;
    if (marked !== undefined) context.fillRect(across(marked), 0, 1, height);
  });

  return (
    <figure className="chart">
      <figcaption className="row">
        <span className="muted">{label}</span>
        <strong>{value === undefined ? "–" : format(value)}</strong>
        {low < high && <small className="actions">{format(low)} to {format(high)}</small>}
      </figcaption>
      <canvas
        ref={canvas}
        aria-hidden
        style={{ height }}
        onPointerMove={({ nativeEvent, currentTarget }) =>
          setPointer(left + nativeEvent.offsetX / currentTarget.clientWidth * (right - left))}
        onPointerLeave={() => setPointer(undefined)}
      />
    </figure>
  );
}

/** The values of the last five minutes, sampled each second. */
export function useSeries(value: number | undefined): ChartProps["points"] {
  const [points, setPoints] = useState<ChartProps["points"]>([]);
  const latest = useRef(value);
  latest.current = value;
  useEffect(() => {
    const sample = () => {
      const y = latest.current;
      if (y !== undefined) setPoints((last) => [...last.slice(-299), [Date.now(), y]]);
    };
    sample();
    const timer = setInterval(sample, 1000);
    return () => clearInterval(timer);
  }, [value === undefined]);
  return points;
}
