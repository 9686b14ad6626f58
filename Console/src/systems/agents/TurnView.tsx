import { memo } from "react";
import { Badge, time } from "@/ui";
import { isOpen, type Part, subject, type ToolCall, type Turn } from "./conversation";
import { Markdown } from "./Markdown";
import "./agents.css";

const tones = { running: "busy", done: "good", failed: "bad" } as const;

function Call({ call }: { call: ToolCall }) {
  return (
    <details className="agent-call" open={call.state !== "done"}>
      <summary>
        <code>{call.name}</code>
        <code className="muted">{subject(call.input)}</code>
        <Badge tone={tones[call.state]}>{call.state}</Badge>
      </summary>
      <pre className="muted" tabIndex={0}>{JSON.stringify(call.input, null, 2)}</pre>
      {call.output && <pre tabIndex={0}>{call.output}</pre>}
    </details>
  );
}

const PartView = memo(function PartView({ part }: { part: Part }) {
  if (part.kind === "tool") return <Call call={part} />;
  if (part.kind === "text") return <Markdown text={part.text} />;
  if (part.kind === "note") return <small className="warn">{part.text}</small>;
  return (
    <details className="agent-call">
      <summary className="muted">Thinking</summary>
      <pre tabIndex={0}>{part.text}</pre>
    </details>
  );
});

export const TurnView = memo(function TurnView({ turn }: { turn: Turn }) {
  return (
    <article className="agent-turn">
      <p className="agent-prompt">{turn.prompt}</p>
      {turn.parts.map((part, index) => <PartView key={index} part={part} />)}
      <small className={turn.state === "failed" ? "bad" : undefined}>
        {isOpen(turn)
          ? <Badge tone="busy">{turn.state === "waiting" ? "Waiting" : "Working"}</Badge>
          : `${time(turn.time)} · ${turn.outcome}`}
      </small>
    </article>
  );
});
