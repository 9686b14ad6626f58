import { href } from "@/data/route";
import { session } from "@/data/session";
import { PageFrame } from "@/ui";
import { Metrics } from "./Metrics";
import { hostPath } from "./useHistory";

export default function HostPage() {
  const nodesLink = session.isCluster && <a href={href("nodes")}>Other nodes</a>;
  return (
    <PageFrame title="Host metrics" actions={nodesLink} fills>
      <Metrics path={hostPath} />
    </PageFrame>
  );
}
