import { href } from "@/data/route";
import { routeOf, session } from "@/data/session";
import type { ResourceProps } from "@/shell/registry";
import { Empty } from "@/ui";
import { Metrics } from "./Metrics";

export default function MetricsTab({ resource }: ResourceProps) {
  const [singular, ...words] = resource.metadata.annotations?.["aether/made-by"]?.split("/") ?? [];
  const maker = session.kinds.find((kind) => kind.singular === singular);
  if (!maker) return <Metrics path={routeOf(resource, "history")} />;
  const name = words.join("/");
  return (
    <Empty title={`Its usage is included in that of its ${singular}`}>
      <a href={href(maker.plural, name, "metrics")}>Go to the metrics of {name}</a>
    </Empty>
  );
}
