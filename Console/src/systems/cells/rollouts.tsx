// What deployments and pods show alike.
import { useState } from "react";
import type { Fields, Resource } from "aether";
import { useCan } from "@/data/session";
import { statusOf, type Tone } from "@/data/status";
import { withSpec } from "@/parts/actions";
import { ApplyDialog } from "@/parts/ApplyDialog";
import { changesBetween } from "@/parts/Diff";
import type { ResourceProps } from "@/shell/registry";
import { Age, Badge, Button, type Column, Figure, label, Section, Table } from "@/ui";

interface Revision {
  revision: number;
  createdAt: string;
  cause: string;
  outcome: string;
  message?: string;
  template: string;
}

const tones: Record<string, Tone> = { RollingOut: "busy", Complete: "good", RolledBack: "warn" };

export function ReplicaFigures({ resource }: ResourceProps) {
  const { replicas = { wanted: 0, ready: 0, updated: 0 }, revision } = statusOf<"deployments">(resource);
  const { wanted, ready, updated } = replicas;
  const isShort = ready < wanted && statusOf(resource).phase !== "Completed";
  return (
    <div className="figures">
      <Figure label="Ready" value={`${ready} of ${wanted}`} tone={isShort ? "warn" : undefined} />
      <Figure label="Up to date" value={`${updated} of ${wanted}`} tone={updated < wanted ? "busy" : undefined} />
      <Figure label="Revision" value={revision ?? "None"} />
    </div>
  );
}

/** `templated` are the fields of `spec` that a revision consists of. */
export function History({ resource, templated }: ResourceProps & { templated: (field: string) => boolean }) {
  const { history = [], templates = {}, revision: current } = statusOf<"deployments">(resource);
  const mayApply = useCan(resource)("apply");
  const [undo, setUndo] = useState<{ base: Resource; to: number; template: Fields }>();
  const declared = Object.fromEntries(Object.entries(resource.spec).filter(([field]) => templated(field)));
  const removed = Object.fromEntries(Object.keys(declared).map((field) => [field, undefined]));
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
          documents={withSpec(undo.base, { ...removed, ...undo.template })}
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
