// A package without the engine has a working client, and can load the engine. Arguments: AUTOMATON [MODULE]
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import process from "node:process";
import { connect, loadEngine } from "aether/node";

const client = connect();
assert.deepEqual(await client.list("cells"), []);
await assert.rejects(loadEngine(), { name: "EngineError", message: /without the engine.*loadEngine\(connect\(\)\)/ });
await assert.rejects(loadEngine("none.wasm"), /none.wasm does not exist.*\/console\/toolchain.wasm/);

assert.ok(readFileSync("toolchain.wasm").equals(await client.downloadEngine()));
const engine = await loadEngine(process.argv[3] ?? client);
assert.ok(engine.check({ text: readFileSync(process.argv[2]) }).valid);
console.log("done");
