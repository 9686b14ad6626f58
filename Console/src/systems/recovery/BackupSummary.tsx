import { useState } from "react";
import type { BackupSpec, Schemas } from "aether";
import { useFetch } from "@/data/fetch";
import { href } from "@/data/route";
import { kindOf, routeOf, session } from "@/data/session";
import { messageOf, specOf, statusOf, valueAt } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import {
  Age,
  Badge,
  Button,
  bytes,
  type Column,
  duration,
  Empty,
  Facts,
  Figure,
  Loading,
  Notice,
  Problem,
  Section,
  Table,
  time,
} from "@/ui";
import RestoreBackup, { type Snapshot } from "./RestoreBackup";

/** Returns a snapshot's start time in ISO format. Its ID is that time in UTC, such as 20270131-020000. */
const startOf = ({ id }: Snapshot) => id.replace(/^(....)(..)(..)-(..)(..)(..).*/, "$1-$2-$3T$4:$5:$6Z");

/** Shows the last run of a backup, its snapshots and its settings. */
export default function BackupSummary({ resource }: ResourceProps) {
  const { repository, secret = "", schedule, timeZone = "UTC", include = [], exclude = [] } = specOf<BackupSpec>(
    resource,
  );
  const keep = resource.spec.keep ?? valueAt(kindOf(resource.kind)?.schema, "properties.keep.default") ?? {};
  const { lastRun, lastSuccessAt, nextRunAt } = statusOf<"backups">(resource);
  // The status message at the top of the page already shows some of the problems and warnings.
  const withoutStatusMessage = (texts: string[] = []) =>
    texts.filter((text) => !messageOf(resource).includes(text)).join("\n");
  const problems = withoutStatusMessage(lastRun?.problems);
  const warnings = withoutStatusMessage(lastRun?.warnings);
  return (
    <>
      <div className="figures">
        <Figure label="Last success" value={lastSuccessAt ? <Age of={lastSuccessAt} suffix=" ago" /> : "Never"} />
        <Figure label="Next backup" value={nextRunAt ? <Age of={nextRunAt} /> : "Manual"} />
        {lastRun && (
          <>
            <Figure label="New data" value={bytes(lastRun.addedBytes)} />
            <Figure label="Duration" value={duration(Date.parse(lastRun.finishedAt) - Date.parse(lastRun.startedAt))} />
            <Figure label="Longest pause" value={duration(lastRun.pauseMilliseconds)} />
          </>
        )}
      </div>
      {problems && <Notice tone="bad">{problems}</Notice>}
      {warnings && <Notice tone="warn">{warnings}</Notice>}
      {session.isAdministrator && <Snapshots resource={resource} />}
      <Section title="Settings">
        <Facts
          items={[
            ["Repository", repository],
            ["Secret", <a key="secret" href={href("secrets", secret)}>{secret}</a>],
            ["Schedule", schedule ? `${schedule} (${timeZone})` : "None"],
            ["Included host paths", include.join(", ") || "Those of Compose projects"],
            ["Excluded", exclude.join(", ") || "Nothing"],
            ["Retention", Object.entries(keep as object).map(([period, count]) => `${period} ${count}`).join(", ")],
          ]}
        />
      </Section>
    </>
  );
}

/** Lists the snapshots in the backup's repository, newest first, each with a button to restore from it. */
function Snapshots({ resource }: ResourceProps) {
  const { lastRun } = statusOf<"backups">(resource);
  const version = `${resource.metadata.generation} ${lastRun?.id}`;
  const { data, error } = useFetch<Schemas["BackupRuns"]>(routeOf(resource, "runs"), { version });
  const [snapshotToRestore, setSnapshotToRestore] = useState<Snapshot>();
  const columns: Column<Snapshot>[] = [
    { title: "Time", cell: (row) => time(startOf(row)), sortBy: ({ id }) => id },
    { title: "ID", from: 640, cell: ({ id }) => <code>{id}</code> },
    ...session.isCluster ? [{ title: "Node", from: 480, cell: nodeOf, sortBy: nodeOf }] : [],
    {
      title: "State",
      width: 110,
      cell: ({ complete }) => <Badge tone={complete ? "good" : "warn"}>{complete ? "Complete" : "Incomplete"}</Badge>,
      sortBy: ({ complete }) => Number(complete),
    },
    {
      title: "Action",
      width: 90,
      align: "right",
      cell: (row) => <Button onClick={() => setSnapshotToRestore(row)}>Restore</Button>,
    },
  ];
  const problems = data?.problems.join("\n");
  const empty = (
    <Empty title="No snapshots yet">
      {!lastRun && problems && (
        <details>
          <summary>The repository cannot be read. If it does not exist, the first backup creates it.</summary>
          {problems}
        </details>
      )}
    </Empty>
  );
  return (
    <Section title="Snapshots">
      <Problem error={error} />
      {lastRun && problems && <Notice tone="warn">{problems}</Notice>}
      {!data && !error && <Loading />}
      {data && (
        <Table
          label="Snapshots"
          columns={columns}
          rows={[...data.items].reverse()}
          rowKey={({ id, node }) => `${id} ${node}`}
          rowsMax={12}
          empty={empty}
        />
      )}
      {snapshotToRestore && (
        <RestoreBackup
          resource={resource}
          snapshot={snapshotToRestore}
          onClose={() => setSnapshotToRestore(undefined)}
        />
      )}
    </Section>
  );
}

function nodeOf({ node }: Snapshot) {
  return node;
}
