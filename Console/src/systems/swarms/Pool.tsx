import { useEffect, useState } from "react";
import { Chart, type Point, Section } from "@/ui";
import type { AgentGroup } from "./types";

type Sample = Pick<AgentGroup, "waiting" | "running" | "awake"> & { time: number };

/** This many samples cover about an hour, at the rate at which a busy swarm is fetched. */
const samplesMax = 3600;
/** Samples further apart than this are not connected. Nothing is fetched while the page is hidden. */
const gapMilliseconds = 10_000;
const spanMinMilliseconds = 30_000;

/** Charts the tasks and the awake agents of an executor or a pool, since the tab was opened. */
export function Pool({ group }: { group: AgentGroup }) {
  const { name, waiting, running, awake, min, max } = group;
  const [samples, setSamples] = useState<Sample[]>([]);
  useEffect(() => {
    const sample = { time: Date.now(), waiting, running, awake };
    setSamples((earlier) => [...earlier, sample].slice(-samplesMax));
  }, [group]);
  if (samples.length === 0) return null;

  // Each value holds until the next sample. The steps are drawn here, because the chart's own would cross the gaps.
  const pointsOf = (key: keyof Sample) =>
    samples.flatMap((sample, index): Point[] => {
      const previous = samples[index - 1];
      const point: Point = [sample.time, sample[key]];
      if (!previous || previous[key] === sample[key]) return [point];
      const followsGap = sample.time - previous.time > gapMilliseconds;
      return followsGap ? [point] : [[sample.time, previous[key]], point];
    });
  const start = samples[0].time;
  const end = Math.max(samples[samples.length - 1].time, start + spanMinMilliseconds);
  const chartProps = { range: [start, end] as const, step: gapMilliseconds, height: 64, axes: true, fromZero: true };
  const queue = [{ name: "waiting", points: pointsOf("waiting") }, { name: "running", points: pointsOf("running") }];
  return (
    <Section title={`${group.spec.scale ? "Pool" : "Executor"} ${name}`}>
      <div className="charts">
        <Chart label="Tasks" lines={queue} topMin={2} {...chartProps} />
        <Chart
          label="Awake agents"
          points={pointsOf("awake")}
          suffix={`min ${min}, max ${max}`}
          topMin={Math.max(2, max)}
          {...chartProps}
        />
      </div>
    </Section>
  );
}
