// node app.mjs counter.wasm: installs a WebAssembly app, and deletes it once it has run.
import { readFileSync } from "node:fs";
import { argv } from "node:process";
import { connect } from "aether/node";

const client = connect();
const { metadata: { name } } = await client.installApp(readFileSync(argv[2]));
await client.wait("apps", name, "Running");
const state = await client.call("GET /v1/apps/{name}/state", { params: { name } });
console.log(`${state.name} is ${state.state}`);
await client.delete("apps", name);
