import { client } from "@/data/client";
import { Terminal } from "@/parts/Terminal";
import type { ResourceProps } from "@/shell/registry";
import { useCommand } from "@/ui";
import { Awake } from "./Awake";

export default function AgentTerminal({ resource }: ResourceProps) {
  const { name } = resource.metadata;
  useCommand(["agent", "exec", "-it", name, "--", "sh"]);
  return (
    <Awake resource={resource} subject="its terminal">
      <Terminal label={`Terminal of ${name}`} open={(options) => client.agent(name).exec(["sh"], options)} />
    </Awake>
  );
}
