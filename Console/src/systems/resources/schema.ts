/** The part of JSON Schema that the daemon's kinds use. */
export interface Schema {
  description?: string;
  type?: string | string[];
  format?: string;
  enum?: string[];
  default?: unknown;
  oneOf?: Schema[];
  properties?: Record<string, Schema>;
  additionalProperties?: boolean | Schema;
  required?: string[];
  items?: Schema;
  minimum?: number;
  maximum?: number;
  minLength?: number;
  maxLength?: number;
  minItems?: number;
  maxItems?: number;
}

export interface KindSchema {
  kind: string;
  summary: string;
  parentKind?: string | null;
  schema: Schema;
}

/** Keys, and indexes of lists. */
export type Path = (string | number)[];

const texts: Schema = { type: "object", additionalProperties: { type: "string" } };
/** Accepted, so that what `aether get -o yaml` prints can be pasted, but not proposed. */
export const setByDaemon = ["status", "owner", "uid", "generation", "revision", "createdAt", "deletedAt", "finalizers"];

/** The schema of a whole document of a kind. */
export function documentSchema(kinds: readonly KindSchema[], kind: unknown): Schema {
  const found = kinds.find((candidate) => candidate.kind === kind);
  const parent = found?.parentKind ? ` It begins with that of its ${found.parentKind.toLowerCase()} and a slash.` : "";
  return {
    type: "object",
    additionalProperties: false,
    required: ["kind", "metadata"],
    properties: {
      apiVersion: { type: "string", enum: ["aether/v1"] },
      kind: { type: "string", enum: kinds.map(({ kind }) => kind), description: "What kind of resource this is." },
      metadata: {
        description: "Its name and labels.",
        type: "object",
        additionalProperties: false,
        required: ["name"],
        properties: {
          ...Object.fromEntries(setByDaemon.slice(1).map((name) => [name, {}])),
          name: { type: "string", description: `Unique among your resources of this kind.${parent}` },
          labels: { ...texts, description: "For selectors such as tier=web." },
          annotations: { ...texts, description: "Any notes." },
          approval: { type: "string", description: "Every change waits for a vote of this swarm." },
          placement: { type: "object", description: "On which nodes of a cluster it may run." },
        },
      },
      spec: { ...found?.schema, description: found?.summary ?? "The desired state." },
      status: {},
    },
  };
}

export const alternatives = (schema: Schema): Schema[] => schema.oneOf?.flatMap(alternatives) ?? [schema];
export const typesOf = (
  schema: Schema,
): string[] => [...new Set(alternatives(schema).flatMap(({ type }) => type ?? []))];

export function childOf(schema: Schema, step: string | number): Schema | undefined {
  if (typeof step === "number") return schema.items;
  const { properties = {}, additionalProperties } = schema;
  if (Object.keys(properties).includes(step)) return properties[step];
  return typeof additionalProperties === "object" ? additionalProperties : undefined;
}

/** All schemas that a value at this path may have. */
export function schemasAt(root: Schema, path: Path): Schema[] {
  return path.reduce<Schema[]>(
    (schemas, step) => schemas.flatMap((schema) => childOf(schema, step) ?? []).flatMap(alternatives),
    alternatives(root),
  );
}

export const pathText = (path: Path) =>
  path.map((step) => typeof step === "number" ? `[${step}]` : `.${step}`).join("").replace(/^\./, "");
