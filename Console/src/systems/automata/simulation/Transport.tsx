// The controls of time: run, step, speed, the timeline and its branches.
import { useRef, useState } from "react";
import restoreIcon from "bootstrap-icons/svg/arrow-counterclockwise.svg";
import back from "bootstrap-icons/svg/chevron-left.svg";
import forward from "bootstrap-icons/svg/chevron-right.svg";
import pauseIcon from "bootstrap-icons/svg/pause-fill.svg";
import play from "bootstrap-icons/svg/play-fill.svg";
import branchIcon from "bootstrap-icons/svg/signpost-split.svg";
import skip from "bootstrap-icons/svg/skip-end-fill.svg";
import trash from "bootstrap-icons/svg/trash.svg";
import type { Tone } from "@/data/status";
import { Badge, Button, Copy, number } from "@/ui";
import { fullSpeed, type Playback, type PlaybackState } from "./playback";
import { breakpointText, clock } from "./words";

interface Props {
  playback: Playback;
  state: PlaybackState;
}

const speeds = [0.1, 1, 10, 100, 1000, fullSpeed];

export function toggle(playback: Playback): void {
  if (playback.state.get().mode === "paused") playback.run();
  else playback.pause();
}

function status({ mode, pause, breakpoints, view }: PlaybackState): [Tone, string] {
  if (mode !== "paused") return mode === "running" ? ["good", "Running"] : ["busy", "Seeking"];
  if (pause?.reason === "breakpoint") {
    return pause.problem
      ? ["bad", `Breakpoint failed: ${pause.problem}`]
      : ["warn", `Breakpoint: ${breakpointText(breakpoints[pause.index])}`];
  }
  if (view.automata.every(({ execution }) => execution === "error")) return ["bad", "Stopped by a script error"];
  if (pause?.reason === "readings") return ["idle", "End of the readings"];
  return ["idle", pause?.reason === "ended" ? "Ended" : "Paused"];
}

export function Controls({ playback, state }: Props) {
  const { view, mode, speed, rate } = state;
  const [tone, text] = status(state);
  return (
    <>
      <Button
        className="sim-run"
        look="primary"
        icon={mode === "paused" ? play : pauseIcon}
        title="F8"
        onClick={() => toggle(playback)}
      >
        {mode === "paused" ? "Run" : "Pause"}
      </Button>
      <Button icon={back} title="Step back" onClick={() => playback.seek(view.tick - 1)} />
      <Button icon={forward} title="Step (F10)" onClick={() => playback.step()} />
      <Button icon={skip} title="Run to the next transition (Shift+F8)" onClick={() => playback.run(true)} />
      <select aria-label="Speed" value={speed} onChange={({ target }) => playback.setSpeed(Number(target.value))}>
        {speeds.map((each) => <option key={each} value={each}>{each === fullSpeed ? "Fastest" : `${each}×`}</option>)}
      </select>
      <span className="sim-status" role="status" aria-label="Simulation" title={text}>
        <Badge tone={tone}>{text}</Badge>
      </span>
      {mode === "running" && rate !== undefined && <small>{number(Math.round(rate))} ticks/s</small>}
    </>
  );
}

export function Timeline({ playback, state: { view, goal } }: Props) {
  const [typed, setTyped] = useState<string>();
  const slider = useRef<HTMLInputElement>(null);
  const tick = goal ?? view.tick;
  const isPast = view.tick < view.end;
  const change = (name: "restore" | "branch") => () => {
    playback.pause();
    playback.act((simulation) => simulation[name]());
  };
  const remove = () => {
    const other = view.branches.find(({ id }) => id !== view.branch);
    if (!other) return;
    playback.act((simulation) => {
      simulation.selectBranch(other.id, { work: 1 });
      simulation.removeBranch(view.branch);
    });
    playback.selectBranch(other.id);
    // The button goes with the last branch but one.
    slider.current?.focus();
  };
  return (
    <div className="toolbar sim-timeline">
      <form
        onSubmit={(event) => {
          event.preventDefault();
          setTyped(undefined);
          if (typed) playback.goTo(Number(typed));
        }}
      >
        <input
          aria-label="Go to tick"
          title="Type a tick; the run advances to it if needed"
          inputMode="numeric"
          pattern="[0-9]{1,15}"
          value={typed ?? tick}
          onChange={({ target }) => setTyped(target.value)}
          onBlur={() => setTyped(undefined)}
        />
      </form>
      <input
        ref={slider}
        className="sim-grow"
        type="range"
        aria-label="Timeline"
        aria-valuetext={`tick ${tick} of ${view.end}`}
        min={view.first}
        max={view.end}
        value={tick}
        onChange={({ target }) => playback.seek(Number(target.value))}
      />
      <time className="mono">{clock(view.time)}</time>
      <Button
        icon={restoreIcon}
        title="Forget what came after this tick"
        disabled={!isPast}
        onClick={change("restore")}
      >
        Restore here
      </Button>
      <Button icon={branchIcon} title="Continue from this tick, and keep the run so far" onClick={change("branch")}>
        Branch off
      </Button>
      {view.branches.length > 1 && (
        <>
          <select
            aria-label="Branch"
            value={view.branch}
            onChange={({ target }) => playback.selectBranch(Number(target.value))}
          >
            {view.branches.map(({ id, fork }) => (
              <option key={id} value={id}>Branch {id}{fork === null ? "" : `, from tick ${number(fork)}`}</option>
            ))}
          </select>
          <Button look="quiet" icon={trash} title="Delete this branch" onClick={remove} />
        </>
      )}
      <span className="sim-hash">
        <span className="muted">Hash</span>
        <code title={view.hash} data-hash={view.hash}>{view.hash.slice(0, 12)}</code>
        <Copy text={view.hash} title="Copy the hash of the trace" />
      </span>
    </div>
  );
}
