// The installed TypeScript SDK against a daemon. A line of output asks ../sdk.py for something; a line of input says that it is done.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { createReadStream, readFileSync } from "node:fs";
import process from "node:process";
import { createInterface } from "node:readline";
import { connect } from "aether/node";

const input = createInterface({ input: process.stdin });
const answers = input[Symbol.asyncIterator]();
const ask = (what) => (console.log(what), answers.next());
const config = (name) => ({ kind: "Config", metadata: { name }, spec: { data: { a: "ü" } } });
const deployment = (command, timeout) => ({
  kind: "Deployment",
  metadata: { name: "web" },
  spec: { process: { command }, rollout: { minReady: "500ms", timeout } },
});
const client = connect();

// Errors
await assert.rejects(client.apply({ kind: "Cell", metadata: { name: "x" }, spec: { limits: { memory: "1Q" } } }), {
  status: 400,
  code: "INVALID",
  field: /limits.memory/,
  accepted: /bytes/,
});
await assert.rejects(client.get("cells", ".."), { field: "name" });
await assert.rejects(client.exec("cells", "none", ["true"]), { status: 404 });
await assert.rejects(client.watch({ kinds: ["cels"] }).next(), { field: "kinds" });
await assert.rejects(client.wait("cells", "none", "Running"), { status: 404 });
await assert.rejects(connect({ token: "a.b.c" }).list("cells"), { code: "UNAVAILABLE", message: /certificate/ });
await assert.rejects(connect({ token: "a.b.c", ca: readFileSync("state/pki/bundle.pem", "utf8") }).list("cells"), {
  status: 401,
});

// Resources
const { results: [{ resource }] } = await client.apply("\uFEFFkind: Config\r\nmetadata: {name: a/b}\r\n");
assert.equal((await client.apply(config("a/b"), { dryRun: true })).results[0].planned, "updated");
await client.apply(config("a/b"));
await assert.rejects(client.delete("configs", "a/b", { revision: resource.metadata.revision }), { code: "CONFLICT" });
assert.deepEqual((await client.list("configs")).map(({ spec }) => spec.data), [{ a: "ü" }]);
assert.equal((await client.call("GET /v1/caller")).name, "typescript");

// Commands
await client.apply({ kind: "Cell", metadata: { name: "box" } });
await client.wait("cells", "box", "Running");
await assert.rejects(client.wait("cells", "box", "Stopped", { timeoutSeconds: 0.1 }), { status: 408 });
const text = "näher ".repeat(1 << 20);
assert.ok((await client.run("cells", "box", ["/bin/cat"], { input: text })).stdout === text);
assert.deepEqual(
  await client.run("cells", "box", ["/bin/sh", "-c", 'echo "$A" >&2; exit 3'], { env: { A: "a&b=+ c" } }),
  { code: 3, stdout: "", stderr: "a&b=+ c\n" },
);
let shown = "";
const terminal = await client.exec("cells", "box", ["/bin/sh", "-c", "read x; stty size; exec sleep 600"], {
  tty: true,
  stdin: true,
  onStdout: (bytes) => (shown += new TextDecoder().decode(bytes)).includes("40 300") && terminal.signal(15),
});
terminal.resize(300, 40);
terminal.write("\n");
assert.deepEqual(await terminal.exit, { signal: 15 });

// Waiting ends with the workload, and with a rollback.
const failing = { name: "a", command: ["/bin/false"], restart: { policy: "never" } };
await client.apply({ kind: "Pod", metadata: { name: "once" }, spec: { containers: [failing] } });
await assert.rejects(client.wait("pods", "once", "Completed"), {
  code: "FAILED_PRECONDITION",
  message: /pods\/once is Failed: .*code 1/,
});
assert.equal((await client.wait("pods", "once", "Failed")).status.replicas.ready, 0);
assert.equal((await client.wait("pods", "once", ({ status }) => status.phase === "Failed")).kind, "Pod");
await client.apply(deployment(["/bin/sleep", "600"], "2m"));
await client.wait("deployments", "web", "Running");
await client.apply(deployment(["/none"], "1s"));
await assert.rejects(client.wait("deployments", "web", "Running"), {
  code: "FAILED_PRECONDITION",
  message: /deployments\/web is rolled back/,
});

// Workloads by their names
const containers = Object.entries({ api: "echo one", side: "echo two" })
  .map(([name, text]) => ({ name, command: ["/bin/sh", "-c", `${text}; exec sleep 600`] }));
await client.apply({ kind: "Pod", metadata: { name: "shop", labels: { a: "b" } }, spec: { containers, rollout: { minReady: "0s" } } });
const shop = client.workload("shop");
assert.equal((await shop.wait()).status.phase, "Running");
const rows = await client.workloads({ selector: "a=b" });
assert.deepEqual(rows.map(({ kind, name, ready }) => [kind, name, ready]), [["Pod", "shop", 1]]);
async function linesOf(name, count) {
  const lines = [];
  for await (const { line } of client.workload(name).logs({ follow: count > 0 })) if (lines.push(line) === count) break;
  return lines.sort();
}
assert.deepEqual([await linesOf("shop", 2), await linesOf("pod/shop/side")], [["one", "two"], ["two"]]);
await shop.upload("/tmp/copy", await shop.download("/etc/passwd"));
assert.equal((await shop.run(["cmp", "/etc/passwd", "/tmp/copy"])).code, 0);
assert.equal((await shop.run(["test", "-e", "/tmp/copy"], { container: "side" })).code, 1);
await shop.restart();
assert.equal((await shop.wait()).status.revision, 2);
await shop.scale(2);
assert.equal((await shop.wait()).status.replicas.ready, 2);
await shop.stop();
assert.equal((await shop.wait()).status.phase, "Stopped");
assert.deepEqual([(await shop.get()).kind, (await shop.events()).length > 0], ["Pod", true]);
await assert.rejects(client.workload("box").scale(2), { status: 404, message: /not possible/ });
const command = ["/bin/sh", "-c", "[ -e /tmp/again ] && exec sleep 600; touch /tmp/again; exit 3"];
await client.apply({ kind: "Process", metadata: { name: "box/flaky" }, spec: { command, restart: failing.restart } });
const flaky = client.workload("box/flaky");
await assert.rejects(flaky.wait("Completed"), { code: "FAILED_PRECONDITION", message: /box\/flaky is Failed/ });
await flaky.start();
await flaky.wait("Running");

// Uploads
await assert.rejects(client.loadImage(createReadStream("none.tar")), /cannot read the body: ENOENT/);
assert.equal((await client.loadImage(createReadStream("root.tar"), { name: "mine:1" })).layers, 1);
const progress = [];
const large = readFileSync("large.wasm");
const app = await client.installApp(new Blob([large]), { onProgress: (received) => progress.push(received) });
assert.deepEqual([app.metadata.name, progress], ["counter", [1 << 20, large.length]]);
assert.equal(app.spec.source.artifact, `sha256:${createHash("sha256").update(large).digest("hex")}`);

// Agents
const agent = await client.createAgent("worker", { isolation: "cell" });
await agent.writeFile("a dir/ü?.bin", large);
assert.ok(large.equals(await agent.readFile("a dir/ü?.bin")));
assert.deepEqual((await agent.listFiles("a dir")).map(({ name }) => name), ["ü?.bin"]);
await agent.deleteFile("a dir");
await assert.rejects(agent.readFile("a dir/ü?.bin"), { status: 404 });
await assert.rejects(agent.ask(" "), /blank/);
// Unless leaving cancels this turn, the next one waits for hours.
for await (const event of agent.chat("count 10000 1000")) if (event.type === "text_delta") break;
assert.equal((await agent.ask("say next")).trim(), "next");

// A watch and a chat across a crash of the daemon. A revision that the store does not have is COMPACTED.
const states = [];
const watch = client.watch({ kinds: ["configs"], since: 2 ** 40, onState: (state) => states.push(state) });
const next = () => watch.next().then(({ value }) => `${value.type} ${value.resource?.metadata.name ?? ""}`.trim());
assert.deepEqual([await next(), await next(), await next()], ["reset", "created a/b", "synced"]);
const events = [];
for await (const event of agent.chat("run echo once >>runs; until [ -e go ]; do sleep 0.05; done")) {
  events.push(event.type);
  if (event.type !== "tool_start") continue;
  await ask("restart");
  await client.apply(config("later"));
  await agent.writeFile("go", "");
}
assert.deepEqual(events.filter((type) => /^(turn|tool)/.test(type)), [
  "turn_start",
  "tool_start",
  "tool_complete",
  "turn_complete",
]);
assert.equal((await agent.run(["cat", "runs"])).stdout, "once\n");
assert.deepEqual([await next(), states], ["created later", [true, false, true]]);
await watch.return();

// More requests than the rate limit allows at once.
await Promise.all(Array.from({ length: 100 }, () => client.get("configs", "later")));
await agent.delete();
console.log("done");
input.close();
