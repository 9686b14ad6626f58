import { useEffect, useState } from "react";
import { href } from "@/data/route";
import { specOf, statusOf } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import { Chart, type Column, Empty, Facts, Section, Table, time } from "@/ui";

interface End {
  automaton?: string;
  app?: { name: string };
  process?: { name: string; command?: string[] };
}

interface Reading {
  at: string;
  value: unknown;
}

const readingsMax = 300;
const columns: Column<Reading>[] = [
  { title: "When", width: 170, cell: ({ at }) => time(at) },
  { title: "Value", cell: ({ value }) => <code>{JSON.stringify(value)}</code> },
];

/** The page of the resource at an end, if it is one. */
function pageOf({ automaton, app, process }: End = {}): string | undefined {
  if (automaton) return href("automata", automaton.slice(0, automaton.lastIndexOf("/")));
  return app ? href("apps", app.name) : process && href(process.command ? "cells" : "processes", process.name);
}

export default function WireSummary({ resource }: ResourceProps) {
  const spec = specOf<{ from: End; to: End }>(resource);
  const status = statusOf<"wires">(resource);
  const [readings, setReadings] = useState<Reading[]>([]);
  useEffect(() => {
    const { value, valueAt: at } = status;
    if (at) setReadings((all) => all[0] && all[0].at >= at ? all : [{ at, value }, ...all].slice(0, readingsMax));
  }, [status.valueAt]);
  const points = readings.filter(({ value }) => typeof value !== "string")
    .map(({ at, value }) => [Date.parse(at), Number(value)] as const).reverse();
  const end = (side: "from" | "to") =>
    pageOf(spec[side]) ? <a href={pageOf(spec[side])}>{status[side]}</a> : status[side];
  const empty = <Empty title="No value yet">Values appear here while the page is open.</Empty>;
  return (
    <>
      <Section title="Ends">
        <Facts items={[["From", end("from")], ["To", end("to")]]} />
      </Section>
      <Section title="Last values">
        {points.length > 1 && <Chart label="Value" points={points} stepped />}
        <Table
          label="Last values"
          columns={columns}
          rows={readings}
          rowKey={({ at }) => at}
          rowsMax={6}
          empty={empty}
        />
        {readings.length > 0 && <small>Since this page was opened; at most one a second.</small>}
      </Section>
    </>
  );
}
