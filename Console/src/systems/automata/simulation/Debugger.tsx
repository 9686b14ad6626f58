import { type ReactNode, useCallback, useEffect, useLayoutEffect, useMemo, useState } from "react";
import downloadIcon from "bootstrap-icons/svg/download.svg";
import check from "bootstrap-icons/svg/check2-square.svg";
import { type Breakpoint, parseLines, type Value, type View } from "aether/engine";
import { useSignal } from "@/data/signal";
import { Button, download, Notice, perform, Problem, Tabs } from "@/ui";
import type { Highlights, Part } from "../graph/highlights";
import { Breakpoints } from "./Breakpoints";
import { Charts } from "./Charts";
import { Events } from "./Events";
import { EventButton, Input } from "./Inputs";
import type { Playback } from "./playback";
import { SaveTest } from "./SaveTest";
import { Controls, Timeline, toggle } from "./Transport";
import { Verdicts } from "./Verdicts";
import { breakpointText, qualified } from "./words";
import "./simulation.css";

interface DebuggerProps {
  playback: Playback;
  /** The file of the automaton or system, after which downloads are named. */
  file: string;
  highlights: Highlights;
  selection?: Part;
  onSelect: (part: Part) => void;
  /** More buttons for the toolbar. */
  tools?: ReactNode;
  /** Notices below the toolbar. */
  children?: ReactNode;
}

const tabs = ["Why not", "Values", "Events", "Breakpoints"] as const;
const traceBytesMax = 256 << 20;

/** A simulation with all its controls. It marks the graph and takes its keys as long as it is rendered. */
export function Debugger({ playback, file, highlights, selection, onSelect, tools, children }: DebuggerProps) {
  const state = useSignal(playback.state);
  const [tab, setTab] = useState<typeof tabs[number]>("Why not");
  const [isSaving, setSaving] = useState(false);
  const lines = useMemo(() => parseLines(state.view.lines), [state.view.lines]);
  const seek = useCallback((tick: number) => playback.seek(tick), [playback]);
  useKeys(playback, selection);

  const { view, since = view.tick - 1, breakpoints } = state;
  const { automata, notes, recordedHash } = playback.simulation.about;
  const active = automata.flatMap(({ id }, part) =>
    view.automata[part].states.map((name) => ({ name, automaton: id || undefined }))
  );
  const fired = lines.filter((line) => line.kind === "transition" && line.tick > since)
    .map((line) => ({ name: String(line.transition), automaton: line.automaton }));
  useEffect(() => highlights.set({ active, fired }), [highlights, JSON.stringify([active, fired])]);
  useEffect(() => highlights.set({ breakpoints: breakpoints.flatMap(partOf) }), [highlights, breakpoints]);
  useEffect(() => () => highlights.set({ active: [], fired: [], breakpoints: [] }), [highlights]);

  const traceFile = `${file.replace(/^.*\/|\.[^.]*$/g, "")}.trace.jsonl`;
  const exportTrace = () =>
    perform(["automaton", "replay", traceFile], async () => download(traceFile, await playback.trace(traceBytesMax)));
  const saveTest = () => {
    playback.pause();
    setSaving(true);
  };
  return (
    <div className="sim">
      <div className="toolbar">
        <Controls playback={playback} state={state} />
        <div className="row actions sim-tools">
          {tools}
          <Button icon={downloadIcon} title="Export the trace up to this tick" onClick={exportTrace}>
            Export trace
          </Button>
          <Button icon={check} title="Save the run up to this tick as a test" onClick={saveTest}>Save as test</Button>
        </div>
      </div>
      <Timeline playback={playback} state={state} />
      {children}
      {recordedHash && <Replayed key={recordedHash} view={view} recordedHash={recordedHash} />}
      {notes.length > 0 && <Notice tone="warn">{notes.join("\n")}</Notice>}
      <Problem error={state.problem} />
      <div className="sim-body">
        <Side playback={playback} view={view} />
        <div className="fill">
          <Tabs label="Simulation" names={tabs} current={tab} onChange={setTab} />
          <div className="fill" role="tabpanel" aria-label={tab}>
            {tab === "Why not" && <Verdicts {...{ playback, selection, onSelect }} />}
            {tab === "Values" && <Charts playback={playback} />}
            {tab === "Events" && <Events lines={lines} onSeek={seek} />}
            {tab === "Breakpoints" && <Breakpoints playback={playback} breakpoints={breakpoints} />}
          </div>
        </div>
      </div>
      {isSaving && <SaveTest simulation={playback.simulation} file={file} onClose={() => setSaving(false)} />}
    </div>
  );
}

/** Active states, inputs and events of each automaton. */
function Side({ playback, view }: { playback: Playback; view: View }) {
  const { automata } = playback.simulation.about;
  const setters = useMemo(
    () =>
      automata.map(({ id, variables }) =>
        variables.map(({ name }) => (value: Value) => playback.act((simulation) => simulation.set(name, value, id)))
      ),
    [playback],
  );
  return (
    <section className="sim-side" aria-label="States and inputs" tabIndex={0}>
      {automata.map(({ id, variables, events }, part) => {
        const { states, execution, values } = view.automata[part];
        return (
          <div key={id}>
            <div className="sim-input">
              <span className="muted" title={id}>{id || "State"}</span>
              <strong className={execution === "error" ? "bad" : undefined} data-states={id}>
                {states.join(", ")}
                {execution !== "running" && ` (${execution})`}
              </strong>
            </div>
            {variables.map(({ name, type, direction, wired }, index) =>
              direction === "input" && !wired && (
                <Input
                  key={name}
                  label={qualified(id, name)}
                  type={type}
                  value={values[index]}
                  onSet={setters[part][index]}
                />
              )
            )}
            {events.map((name) => (
              <EventButton
                key={name}
                label={qualified(id, name)}
                onRaise={() => playback.act((simulation) => simulation.raise(name, id))}
              />
            ))}
          </div>
        );
      })}
    </section>
  );
}

/** Says whether a trace has come out the same, once its last tick was reached. */
function Replayed({ view, recordedHash }: { view: View; recordedHash: string }) {
  const [end] = useState(view.end);
  const [isSame, setSame] = useState<boolean>();
  if (isSame === undefined && view.tick === end && view.branch === 1) setSame(view.hash === recordedHash);
  if (isSame !== false) return null;
  return (
    <Notice tone="warn">
      Run again, this trace does not come out as it was recorded; aether automaton replay shows the first difference.
    </Notice>
  );
}

function partOf(breakpoint: Breakpoint): Part[] {
  if ("condition" in breakpoint) return [];
  const { automaton } = breakpoint;
  return "state" in breakpoint
    ? [{ kind: "state", name: breakpoint.state, automaton }]
    : [{ kind: "transition", name: breakpoint.transition, automaton }];
}

function toggleBreakpoint(playback: Playback, part: Part | undefined): void {
  if (part?.kind !== "state" && part?.kind !== "transition") throw new Error("Select a state or a transition first.");
  const automaton = playback.simulation.about.system ? part.automaton : undefined;
  const chosen = part.kind === "state" ? { state: part.name, automaton } : { transition: part.name, automaton };
  const { breakpoints } = playback.state.get();
  const others = breakpoints.filter((each) => breakpointText(each) !== breakpointText(chosen));
  playback.setBreakpoints(others.length < breakpoints.length ? others : [...breakpoints, chosen]);
}

function useKeys(playback: Playback, selection: Part | undefined): void {
  // The keys must work as soon as the debugger is drawn.
  useLayoutEffect(() => {
    const actions: Partial<Record<string, () => void>> = {
      "F8": () => toggle(playback),
      "Shift+F8": () => playback.run(true),
      "F9": () => playback.act(() => toggleBreakpoint(playback, selection)),
      "F10": () => playback.step(),
    };
    const onKeyDown = (event: KeyboardEvent) => {
      const action = actions[(event.shiftKey ? "Shift+" : "") + event.key];
      if (!action || event.ctrlKey || event.altKey || event.metaKey || document.querySelector("dialog[open]")) return;
      event.preventDefault();
      action();
    };
    addEventListener("keydown", onKeyDown);
    return () => removeEventListener("keydown", onKeyDown);
  }, [playback, selection]);
}
