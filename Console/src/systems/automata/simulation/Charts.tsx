import { useState } from "react";
import { Problem } from "@/ui";
import type { Playback } from "./playback";
import { useSampled } from "./sampled";
import { useFilter, Values } from "./Values";
import { qualified } from "./words";

const windows = { "Whole run": Infinity, "Last hour": 3_600_000, "Last minute": 60_000, "Last 5 seconds": 5000 };

/** The variables of a simulation over time, with a mark at the current tick. */
export function Charts({ playback }: { playback: Playback }) {
  const [width, setWidth] = useState(Infinity);
  const { shown, field } = useFilter(
    playback.simulation.about.automata.flatMap(({ id, variables }, part) =>
      variables.map((variable, index) => ({ ...variable, name: qualified(id, variable.name), part, index }))
    ),
  );
  const names = shown.map(({ name }) => name);
  const { value, error } = useSampled(playback, (simulation) => {
    const { view, about } = simulation;
    const samples = simulation.samples(names, Math.max(0, view.time - width));
    const times = [...samples.values()].map(({ times }) => times);
    const left = Math.max(view.time - width, Math.min(view.time, ...times.map((each) => each[0])));
    const last = Math.max(
      view.time + (view.end - view.tick) * about.tickLength,
      ...times.map((each) => each.at(-1) ?? 0),
    );
    return { view, samples, range: [left, width === Infinity ? last : view.time] as const };
  }, `${width} ${names.join()}`);
  if (error) return <Problem error={error} />;
  if (!value) return null;
  const points = (name: string) => {
    const samples = value.samples.get(name);
    return samples?.times.map((time, at) => [time, samples.values[at] ?? NaN] as const);
  };
  return (
    <>
      <div className="row sim-note">
        {field}
        <select className="actions" aria-label="Time shown" onChange={({ target }) => setWidth(Number(target.value))}>
          {Object.entries(windows).map(([title, length]) => <option key={title} value={length}>{title}</option>)}
        </select>
      </div>
      <Values
        shown={shown.map((each) => ({ ...each, value: value.view.automata[each.part].values[each.index] }))}
        points={points}
        range={value.range}
        cursor={value.view.time}
      />
    </>
  );
}
