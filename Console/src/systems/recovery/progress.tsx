import { useState } from "react";
import type { Resource, Schemas } from "aether";
import { client } from "@/data/client";
import { routeOf } from "@/data/session";
import { Notice } from "@/ui";

/**
 * Returns `post`, which calls a route of the backup, and `progress`, a notice that shows how far the call is. These
 * routes stream lines of progress, and then the result or an error.
 */
export function useProgress(backup: Resource) {
  const [text, setText] = useState<string>();
  async function post<Result>(route: string, json?: unknown): Promise<Result> {
    setText("Starting…");
    try {
      for await (const line of client.lines(routeOf(backup, route), { method: "POST", json })) {
        const { progress, result, error }: Schemas["BackupProgress"] = JSON.parse(line || "{}");
        if (error) throw new Error(String(error.message));
        if (result) return result as Result;
        if (progress) setText(progress);
      }
      throw new Error("The daemon stopped before it was done.");
    } finally {
      setText(undefined);
    }
  }
  return { post, progress: text && <Notice tone="busy">{text}</Notice> };
}
