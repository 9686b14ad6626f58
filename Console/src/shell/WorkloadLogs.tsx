import { kindOf, routeOf } from "@/data/session";
import { Logs } from "@/parts/Logs";
import { useCommand } from "@/ui";
import type { ResourceProps } from "./registry";

/** The Logs tab for a kind whose system has no such tab of its own. */
export default function WorkloadLogs({ resource }: ResourceProps) {
  const { name } = resource.metadata;
  useCommand(["logs", "-f", `${kindOf(resource.kind)?.singular}/${name}`]);
  return <Logs name={name} path={routeOf(resource, "logs")} version={resource.status?.phase} />;
}
