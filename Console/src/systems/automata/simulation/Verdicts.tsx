import { useMemo, useState } from "react";
import type { Verdict } from "aether/engine";
import { Badge, type Column, Empty, number, Problem, Table } from "@/ui";
import type { Part } from "../graph/highlights";
import type { Playback } from "./playback";
import { useSampled } from "./sampled";
import { qualified, verdictText } from "./words";

interface Row {
  automaton: string;
  name: string;
  from: string;
  to: string;
  verdict: Verdict;
}

interface VerdictsProps {
  playback: Playback;
  selection?: Part;
  onSelect: (part: Part) => void;
}

/** Why each transition was or was not taken in the current tick. That of the selected one is shown in full. */
export function Verdicts({ playback, selection, onSelect }: VerdictsProps) {
  const [showsAll, setShowsAll] = useState(false);
  const { value, error } = useSampled(playback, (simulation) => ({
    tick: simulation.view.tick,
    verdicts: simulation.explain(),
  }));
  const columns = useMemo((): Column<Row>[] => [
    {
      title: "Transition",
      width: 160,
      cell: ({ automaton, name }) => (
        <button
          type="button"
          className="sim-link"
          onClick={() => onSelect({ kind: "transition", name, automaton: automaton || undefined })}
        >
          {qualified(automaton, name)}
        </button>
      ),
    },
    { title: "States", width: 170, from: 820, cell: ({ from, to }) => `${from} → ${to}` },
    {
      title: "Verdict",
      width: 140,
      cell: ({ verdict, from }) => {
        const [tone, title] = verdictText(verdict, from);
        return <Badge tone={tone}>{title}</Badge>;
      },
    },
    {
      title: "Because",
      cell: ({ verdict, from }) => {
        const detail = verdictText(verdict, from)[2];
        return <code title={detail}>{detail}</code>;
      },
    },
  ], [onSelect]);
  if (error) return <Problem error={error} />;
  if (!value) return null;
  if (value.verdicts.length === 0) {
    return <Empty title="No tick yet">Step or run to see why each transition is taken or not.</Empty>;
  }

  const isSelected = (row: Row) =>
    selection?.kind === "transition" && [row.name, row.name.split("@")[0]].includes(selection.name) &&
    (!row.automaton || row.automaton === selection.automaton);
  const all = playback.simulation.about.automata.flatMap(({ id, transitions }, part) =>
    transitions.map((transition, at) => ({ ...transition, automaton: id, verdict: value.verdicts[part][at] }))
  );
  const rows = all.filter((row) => showsAll || row.verdict.reason !== "sourceInactive");
  const selected = rows.find(isSelected) ?? all.find(isSelected);
  return (
    <>
      <div className="row sim-note">
        <span className="muted">In tick {number(value.tick)}</span>
        <label className="check actions">
          <input type="checkbox" checked={showsAll} onChange={({ target }) => setShowsAll(target.checked)} />
          Also from inactive states
        </label>
      </div>
      {selected && (
        <p className="sim-note" role="note">
          <strong>{qualified(selected.automaton, selected.name)}</strong>:{" "}
          {verdictText(selected.verdict, selected.from).slice(1).filter(Boolean).join(": ")}
        </p>
      )}
      <Table label="Verdicts" columns={columns} rows={rows} rowKey={(row) => qualified(row.automaton, row.name)} />
    </>
  );
}
