export { Client } from "./client.js";
export type { ApplyOptions, LogOptions, RunOptions, Sandboxes } from "./client.js";
export { path } from "./connection.js";
export type { Body, ClientOptions, Query, RequestOptions, SocketOptions, Transport } from "./connection.js";
export { ApiError } from "./errors.js";
export { Exec, execProtocol } from "./exec.js";
export type { ExecOptions, Exit, RunResult } from "./exec.js";
export * from "./resource.js";
export type { WatchEvent, WatchOptions } from "./watch.js";
