// The daemon plans and carries out the commands of `aether compose`. This module asks for them and follows their progress.
import { ApiError, path, type Schemas } from "aether";
import { client } from "@/data/client";
import { toast } from "@/ui";

export type Request = Schemas["ComposeRequest"];
export type Plan = Schemas["ComposePlan"];
export type Finding = Schemas["ComposeFinding"];
type RunEvent = Schemas["ComposeRunEvent"];
/** Receives a description of the step that is running. */
export type ProgressHandler = (text: string) => void;

/** Asks the daemon to plan a Compose command, without running it. */
export const planOf = (json: Request) => client.call("POST /v1/compose/plans", { json });
export const hasErrors = ({ findings }: { findings: Finding[] }) =>
  findings.some(({ severity }) => severity === "error");

/** Returns the file, line and field that a finding is about, as far as they are known. */
export const locationOf = ({ file, line, field }: Finding) =>
  [file && (line ? `${file}:${line}` : file), field].filter(Boolean).join(": ");

/** Thrown if the daemon has found errors in the files. Nothing has changed. */
export class FindingsError extends Error {
  constructor(readonly findings: Finding[]) {
    const errors = findings.filter(({ severity }) => severity === "error");
    super(errors.map((each) => [locationOf(each), each.message].filter(Boolean).join(": ")).join("\n"));
  }
}

/** How long the daemon may be down before a run is no longer followed. */
const outageMillisecondsMax = 120_000;

export const routeOfRun = (project: string, run: string) => path`/v1/compose/projects/${project}/runs/${run}`;

/**
 * Has the daemon carry out a command, and resolves with its messages when it has ended. It goes on if the page is closed.
 * `onAccepted` is called once the daemon has stored it.
 */
export async function runComposeCommand(
  request: Request,
  onProgress: ProgressHandler,
  onAccepted?: () => void,
): Promise<string[]> {
  const { name, findings, run } = await client.call("POST /v1/compose/runs", { json: request });
  if (!run) throw new FindingsError(findings);
  onAccepted?.();
  const messages: string[] = [];
  let outageStart: number | undefined;
  while (true) {
    let end: RunEvent | undefined;
    try {
      for await (const line of client.lines(routeOfRun(name, run))) {
        const event: RunEvent = JSON.parse(line || "{}");
        outageStart = undefined;
        const text = event.activity ?? event.message;
        if (text && !text.startsWith("note:")) onProgress(text);
        if (event.message) messages.push(event.message);
        if (event.warning) toast(event.warning, "warn");
        if (event.state) end = event;
      }
    } catch (error) {
      const status = error instanceof ApiError ? error.status : 0;
      // A project that has been removed takes the record of its runs with it.
      if (status === 404 && request.action === "down") return messages;
      outageStart ??= performance.now();
      const isRefused = status >= 400 && status < 500;
      if (isRefused || performance.now() - outageStart > outageMillisecondsMax) throw error;
      onProgress("Waiting for the daemon");
    }
    if (end?.failure) throw new ApiError(409, end.failure.code, end.failure.message);
    if (end) return messages;
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
}
