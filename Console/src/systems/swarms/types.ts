import type { Schemas } from "aether";

export type Choice = "approve" | "reject" | "abstain";
export const choices: Choice[] = ["approve", "reject", "abstain"];

export type Member = Schemas["SwarmMember"];
export type Voter = Schemas["SwarmVoter"];
export type Validator = Schemas["SwarmValidator"];
export type Voting = Schemas["SwarmVoting"];
export type Conviction = Schemas["SwarmConviction"];
export type SwarmState = Schemas["SwarmState"];
export type Count = Schemas["VoteCount"];
export type Summary = Schemas["InitiativeSummary"];
export type Ballot = Schemas["Ballot"];
export type Task = Schemas["SwarmTask"];
export type Initiative = Schemas["Initiative"];
export type SwarmEvent = Schemas["SwarmEvent"];
export type Discovery = Schemas["SwarmDiscovery"];
export type Agent = Schemas["SwarmAgent"];
export type AgentGroup = Schemas["SwarmAgentGroup"];
export type AgentReport = Schemas["SwarmAgents"];
export type Message = Schemas["SwarmMessage"];

export interface Items<T> {
  items: T[];
}

export const isOpen = ({ phase }: Summary) => ["validating", "voting", "approved", "executing"].includes(phase);

/** Daemons that know only version 1 of the protocol report none. */
export const versionOf = (state: SwarmState): number => state.version ?? 1;

/** Whether that member runs on this node. */
export const isLocal = (state: SwarmState, member: string): boolean =>
  state.members.some(({ name, local }) => local && name === member);
