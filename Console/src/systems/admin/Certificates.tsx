import { useRef, useState } from "react";
import plus from "bootstrap-icons/svg/plus-lg.svg";
import { path } from "aether";
import { client } from "@/data/client";
import { useFetch } from "@/data/fetch";
import {
  Button,
  type Column,
  Dialog,
  download,
  Empty,
  Facts,
  Field,
  FormDialog,
  PageFrame,
  Problem,
  Section,
  Table,
  time,
  useCommand,
} from "@/ui";
import { Lifetime, lifetimes, useDialog, useForm, wordsOf } from "./forms";
import { signingRequest } from "./signingRequest";

interface Certificate {
  name: string;
  serial: string;
  createdAt: string;
  expiresAt: string;
}

export default function Certificates() {
  const issued = useFetch<{ items: Certificate[] }>("/v1/identities/certificates");
  const daemon = useFetch<{ trustDomain: string; authority: string; renewalAt: string }>("/v1/identities/daemon");
  const { dialog, open, close, confirm } = useDialog(() => [issued, daemon].forEach((each) => each.reload()));
  useCommand(["pki", "list"]);
  const revoke = ({ name, serial }: Certificate) =>
    confirm(
      "Revoke",
      `this certificate of ${name}`,
      "It is rejected immediately, even on open connections.",
      ["pki", "revoke", serial],
      () => client.request("DELETE", path`/v1/identities/certificates/0x${serial}`),
    );
  const rotate = (authority: boolean) =>
    confirm(
      authority ? "Replace" : "Renew",
      authority ? "the CA’s key" : "the daemon’s certificates",
      authority
        ? "Clients that trust the old CA accept the new one. Certificates from the old CA stay valid until they expire."
        : "Open connections are not interrupted.",
      ["pki", "rotate", ...authority ? ["--authority"] : []],
      () => client.request("POST", "/v1/identities/daemon", { json: { authority } }),
    );
  const columns: Column<Certificate>[] = [
    { title: "Name", cell: ({ name }) => name, sortBy: ({ name }) => name },
    { title: "Serial", from: 560, cell: ({ serial }) => <code title={serial}>{serial}</code> },
    {
      title: "Created",
      width: 160,
      from: 800,
      cell: ({ createdAt }) => time(createdAt),
      sortBy: ({ createdAt }) => createdAt,
    },
    { title: "Expires", width: 160, cell: ({ expiresAt }) => time(expiresAt), sortBy: ({ expiresAt }) => expiresAt },
    { title: "Action", width: 90, cell: (one) => <Button onClick={() => revoke(one)}>Revoke</Button> },
  ];
  const empty = (
    <Empty title="No valid certificates">
      <p>A client can authenticate with a certificate instead of a token. Its private key is never sent.</p>
    </Empty>
  );
  const own = daemon.data;
  return (
    <PageFrame
      title="Certificates"
      actions={
        <Button
          look="primary"
          icon={plus}
          onClick={() => open(<Issue onClose={close} />)}
        >
          Issue
        </Button>
      }
    >
      <Problem error={issued.error ?? daemon.error} />
      {issued.data && (
        <Section title="Issued">
          <Table
            label="Certificates"
            columns={columns}
            rows={issued.data.items}
            rowKey={({ serial }) => serial}
            rowsMax={15}
            empty={empty}
          />
        </Section>
      )}
      {own && (
        <Section title="Daemon certificates">
          <Facts items={[["Trust domain", own.trustDomain], ["Next renewal", time(own.renewalAt)]]} />
          <div className="row">
            <Button onClick={() => download("authority.pem", own.authority)}>Download the CA certificate</Button>
            <Button onClick={() => rotate(false)}>Renew now</Button>
            <Button onClick={() => rotate(true)}>Replace the CA</Button>
          </div>
        </Section>
      )}
      {dialog}
    </PageFrame>
  );
}

function Issue({ onClose }: { onClose: () => void }) {
  const [form, bind] = useForm({ name: "", kind: "client", hosts: "", lifetime: "90d" });
  const made = useRef<Record<string, string>>();
  const [files, show] = useState<typeof made.current>();
  const [name, hosts] = [form.name.trim(), form.kind === "node" ? wordsOf(form.hosts) : []];
  if (files) {
    return (
      <Dialog title={`Certificate for ${name}`} onClose={onClose}>
        <p>
          The private key was generated in your browser and has not left it. Download it now; you cannot get it later.
        </p>
        <div className="row">
          {Object.entries(files).map(([file, text]) => (
            <Button key={file} onClick={() => download(file, text)}>{file}</Button>
          ))}
          <Button className="actions" look="primary" onClick={onClose}>Done</Button>
        </div>
      </Dialog>
    );
  }
  const issue = async () => {
    const { key, request } = await signingRequest(name);
    const json = { name, kind: form.kind, hosts, lifetimeSeconds: lifetimes[form.lifetime], request };
    const answer = await client.request<Record<string, string>>("POST", "/v1/identities/certificates", { json });
    made.current = { "certificate.pem": answer.certificate, "key.pem": key, "authority.pem": answer.authority };
  };
  const options = form.kind === "node" ? ["--kind", "node", ...hosts.flatMap((host) => ["--host", host])] : [];
  return (
    <FormDialog
      title="Issue a certificate"
      submit="Issue"
      command={["pki", "issue", name, "--for", form.lifetime, ...options]}
      onSubmit={issue}
      onClose={() => made.current ? show(made.current) : onClose()}
    >
      <Field label="Name" hint="The user that the certificate authenticates.">
        <input required {...bind("name")} />
      </Field>
      <Field label="Kind">
        <select {...bind("kind")}>
          <option value="client">client</option>
          <option value="node">node (server)</option>
        </select>
      </Field>
      {form.kind === "node" && (
        <Field label="Hosts" hint="Host names and IP addresses of the server.">
          <input {...bind("hosts")} />
        </Field>
      )}
      <Lifetime {...bind("lifetime")} />
    </FormDialog>
  );
}
