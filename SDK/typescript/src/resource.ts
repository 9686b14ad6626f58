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

export interface Reference {
  kind: string;
  name: string;
}

export interface ApplyResult {
  resource: Resource;
  /** With `dryRun` always "unchanged"; see `planned`. */
  action: "created" | "updated" | "unchanged";
  planned?: "created" | "updated" | "unchanged";
  changes?: { path: string; type: "added" | "changed" | "removed"; old?: unknown; new?: unknown }[];
  notice?: string;
  restarts?: Reference[];
  usedBy?: Reference[];
}

export interface ApplyResults {
  results: ApplyResult[];
  pruned?: (Reference & { action: "pruned" | "kept"; notice?: string; error?: Fields })[];
}

export interface LogEntry {
  time: string;
  /** Apps have none. */
  stream?: "stdout" | "stderr";
  /** Only of apps. */
  level?: string;
  number?: number;
  line: string;
}
