import { useEffect, useState } from "react";
import type { Resource } from "aether";
import { useFetch } from "@/data/fetch";
import { resourcePath } from "@/data/session";
import type { Items, SwarmEvent, SwarmState } from "./types";

/** The state of a swarm is not in its resource, so the watch does not bring it. */
export function useSwarm(resource: Resource) {
  const path = resourcePath(resource);
  const { data: state, error, reload } = useFetch<SwarmState>(`${path}/state`, { every: 1000 });
  return { name: resource.metadata.name, path, state, error, reload };
}

export type Swarm = ReturnType<typeof useSwarm>;

/** Something below the swarm's path, fetched again whenever its log has grown, and `every` so many milliseconds. */
export function usePart<Value>({ path, state }: Swarm, part: string, every?: number) {
  return useFetch<Value>(state && `${path}/${part}`, { version: state?.height, every });
}

const eventsMax = 4096;

/** The swarm's history, oldest first. Only what is new is fetched. */
export function useEvents({ path, state }: Swarm) {
  const [events, setEvents] = useState<SwarmEvent[]>();
  const query = { after: events?.at(-1)?.number ?? 0 };
  const { data, error } = useFetch<Items<SwarmEvent>>(state && `${path}/audit`, { query, version: state?.height });
  useEffect(() => {
    if (data && (!events || data.items.length > 0)) setEvents([...events ?? [], ...data.items].slice(-eventsMax));
  }, [data]);
  return { data: events && { items: events }, error };
}
