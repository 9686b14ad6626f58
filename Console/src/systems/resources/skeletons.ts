import type { KindSchema } from "./schema";

const cell = "kind: Cell\nmetadata:\n  name: example\nspec:\n  limits: {memory: 256Mi}\n";
const port = "ports: [{port: 80, hostPort: 8080}]";
/** A cell runs nothing by itself. */
const imageProcess = "---\n# Runs the image's command.\nkind: Process\nmetadata:\n  name: example/main\nspec: {}\n";

/** The lines of `spec` to begin with, where the required fields alone would not show how a kind is used. */
const specs: Record<string, string[]> = {
  Cell: ["root: {image: nginx:alpine}", port, "limits: {memory: 256Mi}"],
  Process: ['command: [sh, -c, "while date; do sleep 1; done"]'],
  Deployment: ["replicas: 2", "process:", "  command: [sleep, infinity]"],
  Pod: ["containers:", "  - name: main", "    image: nginx:alpine", port],
  Volume: ["size: 1Gi"],
  Network: ["internal: false"],
  Route: ["host: shop.example.com", "paths:", "  - {pod: shop, port: 8080}"],
  Job: ["command: [date]", 'schedule: "30 2 * * *"'],
  Config: ["data:", "  LEVEL: debug"],
  Secret: ["data:", '  password: ""'],
  Alert: ["webhook:", "  url: https://chat.example.org/hooks/aether"],
  Wire: ["from:", "  webhook: {}", "to:", "  automaton: thermostat/temp"],
  Swarm: [
    "members: [{name: m1}, {name: m2}, {name: m3}, {name: m4}]",
    "voters:",
    "  - name: ada",
    "    key: # from aether swarm key",
  ],
  Machine: ["memory: 256Mi"],
};

/** A document to begin with, after one of its cell if it lives in one. */
export function skeletonOf({ kind, parentKind, schema }: KindSchema, hasCell: boolean): string {
  const required = (schema.required ?? []).flatMap((name) => [
    `# ${schema.properties?.[name]?.description?.split(". ")[0] ?? "Required"}`,
    `${name}: `,
  ]);
  const spec = (specs[kind] ?? required).map((line) => `  ${line}\n`).join("");
  const name = parentKind ? `example/${kind.toLowerCase()}` : kind === "Deployment" ? "web" : "example";
  return `${
    parentKind === "Cell" && !hasCell ? `${cell}---\n` : ""
  }kind: ${kind}\nmetadata:\n  name: ${name}\nspec:\n${spec}${kind === "Cell" ? imageProcess : ""}`;
}
