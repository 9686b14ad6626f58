import { useState } from "react";
import type { Resource } from "aether";
import { filtered } from "@/data/filter";
import { href } from "@/data/route";
import { can, type Kind } from "@/data/session";
import { useSignal } from "@/data/signal";
import { messageOf, statusOf, toneOf } from "@/data/status";
import { changes, resourcesOf, useLoading } from "@/data/store";
import { Filter } from "@/shell/KindList";
import { readableKinds, viewOf } from "@/shell/places";
import { registry } from "@/shell/registry";
import {
  Badge,
  type Column,
  columnOf,
  Command,
  Empty,
  Icon,
  label,
  Loading,
  number,
  PageFrame,
  ResourceTable,
  useCommand,
} from "@/ui";
import { type Order, orders, useOrder } from "./order";

const column = (title: string, path: string, format = "text") => columnOf({ title, path, format, wide: false });
const columns: Column<Resource>[] = [
  column("NAME", "metadata.name"),
  {
    title: "Kind",
    width: 130,
    from: 560,
    cell: ({ kind }) => (
      <span className="row muted">
        {registry.kinds[kind] && <Icon icon={registry.kinds[kind].icon} />}
        {label(kind)}
      </span>
    ),
  },
  column("PHASE", "status.phase"),
  column("CPU", "status.usage.cpu", "cpu"),
  column("MEMORY", "status.usage.memory", "bytes"),
  column("RESTARTS", "status.restarts", "integer"),
  { ...column("AGE", "metadata.createdAt", "age"), from: 1000 },
  {
    title: "Status",
    from: 800,
    cell: (row) => {
      const text = messageOf(row) || statusOf<"automata">(row).state;
      return <span title={text}>{text}</span>;
    },
  },
];

interface Tally {
  kind: Kind;
  bad: Resource[];
  warn: Resource[];
  others: Resource[];
}

/** Of kinds that do not run, only what is wrong. */
function tally(kind: Kind): Tally {
  const result: Tally = { kind, bad: [], warn: [], others: [] };
  const isWorkload = viewOf(kind).isWorkload;
  for (const resource of resourcesOf(kind.kind)) {
    const tone = toneOf(resource);
    if (tone === "bad" || tone === "warn") result[tone].push(resource);
    else if (isWorkload) result.others.push(resource);
  }
  return result;
}

/** Everything that runs, what is wrong first. */
export function Overview() {
  useSignal(changes);
  const isLoading = useLoading();
  const [text, setText] = useState("");
  const [only, setOnly] = useState<string>();
  const [order, setOrder] = useState<Order>("Problems first");
  useCommand(["top"]);
  const tallies = readableKinds().map(tally).filter((each) => size(each) > 0 || each.kind.kind === only);
  const chosen = tallies.filter((each) => !only || each.kind.kind === only);
  const parts = (["bad", "warn", "others"] as const).flatMap((part) => chosen.map((each) => each[part]));
  const rows = useOrder(order, filtered(([] as Resource[]).concat(...parts), text));
  const problems = tallies.reduce((sum, each) => sum + each.bad.length + each.warn.length, 0);
  const verdict = problems === 0
    ? <Badge tone="good">Nothing is wrong</Badge>
    : <Badge tone={tallies.some((each) => each.bad.length > 0) ? "bad" : "warn"}>{number(problems)} to look at</Badge>;
  const actions = (
    <>
      <Filter text={text} onChange={setText} />
      <select aria-label="Order" value={order} onChange={(event) => setOrder(event.target.value as Order)}>
        {orders.map((name) => <option key={name}>{name}</option>)}
      </select>
    </>
  );
  const unmatched = <Empty title="Nothing matches the filter" />;
  const empty = isLoading ? <Loading /> : tallies.length > 0 ? unmatched : <Nothing />;
  return (
    <PageFrame title="Overview" beside={tallies.length > 0 && verdict} actions={actions} fills>
      <div className="kinds">
        {tallies.map((each) => (
          <button
            key={each.kind.kind}
            type="button"
            className="figure"
            aria-pressed={only === each.kind.kind}
            onClick={() => setOnly(only === each.kind.kind ? undefined : each.kind.kind)}
          >
            <span className="muted">{viewOf(each.kind).title}</span>
            <strong>
              {number(size(each))}
              {each.bad.length > 0
                ? <span className="bad">{number(each.bad.length)} failing</span>
                : each.warn.length > 0 && <span className="warn">{number(each.warn.length)} degraded</span>}
            </strong>
          </button>
        ))}
      </div>
      <ResourceTable label="Workloads" columns={columns} rows={rows} empty={empty} />
    </PageFrame>
  );
}

function size(tally: Tally): number {
  return tally.bad.length + tally.warn.length + tally.others.length;
}

function Nothing() {
  return (
    <Empty title="Nothing runs yet">
      {can("apply", "Cell") && (
        <>
          <p>
            <a href={href("apply", "cells")}>Create a cell</a>,{" "}
            <a href={href("studio")}>write an automaton</a>, or apply a file in a terminal:
          </p>
          <Command words={["apply", "-f", "Examples/hello.yaml"]} />
        </>
      )}
    </Empty>
  );
}
