// Computes the positions of the labels on a chart's axes.

/** Returns round values from at most `low` to at least `high`. With base 1024 they are round in KiB, MiB and so on. */
export function valueTicks(low: number, high: number, base: number, intervalsMax: number): number[] {
  const span = high - low || Math.abs(high) || 1;
  const unit = base ** Math.max(0, Math.floor(Math.log(span) / Math.log(base)));
  const stepMin = span / intervalsMax / unit;
  const power = 10 ** Math.floor(Math.log10(stepMin));
  const roundFactor = [1, 2, 5].find((factor) => factor * power >= stepMin) ?? 10;
  const step = roundFactor * power * unit;
  const first = Math.floor(low / step);
  const count = Math.max(1, Math.ceil(high / step) - first);
  return Array.from({ length: count + 1 }, (_, index) => (first + index) * step);
}

const minute = 60_000;
const day = 1440 * minute;
const timeSteps = [
  ...[1, 2, 5, 15, 30].map((seconds) => seconds * 1000),
  ...[1, 2, 5, 15, 30, 60, 120, 180, 360, 720].map((minutes) => minutes * minute),
];
/** The number of intervals whose labels fit below the narrowest chart. */
const timeIntervalsMax = 4.5;
const dateFormat = new Intl.DateTimeFormat("en", { month: "short", day: "numeric" });

/** Returns round times in the browser's time zone, with their labels. Midnight is labelled with its date. */
export function timeTicks(from: number, to: number): [moment: number, label: string][] {
  const stepMin = (to - from) / timeIntervalsMax;
  const step = timeSteps.find((each) => each >= stepMin) ?? Math.ceil(stepMin / day) * day;
  const offset = (moment: number) => new Date(moment).getTimezoneOffset() * minute;
  const ticks: [number, string][] = [];
  // `local` is a time shifted by the zone's offset, so that its UTC fields show the local clock.
  for (let local = Math.ceil((from - offset(from)) / step) * step; local <= to - offset(to); local += step) {
    const moment = local + offset(local + offset(from));
    const clockWithSeconds = new Date(local).toISOString().slice(11, 19);
    const clock = step < minute ? clockWithSeconds : clockWithSeconds.slice(0, "HH:MM".length);
    ticks.push([moment, local % day === 0 ? dateFormat.format(moment) : clock]);
  }
  return ticks;
}
