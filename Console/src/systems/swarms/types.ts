// The answers below /v1/swarms/NAME/. The contract leaves their members open, so they are spelled out here.

export type Choice = "approve" | "reject" | "abstain";
export const choices: Choice[] = ["approve", "reject", "abstain"];

export interface Member {
  name: string;
  id: string;
  key: string;
  address: string;
  stake: number;
  capacity: number;
  local: boolean;
  mode: string;
  /** Its stake in the present epoch; 0 until it has joined. */
  weight: number;
  height?: number;
  lag?: number;
  offences: number;
  problem?: string;
}

export interface Voter {
  name: string;
  key: string;
  stake: number;
  /** Of the last proposal that this voter has signed. */
  number?: number;
}

export interface Validator {
  name: string;
  key?: string;
  automaton?: string;
  app?: string;
  agent?: string;
  member?: string;
}

export interface Voting {
  tally: "pbft" | "stake_weighted" | "hybrid";
  threshold: number | string;
  participation: number | string;
  quadratic: boolean;
  mode: string;
  period: number | string;
}

export interface Conviction {
  member: string;
  offence: string;
  epoch: number;
  view: number;
  slot: number;
  burned: number;
  time: string;
  proof?: string;
}

export interface SwarmState {
  name: string;
  id: string;
  fingerprint: string;
  epoch: number;
  view: number;
  primary: string;
  height: number;
  checkpoint: number;
  logHash: string;
  quorum: boolean;
  seenBy: string;
  members: Member[];
  voters: Voter[];
  validators: Validator[];
  voting: Voting;
  stake: { deposit: number; penalty: number };
  open: number;
  totals: Record<string, number | undefined>;
  evidence: Conviction[];
  accused: string[];
  problems: string[];
  genesis?: unknown;
}

export type Count = Record<Choice | "total" | "needed", number>;

export interface Summary {
  id: number;
  title: string;
  phase: string;
  proposer: string;
  member: string;
  createdAt: string;
  deadline?: string;
  closedAt?: string;
  message: string;
  tally?: { heads: Count; stake: Count };
}

export interface Ballot {
  text: string;
  signature: string;
}

export interface Task {
  name: string;
  state: string;
  compensation: boolean;
  members: string[];
  message: string;
}

export interface Initiative extends Summary {
  swarm: string;
  proposal: string;
  deposit?: { voter: string; amount: number };
  validators: string[];
  attestationsNeeded: number;
  attestations: Ballot[];
  electorate: Voter[];
  voting?: Voting;
  votes: Ballot[];
  tasks: Task[];
}

export interface SwarmEvent {
  number: number;
  height: number;
  time: string;
  kind: string;
  initiative?: number;
  text: string;
}

export interface Discovery {
  title: string;
  url: string;
  description?: string;
  category: string;
  score: number;
  source: string;
  createdAt: string;
  initiative?: number;
}

export interface Items<T> {
  items: T[];
}

export const isOpen = ({ phase }: Summary) => ["validating", "voting", "approved", "executing"].includes(phase);
