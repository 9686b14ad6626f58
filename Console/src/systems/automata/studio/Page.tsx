import { useEffect, useMemo, useState } from "react";
import type { Resource } from "aether";
import { client } from "@/data/client";
import { href } from "@/data/route";
import { Empty, Loading, PageFrame, Problem } from "@/ui";
import { sourceOf } from "../import/read";
import { Editor } from "./Editor";
import { ImportNotes } from "./importing";
import { allDrafts, createDraft, openDraft } from "./OpenDraft";
import { draftOfLink } from "./sharing";
import { Start } from "./Start";
import { fileStem } from "./templates";
import "./studio.css";

/** The draft that was made of this version of a resource, or else a new one. */
async function draftOf(name: string): Promise<string> {
  const resource = await client.request<Resource>("GET", `/v1/automata/${encodeURIComponent(name)}`);
  const { uid, generation, revision } = resource.metadata;
  const isSame = ({ metadata }: Resource) => metadata.uid === uid && metadata.generation === generation;
  const known = allDrafts().find(({ origin }) => origin?.resources.some(isSame));
  const main = `${fileStem(name)}.yaml`;
  return known?.id ??
    createDraft(main, { [main]: await sourceOf(resource) }, {
      name,
      revision: String(revision),
      resources: [resource],
    });
}

/** Goes on to the draft that `find` finds or makes. */
function Redirect({ name, find }: { name: string; find: (name: string) => Promise<string> }) {
  const [error, setError] = useState<unknown>();
  useEffect(() => {
    const here = location.hash;
    find(name).then((id) => location.hash === here && location.replace(href("studio", id)), setError);
  }, [name]);
  return <PageFrame title="Studio">{error ? <Problem error={error} /> : <Loading />}</PageFrame>;
}

function FromDraft({ id }: { id: string }) {
  const open = useMemo(() => openDraft(id), [id]);
  if (open) return <Editor open={open} />;
  return (
    <PageFrame title="Studio">
      <Empty title="This browser has no such draft">
        <p>
          Drafts stay in the browser in which they were written. To pass one on, use Share there.{" "}
          <a href={href("studio")}>Go to the drafts</a>
        </p>
      </Empty>
    </PageFrame>
  );
}

/** `#/studio`, `#/studio/DRAFT`, `#/studio/resource/NAME` and `#/studio/shared/CONTENT`. */
export default function Page({ rest: [id, name] }: { rest: string[] }) {
  const find = id === "resource" ? draftOf : id === "shared" ? draftOfLink : undefined;
  return (
    <>
      {!id ? <Start /> : find ? <Redirect key={name} name={name} find={find} /> : <FromDraft key={id} id={id} />}
      <ImportNotes />
    </>
  );
}
