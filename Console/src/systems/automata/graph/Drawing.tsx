import { memo } from "react";
import { shortened } from "./diagram";
import { arrowhead, curve } from "./geometry";
import type { Placed } from "./layout";
import { type Route, text } from "./routes";

interface Look {
  /** Only the one that the keys act on has an id. */
  id: string | undefined;
  isSelected: boolean;
  withText: boolean;
}

/** Keys are `KIND:NAME`. */
const nameIn = (key: string) => key.slice(key.indexOf(":") + 1);

export const ShapeDrawing = memo(function ShapeDrawing(props: Look & { placed: Placed; isTarget: boolean }) {
  const { id, isSelected, isTarget, withText, placed: { shape, box: { x, y, width, height }, hasChildren } } = props;
  const { kind, name } = shape.part;
  const isPlain = !hasChildren && shape.lines.length === 0;
  const classes = ["graph-shape", hasChildren && "compound", shape.region && "region", isTarget && "target"];
  const lineAt = (index: number) => text.header + 16 + index * text.lineHeight;
  return (
    <g
      id={id}
      role="option"
      aria-label={`${kind === "state" ? "State" : "Automaton"} ${name}`}
      aria-selected={isSelected}
      data-key={shape.key}
      className={classes.filter(Boolean).join(" ")}
      transform={`translate(${x},${y})`}
    >
      <rect className="graph-box" width={width} height={height} rx={kind === "state" ? 9 : 3} />
      {shape.initial && <path className="graph-initial" d="M-13,15a4,4 0 1 0 0,.01zM-13,15H-6v-3l6,3l-6,3v-3" />}
      {withText && (
        <>
          {shape.final && <rect className="graph-rule" x={3} y={3} width={width - 6} height={height - 6} rx={6} />}
          {!isPlain && !shape.region && <path className="graph-rule" d={`M0,${text.header}H${width}`} />}
          <text
            className="graph-title"
            x={isPlain && !shape.badge ? width / 2 : 12}
            y={isPlain ? height / 2 + 4.5 : 19.5}
            textAnchor={isPlain && !shape.badge ? "middle" : "start"}
          >
            {shortened(name)}
          </text>
          {shape.badge && <text x={width - 12} y={19} textAnchor="end">{shape.badge}</text>}
          {shape.lines.map((line, index) => <text key={index} x={12} y={lineAt(index)}>{line}</text>)}
          {kind === "automaton" && <text className="graph-now" x={width} y={-5} textAnchor="end" />}
          <circle className="graph-breakpoint" cx={width - 2} cy={2} r={5} />
        </>
      )}
    </g>
  );
});

export const LineDrawing = memo(function LineDrawing({ id, isSelected, withText, route }: Look & { route: Route }) {
  const { arrow, points, label } = route;
  const name = arrow.part.kind === "wire" ? `Wire ${arrow.lines.join(" ")}` : `Transition ${arrow.part.name}`;
  const path = curve(points);
  return (
    <g
      id={id}
      role="option"
      aria-label={`${name} from ${nameIn(arrow.from)} to ${nameIn(arrow.to)}`}
      aria-selected={isSelected}
      data-key={arrow.key}
      className={`graph-arrow${arrow.disabled ? " disabled" : ""}${arrow.dashed ? " dashed" : ""}`}
    >
      <path className="graph-line" d={path} />
      {withText && (
        <>
          <path className="graph-reach" d={path} />
          <path className="graph-head" d={arrowhead(points)} />
          <g transform={`translate(${label.x},${label.y})`}>
            <rect className="graph-label" width={label.width} height={label.height} rx={4} />
            {arrow.lines.map((line, index) => (
              <text key={index} x={label.width / 2} y={13 + index * text.lineHeight}>{line}</text>
            ))}
            <circle className="graph-breakpoint" cx={-4} cy={9} r={5} />
          </g>
        </>
      )}
    </g>
  );
});
