import { useMemo, useRef } from "react";
import type { Resource } from "aether";
import { useFetch } from "@/data/fetch";
import { statusOf } from "@/data/status";

export const orders = ["Problems first", "Most CPU", "Most memory", "Most restarts"] as const;
export type Order = typeof orders[number];

interface Sample {
  kind: string;
  name: string;
  cpuNanoseconds?: number;
  memoryBytes?: number;
}

/** Sorts rows that come with the problems first. Only rows in view have current figures, so this asks for those of all. */
export function useOrder(order: Order, rows: readonly Resource[]): readonly Resource[] {
  const isByUse = order === "Most CPU" || order === "Most memory";
  const { data } = useFetch<{ items: Sample[] }>(isByUse ? "/v1/stats" : undefined, { every: 3000 });
  const earlier = useRef(new Map<string, number>());
  const use = useMemo(() => {
    const figures = new Map<string, { cpu: number; memory: number }>();
    const totals = new Map<string, number>();
    for (const { kind, name, cpuNanoseconds = 0, memoryBytes = 0 } of data?.items ?? []) {
      const key = `${kind}/${name}`;
      figures.set(key, { cpu: cpuNanoseconds - (earlier.current.get(key) ?? 0), memory: memoryBytes });
      totals.set(key, cpuNanoseconds);
    }
    earlier.current = totals;
    return figures;
  }, [data]);
  if (order === "Problems first") return rows;
  const amount = (row: Resource) =>
    isByUse
      ? use.get(`${row.kind}/${row.metadata.name}`)?.[order === "Most CPU" ? "cpu" : "memory"]
      : statusOf(row).restarts;
  return rows.map((row) => [amount(row) ?? 0, row] as const).sort(([left], [right]) => right - left).map(([, row]) =>
    row
  );
}
