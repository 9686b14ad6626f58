import { useParameter } from "@/data/route";
import type { ResourceProps } from "@/shell/registry";
import { Age, ageOrder, type Column, Empty, Problem, Table, useCommand } from "@/ui";
import { InitiativePage } from "./InitiativePage";
import { Cut, InitiativeLink, Pending, Votes, Word } from "./pieces";
import { isOpen, type Items, type Summary } from "./types";
import { type Swarm, usePart, useSwarm } from "./useSwarm";

export default function Initiatives({ resource, rest: [id] }: ResourceProps & { rest: string[] }) {
  const swarm = useSwarm(resource);
  return id ? <InitiativePage key={id} resource={resource} swarm={swarm} id={id} /> : <List swarm={swarm} />;
}

function List({ swarm }: { swarm: Swarm }) {
  const { data, error = swarm.error } = usePart<Items<Summary>>(swarm, "initiatives");
  const [text, setText] = useParameter("filter");
  useCommand(["swarm", "show", swarm.name]);
  if (!data) return <Pending error={error} />;
  const rows = data.items
    .filter((one) => `#${one.id} ${one.title} ${one.phase} ${one.proposer}`.toLowerCase().includes(text.toLowerCase()))
    .sort((a, b) => Number(isOpen(b)) - Number(isOpen(a)) || b.id - a.id);
  const unit = swarm.state?.voting.tally === "pbft" ? "heads" : "stake";
  const columns: Column<Summary>[] = [
    {
      title: "Number",
      width: 80,
      from: 500,
      cell: (one) => <span className="muted">#{one.id}</span>,
      sortBy: (one) => one.id,
    },
    {
      title: "Title",
      sortBy: (one) => one.title,
      cell: (one) => (
        <InitiativeLink swarm={swarm.name} id={one.id}>
          <Cut text={one.title} />
        </InitiativeLink>
      ),
    },
    { title: "Phase", width: 110, cell: (one) => <Word is={one.phase} />, sortBy: (one) => one.phase },
    { title: "Tally", width: 140, from: 760, cell: ({ tally }) => tally && <Votes count={tally[unit]} /> },
    {
      title: "Approve",
      width: 80,
      from: 560,
      cell: ({ tally }) => tally && `${tally.heads.approve} of ${tally.heads.total}`,
    },
    {
      title: "Proposer",
      width: 120,
      from: 900,
      cell: (one) => <Cut text={one.proposer} />,
      sortBy: (one) => one.proposer,
    },
    {
      title: "Age",
      width: 80,
      from: 660,
      cell: (one) => <Age of={one.createdAt} />,
      sortBy: (one) => ageOrder(one.createdAt),
    },
    {
      title: "Deadline",
      width: 100,
      from: 1000,
      cell: (one) => <Age of={one.deadline} />,
      sortBy: (one) => one.deadline,
    },
  ];
  const empty = data.items.length > 0
    ? <Empty title="Nothing matches the filter" />
    : (
      <Empty title="No initiatives yet">
        <p>
          Proposals appear here, and so does every change of a resource with <code>approval: swarm/{swarm.name}</code>.
        </p>
      </Empty>
    );
  return (
    <div className="fill">
      <div className="toolbar">
        <input
          type="search"
          aria-label="Filter"
          placeholder="Title, phase or proposer"
          size={26}
          value={text}
          onChange={(event) => setText(event.target.value)}
        />
      </div>
      <Problem error={error} />
      <Table label="Initiatives" columns={columns} rows={rows} rowKey={(one) => one.id} empty={empty} />
    </div>
  );
}
