import { useEffect, useMemo, useState } from "react";
import { YAMLError } from "yaml";
import { client } from "@/data/client";
import { go, href } from "@/data/route";
import { can } from "@/data/session";
import { valueAt } from "@/data/status";
import { CodeEditor } from "@/parts/CodeEditor";
import {
  awaitsApproval,
  Button,
  counted,
  Dialog,
  download,
  DropZone,
  Empty,
  errorText,
  Facts,
  Field,
  FileButton,
  Notice,
  PageFrame,
  Problem,
  readText,
  report,
  Section,
  Table,
  useCommand,
} from "@/ui";
import { fromConfiguration, type Person, presets, type SwarmDocument, tallies } from "./configuration";
import { keepKey, keyFile, type NewKey, useKeys } from "./keyring";
import { Bar, Cut } from "./pieces";
import { fewest, founders, least, plain, readTemplate, type Template, textOf, withField, withKeys } from "./template";

function tryReading(text: string): { template?: Template; error?: unknown } {
  try {
    return { template: readTemplate(text) };
  } catch (error) {
    return { error };
  }
}

export default function TemplateEditor() {
  const [text, setText] = useState(plain);
  const { template, error } = useMemo(() => tryReading(text), [text]);
  const held = useKeys();
  const [made] = useState(() => new Map<string, Promise<NewKey>>());
  const [check, setCheck] = useState<{ text: string; error?: unknown }>();
  const [created, setCreated] = useState<{ name: string; keys: NewKey[] }>();
  const [isBusy, setBusy] = useState(false);
  const mayCreate = can("apply", "Swarm");
  useCommand(["swarm", "create", "-f", "swarm.yaml"]);

  useEffect(() => {
    if (!template || !mayCreate) return;
    const stop = new AbortController();
    const timer = setTimeout(async () => {
      try {
        await client.apply((await withKeys(template, held, made)).documents, { dryRun: true, signal: stop.signal });
        setCheck({ text });
      } catch (error) {
        if (!stop.signal.aborted) setCheck({ text, error });
      }
    }, 300);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [template]);

  if (!mayCreate) {
    return (
      <PageFrame title="New swarm">
        <Empty title="You may not create swarms" />
      </PageFrame>
    );
  }
  const create = async () => {
    if (!template || isBusy) return;
    setBusy(true);
    try {
      const { documents, fresh } = await withKeys(template, held, made);
      await client.apply(documents).catch((error) => awaitsApproval(error) ? report(error) : Promise.reject(error));
      const { name } = template.swarm.metadata;
      if (fresh.length > 0) setCreated({ name, keys: fresh });
      else go("swarms", name);
      for (const key of fresh) await keepKey(key).catch(report);
    } catch (error) {
      setCheck({ text, error });
    }
    setBusy(false);
  };
  const open = ([file]: File[]) => readText(file, 1 << 20).then(setText, report);
  const place = error instanceof YAMLError ? error.linePos?.[0] : undefined;
  const problems = place &&
    [{ line: place.line, column: place.col, severity: "error" as const, message: errorText(error) }];
  const actions = (
    <>
      <FileButton onFiles={open}>Open file</FileButton>
      <Button onClick={() => download("swarm.yaml", text)}>Save file</Button>
      <Button look="primary" disabled={!template} aria-busy={isBusy} onClick={create}>Create</Button>
    </>
  );
  return (
    <PageFrame
      title={
        <>
          <a className="crumb" href={href("swarms")}>Swarms /</a> New
        </>
      }
      actions={actions}
    >
      <div className="row">
        <Field label="Template">
          <select
            onChange={({ target }) =>
              setText(target.value in presets ? textOf(fromConfiguration(presets[target.value])) : plain)}
          >
            {["plain", ...Object.keys(presets)].map((name) => <option key={name}>{name}</option>)}
          </select>
        </Field>
        {template && !template.isConverted && (
          <Controls
            swarm={template.swarm}
            onSet={(path, value) => setText(withField(text, path.split("."), value))}
          />
        )}
      </div>
      <div className="columns">
        <DropZone className="swarm-editor tall" onFiles={open}>
          <CodeEditor
            label="Swarm"
            language="yaml"
            value={text}
            onChange={setText}
            problems={problems}
            onSubmit={create}
          />
        </DropZone>
        <Section title="Preview">
          {error || check?.text === text && check.error
            ? <Problem error={error ?? check?.error} />
            : check?.text === text
            ? <Notice tone="good">The daemon accepts this.</Notice>
            : <Notice>Checking…</Notice>}
          {template?.isConverted && (
            <Notice>
              This is a configuration of Aether Swarm. Only its name, agents, consensus and quadratic funding have an
              effect. <Button onClick={() => setText(textOf(template.swarm))}>Edit as a Swarm</Button>
            </Notice>
          )}
          {template && <Preview {...template} />}
        </Section>
      </div>
      {created && <NewKeys {...created} />}
    </PageFrame>
  );
}

function Controls({ swarm, onSet }: { swarm: SwarmDocument; onSet: (path: string, value: unknown) => void }) {
  const bind = (path: string, fallback: string) => ({
    value: String(valueAt(swarm, path) ?? fallback),
    onChange: ({ target: { value } }: { target: { value: string } }) =>
      onSet(path, path !== "metadata.name" && String(Number(value)) === value ? Number(value) : value),
  });
  const members = swarm.spec.members ?? [];
  const resize = (count: number) => founders(count).map((founder, at) => members[at] ?? founder);
  return (
    <>
      <Field label="Name">
        <input size={18} {...bind("metadata.name", "")} />
      </Field>
      <Field label="Members">
        <select value={members.length} onChange={({ target }) => onSet("spec.members", resize(Number(target.value)))}>
          {[...new Set([4, 5, 6, 7, 10, 13, 16, members.length])].map((count) => <option key={count}>{count}</option>)}
        </select>
      </Field>
      <Field label="Tally">
        <select {...bind("spec.voting.tally", "hybrid")}>
          {tallies.map((name) => <option key={name}>{name}</option>)}
        </select>
      </Field>
      <Field label="Threshold">
        <input size={5} {...bind("spec.voting.threshold", "0.7")} />
      </Field>
      <Field label="Voting period">
        <input size={7} {...bind("spec.voting.period", "24h")} />
      </Field>
    </>
  );
}

function Preview({ swarm: { spec }, others }: Template) {
  const { members = [], voters = [], validators = [] } = spec;
  const { tally = "hybrid", threshold = 0.7, period = "24h", quadratic } = spec.voting ?? {};
  const stakeOf = (person: Person) => Number(person.stake ?? 1000);
  const weightOf = (person: Person) => quadratic === true ? Math.floor(Math.sqrt(stakeOf(person))) : stakeOf(person);
  const sum = (values: number[]) => values.reduce((a, b) => a + b, 0);
  const [stakes, weights] = [(members ?? []).map(stakeOf), (voters ?? []).map(weightOf)];
  const [heads, weight] = [least(weights.length, threshold), least(sum(weights), threshold)];
  const needs = [
    tally !== "stake_weighted" && `${heads} of ${counted(weights.length, "voter")}`,
    tally !== "pbft" && `${weight} of ${sum(weights)} in ${quadratic === true ? "square roots of " : ""}stake`,
  ];
  return (
    <>
      <Facts
        items={[
          [
            "Members",
            `${stakes.length}; any ${Math.max(0, fewest(stakes, sum(stakes) / 3) - 1)} of them may be faulty`,
          ],
          ["Approval needs", heads !== undefined && weight !== undefined && needs.filter(Boolean).join(", and ")],
          ["A vote expires after", String(period)],
          ["Validators", (validators ?? []).map(({ name }) => name).join(", ") || "none"],
          ["Also applied", others.map((other) => `${other.kind} ${other.metadata?.name}`).join(", ")],
        ]}
      />
      <Table
        label="Voters"
        rows={voters ?? []}
        rowKey={(_, at) => at}
        rowsMax={12}
        columns={[
          { title: "Voter", cell: (voter) => <Cut text={voter.name} /> },
          { title: "Stake", width: 90, align: "right", cell: (voter) => String(stakeOf(voter)) },
          { title: "Weight", cell: (voter) => <Bar parts={[["busy", weightOf(voter)]]} total={sum(weights)} /> },
          { title: "Key", width: 120, from: 420, cell: (voter) => voter.key ? "given" : "in this browser" },
        ]}
      />
    </>
  );
}

function NewKeys({ name, keys }: { name: string; keys: NewKey[] }) {
  const proceed = () => go("swarms", name);
  return (
    <Dialog title="Save the new keys" onClose={proceed}>
      <p>
        They are in this browser, so whoever uses it decides alone. The files are offered only now: give each to its
        person, for ~/.aether/keys (with mode 600) or for “Import key”.
      </p>
      <div className="row">
        {keys.map((key) => (
          <Button key={key.key} onClick={() => download(`${key.name}.pem`, keyFile(key))}>{key.name}.pem</Button>
        ))}
      </div>
      <div className="row actions">
        <Button look="primary" onClick={proceed}>Open the swarm</Button>
      </div>
    </Dialog>
  );
}
