// One row for each workload that the user declared. The daemon computes the rows, so they are requested again when the
// store changes.
import { useEffect } from "react";
import type { Schemas } from "aether";
import { client } from "./client";
import { Signal, useSignal } from "./signal";
import type { Tone } from "./status";
import { connection, workloadsVersion } from "./store";

export type Workload = Schemas["WorkloadRow"];

/** The worst first. */
export const healthTones: Record<Workload["health"], Tone> = {
  failed: "bad",
  degraded: "warn",
  pending: "busy",
  healthy: "good",
  inactive: "idle",
};

const debounceMilliseconds = 100;
/** Between two requests; a long list gets a millisecond more for each row. */
const pauseMilliseconds = 500;
const retryMilliseconds = 5000;
const usageMilliseconds = 10_000;

const listing = new Signal<{ items?: readonly Workload[]; error?: unknown }>({});
let includesInner = false;
let isStale = false;
let isPending = false;
let notBefore = 0;

async function load(): Promise<void> {
  isStale = false;
  try {
    const { items } = await client.call("GET /v1/workloads", { query: { all: includesInner || undefined } });
    listing.set({ items });
    notBefore = performance.now() + pauseMilliseconds + items.length;
  } catch (error) {
    listing.set({ items: listing.get().items, error });
    notBefore = performance.now() + pauseMilliseconds;
    setTimeout(refresh, retryMilliseconds);
  }
  isPending = false;
  schedule();
}

function schedule(): void {
  if (!isStale || isPending || document.hidden || connection.get() !== "live") return;
  isPending = true;
  setTimeout(load, listing.get().items ? Math.max(debounceMilliseconds, notBefore - performance.now()) : 0);
}

function refresh(): void {
  isStale = true;
  schedule();
}

workloadsVersion.subscribe(refresh);
connection.subscribe(schedule);
document.addEventListener("visibilitychange", schedule);

export function useFailingCount(): number {
  const { items = [] } = useSignal(listing);
  return items.filter(({ health, partOf }) => health === "failed" && !partOf).length;
}

/** The rows, with current usage. They may include inner ones, which have `partOf`, even without `withInner`. */
export function useWorkloads(withInner: boolean) {
  useEffect(() => {
    includesInner = withInner;
    refresh();
    const timer = setInterval(refresh, usageMilliseconds);
    return () => {
      clearInterval(timer);
      includesInner = false;
    };
  }, [withInner]);
  return useSignal(listing);
}
