import { type FormEvent, useState } from "react";
import { client } from "@/data/client";
import { useResources } from "@/data/store";
import { Terminal } from "@/parts/Terminal";
import type { ResourceProps } from "@/shell/registry";
import { Button, Empty, useCommand } from "@/ui";
import { cellsOf, hasReplicas } from "./members";

/** One word is a program, also in a cell without a shell; more is a line for `sh`. */
const wordsOf = (line: string) => /^[\w./-]+$/.test(line) ? [line] : ["sh", "-c", line];

export default function TerminalTab({ resource }: ResourceProps) {
  useResources("Process");
  const cells = cellsOf(resource);
  const [chosen, setChosen] = useState<string>();
  const [typed, setTyped] = useState("sh");
  const [started, setStarted] = useState({ command: ["sh"], count: 0 });
  const cell = cells.find((name) => name === chosen) ?? cells.at(0);
  // It stays with its replica when others come.
  if (cell !== chosen) setChosen(cell);
  useCommand(cell ? ["exec", "-it", cell, "--", ...started.command] : undefined);
  const part = resource.kind === "Pod" ? "Container" : "Replica";
  if (!cell) {
    return (
      <Empty title={`No ${part.toLowerCase()} runs`}>Start the {resource.kind.toLowerCase()}, or scale it up.</Empty>
    );
  }
  const run = (event: FormEvent) => {
    event.preventDefault();
    setStarted({ command: wordsOf(typed.trim() || "sh"), count: started.count + 1 });
  };
  return (
    <Terminal
      key={`${cell} ${started.count}`}
      label={`Terminal in ${cell}`}
      open={(options) => client.exec("cells", cell, started.command, options)}
    >
      <form className="row" onSubmit={run}>
        {hasReplicas(resource) && (
          <select
            aria-label={part}
            value={cell}
            onChange={({ target }) => setChosen(target.value)}
          >
            {cells.map((name) => <option key={name}>{name}</option>)}
          </select>
        )}
        <input className="mono" aria-label="Command" value={typed} onChange={({ target }) => setTyped(target.value)} />
        <Button type="submit">Run</Button>
      </form>
    </Terminal>
  );
}
