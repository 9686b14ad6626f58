// Defines the values of the form "Run a container", and turns them into manifests.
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
  /** The source is `plain`, `secret` for a value to store in a new secret, or `SECRET KEY` for an existing secret. */
  source: string;
  value: string;
}

export interface VolumeRow {
  id: number;
  /** The name of the volume. If it is empty, a name is derived from the container's name and the target path. */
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

/** The label that marks what the form has created for a pod. The next pod of that name may replace such resources. */
export const podLabel = "console/pod";

/** An error in one input. `input` is a key of the form, or a row such as `ports.0`. */
export class FieldError extends Error {
  constructor(readonly input: string, message: string) {
    super(message);
  }
}

let lastId = 0;
/** Returns a unique ID for a row, which React uses as its key. */
export const nextId = () => ++lastId;

const nameLengthMax = 63;
const secretSuffix = "-environment";
const firstUnprivilegedPort = 1024;
/** A privileged port is published this much higher, so that 80 becomes 8080. */
const privilegedPortOffset = 8000;

function toResourceName(text: string): string {
  return text.toLowerCase().replace(/[^a-z0-9]+/g, "-").slice(0, nameLengthMax).replace(/^-+|-+$/g, "");
}

/**
 * Returns the name, ports and volumes that an image suggests. Ports are published on unprivileged ports of this host
 * only.
 */
export function defaultsOf(name: string, image?: Schemas["Image"]): Pick<Form, "name" | "ports" | "volumes"> {
  const { ports = [], volumes = [] } = image?.configuration ?? {};
  return {
    name: toResourceName(name.replace(/@.*/, "").split("/").at(-1)?.replace(/:.*/, "") ?? ""),
    ports: ports.map((each) => {
      const [port, protocol] = each.split("/");
      const hostPort = Number(port) < firstUnprivilegedPort ? String(Number(port) + privilegedPortOffset) : port;
      return { id: nextId(), port, hostPort, protocol: protocol === "udp" ? "udp" : "tcp", hostAddress: "127.0.0.1" };
    }),
    volumes: volumes.map((target) => ({ id: nextId(), volume: "", target, mode: "readWrite" })),
  };
}

/** Returns the volume name that the user has entered in a row, or else the derived one. */
export const volumeNameOf = ({ name }: Form, { volume, target }: VolumeRow) =>
  volume.trim() || toResourceName(`${name}-${target.trim() ? target : "data"}`);

/** Splits a command as a shell would, since the image may have none to do so. */
function splitCommand(line: string): string[] {
  // The alternatives are: white space, single quotes, double quotes, an escape, plain text, and any other character.
  const token = /\s+|'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)|([^\s'"\\;&|<>]+)|(.)/gs;
  // An undefined entry is a word that has not begun yet, which differs from an empty word in quotes.
  const words: (string | undefined)[] = [undefined];
  for (const [, single, double, escaped, plain, other] of line.matchAll(token)) {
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

/** Returns the object or array, or undefined if it has no defined value, so that the manifest omits it. */
const unlessEmpty = <Items extends object>(items: Items) =>
  Object.values(items).some((item) => item !== undefined) ? items : undefined;

/**
 * Returns the manifests of the pod and of the secret, volumes and route that it needs. The pod comes first.
 *
 * @param existingVolumes the names of the volumes that need no manifest.
 */
export function manifestsOf(form: Form, existingVolumes: readonly string[]): Manifest[] {
  const name = form.name.trim();
  const host = form.host.trim();
  const network = form.network.trim();
  const secret = name.slice(0, nameLengthMax - secretSuffix.length) + secretSuffix;
  const labels = { [podLabel]: name };
  const environment = new Map<string, unknown>();
  for (const [index, { name: variableName, source, value }] of form.variables.entries()) {
    const key = variableName.trim();
    if (environment.has(key)) throw new FieldError(`variables.${index}`, `${key} is set twice`);
    if (source === "plain") {
      environment.set(key, value);
    } else if (source === "secret") {
      environment.set(key, { secret, key });
    } else {
      const [existingSecret, existingKey] = source.split(" ");
      environment.set(key, { secret: existingSecret, key: existingKey });
    }
  }
  const secretVariables = form.variables.filter(({ source }) => source === "secret");
  const mounts = form.volumes.map((row) => ({
    volume: volumeNameOf(form, row),
    target: row.target.trim(),
    mode: row.mode,
  }));
  const spec = {
    containers: [{
      name: "main",
      image: form.image.trim(),
      args: unlessEmpty(splitCommand(form.command)),
      environment: unlessEmpty(Object.fromEntries(environment)),
      mounts: unlessEmpty(mounts),
      restart: { policy: form.restart },
    }],
    limits: unlessEmpty({ cpu: form.cpu.trim() || undefined, memory: form.memory.trim() || undefined }),
    ports: unlessEmpty(form.ports.map(({ port, hostPort, protocol, hostAddress }) => (
      { port: Number(port), hostPort: Number(hostPort), protocol, hostAddress }
    ))),
    network: unlessEmpty({ name: network || undefined, egress: form.egress === "all" ? "all" : undefined }),
  };
  const manifests: Manifest[] = [{ kind: "Pod", metadata: { name }, spec }];
  if (secretVariables.length > 0) {
    const data = Object.fromEntries(secretVariables.map(({ name, value }) => [name.trim(), value]));
    manifests.push({ kind: "Secret", metadata: { name: secret, labels }, spec: { data } });
  }
  for (const volume of new Set(mounts.map(({ volume }) => volume))) {
    if (!existingVolumes.includes(volume)) manifests.push({ kind: "Volume", metadata: { name: volume }, spec: {} });
  }
  if (host) {
    const paths = [{ pod: name, port: Number(form.routePort || form.ports[0]?.port) }];
    const tls = form.issuer ? { issuer: form.issuer } : undefined;
    manifests.push({ kind: "Route", metadata: { name, labels }, spec: { host, paths, tls } });
  }
  return manifests;
}

/** Returns the row of the variable that a field path names, or else the first row that uses a secret, or else row 0. */
function variableInputOf({ variables }: Form, field: string): string {
  const namedIndex = variables.findIndex(({ name }) => `${field}.`.includes(`.${name.trim()}.`));
  if (namedIndex >= 0) return `variables.${namedIndex}`;
  const secretIndex = variables.findIndex(({ source }) => source !== "plain");
  return `variables.${Math.max(0, secretIndex)}`;
}

/** Returns the input of the form that a field of the route comes from. */
function routeInputOf(field: string): string {
  if (field.includes(".tls")) return "issuer";
  return field.endsWith(".port") ? "routePort" : "host";
}

/** Returns the input of the form that a manifest, or one of its fields, comes from. */
export function inputOf(form: Form, { kind, metadata }: Manifest, field = ""): string | undefined {
  if (kind === "Volume") return `volumes.${form.volumes.findIndex((row) => volumeNameOf(form, row) === metadata.name)}`;
  if (field.startsWith("metadata")) return "name";
  if (kind === "Secret" || field.includes(".environment")) return variableInputOf(form, field);
  if (kind === "Route") return routeInputOf(field);
  const [, list, index] = /\.(ports|mounts)\[(\d+)\]/.exec(field) ?? [];
  if (list) return `${list === "ports" ? "ports" : "volumes"}.${index}`;
  const inputsByField = {
    image: "image",
    args: "command",
    cpu: "cpu",
    memory: "memory",
    egress: "egress",
    network: "network",
  };
  return Object.entries(inputsByField).find(([part]) => field.includes(`.${part}`))?.[1];
}

/**
 * Turns an error of the daemon into a `FieldError` at the input that caused it. Other errors are returned unchanged.
 */
export function toFieldError(error: unknown, form: Form, manifests: Manifest[]): unknown {
  if (!(error instanceof ApiError) || !error.field) return error;
  // The daemon prefixes the field with the index of its manifest, as in `[1].spec.data`.
  const [, index = 0, field = ""] = /^(?:\[(\d+)\])?\.?(.*)$/s.exec(error.field) ?? [];
  const manifest = manifests.at(Number(index));
  const input = manifest && inputOf(form, manifest, field);
  if (!input) return error;
  const message = error.message.replace(/^\[\d+\]: /, "");
  // In a row, the field's path tells which of the inputs is meant.
  const isRow = input.includes(".");
  return new FieldError(input, isRow ? message : message.replace(`${field} is `, "The value is "));
}
