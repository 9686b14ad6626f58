import type { Cancellable, Client, LogOptions, RunOptions, Sandboxes } from "./client.js";
import type { Body } from "./connection.js";
import type { Operations, Schemas } from "./contract.js";
import type { Exec, ExecOptions, RunResult } from "./exec.js";
import type { LogEntry, Resource } from "./resource.js";
import { isObserved, type WaitOptions } from "./watch.js";

export interface CopyOptions extends Cancellable {
  /** The `USER` or `USER:GROUP` to read or write as. The default is user 0. */
  user?: string;
}

type Verb = Operations["GET /v1/workloads/{name}"]["query"]["verb"];
type Match = Schemas["WorkloadMatch"];
type Part = Schemas["WorkloadPart"];

const tarMediaType = "application/x-tar";
/** The kinds that restart only after the response to each action, and keep their generation. */
const restartedLater = {
  start: ["Process", "Deployment", "Pod"],
  restart: ["Process", "Deployment", "Pod", "Machine"],
};

/** Returns the plural of the part's kind, from a route such as `/v1/pods/shop/logs`. */
function pluralOf(part: Part): string {
  return part.route.split("/")[2] ?? "";
}

/** Returns a text that differs between one run of a workload and the next. */
function runIdentity({ status }: Resource): string {
  return ["phase", "pid", "startedAt", "finishedAt", "restartCount"].map((field) => status[field]).join();
}

/** A workload of any kind, by NAME, KIND/NAME or POD/CONTAINER. The daemon resolves the name for every call. */
export class WorkloadHandle {
  constructor(private readonly client: Client, readonly name: string) {}

  async get({ signal }: Cancellable = {}): Promise<Resource> {
    return await this.client.request("GET", (await this.ownPart(signal)).path, { signal });
  }

  /** Returns the workload's recent events, oldest first. */
  async events({ signal }: Cancellable = {}): Promise<Schemas["EventList"]["items"]> {
    const { route } = await this.ownPart(signal);
    return (await this.client.request<Schemas["EventList"]>("GET", route, { signal })).items;
  }

  /** Waits until the workload is ready or in a phase, or until a condition holds. See `Client.wait`. */
  async wait(
    until: string | ((resource: Resource) => boolean) = "ready",
    options: WaitOptions = {},
  ): Promise<Resource> {
    const part = await this.ownPart(options.signal);
    return await this.client.wait(pluralOf(part), part.name, until, options);
  }

  /** Yields the workload's output. If it has several processes, each entry names its `process`. */
  async *logs(options: LogOptions = {}): AsyncGenerator<LogEntry, void> {
    const match = await this.find("logs", options.signal);
    const part = await this.enclosingPart(match, options.signal);
    const container = this.name.split("/").pop();
    // "pod/pod" is KIND/NAME for a pod called "pod", although it looks like POD/CONTAINER.
    const namesContainer = match.kind === "Pod" && this.name !== "pod/pod" &&
      `/${this.name}`.endsWith(`/${match.name}/${container}`);
    yield* this.client.logs(pluralOf(part), part.name, namesContainer ? { ...options, container } : options);
  }

  /** Starts a command. If the workload has several replicas, a running one is chosen. */
  async exec(command: readonly string[], { container, ...options }: ExecOptions = {}): Promise<Exec> {
    const part = await this.partFor("exec", options.signal, container);
    return await this.client.exec(pluralOf(part) as Sandboxes, part.name, command, options);
  }

  /** Runs a command to its end, and returns its output as text. An exit code other than 0 is no error. */
  async run(command: readonly string[], { container, ...options }: RunOptions = {}): Promise<RunResult> {
    const part = await this.partFor("exec", options.signal, container);
    return await this.client.run(pluralOf(part) as Sandboxes, part.name, command, options);
  }

  /** Returns a file or directory as a tar archive, whose names begin with the last part of `path`. */
  async download(path: string, { user, signal }: CopyOptions = {}): Promise<Uint8Array> {
    const { route } = await this.partFor("copy", signal);
    const response = await this.client.fetch("GET", route, {
      query: { path, user },
      headers: { accept: tarMediaType },
      signal,
    });
    return new Uint8Array(await response.arrayBuffer());
  }

  /** Unpacks a tar archive into the directory `path`, or else writes its single file or directory as `path`. */
  async upload(path: string, archive: Body, { user, signal }: CopyOptions = {}): Promise<void> {
    const { route } = await this.partFor("copy", signal);
    const headers = { "content-type": tarMediaType };
    await this.client.request("PUT", route, { query: { path, user }, body: archive, headers, signal });
  }

  /** Starts the workload, and resolves once it has begun to start. Use `wait` to wait until it is ready. */
  start(options: WaitOptions = {}): Promise<void> {
    return this.control("start", options);
  }

  /** Stops the workload. It may still be stopping when this resolves. */
  stop(options: Cancellable = {}): Promise<void> {
    return this.control("stop", options);
  }

  /** Restarts the workload, and resolves once it has begun to restart. Use `wait` to wait until it is ready. */
  restart(options: WaitOptions = {}): Promise<void> {
    return this.control("restart", options);
  }

  /** Sets the number of replicas. Use `wait` to wait until they are ready. */
  async scale(replicas: number, { signal }: Cancellable = {}): Promise<Resource> {
    const { route } = await this.partFor("scale", signal);
    return await this.client.request("POST", route, { json: { replicas }, signal });
  }

  /**
   * Sends the action to each part of the workload. For parts that restart only after the response, it waits until the
   * previous run is over.
   */
  private async control(action: "start" | "stop" | "restart", options: WaitOptions): Promise<void> {
    const { signal } = options;
    for (const part of (await this.find(action, signal)).parts) {
      const before = await this.client.request<Resource>("POST", part.route, { json: { action }, signal });
      if (action === "stop" || !restartedLater[action].includes(part.kind) || !isObserved(before)) continue;
      if (action === "restart" || ["Completed", "Failed"].includes(before.status.phase ?? "")) {
        // Otherwise a following `wait` would judge the previous run.
        await this.client.wait(pluralOf(part), part.name, (now) => runIdentity(now) !== runIdentity(before), options);
      }
    }
  }

  /** Asks the daemon which resources, or parts, the verb applies to for this name. */
  private find(verb: Verb, signal?: AbortSignal, name = this.name, kind?: string): Promise<Match> {
    return this.client.call("GET /v1/workloads/{name}", { params: { name }, query: { verb, kind }, signal });
  }

  /** Returns the first part that the verb applies to. */
  private async partFor(verb: Verb, signal?: AbortSignal, container?: string): Promise<Part> {
    return (await this.find(verb, signal, container ? `${this.name}/${container}` : this.name)).parts[0] as Part;
  }

  /** Returns the part that stands for the workload itself. */
  private async ownPart(signal?: AbortSignal): Promise<Part> {
    return await this.enclosingPart(await this.find("events", signal), signal);
  }

  /** Returns the only part of a match, or else the resource that its parts belong to. */
  private async enclosingPart(match: Match, signal?: AbortSignal): Promise<Part> {
    if (!match.several) return match.parts[0] as Part;
    const parent = await this.find("events", signal, match.name, match.kind);
    return parent.parts[0] as Part;
  }
}
