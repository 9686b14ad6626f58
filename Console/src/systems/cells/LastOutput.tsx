import { useEffect, useState } from "react";
import type { Resource, Schemas } from "aether";
import { client } from "@/data/client";
import { daemonTime } from "@/data/clock";
import { hrefOf } from "@/data/route";
import { can, routeOf } from "@/data/session";
import { statusOf } from "@/data/status";
import { withoutControls } from "@/parts/logs/ansi";
import { Age, Problem, Section } from "@/ui";
import { parentOf } from "./members";

const lineCount = 15;
const lineLengthMax = 1000;
/** A process that runs again still shows the output of its crash for this long, since it may be in a loop. */
const recentMilliseconds = 5 * 60_000;

const isDown = (process: Resource) => ["BackOff", "Failed"].includes(statusOf(process).phase ?? "");

function hasJustCrashed(process: Resource): boolean {
  const { phase, restarts, lastExit } = statusOf<"processes">(process);
  if (!restarts || !lastExit || phase === "Stopped" || ["Stopped", "Completed"].includes(lastExit.reason)) return false;
  return daemonTime() - Date.parse(lastExit.finishedAt) < recentMilliseconds;
}

/** Returns the last lines of the run that has ended. */
async function fetchLines(process: Resource, signal: AbortSignal): Promise<string[]> {
  const query = { tail: lineCount, previous: !isDown(process) || undefined };
  const headers = { accept: "application/x-ndjson" };
  const response = await client.fetch("GET", routeOf(process, "logs"), { query, headers, signal });
  return (await response.text()).split("\n").filter(Boolean).map((text) => {
    const line = withoutControls((JSON.parse(text) as Schemas["LogEntry"]).line);
    return line.length > lineLengthMax ? `${line.slice(0, lineLengthMax)}…` : line;
  });
}

function Output({ process }: { process: Resource }) {
  const { lastExit } = statusOf<"processes">(process);
  const [{ lines, error }, setResult] = useState<{ lines?: string[]; error?: unknown }>({});
  useEffect(() => {
    const stop = new AbortController();
    fetchLines(process, stop.signal).then(
      (lines) => setResult({ lines }),
      (error) => stop.signal.aborted || setResult((last) => last.lines ? last : { error }),
    );
    return () => stop.abort();
  }, [lastExit?.finishedAt, isDown(process)]);
  const title = process.metadata.labels?.["aether/pod"] ? parentOf(process) : process.metadata.name;
  return (
    <Section title="Last output" actions={<a href={hrefOf(process, "logs")}>Open the whole log</a>}>
      <small>
        {title} ended <Age of={lastExit?.finishedAt} suffix=" ago" />
        {lastExit?.message && `: ${lastExit.message}`}
      </small>
      <Problem error={error} />
      {lines && <pre className="card wrapped">{lines.length > 0 ? lines.join("\n") : "It wrote nothing."}</pre>}
    </Section>
  );
}

/** Shows what the first crashed one of some processes wrote last. It shows nothing if none has crashed. */
export function LastOutput({ processes }: { processes: Resource[] }) {
  const crashed = processes.find(isDown) ?? processes.find(hasJustCrashed);
  return crashed && can("logs", "Process") ? <Output key={crashed.metadata.uid} process={crashed} /> : null;
}
