// Analytics, from the initiatives and events that the swarm still keeps.
import type { Choice, Summary, SwarmEvent, SwarmState, Task } from "./types";

export function outcomes(initiatives: Summary[]): { phase: string; count: number }[] {
  const counts = new Map<string, number>();
  for (const { phase } of initiatives) counts.set(phase, (counts.get(phase) ?? 0) + 1);
  return [...counts].map(([phase, count]) => ({ phase, count })).sort((a, b) => b.count - a.count);
}

/** Milliseconds from proposal to approval or rejection, ascending. Other endings are not decisions. */
export function decisionTimes(events: SwarmEvent[]): number[] {
  const proposed = new Map<number | undefined, number>();
  const times: number[] = [];
  for (const { kind, initiative, time } of events) {
    if (kind === "proposed") proposed.set(initiative, Date.parse(time));
    const start = proposed.get(initiative);
    if (start !== undefined && (kind === "approved" || kind === "rejected")) times.push(Date.parse(time) - start);
  }
  return times.sort((a, b) => a - b);
}

/** By nearest rank. */
export const percentile = (ascending: number[], share: number) => ascending[Math.ceil(share * ascending.length) - 1];

/** Each voter's last choices, on the initiatives whose whole history is kept and that came to a vote. */
export function participation(state: SwarmState, initiatives: Summary[], events: SwarmEvent[]) {
  const whole = new Set(events.filter(({ kind }) => kind === "proposed").map(({ initiative }) => initiative));
  const votes = new Set(initiatives.filter(({ id, tally }) => tally && whole.has(id)).map(({ id }) => id));
  const cast = new Map(state.voters.map(({ name }) => [name, new Map<number, string>()]));
  for (const { kind, initiative = 0, text } of events) {
    const [, name, choice] = /^([^:]+): (\w+)/.exec(text) ?? [];
    if (kind === "voted" && votes.has(initiative)) cast.get(name)?.set(initiative, choice);
  }
  return [...cast].map(([name, choices]) => {
    const count = (choice: Choice) => [...choices.values()].filter((one) => one === choice).length;
    return {
      name,
      voted: choices.size,
      total: votes.size,
      approve: count("approve"),
      reject: count("reject"),
      abstain: count("abstain"),
    };
  });
}

export function workOfMembers(state: SwarmState, initiatives: Summary[], tasks: Task[]) {
  return state.members.map(({ name }) => ({
    name,
    proposals: initiatives.filter(({ member }) => member === name).length,
    attempts: tasks.flatMap(({ members }) => members).filter((member) => member === name).length,
    done: tasks.filter(({ state, members }) => state === "done" && members[members.length - 1] === name).length,
  }));
}
