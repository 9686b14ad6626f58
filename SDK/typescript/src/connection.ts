import { ApiError, invalid, refusal, unavailable } from "./errors.js";
import { bytesOf, linesOf, sleep } from "./streams.js";

type Scalar = string | number | boolean;
/** A list repeats the parameter; `undefined` leaves it out. */
export type Query = Record<string, Scalar | readonly Scalar[] | undefined>;
/** An iterable, such as a stream of a file, needs the transport of "aether/node". */
export type Body = string | Blob | ArrayBuffer | Uint8Array | AsyncIterable<Uint8Array>;

export interface RequestOptions {
  query?: Query;
  /** The body, to be sent as JSON. */
  json?: unknown;
  body?: Body;
  headers?: Record<string, string>;
  signal?: AbortSignal;
}

export interface SocketOptions {
  query?: Query;
  protocols?: string[];
  /** Gives up connecting. */
  signal?: AbortSignal;
}

/** How requests reach the daemon. The default is the browser's; "aether/node" has another. */
export interface Transport {
  fetch(
    url: string,
    init: { method: string; headers: Record<string, string>; body?: Body; signal?: AbortSignal },
  ): Promise<Response>;
  /** Resolves when the socket is open. Without it, the global `WebSocket` is used. */
  socket?(
    url: string,
    init: { protocols: string[]; headers: Record<string, string>; signal?: AbortSignal },
  ): Promise<WebSocket>;
}

export interface ClientOptions {
  /** Such as `https://host:7443`; "" is the origin of the page. */
  url: string;
  token?: string;
  /** What a session of the console sends beside its cookie. */
  proof?: string;
  /** Act for this owner; "*" lists the resources of all owners. For administrators. */
  owner?: string;
  transport?: Transport;
}

const attemptsMax = 5;
const retryAfterMaxSeconds = 30;

export function isStream(body: Body | undefined): body is AsyncIterable<Uint8Array> {
  return typeof body === "object" && Symbol.asyncIterator in body;
}

const browser: Transport = {
  fetch(url, { body, ...init }) {
    if (isStream(body)) throw invalid("body", "is a stream", 'text, bytes or a Blob; streams with "aether/node"');
    return fetch(url, { ...init, body });
  },
};

/** A template tag that encodes its parts: path`/v1/cells/${"shop/web"}` is "/v1/cells/shop%2Fweb". */
export function path(texts: TemplateStringsArray, ...parts: (string | number)[]): string {
  return texts.reduce((result, text, index) => result + segment(parts[index - 1] ?? "") + text);
}

export function segment(part: string | number): string {
  // A URL drops these, also when they are encoded, and the request would go to another route.
  if (part === "" || part === "." || part === "..") throw invalid("name", `is "${part}"`, "the name of something");
  return encodeURIComponent(part);
}

/** Requests, streams and WebSockets with the caller's credentials. */
export class Connection {
  private readonly base: string;

  constructor(readonly options: ClientOptions) {
    if (!/^(https?:\/\/[^/?#].*)?$/i.test(options.url)) {
      throw invalid("url", `is "${options.url}"`, 'an address such as https://host:7443, or "" in a page');
    }
    if (options.token !== undefined && !/^[\w.~+/=-]+$/.test(options.token.trim())) {
      throw invalid("token", "is empty or has other characters than a token", "what `aether user token` prints");
    }
    this.base = options.url.replace(/\/+$/, "");
  }

  /** Sends a request and reads the answer as JSON; an empty answer is `undefined`. */
  async request<T>(method: string, path: string, options: RequestOptions = {}): Promise<T> {
    const response = await this.fetch(method, path, options);
    const text = await this.reach(options.signal, () => response.text());
    return (text === "" ? undefined : JSON.parse(text)) as T;
  }

  /** Throws `ApiError` for an error status. When the caller is rate limited it waits and tries again, four times. */
  async fetch(method: string, path: string, options: RequestOptions = {}): Promise<Response> {
    const { json, signal } = options;
    const headers = this.credentials();
    if (json !== undefined) headers["content-type"] = "application/json";
    else if (options.body !== undefined) headers["content-type"] = "application/octet-stream";
    for (const [name, value] of Object.entries(options.headers ?? {})) headers[name.toLowerCase()] = value;
    const init = { method, headers, body: json === undefined ? options.body : JSON.stringify(json), signal };
    const url = this.address(path, options.query);
    const transport = this.options.transport ?? browser;
    // A stream can be sent only once.
    const attempts = isStream(init.body) ? 1 : attemptsMax;
    for (let attempt = 1;; attempt++) {
      const response = await this.reach(signal, () => transport.fetch(url, init));
      if (response.status < 400) return response;
      const error = await refusal(response);
      const seconds = Number(response.headers.get("retry-after") ?? NaN);
      if (response.status !== 429 || attempt === attempts || !(seconds <= retryAfterMaxSeconds)) throw error;
      // At random, so that requests that were refused together do not come back together.
      await sleep(seconds * 1000 + Math.random() * 250 * attempt, signal);
    }
  }

  /** The lines of the answer as they arrive. The default method is GET. */
  async *lines(path: string, options: RequestOptions & { method?: string } = {}): AsyncGenerator<string, void> {
    yield* linesOf(await this.fetch(options.method ?? "GET", path, options), options.signal);
  }

  /** An open WebSocket whose binary messages are `ArrayBuffer`s. Set its handlers right after the `await`. */
  async socket(path: string, { query, protocols = [], signal }: SocketOptions = {}): Promise<WebSocket> {
    const url = this.address(path, query);
    const { transport, token, proof, owner } = this.options;
    const open = transport?.socket?.bind(transport);
    if (open) return this.reach(signal, () => open(url, { protocols, headers: this.credentials(), signal }));
    if (typeof WebSocket === "undefined") {
      throw new ApiError(501, "UNIMPLEMENTED", 'there is no WebSocket here; in Node use connect() of "aether/node"');
    }
    // A page cannot set the header fields of a WebSocket.
    const offered = [...protocols, "aether.v1"];
    if (token) offered.push(`aether.bearer.${token.trim()}`);
    else if (proof) offered.push(`aether.proof.${proof}`);
    if (owner) offered.push(`aether.owner.${base64url(owner)}`);
    const socket = new WebSocket((this.base ? url : location.origin + url).replace(/^http/i, "ws"), offered);
    socket.binaryType = "arraybuffer";
    if (await opens(socket, signal)) return socket;
    // Nor does it learn why one was refused. The same request without the upgrade tells.
    try {
      await (await this.fetch("GET", path, { query, signal })).body?.cancel();
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 426)) throw error;
    }
    throw unavailable(`the WebSocket to ${path} could not be opened`);
  }

  protected async reach<T>(signal: AbortSignal | undefined, attempt: () => Promise<T>): Promise<T> {
    try {
      return await attempt();
    } catch (error) {
      if (signal?.aborted || error instanceof ApiError) throw error;
      throw unavailable(`cannot reach the daemon: ${error instanceof Error ? error.message : String(error)}`);
    }
  }

  private credentials(): Record<string, string> {
    const { token, proof, owner } = this.options;
    const headers: Record<string, string> = {};
    if (token) headers["authorization"] = `Bearer ${token.trim()}`;
    if (proof) headers["aether-proof"] = proof;
    if (owner) headers["aether-owner"] = encodeURIComponent(owner);
    return headers;
  }

  private address(path: string, query: Query = {}): string {
    // Anything else could name another host, which would get the credentials.
    if (!/^\/[\w.]/.test(path)) throw invalid("path", `is "${path}"`, "a path such as /v1/cells");
    const pairs = Object.entries(query).flatMap(([name, value]) =>
      [value ?? []].flat().map((item) => `${encodeURIComponent(name)}=${encodeURIComponent(String(item))}`)
    );
    return this.base + path + (pairs.length === 0 ? "" : (path.includes("?") ? "&" : "?") + pairs.join("&"));
  }
}

function opens(socket: WebSocket, signal?: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const abort = () => socket.close();
    const end = ({ type }: Event) => {
      signal?.removeEventListener("abort", abort);
      resolve(type === "open");
    };
    for (const type of ["open", "error", "close"]) socket.addEventListener(type, end, { once: true });
    signal?.addEventListener("abort", abort);
    if (signal?.aborted) abort();
  });
}

function base64url(text: string): string {
  return btoa(String.fromCharCode(...bytesOf(text))).replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");
}
