// What several tabs of a swarm show.
import type { ReactNode } from "react";
import { href } from "@/data/route";
import type { Tone } from "@/data/status";
import { Badge, type Column, Loading, Problem } from "@/ui";
import type { Choice, Count, Task, Voting } from "./types";

const words: Record<Tone, string[]> = {
  good: ["normal", "reachable", "approve", "approved", "executed", "done", "task done", "idle"],
  busy: [
    "validating",
    "voting",
    "executing",
    "running",
    "waiting",
    "syncing",
    "changing view",
    "learner",
    "invited",
    "starting",
    "working",
  ],
  warn: ["recovering", "not voting", "expired", "superseded", "task failed", "override"],
  bad: ["unreachable", "halted", "reject", "rejected", "failed", "convicted"],
  idle: [],
};

/** Of a member's mode, a phase, a choice, the state of a task or an agent, or an event's kind. */
export function toneOfWord(word: string): Tone {
  return (Object.keys(words) as Tone[]).find((tone) => words[tone].includes(word.split(":")[0])) ?? "idle";
}

export const Word = ({ is }: { is: string }) => <Badge tone={toneOfWord(is)}>{is}</Badge>;

/** For table cells, which cut long text. */
export const Cut = ({ text }: { text?: string }) => <span title={text}>{text}</span>;

export function VoterName({ name, agent }: { name: string; agent?: boolean }) {
  if (!agent) return <Cut text={name} />;
  return (
    <span title={name}>
      {name} <span className="muted">agent</span>
    </span>
  );
}

export function InitiativeLink({ swarm, id, children }: { swarm: string; id?: number; children?: ReactNode }) {
  return id ? <a href={href("swarms", swarm, "initiatives", String(id))}>{children ?? `#${id}`}</a> : null;
}

/** In place of what has not arrived. */
export const Pending = ({ error }: { error: unknown }) => error ? <Problem error={error} /> : <Loading />;

export function Bar({ parts, total, mark }: { parts: [Tone, number][]; total: number; mark?: number }) {
  const share = (value: number) => `${100 * value / Math.max(1, total)}%`;
  return (
    <div className="swarm-bar" aria-hidden>
      {parts.map(([tone, value]) => <span key={tone} className={tone} style={{ width: share(value) }} />)}
      {mark !== undefined && <span className="mark" style={{ left: share(mark) }} />}
    </div>
  );
}

export function Votes({ count }: { count: Record<Choice | "total", number> & Partial<Count> }) {
  const { approve, reject, abstain, total, needed } = count;
  return <Bar parts={[["good", approve], ["idle", abstain], ["bad", reject]]} total={total} mark={needed} />;
}

export const noSelfApproval = "nobody can approve their own proposal";

export function ruleText({ tally, threshold, quadratic, mode, selfApproval }: Voting): string {
  const counted = { pbft: "voters", stake_weighted: "stake", hybrid: "voters and of the stake" }[tally];
  const rule = `${threshold} of the ${counted}${quadratic ? ", quadratic" : ""}${mode === "legacy" ? ", legacy" : ""}`;
  return selfApproval === false ? `${rule}; ${noSelfApproval}` : rule;
}

const agentColumn: Column<Task> = {
  title: "Agent",
  width: 110,
  from: 480,
  cell: (task) => <Cut text={task.agents?.at(-1)} />,
};

export const taskColumns = (tasks: Task[]): Column<Task>[] => [
  { title: "Task", cell: (task) => <Cut text={task.name + (task.compensation ? " (on failure)" : "")} /> },
  { title: "State", width: 90, cell: (task) => <Word is={task.state} /> },
  ...tasks.some((task) => task.agents?.length) ? [agentColumn] : [],
  { title: "Member", width: 110, from: 600, cell: (task) => task.members.at(-1) },
  { title: "Attempts", width: 80, align: "right", from: 700, cell: (task) => task.members.length },
  { title: "Result", cell: (task) => <Cut text={task.message} /> },
];
