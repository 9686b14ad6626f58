import { daemonTime } from "@/data/clock";

const periods = {
  "5m": { minutes: 5, title: "5 minutes" },
  "1h": { minutes: 60, title: "hour" },
  "6h": { minutes: 360, title: "6 hours" },
  "24h": { minutes: 1440, title: "day" },
  "7d": { minutes: 10_080, title: "week" },
} as const;
/** The name of a period, which is also a duration that the API accepts. */
export type PeriodName = keyof typeof periods;

export function isPeriod(name: string | undefined): name is PeriodName {
  return Object.keys(periods).includes(name ?? "");
}

/** Returns the start of the period that ends now, in ISO format. */
export function periodStart(name: PeriodName): string {
  return new Date(daemonTime() - periods[name].minutes * 60_000).toJSON();
}

/** A menu for choosing how far back a view reaches. */
export function Period({ initial, onChange }: { initial: PeriodName; onChange: (name: PeriodName) => void }) {
  return (
    <select
      aria-label="Period"
      defaultValue={initial}
      onChange={({ target }) => onChange(target.value as PeriodName)}
    >
      {Object.entries(periods).map(([name, { title }]) => <option key={name} value={name}>Last {title}</option>)}
    </select>
  );
}
