// What the form "Run a container" holds, and the resources that it stands for.
import { ApiError, type Manifest, type Schemas } from "aether";

export interface PortRow {
  id: number;
  hostPort: string;
  port: string;
  protocol: string;
  hostAddress: string;
}

export interface VariableRow {
  id: number;
  name: string;
  /** `plain`, `secret` for a value that is stored in a new secret, or `SECRET KEY` of an existing one. */
  source: string;
  value: string;
}

export interface VolumeRow {
  id: number;
  /** Empty: a new one, named after the container and the path. */
  volume: string;
  target: string;
  mode: string;
}

export const blankForm = {
  image: "",
  name: "",
  command: "",
  ports: [] as PortRow[],
  variables: [] as VariableRow[],
  volumes: [] as VolumeRow[],
  cpu: "",
  memory: "",
  restart: "always",
  network: "",
  egress: "none",
  host: "",
  routePort: "",
  issuer: "",
};
export type Form = typeof blankForm;

/** Marks what the form has made for a pod, which the next pod of that name may therefore replace. */
export const madeFor = "console/pod";

/** A problem with one input: a key of the form, or a row such as `ports.0`. */
export class FieldError extends Error {
  constructor(readonly input: string, message: string) {
    super(message);
  }
}

let lastId = 0;
export const nextId = () => ++lastId;

const asName = (text: string) => text.toLowerCase().replace(/[^a-z0-9]+/g, "-").slice(0, 63).replace(/^-+|-+$/g, "");

/** What the image says about itself. Its ports are published to this host only, and above the privileged ones. */
export function defaultsOf(name: string, image?: Schemas["Image"]): Pick<Form, "name" | "ports" | "volumes"> {
  const { ports = [], volumes = [] } = image?.configuration ?? {};
  return {
    name: asName(name.replace(/@.*/, "").split("/").at(-1)?.replace(/:.*/, "") ?? ""),
    ports: ports.map((each) => {
      const [port, protocol] = each.split("/");
      const hostPort = String(Number(port) < 1024 ? Number(port) + 8000 : port);
      return { id: nextId(), port, hostPort, protocol: protocol === "udp" ? "udp" : "tcp", hostAddress: "127.0.0.1" };
    }),
    volumes: volumes.map((target) => ({ id: nextId(), volume: "", target, mode: "readWrite" })),
  };
}

export const volumeNameOf = ({ name }: Form, { volume, target }: VolumeRow) =>
  volume.trim() || asName(`${name}-${target.trim() ? target : "data"}`);

/** Splits a command as a shell would, since the image may have none to do so. */
function wordsOf(line: string): string[] {
  const part = /\s+|'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)|([^\s'"\\;&|<>]+)|(.)/gs;
  const words: (string | undefined)[] = [undefined];
  for (const [, single, double, escaped, plain, other] of line.matchAll(part)) {
    if (other) {
      const advice = ";&|<>".includes(other) ? "needs a shell; write sh -c '…'" : "is not closed";
      throw new FieldError("command", `${other} ${advice}`);
    }
    const piece = single ?? double?.replace(/\\(["\\$`])/g, "$1") ?? escaped ?? plain;
    if (piece === undefined) words.push(undefined);
    else words[words.length - 1] = (words.at(-1) ?? "") + piece;
  }
  return words.flatMap((word) => word ?? []);
}

const filled = <Items extends object>(items: Items) =>
  Object.values(items).some((item) => item !== undefined) ? items : undefined;

/**
 * The pod comes first.
 *
 * @param volumes the names of those that exist.
 */
export function manifestsOf(form: Form, volumes: readonly string[]): Manifest[] {
  const [name, host, network] = [form.name.trim(), form.host.trim(), form.network.trim()];
  const secret = `${name.slice(0, 51)}-environment`;
  const labels = { [madeFor]: name };
  const environment = new Map<string, unknown>();
  for (const [index, { name: given, source, value }] of form.variables.entries()) {
    const key = given.trim();
    if (environment.has(key)) throw new FieldError(`variables.${index}`, `${key} is set twice`);
    const [from, fromKey] = source === "secret" ? [secret, key] : source.split(" ");
    environment.set(key, source === "plain" ? value : { secret: from, key: fromKey });
  }
  const hidden = form.variables.filter(({ source }) => source === "secret");
  const mounts = form.volumes.map((row) => ({
    volume: volumeNameOf(form, row),
    target: row.target.trim(),
    mode: row.mode,
  }));
  const spec = {
    containers: [{
      name: "main",
      image: form.image.trim(),
      args: filled(wordsOf(form.command)),
      environment: filled(Object.fromEntries(environment)),
      mounts: filled(mounts),
      restart: { policy: form.restart },
    }],
    limits: filled({ cpu: form.cpu.trim() || undefined, memory: form.memory.trim() || undefined }),
    ports: filled(form.ports.map(({ port, hostPort, protocol, hostAddress }) => (
      { port: Number(port), hostPort: Number(hostPort), protocol, hostAddress }
    ))),
    network: filled({ name: network || undefined, egress: form.egress === "all" ? "all" : undefined }),
  };
  const all: Manifest[] = [{ kind: "Pod", metadata: { name }, spec }];
  if (hidden.length > 0) {
    const data = Object.fromEntries(hidden.map(({ name, value }) => [name.trim(), value]));
    all.push({ kind: "Secret", metadata: { name: secret, labels }, spec: { data } });
  }
  for (const volume of new Set(mounts.map(({ volume }) => volume))) {
    if (!volumes.includes(volume)) all.push({ kind: "Volume", metadata: { name: volume }, spec: {} });
  }
  if (host) {
    const paths = [{ pod: name, port: Number(form.routePort || form.ports[0]?.port) }];
    const tls = form.issuer ? { issuer: form.issuer } : undefined;
    all.push({ kind: "Route", metadata: { name, labels }, spec: { host, paths, tls } });
  }
  return all;
}

/** The input that a resource or one of its fields comes from. */
export function inputOf(form: Form, { kind, metadata }: Manifest, field = ""): string | undefined {
  const variable = () => {
    const index = form.variables.findIndex(({ name }) => `${field}.`.includes(`.${name.trim()}.`));
    return `variables.${index < 0 ? Math.max(0, form.variables.findIndex(({ source }) => source !== "plain")) : index}`;
  };
  if (kind === "Volume") return `volumes.${form.volumes.findIndex((row) => volumeNameOf(form, row) === metadata.name)}`;
  if (field.startsWith("metadata")) return "name";
  if (kind === "Secret" || field.includes(".environment")) return variable();
  if (kind === "Route") return field.includes(".tls") ? "issuer" : field.endsWith(".port") ? "routePort" : "host";
  const [, list, index] = /\.(ports|mounts)\[(\d+)\]/.exec(field) ?? [];
  if (list) return `${list === "ports" ? "ports" : "volumes"}.${index}`;
  const inputs = {
    image: "image",
    args: "command",
    cpu: "cpu",
    memory: "memory",
    egress: "egress",
    network: "network",
  };
  return Object.entries(inputs).find(([part]) => field.includes(`.${part}`))?.[1];
}

/** The daemon's refusal at the input that has caused it, if it names one. */
export function atInput(error: unknown, form: Form, manifests: Manifest[]): unknown {
  if (!(error instanceof ApiError) || !error.field) return error;
  const [, index = 0, field = ""] = /^(?:\[(\d+)\])?\.?(.*)$/s.exec(error.field) ?? [];
  const manifest = manifests.at(Number(index));
  const input = manifest && inputOf(form, manifest, field);
  if (!input) return error;
  const message = error.message.replace(/^\[\d+\]: /, "");
  // In a row, the field's path tells which of the inputs is meant.
  return new FieldError(input, input.includes(".") ? message : message.replace(`${field} is `, "The value is "));
}
