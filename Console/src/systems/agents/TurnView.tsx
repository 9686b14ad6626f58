import { memo, useState } from "react";
import { Badge, Button, counted, time } from "@/ui";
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

const partsAtOnce = 100;

/** A turn can have a thousand tool calls; it begins with its last `partsMax` parts. */
export const TurnView = memo(function TurnView({ turn, partsMax = 30 }: { turn: Turn; partsMax?: number }) {
  const [opened, setOpened] = useState(Infinity);
  const isLong = turn.prompt.length > 600 || turn.prompt.split("\n").length > 10;
  const first = Math.max(0, Math.min(opened, turn.parts.length - partsMax));
  return (
    <article className="agent-turn">
      <p className="agent-prompt" tabIndex={isLong ? 0 : undefined}>{turn.prompt}</p>
      {first > 0 && (
        <Button look="quiet" onClick={() => setOpened(first - partsAtOnce)}>
          Show more of {counted(first, "earlier step")}
        </Button>
      )}
      {turn.parts.slice(first).map((part, index) => <PartView key={first + index} part={part} />)}
      <small className={turn.state === "failed" ? "bad" : undefined}>
        {isOpen(turn)
          ? <Badge tone="busy">{turn.state === "waiting" ? "Waiting" : "Working"}</Badge>
          : `${time(turn.time)} · ${turn.outcome}`}
      </small>
    </article>
  );
});
