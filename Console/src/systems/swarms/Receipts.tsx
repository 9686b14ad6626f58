import { useEffect, useState } from "react";
import { type ReceiptMember, type ReceiptVerdict, verifyReceipt } from "aether/engine";
import { utf8 } from "@/data/bytes";
import { client } from "@/data/client";
import { loadEngine } from "@/systems/automata/engine";
import {
  Badge,
  Button,
  type Column,
  Command,
  Dialog,
  download,
  DropZone,
  Empty,
  Facts,
  Field,
  FileButton,
  Notice,
  number,
  PageFrame,
  report,
  Table,
  useCommand,
} from "@/ui";
import { Cut, Pending, Word } from "./pieces";
import type { SwarmState } from "./types";

const bytesMax = 16 << 20;

/** Checks a file, in the page alone. */
export default function Receipts() {
  const [file, setFile] = useState<{ name: string; content: Uint8Array }>();
  const [typed, setTyped] = useState("");
  const fingerprint = typed.trim() || undefined;
  useCommand(["swarm", "verify", file?.name ?? "receipt.json", ...fingerprint ? ["--fingerprint", fingerprint] : []]);
  const open = ([chosen]: File[]) => {
    setFile(undefined);
    if (chosen.size > bytesMax) return report(`${chosen.name} is not a receipt; accepted: up to 16 MiB`);
    chosen.arrayBuffer().then((content) => setFile({ name: chosen.name, content: new Uint8Array(content) }), report);
  };
  return (
    <DropZone className="fill" onFiles={open}>
      <PageFrame title="Receipts" actions={<FileButton onFiles={open}>Open receipt</FileButton>}>
        <Field label="Expected fingerprint" hint="From the swarm’s page, or from someone whom you trust.">
          <input spellCheck={false} value={typed} onChange={(event) => setTyped(event.target.value)} />
        </Field>
        {file ? <Verdict {...file} fingerprint={fingerprint} /> : (
          <Empty title="Drop a receipt here">
            <p>A receipt proves the state of an initiative. It is checked in this page, and sent nowhere.</p>
          </Empty>
        )}
      </PageFrame>
    </DropZone>
  );
}

/** Has the members sign how an initiative stands now, and checks that. */
export function ReceiptDialog(
  { path, state, id, onClose }: { path: string; state: SwarmState; id: string; onClose: () => void },
) {
  const [{ content, error }, setReceipt] = useState<{ content?: Uint8Array; error?: unknown }>({});
  useEffect(() => {
    // As text, since parsing could change its numbers.
    client.fetch("GET", `${path}/receipt`).then((response) => response.text())
      .then((text) => setReceipt({ content: utf8(text) }), (error) => setReceipt({ error }));
  }, [path]);
  const name = `${state.name}-${id}.receipt.json`;
  return (
    <Dialog title={`Receipt of initiative ${id}`} wide onClose={onClose}>
      {content
        ? <Verdict name={name} content={content} fingerprint={state.fingerprint} state={state} />
        : <Pending error={error} />}
      <div className="row">
        <Command words={["swarm", "receipt", state.name, id]} />
        {content && <Button className="actions" onClick={() => download(name, content)}>Save</Button>}
      </div>
    </Dialog>
  );
}

interface VerdictProps {
  name: string;
  content: Uint8Array;
  fingerprint?: string;
  /** Of the swarm that gave the fingerprint; a receipt has no names of members. */
  state?: SwarmState;
}

function Verdict({ name, content, fingerprint, state }: VerdictProps) {
  const [{ verdict, error }, setResult] = useState<{ verdict?: ReceiptVerdict; error?: unknown }>({});
  useEffect(() => {
    let isWanted = true;
    setResult({});
    loadEngine().then((engine) => verifyReceipt(engine, content, { fingerprint }))
      .then((verdict) => ({ verdict }), (error) => ({ error })).then((result) => isWanted && setResult(result));
    return () => void (isWanted = false);
  }, [content, fingerprint]);
  if (!verdict) return <Pending error={error} />;
  if (!verdict.valid) {
    return (
      <Notice tone="bad">
        <strong>Not valid.</strong> {name}: {verdict.reason}
      </Notice>
    );
  }

  const { members, initiative } = verdict;
  const columns: Column<ReceiptMember>[] = [
    {
      title: "Member",
      width: 110,
      cell: ({ id }) => <Cut text={state?.members.find((member) => member.id === id)?.name ?? id.slice(0, 8)} />,
    },
    { title: "Public key", cell: ({ key }) => <code title={key}>{key}</code> },
    { title: "Stake", width: 70, align: "right", from: 500, cell: ({ stake }) => number(stake) },
    {
      title: "Signature",
      width: 90,
      cell: ({ signed }) => <Badge tone={signed ? "good" : "idle"}>{signed ? "valid" : "none"}</Badge>,
    },
  ];
  return (
    <div className="stack">
      <Notice tone={fingerprint ? "good" : "warn"}>
        <strong>Valid:</strong> signed by {members.filter(({ signed }) => signed).length} of {members.length}{" "}
        members, with {verdict.stake} of {verdict.totalStake} stake, at height {verdict.height}. {state
          ? `The fingerprint is the one that this daemon reports for ${state.name}.`
          : fingerprint
          ? "The fingerprint is as expected."
          : "Anybody can found a swarm: compare the fingerprint with one that you know."}
      </Notice>
      <Facts
        items={[
          ["Fingerprint", <code key="">{verdict.fingerprint}</code>],
          ["Initiative", `#${initiative.id} ${initiative.title}`],
          ["Phase", <Word key="" is={String(initiative.phase)} />],
          ["Votes", Object.entries(initiative.votes ?? {}).map(([name, choice]) => `${name} ${choice}`).join(", ")],
        ]}
      />
      <p className="muted">
        Checked against the keys of epoch{" "}
        {verdict.epoch}, which the receipt carries. The fingerprint covers the founders’ keys, and a quorum has signed
        each change of the members since.
      </p>
      <Table label="Member keys" columns={columns} rows={members} rowKey={({ id }) => id} rowsMax={8} />
    </div>
  );
}
