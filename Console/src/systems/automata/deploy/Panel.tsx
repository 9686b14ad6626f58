import { useEffect, useState } from "react";
import downloadIcon from "bootstrap-icons/svg/download.svg";
import type { ApplyResult, Manifest, Resource } from "aether";
import { client } from "@/data/client";
import { hrefOf } from "@/data/route";
import { can } from "@/data/session";
import { useResources } from "@/data/store";
import { ApplyDialog, hasChanged, manifestOf } from "@/parts/ApplyDialog";
import { Changes, changesBetween } from "@/parts/Diff";
import { Badge, Button, download, Empty, Field, Notice, Phase, Problem, toast, useCommand } from "@/ui";
import { loadEngine } from "../engine";
import type { PanelProps, Studio } from "../studio/context";
import { type Deployment, deploymentOf, type Settings } from "./documents";
import "../simulation/simulation.css";

interface Plan {
  /** What it was made for. */
  key: string;
  deployment?: Deployment;
  results?: ApplyResult[];
  error?: unknown;
}

const typingMilliseconds = 400;

export default function Panel({ studio, visible }: PanelProps) {
  if (!visible) return null;
  if (can("apply", "Automaton")) return <Deploy studio={studio} />;
  return <Empty title="You may not deploy automata">Export the file, and give it to somebody who may.</Empty>;
}

function Deploy({ studio }: { studio: Studio }) {
  const { file, text, files, valid, model, origin } = studio;
  const isSingle = model?.kind !== "system";
  const automata = useResources("Automaton");
  const [typed, setTyped] = useState<Settings>({ name: "", tick: "", onChange: "" });
  const [plan, setPlan] = useState<Plan>();
  const [reviewed, setReviewed] = useState<{ deployment: Deployment; base?: Resource }>();
  const settings = { ...typed, name: typed.name.trim() || origin?.name || "", tick: typed.tick.trim() };
  const names = isSingle ? [settings.name || model?.members[0]?.resource] : model.members.map((each) => each.resource);
  const running = automata.filter(({ metadata }) => names.includes(metadata.name));
  const stale = running.flatMap((current) => {
    const base = origin?.resources?.find(({ metadata }) => metadata.name === current.metadata.name);
    return base && hasChanged(base, current) ? [{ base, current }] : [];
  });

  const key = JSON.stringify([files, settings, running.map(({ metadata }) => [metadata.uid, metadata.generation])]);
  useEffect(() => {
    if (!valid) return;
    const stop = new AbortController();
    const timer = setTimeout(async () => {
      try {
        const deployment = await deploymentOf(
          await loadEngine(),
          { file, text, files },
          isSingle ? settings : undefined,
        );
        const { results } = await client.apply(deployment.text, { dryRun: true, signal: stop.signal });
        if (!stop.signal.aborted) setPlan({ key, deployment, results });
      } catch (error) {
        if (!stop.signal.aborted) setPlan({ key, error });
      }
    }, plan ? typingMilliseconds : 0);
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [key, valid]);

  const manifestFile = `${names[0]}.manifest.yaml`;
  const command = ["apply", "-f", plan?.deployment?.isAsFile === false ? manifestFile : file];
  useCommand([...command, "--dry-run"]);
  const adopt = (resources: Resource[]) => {
    const [{ name, revision }] = resources.map(({ metadata }) => metadata);
    studio.setOrigin({
      name,
      revision: String(revision),
      resources: resources.filter(({ kind }) => kind === "Automaton"),
    });
  };
  const bind = (name: keyof Settings) => ({
    value: typed[name],
    onChange: ({ target }: { target: { value: string } }) => setTyped({ ...typed, [name]: target.value }),
  });
  const deployment = valid && plan?.key === key ? plan.deployment : undefined;
  const spec: Record<string, unknown> = running[0]?.spec ?? {};
  return (
    <div className="sim-scroll stack deploy">
      <div className="row">
        {isSingle && (
          <>
            <Field label="Name">
              <input placeholder={origin?.name ?? model?.members[0]?.resource} spellCheck={false} {...bind("name")} />
            </Field>
            <Field label="Length of a tick">
              <input placeholder={String(spec.tick ?? "100ms")} size={10} {...bind("tick")} />
            </Field>
            <Field label="An edit keeps">
              <select {...bind("onChange")}>
                <option value="">As declared ({String(spec.onChange ?? "keep")})</option>
                <option value="keep">States and values (keep)</option>
                <option value="restart">Values (restart)</option>
                <option value="reset">Only inputs (reset)</option>
              </select>
            </Field>
          </>
        )}
        <div className="row actions">
          <Button
            icon={downloadIcon}
            disabled={!deployment}
            onClick={() => download(manifestFile, deployment?.text ?? "")}
          >
            Manifest
          </Button>
          <Button
            look="primary"
            disabled={!deployment || stale.length > 0}
            onClick={() =>
              deployment &&
              setReviewed({ deployment, base: deployment.manifests.length === 1 ? running[0] : undefined })}
          >
            Review and deploy
          </Button>
        </div>
      </div>
      {!valid && <Notice tone="warn">Correct the errors in the text first.</Notice>}
      {stale.length > 0 && (
        <div className="row">
          <Button onClick={() => adopt(running)}>Continue from the current version</Button>
          <small>Your text then replaces theirs; the review shows the differences.</small>
        </div>
      )}
      {stale.map(({ base, current }) => (
        <div key={base.metadata.name} className="section">
          <Notice tone="bad">
            {base.metadata.name} was changed since this draft was made from it, so deploying is refused.
            {base.metadata.uid !== current.metadata.uid && " It was deleted and created again."} What changed meanwhile:
          </Notice>
          <Changes changes={changesBetween(comparable(base), comparable(current))} />
        </div>
      ))}
      {valid && <Problem error={plan?.error} />}
      {valid && stale.length === 0 && plan?.results && (
        <ul className="sim-list stack" aria-label="Effect">
          {plan.results.map((result, index) => <Effect key={index} result={result} running={running} />)}
        </ul>
      )}
      {reviewed && (
        <ApplyDialog
          title="Deploy these changes?"
          documents={reviewed.deployment.text}
          base={reviewed.base}
          command={command}
          onApplied={(resources) => {
            adopt(resources);
            toast(`Deployed ${resources.map(({ metadata }) => metadata.name).join(", ")}`);
          }}
          onClose={() => setReviewed(undefined)}
        />
      )}
    </div>
  );
}

/** With the source as plain text, whichever form it was given in, so that it is compared line by line. */
function comparable(resource: Resource): Manifest {
  const { source } = resource.spec;
  return { ...manifestOf(resource), spec: { ...resource.spec, source: (source as { text?: string }).text ?? source } };
}

/** The change in meaning for one resource. */
function Effect({ result: { resource, planned, notice }, running }: { result: ApplyResult; running: Resource[] }) {
  const { kind, metadata: { name } } = resource;
  const current = kind === "Automaton" ? running.find(({ metadata }) => metadata.name === name) : undefined;
  const words = planned === "created"
    ? "will be created"
    : planned === "unchanged"
    ? "is deployed as it is here"
    : notice ??
      (current ? "keeps running unchanged: states, transitions and scripts mean the same" : "will be changed");
  return (
    <li className="row">
      <strong>{current ? <a href={hrefOf(current, "live")}>{name}</a> : `${kind} ${name}`}</strong>
      {current ? <Phase resource={current} /> : planned === "created" && <Badge>New</Badge>}
      <span className={notice ? "warn" : undefined}>{words}</span>
    </li>
  );
}
