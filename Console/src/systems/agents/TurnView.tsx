import { memo, useState } from "react";
import { Badge, Button, counted, time } from "@/ui";
import { isOpen, type Part, type Permission, type Plan, subject, type ToolCall, type Turn } from "./conversation";
import { Markdown } from "./Markdown";
import "./agents.css";

const tones = { running: "busy", done: "good", failed: "bad" } as const;

function Call({ call }: { call: ToolCall }) {
  return (
    <details className="agent-call" open={call.state !== "done"}>
      <summary>
        <code>{call.name}</code>
        <code className="muted">{call.title ?? subject(call.input)}</code>
        <Badge tone={tones[call.state]}>{call.state}</Badge>
      </summary>
      <pre className="muted" tabIndex={0}>{JSON.stringify(call.input, null, 2)}</pre>
      {call.diff && <pre tabIndex={0}>{call.diff}</pre>}
      {call.output && <pre tabIndex={0}>{call.output}</pre>}
    </details>
  );
}

function PlanView({ plan }: { plan: Plan }) {
  return (
    <ol className="agent-plan" aria-label="Plan">
      {plan.entries.map(({ content, status }, index) => (
        <li key={index}>
          <span className={status === "completed" ? "muted" : undefined}>{content}</span>
          {status === "completed" && <Badge tone="good">done</Badge>}
          {status === "in_progress" && <Badge tone="busy">in progress</Badge>}
        </li>
      ))}
    </ol>
  );
}

type Answer = (permission: string, option: string) => void;

function PermissionView({ permission, onAnswer }: { permission: Permission; onAnswer?: Answer }) {
  const { id, title, options, answer } = permission;
  return (
    <div className={answer ? "agent-permission" : "agent-permission open"} role="group" aria-label="Permission">
      <span>
        Allow <code>{title || "this"}</code>?
      </span>
      {answer
        ? <Badge tone={answer.allows ? "good" : "warn"}>{answer.text}</Badge>
        : options.map((option, index) => (
          <Button
            key={index}
            disabled={!onAnswer}
            onClick={() => onAnswer?.(id, option.id)}
          >
            {option.name}
          </Button>
        ))}
    </div>
  );
}

const PartView = memo(function PartView({ part, onAnswer }: { part: Part; onAnswer?: Answer }) {
  if (part.kind === "plan") return <PlanView plan={part} />;
  if (part.kind === "permission") return <PermissionView permission={part} onAnswer={onAnswer} />;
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
export const TurnView = memo(
  function TurnView({ turn, partsMax = 30, onAnswer }: { turn: Turn; partsMax?: number; onAnswer?: Answer }) {
    const [opened, setOpened] = useState(Infinity);
    const isLong = turn.prompt.length > 600 || turn.prompt.split("\n").length > 10;
    const question = isOpen(turn) ? turn.parts.findIndex((part) => part.kind === "permission" && !part.answer) : -1;
    const first = Math.max(0, Math.min(opened, question < 0 ? Infinity : question, turn.parts.length - partsMax));
    return (
      <article className="agent-turn">
        <p className="agent-prompt" tabIndex={isLong ? 0 : undefined}>{turn.prompt}</p>
        {first > 0 && (
          <Button
            look="quiet"
            onClick={() => setOpened(first - partsAtOnce)}
          >
            Show more of {counted(first, "earlier step")}
          </Button>
        )}
        {turn.parts.slice(first).map((part, index) => (
          <PartView key={first + index} part={part} onAnswer={isOpen(turn) ? onAnswer : undefined} />
        ))}
        <small className={turn.state === "failed" ? "bad" : undefined}>
          {isOpen(turn)
            ? <Badge tone="busy">{turn.state === "waiting" ? "Waiting" : question < 0 ? "Working" : "Asking"}</Badge>
            : `${time(turn.time)} · ${turn.outcome}`}
        </small>
      </article>
    );
  },
);
