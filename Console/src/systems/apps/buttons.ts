import { useEffect, useMemo, useState } from "react";
import type { Resource } from "aether";
import { client } from "@/data/client";
import { currentCommand } from "@/ui";
import { routeOf } from "./app";

const waitingMax = 16;

/** The buttons that are held down. Changes reach the app in order, and leaving the page releases them. */
export function useButtons(app: Resource) {
  const [held, setHeld] = useState<string[]>([]);
  const [error, setError] = useState<unknown>();
  const controls = useMemo(() => {
    let current: string[] = [];
    const waiting: string[][] = [];
    const hold = async (next: string[]) => {
      if (next.join() === current.join()) return;
      setHeld(current = next);
      if (waiting.length === waitingMax) waiting.pop();
      if (waiting.push(next) > 1) return;
      for (; waiting.length > 0; waiting.shift()) {
        const json = { held: waiting[0] };
        await client.request("POST", routeOf(app, "buttons"), { json })
          .then(() => json.held.length > 0 && setError(undefined), setError);
      }
    };
    return {
      press(button: string) {
        currentCommand.set(["app", "press", app.metadata.name, button]);
        hold([...new Set([...current, button])]);
      },
      release: (button: string) => void hold(current.filter((each) => each !== button)),
      releaseAll: () => void hold([]),
    };
  }, [app.metadata.name]);
  useEffect(() => controls.releaseAll, [controls]);
  return { held, error, ...controls };
}
