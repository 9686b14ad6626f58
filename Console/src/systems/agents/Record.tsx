import { useMemo, useState } from "react";
import back from "bootstrap-icons/svg/arrow-counterclockwise.svg";
import bookmark from "bootstrap-icons/svg/bookmark-plus.svg";
import fork from "bootstrap-icons/svg/diagram-2.svg";
import save from "bootstrap-icons/svg/download.svg";
import { client } from "@/data/client";
import { useFetch } from "@/data/fetch";
import { can } from "@/data/session";
import type { ResourceProps } from "@/shell/registry";
import {
  Badge,
  Button,
  type Column,
  download,
  Empty,
  Loading,
  Notice,
  perform,
  Problem,
  Table,
  time,
  useCommand,
} from "@/ui";
import { type Checkpoint, hasOwnRuntime, isAwake, routeOf, type Usage } from "./agent";
import { Awake } from "./Awake";
import { DeleteCheckpoint, RollBack, TakeCheckpoint } from "./Checkpoints";
import Fork from "./Fork";
import { type Moment, momentsOf, turnAt, useRecord } from "./timeline";
import { TurnView } from "./TurnView";
import "./agents.css";

export default function Record({ resource }: ResourceProps) {
  const { name, revision } = resource.metadata;
  const [dialog, setDialog] = useState<{ kind: "take" | "back" | "fork" | "delete"; checkpoint: string }>();
  const [chosen, choose] = useState<string>();
  const [round, setRound] = useState(0);
  const isReadable = isAwake(resource) && !hasOwnRuntime(resource);
  // Neither of these counts as use of the agent, as reading the record does.
  const usage = useFetch<Usage>(routeOf(resource, "usage"), {
    version: revision,
    every: isReadable ? 5000 : undefined,
  });
  const checkpoints = useFetch<{ items: Checkpoint[] }>(routeOf(resource, "checkpoints"), {
    version: `${revision} ${round}`,
  });
  const version = `${usage.data?.recordSeq} ${usage.data?.turns} ${round}`;
  const { entries, isCut, error } = useRecord(isReadable ? routeOf(resource, "record") : undefined, version);
  const moments = useMemo(() => momentsOf(entries ?? [], checkpoints.data?.items ?? []), [entries, checkpoints.data]);
  const newestFirst = useMemo(() => moments.slice().reverse(), [moments]);
  const found = moments.findIndex(({ key }) => key === chosen);
  const index = found < 0 ? moments.length - 1 : found;
  const moment: Moment | undefined = moments[index];
  const turn = useMemo(() => turnAt(entries ?? [], moment?.seq ?? 0), [entries, moment?.seq]);
  const checkpoint = moments.slice(0, index + 1).filter((each) => each.checkpoint).at(-1)?.checkpoint;
  const command = ["agent", "record", name];
  useCommand(command);

  const columns: Column<Moment>[] = [
    {
      title: "Time",
      width: 112,
      cell: (row) => (
        <Button
          look="quiet"
          title={time(row.time)}
          aria-pressed={row.key === moment?.key}
          onFocus={() => choose(row.key)}
          onClick={() => choose(row.key)}
        >
          {time(row.time).slice(11)}
        </Button>
      ),
    },
    { title: "Entry", width: 112, cell: (row) => <Badge tone={row.tone}>{row.title}</Badge> },
    { title: "Content", cell: (row) => row.text },
  ];
  const saveRecord = async () =>
    download(`${name}.jsonl`, await (await client.fetch("GET", routeOf(resource, "record"))).blob());
  const open = (kind: "take" | "back" | "fork" | "delete") => () => setDialog({ kind, checkpoint: checkpoint ?? "" });
  const onClose = () => {
    setDialog(undefined);
    setRound(round + 1);
  };

  return (
    <div className="fill">
      <div className="toolbar">
        <Scrubber moments={moments} index={index} onChange={choose} />
        <div className="row actions">
          <Button icon={bookmark} onClick={open("take")}>Take a checkpoint</Button>
          {isReadable && (
            <Button
              icon={save}
              title="Download the record"
              onClick={() => perform(command, saveRecord)}
            />
          )}
        </div>
      </div>
      <Problem error={error ?? checkpoints.error} />
      {isCut && <Notice>The oldest entries are left out here. The download has all of them.</Notice>}
      {moment && !entries && !isAwake(resource) && (
        <Notice>Only its checkpoints can be shown while it is not awake.</Notice>
      )}
      {!moment
        ? (
          <Awake resource={resource} subject="its record">
            {isReadable && !entries && !error ? <Loading /> : (
              <Empty title="Nothing is recorded yet">
                <p>
                  Prompts, answers and tool calls appear here. Take a checkpoint to be able to come back to this moment.
                </p>
              </Empty>
            )}
          </Awake>
        )
        : (
          <div className="agent-record">
            <div
              className="fill"
              onClick={({ target }) => (target as Element).closest("tr")?.querySelector("button")?.focus()}
            >
              <Table label="Record" columns={columns} rows={newestFirst} rowKey={(row) => row.key} />
            </div>
            <section className="stack" aria-label="Moment" tabIndex={0}>
              <h2>
                {moment.title} {moment.checkpoint} <small>{time(moment.time)}</small>
              </h2>
              {checkpoint
                ? (
                  <div className="row">
                    <Button icon={back} onClick={open("back")}>Go back to {checkpoint}</Button>
                    {can("apply", "Agent") && <Button icon={fork} onClick={open("fork")}>Fork from {checkpoint}
                    </Button>}
                    {moment.checkpoint && <Button onClick={open("delete")}>Delete checkpoint</Button>}
                  </div>
                )
                : <p className="muted">An agent can go back to checkpoints, and there is none up to this moment.</p>}
              {turn && <TurnView key={turn.seq} turn={turn} partsMax={4} />}
            </section>
          </div>
        )}
      {dialog?.kind === "take" && (
        <TakeCheckpoint resource={resource} existing={checkpoints.data?.items ?? []} onClose={onClose} />
      )}
      {dialog?.kind === "back" && <RollBack resource={resource} checkpoint={dialog.checkpoint} onClose={onClose} />}
      {dialog?.kind === "delete" && (
        <DeleteCheckpoint resource={resource} checkpoint={dialog.checkpoint} onClose={onClose} />
      )}
      {dialog?.kind === "fork" && <Fork resource={resource} start={dialog.checkpoint} onClose={onClose} />}
    </div>
  );
}

const marksMax = 200;

/** A slider over the moments, with marks for prompts, checkpoints and failures. */
function Scrubber({ moments, index, onChange }: { moments: Moment[]; index: number; onChange: (key: string) => void }) {
  const marks = useMemo(() => {
    const places = new Map<string, { left: string; tone: string }>();
    moments.forEach(({ tone }, at) => {
      const left = `${Math.round(at / (moments.length - 1) * marksMax) * 100 / marksMax}%`;
      if (tone !== "idle") places.set(tone + left, { left, tone });
    });
    return [...places].map(([key, { left, tone }]) => <i key={key} className={tone} style={{ left }} />);
  }, [moments]);
  if (moments.length < 2) return null;
  return (
    <div className="agent-scrubber">
      <div aria-hidden>{marks}</div>
      <input
        type="range"
        aria-label="Timeline"
        aria-valuetext={`${moments[index].title}, ${time(moments[index].time)}`}
        max={moments.length - 1}
        value={index}
        onChange={({ target }) => onChange(moments[target.valueAsNumber].key)}
      />
    </div>
  );
}
