import { useMemo } from "react";
import { useParameter } from "@/data/route";
import { useWorkloads } from "@/data/workloads";
import { Filter } from "@/shell/KindList";
import { PageFrame, useCommand } from "@/ui";
import { CreateButtons } from "./CreateButtons";
import { WorkloadTable } from "./WorkloadTable";

/** The page that lists the same workloads as `aether ps`. */
export function Workloads() {
  const [filter, setFilter] = useParameter("filter");
  const [all, setAll] = useParameter("all");
  const withInner = all === "true";
  const { items, error } = useWorkloads(withInner);
  const rows = useMemo(() => withInner ? items : items?.filter(({ partOf }) => !partOf), [items, withInner]);
  useCommand(withInner ? ["ps", "--all"] : ["ps"]);
  return (
    <PageFrame title="Workloads" actions={<CreateButtons />} fills>
      <div className="toolbar filters">
        <Filter text={filter} onChange={setFilter} />
        <label className="check">
          <input type="checkbox" checked={withInner} onChange={({ target }) => setAll(target.checked ? "true" : "")} />
          Inner cells and processes
        </label>
      </div>
      <WorkloadTable rows={rows} error={error} filter={filter} />
    </PageFrame>
  );
}
