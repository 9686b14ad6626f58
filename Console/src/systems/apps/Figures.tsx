import { useEffect, useState } from "react";
import { useFetch } from "@/data/fetch";
import type { ResourceProps } from "@/shell/registry";
import { Metrics } from "@/systems/history/Metrics";
import { bytes, Chart, duration, Figure, Loading, number, Problem, Section, useCommand } from "@/ui";
import { routeOf } from "./app";

type Statistics = Partial<Record<string, number>>;
type Sample = { time: number; values: Statistics };

const samplesMax = 150;
const perSecond = (value: number) => `${number(Math.round(value))} /s`;

const levels = (samples: Sample[], name: string) =>
  samples.map(({ time, values }) => [time, values[name] ?? 0] as const);

/** Counters begin anew with each start of the app. */
const rates = (samples: Sample[], name: string) =>
  levels(samples, name).flatMap(([time, value], index, all) => {
    const before = all[index - 1];
    return before ? [[time, Math.max(0, value - before[1]) * 1000 / (time - before[0])] as const] : [];
  });

export default function Figures({ resource }: ResourceProps) {
  useCommand(["app", "stats", resource.metadata.name]);
  return (
    <Metrics path={routeOf(resource, "history")}>
      {resource.status.phase === "Running" && <Counters resource={resource} />}
    </Metrics>
  );
}

/** What only a running app has. */
function Counters({ resource }: ResourceProps) {
  const { data, error } = useFetch<Statistics>(routeOf(resource, "stats"), { every: 2000 });
  const [samples, setSamples] = useState<Sample[]>([]);
  useEffect(() => data && setSamples((last) => [...last.slice(1 - samplesMax), { time: Date.now(), values: data }]), [
    data,
  ]);
  if (!data) return error ? <Problem error={error} /> : <Loading />;
  const count = (label: string, name: string, isBad = false) => (
    <Figure label={label} value={number(data[name] ?? 0)} tone={isBad && data[name] ? "warn" : undefined} />
  );
  return (
    <>
      <Problem error={error} />
      <Section title="While this page is open">
        <div className="charts">
          <Chart label="Host calls" points={rates(samples, "calls")} format={perSecond} fromZero axes />
          <Chart label="Log lines" points={rates(samples, "logLines")} format={perSecond} fromZero axes />
          <Chart label="Storage" points={levels(samples, "storageBytes")} format={bytes} base={1024} fromZero axes />
          <Chart label="Handles" points={levels(samples, "handles")} stepped fromZero axes />
        </div>
      </Section>
      <Section title="Since its start">
        <div className="figures">
          <Figure label="Processor time" value={duration((data.executionMicroseconds ?? 0) / 1000)} />
          <Figure label="Peak memory" value={bytes(data.memoryPeakBytes ?? 0)} />
          {count("Calls", "calls")}
          {count("Denied calls", "denied", true)}
          {count("Rate-limited calls", "rateLimited", true)}
          {count("Dropped messages", "droppedMessages", true)}
          {count("Dropped log lines", "droppedLogLines", true)}
          {data.fuelUsed !== undefined && count("Fuel used", "fuelUsed")}
        </div>
      </Section>
    </>
  );
}
