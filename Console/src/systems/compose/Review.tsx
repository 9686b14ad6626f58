import type { ApplyResult } from "aether";
import { Changes } from "@/parts/Diff";
import { Badge, Notice } from "@/ui";
import { type Finding, locationOf, type Plan } from "./runs";

/** Shows the errors and warnings of a plan. With `onShow`, the location of each is a button that goes to its line. */
export function Findings({ findings, onShow }: { findings: Finding[]; onShow?: (finding: Finding) => void }) {
  if (findings.length === 0) return null;
  return (
    <div className="section" role="group" aria-label="Findings">
      {findings.map((finding, index) => (
        <Notice key={index} tone={finding.severity === "error" ? "bad" : "warn"}>
          <strong>{finding.severity === "error" ? "Error" : "Warning"}</strong> {finding.file && onShow
            ? (
              <button
                type="button"
                className="compose-place"
                onClick={() => onShow(finding)}
              >
                {locationOf(finding)}
              </button>
            )
            : locationOf(finding)}
          {finding.file && ": "}
          {finding.message}
        </Notice>
      ))}
    </div>
  );
}

const outcomes = {
  created: { tone: "busy", text: "will be created" },
  updated: { tone: "busy", text: "will be changed" },
  unchanged: { tone: "idle", text: "stays as it is" },
} as const;

/** Shows what deploying the plan will pull, restart, delete, create and change. */
export function Review({ plan: { pulls, results, steps } }: { plan: Plan }) {
  const targets = (action: string) => steps.flatMap((step) => step.action === action ? step.targets ?? [] : []);
  const services = (action: string) => steps.flatMap((step) => step.action === action ? step.service ?? [] : []);
  const notices: [string, string[]][] = [
    ["Images to pull", pulls],
    ["Services that will restart", services("restart")],
    ["Services that will start again", services("start")],
  ];
  return (
    <>
      {notices.map(([title, names]) => names.length > 0 && <Notice key={title}>{title}: {names.join(", ")}</Notice>)}
      <ul className="compose-changes" aria-label="Changes">
        {targets("delete").map(({ kind, name }) => (
          <li key={`${kind} ${name}`} className="row">
            <strong>{kind} {name}</strong> <Badge tone="bad">will be deleted</Badge>
          </li>
        ))}
        {(results as ApplyResult[]).map(({ resource: { kind, metadata }, planned = "unchanged", changes = [] }) => (
          <li key={`${kind} ${metadata.name}`}>
            <div className="row">
              <strong>{kind} {metadata.name}</strong>{" "}
              <Badge tone={outcomes[planned].tone}>{outcomes[planned].text}</Badge>
            </div>
            {planned === "updated" && <Changes changes={changes} />}
            {planned === "created" && kind === "Pod" && changes.length > 0 && (
              <details>
                <summary className="muted">Its fields, with the defaults</summary>
                <Changes changes={changes} />
              </details>
            )}
          </li>
        ))}
      </ul>
    </>
  );
}
