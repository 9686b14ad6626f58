import { useState } from "react";
import { stringify } from "yaml";
import type { Resource } from "aether";
import { client } from "@/data/client";
import { session, useCan } from "@/data/session";
import { Age, Button, type Column, Facts, FormDialog, number, Problem, Section, Table, time, useCommand } from "@/ui";
import { latestBallots } from "./ballots";
import { Cast } from "./Cast";
import { Changes, type TaskSpec } from "./Changes";
import { Difference } from "./Difference";
import { parseForShowing } from "./integers";
import { Cut, Pending, ruleText, taskColumns, VoterName, Votes, Word } from "./pieces";
import { ReceiptDialog } from "./Receipts";
import { type Ballot, type Count, type Initiative, isLocal, versionOf } from "./types";
import { type Swarm, usePart } from "./useSwarm";
import { VersionWarning } from "./VersionWarning";

export function InitiativePage({ resource, swarm, id }: { resource: Resource; swarm: Swarm; id: string }) {
  const { name, state } = swarm;
  const part = `initiatives/${encodeURIComponent(id)}`;
  const { data: initiative, error = swarm.error, reload } = usePart<Initiative>(swarm, part);
  const can = useCan(resource);
  const [dialog, setDialog] = useState<"voter" | "validator" | "withdraw" | "receipt">();
  useCommand(["swarm", "show", name, id]);
  if (!initiative || !state) return <Pending error={error} />;

  const path = `${swarm.path}/${part}`;
  const { phase, tally, voting, deposit } = initiative;
  const { title: _, ...proposal } = parseForShowing(initiative.proposal);
  const { tasks = [] } = JSON.parse(initiative.proposal) as { tasks?: TaskSpec[] };
  const isUndecided = phase === "validating" || phase === "voting";
  const needsPerson = state.validators.some((one) => one.key && initiative.validators.includes(one.name));
  const isOwn = initiative.proposer === session.name && isLocal(state, initiative.member);
  const canWithdraw = isOwn && isUndecided && (versionOf(state) >= 2 || initiative.votes.length === 0);
  const agents = new Set([...initiative.electorate, ...state.voters].filter((one) => one.agent).map((one) => one.name));
  const electorate = initiative.electorate.map((one) => ({ ...one, agent: agents.has(one.name) }));
  const close = () => {
    setDialog(undefined);
    reload();
  };
  return (
    <div className="sections" tabIndex={0} role="group" aria-label="Initiative">
      <Problem error={error} />
      {isUndecided && <VersionWarning state={state} />}
      <div className="stack">
        <div className="row">
          <h2 className="swarm-title">#{initiative.id} {initiative.title}</h2>
          <Word is={phase} />
          <div className="row actions">
            {can("send") && phase === "voting" && electorate.some((one) => !one.agent) && (
              <Button
                look="primary"
                onClick={() => setDialog("voter")}
              >
                Vote
              </Button>
            )}
            {can("send") && phase === "validating" && needsPerson && (
              <Button
                look="primary"
                onClick={() => setDialog("validator")}
              >
                Attest
              </Button>
            )}
            {can("send") && canWithdraw && <Button onClick={() => setDialog("withdraw")}>Withdraw</Button>}
            <Button onClick={() => setDialog("receipt")}>Receipt</Button>
          </div>
        </div>
        <Facts
          items={[
            ["Proposed", `${time(initiative.createdAt)} by ${initiative.proposer}, through ${initiative.member}`],
            ["Deadline", initiative.deadline && <Age key="" of={initiative.deadline} />],
            ["Closed", initiative.closedAt && `${time(initiative.closedAt)} ${initiative.message}`],
            ["Deposit", deposit && `${number(deposit.amount)} from ${deposit.voter}`],
            ["Approval needs", voting && ruleText(voting)],
          ]}
        />
      </div>
      {tally && (
        <Section title="Vote">
          <div className="columns">
            {voting?.tally !== "stake_weighted" && <Tally label="Voters" count={tally.heads} />}
            {voting?.tally !== "pbft" && (
              <Tally label={voting?.quadratic ? "Root of stake" : "Stake"} count={tally.stake} />
            )}
          </div>
          <Ballots label="Votes" people={electorate} ballots={initiative.votes} />
        </Section>
      )}
      {initiative.validators.length > 0 && (
        <Section title={`Validation: ${initiative.attestationsNeeded} of ${initiative.validators.length} must approve`}>
          <Ballots
            label="Attestations"
            people={initiative.validators.map((name) => ({ name }))}
            ballots={initiative.attestations}
          />
        </Section>
      )}
      {initiative.tasks.length > 0 && (
        <Section title="Tasks">
          <Table
            label="Tasks"
            columns={taskColumns(initiative.tasks)}
            rows={initiative.tasks}
            rowKey={(_, at) => at}
            rowsMax={12}
          />
        </Section>
      )}
      <Difference initiative={initiative} state={state} />
      {(isUndecided || phase === "approved") && <Changes tasks={tasks} initiative={initiative} state={state} />}
      {Object.keys(proposal).length > 0 && (
        <Section title="Proposal">
          <pre className="swarm-text">{stringify(proposal)}</pre>
        </Section>
      )}
      {(dialog === "voter" || dialog === "validator") && (
        <Cast role={dialog} path={path} state={state} initiative={initiative} onClose={close} />
      )}
      {dialog === "receipt" && <ReceiptDialog path={path} state={state} id={id} onClose={close} />}
      {dialog === "withdraw" && (
        <FormDialog
          title={`Withdraw initiative ${id}?`}
          submit="Withdraw"
          danger
          command={["swarm", "withdraw", name, id]}
          onSubmit={() => client.request("DELETE", path)}
          onClose={close}
        >
          <p>It ends without a decision, and stays in the record.</p>
        </FormDialog>
      )}
    </div>
  );
}

function Tally({ label, count }: { label: string; count: Count }) {
  return (
    <div className="section" role="group" aria-label={label}>
      <div className="row">
        <span>{label}: {number(count.approve)} of {number(count.needed)} needed</span>
        <span className="actions muted">
          {number(count.reject)} reject, {number(count.abstain)} abstain, {number(count.total)} in all
        </span>
      </div>
      <Votes count={count} />
    </div>
  );
}

interface Person {
  name: string;
  stake?: number;
  agent?: boolean;
}

function Ballots({ label, people, ballots }: { label: string; people: Person[]; ballots: Ballot[] }) {
  const latest = latestBallots(ballots);
  const rows = people.map((person) => ({ ...latest.get(person.name), ...person }));
  type Row = typeof rows[number];
  const figures = people[0]?.stake ? ["stake"] as const : ["feasibility", "impact"] as const;
  const columns: Column<Row>[] = [
    { title: "Name", width: 130, cell: (row) => <VoterName name={row.name} agent={row.agent} /> },
    { title: "Choice", width: 90, cell: (row) => <Word is={row.choice ?? "none"} /> },
    ...figures.map((key): Column<Row> => ({
      title: key[0].toUpperCase() + key.slice(1),
      width: 90,
      align: "right",
      from: 560,
      cell: (row) => row[key]?.toLocaleString("en"),
    })),
    { title: "Reason", cell: (row) => <Cut text={row.reason} /> },
    {
      title: "Signature",
      width: 170,
      from: 760,
      cell: (row) => <code title={row.signature}>{row.signature?.slice(0, 16)}</code>,
    },
  ];
  return <Table label={label} columns={columns} rows={rows} rowKey={(row) => row.name} rowsMax={12} />;
}
