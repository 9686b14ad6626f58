import { useState } from "react";
import type { Value, VariableDescription } from "aether/engine";
import { Chart, type ChartProps, Empty, Facts, number } from "@/ui";
import { valueText } from "./words";

export interface Shown {
  name: string;
  type: VariableDescription["type"];
  value: Value;
}

const shownMax = 24;
const flag = (value: number) => String(value !== 0);

/** The first variables whose names contain the filter's text, outputs first, and the field for that text. */
export function useFilter<Item extends { name: string; direction: string }>(all: readonly Item[]) {
  const [text, setText] = useState("");
  const found = ["output", "input", "internal"].flatMap((direction) =>
    all.filter((each) => each.direction === direction && each.name.toLowerCase().includes(text.toLowerCase()))
  );
  const field = all.length > 8 && (
    <>
      <input
        type="search"
        aria-label="Filter variables"
        placeholder="Filter variables"
        value={text}
        onChange={({ target }) => setText(target.value)}
      />
      {found.length > shownMax && <span className="muted">{shownMax} of {number(found.length)}</span>}
    </>
  );
  return { shown: found.slice(0, shownMax), field };
}

interface ValuesProps extends Pick<ChartProps, "range" | "cursor"> {
  shown: readonly Shown[];
  points: (name: string) => ChartProps["points"] | undefined;
}

/** Numbers and booleans as charts; texts as they are now. */
export function Values({ shown, points, range, cursor }: ValuesProps) {
  if (shown.length === 0) return <Empty title="No variables">Inputs, outputs and variables appear here.</Empty>;
  const charted = shown.map((each) => ({ ...each, points: points(each.name) }));
  const texts = charted.filter((each) => !each.points);
  return (
    <div className="sim-scroll stack" tabIndex={0} role="group" aria-label="Values">
      <div className="charts">
        {charted.map(({ name, type, points }) =>
          points && (
            <Chart
              key={name}
              label={name}
              stepped
              height={40}
              fromZero={type === "bool"}
              format={type === "bool" ? flag : number}
              {...{ points, range, cursor }}
            />
          )
        )}
      </div>
      {texts.length > 0 && (
        <Facts items={texts.map(({ name, value }) => [name, <code key={name}>{valueText(value)}</code>])} />
      )}
    </div>
  );
}
