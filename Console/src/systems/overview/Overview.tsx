import { useMemo } from "react";
import { useParameter } from "@/data/route";
import { isWorkload } from "@/data/session";
import { useSignal } from "@/data/signal";
import { messageOf, phaseOf, toneOf } from "@/data/status";
import { changes, resourcesOf } from "@/data/store";
import { useWorkloads, type Workload } from "@/data/workloads";
import { targetName } from "@/shell/BulkActions";
import { Filter } from "@/shell/KindList";
import { readableKinds, viewOf } from "@/shell/places";
import { HostMetrics } from "@/systems/history/HostMetrics";
import { Badge, number, PageFrame, useCommand } from "@/ui";
import { CreateButtons } from "./CreateButtons";
import { WorkloadTable } from "./WorkloadTable";

/** What is wrong with resources that are not workloads, such as routes, devices and alerts. */
function otherProblems(): Workload[] {
  const resources = readableKinds().flatMap(({ kind }) => isWorkload(kind) ? [] : resourcesOf(kind));
  return resources.filter((each) => ["bad", "warn"].includes(toneOf(each))).map((resource) => ({
    kind: resource.kind,
    name: resource.metadata.name,
    state: phaseOf(resource) ?? "",
    health: toneOf(resource) === "bad" ? "failed" : "degraded",
    message: messageOf(resource),
    images: [],
    ports: [],
    labels: resource.metadata.labels ?? {},
    createdAt: resource.metadata.createdAt,
  }));
}

const count = (rows: readonly Workload[], health: Workload["health"]) =>
  rows.filter((row) => row.health === health).length;

/** The host, every declared workload, and whatever else needs attention. */
export function Overview() {
  useSignal(changes);
  const [filter, setFilter] = useParameter("filter");
  const [kind, setKind] = useParameter("kind");
  const { items, error } = useWorkloads(false);
  useCommand(["ps"]);
  const problems = otherProblems();
  const rows = useMemo(() => {
    const declared = items?.filter(({ partOf }) => !partOf);
    const listed = new Set(problems.length > 0 ? declared?.map(targetName) : []);
    return declared?.concat(problems.filter((row) => !listed.has(targetName(row))));
  }, [items, JSON.stringify(problems)]);
  return (
    <PageFrame
      title="Overview"
      beside={rows && rows.length > 0 && <Verdict rows={rows} />}
      actions={<CreateButtons />}
      fills
    >
      <div className="fill overview">
        <HostMetrics />
        <div className="toolbar filters">
          <Filter text={filter} onChange={setFilter} />
          {rows && <Kinds rows={rows} chosen={kind} onChoose={setKind} />}
        </div>
        <WorkloadTable rows={rows} error={error} filter={filter} kind={kind} />
      </div>
    </PageFrame>
  );
}

function Verdict({ rows }: { rows: readonly Workload[] }) {
  const failed = count(rows, "failed");
  const degraded = count(rows, "degraded");
  return (
    <>
      {failed > 0 && <Badge tone="bad">{number(failed)} failing</Badge>}
      {degraded > 0 && <Badge tone="warn">{number(degraded)} degraded</Badge>}
      {failed + degraded === 0 && <Badge tone="good">Nothing is wrong</Badge>}
    </>
  );
}

function Kinds(props: { rows: readonly Workload[]; chosen: string; onChoose: (kind: string) => void }) {
  const { rows, chosen, onChoose } = props;
  const tallies = useMemo(() =>
    readableKinds().map((kind) => {
      const own = rows.filter((row) => row.kind === kind.kind);
      return { kind, size: own.length, failed: count(own, "failed"), degraded: count(own, "degraded") };
    }), [rows]);
  return (
    <div className="kinds">
      {tallies.filter(({ kind, size }) => size > 0 || kind.kind === chosen).map(({ kind, size, failed, degraded }) => (
        <button
          key={kind.kind}
          type="button"
          className="button"
          aria-pressed={chosen === kind.kind}
          onClick={() => onChoose(chosen === kind.kind ? "" : kind.kind)}
        >
          {viewOf(kind).title} <strong>{number(size)}</strong>
          {failed > 0
            ? <span className="bad">({number(failed)} failing)</span>
            : degraded > 0 && <span className="warn">({number(degraded)} degraded)</span>}
        </button>
      ))}
    </div>
  );
}
