// "aether/node": what needs Node's modules, and so is not in the entry that pages import.
import { webcrypto } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import * as process from "node:process";
import { Client } from "../client.js";
import { Engine, EngineError } from "../engine/index.js";
import { invalid } from "../errors.js";
import { transport } from "./transport.js";

export { ensureKey, loadKey, saveKey } from "./keys.js";
export type { KeyFileOptions } from "./keys.js";

// Ballots and receipts need WebCrypto, which Node 18 does not make global.
if (typeof crypto === "undefined") Object.assign(globalThis, { crypto: webcrypto });

export interface ConnectOptions {
  /** `https://HOST:PORT` or `unix:///PATH`. By default AETHER_SERVER, or else the daemon of this machine. */
  url?: string;
  /** By default AETHER_TOKEN. */
  token?: string;
  /** Act for this owner; for administrators. */
  owner?: string;
  /** The daemon's certificate authority as PEM. By default the one in the token, or else those of Node. */
  ca?: string;
  /** A client certificate and its key as PEM, in place of a token. */
  cert?: string;
  key?: string;
}

/** A client for Node. It connects with its first request. */
export function connect(options: ConnectOptions = {}): Client {
  const { owner, cert, key } = options;
  const token = options.token ?? (process.env.AETHER_TOKEN || undefined);
  const url = options.url ?? (process.env.AETHER_SERVER || localDaemon(token));
  if (url.startsWith("unix:///")) {
    return new Client({ url: "http://localhost", token, owner, transport: transport({ socketPath: url.slice(7) }) });
  }
  if (!url.startsWith("https://")) throw invalid("url", `is "${url}"`, "https://HOST:PORT or unix:///PATH");
  if (options.ca !== undefined && !String(options.ca).includes("-----BEGIN ")) {
    throw invalid("ca", "is not PEM", "the text of the authority's certificate, not the path of its file");
  }
  return new Client({ url, token, owner, transport: transport({ ca: options.ca ?? authorityOf(token), cert, key }) });
}

/** The engine, from a client's daemon or the path of toolchain.wasm; by default from this package. */
export async function loadEngine(source?: Client | string | URL): Promise<Engine> {
  return await Engine.load(source instanceof Client ? source.downloadEngine() : readModule(source));
}

function readModule(path?: string | URL): Uint8Array {
  const file = path ?? new URL("../../toolchain.wasm", import.meta.url);
  if (existsSync(file)) return readFileSync(file);
  const problem = path === undefined ? "this package was built without the engine" : `${path} does not exist`;
  throw new EngineError(
    `${problem}; load the engine from a daemon with loadEngine(connect()), ` +
      "or save the daemon's /console/toolchain.wasm and pass its path to loadEngine",
  );
}

function localDaemon(token?: string): string {
  // On its socket the caller would be an administrator, and not who the token says.
  if (token) throw invalid("url", "is missing, and there is a token", "the option url, or AETHER_SERVER");
  const own = `${process.env.HOME}/.local/share/aether/run/aetherd.sock`;
  return `unix://${process.geteuid?.() !== 0 && existsSync(own) ? own : "/run/aether/aetherd.sock"}`;
}

/** The authority in a token of the daemon. It is trusted like the source of the token. */
function authorityOf(token = ""): string | undefined {
  try {
    const claims = atob((token.split(".")[1] ?? "").replace(/-/g, "+").replace(/_/g, "/"));
    const { ca } = JSON.parse(claims) as { ca?: unknown };
    if (typeof ca !== "string" || ca === "") return undefined;
    return `-----BEGIN CERTIFICATE-----\n${ca.replace(/.{1,64}/g, "$&\n")}-----END CERTIFICATE-----\n`;
  } catch {
    // The daemon says what is wrong with the token.
    return undefined;
  }
}
