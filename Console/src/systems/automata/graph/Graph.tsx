import {
  type KeyboardEvent,
  type MouseEvent,
  useEffect,
  useId,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
} from "react";
import fitIcon from "bootstrap-icons/svg/arrows-fullscreen.svg";
import outIcon from "bootstrap-icons/svg/dash-lg.svg";
import inIcon from "bootstrap-icons/svg/plus-lg.svg";
import type { Description } from "aether/engine";
import { useSignal } from "@/data/signal";
import { Button, Loading, Problem } from "@/ui";
import { useAnswer } from "../useAnswer";
import { inWorker } from "../workers";
import { diagramOf, keyOf } from "./diagram";
import { LineDrawing, ShapeDrawing } from "./Drawing";
import { centre, curve, minus, nearest, overlaps, plus, type Point, times } from "./geometry";
import { type GraphEdits, partAt, useGestures } from "./gestures";
import type { Highlights, Part } from "./highlights";
import type { Layout, Placed } from "./layout";
import { useMarks } from "./marks";
import { onGrid, positionAfter, withMove } from "./moving";
import { NameInput } from "./NameInput";
import { useViewport } from "./viewport";
import "./graph.css";

/** The graph fills its parent, which needs a height. Without `edits` it is read-only. */
export interface GraphProps {
  model: Description;
  /** Accessible name. */
  label: string;
  /** Shows the states of this automaton of a system, instead of the system. */
  member?: string;
  /** Of the automata of a system, by key, since its file has no place for them. */
  positions?: Readonly<Record<string, Point>>;
  highlights?: Highlights;
  selection?: Part;
  /** What is selected besides. */
  others?: readonly Part[];
  /** @param adds Shift was held. */
  onSelect?(part: Part | undefined, adds: boolean): void;
  onOpen?(part: Part | undefined): void;
  edits?: GraphEdits;
}

const layOut = inWorker<string, Layout>(() => import("./layoutWorker"));
const directions: Partial<Record<string, Point>> = {
  ArrowLeft: { x: -1, y: 0 },
  ArrowRight: { x: 1, y: 0 },
  ArrowUp: { x: 0, y: -1 },
  ArrowDown: { x: 0, y: 1 },
};
/** From the corner of a state with a short name. */
const stateCentre = { x: 36, y: 15 };
const titleAt = ({ box, hasChildren }: Placed) => hasChildren ? { x: centre(box).x, y: box.y } : centre(box);

export function Graph(props: GraphProps) {
  const { model, label, member, positions, highlights, others = [], onOpen, edits } = props;
  const frame = useRef<HTMLDivElement>(null);
  const world = useRef<SVGGElement>(null);
  const id = useId();
  const viewport = useViewport(frame, world);
  const { area, withText } = useSignal(viewport.drawn);
  // As text, a diagram that an edit has left as it was is not laid out again.
  const diagram = useMemo(() => JSON.stringify(diagramOf(model, member, positions)), [model, member, positions]);
  const { question: laidOut, answer: layout, error } = useAnswer(diagram, layOut);
  // Keys move a selection also where no one else keeps it.
  const [own, setOwn] = useState<Part>();
  const selection = props.onSelect ? props.selection : own;
  const onSelect = props.onSelect ?? setOwn;
  const { drag, setDrag, isSpaceDown, onPointerDown } = useGestures({ layout, viewport, edits, onClick: onSelect });
  const shown = useMemo(() => layout && drag?.by ? withMove(layout, drag.key, drag.by) : layout, [layout, drag]);
  useMarks(world, highlights, layout, member);

  const currentKey = selection && keyOf(selection);
  const selected = new Set([currentKey, ...others.map(keyOf)]);
  const shape = shown?.shapes.find((placed) => placed.shape.key === currentKey);
  // The text has one entry for the transitions `NAME@STATE`.
  const route = shown?.routes.find(({ arrow }) => arrow.key === currentKey || arrow.key.startsWith(`${currentKey}@`));
  const current = shape?.shape.key ?? route?.arrow.key;

  const subject = layout && `of ${layout.shapes[0]?.shape.part.automaton}`;
  useLayoutEffect(() => layout && viewport.fit(layout.bounds), [subject]);
  useLayoutEffect(() => layout && viewport.refresh(layout.bounds), [layout]);
  useEffect(() => {
    const box = shape?.box ?? route?.label;
    if (box && !drag) viewport.show(box);
  }, [current]);

  /** The arrows of the selected shape in turn, those that leave it first. */
  const anchor = useRef<string>();
  if (shape || (route && anchor.current !== route.arrow.to)) anchor.current = shape?.shape.key ?? route?.arrow.from;
  const selectArrow = (step: number) => {
    const arrows = layout?.routes.map(({ arrow }) => arrow) ?? [];
    const ring = [
      ...arrows.filter(({ from }) => from === anchor.current),
      ...arrows.filter(({ from, to }) => to === anchor.current && from !== to),
    ];
    const index = ring.findIndex(({ key }) => key === current);
    if (ring.length) {
      onSelect(ring[(index < 0 && step < 0 ? ring.length - 1 : index + step + ring.length) % ring.length].part, false);
    }
  };
  const onArrowKey = (direction: Point, event: KeyboardEvent) => {
    if (!layout || event.ctrlKey || event.metaKey || isSpaceDown.current) return viewport.pan(times(direction, -80));
    const still = layout.shapes.find((placed) => placed.shape.key === currentKey);
    if (event.shiftKey && still && edits) {
      const by = plus(drag?.by ?? { x: 0, y: 0 }, times(direction, 20));
      viewport.hold();
      if (edits.place(still.shape.part, positionAfter(still, by))) setDrag({ layout, key: still.shape.key, by });
      return;
    }
    const from = shape ? titleAt(shape) : route && centre(route.label);
    const next = from ? nearest(from, direction, layout.shapes, titleAt) : layout.shapes[0];
    if (next) onSelect(next.shape.part, false);
  };
  const fit = () => layout && viewport.fit(layout.bounds);
  const onKeyDown = (event: KeyboardEvent) => {
    const direction = directions[event.key];
    const actions: Partial<Record<string, () => void>> = {
      " ": () => isSpaceDown.current = true,
      "+": () => viewport.zoom(1.25),
      "=": () => viewport.zoom(1.25),
      "-": () => viewport.zoom(0.8),
      "0": () => viewport.resetZoom(),
      "1": fit,
      ".": () => selectArrow(1),
      ",": () => selectArrow(-1),
    };
    const action = direction ? () => onArrowKey(direction, event) : actions[event.key];
    if (!action || event.altKey) return;
    event.preventDefault();
    action();
  };

  const [naming, setNaming] = useState<{ at: Point; position: Point }>();
  const onDoubleClick = ({ target, nativeEvent }: MouseEvent) => {
    const part = partAt(layout, target);
    if (part || !edits?.add) return onOpen?.(part);
    viewport.hold();
    setNaming({ at: viewport.inFrame(nativeEvent), position: onGrid(minus(viewport.at(nativeEvent), stateCentre)) });
  };

  const look = (key: string) => ({
    id: key === current ? id : undefined,
    isSelected: key === current || selected.has(key),
    withText,
  });
  const handle = edits && shape && { x: centre(shape.box).x, y: shape.box.y + shape.box.height };
  return (
    <div className="graph">
      <div
        ref={frame}
        className="graph-frame"
        role="listbox"
        aria-label={label}
        aria-multiselectable={!!edits}
        aria-activedescendant={current && id}
        aria-busy={laidOut !== diagram}
        tabIndex={0}
        onKeyDown={onKeyDown}
        onKeyUp={({ key }) => key === " " && (isSpaceDown.current = false)}
        onBlur={() => isSpaceDown.current = false}
        onPointerDown={onPointerDown}
        onDoubleClick={onDoubleClick}
      >
        <svg role="presentation">
          <g ref={world}>
            {shown?.shapes.filter((placed) => placed === shape || overlaps(placed.box, area)).map((placed) => (
              <ShapeDrawing
                key={placed.shape.key}
                placed={placed}
                isTarget={drag?.target === placed.shape.key}
                {...look(placed.shape.key)}
              />
            ))}
            {shown?.routes.filter((each) => each === route || overlaps(each.bounds, area)).map((each) => (
              <LineDrawing key={each.arrow.key} route={each} {...look(each.arrow.key)} />
            ))}
            {handle && drag?.to && <path className="graph-sketch" d={curve([handle, drag.to])} />}
            {handle && <circle className="graph-handle" data-key={current} cx={handle.x} cy={handle.y} r={6} />}
          </g>
        </svg>
      </div>
      {naming && (
        <NameInput
          at={naming.at}
          onName={(name) => edits?.add?.(name, naming.position) ?? false}
          onClose={(returnsFocus) => {
            setNaming(undefined);
            if (returnsFocus) frame.current?.focus();
          }}
        />
      )}
      {!layout && <div className="graph-over">{error ? <Problem error={error} /> : <Loading />}</div>}
      <div className="graph-zoom">
        <Button look="quiet" icon={outIcon} title="Zoom out" onClick={() => viewport.zoom(0.8)} />
        <Button look="quiet" icon={inIcon} title="Zoom in" onClick={() => viewport.zoom(1.25)} />
        <Button look="quiet" icon={fitIcon} title="Fit" onClick={fit} />
      </div>
    </div>
  );
}
