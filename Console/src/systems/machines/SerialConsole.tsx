import { Exec, type ExecOptions, execProtocol, path } from "aether";
import { client } from "@/data/client";
import { Terminal } from "@/parts/Terminal";
import type { ResourceProps } from "@/shell/registry";
import { useCommand } from "@/ui";
import { Running } from "./Running";

export default function SerialConsole({ resource }: ResourceProps) {
  const { name } = resource.metadata;
  useCommand(["machine", "console", name]);
  const open = async (options: ExecOptions) =>
    new Exec(
      await client.socket(path`/v1/machines/${name}/console`, { protocols: [execProtocol], signal: options.signal }),
      options,
    );
  return (
    <Running resource={resource}>
      <Terminal label={`Serial console of ${name}`} open={open}>
        <span className="muted">Enter shows a prompt</span>
      </Terminal>
    </Running>
  );
}
