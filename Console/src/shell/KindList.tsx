import { Suspense, useState } from "react";
import plus from "bootstrap-icons/svg/plus-lg.svg";
import { filtered } from "@/data/filter";
import { go } from "@/data/route";
import { can, type Kind } from "@/data/session";
import { useLoading, useResources } from "@/data/store";
import { Button, Command, DropZone, Empty, Loading, PageFrame, ResourceTable, useCommand } from "@/ui";
import { viewOf } from "./places";

export function Filter({ text, onChange }: { text: string; onChange: (text: string) => void }) {
  return (
    <input
      type="search"
      aria-label="Filter"
      placeholder="Name, phase or label=value"
      size={26}
      value={text}
      onChange={(event) => onChange(event.target.value)}
    />
  );
}

/** The resources of one kind. */
export function KindList({ kind }: { kind: Kind }) {
  const view = viewOf(kind);
  const all = useResources(kind.kind);
  const isLoading = useLoading();
  const [text, setText] = useState("");
  const [creating, setCreating] = useState<{ files?: File[] }>();
  useCommand(["get", kind.plural]);
  const mayCreate = can("apply", kind.kind);
  const create = () => view.create ? setCreating({}) : go("apply", kind.plural);
  const empty = isLoading
    ? <Loading />
    : all.length > 0
    ? <Empty title="Nothing matches the filter" />
    : (
      <Empty title={`No ${view.title.toLowerCase()} yet`}>
        <p>{kind.summary}</p>
        {mayCreate && <p>Create one with “New”, or in a terminal:</p>}
        {mayCreate && <Command words={view.example ?? ["apply", "-f", `${kind.singular}.yaml`]} />}
      </Empty>
    );
  const actions = (
    <>
      <Filter text={text} onChange={setText} />
      {mayCreate && <Button look="primary" icon={plus} onClick={create}>New</Button>}
    </>
  );
  const table = <ResourceTable label={view.title} columns={kind.kind} rows={filtered(all, text)} empty={empty} />;
  return (
    <PageFrame title={view.title} actions={actions} fills>
      {view.takesFiles && mayCreate
        ? <DropZone className="fill" onFiles={(files) => setCreating({ files })}>{table}</DropZone>
        : table}
      <Suspense>
        {creating && view.create && <view.create {...creating} onClose={() => setCreating(undefined)} />}
      </Suspense>
    </PageFrame>
  );
}
