import type { ReactNode } from "react";
import { messageOf } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import { Empty } from "@/ui";

const remedies = new Map([["Paused", "Resume"], ["Hibernated", "Wake"], ["Stopped", "Start"]]);

/** Shows its content while the machine runs, and else what to do. */
export function Running({ resource, children }: ResourceProps & { children: ReactNode }) {
  const { phase = "" } = resource.status;
  if (["Running", "Updating", "Degraded"].includes(phase)) return <>{children}</>;
  const remedy = remedies.get(phase);
  return (
    <Empty title="It is not running">
      <p>{remedy ? `${remedy} it to connect.` : messageOf(resource)}</p>
    </Empty>
  );
}
