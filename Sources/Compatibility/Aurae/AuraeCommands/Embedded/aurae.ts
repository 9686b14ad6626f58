import { ask } from "./calls.ts";

export type ClientOptions =
  | { kind: "default" }
  | { kind?: "path"; path: string }
  | { kind?: "opts"; ca_crt: string; client_crt: string; client_key: string; socket: string };

/** Connects to a daemon, and returns the handle that the constructors of service clients take. */
export function createClient(options: ClientOptions = { kind: "default" }): Promise<number> {
  return ask<number>("createClient", { operation: "connect", options });
}
