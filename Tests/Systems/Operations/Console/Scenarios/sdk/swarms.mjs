// Swarms through the TypeScript SDK, like swarm_client.py. It runs in Node and in a page, so it uses nothing of Node.
import { ApiError, digestOf, exportKey, generateKey, importKey, isOpen, latestBallots, signBallot } from "aether";
import { Engine, verifyReceipt } from "aether/engine";

// Composed and decomposed letters, a character outside the BMP, and what JSON must or may escape.
const words = 'Caf\u00e9 cafe\u0301 日本 🐝 "a\\b" </c> \u2028';

function same(found, expected) {
  const texts = [found, expected].map((value) => JSON.stringify(value));
  if (texts[0] !== texts[1]) throw new Error(texts.join(" instead of "));
}

async function refused(promise, code, field) {
  const error = await promise.then(() => new Error(`no ${code}`), (error) => error);
  if (!(error instanceof ApiError)) throw error;
  same([error.code, error.field, error.message], [code, field, error.message]);
}

async function checkKeys() {
  const readable = await generateKey("a", { extractable: true });
  const pem = await exportKey(readable);
  const sealed = await importKey("b", pem.replaceAll("\n", "\r\n"));
  same([sealed.key, sealed.privateKey.extractable], [readable.key, false]);
  await refused(exportKey(sealed), "INVALID", "key");
  await refused(exportKey(await generateKey("c")), "INVALID", "key");
  const curve = await crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, true, ["sign"]);
  const otherCurve = await exportKey({ name: "d", privateKey: curve.privateKey });
  for (const text of ["", pem.replace("MC4", "!!!"), pem.replace("MC4C", ""), otherCurve]) {
    await refused(importKey("e", text), "INVALID", "pem");
  }
}

async function propose(swarm, { ada, eve }) {
  await refused(swarm.propose({ title: "a" }), "INVALID", "key");
  await refused(swarm.propose({ title: "a" }, { key: eve }), "FORBIDDEN", "key");
  await refused(swarm.propose({ title: "a", data: { a: NaN } }, { key: ada }), "INVALID", "initiative");
  await refused(swarm.propose({ title: "a", amount: 1.5 }, { key: ada }), "INVALID", "initiative.amount");
  const proposal = { title: words, amount: 1e12, data: { small: 1e-7, third: 1 / 3, large: 1e21, whole: -3 } };
  const initiative = await swarm.propose(proposal, { key: ada });
  same([initiative.id, initiative.title, initiative.phase], [1, words, "validating"]);
  same(JSON.parse(initiative.proposal), proposal);
  same([initiative.deposit.voter, initiative.deposit.amount], ["ada", 10]);
  same((await swarm.propose(proposal, { key: ada })).id, 1);
  return await digestOf(initiative);
}

async function attest(swarm, { ada, val }, digest) {
  await refused(swarm.vote(1, "approve", { key: ada }), "FAILED_PRECONDITION");
  await refused(swarm.attest(1, "approve", { key: ada }), "FORBIDDEN", "key");
  for (const impact of [101, -1, 0.5, NaN]) {
    await refused(swarm.attest(1, "approve", { key: val, impact }), "INVALID", "impact");
  }
  const validated = swarm.wait(1, { until: "validated" });
  const { attestations } = await swarm.attest(1, "approve", { key: val, digest, feasibility: 0, impact: 100 });
  const { feasibility, impact } = latestBallots(attestations).get("val");
  same([feasibility, impact, (await validated).phase], [0, 100, "voting"]);
}

async function vote(client, swarm, { ada, eve }, digest) {
  await refused(swarm.vote(1, "approve", { key: eve }), "FORBIDDEN", "key");
  await refused(swarm.vote(1, "approve", {}), "INVALID", "key");
  // The swarm itself notices this one.
  await refused(swarm.vote(1, "approve", { key: { ...ada, privateKey: eve.privateKey } }), "FORBIDDEN");
  await refused(swarm.vote(1, "yes", { key: ada }), "INVALID", "choice");
  await refused(swarm.vote(9, "approve", { key: ada }), "NOT_FOUND");
  await refused(swarm.vote(1, "approve", { key: ada, digest: "0".repeat(64) }), "CONFLICT", "digest");
  await refused(swarm.vote(1, "approve", { key: ada, digest: "" }), "INVALID", "digest");
  await refused(swarm.vote(1, "approve", { key: ada, reason: "日".repeat(700) }), "INVALID", "reason");
  await refused(swarm.vote(1, "approve", { key: ada, reason: "\ud83d" }), "INVALID", "reason");
  same((await swarm.initiative(1)).votes, []);

  const first = await swarm.vote(1, "reject", { key: ada, digest: digest.slice(0, 8).toUpperCase() });
  const changed = await swarm.vote(1, "approve", { key: { ...ada, name: "laptop" }, reason: words + "\n\t", digest });
  const { choice, number, reason } = latestBallots(changed.votes).get("ada");
  same([changed.votes.length, choice, number, reason], [1, "approve", 2, words + "\n\t"]);
  const replayed = await signBallot(JSON.parse(first.votes[0].text), ada);
  same(replayed.signature, first.votes[0].signature);
  const params = { name: swarm.name, id: 1 };
  await refused(client.call("POST /v1/swarms/{name}/initiatives/{id}/ballots", { params, json: replayed }), "CONFLICT");
}

async function withdraw(swarm, { ada, val }) {
  // Both deposits begin with the same ballot number.
  const texts = ["b", "c"].map((title) => `{ "title": "\\u00fc${title}",\n"data": {"n": 9007199254740993, "x": 1.0}}`);
  const initiatives = await Promise.all(texts.map((text) => swarm.propose(text, { key: ada })));
  same(initiatives.map(({ proposal }) => proposal), texts);
  same((await swarm.attest(2, "approve", { key: val })).phase, "voting");
  same((await swarm.withdraw(2)).phase, "withdrawn");
  same((await swarm.wait(2)).phase, "withdrawn");
  await refused(swarm.withdraw(2), "FAILED_PRECONDITION");
  await refused(swarm.vote(2, "approve", { key: ada }), "FAILED_PRECONDITION");
  same((await swarm.initiatives()).map(isOpen), [true, false, true]);
  same(isOpen({ phase: "superseded" }), false);
}

async function cancel(client, swarm) {
  await refused(swarm.wait(1, { timeoutSeconds: 0.3 }), "REQUEST_TIMEOUT");
  await refused(swarm.wait(1, { until: "voting" }), "INVALID", "until");
  await refused(swarm.wait(9), "NOT_FOUND");
  await refused(swarm.follow({ after: -1 }).next(), "INVALID", "after");
  await refused(client.swarm("none").follow().next(), "NOT_FOUND");
  same(await swarm.wait(1, { signal: AbortSignal.timeout(200) }).catch(({ name }) => name), "TimeoutError");
  const after = (await swarm.events()).length;
  same((await swarm.follow({ after, signal: AbortSignal.timeout(200) }).next()).done, true);
  same((await swarm.follow({ after: 2 }).next()).value, (await swarm.events({ after: 2 }))[0]);
}

async function verify(client, swarm, digest) {
  const engine = await Engine.load(client.downloadEngine());
  const { fingerprint } = await swarm.state();
  const receipt = await swarm.receipt(1);
  const { valid, initiative } = await verifyReceipt(engine, receipt, { fingerprint });
  same([valid, initiative.title, initiative.phase, initiative.subject], [true, words, "executed", digest]);
  const proof = atob(receipt.certificate);
  const inSignature = proof.lastIndexOf("SWPBFT01") + 130;
  const flipped = String.fromCharCode(proof.charCodeAt(inSignature) ^ 1);
  const changes = [
    { initiative: { ...receipt.initiative, phase: "rejected" } },
    { proposal: receipt.proposal.normalize("NFC") },
    { certificate: btoa(proof.slice(0, inSignature) + flipped + proof.slice(inSignature + 1)) },
  ];
  for (const change of changes) {
    same((await verifyReceipt(engine, { ...receipt, ...change }, { fingerprint })).valid, false);
  }
  same((await verifyReceipt(engine, receipt, { fingerprint: "0".repeat(64) })).valid, false);
}

/** Returns what is left to do after the daemon has restarted, which returns the digest of initiative 1. */
export async function begin(client, name, ada, bob) {
  await checkKeys();
  const keys = { ada, val: await generateKey("val"), eve: await generateKey("eve") };
  const spec = {
    voters: [ada, { ...bob, name: "bob" }, await generateKey("cy")],
    validators: [keys.val],
    voting: { threshold: "2/3" },
    stake: { deposit: 10 },
  };
  const swarm = await client.createSwarm(name, spec);
  await refused(client.createSwarm(name, spec), "ALREADY_EXISTS");
  const states = [];
  const following = (async () => {
    const events = [];
    for await (const event of swarm.follow({ onState: (connected) => states.push(connected) })) {
      events.push(event);
      if (event.kind === "executed") return events;
    }
  })();
  const digest = await propose(swarm, keys);
  const waiting = swarm.wait(1, { timeoutSeconds: 300 });
  await attest(swarm, keys, digest);
  await vote(client, swarm, keys, digest);
  await withdraw(swarm, keys);
  await cancel(client, swarm);
  return async () => {
    same((await waiting).phase, "executed");
    same(await following, await swarm.events());
    same([...states.slice(0, 2), states.at(-1)], [true, false, true]);
    await refused(swarm.vote(1, "reject", { key: ada }), "FAILED_PRECONDITION");
    await verify(client, swarm, digest);
    return digest;
  };
}
