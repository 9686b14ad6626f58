import { useState } from "react";
import { client } from "@/data/client";
import { session } from "@/data/session";
import { UsedBy } from "@/parts/UsedBy";
import type { ResourceProps } from "@/shell/registry";
import { Button, type Column, counted, Empty, FormDialog, Section, Table, toast } from "@/ui";
import { entriesOf, type Entry } from "./entries";

const columns: Column<Entry>[] = [
  { title: "Key", cell: ({ key }) => <code>{key}</code> },
  {
    title: "Value",
    cell: ({ sealed }) => <span className="muted">Encrypted {sealed?.field === "data" ? "text" : "bytes"}</span>,
  },
];

async function rotate() {
  const { sealed, unreadable } = await client.request<{ sealed: number; unreadable: number }>(
    "POST",
    "/v1/secret-keys",
  );
  toast(`Encrypted ${counted(sealed, "secret")} with a new key`);
  if (unreadable > 0) toast(`None of the daemon's keys decrypts ${counted(unreadable, "secret")}`, "bad");
}

export default function SecretSummary({ resource }: ResourceProps) {
  const [isRotating, setRotating] = useState(false);
  const { registry } = resource.spec;
  const actions = session.isAdministrator && (
    <Button onClick={() => setRotating(true)}>Rotate the encryption key</Button>
  );
  const empty = <Empty title="No values">Add them with “Change”.</Empty>;
  return (
    <>
      <Section title="Values" actions={actions}>
        {typeof registry === "string" && <p>Credentials for pulling images from {registry}.</p>}
        <Table
          label="Values"
          columns={columns}
          rows={entriesOf(resource)}
          rowKey={({ key }) => key}
          rowsMax={10}
          empty={empty}
        />
      </Section>
      <UsedBy resource={resource} />
      {isRotating && (
        <FormDialog
          title="Rotate the encryption key?"
          submit="Rotate"
          command={["secret", "rotate"]}
          onSubmit={rotate}
          onClose={() => setRotating(false)}
        >
          <p>
            All secrets of all owners are encrypted with a new key. Copy secrets.key to a safe place again afterwards.
          </p>
        </FormDialog>
      )}
    </>
  );
}
