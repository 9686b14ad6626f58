import { useEffect, useState } from "react";
import type { Resource, Schemas } from "aether";
import { daemonTime } from "@/data/clock";
import { statusOf } from "@/data/status";
import { Notice, time } from "@/ui";

/** Shows a warning for each swarm that has an active override, which lets an account act without approval. */
export default function Overrides({ resources }: { resources: readonly Resource[] }) {
  return (
    <>
      {resources.map((swarm) => {
        const { name, uid } = swarm.metadata;
        const { override } = statusOf<"swarms">(swarm);
        return override && <Override key={`${uid} ${override.until}`} swarm={name} override={override} />;
      })}
    </>
  );
}

/** Shows one override until it expires. The status still contains it until the swarm has recorded its end. */
function Override({ swarm, override }: { swarm: string; override: Schemas["SwarmOverride"] }) {
  const remainingMilliseconds = () => Date.parse(override.until) - daemonTime();
  const [hasExpired, setExpired] = useState(remainingMilliseconds() <= 0);
  useEffect(() => {
    const timer = setTimeout(() => setExpired(true), remainingMilliseconds());
    return () => clearTimeout(timer);
  }, []);
  if (hasExpired) return null;
  return (
    <Notice tone="bad">
      <strong>Swarm {swarm} is overridden.</strong> Until {time(override.until)}, {override.account}{" "}
      needs no approval on this node. Reason: {override.reason}
    </Notice>
  );
}
