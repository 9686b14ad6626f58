import { useEffect, useRef, useState } from "react";
import restart from "bootstrap-icons/svg/arrow-repeat.svg";
import gear from "bootstrap-icons/svg/sliders.svg";
import type { Engine } from "aether/engine";
import { Simulation } from "aether/engine";
import { Button, Empty, errorText, FileButton, Loading, Notice, Problem, readText, report, useCommand } from "@/ui";
import { loadEngine } from "../engine";
import type { PanelProps } from "../studio/context";
import { Debugger } from "./Debugger";
import { Playback } from "./playback";
import { useSampled } from "./sampled";
import { commandOf, noSetup, requestOf, type Setup } from "./setup";
import { SetupDialog } from "./SetupDialog";

/** A simulation, and what it was made from: the draft as it was then, or a trace. */
type Opened = { playback: Playback } & ({ files: string } | { trace: string });

const traceBytesMax = 64 << 20;

export default function Panel({ studio, visible }: PanelProps) {
  const [engine, setEngine] = useState<Engine>();
  const [setup, setSetup] = useState(noSetup);
  const [opened, setOpened] = useState<Opened>();
  const [error, setError] = useState<unknown>();
  const [isSetting, setSetting] = useState(false);
  useEffect(() => void loadEngine().then(setEngine, setError), []);
  useEffect(() => () => opened?.playback.close(), [opened]);
  useEffect(() => void (visible || opened?.playback.pause()), [visible]);

  const { file, text, files, valid } = studio;
  const current = JSON.stringify([file, files]);
  const show = (simulation: Simulation, origin: { files: string } | { trace: string }) => {
    const last = opened?.playback.state.get();
    const playback = new Playback(simulation, last?.speed);
    for (const breakpoint of last?.breakpoints ?? []) {
      try {
        playback.setBreakpoints([...playback.state.get().breakpoints, breakpoint]);
      } catch {
        // What it names has been renamed or removed.
      }
    }
    setOpened({ playback, ...origin });
    setError(undefined);
    return playback;
  };
  const start = (next: Setup, keepsInputs: boolean) => {
    if (!engine) return;
    const last = opened?.playback.simulation;
    const input = keepsInputs && last ? last.inputs() : [];
    if (!input) throw new Error("The inputs of this run cannot be repeated: they are over 1000, or include commands.");
    const [source, options] = requestOf({ file, text, files }, next);
    const playback = show(Simulation.open(engine, source, { ...options, input }), { files: current });
    setSetup(next);
    if (keepsInputs && last) playback.goTo(last.view.tick);
  };
  const attempt = (keepsInputs: boolean) => {
    try {
      start(setup, keepsInputs);
    } catch (refusal) {
      const input = /^--input "(.*?)" /.exec(errorText(refusal))?.[1];
      setError(
        input
          ? new Error(`The input ${input} of this run does not fit the new text. Restart begins without inputs.`)
          : refusal,
      );
    }
  };
  const importTrace = async ([chosen]: File[]) => {
    if (!engine) return;
    const playback = show(Simulation.ofTrace(engine, await readText(chosen, traceBytesMax)), { trace: chosen.name });
    await playback.seek(Infinity);
  };

  // A run that has not begun follows the text; one that has is the user's work, and waits for a decision.
  const isOutdated = opened !== undefined && "files" in opened && opened.files !== current;
  const tried = useRef("");
  useEffect(() => {
    if (!engine || !visible || !valid || tried.current === current) return;
    const last = opened?.playback.simulation;
    if (last && !(isOutdated && last.view.end === 0 && last.view.branches.length === 1)) return;
    tried.current = current;
    attempt(last !== undefined);
  }, [engine, visible, valid, current]);

  if (!visible) return null;
  const tools = (
    <>
      <Button icon={restart} title="Start again" disabled={!valid} onClick={() => attempt(false)}>Restart</Button>
      <Button icon={gear} title="Seed, tick, faults and readings" disabled={!valid} onClick={() => setSetting(true)}>
        Settings
      </Button>
      <span title="Import a trace">
        <FileButton onFiles={(chosen) => importTrace(chosen).catch(report)}>Import trace</FileButton>
      </span>
    </>
  );
  const dialog = isSetting && (
    <SetupDialog
      setup={setup}
      about={opened?.playback.simulation.about}
      onApply={start}
      onClose={() => setSetting(false)}
    />
  );
  if (!opened) {
    if (!error && (!engine || valid)) return <Loading />;
    return (
      <Empty title="Nothing to simulate">
        {error ? <Problem error={error} /> : <p>Correct the errors in the text, or open a trace.</p>}
        <div className="row">{tools}</div>
        {dialog}
      </Empty>
    );
  }
  const { playback } = opened;
  const hashes = (list: readonly { hash: string }[]) => list.map(({ hash }) => hash).join();
  const isOfDraft =
    hashes(playback.simulation.about.automata) === hashes(studio.model?.members.map((each) => each.automaton) ?? []);
  return (
    <Debugger
      {...{ playback, file, tools }}
      highlights={studio.highlights}
      selection={studio.selection}
      onSelect={studio.select}
    >
      {"trace" in opened
        ? (
          <Notice tone={isOfDraft ? "idle" : "warn"}>
            This is the trace {opened.trace}
            {isOfDraft ? "." : ", which was recorded with another automaton than the one in the editor."}
          </Notice>
        )
        : <RunCommand playback={playback} file={file} setup={setup} />}
      {isOutdated && valid && (
        <Notice tone="busy">
          <span className="row">
            The text has changed since this run began.
            <Button onClick={() => attempt(true)}>Repeat the run with it</Button>
          </span>
        </Notice>
      )}
      <Problem error={error} />
      {dialog}
    </Debugger>
  );
}

function RunCommand({ playback, file, setup }: { playback: Playback; file: string; setup: Setup }) {
  const { value } = useSampled(playback, (simulation) => ({ tick: simulation.view.tick, inputs: simulation.inputs() }));
  useCommand(value?.inputs ? commandOf(file, setup, value.tick, value.inputs) : undefined);
  return null;
}
