import { Notice } from "@/ui";
import { type SwarmState, versionOf } from "./types";

/** Warns of the two ways around a vote in version 1 of the protocol. Shows nothing for a later version. */
export function VersionWarning({ state }: { state: SwarmState }) {
  if (versionOf(state) >= 2) return null;
  return (
    <Notice tone="warn">
      <strong>This swarm has version 1 of the protocol, with two ways around a vote.</strong>{" "}
      Removing a voter lowers the threshold of open initiatives, and anyone can sign for a weak key, such as all zeros.
      When all members are up and run this release, upgrade it with <code>aether swarm upgrade {state.name}</code>.
    </Notice>
  );
}
