import type { Cancellable, Client, RunOptions } from "./client.js";
import { type Body, path } from "./connection.js";
import type { Operations } from "./contract.js";
import { ApiError, invalid, unavailable } from "./errors.js";
import type { Exec, ExecOptions, RunResult } from "./exec.js";
import { bytesOf, Inbox, sleep } from "./streams.js";

/** A `step_start` with a number that was there before means that the text of this step starts over. */
export type ChatEvent =
  & { seq?: number }
  & (
    | { type: "turn_start" }
    | { type: "step_start"; step: number }
    | { type: "text_delta"; text: string }
    | { type: "thinking_delta"; thinking: string }
    | { type: "tool_start"; tool_id: string; tool_name: string; args: unknown }
    | { type: "tool_complete"; tool_id: string; result: unknown; is_error: boolean }
    | { type: "turn_complete"; steps: number; input_tokens: number; output_tokens: number }
    | { type: "cancelled" }
  );
type Failure = { type: "error"; seq?: number; error: string; code?: string };

export interface FileOptions extends Cancellable {
  /** "default" by default. */
  workspace?: string;
}
export type ChatOptions = FileOptions;
type Action = Operations["POST /v1/agents/{name}/control"]["json"]["action"];
type Entries = NonNullable<Operations["GET /v1/agents/{name}/files"]["answer"]["items"]>;

const promptBytesMax = 1 << 20;
const attemptsMax = 60;
/** Close codes after which the turn goes on: the connection broke, or the agent or the daemon restarts. */
const interruptions = [1006, 4012];

/** An agent. Every request wakes it if it is hibernated. */
export class AgentHandle {
  constructor(private readonly client: Client, readonly name: string) {}

  /**
   * One turn, event by event; a turn that fails throws `ApiError`. After a lost connection it goes on, and neither
   * runs the prompt twice nor repeats an event. Leaving the loop, or `signal`, cancels the turn.
   */
  async *chat(prompt: string, { workspace, signal }: ChatOptions = {}): AsyncGenerator<ChatEvent, void> {
    const id = `req-${Date.now().toString(36)}${Math.random().toString(36).slice(2)}`;
    const message = JSON.stringify({ type: "prompt", request_id: id, key: id, prompt, workspace });
    if (bytesOf(message).length > promptBytesMax) throw invalid("prompt", "is too long", "1 MiB as JSON");
    let seq = 0;
    for (let failures = 0; failures < attemptsMax; failures++) {
      const socket = await this.open(failures > 0, signal);
      if (socket) {
        let hasEnded = false;
        const inbox = new Inbox(socket);
        const leave = () => {
          if (!hasEnded && !inbox.closed) socket.send(JSON.stringify({ type: "cancel", request_id: id }));
          inbox.close();
        };
        signal?.addEventListener("abort", leave);
        try {
          socket.send(message);
          for await (const text of inbox) {
            const event = JSON.parse(text as string) as ChatEvent | Failure;
            if (signal?.aborted) break;
            if (event.seq && event.seq <= seq) continue;
            seq = event.seq ?? seq;
            failures = 0;
            hasEnded = ["turn_complete", "cancelled", "error"].includes(event.type);
            if (event.type === "error") throw new ApiError(422, event.code ?? "TURN_ERROR", event.error);
            yield event;
            if (hasEnded) return;
          }
        } finally {
          signal?.removeEventListener("abort", leave);
          leave();
        }
        if (signal?.aborted) throw signal.reason;
        const { code = 1006, reason = "" } = inbox.closed ?? {};
        if (!interruptions.includes(code)) throw new ApiError(409, "CONFLICT", reason || `the chat ended with ${code}`);
      }
      await sleep(Math.min(100 * (failures + 1), 2000), signal);
    }
    throw unavailable("the connection to the agent keeps dropping");
  }

  private async open(again: boolean, signal?: AbortSignal): Promise<WebSocket | undefined> {
    try {
      // An image's own runtime knows no keys, and would run the prompt again.
      if (again && (await this.client.get("agents", this.name, { signal })).spec.speaks === "websocket") {
        throw new ApiError(409, "CONFLICT", "the connection broke, and this agent's runtime cannot resume a turn");
      }
      return await this.client.socket(path`/v1/agents/${this.name}/chat`, { signal });
    } catch (error) {
      if (again && error instanceof ApiError && error.code === "UNAVAILABLE") return undefined;
      throw error;
    }
  }

  /** One turn; the result is the text of its last step. */
  async ask(prompt: string, options: ChatOptions = {}): Promise<string> {
    let answer = "";
    for await (const event of this.chat(prompt, options)) {
      if (event.type === "step_start") answer = "";
      else if (event.type === "text_delta") answer += event.text;
      else if (event.type === "cancelled") throw new ApiError(409, "CONFLICT", "the turn was cancelled");
    }
    return answer;
  }

  /** Runs a command in the default workspace to its end. */
  run(command: readonly string[], options?: RunOptions): Promise<RunResult> {
    return this.client.run("agents", this.name, command, options);
  }

  exec(command: readonly string[], options?: ExecOptions): Promise<Exec> {
    return this.client.exec("agents", this.name, command, options);
  }

  async listFiles(folder?: string, options: FileOptions = {}): Promise<Entries> {
    return (await this.client.call("GET /v1/agents/{name}/files", this.file(folder, options))).items ?? [];
  }

  async readFile(file: string, options: FileOptions = {}): Promise<Uint8Array> {
    const response = await this.client.fetch("GET", path`/v1/agents/${this.name}/file`, this.file(file, options));
    return new Uint8Array(await response.arrayBuffer());
  }

  async writeFile(file: string, body: Body, options: FileOptions = {}): Promise<void> {
    await this.client.call("PUT /v1/agents/{name}/file", { ...this.file(file, options), body });
  }

  /** Deletes a file or a folder. */
  async deleteFile(file: string, options: FileOptions = {}): Promise<void> {
    await this.client.call("DELETE /v1/agents/{name}/file", this.file(file, options));
  }

  private file(path: string | undefined, { workspace, signal }: FileOptions) {
    return { params: { name: this.name }, query: { path, workspace }, signal };
  }

  /** Returns when the action is in effect. */
  async control(action: Action, { signal }: Cancellable = {}): Promise<void> {
    await this.client.call("POST /v1/agents/{name}/control", { params: { name: this.name }, json: { action }, signal });
    await this.settle({ signal });
  }

  /** Waits until the agent is in the state that it should have, and throws if it fails to get there. */
  async settle({ signal }: Cancellable = {}): Promise<void> {
    for (;;) {
      // The daemon holds this request for up to a second.
      const state = await this.client.call("GET /v1/agents/{name}/state", { params: { name: this.name }, signal });
      if (state.phase === "Error") throw new ApiError(422, "FAILED_PRECONDITION", state.message);
      if (state.settled) return;
    }
  }

  /** Deletes the agent with its files and its record. */
  async delete({ signal }: Cancellable = {}): Promise<void> {
    await this.client.delete("agents", this.name, { signal });
  }
}
