import { specOf } from "@/data/status";
import { UsedBy } from "@/parts/UsedBy";
import type { ResourceProps } from "@/shell/registry";
import { bytes, Empty, Facts, Section } from "@/ui";

type Values = Record<string, string>;

/** The YAML has all of it. */
function beginning(text: string): string {
  const shown = text.slice(0, 1000).split("\n").slice(0, 12).join("\n");
  return shown.length < text.trimEnd().length ? `${shown}…` : shown;
}

export default function ConfigSummary({ resource }: ResourceProps) {
  const { data = {}, binary = {} } = specOf<{ data: Values; binary: Values }>(resource);
  const items = [
    ...Object.entries(data).map(([name, text]) => [name, beginning(text)]),
    ...Object.entries(binary).map((
      [name, base64],
    ) => [name, `${bytes(base64.replace(/=/g, "").length * 3 >> 2)}, binary`]),
  ];
  return (
    <>
      <Section title="Values">
        {items.length === 0 && <Empty title="No values">Add them below data in the YAML.</Empty>}
        <Facts
          items={items.map(([name, text]) => [name, <pre key={name} style={{ whiteSpace: "pre-wrap" }}>{text}</pre>])}
        />
      </Section>
      <UsedBy resource={resource} />
    </>
  );
}
