// Follows a running automaton over its socket of events.
import { path } from "aether";
import type { TraceLine, Value } from "aether/engine";
import { client } from "@/data/client";
import { Signal } from "@/data/signal";

/** Of `GET /v1/automata/NAME/state`. */
export interface AutomatonState {
  execution: string;
  states: string[];
  inputs: Record<string, Value>;
  outputs: Record<string, Value>;
  variables: Record<string, Value>;
  lastError?: string;
  safe?: string;
  silent?: string[];
  connectionProblems?: string[];
}

export interface Live {
  /** Undefined until the first connection. */
  state?: AutomatonState;
  isConnected: boolean;
  /** Transitions since the last frame that had any. */
  fired: string[];
  lines: readonly TraceLine[];
}

type Message = TraceLine | { kind: "state"; state: AutomatonState };

const linesMax = 300;
const pointsMax = 1200;
const seriesMax = 512;
const retryMilliseconds = 1000;
/** Each request for the state is a line in the audit log. */
const refreshMilliseconds = 500;
const valueKinds = ["input", "output", "variable"];
const passingKinds = [...valueKinds, "log", "print", "raise", "transition"];

export class Feed {
  readonly live = new Signal<Live>({ isConnected: false, fired: [], lines: [] });
  readonly values = new Map<string, Value>();
  /** By the page's clock, since the daemon's may differ. */
  readonly points = new Map<string, [time: number, value: number][]>();
  private next = this.live.get();
  private lines: TraceLine[] = [];
  private fired = new Set<string>();
  private frame = 0;
  private socket?: WebSocket;
  private isClosed = false;
  private isRefreshing = false;
  private isOutdated = false;
  /** Variables that lines have named since the state was requested; their answer may be older. */
  private written = new Set<string>();

  /** In a flat automaton, a transition tells the active state; in others, the daemon is asked. */
  constructor(private readonly name: string, private readonly isFlat: boolean) {
    this.connect();
  }

  close(): void {
    this.isClosed = true;
    this.socket?.close();
    cancelAnimationFrame(this.frame);
  }

  private async connect(): Promise<void> {
    const again = () => {
      this.change({ isConnected: false });
      setTimeout(() => this.isClosed || this.connect(), retryMilliseconds);
    };
    try {
      const socket = this.socket = await client.socket(path`/v1/automata/${this.name}/events`);
      if (this.isClosed) return socket.close();
      socket.onmessage = ({ data }) => this.receive(JSON.parse(data) as Message);
      socket.onclose = again;
    } catch {
      again();
    }
  }

  private receive(message: Message): void {
    if (!("seq" in message)) {
      this.written.clear();
      // Otherwise lines were dropped.
      return message.kind === "state" ? this.take(message.state) : void this.refresh();
    }
    if (this.lines.push(message) > 2 * linesMax) this.lines = this.lines.slice(-linesMax);
    if (valueKinds.includes(message.kind)) {
      this.written.add(String(message.name));
      this.record(String(message.name), message.value as Value);
    }
    let { state } = this.next;
    if (message.kind === "transition") {
      this.fired.add(String(message.transition));
      if (this.isFlat && state) state = { ...state, states: [String(message.to)] };
      if (!this.isFlat || this.isRefreshing) this.refresh();
    }
    if (!passingKinds.includes(message.kind) || state?.silent?.includes(String(message.name))) this.refresh();
    this.change({ state });
  }

  private take(state: AutomatonState): void {
    for (const [name, value] of Object.entries({ ...state.inputs, ...state.outputs, ...state.variables })) {
      if (!this.written.has(name)) this.record(name, value);
    }
    this.change({ state, isConnected: this.socket?.readyState === WebSocket.OPEN });
  }

  private async refresh(): Promise<void> {
    this.isOutdated = true;
    if (this.isRefreshing) return;
    while (this.isOutdated && !this.isClosed) {
      [this.isRefreshing, this.isOutdated] = [true, false];
      this.written.clear();
      // A failure also ends the socket, whose successor brings the state.
      await client.request<AutomatonState>("GET", path`/v1/automata/${this.name}/state`).then(
        (state) =>
          this.take(this.isFlat && this.isOutdated ? { ...state, states: this.next.state?.states ?? [] } : state),
        () => undefined,
      );
      if (this.isOutdated || !this.isFlat) await new Promise((done) => setTimeout(done, refreshMilliseconds));
    }
    this.isRefreshing = false;
  }

  private record(name: string, value: Value): void {
    this.values.set(name, value);
    if (typeof value !== "number" && typeof value !== "boolean") return;
    if (!this.points.has(name) && this.points.size < seriesMax) this.points.set(name, []);
    const points = this.points.get(name);
    if (!points || points.at(-1)?.[1] === Number(value)) return;
    if (points.push([Date.now(), Number(value)]) > pointsMax) points.splice(0, pointsMax / 4);
  }

  private change(changes: Partial<Live>): void {
    this.next = { ...this.next, ...changes };
    if (this.isClosed) return;
    this.frame ||= requestAnimationFrame(() => {
      const fired = this.fired.size > 0 ? [...this.fired] : this.next.fired;
      this.live.set(this.next = { ...this.next, fired, lines: this.lines.slice(-linesMax) });
      this.fired.clear();
      this.frame = 0;
    });
  }
}
