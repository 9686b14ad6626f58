import { useEffect, useState } from "react";
import { Client } from "aether";
import { client } from "@/data/client";
import { session } from "@/data/session";
import { Button, bytes, type Column, Field, FormDialog, label, number, Problem, Section, Table } from "@/ui";
import { useDialog, useForm } from "./forms";

interface Quota {
  name: string;
  used?: number;
  limit?: number;
}

const isBytes = (name: string) => ["storage", "memory", "logs", "requestBytes", "volumes", "disk"].includes(name);
const amount = (name: string, value: number) =>
  isBytes(name) ? bytes(value) : number(name === "cpu" ? value / 1000 : value);
const actingAs = (owner: string) => owner === session.owner ? client : new Client({ ...client.options, owner });

export function Quotas({ owner }: { owner: string }) {
  const [{ quotas, error }, setResult] = useState<{ quotas?: Record<string, Omit<Quota, "name">>; error?: unknown }>(
    {},
  );
  const load = () =>
    void actingAs(owner).request<{ quotas: typeof quotas }>("GET", "/v1/quota").then(
      setResult,
      (error) => setResult({ error }),
    );
  useEffect(load, [owner]);
  const { dialog, open, close } = useDialog(load);
  const columns: Column<Quota>[] = [
    { title: "Quota", cell: ({ name }) => label(name) },
    { title: "Used", width: 80, align: "right", cell: ({ name, used }) => used !== undefined && amount(name, used) },
    {
      title: "Limit",
      width: 90,
      align: "right",
      cell: ({ name, limit }) => limit === undefined ? "unlimited" : amount(name, limit),
    },
    {
      title: "Share",
      width: 200,
      from: 640,
      cell: ({ name, used, limit }) =>
        used !== undefined && !!limit && <progress aria-label={label(name)} value={used} max={limit} />,
    },
  ];
  if (session.isAdministrator) {
    columns.push({
      title: "Action",
      width: 90,
      cell: ({ name }) => (
        <Button onClick={() => open(<ChangeQuota owner={owner} name={name} onClose={close} />)}>Change</Button>
      ),
    });
  }
  const rows = Object.entries(quotas ?? {}).map(([name, quota]) => ({ name, ...quota }));
  return (
    <Section title={`Quotas of ${owner}`}>
      <Problem error={error} />
      <Table label="Quotas" columns={columns} rows={rows} rowKey={({ name }) => name} rowsMax={12} />
      {dialog}
    </Section>
  );
}

function ChangeQuota({ owner, name, onClose }: { owner: string; name: string; onClose: () => void }) {
  const [form, bind] = useForm({ limit: "" });
  const text = form.limit.trim() || "default";
  const json = { [name]: text === "default" ? null : /^\d+$/.test(text) ? Number(text) : text };
  const example = isBytes(name) ? "8Gi" : name === "cpu" ? "4 or 500m" : "100";
  return (
    <FormDialog
      title={`Quota ${name} of ${owner}`}
      submit="Save"
      command={["user", "quota", owner, `${name}=${text}`]}
      onSubmit={() => actingAs(owner).request("PUT", "/v1/quota", { json })}
      onClose={onClose}
    >
      <Field label="Limit" hint={`Such as ${example}, or unlimited. Empty: as in the configuration.`}>
        <input placeholder="default" {...bind("limit")} />
      </Field>
    </FormDialog>
  );
}
