import { routeOf } from "@/data/session";
import { Logs } from "@/parts/Logs";
import type { ResourceProps } from "@/shell/registry";
import { useCommand } from "@/ui";

export default function DeviceLogs({ resource }: ResourceProps) {
  useCommand(["device", "logs", "-f", resource.metadata.name]);
  return <Logs name={resource.metadata.name} path={routeOf(resource, "logs")} />;
}
