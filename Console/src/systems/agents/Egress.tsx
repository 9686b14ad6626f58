import type { AgentSpec } from "aether";
import { specOf } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import { Notice } from "@/ui";
import AgentLogs from "./AgentLogs";

export default function Egress({ resource }: ResourceProps) {
  const { egress = [] } = specOf<AgentSpec>(resource);
  const hosts = egress.map(({ host, secret }) => secret ? `${host} (with the secret ${secret})` : host);
  return (
    <div className="fill">
      <Notice>
        {hosts.length > 0
          ? `Besides the host of its model, it may reach ${hosts.join(", ")}.`
          : "It may reach only the host of its model. Add others under spec.egress in its YAML."}
      </Notice>
      <AgentLogs resource={resource} source="egress" />
    </div>
  );
}
