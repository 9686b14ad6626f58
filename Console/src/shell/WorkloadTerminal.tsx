import type { Sandboxes } from "aether";
import { client } from "@/data/client";
import { kindOf } from "@/data/session";
import { Terminal } from "@/parts/Terminal";
import { useCommand } from "@/ui";
import type { ResourceProps } from "./registry";

/** The Terminal tab for a kind whose system has no such tab of its own. */
export default function WorkloadTerminal({ resource }: ResourceProps) {
  const { name } = resource.metadata;
  const kind = kindOf(resource.kind);
  useCommand(["exec", "-it", `${kind?.singular}/${name}`, "--", "sh"]);
  return (
    <Terminal
      label={`Terminal of ${name}`}
      open={(options) => client.exec(kind?.plural as Sandboxes, name, ["sh"], options)}
    />
  );
}
