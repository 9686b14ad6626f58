import { href } from "@/data/route";
import { useResources } from "@/data/store";
import type { ResourceProps } from "@/shell/registry";
import { Empty, ResourceTable, Section } from "@/ui";

export default function SnapshotSummary({ resource }: ResourceProps) {
  const machine = String(resource.spec.machine);
  const clones = useResources("Machine").filter(({ spec }) => spec.from === resource.metadata.name);
  return (
    <Section title="Clones" actions={<a href={href("machines", machine)}>Taken of {machine}</a>}>
      <ResourceTable
        label="Clones"
        columns="Machine"
        rows={clones}
        rowsMax={12}
        empty={<Empty title="No machine was cloned from it" />}
      />
    </Section>
  );
}
