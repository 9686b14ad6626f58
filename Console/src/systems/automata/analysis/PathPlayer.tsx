import { useEffect, useMemo, useState } from "react";
import nextIcon from "bootstrap-icons/svg/chevron-right.svg";
import backIcon from "bootstrap-icons/svg/chevron-left.svg";
import pauseIcon from "bootstrap-icons/svg/pause-fill.svg";
import playIcon from "bootstrap-icons/svg/play-fill.svg";
import { Button, type Column, Table } from "@/ui";

interface PathPlayerProps {
  steps: readonly string[];
  /** How many of them have been taken. */
  taken: number;
  setTaken(taken: number): void;
  visible: boolean;
}

const stepMilliseconds = 700;

export function PathPlayer({ steps, taken, setTaken, visible }: PathPlayerProps) {
  const [wantsPlaying, setPlaying] = useState(false);
  const isPlaying = wantsPlaying && visible && taken < steps.length;
  useEffect(() => {
    if (!isPlaying) return;
    const timer = setTimeout(() => setTaken(taken + 1), stepMilliseconds);
    return () => clearTimeout(timer);
  }, [isPlaying, taken]);
  const go = (to: number) => {
    setPlaying(false);
    setTaken(Math.max(0, Math.min(steps.length, to)));
  };
  const play = () => {
    if (taken === steps.length) setTaken(0);
    setPlaying(!isPlaying);
  };
  const rows = useMemo(() => ["At the start", ...steps].map((text, count) => ({ text, count })), [steps]);
  const columns: Column<typeof rows[number]>[] = [{
    title: "Path",
    cell: ({ text, count }) => (
      <button
        type="button"
        className="analysis-row"
        aria-current={count === taken}
        title={text}
        onClick={() => go(count)}
      >
        {count > 0 && <span className="muted">{count}.</span>} {text}
      </button>
    ),
  }];
  return (
    <>
      <div className="analysis-player">
        <Button
          look="quiet"
          icon={isPlaying ? pauseIcon : playIcon}
          title={isPlaying ? "Pause the path" : "Play the path"}
          onClick={play}
        />
        <Button look="quiet" icon={backIcon} title="Previous step" onClick={() => go(taken - 1)} />
        <Button look="quiet" icon={nextIcon} title="Next step" onClick={() => go(taken + 1)} />
        <input
          type="range"
          aria-label="Steps taken"
          aria-valuetext={rows[taken].text}
          max={steps.length}
          value={taken}
          onChange={(event) => go(Number(event.target.value))}
        />
        <span className="muted">{taken} of {steps.length}</span>
      </div>
      <Table label="Path" columns={columns} rows={rows} rowKey={({ count }) => count} />
    </>
  );
}
