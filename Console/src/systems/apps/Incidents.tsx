import refresh from "bootstrap-icons/svg/arrow-clockwise.svg";
import { useFetch } from "@/data/fetch";
import type { ResourceProps } from "@/shell/registry";
import { Button, type Column, duration, Empty, Loading, number, Problem, Section, Table, time, useCommand } from "@/ui";
import { type Crash, routeOf } from "./app";
import "./apps.css";

interface AuditEntry {
  number: number;
  time: string;
  event: string;
  detail: string;
  count: number;
}

const columns: Column<AuditEntry>[] = [
  { title: "Time", width: 160, from: 600, cell: (entry) => time(entry.time) },
  { title: "Event", width: 170, cell: (entry) => <code>{entry.event}</code> },
  { title: "Count", width: 64, align: "right", from: 600, cell: (entry) => number(entry.count) },
  { title: "Detail", cell: (entry) => <span title={entry.detail}>{entry.detail}</span> },
];

export default function Incidents({ resource }: ResourceProps) {
  const version = resource.metadata.revision;
  const crashes = useFetch<{ items: Crash[] }>(routeOf(resource, "crashes"), { version });
  const audit = useFetch<{ items: AuditEntry[] }>(routeOf(resource, "audit"), { version });
  useCommand(["app", "crashes", resource.metadata.name]);
  if (!crashes.data) return crashes.error ? <Problem error={crashes.error} /> : <Loading />;
  return (
    <div className="sections" tabIndex={0} role="group" aria-label="Crashes and audit">
      <Section title="Crashes">
        {crashes.data.items.length === 0 && <Empty title="It has not crashed" />}
        {crashes.data.items.slice().reverse().map((crash, index) => (
          <div key={index} className="card app-crash">
            <strong className="bad">{crash.reason}</strong>
            <span className="muted">
              {time(crash.at)} · {crash.kind} after {duration(crash.uptimeMilliseconds)}
              {crash.version && ` · version ${crash.version}`}
            </span>
            {crash.backTrace && <pre>{crash.backTrace.join("\n")}</pre>}
          </div>
        ))}
      </Section>
      <Section title="Audit" actions={<Button icon={refresh} onClick={audit.reload}>Refresh</Button>}>
        <Problem error={audit.error} />
        <Table
          label="Security events"
          columns={columns}
          rows={audit.data?.items.slice().reverse() ?? []}
          rowKey={(entry) => entry.number}
          rowsMax={16}
          empty={<Empty title="No security events since the daemon started" />}
        />
      </Section>
    </div>
  );
}
