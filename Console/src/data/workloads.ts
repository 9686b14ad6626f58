// Keeps the list of the workloads that the user declared. The daemon computes its rows, so they are requested again
// when the store changes.
import { useEffect } from "react";
import type { Schemas } from "aether";
import { client } from "./client";
import { Signal, useSignal } from "./signal";
import type { Tone } from "./status";
import { connection, workloadsVersion } from "./store";

export type Workload = Schemas["WorkloadRow"];

/** The tone of each health state. The keys are ordered from worst to best, and tables sort by that order. */
export const healthTones: Record<Workload["health"], Tone> = {
  failed: "bad",
  degraded: "warn",
  pending: "busy",
  healthy: "good",
  inactive: "idle",
};

const debounceMilliseconds = 100;
/** The minimum pause between two requests. It grows by a millisecond for each row of the list. */
const pauseMilliseconds = 500;
const retryMilliseconds = 5000;
const usageRefreshMilliseconds = 10_000;

const listing = new Signal<{ items?: readonly Workload[]; error?: unknown }>({});
/** Whether requests also ask for the cells and processes inside workloads. */
let includesInner = false;
let isStale = false;
let isLoadScheduled = false;
/** The earliest time for the next request, on the clock of `performance.now()`. */
let nextRequestTime = 0;

/** Requests the list and publishes it or the error, then schedules the next request if one is needed. */
async function load(): Promise<void> {
  isStale = false;
  try {
    const { items } = await client.call("GET /v1/workloads", { query: { all: includesInner || undefined } });
    listing.set({ items });
    nextRequestTime = performance.now() + pauseMilliseconds + items.length;
  } catch (error) {
    listing.set({ items: listing.get().items, error });
    nextRequestTime = performance.now() + pauseMilliseconds;
    setTimeout(refresh, retryMilliseconds);
  }
  isLoadScheduled = false;
  schedule();
}

/** Schedules a request if the list is stale, the page is visible and the daemon is connected. */
function schedule(): void {
  if (!isStale || isLoadScheduled || document.hidden || connection.get() !== "live") return;
  isLoadScheduled = true;
  const isFirstLoad = !listing.get().items;
  const delay = isFirstLoad ? 0 : Math.max(debounceMilliseconds, nextRequestTime - performance.now());
  setTimeout(load, delay);
}

/** Marks the list as stale, and schedules a request for it. */
function refresh(): void {
  isStale = true;
  schedule();
}

workloadsVersion.subscribe(refresh);
connection.subscribe(schedule);
document.addEventListener("visibilitychange", schedule);

/** Returns the number of failed workloads, without the cells and processes inside them. */
export function useFailingCount(): number {
  const { items = [] } = useSignal(listing);
  return items.filter(({ health, partOf }) => health === "failed" && !partOf).length;
}

/**
 * Returns the rows, and keeps their usage current. Even without `withInner` they may include inner rows, which have
 * `partOf`.
 */
export function useWorkloads(withInner: boolean) {
  useEffect(() => {
    includesInner = withInner;
    refresh();
    const timer = setInterval(refresh, usageRefreshMilliseconds);
    return () => {
      clearInterval(timer);
      includesInner = false;
    };
  }, [withInner]);
  return useSignal(listing);
}
