import { useEffect, useRef } from "react";
import regionIcon from "bootstrap-icons/svg/layout-split.svg";
import arrowIcon from "bootstrap-icons/svg/arrow-right.svg";
import upIcon from "bootstrap-icons/svg/arrow-up-left.svg";
import variableIcon from "bootstrap-icons/svg/braces.svg";
import layoutIcon from "bootstrap-icons/svg/diagram-2.svg";
import duplicateIcon from "bootstrap-icons/svg/files.svg";
import insideIcon from "bootstrap-icons/svg/pip.svg";
import addIcon from "bootstrap-icons/svg/plus-square.svg";
import trashIcon from "bootstrap-icons/svg/trash.svg";
import { Button, Empty, Loading, Notice } from "@/ui";
import { keyOf } from "../graph/diagram";
import type { GraphEdits } from "../graph/gestures";
import { Graph } from "../graph/Graph";
import type { Highlights, Part } from "../graph/highlights";
import { attempt, type Bench, type Command, commands, spelled } from "./commands";
import type { Content } from "./drafts";
import { newTransition, newWire } from "./questions";
import type { Check } from "./useCheck";

interface GraphPaneProps {
  bench: Bench;
  check: Check;
  member: string | undefined;
  positions: Content["positions"];
  highlights: Highlights;
  onOpen(part: Part | undefined): void;
  onFile(path: string): void;
}

/** The browser sends these to the document, not to the focused element, unless that takes text. */
function useClipboard(pane: { current: HTMLElement | null }, { editing }: Bench): void {
  useEffect(() => {
    const handle = (event: ClipboardEvent) => {
      const { clipboardData, type } = event;
      const focused = document.activeElement;
      if (!clipboardData || !pane.current?.contains(focused) || focused?.matches("input")) return;
      event.preventDefault();
      attempt(() => {
        if (type === "paste") return editing.paste(clipboardData.getData("text/plain").replace(/\r\n?/g, "\n"));
        const text = editing.copy();
        if (text) clipboardData.setData("text/plain", text);
        if (text && type === "cut") editing.delete();
      });
    };
    const listeners = new AbortController();
    for (const type of ["copy", "cut", "paste"] as const) {
      document.addEventListener(type, handle, { signal: listeners.signal });
    }
    return () => listeners.abort();
  }, [editing]);
}

export function GraphPane({ bench, check, member, positions, highlights, onOpen, onFile }: GraphPaneProps) {
  const { editing, isSystem } = bench;
  const { model, problems } = check;
  const pane = useRef<HTMLDivElement>(null);
  useClipboard(pane, bench);
  const button = (command: Command, icon: string, title: string, withText = false, disabled = false) => (
    <Button
      look="quiet"
      icon={icon}
      title={`${withText ? command.title : title} (${spelled(command.keys[0])})`}
      disabled={disabled}
      onClick={() => attempt(() => command.run(bench))}
    >
      {withText && title}
    </Button>
  );
  const edits: GraphEdits = {
    place: (part, position) => attempt(() => editing.position(part, position)),
    nest: (part, parent) => attempt(() => editing.nest(part.name, parent.name)),
    connect: (from, to) => attempt(() => bench.ask((isSystem ? newWire : newTransition)(editing, from.name, to.name))),
    add: isSystem
      ? undefined
      : (name, position) => attempt(() => editing.add({ kind: "state", name }, { position: { ...position } })),
  };
  const onSelect = (part: Part | undefined, adds: boolean) => {
    const others = adds ? editing.selected.filter((other) => !part || keyOf(other) !== keyOf(part)) : [];
    editing.select(part && (!adds || others.length === editing.selected.length) ? [...others, part] : others);
  };
  const noState = editing.current?.kind !== "state";
  const error = problems.find(({ severity }) => severity === "error");
  const where = error?.file && error.file in editing.place.files ? error.file : undefined;
  return (
    <div className="fill" ref={pane}>
      <div className="studio-bar">
        {member !== undefined && button(commands.ascend, upIcon, "Back to the system")}
        {button(commands.add, addIcon, isSystem ? "Automaton" : "State", true)}
        {button(commands.connect, arrowIcon, isSystem ? "Wire" : "Transition", true, !isSystem && noState)}
        {!isSystem && button(commands.addVariable, variableIcon, "Variable", true)}
        <span className="actions" />
        {!isSystem && button(commands.addInside, insideIcon, commands.addInside.title, false, noState)}
        {!isSystem && button(commands.addRegion, regionIcon, commands.addRegion.title, false, noState)}
        {button(commands.duplicate, duplicateIcon, "Duplicate", false, !editing.current)}
        {button(commands.delete, trashIcon, "Delete", false, !editing.current)}
        {button(commands.layOut, layoutIcon, commands.layOut.title)}
      </div>
      <div className="fill studio-canvas">
        {model && (
          <Graph
            label="Graph"
            {...{ model, member, positions, highlights, edits, onSelect, onOpen }}
            selection={editing.current}
            others={editing.selected}
          />
        )}
        {!model &&
          (error ? <Empty title="Nothing to draw yet">The graph appears when the text is valid.</Empty> : <Loading />)}
        {error && (
          <Notice tone="warn">
            {model && "This is the last valid version. "}
            {where && (
              <button type="button" className="studio-link" onClick={() => onFile(where)}>
                {where}
                {error.line && `:${error.line}`}
              </button>
            )} {error.message}
          </Notice>
        )}
      </div>
    </div>
  );
}
