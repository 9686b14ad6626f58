import type { Manifest, Resource } from "aether";
import { useResource } from "@/data/store";
import { manifestOf } from "@/parts/apply/applying";
import { Changes as Fields, changesBetween } from "@/parts/Diff";
import { Badge, Notice, Section } from "@/ui";

export interface TaskSpec {
  name: string;
  apply?: Partial<Manifest>[];
  delete?: { kind: string; name: string }[];
  expect?: Record<string, string>;
}

const shownMax = 256;

/** What the tasks would change among this node's resources. */
export function Changes({ tasks }: { tasks: TaskSpec[] }) {
  const targets = tasks.flatMap((task) =>
    [
      ...task.delete ?? [],
      ...(task.apply ?? []).map((wanted) => ({
        kind: String(wanted.kind),
        name: String(wanted.metadata?.name),
        wanted,
      })),
    ].map((target) => ({ ...target, expected: task.expect?.[`${target.kind}/${target.name}`] }))
  );
  if (targets.length === 0) return null;
  return (
    <Section title="Changes if it is approved">
      {targets.slice(0, shownMax).map((target, at) => <Change key={at} {...target} />)}
      {targets.length > shownMax && <p>{targets.length - shownMax} more are in the proposal below.</p>}
    </Section>
  );
}

function Change(
  { kind, name, wanted, expected }: { kind: string; name: string; wanted?: Partial<Manifest>; expected?: string },
) {
  const current = useResource(kind, name);
  const { uid, generation } = current?.metadata ?? { uid: "none" };
  const declared = (resource?: Partial<Manifest>) => {
    const { metadata, spec } = manifestOf({ metadata: { name }, ...resource } as Resource);
    return { metadata, spec: spec ?? {} };
  };
  const changes = wanted ? changesBetween(declared(current), declared(wanted)) : [];
  return (
    <div className="card stack">
      <div className="row">
        <Badge tone={!wanted ? "bad" : current ? "busy" : "good"}>
          {!wanted ? "delete" : current ? "update" : "create"}
        </Badge>
        <strong>{kind} {name}</strong>
        {wanted && current && changes.length === 0 && <span className="muted">is already in this state</span>}
      </div>
      {expected !== undefined && expected !== uid && expected !== `${uid}/${generation}` && (
        <Notice tone="warn">On this node it has changed since this was proposed, so the task would fail here.</Notice>
      )}
      {changes.length > 0 && <Fields changes={changes} />}
    </div>
  );
}
