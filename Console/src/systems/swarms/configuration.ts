// Configurations of Aether Swarm, as `aether swarm create -f` converts them (docs/reference/aether-swarm.md).

export interface Person {
  name: string;
  stake?: number;
  key?: string;
}

export interface SwarmDocument {
  kind: "Swarm";
  metadata: { name: string };
  spec: {
    members?: Person[];
    voters?: Person[];
    validators?: Person[];
    agents?: (Person & { roles?: unknown })[];
    voting?: Record<string, unknown>;
  };
}

export const tallies = ["hybrid", "pbft", "stake_weighted"];

const roles = ["scout", "verifier", "executor"];

function preset(name: string, count: number, templates: string[], budget: number, consensus: object = {}) {
  return {
    name: `${name}-swarm`,
    agents: { count, templates, resources: { inference_budget: budget } },
    consensus: { algorithm: "hybrid", threshold: 0.7, timeout_ms: 30_000, ...consensus },
    public_goods: { quadratic_funding: true },
  };
}

/** What has an effect in the templates of `aether swarm template`. */
export const presets: Record<string, object> = {
  basic: preset("basic", 3, roles, 10_000),
  advanced: preset("advanced", 7, roles, 50_000, { algorithm: "pbft" }),
  "public-goods": preset("public-goods", 3, roles, 10_000),
  production: preset("production", 5, ["scout", ...roles, "executor"], 50_000, { threshold: 0.75, timeout_ms: 60_000 }),
};

const folded = (name: string) => name.toLowerCase().replace(/[_-]/g, "");
const slug = (text: string, length: number) =>
  (/^[a-z\d][a-z\d-]*$/i.test(text) ? text : text.match(/[a-z\d]+/gi)?.join("-") ?? "").slice(0, length).replace(
    /-+$/,
    "",
  );

/** Names may be in snake_case or camelCase. */
function find(value: unknown, path: string): unknown {
  for (const name of path.split(".")) {
    value = Object.entries(value ?? {}).find(([key]) => folded(key) === folded(name))?.[1];
  }
  return value ?? undefined;
}

export function isConfiguration(document: unknown): boolean {
  return !find(document, "kind") && ["agents", "consensus", "swarm_configuration"].some((name) => find(document, name));
}

export function fromConfiguration(document: unknown): SwarmDocument {
  const root = find(document, "swarm_configuration") ?? document;
  function read<Value>(
    path: string,
    accepted: string,
    fits: (value: unknown) => boolean,
    fallback?: Value | null,
  ): Value {
    const value = find(root, path);
    if (value === undefined ? fallback !== undefined : fits(value)) return (value ?? fallback ?? undefined) as Value;
    throw new Error(`${path} is ${JSON.stringify(value)?.slice(0, 80) ?? "missing"}; accepted: ${accepted}`);
  }
  const isText = (value: unknown) => typeof value === "string";
  const between = (low: number, high: number) => (value: unknown) =>
    typeof value === "number" && low <= value && value <= high;
  const count = read<number>("agents.count", "1 to 256", (value) => Number.isInteger(value) && between(1, 256)(value));
  const templates = read<string[]>(
    "agents.templates",
    "a list of strings",
    (list) => Array.isArray(list) && list.every(isText),
    [],
  );
  const budget = read(
    "agents.resources.inference_budget",
    "1 to 1000000000000 for each agent",
    between(count, count * 1e12),
    0,
  );
  const algorithm = read("consensus.algorithm", "a string", isText, "hybrid");
  const timeout = read<number | string | undefined>(
    find(root, "consensus.timeout_ms") === undefined ? "consensus.timeout" : "consensus.timeout_ms",
    "milliseconds, such as 30000",
    (value) => isText(value) || Number.isInteger(value),
    null,
  );
  const period = (length: number) => length % 1000 === 0 ? `${length / 1000}s` : `${length}ms`;
  return {
    kind: "Swarm",
    metadata: { name: slug(read("name", "a string", isText), 63) },
    spec: {
      voters: Array.from({ length: count }, (_, at) => ({
        name: `${slug(templates[at % templates.length] ?? "", 59) || "agent"}-${at + 1}`,
        stake: Math.floor(budget / count) || undefined,
      })),
      voting: {
        tally: tallies.find((tally) => folded(tally) === folded(algorithm)) ?? "hybrid",
        threshold: read("consensus.threshold", "0.01 to 1", between(0.01, 1), null),
        participation: 0,
        period: typeof timeout === "number" ? period(Math.max(1000, timeout)) : timeout,
        quadratic: read("public_goods.quadratic_funding", "true or false", (value) => typeof value === "boolean", null),
      },
    },
  };
}
