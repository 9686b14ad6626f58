// Declares a cell with a process, reads its output, runs a command beside it, and watches it end.
import { connect } from "aether/node";

const client = connect();
await client.apply([
  { kind: "Cell", metadata: { name: "demo" }, spec: { limits: { memory: "64Mi" } } },
  {
    kind: "Process",
    metadata: { name: "demo/greeter" },
    spec: { command: ["/bin/sh", "-c", "echo hello; exec sleep 600"] },
  },
]);
await client.wait("processes", "demo/greeter", "Running");

for await (const { stream, line } of client.logs("processes", "demo/greeter", { follow: true })) {
  console.log(`${stream}: ${line}`);
  break;
}
console.log((await client.run("cells", "demo", ["/usr/bin/tr", "a-z", "A-Z"], { input: "inside" })).stdout);

for await (const event of client.watch({ kinds: ["cells"] })) {
  if (event.type === "synced") await client.delete("cells", "demo");
  if (event.type === "deleted" && event.resource.metadata.name === "demo") break;
}
console.log("demo is gone");
