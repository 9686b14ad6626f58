import { useState } from "react";
import type { Fields, Resource } from "aether";
import { useCan } from "@/data/session";
import { specOf, statusOf, type Tone } from "@/data/status";
import { useResources } from "@/data/store";
import { withSpec } from "@/parts/actions";
import { ApplyDialog } from "@/parts/ApplyDialog";
import { changesBetween } from "@/parts/Diff";
import type { ResourceProps } from "@/shell/registry";
import { Age, Badge, Button, type Column, Empty, Figure, label, ResourceTable, Section, Table } from "@/ui";
import { processesOf } from "./members";
import { type CellSpec, Environment, memberColumns } from "./sections";

interface Revision {
  revision: number;
  createdAt: string;
  cause: string;
  outcome: string;
  message?: string;
  template: string;
}

interface Status {
  revision: number;
  replicas: { wanted: number; ready: number; updated: number };
  history: Revision[];
  templates: Record<string, Fields>;
}

const tones: Record<string, Tone> = { RollingOut: "busy", Complete: "good", RolledBack: "warn" };
const replicaColumns = memberColumns.filter(({ title }) => title !== "Kind");

export default function DeploymentSummary({ resource }: ResourceProps) {
  useResources("Process");
  const { replicas: { wanted, ready, updated } = { wanted: 0, ready: 0, updated: 0 }, revision } = statusOf<Status>(
    resource,
  );
  const empty = <Empty title="No replica runs" />;
  return (
    <>
      <div className="figures">
        <Figure label="Ready" value={`${ready} of ${wanted}`} tone={ready < wanted ? "warn" : undefined} />
        <Figure label="Up to date" value={`${updated} of ${wanted}`} tone={updated < wanted ? "busy" : undefined} />
        <Figure label="Revision" value={revision ?? "None"} />
      </div>
      <Section title="Replicas">
        <ResourceTable
          label="Replicas"
          columns={replicaColumns}
          rows={processesOf(resource)}
          rowsMax={8}
          empty={empty}
        />
      </Section>
      <History resource={resource} />
      <Environment spec={specOf<{ cell: CellSpec }>(resource).cell ?? {}} />
    </>
  );
}

function History({ resource }: ResourceProps) {
  const { history = [], templates = {}, revision: current } = statusOf<Status>(resource);
  const mayApply = useCan(resource)("apply");
  const [undo, setUndo] = useState<{ base: Resource; to: number; template: Fields }>();
  const declared = { cell: resource.spec.cell, process: resource.spec.process };
  const undoButton = ({ revision: to, template: name }: Revision) => {
    const template: Fields | undefined = templates[name];
    return template && changesBetween(declared, template).length > 0 && (
      <Button onClick={() => setUndo({ base: resource, to, template })}>Return to {to}</Button>
    );
  };
  const cause = ({ cause, message }: Revision) => message ? `${cause}; ${message}` : cause;
  const columns: Column<Revision>[] = [
    { title: "Revision", width: 92, cell: ({ revision }) => `${revision}${revision === current ? " (current)" : ""}` },
    { title: "Outcome", width: 110, cell: ({ outcome }) => <Badge tone={tones[outcome]}>{label(outcome)}</Badge> },
    { title: "Created", width: 100, from: 640, cell: ({ createdAt }) => <Age of={createdAt} suffix=" ago" /> },
    { title: "Cause", from: 500, cell: (row) => <span title={cause(row)}>{cause(row)}</span> },
    ...mayApply ? [{ title: "Undo", width: 120, cell: undoButton }] : [],
  ];
  return (
    <Section title="Rollouts">
      <Table
        label="Rollouts"
        columns={columns}
        rows={[...history].reverse()}
        rowKey={(row) => row.revision}
        rowsMax={10}
      />
      {undo && (
        <ApplyDialog
          title={`Return to revision ${undo.to}?`}
          documents={withSpec(undo.base, { cell: undo.template.cell, process: undo.template.process })}
          base={undo.base}
          command={["rollout", "undo", resource.metadata.name, "--to", String(undo.to)]}
          onClose={() => setUndo(undefined)}
        >
          <p>Secrets and configs keep their present values.</p>
        </ApplyDialog>
      )}
    </Section>
  );
}
