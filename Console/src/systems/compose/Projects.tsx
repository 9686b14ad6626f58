import type { Resource } from "aether";
import { href, hrefOf } from "@/data/route";
import { useSignal } from "@/data/signal";
import { messageOf, phaseOf, specOf, type Tone, toneOf } from "@/data/status";
import { changes, resourcesOf, useLoading } from "@/data/store";
import { type CellSpec, hostPortText } from "@/systems/cells/sections";
import {
  Badge,
  type Column,
  columnOf,
  Command,
  Empty,
  Loading,
  PageFrame,
  Phase,
  ResourceTable,
  Section,
  Table,
  useCommand,
} from "@/ui";

interface Project {
  name: string;
  pods: Resource[];
  /** Volumes, networks, secrets and configs. */
  others: Resource[];
}

function projects(): Project[] {
  const found = new Map<string, Project>();
  for (const resource of ["Pod", "Volume", "Network", "Secret", "Config"].flatMap(resourcesOf)) {
    const name = resource.metadata.labels?.["compose/project"];
    if (!name) continue;
    const project = found.get(name) ?? { name, pods: [], others: [] };
    (resource.kind === "Pod" ? project.pods : project.others).push(resource);
    found.set(name, project);
  }
  return [...found.values()].sort((left, right) => left.name.localeCompare(right.name));
}

const serviceOf = ({ metadata }: Resource) => metadata.labels?.["compose/service"] ?? metadata.name;
const portsOf = (pod: Resource) =>
  (specOf<CellSpec>(pod).ports ?? []).map((each) =>
    `${hostPortText(each)} → ${each.port}${each.protocol === "udp" ? "/udp" : ""}`
  );
const imageOf = (pod: Resource) => specOf<{ containers: { image?: string }[] }>(pod).containers?.[0]?.image ?? "";
const text = (value: string) => <span title={value}>{value}</span>;

/** Services that have run to their end do not count. */
function State({ project: { pods } }: { project: Project }) {
  if (pods.length === 0) return <Badge>Down</Badge>;
  const lasting = pods.filter((pod) => phaseOf(pod) !== "Completed");
  if (lasting.length === 0) return <Badge>Completed</Badge>;
  const tones = lasting.map(toneOf);
  const worst = (["bad", "warn", "busy", "good"] as Tone[]).find((tone) => tones.includes(tone));
  if (!worst) return <Badge>Stopped</Badge>;
  return <Badge tone={worst}>{tones.filter((tone) => tone === "good").length} of {lasting.length} running</Badge>;
}

const projectColumns: Column<Project>[] = [
  { title: "Project", cell: ({ name }) => <a href={href("compose", name)}>{name}</a> },
  { title: "State", width: 150, cell: (project) => <State project={project} /> },
  { title: "Services", from: 560, cell: ({ pods }) => text(pods.map(serviceOf).join(", ")) },
  { title: "Ports", from: 760, cell: ({ pods }) => text(pods.flatMap(portsOf).join(", ")) },
];

const serviceColumns: Column<Resource>[] = [
  { title: "Service", cell: (pod) => <a href={hrefOf(pod)}>{serviceOf(pod)}</a> },
  { title: "Phase", width: 120, cell: (pod) => <Phase resource={pod} /> },
  { ...columnOf({ title: "READY", path: "status.replicas.summary", format: "text", wide: false }), width: 70 },
  columnOf({ title: "RESTARTS", path: "status.restarts", format: "integer", wide: false }),
  { title: "Image", from: 900, cell: (pod) => text(imageOf(pod)) },
  { title: "Ports", from: 480, cell: (pod) => text(portsOf(pod).join(", ")) },
  { title: "Message", from: 1000, cell: (pod) => text(messageOf(pod)) },
];

const otherColumns: Column<Resource>[] = [
  { title: "Name", cell: (row) => <a href={hrefOf(row)}>{row.metadata.name}</a> },
  { title: "Kind", width: 100, cell: ({ kind }) => kind },
  { title: "Phase", width: 120, cell: (row) => <Phase resource={row} /> },
];

/** A project is what `aether compose` has labelled with its name. */
export default function Projects({ rest: [name] }: { rest: string[] }) {
  useSignal(changes);
  const isLoading = useLoading();
  useCommand(name ? ["compose", "-p", name, "ps"] : ["get", "pods", "-l", "compose/project"]);
  const all = projects();
  const nothing = isLoading
    ? <Loading />
    : (
      <Empty title={name ? "There is no project of this name" : "No Compose projects yet"}>
        <p>Start one in the folder of its compose.yaml:</p>
        <Command words={["compose", "up", "-d"]} />
      </Empty>
    );
  if (!name) {
    return (
      <PageFrame title="Compose" fills>
        <Table label="Projects" columns={projectColumns} rows={all} rowKey={(each) => each.name} empty={nothing} />
      </PageFrame>
    );
  }
  const project = all.find((each) => each.name === name);
  const title = (
    <>
      <a className="crumb" href={href("compose")}>Compose /</a> {name}
    </>
  );
  if (!project) return <PageFrame title={title}>{nothing}</PageFrame>;
  const noServices = <Empty title="No services">Its volumes stay until they are deleted.</Empty>;
  return (
    <PageFrame title={title} beside={<State project={project} />}>
      <Section title="Services">
        <ResourceTable label="Services" columns={serviceColumns} rows={project.pods} rowsMax={16} empty={noServices} />
      </Section>
      {project.others.length > 0 && (
        <Section title="Other resources">
          <ResourceTable label="Other resources" columns={otherColumns} rows={project.others} rowsMax={12} />
        </Section>
      )}
    </PageFrame>
  );
}
