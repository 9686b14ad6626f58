import { useParameter } from "@/data/route";
import type { ResourceProps } from "@/shell/registry";
import { Button, type Column, download, Empty, Notice, number, Problem, Table, time, useCommand } from "@/ui";
import { Cut, InitiativeLink, Pending, Word } from "./pieces";
import type { Conviction, SwarmEvent } from "./types";
import { useEvents, useSwarm } from "./useSwarm";

const save = (name: string, value: unknown) => download(name, JSON.stringify(value, null, 2) + "\n");

const evidenceColumns: Column<Conviction>[] = [
  { title: "Convicted", width: 120, cell: (one) => <span className="bad">{one.member}</span> },
  { title: "Offence", cell: (one) => <Cut text={one.offence} /> },
  { title: "Where", width: 200, from: 900, cell: (one) => `epoch ${one.epoch}, view ${one.view}, slot ${one.slot}` },
  { title: "Stake lost", width: 90, align: "right", from: 560, cell: (one) => number(one.burned) },
  { title: "Time", width: 170, from: 720, cell: (one) => time(one.time) },
  {
    title: "Proof",
    width: 90,
    cell: (one) => one.proof && <Button onClick={() => save(`evidence-${one.member}.json`, one)}>Save</Button>,
  },
];

/** What the swarm has recorded, and its evidence of misbehaviour. */
export default function Trail({ resource }: ResourceProps) {
  const swarm = useSwarm(resource);
  const { name, state } = swarm;
  const { data, error = swarm.error } = useEvents(swarm);
  const [text, setText] = useParameter("filter");
  useCommand(["swarm", "audit", name]);
  if (!data || !state) return <Pending error={error} />;
  const rows = data.items
    .filter((one) => `#${one.initiative ?? ""} ${one.kind} ${one.text}`.toLowerCase().includes(text.toLowerCase()))
    .reverse();
  const columns: Column<SwarmEvent>[] = [
    { title: "Time", width: 180, from: 700, cell: (one) => time(one.time) },
    { title: "Height", width: 70, align: "right", from: 900, cell: (one) => one.height },
    { title: "Initiative", width: 90, from: 500, cell: (one) => <InitiativeLink swarm={name} id={one.initiative} /> },
    { title: "Event", width: 110, cell: (one) => <Word is={one.kind} /> },
    { title: "Text", cell: (one) => <Cut text={one.text} /> },
  ];
  const empty = (
    <Empty title={text ? "Nothing matches the filter" : "Proposals, ballots and results will be recorded here"} />
  );
  return (
    <div className="fill">
      <div className="toolbar">
        <input
          type="search"
          aria-label="Filter"
          placeholder="Event, text or #number"
          size={26}
          value={text}
          onChange={(event) => setText(event.target.value)}
        />
        {state.evidence.length + state.accused.length === 0 && (
          <span className="muted">No evidence against any member.</span>
        )}
        <Button className="actions" onClick={() => save(`${name}-audit.json`, data)}>Save as JSON</Button>
      </div>
      <Problem error={error} />
      {state.accused.length > 0 && (
        <Notice tone="warn">
          This node holds evidence against {state.accused.join(", ")} that is not recorded yet.
        </Notice>
      )}
      {state.evidence.length > 0 && (
        <Table
          label="Evidence"
          columns={evidenceColumns}
          rows={state.evidence}
          rowKey={(_, at) => at}
          rowsMax={5}
        />
      )}
      <Table label="Audit trail" columns={columns} rows={rows} rowKey={(one) => one.number} empty={empty} />
    </div>
  );
}
