import { useState } from "react";
import type { Schemas } from "aether";
import { daemonTime } from "@/data/clock";
import { useFetch } from "@/data/fetch";
import { resourcePath } from "@/data/session";
import type { ResourceProps } from "@/shell/registry";
import { bytes, Chart, duration, Empty, Loading, Period, periodStart, Problem, Section, useCommand } from "@/ui";

const formats: Partial<Record<string, (value: number) => string>> = {
  heapFree: bytes,
  heapTotal: bytes,
  uptime: (seconds) => duration(seconds * 1000),
};

export default function Charts({ resource }: ResourceProps) {
  const [since, setSince] = useState(() => periodStart("1h"));
  const { data, error } = useFetch<Schemas["DeviceSeriesList"]>(`${resourcePath(resource)}/metrics`, {
    query: { since, limit: 5000 },
    every: resource.status.phase === "Online" ? 5000 : undefined,
  });
  useCommand(["device", "metrics", resource.metadata.name]);
  const items = data?.items ?? [];
  const start = items.reduce((least, { points }) => Math.min(least, points[0][0]), daemonTime());
  return (
    <>
      <div className="toolbar">
        <Period initial="1h" onChange={(name) => setSince(periodStart(name))} />
      </div>
      <div className="sections" tabIndex={0} role="group" aria-label="Charts">
        <Problem error={error} />
        {!data && !error && <Loading />}
        {data && items.length === 0 && <Empty title="It has reported nothing in this period" />}
        {[...new Set(items.map(({ automaton }) => automaton))].reverse().map((source) => (
          <Section key={source ?? ""} title={source ? `Outputs of ${source}` : "The device"}>
            <div className="charts">
              {items.filter(({ automaton }) =>
                automaton === source
              ).map(({ name, points }) => (
                <Chart
                  key={name}
                  label={name}
                  points={points as [number, number][]}
                  range={[start, daemonTime()]}
                  format={source ? undefined : formats[name]}
                  base={!source && name.startsWith("heap") ? 1024 : 10}
                  stepped
                  axes
                />
              ))}
            </div>
          </Section>
        ))}
      </div>
    </>
  );
}
