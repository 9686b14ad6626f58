import { useMemo, useState } from "react";
import slidersIcon from "bootstrap-icons/svg/sliders.svg";
import { Button, counted, Empty, Problem, useCommand } from "@/ui";
import type { PanelProps } from "../studio/context";
import { commandOf, storedOptions, storeOptions, type Typed } from "./options";
import { OptionsDialog } from "./OptionsDialog";
import { Results } from "./Results";
import { type Task, useAnalysis } from "./useAnalysis";
import type { Answer } from "./worker";
import "./analysis.css";

function extentOf({ analysis: { exhaustive, explored, places, steps } }: Answer): string {
  const markings = counted(explored, "marking");
  const extent = exhaustive ? `Explored completely: ${markings}` : `Explored in part: ${markings}`;
  return `${extent}, ${counted(places, "place")}, ${counted(steps, "transition")}`;
}

/** Analyses the draft while the panel is shown, again after each change. */
export default function Panel({ studio, visible }: PanelProps) {
  const { draft, file, text, files, valid } = studio;
  const [options, setOptions] = useState(() => storedOptions(draft));
  const [isAsking, setAsking] = useState(false);
  const [cancelled, setCancelled] = useState<Task>();
  const task = useMemo(() => ({ source: { file, text, files }, options }), [file, text, files, options]);
  const isWanted = visible && valid && task !== cancelled;
  const { task: done, answer, error } = useAnalysis(isWanted ? task : undefined);
  const isCurrent = done === task;
  const isBusy = isWanted && !isCurrent;
  useCommand(visible ? commandOf(file, options) : undefined);
  const change = (typed: Typed) => {
    storeOptions(draft, typed);
    setOptions({ ...typed });
  };
  const status = isBusy
    ? "Analysing…"
    : isCurrent
    ? answer && extentOf(answer)
    : `${valid ? "Cancelled" : "The text has errors"}${answer ? "; these findings are from before" : ""}`;
  return (
    <div className="fill analysis">
      <div className="analysis-bar">
        <Button disabled={!valid} onClick={() => isBusy ? setCancelled(task) : setOptions({ ...options })}>
          {isBusy ? "Cancel" : "Analyze"}
        </Button>
        <Button icon={slidersIcon} onClick={() => setAsking(true)}>Options</Button>
        <span className="muted" role="status">{status}</span>
      </div>
      <Problem error={isCurrent && error} />
      {answer && <Results {...answer} studio={studio} visible={visible} />}
      {!answer && !valid && <Empty title="Nothing to analyse">Correct the errors in the text first.</Empty>}
      {isAsking && <OptionsDialog file={file} options={options} onSubmit={change} onClose={() => setAsking(false)} />}
    </div>
  );
}
