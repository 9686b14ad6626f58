import type { Kinds, Schemas, Specs } from "./contract.js";

export type Fields = Record<string, unknown>;

export interface Metadata {
  name: string;
  owner: string;
  uid: string;
  /** Raised by each change of `spec`. */
  generation: number;
  /** Raised by every write. */
  revision: number;
  createdAt: string;
  deletedAt?: string;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  approval?: string;
  /** On which nodes of a cluster it may run. */
  placement?: Fields;
  finalizers?: string[];
}

export interface Condition {
  type: string;
  status: "True" | "False";
  since: string;
  reason: string;
  message: string;
}

/** What was observed. Each kind adds members of its own. */
export interface Status extends Fields {
  phase?: string;
  reason?: string;
  message?: string;
  observedGeneration?: number;
  conditions?: Condition[];
  nextRetryAt?: string;
}

export interface Resource<Spec = Fields, Observed = unknown> {
  apiVersion: string;
  kind: string;
  metadata: Metadata;
  spec: Spec;
  status: Status & Observed;
}

/** A resource as it is declared. */
export interface Manifest<Spec = unknown> {
  apiVersion?: string;
  kind: string;
  metadata: Pick<Metadata, "name"> & Partial<Metadata>;
  spec?: Spec;
}

/** A manifest whose `spec` is checked if its kind is known to the compiler. */
export type ManifestOf<Kind extends string> = Kind extends keyof Specs ? Manifest<Specs[Kind]> & { kind: Kind }
  : Manifest;

/** The plural name of a kind. A newer daemon may have more than `Kinds`. */
export type Plural = keyof Kinds | (string & Record<never, never>);
export type ResourceOf<P extends Plural> = P extends keyof Kinds ? Kinds[P] : Resource;

export type Reference = Schemas["Reference"];
export type ApplyResults = Schemas["ApplyResults"];
export type ApplyResult = ApplyResults["results"][number];

export interface LogEntry {
  time: string;
  /** Where the log is that of several. */
  process?: string;
  /** Apps have none. */
  stream?: "stdout" | "stderr";
  /** Only of apps. */
  level?: string;
  number?: number;
  line: string;
}
