import { client } from "@/data/client";
import { useParameter } from "@/data/route";
import { useCan } from "@/data/session";
import { specOf } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import { Age, ageOrder, Button, type Column, Empty, perform, Problem, Table, toast, useCommand } from "@/ui";
import { InitiativeLink, Pending } from "./pieces";
import type { Discovery, Items } from "./types";
import { usePart, useSwarm } from "./useSwarm";

/** The address comes from a feed, so only the web's schemes become links. */
function Title({ url, title, description }: Discovery) {
  const isWeb = /^https?:\/\//i.test(url);
  return <a href={isWeb ? url : undefined} target="_blank" rel="noreferrer" title={description || url}>{title}</a>;
}

export default function Discoveries({ resource }: ResourceProps) {
  const swarm = useSwarm(resource);
  const { data, error = swarm.error, reload } = usePart<Items<Discovery>>(swarm, "discoveries");
  const can = useCan(resource);
  const [category, setCategory] = useParameter("category");
  useCommand(["swarm", "discoveries", swarm.name]);
  if (!data) return <Pending error={error} />;

  const hasSources = Boolean(specOf<{ sources: unknown[] }>(resource).sources?.length);
  const scout = () =>
    perform(["swarm", "discoveries", swarm.name, "--scout"], async () => {
      type Reading = { source: string; found: number; added: number; problem?: string };
      const { items } = await client.request<Items<Reading>>("POST", `${swarm.path}/discoveries`);
      const lines = items.map((one) => `${one.source}: ${one.problem ?? `${one.found} found, ${one.added} new`}`);
      toast(lines.join("\n"), items.some((one) => one.problem) ? "bad" : "good");
      reload();
    });
  const columns: Column<Discovery>[] = [
    { title: "Title", cell: (one) => <Title {...one} />, sortBy: (one) => one.title },
    { title: "Score", width: 60, align: "right", cell: (one) => one.score, sortBy: (one) => one.score },
    { title: "Category", width: 120, from: 500, cell: (one) => one.category, sortBy: (one) => one.category },
    { title: "Source", width: 120, from: 760, cell: (one) => one.source, sortBy: (one) => one.source },
    {
      title: "Age",
      width: 80,
      from: 620,
      cell: (one) => <Age of={one.createdAt} />,
      sortBy: (one) => ageOrder(one.createdAt),
    },
    { title: "Initiative", width: 90, cell: (one) => <InitiativeLink swarm={swarm.name} id={one.initiative} /> },
  ];
  const empty = (
    <Empty title="No discoveries yet">
      <p>
        {hasSources
          ? "Its sources have had nothing so far."
          : "Add JSON feeds to spec.sources, and the swarm scouts them."}
      </p>
    </Empty>
  );
  const rows = data.items.filter((one) => !category || one.category === category);
  return (
    <div className="fill">
      <div className="toolbar">
        <select aria-label="Category" value={category} onChange={(event) => setCategory(event.target.value)}>
          <option value="">All categories</option>
          {[...new Set(data.items.map((one) => one.category))].sort().map((name) => <option key={name}>{name}</option>)}
        </select>
        {can("send") && hasSources && <Button className="actions" onClick={scout}>Scout now</Button>}
      </div>
      <Problem error={error} />
      <Table label="Discoveries" columns={columns} rows={rows} rowKey={(one) => one.url} empty={empty} />
    </div>
  );
}
