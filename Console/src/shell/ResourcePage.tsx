import { Suspense, useEffect, useState } from "react";
import trash from "bootstrap-icons/svg/trash3.svg";
import type { Resource } from "aether";
import { client } from "@/data/client";
import { useLive } from "@/data/live";
import { go, href, hrefOf } from "@/data/route";
import { type Kind, useCan } from "@/data/session";
import { useRepresentatives } from "@/data/status";
import { useLoading, useResource } from "@/data/store";
import { Button, Empty, FormDialog, Loading, PageFrame, perform, Phase } from "@/ui";
import { deletionEffect, trashNote, usesTrash } from "./deletion";
import { viewOf } from "./places";
import { type Action, registry, type Tab } from "./registry";
import { StatusTab } from "./StatusTab";
import { actionsOf, tabsOf } from "./verbs";

export function ResourcePage({ kind, name, rest }: { kind: Kind; name: string; rest: string[] }) {
  const resource = useResource(kind.kind, name);
  const isLoading = useLoading();
  if (resource) return <Found key={resource.metadata.uid} kind={kind} resource={resource} rest={rest} />;
  if (isLoading) return <Loading />;
  return (
    <PageFrame title={name}>
      <Empty title={`There is no ${kind.singular} of this name`}>
        <p>
          It was deleted, belongs to another owner, or is not among those that you may read. It appears here when it is
          created.
        </p>
        <a href={href(kind.plural)}>Go to all {viewOf(kind).title.toLowerCase()}</a>
      </Empty>
    </PageFrame>
  );
}

function deletion(kind: Kind, doomed: Resource): Action {
  const effect = deletionEffect(kind.kind, doomed);
  return {
    title: "Delete",
    icon: trash,
    needs: "delete",
    when: (resource) => !resource.metadata.deletedAt,
    confirm: usesTrash(kind.kind, doomed) ? `${effect} ${trashNote}` : effect,
    command: (resource) => ["delete", kind.singular, resource.metadata.name],
    run: (resource) => client.delete(kind.plural, resource.metadata.name).then(() => go(kind.plural)),
  };
}

const statusTab: Tab = { path: "status", title: "Status", component: StatusTab };

function Found({ kind, resource, rest }: { kind: Kind; resource: Resource; rest: string[] }) {
  const view = viewOf(kind);
  const can = useCan(resource);
  const [open, setOpen] = useState<Action>();
  useLive([resource]);
  useRepresentatives(kind.kind);
  const applies = (part: Tab | Action) => (!part.needs || can(part.needs)) && (part.when?.(resource) ?? true);
  const tabs = [statusTab, ...tabsOf(kind, view), ...registry.tabs].filter(applies);
  const tab = tabs.find((each) => each.path === rest[0]) ?? statusTab;
  const start = (action: Action) =>
    "run" in action && !action.confirm
      ? perform(action.command(resource), () => action.run(resource))
      : setOpen(action);
  const title = (
    <>
      <a className="crumb" href={href(kind.plural)}>{view.title} /</a> {resource.metadata.name}
    </>
  );
  const buttons = [...actionsOf(kind, view), deletion(kind, resource)].filter(applies).map((action) => (
    <Button
      key={action.title}
      icon={action.icon}
      onClick={() => start(action)}
    >
      {action.title}
    </Button>
  ));
  // A button such as Stop goes once it has worked, and the focus with it.
  useEffect(() => {
    if (document.activeElement === document.body) document.querySelector("main")?.focus();
  }, [buttons.map(({ key }) => key).join()]);
  return (
    <PageFrame title={title} beside={<Phase resource={resource} />} actions={buttons} fills>
      <Suspense>{view.warnings && <view.warnings resources={[resource]} />}</Suspense>
      <nav className="tabs" aria-label="Views">
        {tabs.map((each) => (
          <a key={each.path} href={hrefOf(resource, each.path)} aria-current={each === tab ? "page" : undefined}>
            {each.title}
          </a>
        ))}
      </nav>
      <Suspense fallback={<Loading />}>
        <tab.component key={tab.path} resource={resource} rest={rest.slice(1)} />
      </Suspense>
      <Suspense>
        {open && <ActionDialog action={open} resource={resource} onClose={() => setOpen(undefined)} />}
      </Suspense>
    </PageFrame>
  );
}

function ActionDialog({ action, resource, onClose }: { action: Action; resource: Resource; onClose: () => void }) {
  if ("dialog" in action) return <action.dialog resource={resource} onClose={onClose} />;
  return (
    <FormDialog
      title={`${action.title} ${resource.metadata.name}?`}
      submit={action.title}
      danger
      command={action.command(resource)}
      onSubmit={() => action.run(resource)}
      onClose={onClose}
    >
      <p>{action.confirm}</p>
    </FormDialog>
  );
}
