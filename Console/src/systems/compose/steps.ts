// The daemon plans the steps of an `aether compose` command, and this module carries them out.
import { ApiError, path, type Reference, type Resource, type Schemas } from "aether";
import { client } from "@/data/client";
import { kindOf } from "@/data/session";
import { statusOf } from "@/data/status";
import { changes } from "@/data/store";
import { control } from "@/parts/actions";
import { pullImage } from "@/parts/images";
import { toast } from "@/ui";

export type Request = Schemas["ComposeRequest"];
export type Plan = Schemas["ComposePlan"];
export type Finding = Schemas["ComposeFinding"];
type Step = Schemas["ComposeStep"];
/** Receives a description of the step that is running. */
export type ProgressHandler = (text: string) => void;

/** Asks the daemon to plan a Compose command, without running it. */
export const planOf = (json: Request) => client.call("POST /v1/compose/plans", { json });
export const hasErrors = ({ findings }: Plan) => findings.some(({ severity }) => severity === "error");

/** Returns the file, line and field that a finding is about, as far as they are known. */
export const locationOf = ({ file, line, field }: Finding) =>
  [file && (line ? `${file}:${line}` : file), field].filter(Boolean).join(": ");

/** Thrown if the plan has errors. None of its steps has run. */
export class PlanError extends Error {
  constructor(readonly plan: Plan) {
    const errors = plan.findings.filter(({ severity }) => severity === "error");
    super(errors.map((each) => [locationOf(each), each.message].filter(Boolean).join(": ")).join("\n"));
  }
}

/**
 * Plans a command, pulls its images and runs its steps. Leaving the page would stop it halfway, so the browser asks for
 * confirmation meanwhile.
 */
export async function runComposeCommand(request: Request, onProgress: ProgressHandler): Promise<Plan> {
  const confirmLeaving = (event: Event) => event.preventDefault();
  addEventListener("beforeunload", confirmLeaving);
  try {
    let plan = await planOf(request);
    if (!hasErrors(plan) && plan.pulls.length > 0) {
      for (const image of plan.pulls) await pullImage(image, ({ text }) => onProgress(`Pulling ${image}: ${text}`));
      plan = await planOf(request);
    }
    if (hasErrors(plan)) throw new PlanError(plan);
    for (const step of plan.steps) await runStep(step, plan, onProgress);
    return plan;
  } finally {
    removeEventListener("beforeunload", confirmLeaving);
  }
}

const progressVerbs = {
  apply: "Applying",
  delete: "Deleting",
  start: "Starting",
  stop: "Stopping",
  restart: "Restarting",
};

/** Sends the requests of a step, and waits until they have taken effect on all of its targets. */
async function runStep(step: Step, plan: Plan, onProgress: ProgressHandler): Promise<void> {
  const { action, service, resources = [], targets = [], seconds = 0 } = step;
  if (action === "wait") return await waitForCondition(step, plan.name, onProgress);
  const targetNames = targets.map(({ kind, name }) => `${kind.toLowerCase()} ${name}`).join(", ");
  onProgress(`${progressVerbs[action]} ${service ?? (targetNames || "networks and volumes")}`);
  if (action === "apply") {
    await client.apply(resources, { set: plan.set });
    return;
  }
  const pending: [Reference, IsDone][] = [];
  for (const target of targets) {
    const before = await find(target);
    if (before) pending.push([target, await sendAction(action, before)]);
  }
  const deadline = Date.now() + seconds * 1000;
  for (const [target, isDone] of pending) {
    for (let current = await find(target); current && !isDone(current); current = await find(target)) {
      const { phase, message = "" } = statusOf(current);
      if (Date.now() > deadline) throw new Error(`Timed out: ${target.name} is ${phase}. ${message}`);
      await nextChange();
    }
  }
}

/** Tells from the current state of a resource whether an action has taken effect on it. */
type IsDone = (current: Resource) => boolean;

/** Requests an action on the resource `before`, and returns a function that tells whether it has taken effect. */
async function sendAction(action: "delete" | "start" | "stop" | "restart", before: Resource): Promise<IsDone> {
  if (action === "delete") {
    await client.delete(pluralOf(before), before.metadata.name);
    return (current) => current.metadata.uid !== before.metadata.uid;
  }
  await control(before, action);
  if (before.kind === "Pod") {
    const restartCountOf = (pod: Resource) => statusOf<"pods">(pod).restartCount;
    return (current) => action === "start" || restartCountOf(current) !== restartCountOf(before);
  }
  const runTimesOf = (process: Resource) => {
    const { startedAt, finishedAt } = statusOf<"processes">(process);
    return `${startedAt} ${finishedAt}`;
  };
  // Something else may have started it since the plan was made.
  const wasRunning = action === "start" && ["Running", "Unready"].includes(statusOf(before).phase ?? "");
  return (current) => {
    const { phase, observedGeneration = 0 } = statusOf(current);
    if (observedGeneration < current.metadata.generation) return false;
    if (action === "stop") return phase === "Stopped";
    const hasRunAgain = runTimesOf(current) !== runTimesOf(before) && phase !== "Stopped";
    return wasRunning || hasRunAgain;
  };
}

const conditionPhrases: Record<string, string> = {
  service_healthy: "become healthy",
  service_completed_successfully: "complete",
};

/**
 * Waits until a service meets a `depends_on` condition. If it fails to, an optional dependency only causes a warning.
 */
async function waitForCondition(
  { service = "", condition = "", dependent, optional }: Step,
  project: string,
  onProgress: ProgressHandler,
) {
  onProgress(`Waiting for ${service} to ${conditionPhrases[condition] ?? "start"}`);
  let last = { stage: "", since: performance.now() };
  while (true) {
    const query = { condition, stage: last.stage, waited: Math.round(performance.now() - last.since) };
    const route = path`/v1/compose/projects/${project}/services/${service}`;
    const { state, message, stage } = await client.request<Schemas["ComposeProgress"]>("GET", route, { query });
    if (state === "reached") return;
    if (state === "failed") {
      if (optional) return toast(`${dependent} starts although ${message}`, "warn");
      throw new Error(dependent ? `${dependent} is not started: ${message}` : message);
    }
    if (stage !== last.stage) last = { stage, since: performance.now() };
    await nextChange();
  }
}

const pluralOf = ({ kind }: { kind: string }) => kindOf(kind)?.plural ?? "";

/** Returns the resource, or undefined if it does not exist. */
async function find(target: Reference): Promise<Resource | undefined> {
  try {
    return await client.get(pluralOf(target), target.name);
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  }
}

/** Resolves at the next change of the store, or after a second, since a time limit can pass without a change. */
function nextChange(): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      unsubscribe();
      resolve();
    };
    const timer = setTimeout(end, 1000);
    const unsubscribe = changes.subscribe(end);
  });
}
