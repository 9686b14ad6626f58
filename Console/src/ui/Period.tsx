const periods = {
  "5m": [5, "5 minutes"],
  "1h": [60, "hour"],
  "6h": [360, "6 hours"],
  "24h": [1440, "day"],
  "7d": [10_080, "week"],
} as const;
/** Also a duration as the API reads it. */
export type PeriodName = keyof typeof periods;

export function isPeriod(name: string | undefined): name is PeriodName {
  return Object.keys(periods).includes(name ?? "");
}

export function periodStart(name: PeriodName): string {
  return new Date(Date.now() - periods[name][0] * 60_000).toJSON();
}

export function Period({ initial, onChange }: { initial: PeriodName; onChange: (name: PeriodName) => void }) {
  return (
    <select
      aria-label="Period"
      defaultValue={initial}
      onChange={({ target }) => onChange(target.value as PeriodName)}
    >
      {Object.entries(periods).map(([name, [, title]]) => <option key={name} value={name}>Last {title}</option>)}
    </select>
  );
}
