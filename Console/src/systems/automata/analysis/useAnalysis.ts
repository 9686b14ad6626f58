import { useEffect, useState } from "react";
import type { Source } from "aether/engine";
import { loadEngine } from "../engine";
import { optionsOf, type Typed } from "./options";
import type { Answer, Question } from "./worker";

export interface Task {
  source: Source;
  options: Typed;
}

interface Outcome {
  /** What the answer or error is for; it may be an earlier task. */
  task?: Task;
  answer?: Answer;
  error?: unknown;
}

/** The engine cannot be interrupted, so `signal` ends the whole worker. */
async function analyze({ source, options }: Task, signal: AbortSignal): Promise<Answer> {
  const [{ module }, { url }] = await Promise.all([loadEngine(), import("./worker")]);
  if (signal.aborted) throw new Error("cancelled");
  const worker = new Worker(url, { type: "module" });
  signal.addEventListener("abort", () => worker.terminate());
  const question: Question = { module, source, options: optionsOf(options) };
  const { port1, port2 } = new MessageChannel();
  return new Promise((resolve, reject) => {
    worker.onerror = () => reject(new Error("A script of the console cannot be loaded. Reload the page."));
    port1.onmessage = ({ data }: MessageEvent<{ answer: Answer } | { error: string }>) => {
      port1.close();
      if ("error" in data) reject(new Error(data.error));
      else resolve(data.answer);
    };
    worker.postMessage(question, [port2]);
  });
}

/** Runs each task in a worker of its own, which ends as soon as the task is done, replaced or withdrawn. */
export function useAnalysis(task: Task | undefined): Outcome {
  const [outcome, setOutcome] = useState<Outcome>({});
  useEffect(() => {
    if (!task || task === outcome.task) return;
    const ending = new AbortController();
    const finish = (result: Outcome) => {
      if (!ending.signal.aborted) setOutcome({ task, ...result });
      ending.abort();
    };
    analyze(task, ending.signal).then((answer) => finish({ answer }), (error: unknown) => finish({ error }));
    return () => ending.abort();
  }, [task]);
  return outcome;
}
