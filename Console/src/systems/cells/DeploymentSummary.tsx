import { specOf } from "@/data/status";
import { useResources } from "@/data/store";
import type { ResourceProps } from "@/shell/registry";
import { Empty, ResourceTable, Section } from "@/ui";
import { processesOf } from "./members";
import { History, ReplicaFigures } from "./rollouts";
import { type CellSpec, Environment, memberColumns } from "./sections";

const replicaColumns = memberColumns.filter(({ title }) => title !== "Kind");

export default function DeploymentSummary({ resource }: ResourceProps) {
  useResources("Process");
  const empty = <Empty title="No replicas are running" />;
  return (
    <>
      <ReplicaFigures resource={resource} />
      <Section title="Replicas">
        <ResourceTable
          label="Replicas"
          columns={replicaColumns}
          rows={processesOf(resource)}
          rowsMax={8}
          empty={empty}
        />
      </Section>
      <History resource={resource} templated={(field) => ["cell", "process", "replicaVolumes"].includes(field)} />
      <Environment spec={specOf<{ cell: CellSpec }>(resource).cell ?? {}} />
    </>
  );
}
