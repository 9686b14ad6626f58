import { useEffect, useMemo, useState } from "react";
import reload from "bootstrap-icons/svg/arrow-repeat.svg";
import { path } from "aether";
import { type Description, type Engine, Simulation } from "aether/engine";
import { client } from "@/data/client";
import { useFetch } from "@/data/fetch";
import type { ResourceProps } from "@/shell/registry";
import { Button, Empty, Loading, Problem, time, useCommand } from "@/ui";
import { loadEngine } from "../engine";
import { Graph } from "../graph/Graph";
import { createHighlights, type Part } from "../graph/highlights";
import { Debugger } from "../simulation/Debugger";
import { Playback } from "../simulation/playback";

interface Run {
  run: number;
  current: boolean;
  writtenAt: string;
}

const traceBytesMax = 64 << 20;
const commandOf = (name: string, run: string) => ["automaton", "trace", name, ...run ? ["--run", run] : []];

async function fetchTrace(name: string, run: string, signal: AbortSignal): Promise<string> {
  const query = { run: run || undefined };
  const headers = { accept: "application/x-ndjson" };
  let text = "";
  for await (const line of client.lines(path`/v1/automata/${name}/trace`, { query, headers, signal })) {
    if (line) text += line + "\n";
    if (text.length > traceBytesMax) {
      throw new Error(`The trace has more than ${traceBytesMax >> 20} MiB; examine it with aether automaton replay.`);
    }
  }
  return text;
}

/** The automaton that was recorded, which may not be the one that runs now. */
function modelOf(engine: Engine, trace: string): Description {
  const { model } = JSON.parse(trace.slice(0, trace.indexOf("\n"))) as { model: string };
  return engine.describe({ text: Uint8Array.from(model.match(/../g) ?? [], (pair) => parseInt(pair, 16)) });
}

/** A run of the daemon, executed again in the page. Nothing that is done here reaches the running automaton. */
export default function Recorded({ resource }: ResourceProps) {
  const { name } = resource.metadata;
  const [{ run, round }, setWanted] = useState({ run: "", round: 0 });
  const [{ opened, error }, setResult] = useState<
    { opened?: { playback: Playback; model: Description }; error?: unknown }
  >({});
  const [selection, setSelection] = useState<Part>();
  const highlights = useMemo(createHighlights, []);
  const runs = useFetch<{ items: Run[] }>(path`/v1/automata/${name}/traces`, { version: round });
  useCommand(commandOf(name, run));
  useEffect(() => () => opened?.playback.close(), [opened]);
  useEffect(() => {
    const stop = new AbortController();
    Promise.all([loadEngine(), fetchTrace(name, run, stop.signal)]).then(([engine, trace]) => {
      if (stop.signal.aborted) return;
      const playback = new Playback(Simulation.ofTrace(engine, trace));
      playback.seek(Infinity);
      setResult({ opened: { playback, model: modelOf(engine, trace) } });
    }).catch((error) => stop.signal.aborted || setResult({ error }));
    return () => stop.abort();
  }, [name, run, round]);

  const earlier = runs.data?.items.filter(({ current }) => !current) ?? [];
  const tools = (
    <>
      {earlier.length > 0 && (
        <select
          aria-label="Recorded run"
          value={run}
          onChange={({ target }) => setWanted({ run: target.value, round })}
        >
          <option value="">Current run</option>
          {earlier.map((each) => (
            <option key={each.run} value={each.run}>Run {each.run}, until {time(each.writtenAt)}</option>
          ))}
        </select>
      )}
      <Button icon={reload} title="Load the trace again" onClick={() => setWanted({ run, round: round + 1 })}>
        Reload
      </Button>
    </>
  );
  if (error) {
    return (
      <Empty title="The trace cannot be opened">
        <Problem error={error} />
        <div className="row">{tools}</div>
      </Empty>
    );
  }
  if (!opened) return <Loading />;
  return (
    <>
      <div className="sim-graph">
        <Graph
          model={opened.model}
          label={`States of ${name}`}
          {...{ highlights, selection }}
          onSelect={setSelection}
        />
      </div>
      <Debugger
        playback={opened.playback}
        file={`${name}.yaml`}
        {...{ highlights, selection, tools }}
        onSelect={setSelection}
      >
        <small className="sim-note">A copy of the recorded run: nothing that you do here reaches {name}.</small>
      </Debugger>
    </>
  );
}
