import { path } from "aether";
import { go } from "@/data/route";
import { Logs } from "@/parts/Logs";
import type { ResourceProps } from "@/shell/registry";
import { Empty, time, useCommand } from "@/ui";
import { runsOf } from "./runs";

/** The output of the run in the address, or of the latest. */
export default function RunLogs({ resource, rest: [wanted] }: ResourceProps & { rest: string[] }) {
  const { name } = resource.metadata;
  const runs = runsOf(resource);
  const run = runs.find(({ number }) => String(number) === wanted) ?? runs.at(0);
  useCommand(["job", "logs", name, ...run ? ["--run", String(run.number)] : []]);
  if (!run) return <Empty title="It has not run yet">The output of each run appears here.</Empty>;
  return (
    <Logs name={run.process} version={run.phase} path={path`/v1/processes/${run.process}/logs`}>
      <select
        aria-label="Run"
        autoFocus={wanted !== undefined}
        value={run.number}
        onChange={({ target }) => go("jobs", name, "logs", target.value)}
      >
        {runs.map(({ number, phase, createdAt }) => (
          <option key={number} value={number}>Run {number}: {phase}, {time(createdAt)}</option>
        ))}
      </select>
    </Logs>
  );
}
