import { useEffect, useMemo, useState } from "react";
import reset from "bootstrap-icons/svg/arrow-repeat.svg";
import forward from "bootstrap-icons/svg/chevron-right.svg";
import pause from "bootstrap-icons/svg/pause-fill.svg";
import play from "bootstrap-icons/svg/play-fill.svg";
import stop from "bootstrap-icons/svg/stop-fill.svg";
import { path, type Resource } from "aether";
import { type Description, type Engine, fromBase64, Simulation, type Source, type Value } from "aether/engine";
import { client } from "@/data/client";
import { useCan } from "@/data/session";
import { useSignal } from "@/data/signal";
import type { ResourceProps } from "@/shell/registry";
import { Badge, Button, FormDialog, label, Loading, Notice, perform, Problem, Tabs, useCommand } from "@/ui";
import { useEngine } from "../engine";
import { Graph } from "../graph/Graph";
import { createHighlights, type Part } from "../graph/highlights";
import { Events } from "../simulation/Events";
import { EventButton, Input } from "../simulation/Inputs";
import { useFilter, Values } from "../simulation/Values";
import { Feed } from "./feed";
import "../simulation/simulation.css";

const tabs = ["Values", "Events"] as const;
const chartMilliseconds = 300_000;

/** `spec.source` in any of its forms. */
function sourceOf(source: unknown): Source {
  if (typeof source === "string") return { text: source };
  const { text, artifact } = source as { text?: string; artifact?: string };
  return { text: artifact ? fromBase64(artifact) : text ?? JSON.stringify(source) };
}

function examine(engine: Engine, source: Source): { model: Description; events: string[] } {
  const simulation = Simulation.open(engine, source);
  simulation.close();
  return { model: engine.describe(source), events: simulation.about.automata[0].events };
}

export default function Live({ resource }: ResourceProps) {
  const { engine, error } = useEngine();
  const { name, uid, generation } = resource.metadata;
  const [shown, setShown] = useState<Omit<WatchProps, "resource">>();
  const [refusal, setRefusal] = useState<unknown>();
  useCommand(["automaton", "events", name]);
  useEffect(() => {
    if (!engine) return;
    try {
      const examined = examine(engine, sourceOf(resource.spec.source));
      const feed = new Feed(name, examined.model.members[0].automaton.states.every(({ parent }) => parent === null));
      setShown({ ...examined, feed });
      setRefusal(undefined);
      return () => feed.close();
    } catch (failure) {
      setRefusal(failure);
    }
  }, [engine, uid, generation]);
  if (error || refusal) return <Problem error={error ?? refusal} />;
  return shown ? <Watch resource={resource} {...shown} /> : <Loading />;
}

interface WatchProps {
  resource: Resource;
  model: Description;
  events: string[];
  feed: Feed;
}

function Watch({ resource, model, events, feed }: WatchProps) {
  const { state, isConnected, fired, lines } = useSignal(feed.live);
  const may = useCan(resource);
  const highlights = useMemo(createHighlights, []);
  const [selection, setSelection] = useState<Part>();
  const [tab, setTab] = useState<typeof tabs[number]>("Values");
  const [asked, setAsked] = useState<"reset" | "stop">();
  const active = state?.states ?? [];
  useEffect(() => highlights.set({ active: active.map((name) => ({ name })) }), [JSON.stringify(active)]);
  useEffect(() => highlights.set({ fired: fired.map((name) => ({ name })) }), [fired]);

  const { name } = resource.metadata;
  const post = (end: string, json: object) => client.request("POST", path`/v1/automata/${name}/${end}`, { json });
  const words = (...rest: string[]) => ["automaton", "control", name, ...rest];
  const control = (action: string, argument: Record<string, string> = {}) => () =>
    perform(words(action, ...Object.values(argument)), () => post("control", { action, ...argument }));
  const set = (input: string) => (value: Value) =>
    perform(["automaton", "set", name, `${input}=${value}`], () => post("inputs", { [input]: value }));
  const { variables } = model.members[0].automaton;
  const execution = state?.execution;
  const isOn = execution === "running" || execution === "paused";
  const warnings = [
    state?.safe && `The outputs show their safe values (${state.safe}).`,
    state?.silent && `Silent inputs: ${state.silent.join(", ")}`,
    ...state?.connectionProblems ?? [],
  ].filter(Boolean);
  return (
    <>
      <div className="sim-graph">
        <Graph model={model} label={`States of ${name}`} {...{ highlights, selection }} onSelect={setSelection} />
      </div>
      <div className="sim">
        <div className="toolbar">
          {may("control") && execution && (
            <>
              <Button
                className="sim-run"
                look="primary"
                icon={execution === "running" ? pause : play}
                onClick={control(execution === "running" ? "pause" : isOn ? "resume" : "start")}
              >
                {execution === "running" ? "Pause" : isOn ? "Resume" : "Start"}
              </Button>
              <Button icon={forward} disabled={execution !== "paused"} onClick={control("step")}>Step</Button>
              <Button icon={stop} disabled={!isOn} onClick={() => setAsked("stop")}>Stop</Button>
              <Button icon={reset} onClick={() => setAsked("reset")}>Reset</Button>
              {isOn && selection?.kind === "state" && (
                <Button onClick={control("force", { state: selection.name })}>Force {selection.name}</Button>
              )}
            </>
          )}
          <span role="status" aria-label="Execution">
            {isConnected && execution
              ? (
                <Badge tone={execution === "running" ? "good" : execution === "error" ? "bad" : "idle"}>
                  {label(execution)}
                </Badge>
              )
              : <Badge tone="busy">Connecting</Badge>}
          </span>
        </div>
        {state?.lastError && (
          <Notice tone={execution === "error" ? "bad" : "warn"}>Last error: {state.lastError}</Notice>
        )}
        {warnings.length > 0 && <Notice tone="warn">{warnings.join("\n")}</Notice>}
        <div className="sim-body">
          <section className="sim-side" aria-label="States and inputs" tabIndex={0}>
            <div>
              <div className="sim-input">
                <span className="muted">State</span>
                <strong data-states="">{active.join(", ")}</strong>
              </div>
              {state && variables.map((each) =>
                each.direction === "input" && (
                  <Input
                    key={each.name}
                    label={each.name}
                    type={each.type}
                    value={feed.values.get(each.name) ?? null}
                    onSet={may("send") ? set(each.name) : undefined}
                  />
                )
              )}
              {may("control") &&
                events.map((event) => <EventButton key={event} label={event} onRaise={control("raise", { event })} />)}
            </div>
          </section>
          <div className="fill">
            <Tabs label="Live" names={tabs} current={tab} onChange={setTab} />
            <div className="fill" role="tabpanel" aria-label={tab}>
              {tab === "Values" ? state && <LiveValues feed={feed} model={model} /> : <Events lines={lines} />}
            </div>
          </div>
        </div>
      </div>
      {asked && (
        <FormDialog
          title={`${label(asked)} ${name}?`}
          submit={label(asked)}
          danger
          command={words(asked)}
          onSubmit={() => post("control", { action: asked })}
          onClose={() => setAsked(undefined)}
        >
          <p>
            {asked === "reset"
              ? "It starts again in its initial state, and all its variables take their initial values."
              : "It leaves its state, and outputs that have safe values take them."}
          </p>
        </FormDialog>
      )}
    </>
  );
}

function LiveValues({ feed, model }: Pick<WatchProps, "feed" | "model">) {
  const { shown, field } = useFilter(model.members[0].automaton.variables);
  const [, setSecond] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setSecond(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  const now = Date.now();
  const first = Math.min(now - 10_000, ...shown.map(({ name }) => feed.points.get(name)?.[0]?.[0] ?? now));
  return (
    <>
      {field && <div className="row sim-note">{field}</div>}
      <Values
        shown={shown.map((each) => ({ ...each, value: feed.values.get(each.name) ?? null }))}
        points={(name) => feed.points.get(name)}
        range={[Math.max(first, now - chartMilliseconds), now]}
      />
    </>
  );
}
