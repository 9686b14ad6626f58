import { href } from "@/data/route";
import { session } from "@/data/session";
import { Section } from "@/ui";
import { UsageCharts } from "./UsageCharts";
import { hostPath, useHistory } from "./useHistory";

/** Shows the usage of the daemon's host in the last hour, if the user may read it and some is recorded. */
export function HostMetrics() {
  const { history } = useHistory(session.isAdministrator ? hostPath : undefined, "1h");
  if (!history?.items.length) return null;
  return (
    <Section title="Host" actions={<a href={href("host")}>History</a>}>
      <UsageCharts history={history} isCompact />
    </Section>
  );
}
