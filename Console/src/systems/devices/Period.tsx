const periods = { "5m": [5, "5 minutes"], "1h": [60, "hour"], "24h": [1440, "day"], "7d": [10_080, "week"] } as const;
type Name = keyof typeof periods;

export function periodStart(name: Name): string {
  return new Date(Date.now() - periods[name][0] * 60_000).toJSON();
}

export function Period({ initial, onChange }: { initial: Name; onChange: (start: string) => void }) {
  return (
    <select
      aria-label="Period"
      defaultValue={initial}
      onChange={({ target }) => onChange(periodStart(target.value as Name))}
    >
      {Object.entries(periods).map(([name, [, title]]) => <option key={name} value={name}>Last {title}</option>)}
    </select>
  );
}
