import { Section } from "@/ui";
import { type Initiative, type SwarmState, versionOf } from "./types";
import "@/parts/Diff.css";

const classesBySign: Partial<Record<string, string>> = { "+": "diff-added", "-": "diff-removed", "!": "warn" };

/**
 * Returns the CSS class for a line of the diff. The sign of a resource, a field or a line of text follows 0, 4 or 8
 * spaces. Unchanged lines are indented further.
 */
function classOf(line: string): string | undefined {
  const sign = /^(?: {4}){0,2}(\S) /.exec(line)?.[1] ?? "";
  return classesBySign[sign];
}

/**
 * Shows what the initiative's tasks change, as the daemon describes it. Version 1 of the protocol does not record that
 * description, so each node computes it on request.
 */
export function Difference({ initiative, state }: { initiative: Initiative; state: SwarmState }) {
  if (!initiative.difference) return null;
  return (
    <Section title="Difference">
      <p className="muted">
        {versionOf(state) >= 2
          ? `As the proposer’s node (${initiative.member}) saw it. Ballots are signed over the proposal, not over this.`
          : "As this node sees it."}
      </p>
      <div className="diff swarm-difference">
        {initiative.difference.split("\n").map((line, index) => <div key={index} className={classOf(line)}>{line}
        </div>)}
      </div>
    </Section>
  );
}
