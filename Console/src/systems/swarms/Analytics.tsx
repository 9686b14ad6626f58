import type { ResourceProps } from "@/shell/registry";
import { counted, duration, Empty, Facts, Figure, number, Problem, Section, Table, useCommand } from "@/ui";
import { decisionTimes, outcomes, participation, percentile, workOfMembers } from "./figures";
import { Bar, Cut, Pending, toneOfWord, Votes, Word } from "./pieces";
import type { Items, Summary, Task } from "./types";
import { useEvents, usePart, useSwarm } from "./useSwarm";

export default function Analytics({ resource }: ResourceProps) {
  const swarm = useSwarm(resource);
  const parts = [
    usePart<Items<Summary>>(swarm, "initiatives"),
    useEvents(swarm),
    usePart<Items<Task>>(swarm, "tasks"),
  ] as const;
  useCommand(["swarm", "analytics", swarm.name]);
  const [state, initiatives, events, tasks] = [
    swarm.state,
    parts[0].data?.items,
    parts[1].data?.items,
    parts[2].data?.items,
  ];
  const error = swarm.error ?? parts.find((part) => part.error)?.error;
  if (!state || !initiatives || !events || !tasks) return <Pending error={error} />;
  const { proposed = 0, decided = 0, approved = 0, tasksDone = 0, discovered = 0, burned = 0 } = state.totals;
  if (proposed === 0) {
    return (
      <Empty title="Nothing to count yet">
        <p>Statistics begin with the first initiative.</p>
      </Empty>
    );
  }

  const times = decisionTimes(events);
  const after = (share: number) => duration(percentile(times, share));
  return (
    <div className="sections" tabIndex={0} role="group" aria-label="Analytics">
      <Problem error={error} />
      <div className="figures">
        <Figure label="Proposed" value={number(proposed)} />
        <Figure label="Votes ended" value={number(decided)} />
        <Figure label="Of these approved" value={decided ? `${Math.round(100 * approved / decided)} %` : "–"} />
        <Figure label="Tasks done" value={number(tasksDone)} />
        <Figure label="Discoveries" value={number(discovered)} />
        <Figure label="Stake lost" value={number(burned)} />
      </div>
      <div className="columns">
        <Section title="Outcomes">
          <Table
            label="Outcomes"
            rows={outcomes(initiatives)}
            rowKey={(row) => row.phase}
            rowsMax={10}
            columns={[
              { title: "Phase", width: 120, cell: (row) => <Word is={row.phase} /> },
              { title: "Initiatives", width: 90, align: "right", cell: (row) => row.count },
              {
                title: "Share",
                cell: (row) => <Bar parts={[[toneOfWord(row.phase), row.count]]} total={initiatives.length} />,
              },
            ]}
          />
        </Section>
        <Section title="Time to decision">
          {times.length === 0 ? <Empty title="Nothing has been approved or rejected yet" /> : (
            <Facts
              items={[
                ["Measured", `${counted(times.length, "decision")}, from proposal to approval or rejection`],
                ["Fastest", duration(times[0])],
                ["Median", after(0.5)],
                ["90th percentile", after(0.9)],
                ["Slowest", after(1)],
              ]}
            />
          )}
        </Section>
      </div>
      <div className="columns">
        <Section title="Participation of voters">
          <Table
            label="Participation"
            rows={participation(state, initiatives, events)}
            rowKey={(row) => row.name}
            rowsMax={12}
            columns={[
              { title: "Voter", cell: (row) => <Cut text={row.name} /> },
              { title: "Voted", width: 90, cell: (row) => `${row.voted} of ${row.total}` },
              { title: "Approve", width: 70, align: "right", cell: (row) => row.approve },
              { title: "Reject", width: 60, align: "right", cell: (row) => row.reject },
              { title: "Share", from: 420, cell: (row) => <Votes count={row} /> },
            ]}
          />
        </Section>
        <Section title="Work of members">
          <Table
            label="Work"
            rows={workOfMembers(state, initiatives, tasks)}
            rowKey={(row) => row.name}
            rowsMax={12}
            columns={[
              { title: "Member", cell: (row) => <Cut text={row.name} /> },
              { title: "Proposals", width: 85, align: "right", cell: (row) => row.proposals },
              { title: "Attempts", width: 85, align: "right", cell: (row) => row.attempts },
              { title: "Tasks done", width: 90, align: "right", cell: (row) => row.done },
            ]}
          />
        </Section>
      </div>
      <p className="muted">
        The totals are for all time; the rest covers the {counted(initiatives.length, "initiative")} and{" "}
        {counted(events.length, "event")} that the swarm keeps.
      </p>
    </div>
  );
}
