import { useEffect } from "react";
import type { Schemas } from "aether";
import { useFetch } from "@/data/fetch";
import type { PeriodName } from "@/ui";

export type History = Schemas["History"];

export const hostPath = "/v1/host/history";
const firstSampleRetryMilliseconds = 3000;

/** Fetches the history at a path of the API, and keeps it current. Without a path it fetches nothing. */
export function useHistory(path: string | undefined, period: PeriodName) {
  const isShortPeriod = period === "5m" || period === "1h";
  const refreshMilliseconds = isShortPeriod ? 15_000 : 60_000;
  const { data, error, reload } = useFetch<History>(path, { query: { period }, every: refreshMilliseconds });
  // A workload that has just started has its first samples within seconds.
  const isEmpty = data?.items.length === 0;
  useEffect(() => {
    if (!isEmpty) return;
    const timers = [1, 2].map((attempt) => setTimeout(reload, attempt * firstSampleRetryMilliseconds));
    return () => timers.forEach(clearTimeout);
  }, [isEmpty]);
  return { history: data, error };
}
