import { useState } from "react";
import { routeOf } from "@/data/session";
import { Logs } from "@/parts/Logs";
import type { ResourceProps } from "@/shell/registry";
import { useCommand } from "@/ui";

export default function MachineLogs({ resource }: ResourceProps) {
  const { name } = resource.metadata;
  const [source, setSource] = useState("Process");
  const isConsole = source === "Console";
  useCommand(["machine", "logs", "-f", name, ...isConsole ? ["--console"] : []]);
  return (
    <Logs name={name} path={routeOf(resource, "logs")} query={{ console: isConsole }}>
      {!!resource.spec.process && (
        <select
          aria-label="Source"
          value={source}
          onChange={({ target }) => setSource(target.value)}
        >
          <option>Process</option>
          <option>Console</option>
        </select>
      )}
    </Logs>
  );
}
