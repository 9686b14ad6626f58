// Compiled against the installed package: what is right is accepted, and each mistake is an error.
import type { Cell, Client } from "aether";
import { type Report, verifyReceipt, type View } from "aether/engine";
import { connect, ensureKey, loadEngine } from "aether/node";

const client: Client = connect();
export const cell: Cell = await client.get("cells", "a");
export const token: string =
  (await client.call("POST /v1/users/{name}/tokens", { params: { name: "a" }, json: {} })).token;
export const report: Report = (await loadEngine()).check({ text: "" });
export const tick = (view: View): number => view.tick;
await client.apply([
  { kind: "Cell", metadata: { name: "a" }, spec: { limits: { memory: "1Gi" } } },
  { kind: "Process", metadata: { name: "a/b" }, spec: { command: ["true"] } },
]);
await client.apply(cell);
export const states: string[] = (await client.workloads()).map(({ state }) => state);
// @ts-expect-error: not an option of logs
client.workload("a").logs({ tial: 1 });
export const ready: number | undefined = (await client.get("pods", "a")).status.replicas?.ready;
// @ts-expect-error: cells have no command
(await client.list("cells"))[0].spec.command;
// @ts-expect-error: not a field of limits
await client.apply({ kind: "Cell", metadata: { name: "a" }, spec: { limits: { memry: "1Gi" } } });
await client.apply([
  { kind: "Cell", metadata: { name: "a" } },
  // @ts-expect-error: not a list
  { kind: "Process", metadata: { name: "a/b" }, spec: { args: 1 } },
]);
// @ts-expect-error: the path needs a name
await client.call("DELETE /v1/users/{name}");

const key = await ensureKey("ada");
const swarm = await client.createSwarm("a", { voters: [key, { ...key, stake: 2 }] });
export const valid: boolean = (await verifyReceipt(await loadEngine(), await swarm.receipt(1))).valid;
for await (const event of swarm.follow({ onGap: ({ first }) => first + 1 })) event.number.toFixed();
// @ts-expect-error: not a field of an initiative
await swarm.propose({ titel: "a" });
// @ts-expect-error: not a choice
await swarm.vote(1, "yes", { key });
// @ts-expect-error: only validators give scores
await swarm.vote(1, "approve", { key, impact: 1 });
