// Use of CPU and memory, and the state of an automaton, change too often to be stored. The daemon sends them each second
// for the resources that are on the screen.
import { useEffect } from "react";
import type { Resource } from "aether";
import { client } from "./client";
import { connection, takeLive } from "./store";

const resourcesMax = 256;
const shown = new Set<string[]>();
let socket: WebSocket | "opening" | undefined;
let timer: number | undefined;

async function send(): Promise<void> {
  if (socket === "opening" || connection.get() !== "live") return;
  if (!socket) {
    socket = "opening";
    socket = await client.socket("/v1/live").catch(() => undefined);
    if (!socket) return;
    socket.onmessage = (message) => (JSON.parse(message.data).items as Resource[]).forEach(takeLive);
    socket.onclose = () => {
      socket = undefined;
      sendIn(2000);
    };
  }
  socket.send(JSON.stringify(document.hidden ? [] : [...new Set([...shown].flat())].slice(0, resourcesMax)));
}

function sendIn(milliseconds = 50): void {
  clearTimeout(timer);
  timer = setTimeout(send, milliseconds);
}

connection.subscribe(sendIn);
document.addEventListener("visibilitychange", () => sendIn());

/** Keeps the figures of these resources current in the store. */
export function useLive(resources: readonly Resource[]): void {
  const names = resources.map((resource) => `${resource.kind}/${resource.metadata.name}`);
  useEffect(() => {
    shown.add(names);
    sendIn();
    return () => {
      shown.delete(names);
      sendIn();
    };
  }, [names.join()]);
}
