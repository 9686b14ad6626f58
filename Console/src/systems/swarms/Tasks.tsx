import type { ResourceProps } from "@/shell/registry";
import { type Column, Empty, Problem, Table, useCommand } from "@/ui";
import { InitiativeLink, Pending, taskColumns } from "./pieces";
import type { Items, Task } from "./types";
import { usePart, useSwarm } from "./useSwarm";

type Row = Task & { initiative: number };

export default function Tasks({ resource }: ResourceProps) {
  const swarm = useSwarm(resource);
  const { data, error = swarm.error } = usePart<Items<Row>>(swarm, "tasks");
  useCommand(["swarm", "tasks", swarm.name]);
  if (!data) return <Pending error={error} />;
  const columns: Column<Row>[] = [
    { title: "Initiative", width: 90, cell: (task) => <InitiativeLink swarm={swarm.name} id={task.initiative} /> },
    ...taskColumns(data.items),
  ];
  const empty = (
    <Empty title="No tasks yet">
      <p>
        When an initiative with <code>tasks</code> is approved, the members or agents carry them out.
      </p>
    </Empty>
  );
  return (
    <div className="fill">
      <Problem error={error} />
      <Table label="Tasks" columns={columns} rows={[...data.items].reverse()} rowKey={(_, at) => at} empty={empty} />
    </div>
  );
}
