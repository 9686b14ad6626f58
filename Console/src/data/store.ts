// Every resource that the caller may read, kept current by one watch.
import { ApiError, type Resource } from "aether";
import { client } from "./client";
import { can, isWorkload, kindOf, session } from "./session";
import { Signal, useSignal } from "./signal";

/** Pages are drawn at most this often, however many changes arrive. */
const publishMilliseconds = 250;
const pollMilliseconds = 2000;

/** The resources of one kind, sorted by name. */
class Shelf {
  readonly published = new Signal<readonly Resource[]>([]);
  items: Resource[] = [];
  isChanged = false;

  /** Where the name is, or belongs. */
  private position(name: string): number {
    let [low, high] = [0, this.items.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.items[middle].metadata.name < name) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  find(name: string): Resource | undefined {
    const found: Resource | undefined = this.items[this.position(name)];
    return found?.metadata.name === name ? found : undefined;
  }

  inside(name: string): Resource[] {
    // "0" is the character after "/".
    return this.items.slice(this.position(`${name}/`), this.position(`${name}0`));
  }

  set(name: string, resource: Resource | undefined): void {
    const at = this.position(name);
    this.items.splice(at, this.items[at]?.metadata.name === name ? 1 : 0, ...resource ? [resource] : []);
    this.isChanged = true;
  }
}

const shelves = new Map<string, Shelf>();
function shelf(kind: string): Shelf {
  const found = shelves.get(kind) ?? new Shelf();
  shelves.set(kind, found);
  return found;
}

/** `loading` until the first complete listing. */
export const connection = new Signal<"loading" | "live" | "lost" | "signedOut">("loading");
const isListed = new Signal(false);
/** Counts the publications. */
export const changes = new Signal(0);
/** Changes when the list of workloads may have changed, other than in usage. */
export const workloadsVersion = new Signal("");

/** What the row of a workload depends on. Other parts of a status, such as counters, are written all the time. */
function rowText(resource: Resource | undefined): string {
  if (!resource) return "";
  const { uid, generation, labels, deletedAt } = resource.metadata;
  const { phase, message, restarts, replicas, lastRun, conditions } = resource.status ?? {};
  const holding = conditions?.map(({ status }) => status);
  return JSON.stringify([uid, generation, labels, deletedAt, phase, message, restarts, replicas, lastRun, holding]);
}

let timer: number | undefined;
let publishedAt = -Infinity;
function publish(): void {
  publishedAt = performance.now();
  clearTimeout(timer);
  timer = undefined;
  for (const each of shelves.values()) {
    if (each.isChanged) each.published.set(each.items.slice());
    each.isChanged = false;
  }
  changes.set(changes.get() + 1);
}

function change(kind: string, name: string, resource: Resource | undefined): void {
  shelf(kind).set(name, resource);
  timer ??= setTimeout(publish, Math.max(20, publishedAt + publishMilliseconds - performance.now()));
}

function replaceAll(resources: Resource[]): void {
  for (const [kind, each] of shelves) if (kind !== "Node") [each.items, each.isChanged] = [[], true];
  for (const resource of resources) shelf(resource.kind).set(resource.metadata.name, resource);
  publish();
  isListed.set(true);
  connection.set("live");
  const version = `[${resources.filter(({ kind }) => isWorkload(kind)).map(rowText)}]`;
  if (version !== workloadsVersion.get()) workloadsVersion.set(version);
}

/** An item of `/v1/live`. */
export interface LiveStatus {
  kind: string;
  name: string;
  revision: number;
  status: Resource["status"];
}

/** Takes a status with current figures, if it belongs to the revision that the watch has brought. */
export function takeLive({ kind, name, revision, status }: LiveStatus): void {
  const known = shelf(kind).find(name);
  if (known?.metadata.revision === revision) change(kind, name, { ...known, status });
}

/** The watch brings no use of CPU and memory; the last figures stay until the next ones come. */
function withUsage(resource: Resource): Resource {
  const known = shelf(resource.kind).find(resource.metadata.name)?.status;
  const isRunning = known?.usage && known.phase === resource.status?.phase;
  return isRunning ? { ...resource, status: { ...resource.status, usage: known.usage } } : resource;
}

async function watch(): Promise<void> {
  let listing: Map<string, Resource> | undefined = new Map();
  const onState = (isConnected: boolean) => {
    if (!isConnected || !listing) connection.set(isConnected ? "live" : "lost");
  };
  for await (const event of client.watch({ onState })) {
    if ("resource" in event) {
      const { kind, metadata: { name } } = event.resource;
      const resource = event.type === "deleted" ? undefined : withUsage(event.resource);
      if (!listing) {
        const changesRow = isWorkload(kind) && rowText(resource) !== rowText(shelf(kind).find(name));
        change(kind, name, resource);
        if (changesRow) workloadsVersion.set(`${event.type} ${kind}/${name} ${event.resource.metadata.revision}`);
      } else if (resource) listing.set(`${kind}/${name}`, resource);
      else listing.delete(`${kind}/${name}`);
    } else if (event.type === "reset") {
      listing = new Map();
    } else if (listing) {
      replaceAll([...listing.values()]);
      listing = undefined;
    }
  }
}

/** A watch needs the right to read every name; who lacks it gets lists. */
async function poll(): Promise<void> {
  const kinds = session.kinds.filter((kind) => can("get", kind.kind));
  replaceAll((await Promise.all(kinds.map((kind) => client.list(kind.plural)))).flat());
}

/** Nodes belong to no user, and so are not part of the watch of everything. */
async function followNodes(): Promise<void> {
  while (connection.get() !== "signedOut") {
    shelf("Node").items = [];
    try {
      for await (const event of client.watch({ kinds: ["nodes"], onState: () => {} })) {
        if (event.type === "reset") shelf("Node").items = [];
        if (!("resource" in event)) continue;
        change("Node", event.resource.metadata.name, event.type === "deleted" ? undefined : event.resource);
      }
    } catch {
      // The other watch shows the state of the connection.
    }
    await new Promise((resume) => setTimeout(resume, pollMilliseconds));
  }
}

/** Runs as long as the page. */
export async function follow(): Promise<void> {
  if (kindOf("Node")) followNodes();
  let mayWatch = true;
  while (true) {
    try {
      if (mayWatch) await watch();
      else if (!document.hidden || !isListed.get()) await poll();
    } catch (error) {
      const status = error instanceof ApiError ? error.status : 0;
      if (status === 401) return connection.set("signedOut");
      if (status === 403 && mayWatch) {
        mayWatch = false;
        continue;
      }
      connection.set("lost");
    }
    await new Promise((resume) => setTimeout(resume, pollMilliseconds));
  }
}

export function resourcesOf(kind: string): readonly Resource[] {
  return shelf(kind).published.get();
}

export function resourceOf(kind: string, name: string): Resource | undefined {
  return shelf(kind).find(name);
}

/** Those whose names begin with `NAME/`. */
export function resourcesInside(kind: string, name: string): Resource[] {
  return shelf(kind).inside(name);
}

/** The resources of a kind, such as `Cell`, sorted by name. */
export function useResources(kind: string): readonly Resource[] {
  return useSignal(shelf(kind).published);
}

export function useResource(kind: string, name: string): Resource | undefined {
  useResources(kind);
  return resourceOf(kind, name);
}

/** Until the first complete listing. */
export function useLoading(): boolean {
  return !useSignal(isListed);
}
