import { hrefOf } from "@/data/route";
import { kindOf } from "@/data/session";
import { specOf, statusOf } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import { Age, Badge, type Column, counted, Empty, Facts, label, Section, Table } from "@/ui";

interface Problem {
  owner?: string;
  kind: string;
  name: string;
  rule: string;
  state: string;
  message: string;
  since: string;
  told: Record<string, string>;
}

interface Receiver {
  sentAt?: string;
  error?: string;
  failures?: number;
}

interface Spec {
  watch: { owners?: string[]; kinds?: string[]; names?: string[]; selector?: string };
  when: Record<string, unknown>;
  webhook: unknown;
  mail: { to: string | string[] };
  heartbeat: unknown;
}

/** The owner of nodes, and of everything else that belongs to no user. */
const clusterOwner = "aether:cluster";

/** Names what a problem is about. Only the owner's own resources and nodes have a page to link to. */
function Subject({ problem: { owner, kind, name } }: { problem: Problem }) {
  const isOthers = owner !== undefined && owner !== clusterOwner;
  const text = `${kind.toLowerCase()} ${name}${isOthers ? ` of ${owner}` : ""}`;
  return isOthers || !kindOf(kind) ? <>{text}</> : <a href={hrefOf({ kind, metadata: { name } })}>{text}</a>;
}

const columns: Column<Problem>[] = [
  { title: "Resource", cell: (problem) => <Subject problem={problem} /> },
  {
    title: "Rule",
    width: 140,
    cell: ({ rule, state }) =>
      state === "firing" ? <Badge tone="bad">{label(rule)}</Badge> : <Badge tone="good">Resolved</Badge>,
  },
  { title: "Message", from: 600, cell: ({ message }) => <span title={message}>{message}</span> },
  { title: "Since", width: 80, from: 480, cell: ({ since }) => <Age of={since} /> },
  {
    title: "Sent to",
    width: 130,
    from: 800,
    cell: ({ told, state }) => Object.keys(told).filter((name) => told[name] === state).join(", ") || "Nobody yet",
  },
];

function Delivery({ receiver: { sentAt, error, failures = 1 } = {} }: { receiver?: Receiver }) {
  if (error) return <span className="bad">Failed {counted(failures, "time")}: {error}</span>;
  return sentAt
    ? (
      <>
        Last notice <Age of={sentAt} suffix=" ago" />
      </>
    )
    : <>No notice was sent yet</>;
}

function Heartbeats({ status }: { status?: { since: string; error?: string } }) {
  if (!status) return <>None was sent yet</>;
  if (status.error) return <span className="bad">Failing: {status.error}</span>;
  return (
    <>
      Accepted for <Age of={status.since} />
    </>
  );
}

export default function AlertSummary({ resource }: ResourceProps) {
  const { problems = [], receivers = {}, heartbeat: heartbeatStatus } = statusOf<"alerts">(
    resource,
  );
  const { watch = {}, when, webhook, mail, heartbeat } = specOf<Spec>(resource);
  const empty = <Empty title="No alerts are firing">Problems of the watched resources appear here.</Empty>;
  return (
    <>
      <Section title="Problems">
        <Table
          label="Problems"
          columns={columns}
          rows={problems}
          rowKey={(_, index) => index}
          rowsMax={12}
          empty={empty}
        />
      </Section>
      <div className="columns">
        <Section title="Receivers">
          <Facts
            items={[
              ["Webhook", !!webhook && <Delivery key="webhook" receiver={receivers.webhook} />],
              ["Mail", mail && <Delivery key="mail" receiver={receivers.mail} />],
              ["Mail goes to", mail && [mail.to].flat().join(", ")],
              ["Heartbeat", !!heartbeat && <Heartbeats key="heartbeat" status={heartbeatStatus} />],
            ]}
          />
        </Section>
        <Section title="Watched">
          <Facts
            items={[
              ["Owners", watch.owners?.map((owner) => (owner === "*" ? "All" : owner)).join(", ")],
              ["Kinds", watch.kinds?.join(", ") || "All"],
              ["Names", watch.names?.join(", ") || "All"],
              ["Labels", watch.selector],
              [
                "Rules",
                when
                  ? Object.keys(when).filter((rule) => when[rule] !== false).map(label).join(", ")
                  : "The standard ones",
              ],
            ]}
          />
        </Section>
      </div>
    </>
  );
}
