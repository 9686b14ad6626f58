import { useEffect, useState } from "react";
import type { Simulation } from "aether/engine";
import type { Playback } from "./playback";

const intervalMilliseconds = 250;

/** Something costly about a simulation: always current while it is paused, and renewed now and then while it moves. */
export function useSampled<Value>(
  playback: Playback,
  compute: (simulation: Simulation) => Value,
  key = "",
): { value?: Value; error?: unknown } {
  const [result, setResult] = useState<{ playback: Playback; value?: Value; error?: unknown }>();
  useEffect(() => {
    let last = { at: -Infinity, view: undefined as unknown };
    const sample = () => {
      const { view } = playback.simulation;
      const isMoving = playback.state.get().mode !== "paused";
      if (view === last.view || (isMoving && performance.now() - last.at < intervalMilliseconds)) return;
      try {
        setResult({ playback, value: compute(playback.simulation) });
      } catch (error) {
        setResult({ playback, error });
      }
      last = { at: performance.now(), view };
    };
    sample();
    return playback.state.subscribe(sample);
  }, [playback, key]);
  return result?.playback === playback ? result : {};
}
