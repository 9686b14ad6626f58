import { type FormEvent, useEffect, useRef, useState } from "react";
import { client } from "@/data/client";
import { resourcePath } from "@/data/session";
import type { ResourceProps } from "@/shell/registry";
import { Button, errorText, useCommand } from "@/ui";
import "./devices.css";

const keptMax = 200;

export default function Shell({ resource }: ResourceProps) {
  const [line, setLine] = useState("");
  const [past, setPast] = useState<{ line: string; output: string; isBad: boolean }[]>([]);
  const [isBusy, setBusy] = useState(false);
  const box = useRef<HTMLPreElement>(null);
  useEffect(() => {
    box.current?.scrollTo({ top: box.current.scrollHeight });
  }, [past]);
  useCommand(["device", "shell", resource.metadata.name]);
  const send = async (event: FormEvent) => {
    event.preventDefault();
    if (isBusy || !line.trim()) return;
    setBusy(true);
    setLine("");
    const result = await client
      .request<{ output: string; status: number }>("POST", `${resourcePath(resource)}/shell`, { json: { line } })
      .catch((error) => ({ output: errorText(error), status: 1 }));
    setPast((last) => [...last.slice(1 - keptMax), { line, output: result.output, isBad: result.status !== 0 }]);
    setBusy(false);
  };
  return (
    <div className="fill">
      <pre ref={box} className="device-shell" tabIndex={0} role="log" aria-label="Output">
        {past.length === 0 && <span className="muted">“help” lists the commands.</span>}
        {past.map(({ line, output, isBad }, index) => (
          <div key={index}>
            <strong>{`> ${line}\n`}</strong>
            <span className={isBad ? "bad" : undefined}>{output}</span>
          </div>
        ))}
      </pre>
      <form className="toolbar device-prompt" onSubmit={send}>
        <input className="mono" aria-label="Command" value={line} onChange={({ target }) => setLine(target.value)} />
        <Button type="submit" aria-busy={isBusy}>Run</Button>
      </form>
    </div>
  );
}
