import { useMemo } from "react";
import type { TraceLine } from "aether/engine";
import { type Column, Empty, number, Table } from "@/ui";
import { clock, lineText } from "./words";

const tones: Partial<Record<string, string>> = { error: "bad", fault: "warn", fault_state: "warn", silent: "warn" };

/** The latest lines of a trace, newest first, without the jumps of a node's clock. With `onSeek`, their ticks lead there. */
export function Events({ lines, onSeek }: { lines: readonly TraceLine[]; onSeek?: (tick: number) => void }) {
  const columns = useMemo((): Column<TraceLine>[] => [
    {
      title: "Tick",
      width: 110,
      cell: ({ tick }) =>
        onSeek
          ? <button type="button" className="sim-link" onClick={() => onSeek(tick)}>{number(tick)}</button>
          : number(tick),
    },
    { title: "Time", width: 130, from: 560, cell: ({ t }) => clock(t) },
    { title: "Kind", width: 90, cell: ({ kind }) => <span className={tones[kind] ?? "muted"}>{kind}</span> },
    { title: "What", cell: (line) => <code title={lineText(line)}>{lineText(line)}</code> },
  ], [onSeek]);
  return (
    <Table
      label="Events"
      columns={columns}
      rows={lines.filter(({ kind }) => kind !== "clock").reverse()}
      rowKey={(_, index) => index}
      empty={<Empty title="Nothing has happened yet">Transitions, values, logs and errors appear here.</Empty>}
    />
  );
}
