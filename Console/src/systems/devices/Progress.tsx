import { useState } from "react";
import type { Resource, Schemas } from "aether";
import { useFetch } from "@/data/fetch";
import { href } from "@/data/route";
import { resourcePath } from "@/data/session";
import { statusOf, type Tone } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import { Age, Badge, type Column, counted, Figure, number, Problem, Section, Table, useCommand } from "@/ui";
import { Bar } from "./Bar";
import { useSlowly } from "./slowly";

type Member = Schemas["RolloutDevice"];

const tones: Record<Member["state"], Tone> = {
  Waiting: "idle",
  Sending: "busy",
  Installing: "busy",
  Soaking: "busy",
  Updated: "good",
  Current: "good",
  Skipped: "idle",
  Reverting: "warn",
  Reverted: "warn",
  Stranded: "bad",
};
const shownMax = 10_000;

const columns: Column<Member>[] = [
  { title: "Device", width: 180, cell: ({ name }) => <a href={href("devices", name)}>{name}</a> },
  {
    title: "State",
    width: 130,
    cell: ({ state, failed, sent, size }) => (
      <Badge tone={failed ? "bad" : tones[state]}>
        {state}
        {state === "Sending" && size ? ` ${Math.floor((sent ?? 0) / size * 100)} %` : ""}
      </Badge>
    ),
  },
  { title: "Stage", width: 70, align: "right", from: 640, cell: ({ stage }) => stage },
  { title: "From", width: 110, from: 640, cell: ({ from }) => from },
  { title: "Since", width: 84, align: "right", from: 640, cell: ({ since }) => <Age of={since} /> },
  { title: "Message", from: 500, cell: ({ message }) => <span title={message}>{message}</span> },
];

export default function Progress({ resource }: ResourceProps) {
  const { version, stage, devices = {}, stages = [] } = statusOf<"rollouts">(resource);
  useCommand(["rollout", "status", resource.metadata.name]);
  const count = (label: string, name: string, tone: Tone) => (
    <Figure label={label} value={number(devices[name] ?? 0)} tone={devices[name] ? tone : undefined} />
  );
  return (
    <>
      <Section title={version ? `Progress to ${version}` : "Progress"}>
        <div className="figures">
          <Figure label="Devices" value={number(devices.total ?? 0)} />
          {count("Updated", "updated", "good")}
          {count("Failed", "failed", "bad")}
          {count("Rolled back", "reverted", "warn")}
          {count("Not rolled back", "stranded", "bad")}
        </div>
        <ol className="stages">
          {stages.map((each, index) => (
            <li key={index} aria-current={index + 1 === stage ? "step" : undefined}>
              <span>
                <strong>Stage {index + 1}</strong> <span className="muted">{counted(each.size, "device")}</span>
              </span>
              <Bar
                total={each.size}
                parts={[
                  ["updated", each.updated, "good"],
                  ["updating", each.updating, "busy"],
                  ["failed", each.failed, "bad"],
                  ["rolled back", each.reverted, "warn"],
                ]}
              />
            </li>
          ))}
        </ol>
      </Section>
      <Members rollout={resource} />
    </>
  );
}

function Members({ rollout }: { rollout: Resource }) {
  const [state, setState] = useState("");
  const { devices } = statusOf<"rollouts">(rollout);
  const { data, error } = useFetch<Schemas["RolloutDeviceList"]>(`${resourcePath(rollout)}/devices`, {
    query: { state: state || undefined, limit: shownMax },
    version: useSlowly(rollout.metadata.revision),
    // The bytes of a transfer are not in the status.
    every: devices?.sending ? 2000 : undefined,
  });
  const choice = (
    <select aria-label="State" value={state} onChange={({ target }) => setState(target.value)}>
      <option value="">All states</option>
      {["Failed", ...Object.keys(tones)].map((each) => <option key={each}>{each}</option>)}
    </select>
  );
  return (
    <Section title="Devices" actions={choice}>
      <Problem error={error} />
      {data && (
        <Table
          label="Devices of the rollout"
          columns={columns}
          rows={data.items}
          rowKey={({ name }) => name}
          rowsMax={14}
          empty={<p className="muted">None</p>}
        />
      )}
      {data && data.total > data.items.length && <small>The first {number(shownMax)} of {number(data.total)}</small>}
    </Section>
  );
}
