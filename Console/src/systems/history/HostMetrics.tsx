import { href } from "@/data/route";
import { session } from "@/data/session";
import { Section } from "@/ui";
import { UsageCharts } from "./UsageCharts";
import { hostPath, useHistory } from "./useHistory";

/** The last hour of the daemon's host, as a `Section`; nothing if the user may not read it, or none is recorded. */
export function HostMetrics() {
  const { history } = useHistory(session.isAdministrator ? hostPath : undefined, "1h");
  if (!history?.items.length) return null;
  return (
    <Section title="Host" actions={<a href={href("host")}>History</a>}>
      <UsageCharts history={history} isCompact />
    </Section>
  );
}
