import { AgentHandle } from "./agent.js";
import { type Body, Connection, path, type RequestOptions, segment } from "./connection.js";
import type { AgentSpec, App, Operations, Schemas, SwarmSpec } from "./contract.js";
import { invalid } from "./errors.js";
import { Exec, type ExecOptions, execProtocol, Output, type RunResult } from "./exec.js";
import type { ApplyResults, LogEntry, ManifestOf, Plural, ResourceOf } from "./resource.js";
import { createSwarm, SwarmHandle } from "./swarm.js";
import { upload, type UploadOptions } from "./upload.js";
import { wait, type WaitOptions, watch, type WatchEvent, type WatchOptions } from "./watch.js";
import { WorkloadHandle } from "./workload.js";

export interface Cancellable {
  signal?: AbortSignal;
}

export interface ApplyOptions extends Cancellable {
  /** Check, and tell the changes, but write nothing. */
  dryRun?: boolean;
  /** The resources become members of this set; `prune` deletes its other members. */
  set?: string;
  prune?: boolean;
}

export interface LogOptions extends Cancellable {
  follow?: boolean;
  /** Only so many lines of the history. */
  tail?: number;
  since?: Date | string;
  /** Not for apps. */
  stream?: "stdout" | "stderr" | "all";
  /** The log of the previous run, such as before a crash or a rollback. */
  previous?: boolean;
  /** Of a machine: its console instead of its process. */
  console?: boolean;
  /** Of a pod: only this one. */
  container?: string;
}

export type RunOptions = Pick<ExecOptions, "user" | "directory" | "env" | "container" | "signal"> & {
  input?: string | Uint8Array;
};
export type Sandboxes = "cells" | "processes" | "deployments" | "pods" | "machines" | "agents";

type Parts<Key extends keyof Operations> = Omit<Operations[Key], "answer"> & Pick<RequestOptions, "headers" | "signal">;
/** The parts may be left out if none of them is required. */
type CallOptions<Key extends keyof Operations> = Record<never, never> extends Parts<Key> ? [parts?: Parts<Key>]
  : [parts: Parts<Key>];
type Declared<Kind extends string> = ManifestOf<Kind> & { kind: Kind };

export class Client extends Connection {
  /** An operation of the OpenAPI contract, with its types: `call("DELETE /v1/users/{name}", { params: { name } })`. */
  async call<Key extends keyof Operations>(
    operation: Key,
    ...[parts]: CallOptions<Key>
  ): Promise<Operations[Key]["answer"]> {
    const { params, ...options } = (parts ?? {}) as RequestOptions & { params?: Record<string, string | number> };
    const [method = "", template = ""] = operation.split(" ");
    const filled = template.replace(/\{(\w+)\}/g, (_, name: string) => {
      const value = params?.[name];
      if (value === undefined) throw invalid(`params.${name}`, "is missing", `a value for {${name}} in ${template}`);
      return segment(value);
    });
    return await this.request(method, filled, options);
  }

  /** All resources of a kind, from all pages. */
  async list<P extends Plural>(plural: P, options: Cancellable & { selector?: string } = {}): Promise<ResourceOf<P>[]> {
    const items: ResourceOf<P>[] = [];
    let page: { items: ResourceOf<P>[]; continue?: string } | undefined;
    do {
      const query = { selector: options.selector, limit: 1000, continue: page?.continue };
      page = await this.request("GET", path`/v1/resources/${plural}`, { query, signal: options.signal });
      items.push(...page?.items ?? []);
    } while (page?.continue);
    return items;
  }

  async get<P extends Plural>(plural: P, name: string, { signal }: Cancellable = {}): Promise<ResourceOf<P>> {
    return await this.request("GET", path`/v1/resources/${plural}/${name}`, { signal });
  }

  /** Creates or updates resources, all or none. Text is YAML or JSON. */
  apply<Kind extends string>(
    documents: Declared<Kind> | readonly Declared<Kind>[] | string,
    { dryRun, set, prune, signal }: ApplyOptions = {},
  ): Promise<ApplyResults> {
    const content = typeof documents === "string"
      ? { body: documents, headers: { "content-type": "application/yaml" } }
      : { json: Array.isArray(documents) ? documents : [documents] };
    return this.request("POST", "/v1/apply", { query: { dryRun, set, prune }, signal, ...content });
  }

  /** Deletes a resource and what is inside it; with `revision` only if it is unchanged. It may still be stopping. */
  async delete<P extends Plural>(
    plural: P,
    name: string,
    options: Cancellable & { revision?: number } = {},
  ): Promise<ResourceOf<P>> {
    const headers = options.revision === undefined ? undefined : { "if-match": `"${options.revision}"` };
    return await this.request("DELETE", path`/v1/resources/${plural}/${name}`, { headers, signal: options.signal });
  }

  /** What there is, then every change. Connects again when the connection is lost, and misses nothing. */
  watch<P extends Plural = string>(options: WatchOptions<P> = {}): AsyncGenerator<WatchEvent<ResourceOf<P>>, void> {
    return watch(this, options);
  }

  /**
   * Waits until a resource is "ready" or in a phase with its current specification, or until a condition holds.
   * Unless `until` is a function, it fails at once if the resource has failed permanently or ended in another phase,
   * or for "ready" and Running, was rolled back.
   */
  wait<P extends Plural>(
    plural: P,
    name: string,
    until: string | ((resource: ResourceOf<P>) => boolean),
    options: WaitOptions = {},
  ): Promise<ResourceOf<P>> {
    return wait(this, plural, name, until, options);
  }

  /** The output of a workload. */
  async *logs(plural: string, name: string, options: LogOptions = {}): AsyncGenerator<LogEntry, void> {
    const { signal, since, ...rest } = options;
    const query = { ...rest, since: since instanceof Date ? since.toISOString() : since };
    const headers = { accept: "application/x-ndjson" };
    for await (const line of this.lines(path`/v1/${plural}/${name}/logs`, { query, headers, signal })) {
      if (line) yield JSON.parse(line) as LogEntry;
    }
  }

  /** Starts a command in a container, a machine or an agent. */
  async exec(plural: Sandboxes, name: string, command: readonly string[], options: ExecOptions = {}): Promise<Exec> {
    const { stdin, tty, columns, rows, user, directory, container, signal } = options;
    const env = Object.entries(options.env ?? {}).map(([key, value]) => `${key}=${value}`);
    const query = { command, stdin, tty, columns, rows, user, directory, env, container };
    const socket = await this.socket(path`/v1/${plural}/${name}/exec`, { query, protocols: [execProtocol], signal });
    return new Exec(socket, options, plural === "machines");
  }

  /** Runs a command to its end, and returns its output as text. An exit code other than 0 is no error. */
  async run(plural: Sandboxes, name: string, command: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    const [stdout, stderr] = [new Output(), new Output()];
    const streams = { stdin: options.input !== undefined, onStdout: stdout.add, onStderr: stderr.add };
    const exec = await this.exec(plural, name, command, { ...options, ...streams });
    if (options.input !== undefined) {
      exec.write(options.input);
      exec.end();
    }
    return { ...await exec.exit, stdout: stdout.text(), stderr: stderr.text() };
  }

  /** Uploads a WebAssembly module or a package. The result's `artifact` is for `spec.source` of an app. */
  uploadApp(content: Blob | Uint8Array, options: UploadOptions = {}): Promise<Schemas["AppArtifact"]> {
    return upload(this, content, undefined, options);
  }

  /** Uploads an app and installs it, or replaces its code. Without `name` it gets the one in its manifest. */
  async installApp(content: Blob | Uint8Array, options: UploadOptions & { name?: string } = {}): Promise<App> {
    return (await upload<{ resource: App }>(this, content, options.name ?? "", options)).resource;
  }

  /** Uploads what `docker save` writes, or an archive of an OCI layout or of a root file system. */
  loadImage(archive: Body, { name, signal }: Cancellable & { name?: string } = {}): Promise<Schemas["Image"]> {
    return this.call("POST /v1/images", { query: { name }, body: archive, signal });
  }

  /** The daemon's toolchain.wasm, for `Engine.load`. The daemon serves it as a part of its console. */
  async downloadEngine({ signal }: Cancellable = {}): Promise<Uint8Array> {
    const response = await this.fetch("GET", "/console/toolchain.wasm", { signal });
    return new Uint8Array(await this.reach(signal, () => response.arrayBuffer()));
  }

  /** One row for each declared workload, as in `aether ps`. `all` adds the cells and processes inside them. */
  async workloads(
    { selector, all, signal }: Cancellable & { selector?: string; all?: boolean } = {},
  ): Promise<Schemas["WorkloadRow"][]> {
    return (await this.call("GET /v1/workloads", { query: { selector, all }, signal })).items;
  }

  /** A workload of any kind, by NAME, KIND/NAME or POD/CONTAINER. */
  workload(name: string): WorkloadHandle {
    return new WorkloadHandle(this, name);
  }

  /** An agent that exists, by its name. */
  agent(name: string): AgentHandle {
    return new AgentHandle(this, name);
  }

  /** Creates an agent and waits until it is ready. */
  async createAgent(name: string, spec: AgentSpec = {}, { signal }: Cancellable = {}): Promise<AgentHandle> {
    await this.request("POST", "/v1/resources/agents", { json: { kind: "Agent", metadata: { name }, spec }, signal });
    const agent = this.agent(name);
    await agent.settle({ signal });
    return agent;
  }

  /** A swarm that exists, by its name. */
  swarm(name: string): SwarmHandle {
    return new SwarmHandle(this, name);
  }

  /**
   * Creates a swarm and waits until it has a quorum. Without `members` it gets m1 to m4. A `SigningKey` can stand for
   * a voter or validator; only its name and public key are sent.
   */
  createSwarm(name: string, spec: SwarmSpec, options: WaitOptions = {}): Promise<SwarmHandle> {
    return createSwarm(this, name, spec, options);
  }
}
