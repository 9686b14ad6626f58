import type { Resource } from "aether";
import { useFetch } from "@/data/fetch";
import { resourcePath } from "@/data/session";
import type { SwarmState } from "./types";

/** The state of a swarm is not in its resource, so the watch does not bring it. */
export function useSwarm(resource: Resource) {
  const path = resourcePath(resource);
  const { data: state, error, reload } = useFetch<SwarmState>(`${path}/state`, { every: 1000 });
  return { name: resource.metadata.name, path, state, error, reload };
}

export type Swarm = ReturnType<typeof useSwarm>;

/** Something below the swarm's path, fetched again whenever its log has grown. */
export function usePart<Value>({ path, state }: Swarm, part: string) {
  return useFetch<Value>(state && `${path}/${part}`, { version: state?.height });
}
