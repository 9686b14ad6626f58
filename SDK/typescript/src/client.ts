import { Connection, path } from "./connection.js";
import { Exec, type ExecOptions, execProtocol, Output, type RunResult } from "./exec.js";
import type { ApplyResults, LogEntry, Manifest, Resource } from "./resource.js";
import { watch, type WatchEvent, type WatchOptions } from "./watch.js";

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
  /** Not for apps. */
  since?: Date | string;
  /** Not for apps. */
  stream?: "stdout" | "stderr" | "all";
  /** Of a machine: its console instead of its process. */
  console?: boolean;
}

export type RunOptions = Pick<ExecOptions, "user" | "directory" | "env" | "signal"> & { input?: string | Uint8Array };
export type Sandboxes = "cells" | "machines" | "agents";

export class Client extends Connection {
  /** All resources of a kind, from all pages. */
  async list(plural: string, { selector, signal }: Cancellable & { selector?: string } = {}): Promise<Resource[]> {
    const items: Resource[] = [];
    let next: string | undefined;
    do {
      const query = { selector, limit: 1000, continue: next };
      const page: { items: Resource[]; continue?: string } = await this.request("GET", path`/v1/resources/${plural}`, {
        query,
        signal,
      });
      items.push(...page.items);
      next = page.continue;
    } while (next);
    return items;
  }

  async get(plural: string, name: string, { signal }: Cancellable = {}): Promise<Resource> {
    return this.request("GET", path`/v1/resources/${plural}/${name}`, { signal });
  }

  /** Creates or updates resources, all or none. Text is YAML or JSON. */
  apply(documents: Manifest | readonly Manifest[] | string, options: ApplyOptions = {}): Promise<ApplyResults> {
    const { dryRun, set, prune, signal } = options;
    const content = typeof documents === "string"
      ? { body: documents, headers: { "content-type": "application/yaml" } }
      : { json: [documents].flat() };
    return this.request("POST", "/v1/apply", { query: { dryRun, set, prune }, signal, ...content });
  }

  /** Deletes a resource and what is inside it; with `revision` only if it is unchanged. It may still be stopping. */
  async delete(plural: string, name: string, options: Cancellable & { revision?: number } = {}): Promise<Resource> {
    const headers = options.revision === undefined ? undefined : { "if-match": `"${options.revision}"` };
    return this.request("DELETE", path`/v1/resources/${plural}/${name}`, { headers, signal: options.signal });
  }

  /** What there is, then every change. Connects again when the connection is lost, and misses nothing. */
  watch(options: WatchOptions = {}): AsyncGenerator<WatchEvent, void> {
    return watch(this, options);
  }

  /** The output of a process, a machine or an app. */
  async *logs(plural: string, name: string, options: LogOptions = {}): AsyncGenerator<LogEntry, void> {
    const { signal, since, ...rest } = options;
    const query = { ...rest, since: since instanceof Date ? since.toISOString() : since };
    const headers = { accept: "application/x-ndjson" };
    for await (const line of this.lines(path`/v1/${plural}/${name}/logs`, { query, headers, signal })) {
      if (line) yield JSON.parse(line) as LogEntry;
    }
  }

  /** Starts a command in a cell, a machine or an agent. */
  async exec(plural: Sandboxes, name: string, command: readonly string[], options: ExecOptions = {}): Promise<Exec> {
    const { stdin, tty, columns, rows, user, directory, signal } = options;
    const env = Object.entries(options.env ?? {}).map(([key, value]) => `${key}=${value}`);
    const query = { command, stdin, tty, columns, rows, user, directory, env };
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
}
