import { useEffect, useState } from "react";
import { Chart, type Point, Section } from "@/ui";
import type { AgentGroup } from "./types";

type Sample = Pick<AgentGroup, "waiting" | "running" | "awake"> & { time: number };

/** About an hour, at the rate at which a busy swarm is fetched. */
const samplesMax = 3600;
/** Nothing is fetched while the page is hidden, which leaves a gap. */
const gapMilliseconds = 10_000;
const spanMinMilliseconds = 30_000;

/** The queue of an executor or a pool, and its awake agents, since the tab was opened. */
export function Pool({ group }: { group: AgentGroup }) {
  const { name, waiting, running, awake, min, max } = group;
  const [samples, setSamples] = useState<Sample[]>([]);
  useEffect(() => {
    const sample = { time: Date.now(), waiting, running, awake };
    setSamples((earlier) => [...earlier, sample].slice(-samplesMax));
  }, [group]);
  if (samples.length === 0) return null;

  // Each value holds until the next. The chart's own steps would run through the gaps.
  const pointsOf = (key: keyof Sample) =>
    samples.flatMap((sample, at): Point[] => {
      const before = samples[at - 1];
      const point: Point = [sample.time, sample[key]];
      return before && before[key] !== sample[key] && sample.time - before.time <= gapMilliseconds
        ? [[sample.time, before[key]], point]
        : [point];
    });
  const start = samples[0].time;
  const end = Math.max(samples[samples.length - 1].time, start + spanMinMilliseconds);
  const shared = { range: [start, end] as const, step: gapMilliseconds, height: 64, axes: true, fromZero: true };
  const queue = [{ name: "waiting", points: pointsOf("waiting") }, { name: "running", points: pointsOf("running") }];
  return (
    <Section title={`${group.spec.scale ? "Pool" : "Executor"} ${name}`}>
      <div className="charts">
        <Chart label="Tasks" lines={queue} topMin={2} {...shared} />
        <Chart
          label="Awake agents"
          points={pointsOf("awake")}
          suffix={`min ${min}, max ${max}`}
          topMin={Math.max(2, max)}
          {...shared}
        />
      </div>
    </Section>
  );
}
