// Creates a swarm of two voters, decides a question, prints what happened, and verifies the receipt.
// The keys are those of `aether swarm key`, and are created in ~/.aether/keys if they are missing.
import { digestOf } from "aether";
import { verifyReceipt } from "aether/engine";
import { connect, ensureKey, loadEngine } from "aether/node";

const client = connect();
const voters = [await ensureKey("ada"), await ensureKey("bob")];
const swarm = await client.createSwarm("release", { voters });
const { fingerprint } = await swarm.state();

const initiative = await swarm.propose({ title: "Ship version 2" });
const digest = await digestOf(initiative);
for (const key of voters) await swarm.vote(initiative.id, "approve", { key, digest });

for await (const { kind, text } of swarm.follow()) {
  if (kind === "voted") console.log(text);
  if (kind === "approved") break;
}
await swarm.wait(initiative.id);

const verdict = await verifyReceipt(await loadEngine(client), await swarm.receipt(initiative.id), { fingerprint });
console.log(verdict.valid ? `${verdict.initiative.title}: ${verdict.initiative.phase}` : verdict.reason);
await client.delete("swarms", "release");
