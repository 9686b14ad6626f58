import { client } from "@/data/client";
import { Logs, type Poll } from "@/parts/Logs";
import type { ResourceProps } from "@/shell/registry";
import { useCommand } from "@/ui";
import { routeOf } from "./agent";

interface Line {
  seq: number;
  timestamp: string;
  level: string;
  source: string;
  message: string;
}

/** Reading them does not wake the agent. */
export default function AgentLogs({ resource, source }: ResourceProps & { source?: "egress" }) {
  const { name } = resource.metadata;
  useCommand(["agent", "logs", "-f", name, ...source ? ["--source", source] : []]);
  const poll: Poll = async (after, signal) => {
    const query = { tail: 10_000, after, source };
    const { logs } = await client.request<{ logs: Line[] }>("GET", routeOf(resource, "logs"), { query, signal });
    return logs.map((line) => ({
      number: line.seq,
      time: Date.parse(line.timestamp),
      text: line.message,
      isError: ["warn", "error"].includes(line.level),
      source: source ? undefined : line.source,
    }));
  };
  return <Logs name={name} poll={poll} />;
}
