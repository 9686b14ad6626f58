import type { ReactNode } from "react";
import { messageOf } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import { Empty } from "@/ui";
import { isAwake } from "./agent";

/** Any request would wake the agent, which looking at a page must not do. `subject` is such as "its files". */
export function Awake({ resource, subject, children }: ResourceProps & { subject: string; children?: ReactNode }) {
  if (isAwake(resource)) return <>{children}</>;
  const { phase } = resource.status;
  const [title, advice] = phase === "Hibernating"
    ? ["It is hibernating", `Wake it to see ${subject}.`]
    : phase === "Stopped" || phase === "Stopping"
    ? ["It is stopped", `Start it to see ${subject}.`]
    : [phase === "Error" ? "It has failed" : "It is starting", messageOf(resource)];
  return (
    <Empty title={title}>
      <p>{advice}</p>
    </Empty>
  );
}
