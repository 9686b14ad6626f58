import { client } from "@/data/client";
import { Terminal } from "@/parts/Terminal";
import type { ResourceProps } from "@/shell/registry";
import { useCommand } from "@/ui";
import { Running } from "./Running";

export default function Shell({ resource }: ResourceProps) {
  const { name } = resource.metadata;
  useCommand(["machine", "exec", "-it", name, "--", "sh"]);
  return (
    <Running resource={resource}>
      <Terminal label={`Terminal of ${name}`} open={(options) => client.exec("machines", name, ["sh"], options)} />
    </Running>
  );
}
