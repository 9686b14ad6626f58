// node receipt.mjs receipt.json FINGERPRINT: verifies what `aether swarm receipt` has printed, without a daemon.
import { readFileSync } from "node:fs";
import { argv } from "node:process";
import { verifyReceipt } from "aether/engine";
import { loadEngine } from "aether/node";

const verdict = await verifyReceipt(await loadEngine(), readFileSync(argv[2]), { fingerprint: argv[3] });
console.log(verdict.valid ? `valid: ${verdict.initiative.title}` : `not valid: ${verdict.reason}`);
