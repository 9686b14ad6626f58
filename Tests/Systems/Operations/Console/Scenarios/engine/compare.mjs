import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { engine, example, examples, sourcesIn } from "./examples.mjs";

const aether = (...words) => spawnSync("aether", ["automaton", ...words], { maxBuffer: 1 << 28 });
const printed = (...words) => JSON.parse(aether(...words, "-o", "json").stdout);
const sha256 = (bytes) => createHash("sha256").update(bytes).digest("hex");
const sameBytes = (bytes, words) => assert.equal(sha256(bytes), sha256(aether(...words).stdout), words.join(" "));
const isSystem = (source) => engine.describe(source).kind === "system";

function saved(file, text) {
  writeFileSync(file, text);
  return { file, text };
}

assert.deepEqual(WebAssembly.Module.imports(engine.module), []);
assert.ok(examples.length >= 10);
const all = [...examples, ...sourcesIn("Tests/Systems/Automata/TargetsTests/Systems"), ...sourcesIn("Tests/Systems/Automata/TargetsTests/Corpus")];
const thermostat = example("thermostat");
const edited = (from, to) => {
  assert.ok(thermostat.text.includes(from), from);
  return thermostat.text.replace(from, to);
};

// Problems.
const artifact = engine.compile(thermostat, { format: "model" });
const broken = [
  saved("syntax.yaml", "automata: [1\n"),
  saved("name.yaml", edited("to: heating", "to: haeting")),
  saved("script.yaml", "automata:\n  states:\n    a:\n      on_enter: |\n        x = = 1\n"),
  saved("zone.yaml", "config: {name: z, time_zone: Europe/Nowhere}\nautomata: {states: {a: {}}}\n"),
  saved("utf16.yaml", Buffer.from("\ufeff" + edited("to: heating", "to: nowhere"), "utf16le")),
  saved("cut.aeth", artifact.subarray(0, 100)),
  saved("project.aeth", '{"schemaVersion": "1.0.0", "automata": {'),
];
const reports = [...all, ...broken].map((source) => engine.check(source)).map(({ contents: _, ...report }) => report);
assert.deepEqual(reports, printed("validate", ...[...all, ...broken].map(({ file }) => file)).files);
for (const source of broken) {
  assert.throws(() => engine.describe(source), (error) => !error.trapped && error.problems.length > 0, source.file);
}

// Traces, artifacts and analyses. Of the corpus, whose traces TargetsTests compares, a sample.
for (const source of all.filter((_, index) => reports[index].valid && (index < examples.length || index % 8 === 0))) {
  const { trace, traceHash } = engine.run(source, { seed: 7, ticks: 300, trace: true });
  assert.equal(traceHash, sha256(trace));
  sameBytes(trace, ["run", source.file, "--seed", "7", "--ticks", "300", "--trace", "-"]);
  assert.ok(engine.replay(trace).identical, source.file);
}
for (const source of examples) {
  const { net, paths, ...report } = engine.analyze(source, { maxMarkings: 500 });
  assert.deepEqual(report, printed("analyze", source.file, "--max-markings", "500"));
  assert.deepEqual([net.places.length, net.transitions.length], [report.places, report.steps]);
  assert.deepEqual(paths.properties.map((path) => path.length), report.properties.map(({ steps }) => steps.length));
  sameBytes(engine.convert(source, "svg").files[0].bytes, ["graph", source.file]);
  if (isSystem(source)) continue;
  sameBytes(engine.compile(source), ["compile", source.file]);
  const [{ automaton }] = engine.describe(source).members;
  for (const format of ["yaml", "json", "project", "folder"]) {
    const [main, ...others] = engine.convert(source, format).files;
    const files = Object.fromEntries(others.map(({ path, bytes }) => [path, bytes]));
    const again = engine.describe({ text: main.bytes, file: main.path, files }).members[0].automaton;
    assert.deepEqual(again.states.map(({ name }) => name), automaton.states.map(({ name }) => name));
    if (format !== "folder") assert.ok(engine.change(source, { text: main.bytes }).same, `${source.file} ${format}`);
  }
}
const climate = example("climate");
for (const format of ["yaml", "json", "project", "model", "device", "device-names"]) {
  sameBytes(engine.convert(climate, format).files[0].bytes, ["convert", climate.file, "-o", format]);
}
sameBytes(engine.convert(climate, "dot").files[0].bytes, ["graph", climate.file, "-o", "dot"]);
sameBytes(engine.decompile(saved("model.aeth", artifact)), ["decompile", "model.aeth"]);
assert.deepEqual(engine.schema("composition"), JSON.parse(aether("schema", "composition").stdout));

// Options of runs, replays and tests.
const readings = saved("readings.csv", "time,air\n2026-03-01T10:00:00Z,17.5\n2026-03-01T10:01:00Z,23\n");
const options = { tick: "1s", inputs: [readings.file], map: { air: "temp" }, input: ["5s:window_open=true"] };
const { trace, ticks, automata } = engine.run({ ...thermostat, files: { [readings.file]: readings.text } }, { ...options, trace: true });
const flags = ["--tick", "1s", "--inputs", readings.file, "--map", "air=temp", "--input", "5s:window_open=true"];
assert.deepEqual({ ticks, automata }, printed("run", thermostat.file, ...flags, "--trace", "trace"));
assert.equal(trace, readFileSync("trace", "utf8"));
assert.deepEqual(engine.replayTo(trace, 3), printed("replay", "trace", "--to-tick", "3"));
const cold = saved("cold.yaml", edited("temp < 19", "temp < 9"));
assert.deepEqual(engine.replayAgainst(trace, cold), { ...printed("replay", "trace", "--against", cold.file), same: false });
const forged = saved("forged", trace.replace('"to":"heating"', '"to":"idle"'));
assert.deepEqual(engine.replay(forged.text), { ...printed("replay", forged.file), identical: false });
const tests = saved(
  "cold.test.yaml",
  "tests:\n  - name: idle\n    steps: [{expect: {state: idle}}]\n" +
    "  - name: heats\n    steps: [{set: {temp: 15}}, {expect: {state: heating}}]\n",
);
const outcomes = engine.test(cold, tests.text);
assert.deepEqual(outcomes, printed("test", cold.file));
assert.deepEqual(outcomes.tests.map(({ passed }) => passed), [true, false]);

// The change in meaning.
assert.deepEqual(engine.change(thermostat, { text: `# A comment.\n${thermostat.text}` }), { same: true, parts: [] });
assert.equal(engine.change(thermostat, cold, { states: ["idle"] }).parts[0], "stays in state idle");
assert.match(engine.change(thermostat, cold, { onChange: "reset" }).parts[0], /^starts again in state idle/);

// Descriptions point into the text.
const house = engine.describe(example("house"));
assert.deepEqual(house.members.map(({ resource }) => resource), ["house-living-room", "house-bedroom", "house-boiler"]);
assert.equal(house.wires[2].transform, "invert");
const player = example("media-player");
const { states, transitions, variables } = engine.describe(player).members[0].automaton;
for (const { name, place } of [...states, ...transitions, ...variables]) {
  assert.ok(player.text.split("\n")[place.line - 1].includes(name), name);
}
assert.ok(states.some(({ region }) => region) && states.some(({ history }) => history !== "none"));

// Every zone's rule is that of this machine, unless the caller gives another.
const zoned = (zone) => ({ text: `config: {name: z, time_zone: ${zone}}\nautomata: {states: {a: {}}}\n` });
const ruleOf = (source) => JSON.parse(Buffer.from(engine.convert(source, "json").files[0].bytes)).config.time_zone_rule;
for (const zone of ["Africa/Abidjan", "America/New_York", "Australia/Sydney", "Zulu"]) {
  const posix = readFileSync(`/usr/share/zoneinfo/${zone}`, "latin1").trimEnd().split("\n").at(-1);
  assert.equal(ruleOf(zoned(zone)), ruleOf({ ...zoned("Own/Zone"), zones: { "Own/Zone": posix } }));
}

// Completion offers exactly the functions that exist.
const offered = engine.complete().filter(({ kind }) => kind !== "keyword").map(({ name }) => name);
const tables = [...new Set(offered.filter((name) => name.includes(".")).map((name) => name.split(".")[0]))];
const script = [
  ...offered.map((name) => `if ${name} == nil then print("missing ${name}") end`),
  ...tables.map((name) => `for key in pairs(${name}) do print("${name}." .. key) end`),
];
const probe = {
  config: { name: "probe", time_zone: "UTC" },
  automata: { states: { a: { on_enter: script.join("\n") } } },
  variables: { heard: { type: "int", direction: "input", silent_after: "1s" } },
};
const events = engine.run({ text: JSON.stringify(probe) }, { ticks: 0, trace: true }).trace.trim().split("\n").map((line) => JSON.parse(line));
assert.deepEqual(events.filter(({ kind }) => kind === "print").map(({ text }) => text).sort(), offered.filter((name) => name.includes(".")).sort());
assert.deepEqual(engine.complete(thermostat)[0], { name: "temp", kind: "variable", detail: "input double", doc: "Room temperature in degrees Celsius" });
