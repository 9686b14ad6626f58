import { useState } from "react";
import { daemonTime } from "@/data/clock";
import { useFetch } from "@/data/fetch";
import { type Column, Empty, Figure, Loading, number, PageFrame, Problem, Section, Table, useCommand } from "@/ui";
import { money } from "./agent";

interface ModelSpending {
  model: string;
  inputTokens: number;
  cacheReadTokens: number;
  outputTokens: number;
  estimatedTokens: number;
  cost: number;
}

interface Quota {
  used?: number;
  limit?: number;
}

const refreshMilliseconds = 30_000;
const monthsOffered = 13;
/** The API gives the quota `cost` in millionths. */
const costScale = 1_000_000;

/** Returns the current month in UTC and those before it, such as "2027-01". */
function recentMonths(): string[] {
  const now = new Date(daemonTime());
  return Array.from(
    { length: monthsOffered },
    (_, back) => new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - back)).toISOString().slice(0, 7),
  );
}

function QuotaFigure({ label, quota, format }: { label: string; quota?: Quota; format: (value: number) => string }) {
  const { used = 0, limit } = quota ?? {};
  const value = limit === undefined ? format(used) : `${format(used)} of ${format(limit)}`;
  return <Figure label={label} value={quota ? value : "–"} tone={used >= (limit ?? Infinity) ? "bad" : undefined} />;
}

function countColumn(title: string, count: (row: ModelSpending) => number, from?: number): Column<ModelSpending> {
  return { title, cell: (row) => number(count(row)), sortBy: count, align: "right", width: 130, from };
}

const columns: Column<ModelSpending>[] = [
  { title: "Model", cell: ({ model }) => model, sortBy: ({ model }) => model },
  countColumn("Tokens in", (row) => row.inputTokens, 560),
  countColumn("Of those cached", (row) => row.cacheReadTokens, 900),
  countColumn("Tokens out", (row) => row.outputTokens, 560),
  countColumn("Estimated", (row) => row.estimatedTokens, 900),
  { title: "Cost", cell: ({ cost }) => money(cost), sortBy: ({ cost }) => cost, align: "right", width: 110 },
];

export default function Spending() {
  const [months] = useState(recentMonths);
  const [month, setMonth] = useState(months[0] ?? "");
  const limits = useFetch<{ quotas: Record<string, Quota> }>("/v1/quota", { every: refreshMilliseconds });
  const { data, error } = useFetch<{ items: ModelSpending[] }>("/v1/spending", {
    query: { month },
    every: refreshMilliseconds,
  });
  useCommand(["agent", "spending", "--month", month]);
  const picker = (
    <select aria-label="Month" value={month} onChange={(event) => setMonth(event.target.value)}>
      {months.map((each) => <option key={each}>{each}</option>)}
    </select>
  );
  return (
    <PageFrame title="Spending" actions={picker}>
      <Problem error={error ?? limits.error} />
      <Section title="This month's quotas">
        <div className="figures">
          <QuotaFigure label="Tokens" quota={limits.data?.quotas["tokens"]} format={number} />
          <QuotaFigure label="Cost" quota={limits.data?.quotas["cost"]} format={(value) => money(value / costScale)} />
        </div>
      </Section>
      <Section title={`Models in ${month}`}>
        {data
          ? (
            <Table
              label="Spending by model"
              columns={columns}
              rows={data.items}
              rowKey={({ model }) => model}
              rowsMax={20}
              empty={<Empty title="No agent has used a provider's model in this month" />}
            />
          )
          : !error && <Loading />}
      </Section>
    </PageFrame>
  );
}
