import { href } from "@/data/route";
import { specOf, statusOf, type Tone } from "@/data/status";
import type { ResourceProps } from "@/shell/registry";
import { Age, Badge, Button, type Column, download, Facts, Section, Table, time } from "@/ui";

const targetKinds = ["pod", "deployment", "cell", "machine", "agent"] as const;

interface Path extends Partial<Record<typeof targetKinds[number], string>> {
  path?: string;
  match?: string;
  strip?: boolean;
  port: number;
  /** From the status. */
  replicas?: number;
}

interface Spec {
  host: string;
  paths: Path[];
  tls: { secret?: string; redirect?: boolean };
}

const tones: Record<string, Tone> = { Pending: "busy", Valid: "good", Failed: "bad", Expired: "bad" };
const sources: Record<string, string> = { node: "The node's CA", acme: "ACME", files: "Files of the node" };

function Target({ path }: { path: Path }) {
  const kind = targetKinds.find((each) => path[each]) ?? "cell";
  return <a href={href(`${kind}s`, path[kind] ?? "")}>{kind} {path[kind]}</a>;
}

const columns: Column<Path>[] = [
  { title: "Path", cell: ({ path = "/" }) => <code title={path}>{path}</code> },
  {
    title: "Match",
    width: 150,
    from: 640,
    cell: ({ match, strip }) => (match === "exact" ? "Exact" : "Prefix") + (strip ? ", removed" : ""),
  },
  { title: "Target", cell: (path) => <Target path={path} /> },
  { title: "Port", width: 70, from: 480, cell: ({ port }) => port },
  {
    title: "Replicas",
    width: 110,
    cell: ({ replicas }) =>
      replicas !== undefined && <Badge tone={replicas ? "good" : "warn"}>{replicas || "None"} ready</Badge>,
  },
];

const moment = (at?: string) =>
  at && (
    <>
      {time(at)} (<Age of={at} suffix=" ago" />)
    </>
  );

export default function RouteSummary({ resource }: ResourceProps) {
  const { host, paths = [], tls } = specOf<Spec>(resource);
  const status = statusOf<"routes">(resource);
  const { url, certificate } = status;
  const isCurrent = status.observedGeneration === resource.metadata.generation;
  const rows = paths.map((path, at) => ({ ...path, replicas: isCurrent ? status.paths?.[at]?.replicas : undefined }));
  const link = url && !url.includes("*") && <a href={url} target="_blank" rel="noreferrer">{url}</a>;
  const serves = !tls ? "HTTP" : tls.redirect === false ? "HTTP and HTTPS" : "HTTPS; HTTP is redirected";
  const authority = certificate?.authority;
  const save = authority && (
    <Button onClick={() => download("authority.pem", authority)}>Download the CA certificate</Button>
  );
  return (
    <>
      <div className="columns">
        <Section title="Host">
          <Facts items={[["Name", host], ["Address", link], ["Serves", serves]]} />
        </Section>
        {certificate && (
          <Section title="Certificate" actions={save}>
            <Facts
              items={[
                ["State", <Badge key="state" tone={tones[certificate.state]}>{certificate.state}</Badge>],
                ["Problem", certificate.message],
                [
                  "From",
                  tls?.secret
                    ? <a key="from" href={href("secrets", tls.secret)}>secret {tls.secret}</a>
                    : sources[certificate.source],
                ],
                ["Issuer", certificate.issuer],
                ["Expires", moment(certificate.notAfter)],
                ["Renewal", moment(certificate.renewAt)],
                ["Next try", moment(certificate.retryAt)],
              ]}
            />
          </Section>
        )}
      </div>
      <Section title="Paths">
        <Table label="Paths" columns={columns} rows={rows} rowKey={(_, index) => index} rowsMax={12} />
      </Section>
    </>
  );
}
