import { href } from "@/data/route";
import { routeOf, session } from "@/data/session";
import type { ResourceProps } from "@/shell/registry";
import { Empty } from "@/ui";
import { Metrics } from "./Metrics";

/** Shows a workload's usage. If another resource created the workload, it links to the metrics of that one instead. */
export default function MetricsTab({ resource }: ResourceProps) {
  const [singular, ...nameParts] = resource.metadata.annotations?.["aether/made-by"]?.split("/") ?? [];
  const parentKind = session.kinds.find((kind) => kind.singular === singular);
  if (!parentKind) return <Metrics path={routeOf(resource, "history")} />;
  const name = nameParts.join("/");
  return (
    <Empty title={`Its usage is included in that of its ${singular}`}>
      <a href={href(parentKind.plural, name, "metrics")}>Go to the metrics of {name}</a>
    </Empty>
  );
}
