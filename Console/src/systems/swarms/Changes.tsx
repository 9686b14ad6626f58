import type { Manifest, Resource } from "aether";
import { useSignal } from "@/data/signal";
import { changes as publications, resourceOf } from "@/data/store";
import { manifestOf } from "@/parts/apply/applying";
import { Changes as Fields, changesBetween } from "@/parts/Diff";
import { hasRounded } from "@/systems/resources/text";
import { Badge, Notice, Section } from "@/ui";
import { type Initiative, isLocal, type SwarmState } from "./types";

export interface TaskSpec {
  name: string;
  member?: string;
  apply?: Partial<Manifest>[];
  delete?: { kind: string; name: string; purge?: boolean }[];
  expect?: Record<string, string>;
}

interface Target {
  kind: string;
  name: string;
  purge?: boolean;
  wanted?: Partial<Manifest>;
  current?: Resource;
  expected?: string;
  /** Its task can run only on this node. */
  isPinned: boolean;
}

const shownMax = 256;

function targetsOf(task: TaskSpec): Target[] {
  const applied = (task.apply ?? []).map((wanted) => ({
    kind: String(wanted.kind),
    name: String(wanted.metadata?.name),
    wanted,
  }));
  return [...task.delete ?? [], ...applied].map((target) => ({
    ...target,
    current: resourceOf(target.kind, target.name),
    expected: task.expect?.[`${target.kind}/${target.name}`],
    isPinned: task.member !== undefined,
  }));
}

/**
 * `expected` is `none`, UID, UID/GENERATION or UID/GENERATION/HASH. The hash of the metadata is left to the daemon, which
 * closes the initiative as superseded if it differs.
 */
function isStale({ current, expected }: Target): boolean {
  if (expected === undefined) return false;
  const [uid, generation] = expected.split("/");
  if (!current) return uid !== "none";
  return uid !== current.metadata.uid ||
    (generation !== undefined && generation !== String(current.metadata.generation));
}

/** What the tasks would change among this node's resources now, where the initiative's difference may not tell. */
export function Changes(
  { tasks, initiative, state }: { tasks: TaskSpec[]; initiative: Initiative; state: SwarmState },
) {
  useSignal(publications);
  const isFromElsewhere = !isLocal(state, initiative.member);
  const addsSomething = (target: Target) => {
    if (!initiative.difference || isStale(target)) return true;
    // Without an expected version, nothing says that the resource is still as the proposer saw it.
    return (target.current !== undefined && target.expected === undefined) || (isFromElsewhere && target.isPinned);
  };
  const targets = tasks
    .filter(({ member }) => member === undefined || isLocal(state, member))
    .flatMap(targetsOf)
    .filter(addsSomething);
  if (targets.length === 0) return null;
  return (
    <Section title="Compared with this node now">
      {targets.slice(0, shownMax).map((target, at) => <Change key={at} target={target} />)}
      {targets.length > shownMax && <p>{targets.length - shownMax} more are in the proposal below.</p>}
    </Section>
  );
}

function Change({ target }: { target: Target }) {
  const { kind, name, wanted, current } = target;
  const deletion = target.purge ? "delete and purge" : "delete";
  const declared = (resource?: Partial<Manifest>) => {
    const { metadata, spec } = manifestOf({ metadata: { name }, ...resource } as Resource);
    return { metadata, spec: spec ?? {} };
  };
  const changes = wanted ? changesBetween(declared(current), declared(wanted)) : [];
  return (
    <div className="card stack">
      <div className="row">
        <Badge tone={!wanted ? "bad" : current ? "busy" : "good"}>
          {!wanted ? deletion : current ? "update" : "create"}
        </Badge>
        <strong>{kind} {name}</strong>
        {wanted && current && changes.length === 0 && <span className="muted">is already in this state</span>}
      </div>
      {isStale(target) && (
        <Notice tone="warn">On this node it has changed since this was proposed, so the task would fail here.</Notice>
      )}
      {hasRounded([wanted, current?.spec]) && (
        <Notice tone="warn">Whole numbers above 2⁵³ are rounded in this comparison. See the proposal below.</Notice>
      )}
      {changes.length > 0 && <Fields changes={changes} />}
    </div>
  );
}
