import { Fragment, lazy, Suspense, useState } from "react";
import refresh from "bootstrap-icons/svg/arrow-clockwise.svg";
import save from "bootstrap-icons/svg/download.svg";
import fileIcon from "bootstrap-icons/svg/file-earmark.svg";
import plus from "bootstrap-icons/svg/file-earmark-plus.svg";
import folderIcon from "bootstrap-icons/svg/folder.svg";
import trash from "bootstrap-icons/svg/trash3.svg";
import { type AgentHandle, ApiError } from "aether";
import { client } from "@/data/client";
import { useFetch } from "@/data/fetch";
import { hrefOf } from "@/data/route";
import type { ResourceProps } from "@/shell/registry";
import {
  Age,
  Button,
  bytes,
  type Column,
  counted,
  download,
  DropZone,
  Empty,
  Field,
  FileButton,
  FormDialog,
  Icon,
  Loading,
  Notice,
  perform,
  Problem,
  Table,
  toast,
  useCommand,
} from "@/ui";
import { isAwake, routeOf } from "./agent";
import { Awake } from "./Awake";
import "./agents.css";

const FileEditor = lazy(() => import("./FileEditor"));

interface Item {
  name: string;
  type: string;
  size: number;
  /** Seconds since 1970. */
  modified: number;
}

type Question = { kind: "new" } | { kind: "open" | "delete"; path: string } | {
  kind: "replace";
  files: File[];
  taken: File[];
};

/** `rest` is the folder, in the default workspace. */
export default function Files({ resource, rest }: ResourceProps & { rest: string[] }) {
  const name = resource.metadata.name;
  const agent = client.agent(name);
  const folder = rest.join("/");
  const { data, error, reload } = useFetch<{ items: Item[] }>(
    isAwake(resource) ? routeOf(resource, "files") : undefined,
    { query: { path: folder } },
  );
  const [question, ask] = useState<Question>();
  const [newName, setNewName] = useState("");
  const [uploading, setUploading] = useState<string>();
  const pathOf = (name: string) => [...rest, name].join("/");
  const command = (
    ...words: string[]
  ) => ["agent", "files", name, ...words.map((word) => word.replace(/^-(?!-(put|rm)$)/, "./-"))];
  useCommand(folder ? command(folder) : command());
  const items = data?.items.slice().sort((a, b) => Number(b.type === "directory") - Number(a.type === "directory")) ??
    [];
  const exists = (name: string) => items.some((item) => item.name === name);

  const upload = async (files: File[]) => {
    let count = 0;
    for (const file of files) {
      setUploading(`Uploading ${file.name}, ${bytes(file.size)}`);
      if (
        !await perform(command(pathOf(file.name), "--put", file.name), () => agent.writeFile(pathOf(file.name), file))
      ) break;
      count++;
    }
    setUploading(undefined);
    if (count > 0) toast(`Uploaded ${counted(count, "file")}`);
    reload();
  };
  const take = (files: File[]) => {
    const taken = files.filter((file) => exists(file.name));
    return taken.length > 0 ? ask({ kind: "replace", files, taken }) : upload(files);
  };
  const fetchFile = (name: string) =>
    perform(
      command(pathOf(name)),
      async () =>
        download(
          name,
          await (await client.fetch("GET", routeOf(resource, "file"), { query: { path: pathOf(name) } })).blob(),
        ),
    );
  const onClose = () => {
    ask(undefined);
    reload();
  };

  const columns: Column<Item>[] = [
    {
      title: "Name",
      sortBy: ({ name }) => name,
      cell: ({ name, type }) =>
        type === "directory"
          ? (
            <a className="agent-file" href={hrefOf(resource, "files", ...rest, name)}>
              <Icon icon={folderIcon} />
              {name}
            </a>
          )
          : (
            <button type="button" className="agent-file" onClick={() => ask({ kind: "open", path: pathOf(name) })}>
              <Icon icon={fileIcon} />
              {name}
            </button>
          ),
    },
    {
      title: "Size",
      sortBy: (item) => item.type === "file" ? item.size : undefined,
      width: 84,
      align: "right",
      cell: (item) => item.type === "file" ? bytes(item.size) : item.type === "link" && "link",
    },
    {
      title: "Changed",
      sortBy: (item) => -item.modified,
      width: 110,
      align: "right",
      from: 560,
      cell: (item) => <Age of={item.modified * 1000} suffix=" ago" />,
    },
    {
      title: "Actions",
      width: 100,
      align: "right",
      cell: ({ name, type }) => (
        <>
          {type !== "directory" && (
            <Button
              look="quiet"
              icon={save}
              title={`Download ${name}`}
              onClick={() => fetchFile(name)}
            />
          )}
          <Button
            look="quiet"
            icon={trash}
            title={`Delete ${name}`}
            onClick={() => ask({ kind: "delete", path: pathOf(name) })}
          />
        </>
      ),
    },
  ];
  const empty = !data ? error ? null : <Loading /> : (
    <Empty title="This folder is empty">
      <p>Drop files here to upload them.</p>
    </Empty>
  );

  return (
    <>
      <Awake resource={resource} subject="its files">
        <DropZone className="fill" onFiles={take}>
          <div className="toolbar">
            <nav className="row" aria-label="Folder">
              <a href={hrefOf(resource, "files")}>Workspace</a>
              {rest.map((part, index) => (
                <Fragment key={index}>
                  <span className="muted">/</span>
                  <a href={hrefOf(resource, "files", ...rest.slice(0, index + 1))}>{part}</a>
                </Fragment>
              ))}
            </nav>
            <div className="row actions">
              <Button icon={refresh} title="Refresh" onClick={reload} />
              <Button icon={plus} onClick={() => ask({ kind: "new" })}>New file</Button>
              <FileButton multiple onFiles={take}>Upload</FileButton>
            </div>
          </div>
          <Problem error={error} />
          {uploading && <Notice tone="busy">{uploading}</Notice>}
          <Table label="Files" columns={columns} rows={items} rowKey={(item) => item.name} empty={empty} />
        </DropZone>
      </Awake>
      {/* Outside of Awake: an edit outlasts hibernation, and saving it wakes the agent. */}
      <Suspense>
        {question?.kind === "open" && <FileEditor resource={resource} path={question.path} onClose={onClose} />}
      </Suspense>
      {question?.kind === "new" && (
        <FormDialog
          title="New file"
          submit="Create"
          command={command(pathOf(newName || "NAME"), "--put", "/dev/null")}
          onSubmit={() => createFile(agent, pathOf(newName))}
          onClose={onClose}
        >
          <Field label="Name" hint="Folders in it, as in docs/notes.md, are created.">
            <input required value={newName} onChange={({ target }) => setNewName(target.value)} />
          </Field>
        </FormDialog>
      )}
      {question?.kind === "delete" && (
        <FormDialog
          title={`Delete ${question.path}?`}
          submit="Delete"
          danger
          command={command(question.path, "--rm")}
          onSubmit={() => agent.deleteFile(question.path)}
          onClose={onClose}
        >
          <p>A folder is deleted with all that is in it.</p>
        </FormDialog>
      )}
      {question?.kind === "replace" && (
        <FormDialog
          title={`Replace ${counted(question.taken.length, "file")}?`}
          submit="Replace"
          danger
          onSubmit={() => upload(question.files)}
          onClose={onClose}
        >
          <p>The folder already has {question.taken.slice(0, 10).map((file) => file.name).join(", ")}.</p>
        </FormDialog>
      )}
    </>
  );
}

async function createFile(agent: AgentHandle, path: string): Promise<void> {
  const parts = path.split("/");
  const name = parts.pop();
  const items = await agent.listFiles(parts.join("/")).catch((error) =>
    error instanceof ApiError && error.status === 404 ? [] : Promise.reject(error)
  );
  if (items.some((item) => item.name === name)) throw new Error(`${path} already exists`);
  await agent.writeFile(path, "");
}
