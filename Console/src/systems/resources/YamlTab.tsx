import { useEffect, useMemo, useState } from "react";
import type { Resource } from "aether";
import { kindOf, useCan } from "@/data/session";
import { fileNameOf } from "@/parts/actions";
import { hasChanged, manifestOf } from "@/parts/ApplyDialog";
import { changesBetween } from "@/parts/Diff";
import type { ResourceProps } from "@/shell/registry";
import { Button, Notice, report, toast, useCommand } from "@/ui";
import { useDraft } from "./drafts";
import { ManifestEditor } from "./ManifestEditor";
import { hasRounded, merged, textOf, yamlOf } from "./text";

export default function YamlTab({ resource: watched }: ResourceProps) {
  // The answer to an apply may come before the watch has it.
  const [applied, setApplied] = useState<Resource>();
  const resource = applied && applied.metadata.revision > watched.metadata.revision ? applied : watched;
  const { kind, metadata } = resource;
  const { draft, setDraft, note } = useDraft(`${kind}/${metadata.name}`);
  const [showsStatus, setShowsStatus] = useState(false);
  const can = useCan(resource);
  const [declared, isRounded] = useMemo(() => [textOf(resource), hasRounded(resource.spec)] as const, [
    metadata.revision,
  ]);
  const mayApply = can("apply") && !metadata.deletedAt && !isRounded;
  useCommand(["get", kindOf(kind)?.singular ?? "", metadata.name, "-o", "yaml"]);

  // Such as when a change that waited for approval has been carried out.
  useEffect(() => {
    if (draft?.text === declared) setDraft(undefined);
  }, [declared]);

  const base = draft?.base ?? resource;
  const edit = (text: string) => setDraft(text === declared ? undefined : { text, base: { ...base, status: {} } });
  function merge() {
    try {
      const { text, conflicts } = merged(draft?.text ?? declared, base, resource);
      setDraft({ text, base: { ...resource, status: {} } });
      if (conflicts.length > 0) toast(`Both changed ${conflicts.join(", ")}; your values are kept.`, "warn");
    } catch (error) {
      report(error);
    }
  }
  const tools = (
    <>
      <Button aria-pressed={showsStatus} onClick={() => setShowsStatus(!showsStatus)}>With status</Button>
      {draft && <Button onClick={() => setDraft(undefined)}>Discard changes</Button>}
      <span className="muted">{note}</span>
    </>
  );
  const maker = metadata.annotations?.["aether/made-by"];
  return (
    <ManifestEditor
      // Undo must not lead from one view into the other.
      key={String(showsStatus)}
      label={`YAML of ${metadata.name}`}
      text={showsStatus ? yamlOf(resource) : draft?.text ?? declared}
      onChange={mayApply && !showsStatus ? edit : undefined}
      fileName={fileNameOf(resource)}
      canApply={!!draft && mayApply && !showsStatus}
      base={base}
      tools={tools}
      onApplied={([stored]) => {
        setApplied(stored);
        setDraft(undefined);
        toast(`Applied ${metadata.name}`);
      }}
    >
      {isRounded && (
        <Notice tone="warn">
          Browsers round whole numbers above 2⁵³, and it has one. Change it with the command line.
        </Notice>
      )}
      {maker && mayApply && <Notice>It is made and replaced by {maker}; lasting changes belong there.</Notice>}
      {hasChanged(base, resource) && (
        <Notice tone="warn">
          It was changed while you were editing:{" "}
          {changesBetween(manifestOf(base), manifestOf(resource)).slice(0, 8).map(({ path }) => path).join(", ") ||
            "no field differs now"}.
          <div className="row">
            <Button onClick={merge}>Merge into my text</Button>
          </div>
        </Notice>
      )}
    </ManifestEditor>
  );
}
