import { type KeyboardEvent, type PointerEvent, useLayoutEffect, useMemo, useRef } from "react";
import fitIcon from "bootstrap-icons/svg/arrows-fullscreen.svg";
import inIcon from "bootstrap-icons/svg/zoom-in.svg";
import outIcon from "bootstrap-icons/svg/zoom-out.svg";
import type { PetriNet } from "aether/engine";
import { useSignal } from "@/data/signal";
import { Button, counted } from "@/ui";
import { around, arrowhead, curve, middle, overlaps, type Point } from "../graph/geometry";
import { useViewport } from "../graph/viewport";
import { captionsOf, type NetLayout, placeRadius } from "./netLayout";

interface NetViewProps {
  net: PetriNet;
  layout: NetLayout;
  marking: readonly number[];
  /** The transition that has led to the marking. */
  fired: number | undefined;
  flagged: readonly number[];
}

const spokenMax = 20;

/** Places are circles with their tokens, transitions are bars. */
export function NetView({ net, layout, marking, fired, flagged }: NetViewProps) {
  const frame = useRef<HTMLDivElement>(null);
  const world = useRef<SVGGElement>(null);
  const viewport = useViewport(frame, world);
  const { area, withText } = useSignal(viewport.drawn);
  const captions = useMemo(() => captionsOf(net), [net]);
  const fit = () => viewport.fit(layout.bounds);
  // Of a large net, as much as can be read.
  useLayoutEffect(() => {
    const { bounds, places: [first] } = layout;
    const [width, height] = [Math.min(bounds.width, 800), Math.min(bounds.height, 340)];
    viewport.fit({
      x: bounds.x,
      y: Math.max(bounds.y, Math.min(first.y - height / 2, bounds.y + bounds.height - height)),
      width,
      height,
    });
  }, [layout]);
  useLayoutEffect(() => {
    if (fired !== undefined) viewport.show(around(layout.transitions[fired], { width: 160, height: 80 }));
  }, [fired, layout]);

  const onKeyDown = (event: KeyboardEvent) => {
    const pan = (x: number, y: number) => () => viewport.pan({ x, y });
    const action = {
      ArrowLeft: pan(40, 0),
      ArrowRight: pan(-40, 0),
      ArrowUp: pan(0, 40),
      ArrowDown: pan(0, -40),
      "+": () => viewport.zoom(1.25),
      "-": () => viewport.zoom(0.8),
      "0": fit,
    }[event.key];
    if (!action || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    event.stopPropagation();
    action();
  };
  const onPointerMove = ({ currentTarget, pointerId, movementX: x, movementY: y }: PointerEvent) => {
    if (currentTarget.hasPointerCapture(pointerId)) viewport.pan({ x, y });
  };
  const marked = net.places.filter((_, place) => marking[place] > 0).map(({ name }) => name);
  const size = `${counted(net.places.length, "place")} and ${counted(net.transitions.length, "transition")}`;
  const tokens = marked.slice(0, spokenMax).join(", ") + (marked.length > spokenMax ? " and more" : "");
  const isDrawn = (point: Point) => overlaps(area, around(point));
  const caption = (node: number) => withText && <text className="net-caption" y={26}>{captions[node]}</text>;
  return (
    <div className="net">
      <div
        ref={frame}
        className="net-frame"
        role="img"
        aria-label={`Petri net of ${size}; tokens in ${tokens}`}
        tabIndex={0}
        onPointerDown={(event) => event.currentTarget.setPointerCapture(event.pointerId)}
        {...{ onKeyDown, onPointerMove }}
      >
        <svg>
          <g ref={world}>
            {layout.arcs.map(({ points, box, transition, count }, index) =>
              overlaps(area, box) && (
                <g key={index} className={transition === fired ? "net-arc fired" : "net-arc"}>
                  <path d={curve(points)} />
                  <path className="net-head" d={arrowhead(points)} />
                  {count > 1 && <text className="net-caption" {...middle(points[0], points[1])}>{count}</text>}
                </g>
              )
            )}
            {net.transitions.map(({ name, takes, background }, index) => {
              const at = layout.transitions[index];
              if (!isDrawn(at)) return null;
              const isEnabled = takes.every(({ place, count }) => marking[place] >= count);
              const look = index === fired ? "fired" : isEnabled ? "enabled" : "";
              return (
                <g key={index} className={`net-transition ${look}`} transform={`translate(${at.x},${at.y})`}>
                  <title>{name}</title>
                  <rect x={-4} y={-12} width={8} height={24} rx={1.5} strokeDasharray={background ? 2 : undefined} />
                  {caption(net.places.length + index)}
                </g>
              );
            })}
            {net.places.map(({ name, kind }, index) => {
              const [at, count] = [layout.places[index], marking[index]];
              if (!isDrawn(at)) return null;
              const look = `${kind} ${count > 0 ? "marked" : ""} ${flagged.includes(index) ? "flagged" : ""}`;
              return (
                <g key={index} className={`net-place ${look}`} transform={`translate(${at.x},${at.y})`}>
                  <title>{`${name} (${kind}): ${counted(count, "token")}`}</title>
                  <circle r={placeRadius} />
                  {kind === "resource" && <circle r={placeRadius - 3} />}
                  {count === 1 && <circle className="net-token" r={4.5} />}
                  {count > 1 && <text className="net-token" y={4}>{count}</text>}
                  {caption(index)}
                </g>
              );
            })}
          </g>
        </svg>
      </div>
      <div className="net-buttons">
        <Button look="quiet" icon={outIcon} title="Zoom out of the net" onClick={() => viewport.zoom(0.8)} />
        <Button look="quiet" icon={inIcon} title="Zoom into the net" onClick={() => viewport.zoom(1.25)} />
        <Button look="quiet" icon={fitIcon} title="Show the whole net" onClick={fit} />
      </div>
    </div>
  );
}
