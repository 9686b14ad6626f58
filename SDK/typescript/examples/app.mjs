// node app.mjs counter.wasm: installs a WebAssembly app, and deletes it once it has run.
// An unsigned app needs a daemon with --apps-allow-unsigned.
import { readFileSync } from "node:fs";
import { argv } from "node:process";
import { connect } from "aether/node";

const client = connect();
const name = "counter";
const { artifact } = await client.uploadApp(readFileSync(argv[2]));
const capabilities = ["app.info", "ipc", "settings"];
await client.apply({ kind: "App", metadata: { name }, spec: { source: { artifact }, capabilities } });
await client.wait("apps", name, "Running");
const state = await client.call("GET /v1/apps/{name}/state", { params: { name } });
console.log(`${state.name} is ${state.state}`);
await client.delete("apps", name);
