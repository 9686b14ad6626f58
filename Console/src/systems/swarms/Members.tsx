import { useState } from "react";
import { client } from "@/data/client";
import { hrefOf } from "@/data/route";
import { useCan } from "@/data/session";
import type { ResourceProps } from "@/shell/registry";
import {
  Button,
  bytes,
  type Column,
  Facts,
  Figure,
  Notice,
  number,
  perform,
  Problem,
  Section,
  Table,
  time,
} from "@/ui";
import { MemberChange } from "./MemberChange";
import { Bar, Cut, Pending, ruleText, Word } from "./pieces";
import type { Member } from "./types";
import { useSwarm } from "./useSwarm";
import { VersionWarning } from "./VersionWarning";

const isPresent = ({ mode }: Member) => ["normal", "changing view", "syncing", "reachable"].includes(mode);

function noteOn({ problem, offences, local }: Member): string {
  return problem ?? (offences > 0 ? `${offences} invalid messages` : local ? "on this node" : "");
}

/** Members report only while tasks wait, so the values may be old. */
function freeColumn(title: string, format: (free: NonNullable<Member["free"]>) => string): Column<Member> {
  return {
    title,
    width: 104,
    align: "right",
    from: 900,
    cell: ({ free }) => free && <span title={`Reported at ${time(free.time)}`}>{format(free)}</span>,
  };
}

const freeColumns = [
  freeColumn("Free memory", (free) => bytes(free.memory)),
  freeColumn("Free CPU", (free) => `${(free.cpu / 1000).toFixed(1)} cores`),
];

/** What `aether swarm status` prints about the members. */
export default function Members({ resource }: ResourceProps) {
  const swarm = useSwarm(resource);
  const can = useCan(resource);
  const [isChanging, setChanging] = useState(false);
  const { name, path, state, error } = swarm;
  if (!state) return <Pending error={error} />;

  const control = (action: string, member?: string) =>
    perform(
      ["swarm", "member", action, name, ...member ? [member] : []],
      () => client.request("POST", `${path}/control`, { json: { action, member } }).then(swarm.reload),
    );
  const weight = (members: Member[]) => members.reduce((sum, member) => sum + member.weight, 0);
  const [present, total] = [weight(state.members.filter(isPresent)), weight(state.members)];
  const needed = Math.floor(2 * total / 3) + 1;
  const away = state.members.filter((member) => member.weight > 0 && !isPresent(member));
  const columns: Column<Member>[] = [
    {
      title: "Member",
      sortBy: (one) => one.name,
      cell: (one) => <>{one.name} {one.name === state.primary && <span className="muted">primary</span>}</>,
    },
    {
      title: "Mode",
      cell: (one) => (
        <span title={one.mode}>
          <Word is={one.mode} />
        </span>
      ),
    },
    { title: "Stake", width: 80, align: "right", cell: (one) => number(one.stake), sortBy: (one) => one.stake },
    { title: "Capacity", width: 80, align: "right", from: 900, cell: (one) => one.capacity },
    ...state.members.some((one) => one.free) ? freeColumns : [],
    { title: "Height", width: 80, align: "right", from: 700, cell: (one) => one.height },
    {
      title: "Lag",
      width: 50,
      align: "right",
      cell: (one) => <span className={one.lag ? "warn" : ""}>{one.lag}</span>,
    },
    { title: "Address", from: 700, cell: (one) => <Cut text={one.address} /> },
    { title: "Note", from: 500, cell: (one) => <Cut text={noteOn(one)} /> },
  ];
  const actions = (
    <>
      {can("control") &&
        state.members.filter((one) => one.local && one.mode.startsWith("halted")).map((one) => (
          <Button
            key={one.name}
            onClick={() => control("rejoin", one.name)}
          >
            Rejoin {one.name}
          </Button>
        ))}
      {can("control") && <Button onClick={() => control("suspect")}>Ask for another primary</Button>}
      {can("send") && <Button onClick={() => setChanging(true)}>Change members</Button>}
    </>
  );
  return (
    <>
      <div className="section swarm-notices">
        <Problem error={error} />
        {!state.quorum && resource.status?.phase !== "NoQuorum" && (
          <Notice tone="bad">Nothing can be decided: members with more than two thirds of the stake must vote.</Notice>
        )}
        {away.length > 0 && (
          <Notice tone="warn">Away: {away.map((one) => `${one.name} (${one.mode})`).join(", ")}</Notice>
        )}
        {state.problems.map((problem) => <Notice key={problem} tone="warn">{problem}</Notice>)}
        <VersionWarning state={state} />
        {state.evidence.length + state.accused.length > 0 && (
          <Notice tone="bad">
            There is evidence against{" "}
            {[...new Set([...state.evidence.map((one) => one.member), ...state.accused])].join(", ")}.{" "}
            {can("logs") && <a href={hrefOf(resource, "audit")}>Show it</a>}
          </Notice>
        )}
      </div>
      <div className="figures" role="group" aria-label="Consensus">
        <Figure label="Quorum" value={state.quorum ? "Yes" : "No"} tone={state.quorum ? "good" : "bad"} />
        <Figure label="Primary" value={state.primary} />
        <Figure label="View" value={state.view} />
        <Figure label="Epoch" value={state.epoch} />
        <Figure label="Height" value={number(state.height)} />
        <Figure label="Open initiatives" value={<a href={hrefOf(resource, "initiatives")}>{state.open}</a>} />
      </div>
      <Section title="Members" actions={actions}>
        <Bar parts={[[state.quorum ? "good" : "bad", present]]} total={total} mark={needed} />
        <p className="muted">
          {number(present)} of {number(total)} stake is present, as {state.seenBy} sees it; a quorum is{" "}
          {number(needed)}.
        </p>
        <Table label="Members" columns={columns} rows={state.members} rowKey={(one) => one.id} rowsMax={16} />
        <Facts
          items={[
            ["Fingerprint", <code key="">{state.fingerprint}</code>],
            ["Log", `stable up to ${state.checkpoint}, hash ${state.logHash.slice(0, 16)}`],
            ["Approval needs", ruleText(state.voting)],
          ]}
        />
      </Section>
      {isChanging && <MemberChange path={path} state={state} onClose={() => setChanging(false)} />}
    </>
  );
}
