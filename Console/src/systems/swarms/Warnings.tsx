import type { Resource } from "aether";
import { Notice } from "@/ui";
import Overrides from "./Overrides";

/** Shows active overrides, and warns of each swarm whose members on this node are cut off from a quorum. */
export default function Warnings({ resources }: { resources: readonly Resource[] }) {
  const cutOff = resources.filter((swarm) => swarm.status?.phase === "NoQuorum");
  return (
    <>
      <Overrides resources={resources} />
      {cutOff.map(({ metadata: { name, uid } }) => (
        <Notice key={uid} tone="warn">
          <strong>What you see of swarm {name} may be stale.</strong>{" "}
          This node is not in contact with a quorum, and the other members may have decided more.
        </Notice>
      ))}
    </>
  );
}
