// The daemon works out what `aether compose` would do; this sends those requests.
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
/** Says what is being done. */
export type Tell = (text: string) => void;

export const planOf = (json: Request) => client.call("POST /v1/compose/plans", { json });
export const hasErrors = ({ findings }: Plan) => findings.some(({ severity }) => severity === "error");

export const placeOf = ({ file, line, field }: Finding) =>
  [file && (line ? `${file}:${line}` : file), field].filter(Boolean).join(": ");

/** The plan has errors, and so nothing was changed. */
export class Refused extends Error {
  constructor(readonly plan: Plan) {
    const errors = plan.findings.filter(({ severity }) => severity === "error");
    super(errors.map((each) => [placeOf(each), each.message].filter(Boolean).join(": ")).join("\n"));
  }
}

/** Plans, and carries that out. Leaving the page would stop it halfway, so the browser asks first. */
export async function operate(request: Request, tell: Tell): Promise<Plan> {
  const ask = (event: Event) => event.preventDefault();
  addEventListener("beforeunload", ask);
  try {
    let plan = await planOf(request);
    if (!hasErrors(plan) && plan.pulls.length > 0) {
      for (const image of plan.pulls) await pullImage(image, ({ text }) => tell(`Pulling ${image}: ${text}`));
      plan = await planOf(request);
    }
    if (hasErrors(plan)) throw new Refused(plan);
    for (const step of plan.steps) await carryOut(step, plan, tell);
    return plan;
  } finally {
    removeEventListener("beforeunload", ask);
  }
}

const doing = { apply: "Applying", delete: "Deleting", start: "Starting", stop: "Stopping", restart: "Restarting" };

async function carryOut(step: Step, plan: Plan, tell: Tell): Promise<void> {
  const { action, service, resources = [], targets = [], seconds = 0 } = step;
  if (action === "wait") return await waitFor(step, plan.name, tell);
  const named = targets.map(({ kind, name }) => `${kind.toLowerCase()} ${name}`).join(", ");
  tell(`${doing[action]} ${service ?? (named || "networks and volumes")}`);
  if (action === "apply") return void await client.apply(resources, { set: plan.set });
  const begun: [Reference, IsDone][] = [];
  for (const target of targets) {
    const before = await find(target);
    if (before) begun.push([target, await begin(action, before)]);
  }
  const deadline = Date.now() + seconds * 1000;
  for (const [target, isDone] of begun) {
    for (let now = await find(target); now && !isDone(now); now = await find(target)) {
      const { phase, message = "" } = statusOf(now);
      if (Date.now() > deadline) throw new Error(`Timed out: ${target.name} is ${phase}. ${message}`);
      await nextChange();
    }
  }
}

type IsDone = (now: Resource) => boolean;

/** Sends the request, and returns how to tell that it has taken effect. */
async function begin(action: "delete" | "start" | "stop" | "restart", before: Resource): Promise<IsDone> {
  if (action === "delete") {
    await client.delete(pluralOf(before), before.metadata.name);
    return (now) => now.metadata.uid !== before.metadata.uid;
  }
  await control(before, action);
  if (before.kind === "Pod") {
    const count = (pod: Resource) => statusOf<"pods">(pod).restartCount;
    return (now) => action === "start" || count(now) !== count(before);
  }
  const run = (process: Resource) => {
    const { startedAt, finishedAt } = statusOf<"processes">(process);
    return `${startedAt} ${finishedAt}`;
  };
  // Something else may have started it since the plan was made.
  const wasRunning = action === "start" && ["Running", "Unready"].includes(statusOf(before).phase ?? "");
  return (now) => {
    const { phase, observedGeneration = 0 } = statusOf(now);
    if (observedGeneration < now.metadata.generation) return false;
    return action === "stop" ? phase === "Stopped" : wasRunning || run(now) !== run(before) && phase !== "Stopped";
  };
}

const goals: Record<string, string> = { service_healthy: "become healthy", service_completed_successfully: "complete" };

async function waitFor({ service = "", condition = "", dependent, optional }: Step, project: string, tell: Tell) {
  tell(`Waiting for ${service} to ${goals[condition] ?? "start"}`);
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

async function find(target: Reference): Promise<Resource | undefined> {
  try {
    return await client.get(pluralOf(target), target.name);
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  }
}

/** Also after a second without one, since time limits pass without a change. */
function nextChange(): Promise<void> {
  return new Promise((resume) => {
    const end = () => {
      clearTimeout(timer);
      unsubscribe();
      resume();
    };
    const timer = setTimeout(end, 1000);
    const unsubscribe = changes.subscribe(end);
  });
}
