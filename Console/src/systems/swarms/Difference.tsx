import { Section } from "@/ui";
import { type Initiative, type SwarmState, versionOf } from "./types";
import "@/parts/Diff.css";

const looks: Partial<Record<string, string>> = { "+": "diff-added", "-": "diff-removed", "!": "warn" };

/** Resources, fields and the lines of a text have their sign after 0, 4 and 8 spaces; unchanged lines are further in. */
function lookOf(line: string): string | undefined {
  return looks[/^(?: {4}){0,2}(\S) /.exec(line)?.[1] ?? ""];
}

/** The daemon's account of what the tasks change. Version 1 records none, so there each node works it out when asked. */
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
        {initiative.difference.split("\n").map((line, at) => <div key={at} className={lookOf(line)}>{line}</div>)}
      </div>
    </Section>
  );
}
