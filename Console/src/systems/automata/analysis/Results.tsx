import { useEffect, useMemo, useState } from "react";
import { Badge, type Column, Table } from "@/ui";
import type { PanelProps } from "../studio/context";
import { type Finding, findingsOf, markingAfter, marksOf } from "./findings";
import { NetView } from "./NetView";
import { PathPlayer } from "./PathPlayer";
import type { Answer } from "./worker";

/** The findings, the path to the chosen one, and the net with the marking at a step of that path. */
export function Results({ analysis, layout, studio, visible }: Answer & PanelProps) {
  const { net } = analysis;
  const isSystem = studio.model?.kind === "system";
  const findings = useMemo(() => findingsOf(analysis, isSystem), [analysis, isSystem]);
  const [chosen, choose] = useState<{ key?: string; taken?: number }>({});
  const finding = findings.find(({ key }) => key === chosen.key) ?? findings[0];
  const taken = Math.min(chosen.taken ?? Infinity, finding.path.length);
  const marking = useMemo(() => markingAfter(net, finding.path.slice(0, taken)), [finding, taken]);
  const fired: number | undefined = finding.path[taken - 1];

  useEffect(() => {
    if (!visible) return;
    const { highlights } = studio;
    const before = highlights.get();
    const marks = { ...marksOf(net, marking, fired, isSystem), flagged: finding.parts };
    highlights.set(marks);
    return () => {
      // The marks of another panel come back, unless it has set new ones since.
      const isOwn = highlights.get().active === marks.active;
      highlights.set({ flagged: [], ...isOwn && { active: before.active, fired: before.fired } });
    };
  }, [visible, marking, studio.highlights]);

  const columns: Column<Finding>[] = [
    {
      title: "Finding",
      cell: ({ key, title }) => (
        <button
          type="button"
          className="analysis-row"
          aria-current={key === finding.key}
          title={title}
          onClick={() => choose({ key })}
        >
          {title}
        </button>
      ),
    },
    { title: "Result", width: 108, cell: ({ tone, verdict }) => <Badge tone={tone}>{verdict}</Badge> },
  ];
  return (
    <div className="analysis-results">
      <div className="fill">
        <Table label="Findings" columns={columns} rows={findings} rowKey={(_, index) => index} />
      </div>
      <section className="fill" aria-label="Chosen finding">
        <div className="analysis-explanation" tabIndex={0}>
          <h3>{finding.title}</h3>
          <p>{finding.explanation}</p>
          {!finding.path.length && (
            <details>
              <summary>What the analysis assumes</summary>
              <ul>{analysis.assumptions.map((text) => <li key={text}>{text}</li>)}</ul>
            </details>
          )}
        </div>
        {finding.path.length > 0 && (
          <PathPlayer
            key={finding.key}
            steps={finding.steps}
            taken={taken}
            setTaken={(taken) => choose({ key: finding.key, taken })}
            visible={visible}
          />
        )}
      </section>
      <NetView {...{ net, layout, marking, fired }} flagged={finding.places} />
    </div>
  );
}
