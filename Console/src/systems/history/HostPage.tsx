import { href } from "@/data/route";
import { session } from "@/data/session";
import { PageFrame } from "@/ui";
import { Metrics } from "./Metrics";
import { hostPath } from "./useHistory";

export default function HostPage() {
  const others = session.isCluster && <a href={href("nodes")}>Other nodes</a>;
  return (
    <PageFrame title="Host metrics" actions={others} fills>
      <Metrics path={hostPath} />
    </PageFrame>
  );
}
