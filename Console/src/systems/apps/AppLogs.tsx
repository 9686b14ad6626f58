import { Logs } from "@/parts/Logs";
import type { ResourceProps } from "@/shell/registry";
import { useCommand } from "@/ui";
import { routeOf } from "./app";

export default function AppLogs({ resource }: ResourceProps) {
  useCommand(["app", "logs", "-f", resource.metadata.name]);
  return <Logs name={resource.metadata.name} path={routeOf(resource, "logs")} />;
}
