import { useEffect, useState } from "react";
import type { Resource, Schemas } from "aether";
import { statusOf } from "@/data/status";
import { Notice, time } from "@/ui";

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

/** The status keeps an override that has ended until the swarm has recorded it. */
function Override({ swarm, override }: { swarm: string; override: Schemas["SwarmOverride"] }) {
  const remaining = () => Date.parse(override.until) - Date.now();
  const [isOver, setOver] = useState(remaining() <= 0);
  useEffect(() => {
    const timer = setTimeout(() => setOver(true), remaining());
    return () => clearTimeout(timer);
  }, []);
  if (isOver) return null;
  return (
    <Notice tone="bad">
      <strong>Swarm {swarm} is overridden.</strong> Until {time(override.until)}, {override.account}{" "}
      needs no approval on this node. Reason: {override.reason}
    </Notice>
  );
}
