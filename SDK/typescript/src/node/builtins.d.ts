// As much of Node's modules as this folder uses. No type of them may appear in what the package exports.

declare module "node:net" {
  export interface Socket {
    readonly writableLength: number;
    write(bytes: Uint8Array): void;
    end(): void;
    destroy(): void;
    pause(): void;
    resume(): void;
    setNoDelay(on: boolean): void;
    setTimeout(milliseconds: number): void;
    setKeepAlive(on: boolean, delayMilliseconds: number): void;
    on(event: "data", listener: (bytes: Uint8Array) => void): void;
    on(event: "end" | "close" | "error", listener: () => void): void;
  }
}

declare module "node:http" {
  import type { Socket } from "node:net";
  export class Agent {
    constructor(options: { keepAlive: boolean; timeout: number });
  }
  export interface IncomingMessage extends AsyncIterable<Uint8Array> {
    statusCode: number;
    headers: Record<string, string>;
    destroy(): void;
  }
  export interface ClientRequest {
    readonly reusedSocket: boolean;
    end(body?: Uint8Array): void;
    destroy(error?: unknown): void;
    on(event: "close", listener: () => void): void;
    on(event: "response", listener: (message: IncomingMessage) => void): void;
    on(event: "upgrade", listener: (message: IncomingMessage, socket: Socket, head: Uint8Array) => void): void;
    on(event: "error", listener: (error: Error & { code?: string }) => void): void;
  }
  export function request(url: string, options: object): ClientRequest;
}

declare module "node:https" {
  export { Agent, request } from "node:http";
}

declare module "node:stream" {
  export const Readable: {
    from(
      source: unknown,
    ): { pipe(target: unknown): void; destroy(): void; on(event: "error", listener: (error: Error) => void): void };
  };
}

declare module "node:crypto" {
  export const webcrypto: Crypto;
  export function randomBytes(count: number): Uint8Array & { toString(encoding: "base64"): string };
  export function createHash(name: "sha1"): { update(text: string): { digest(encoding: "base64"): string } };
}

declare module "node:buffer" {
  export const Buffer: { concat(parts: Uint8Array[]): Uint8Array };
}

declare module "node:fs" {
  export function existsSync(path: string | URL): boolean;
  export function readFileSync(path: string | URL): Uint8Array;
  export function statSync(
    path: string,
    options: { throwIfNoEntry: false },
  ): { mode: number; isFile(): boolean } | undefined;
  export function mkdirSync(path: string, options: { recursive: true; mode: number }): void;
  export function openSync(path: string, flags: "wx", mode: number): number;
  export function writeFileSync(descriptor: number, text: string): void;
  export function fsyncSync(descriptor: number): void;
  export function closeSync(descriptor: number): void;
  export function linkSync(existing: string, path: string): void;
  export function unlinkSync(path: string): void;
}

declare module "node:path" {
  export function dirname(path: string): string;
  export function join(...parts: string[]): string;
}

declare module "node:process" {
  export const platform: string;
  export const env: Record<string, string | undefined>;
  export const geteuid: (() => number) | undefined;
}
