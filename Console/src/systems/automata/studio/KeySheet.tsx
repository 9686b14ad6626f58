import { Fragment } from "react";
import { Dialog, Section } from "@/ui";
import { commands, otherKeys, spelled } from "./commands";

function Keys({ title, rows }: { title: string; rows: string[][] }) {
  return (
    <Section title={title}>
      <dl className="studio-keys">
        {rows.map(([name, keys]) => (
          <Fragment key={name}>
            <dt>{name}</dt>
            <dd>{spelled(keys).split(" ").map((key) => <kbd key={key}>{key}</kbd>)}</dd>
          </Fragment>
        ))}
      </dl>
    </Section>
  );
}

export function KeySheet({ onClose }: { onClose: () => void }) {
  const rows = (anywhere: boolean) =>
    Object.values(commands).filter((command) => !!command.anywhere === anywhere).map((
      { title, keys },
    ) => [title, keys[0]]);
  return (
    <Dialog title="Keys of the studio" wide onClose={onClose}>
      <div className="columns">
        <Keys title="In the graph" rows={[...otherKeys.graph, ...rows(false)]} />
        <div className="stack">
          <Keys title="Everywhere" rows={rows(true)} />
          <Keys title="In text and scripts" rows={otherKeys.text} />
        </div>
      </div>
    </Dialog>
  );
}
