// Drives a simulation in short slices, so that the page stays responsive at any speed.
import type { Breakpoint, Pause, Simulation, View } from "aether/engine";
import { Signal } from "@/data/signal";

export interface PlaybackState {
  view: View;
  /** The tick that was shown before, while running. */
  since?: number;
  mode: "paused" | "running" | "seeking";
  /** The tick that is sought. */
  goal?: number;
  /** Simulated time per real time. */
  speed: number;
  /** Ticks per second, measured while running. */
  rate?: number;
  breakpoints: readonly Breakpoint[];
  pause?: Pause | { reason: "readings" };
  problem?: unknown;
}

/** Even an automaton that does nothing goes no faster, or it would be at the end of time at once. */
export const fullSpeed = 1e6;
const sliceMilliseconds = 25;
/** While the engine needs all the time, the page is drawn this rarely. */
const busyFrameMilliseconds = 250;

/** Runs the next slice as soon as the browser has handled its events; timers would add 4 ms to each. */
function soon(): Promise<unknown> {
  const { port1, port2 } = new MessageChannel();
  return new Promise((done) => {
    port1.onmessage = () => done(port1.close());
    port2.postMessage(0);
  });
}
const nextFrame = () => new Promise(requestAnimationFrame);

export class Playback {
  readonly state: Signal<PlaybackState>;
  /** Each activity has a number, and ends when another has begun. */
  private activity = 0;
  private work = 100;

  constructor(readonly simulation: Simulation, speed = 1) {
    this.state = new Signal<PlaybackState>({ view: simulation.view, mode: "paused", speed, breakpoints: [] });
  }

  close(): void {
    this.activity += 1;
    this.simulation.close();
  }

  pause(): void {
    this.activity += 1;
    this.publish({ mode: "paused", goal: undefined });
  }

  setSpeed(speed: number): void {
    this.publish({ speed });
  }

  /** Throws if the engine refuses one of them; the old ones then stay. */
  setBreakpoints(breakpoints: readonly Breakpoint[]): void {
    this.simulation.setBreakpoints(breakpoints);
    this.publish({ breakpoints, pause: undefined });
  }

  /** Changes the run without pausing it, and shows a refusal. */
  act(change: (simulation: Simulation) => unknown): void {
    if (this.state.get().mode === "seeking") this.pause();
    try {
      change(this.simulation);
      this.publish({ problem: undefined });
    } catch (problem) {
      this.publish({ problem });
    }
  }

  step(): void {
    this.pause();
    this.act((simulation) => this.publish({ pause: simulation.step().pause }));
  }

  run(untilTransition = false): Promise<void> {
    const { simulation } = this;
    const { tickLength, lastReading = 0 } = simulation.about;
    const stop = lastReading > simulation.view.tick ? lastReading : Infinity;
    let [due, before] = [simulation.view.tick, performance.now()];
    let measured = { tick: due, at: before };
    return this.repeat({ mode: "running" }, () => {
      const [now, from] = [performance.now(), simulation.view.tick];
      // Time that a hidden tab or a slow automaton has lost is not made up for.
      const elapsed = Math.min(now - before, busyFrameMilliseconds);
      due = Math.min(due, from + 1) + elapsed * (untilTransition ? fullSpeed : this.state.get().speed) / tickLength;
      before = now;
      const target = Math.min(stop, Math.floor(due));
      if (target <= from) return "idle";
      const { tick, pause } = this.slice(target, (work) => simulation.run(target, { work, untilTransition }));
      if (now - measured.at >= 1000) {
        this.publish({ rate: (tick - measured.tick) * 1000 / (now - measured.at) });
        measured = { tick, at: now };
      }
      if (pause || tick === from) return { pause: pause ?? { reason: "ended" } };
      return tick === stop ? { pause: { reason: "readings" } } : tick < target ? "busy" : "moved";
    });
  }

  seek(tick: number): Promise<void> {
    const { simulation } = this;
    const goal = Math.min(Math.max(Math.round(tick), simulation.view.first), simulation.view.end);
    return this.repeat(
      { mode: "seeking", goal },
      () => this.slice(goal, (work) => simulation.seek(goal, { work })).tick === goal ? {} : "busy",
    );
  }

  /** Like `seek`, but runs on beyond the end of the branch, unless a breakpoint pauses it. */
  goTo(goal: number): Promise<void> {
    const { simulation } = this;
    if (goal <= simulation.view.end) return this.seek(goal);
    return this.repeat({ mode: "seeking", goal }, () => {
      const from = simulation.view.tick;
      const { tick, pause } = this.slice(goal, (work) => simulation.run(goal, { work }));
      return pause || tick === goal || tick === from ? { pause } : "busy";
    });
  }

  selectBranch(branch: number): void {
    this.pause();
    this.act((simulation) => this.seek(simulation.selectBranch(branch, { work: 1 }).end));
  }

  /** The trace up to the current tick. */
  async trace(bytesMax: number): Promise<Blob> {
    this.pause();
    const parts: string[] = [];
    let size = 0;
    for (const part of this.simulation.trace({ work: this.work })) {
      if ((size += part.length) > bytesMax) {
        throw new Error(
          `The trace has more than ${bytesMax >> 20} MiB; go to an earlier tick, or use the command line.`,
        );
      }
      if (part) parts.push(part);
      await soon();
    }
    return new Blob(parts);
  }

  /** Learns how many ticks fit into a slice. */
  private slice(target: number, execute: (work: number) => View): View {
    const start = performance.now();
    const view = execute(this.work);
    const factor = sliceMilliseconds / Math.max(0.1, performance.now() - start);
    if (factor < 1 || (view.tick < target && !view.pause)) {
      this.work = Math.min(1e6, Math.ceil(this.work * Math.min(2, Math.max(0.25, factor))));
    }
    return view;
  }

  /** Calls `next` until it returns how the activity ended. */
  private async repeat(
    begin: Partial<PlaybackState>,
    next: () => "idle" | "moved" | "busy" | Partial<PlaybackState>,
  ): Promise<void> {
    const activity = ++this.activity;
    const ended = { mode: "paused", goal: undefined, rate: undefined } as const;
    let changes: Partial<PlaybackState> = { pause: undefined, problem: undefined, goal: undefined, ...begin };
    let shownAt = -Infinity;
    try {
      while (activity === this.activity) {
        const outcome = next();
        if (typeof outcome === "object") return this.publish({ ...changes, ...ended, ...outcome });
        if (outcome === "moved" || performance.now() - shownAt >= busyFrameMilliseconds) {
          if (outcome !== "idle" || shownAt < 0) this.publish(changes);
          [changes, shownAt] = [{}, performance.now()];
        }
        await (outcome === "busy" ? soon() : nextFrame());
      }
    } catch (problem) {
      this.publish({ ...ended, problem });
    }
  }

  private publish(changes: Partial<PlaybackState>): void {
    const last = this.state.get();
    const next = { ...last, ...changes, view: this.simulation.view };
    const since = next.view === last.view ? last.since : last.view.tick;
    this.state.set({ ...next, since: next.mode === "running" ? since : undefined });
  }
}
