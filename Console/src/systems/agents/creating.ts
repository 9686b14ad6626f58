import type { AgentSpec } from "aether";
import { client } from "@/data/client";
import { resourcesOf } from "@/data/store";

/** Does not wait for the agent: its page shows how it starts. */
export function create(name: string, spec: AgentSpec, { dryRun = false } = {}): Promise<unknown> {
  return client.request("POST", "/v1/resources/agents", {
    query: { dryRun },
    json: { kind: "Agent", metadata: { name }, spec },
  });
}

/** The first of NAME-1, NAME-2 and so on that is free. */
export function nextName(name: string): string {
  const taken = new Set(resourcesOf("Agent").map((agent) => agent.metadata.name));
  let number = 1;
  while (taken.has(`${name.slice(0, 56)}-${number}`)) number++;
  return `${name.slice(0, 56)}-${number}`;
}
