import { useEffect } from "react";
import type { Schemas } from "aether";
import { useFetch } from "@/data/fetch";
import type { PeriodName } from "@/ui";

export type History = Schemas["History"];

export const hostPath = "/v1/host/history";
const waitForFirstMilliseconds = 3000;

/** The history at a path of the API, kept current; nothing without a path. */
export function useHistory(path: string | undefined, period: PeriodName) {
  const every = period === "5m" || period === "1h" ? 15_000 : 60_000;
  const { data, error, reload } = useFetch<History>(path, { query: { period }, every });
  // A workload that has just started has its first samples within seconds.
  const isEmpty = data?.items.length === 0;
  useEffect(() => {
    if (!isEmpty) return;
    const timers = [1, 2].map((turn) => setTimeout(reload, turn * waitForFirstMilliseconds));
    return () => timers.forEach(clearTimeout);
  }, [isEmpty]);
  return { history: data, error };
}
