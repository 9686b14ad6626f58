import { kindOf, routeOf } from "@/data/session";
import { Logs } from "@/parts/Logs";
import { useCommand } from "@/ui";
import type { ResourceProps } from "./registry";

export default function WorkloadLogs({ resource }: ResourceProps) {
  const { name } = resource.metadata;
  useCommand(["logs", "-f", `${kindOf(resource.kind)?.singular}/${name}`]);
  return <Logs name={name} path={routeOf(resource, "logs")} version={resource.status?.phase} />;
}
