import { useEffect, useState } from "react";
import plusIcon from "bootstrap-icons/svg/plus-lg.svg";
import trashIcon from "bootstrap-icons/svg/trash.svg";
import type { Resource } from "aether";
import { go, href } from "@/data/route";
import { can } from "@/data/session";
import { useResources } from "@/data/store";
import {
  Age,
  Button,
  type Column,
  counted,
  DropZone,
  Empty,
  FileButton,
  FormDialog,
  PageFrame,
  Phase,
  Section,
  Table,
} from "@/ui";
import { Ask } from "./Ask";
import type { Draft } from "./drafts";
import { examples } from "./examples";
import { importFiles } from "./importing";
import { allDrafts, createDraft, deleteDraft } from "./OpenDraft";
import type { Question } from "./questions";
import { automatonTemplate, fileStem, systemTemplate } from "./templates";

function creation(kind: "automaton" | "system"): Question {
  return {
    title: `New ${kind}`,
    submit: "Create",
    inputs: () => [{ key: "name", label: "Name", placeholder: kind }],
    run: ({ name }) => {
      const main = `${fileStem(name)}.yaml`;
      const first = main === "first.yaml" ? "second" : "first";
      const files = kind === "automaton"
        ? { [main]: automatonTemplate(name) }
        : { [main]: systemTemplate(name, [[first, `${first}.yaml`]]), [`${first}.yaml`]: automatonTemplate(first) };
      go("studio", createDraft(main, files));
    },
  };
}

const runningColumns: Column<Resource>[] = [
  { title: "Name", cell: ({ metadata: { name } }) => <a href={href("studio", "resource", name)}>{name}</a> },
  { title: "Phase", width: 120, cell: (resource) => <Phase resource={resource} /> },
  { title: "Age", width: 90, align: "right", cell: ({ metadata }) => <Age of={metadata.createdAt} /> },
];

export function Start() {
  const [drafts, setDrafts] = useState(allDrafts);
  const [question, setQuestion] = useState<Question>();
  const [doomed, setDoomed] = useState<Draft>();
  const running = useResources("Automaton");
  const refresh = () => setDrafts(allDrafts());
  useEffect(() => {
    addEventListener("storage", refresh);
    return () => removeEventListener("storage", refresh);
  }, []);
  const columns: Column<Draft>[] = [
    { title: "Draft", cell: ({ id, main }) => <a href={href("studio", id)}>{main}</a>, sortBy: ({ main }) => main },
    { title: "Deployed as", from: 600, cell: ({ origin }) => origin?.name },
    { title: "Files", from: 600, width: 70, align: "right", cell: ({ files }) => Object.keys(files).length },
    {
      title: "Changed",
      width: 100,
      align: "right",
      cell: ({ changed }) => <Age of={changed} suffix=" ago" />,
      sortBy: ({ changed }) => -changed,
    },
    {
      title: "Delete",
      width: 70,
      align: "right",
      cell: (draft) => (
        <Button
          look="quiet"
          icon={trashIcon}
          title={`Delete ${draft.main}`}
          onClick={() => setDoomed(draft)}
        />
      ),
    },
  ];
  return (
    <DropZone className="fill" onFiles={importFiles}>
      <PageFrame
        title="Studio"
        actions={
          <>
            <FileButton multiple onFiles={importFiles}>Import</FileButton>
            <Button icon={plusIcon} onClick={() => setQuestion(creation("system"))}>New system</Button>
            <Button icon={plusIcon} look="primary" onClick={() => setQuestion(creation("automaton"))}>
              New automaton
            </Button>
          </>
        }
      >
        <Section title="Drafts in this browser">
          <Table
            label="Drafts"
            columns={columns}
            rows={drafts}
            rowKey={({ id }) => id}
            rowsMax={10}
            empty={
              <Empty title="No drafts yet">
                <p>
                  Begin a new automaton, open an example, or drop files here: YAML, JSON, artifacts, projects of
                  Aetherium Automata, SCXML, XState.
                </p>
              </Empty>
            }
          />
        </Section>
        <Section title="Examples">
          <div className="studio-examples">
            {examples.map(({ name, summary, files }) => (
              <button
                key={name}
                type="button"
                className="card"
                onClick={() => go("studio", createDraft(`${name}.yaml`, files))}
              >
                <strong>{name}</strong> <span className="muted">{summary}</span>
              </button>
            ))}
          </div>
        </Section>
        {can("get", "Automaton") && (
          <Section title="On this node">
            <Table
              label="Automata"
              columns={runningColumns}
              rows={running}
              rowKey={({ metadata }) => metadata.uid}
              rowsMax={10}
              empty={<Empty title="No automata">What you deploy appears here, and can be opened as a draft.</Empty>}
            />
          </Section>
        )}
      </PageFrame>
      {question && <Ask question={question} onClose={() => setQuestion(undefined)} />}
      {doomed && (
        <FormDialog
          title={`Delete ${doomed.main}`}
          submit="Delete"
          danger
          onSubmit={() => Promise.resolve(deleteDraft(doomed.id)).then(refresh)}
          onClose={() => setDoomed(undefined)}
        >
          <p>
            The draft and its {counted(Object.keys(doomed.files).length, "file")}{" "}
            are removed from this browser. What is deployed keeps running.
          </p>
        </FormDialog>
      )}
    </DropZone>
  );
}
