import type { Schemas } from "aether";
import { bytes, Chart, type ChartProps, counted, cpu, type Point } from "@/ui";
import type { History } from "./useHistory";

interface Panel extends Pick<ChartProps, "label" | "format" | "base" | "topMin"> {
  /** With the names of their lines. */
  measures: [Schemas["HistoryMeasure"], string?][];
  capacity?: (amount: number) => string;
}

const amount = { format: bytes, base: 1024, topMin: 1024, capacity: bytes };
const rate = { format: (value: number) => `${bytes(value)}/s`, base: 1024, topMin: 1024 };
const cores = (thousandths: number) => counted(thousandths / 1000, "core");

const panels: Panel[] = [
  { label: "CPU", measures: [["cpu"]], format: cpu, topMin: 10, capacity: (all) => `${cpu(all)} (${cores(all)})` },
  { label: "Memory", measures: [["memory"]], ...amount },
  { label: "Disk space", measures: [["diskSpace"]], ...amount },
  {
    label: "Network",
    measures: [["networkReceived", "in"], ["networkSent", "out"], ["networkLoopback", "ports and loopback"]],
    ...rate,
  },
  { label: "Disk", measures: [["diskRead", "read"], ["diskWritten", "written"]], ...rate },
];

/** A chart for each thing that was measured. Compact ones are lower, and leave out the disk's rates. */
export function UsageCharts({ history, isCompact }: { history: History; isCompact?: boolean }) {
  return (
    <div className={isCompact ? "charts" : "charts usage-charts"}>
      {panels.slice(0, isCompact ? 4 : undefined).map(({ measures, capacity, ...look }) => {
        const lines = measures.flatMap(([measure, name]) =>
          history.items.filter((series) => series.name === measure).map((series) => ({
            name,
            points: series.points as unknown as Point[],
            total: series.capacity,
          }))
        );
        if (lines.length === 0) return null;
        const total = lines[0].total;
        return (
          <Chart
            key={look.label}
            {...look}
            lines={lines}
            range={[Date.parse(history.since), Date.parse(history.until)]}
            step={history.stepMilliseconds}
            suffix={total && capacity ? `of ${capacity(total)}` : undefined}
            height={isCompact ? 56 : 140}
            fromZero
            axes
          />
        );
      })}
    </div>
  );
}
