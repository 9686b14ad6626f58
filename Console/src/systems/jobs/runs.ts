import type { Resource } from "aether";
import { statusOf } from "@/data/status";

export interface Run {
  number: number;
  process: string;
  trigger: string;
  attempt: number;
  phase: string;
  createdAt: string;
  startedAt?: string;
  finishedAt?: string;
  message?: string;
}

/** The latest first. */
export const runsOf = (job: Resource): Run[] => [...statusOf<"jobs">(job).runs ?? []].reverse();
export const runInProgress = (job: Resource) => runsOf(job).find((run) => !run.finishedAt);
