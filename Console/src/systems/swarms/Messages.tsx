import { useState } from "react";
import { Age, Button, Empty, Problem, Section } from "@/ui";
import type { Items, Message } from "./types";
import { type Swarm, usePart } from "./useSwarm";

const initialCount = 20;

/** Shows the latest messages between agents, newest first. Every member has verified their signatures. */
export function Messages({ swarm }: { swarm: Swarm }) {
  const { data, error } = usePart<Items<Message>>(swarm, "messages");
  const [showsAll, setShowsAll] = useState(false);
  const messages = [...data?.items ?? []].reverse();
  const shown = showsAll ? messages : messages.slice(0, initialCount);
  const showAllButton = shown.length < messages.length && (
    <Button onClick={() => setShowsAll(true)}>Show all {messages.length}</Button>
  );
  return (
    <Section title="Signed messages" actions={showAllButton}>
      <Problem error={error} />
      {data && messages.length === 0 && <Empty title="The agents have sent no messages" />}
      {shown.map((message) => (
        <article key={message.id} className="card section">
          <div className="row">
            <span>
              <strong>{message.from}</strong> to <strong>{message.to}</strong>
            </span>
            <span className="muted">
              <Age of={message.time} suffix=" ago" />
            </span>
            {message.unread.length > 0 && <span className="muted">unread by {message.unread.join(", ")}</span>}
            <span className="actions muted">
              signature <code title={message.signature}>{message.signature.slice(0, 16)}</code>
            </span>
          </div>
          <p className="swarm-message">{message.text}</p>
        </article>
      ))}
    </Section>
  );
}
