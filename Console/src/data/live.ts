// Use of CPU and memory, and the state of an automaton, change too often to be stored. They are asked for each second,
// for the resources that are on the screen.
import { useEffect } from "react";
import type { Resource } from "aether";
import { client } from "./client";
import { connection, type LiveStatus, takeLive } from "./store";

const resourcesMax = 256;
const shown = new Set<string[]>();
let socket: WebSocket | undefined;
let isWaiting = false;
let offset = 0;

/** More than one request can hold take turns. */
function nextNames(): string[] {
  const names = [...new Set([...shown].flat())];
  offset = offset + resourcesMax < names.length ? offset + resourcesMax : 0;
  return names.slice(offset, offset + resourcesMax);
}

async function ask(): Promise<void> {
  if (isWaiting || shown.size === 0 || document.hidden || connection.get() !== "live") return;
  isWaiting = true;
  socket ??= await client.socket("/v1/live").catch(() => undefined);
  if (!socket) {
    isWaiting = false;
    return;
  }
  socket.onmessage = (message) => {
    isWaiting = false;
    (JSON.parse(message.data).items as LiveStatus[]).forEach(takeLive);
  };
  socket.onclose = () => [socket, isWaiting] = [undefined, false];
  socket.send(JSON.stringify(nextNames()));
}

setInterval(ask, 1000);

/** Keeps the figures of these resources current in the store. */
export function useLive(resources: readonly Resource[]): void {
  const names = resources.map((resource) => `${resource.kind}/${resource.metadata.name}`);
  useEffect(() => {
    if (names.length === 0) return;
    shown.add(names);
    const timer = setTimeout(ask, 50);
    return () => {
      clearTimeout(timer);
      shown.delete(names);
    };
  }, [names.join()]);
}
