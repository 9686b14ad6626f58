// Key files, then swarms.mjs. A line of output asks ../sdk_swarms.py for a restart; a line of input says that it is done.
import assert from "node:assert/strict";
import { once } from "node:events";
import { chmodSync, statSync } from "node:fs";
import process from "node:process";
import { generateKey } from "aether";
import { connect, ensureKey, loadKey, saveKey } from "aether/node";
import { begin } from "./swarms.mjs";

const name = process.argv[2];
const [bob, twin] = await Promise.all([ensureKey(name), ensureKey(name)]);
assert.equal(bob.key, twin.key);
const other = await generateKey(name, { extractable: true });
await assert.rejects(saveKey(other), { code: "ALREADY_EXISTS" });
await assert.rejects(loadKey("none"), { code: "NOT_FOUND" });
await assert.rejects(ensureKey("../a"), { field: "name" });
const file = await saveKey(other, { file: `${name}/other.pem` });
assert.deepEqual([statSync(name).mode & 0o777, statSync(file).mode & 0o777], [0o700, 0o600]);
assert.equal((await loadKey("a", { file })).key, other.key);
chmodSync(file, 0o640);
await assert.rejects(loadKey("a", { file }), { field: "file", message: /mode 640/ });

const finish = await begin(connect(), name, await loadKey("ada"), bob);
console.log("restart");
await once(process.stdin, "data");
process.stdin.destroy();
console.log(await finish());
