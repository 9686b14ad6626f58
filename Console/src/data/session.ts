import type { Resource } from "aether";
import { client } from "./client";
import { compareClocks } from "./clock";
import { useFetch } from "./fetch";

export type Verb = "get" | "apply" | "delete" | "logs" | "exec" | "control" | "send";

export interface KindColumn {
  title: string;
  path: string;
  format: string;
  wide: boolean;
}

/** An item of `GET /v1/kinds`. */
export interface Kind {
  kind: string;
  plural: string;
  singular: string;
  summary: string;
  parentKind: string | null;
  columns: KindColumn[];
  runsOnNodes: boolean;
  /** Such as `logs`, `exec` and `restart`. */
  verbs: string[];
  /** Of its resources in the API. */
  path: string;
  schema: unknown;
}

type Rights = Partial<Record<string, Verb[]>>;

/** Who is signed in, and what the daemon has; loaded before any page is shown. */
export const session = {
  name: "",
  owner: "",
  isAdministrator: false,
  /** The daemon is a control plane of a cluster. */
  isCluster: false,
  kinds: [] as Kind[],
  /** What the caller may do with at least some resources of each kind. */
  rights: {} as Rights,
};

async function loadCaller(): Promise<{ name: string; owner: string; roles: string[] }> {
  const response = await client.fetch("GET", "/v1/caller", { headers: { accept: "application/json" } });
  compareClocks(response);
  return response.json();
}

export async function loadSession(): Promise<void> {
  const [caller, kinds, { role }] = await Promise.all([
    loadCaller(),
    client.request<{ items: Kind[] }>("GET", "/v1/kinds"),
    client.request<{ role: string }>("GET", "/v1/cluster"),
  ]);
  session.name = caller.name;
  session.owner = caller.owner;
  session.isAdministrator = caller.roles.includes("admin");
  session.isCluster = role === "leader" || role === "follower";
  session.kinds = kinds.items.filter(({ kind }) => kind !== "Node" || (session.isCluster && session.isAdministrator));
  if (!session.isAdministrator) session.rights = await client.request<Rights>("GET", "/v1/caller/rights");
}

/** Has the node that a resource is placed on. */
export const nodeLabel = "aether/node";

/** By name or plural. */
export function kindOf(name: string): Kind | undefined {
  return session.kinds.find((kind) => kind.kind === name || kind.plural === name);
}

export function hasVerb(kind: string, verb: string): boolean {
  return kindOf(kind)?.verbs.includes(verb) ?? false;
}

/** Whether resources of the kind run, and so are in the list of workloads. */
export function isWorkload(kind: string): boolean {
  return hasVerb(kind, "start") || hasVerb(kind, "usage");
}

/** The path of a resource in the API. */
export function resourcePath(resource: Resource): string {
  return `${kindOf(resource.kind)?.path}/${encodeURIComponent(resource.metadata.name)}`;
}

/** A route of a resource beyond those of every kind. `logs`, `exec`, `files`, `control` and `usage` are alike for all workloads. */
export function routeOf(resource: Resource, route: string): string {
  return `/v1/${kindOf(resource.kind)?.plural}/${encodeURIComponent(resource.metadata.name)}/${route}`;
}

/** Whether the caller may do that with at least some resources of the kind. */
export function can(verb: Verb, kind: string): boolean {
  return session.isAdministrator || (session.rights[kind]?.includes(verb) ?? false);
}

/** The same for one resource; everything is refused until the daemon has answered. */
export function useCan(resource: Resource): (verb: Verb) => boolean {
  const name = resource.metadata.name;
  const { data } = useFetch<Rights>(session.isAdministrator ? undefined : "/v1/caller/rights", { query: { name } });
  return (verb) => session.isAdministrator || (data?.[resource.kind]?.includes(verb) ?? false);
}
