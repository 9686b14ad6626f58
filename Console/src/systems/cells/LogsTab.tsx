import { useState } from "react";
import type { Resource } from "aether";
import { go } from "@/data/route";
import { kindOf, routeOf } from "@/data/session";
import { useResources } from "@/data/store";
import { Logs } from "@/parts/Logs";
import { mergedSourcesMax } from "@/parts/logs/feeds";
import type { ResourceProps } from "@/shell/registry";
import { Button, Empty, useCommand } from "@/ui";
import { hasReplicas, parentOf, processesOf } from "./members";

/** The log of a process; of a cell, deployment or pod those of all its processes, or of the one in the address. */
export default function LogsTab({ resource, rest: [wanted] }: ResourceProps & { rest: string[] }) {
  useResources("Process");
  const { kind, metadata: { name } } = resource;
  const processes = kind === "Process" ? [resource] : processesOf(resource);
  const canMerge = processes.length <= mergedSourcesMax && (processes.length > 1 || hasReplicas(resource));
  const one = processes.find(({ metadata }) => metadata.name === wanted) ?? (canMerge ? undefined : processes.at(0));
  const [isPrevious, setPrevious] = useState(false);
  useCommand(["logs", isPrevious ? "--previous" : "-f", one?.metadata.name ?? name]);
  if (!one && !canMerge) {
    return <Empty title="This cell has no processes">Their output appears here when you declare one.</Empty>;
  }
  const short = (process: Resource) =>
    (kind === "Pod" ? parentOf(process) : process.metadata.name).slice(name.length + 1);
  return (
    <Logs
      key={one?.metadata.uid}
      name={one?.metadata.name ?? name}
      path={one || isPrevious ? routeOf(one ?? resource, "logs") : undefined}
      query={isPrevious ? { previous: true } : undefined}
      version={(one ? [one] : processes).map(({ status }) => status?.phase).join()}
      sources={processes.map((process) => ({ name: short(process), path: routeOf(process, "logs") }))}
    >
      {(canMerge || processes.length > 1) && (
        <select
          aria-label={kind === "Pod" ? "Container" : "Process"}
          autoFocus={wanted !== undefined}
          value={one?.metadata.name ?? "*"}
          onChange={({ target }) => go(kindOf(kind)?.plural ?? "", name, "logs", target.value)}
        >
          {canMerge && <option value="*">All {kind === "Pod" ? "containers" : "processes"}</option>}
          {processes.map((each) => <option key={each.metadata.uid} value={each.metadata.name}>{short(each)}</option>)}
        </select>
      )}
      <Button aria-pressed={isPrevious} onClick={() => setPrevious(!isPrevious)}>Previous</Button>
    </Logs>
  );
}
