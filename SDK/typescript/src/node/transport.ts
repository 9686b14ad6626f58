import { createHash, randomBytes } from "node:crypto";
import * as http from "node:http";
import * as https from "node:https";
import { Readable } from "node:stream";
import { type Body, isStream, type Transport } from "../connection.js";
import { ApiError, refusal } from "../errors.js";
import { bytesOf } from "../streams.js";
import { NodeSocket } from "./socket.js";

/** Where connections go: to a Unix socket, or with these PEM texts to the host of the URL. */
export type Route = { socketPath: string } | { ca?: string; cert?: string; key?: string };

export function transport(route: Route): Transport {
  const { Agent, request } = "socketPath" in route ? http : https;
  // Unused connections are closed here before the daemon would close them.
  const agent = new Agent({ keepAlive: true, timeout: 4000 });
  return {
    fetch: (url, { body, ...init }) =>
      new Promise((resolve, reject) => {
        const start = () => {
          const headers = { ...init.headers };
          const content = contentOf(body);
          if (content.size === undefined) headers["transfer-encoding"] = "chunked";
          else if (body !== undefined) headers["content-length"] = String(content.size);
          const sent = request(url, { ...route, ...init, headers, agent });
          let isAnswered = false;
          sent.on("response", (message) => {
            isAnswered = true;
            resolve(responseOf(message));
          });
          sent.on("error", (error) => {
            // A daemon that has restarted has closed the connections that were kept. There are only so many of them.
            const isStale = !isAnswered && sent.reusedSocket && ["ECONNRESET", "EPIPE"].includes(error.code ?? "");
            if (isStale && init.method === "GET") start();
            else reject(error);
          });
          if (!content.stream) return sent.end(content.bytes);
          const source = Readable.from(content.stream);
          source.on("error", (error) =>
            sent.destroy(new ApiError(400, "INVALID", `cannot read the body: ${error.message}`)));
          sent.on("close", () =>
            source.destroy());
          source.pipe(sent);
        };
        start();
      }),

    socket: (url, { protocols, headers, signal }) =>
      new Promise((resolve, reject) => {
        const key = randomBytes(16).toString("base64");
        const sent = request(url, {
          ...route,
          agent: false,
          signal,
          headers: {
            ...headers,
            "connection": "Upgrade",
            "upgrade": "websocket",
            "sec-websocket-version": "13",
            "sec-websocket-key": key,
            ...protocols.length > 0 && { "sec-websocket-protocol": protocols.join(", ") },
          },
        });
        sent.on("error", reject);
        sent.on("response", (message) => void refusal(responseOf(message)).then(reject));
        sent.on("upgrade", (message, socket, head) => {
          const accept = createHash("sha1").update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest("base64");
          if (message.headers["sec-websocket-accept"] !== accept) {
            socket.destroy();
            return reject(new Error("the answer is not that of a WebSocket"));
          }
          resolve(
            new NodeSocket(socket, head, message.headers["sec-websocket-protocol"] ?? "") as unknown as WebSocket,
          );
        });
        sent.end();
      }),
  };
}

function contentOf(body: Body = ""): { size?: number; bytes?: Uint8Array; stream?: unknown } {
  if (isStream(body)) return { stream: body };
  if (body instanceof Blob) return { size: body.size, stream: body.stream() };
  const bytes = body instanceof ArrayBuffer ? new Uint8Array(body) : bytesOf(body);
  return { size: bytes.length, bytes };
}

function responseOf(message: http.IncomingMessage): Response {
  const pieces = message[Symbol.asyncIterator]();
  const init = { status: message.statusCode, headers: message.headers };
  if ([204, 205, 304].includes(init.status)) {
    // Reading its end frees the connection.
    pieces.next().catch(() => undefined);
    return new Response(null, init);
  }
  const body = new ReadableStream<Uint8Array>({
    async pull(controller) {
      const piece = await pieces.next();
      if (piece.done) controller.close();
      else controller.enqueue(piece.value);
    },
    cancel: () => message.destroy(),
  });
  return new Response(body, init);
}
