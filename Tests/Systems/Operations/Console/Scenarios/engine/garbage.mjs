import assert from "node:assert/strict";
import { Engine } from "../../../../../../SDK/typescript/src/engine/index.ts";
import { engine, example, examples, moduleBytes } from "./examples.mjs";

const rounds = Number(process.env.AETHER_SEEDS ?? 0) * 20 || 200;
let state = 18;
const random = (count) => (state = (Math.imul(state, 1664525) + 1013904223) >>> 0, Math.floor(state / 2 ** 32 * count));
const pick = (list) => list[random(list.length)];

// `Int` has 32 bits in the module.
const numbers = ["2147483648", "4294967296", "9223372036854775807", "-2147483649", "1e300", "-1", "0", "99999999999d"];
const pieces = [...numbers, "[".repeat(70), "&a [*a]", "\0", "\r", "\u2028", "💥", ": ", "\n  ", '"', "{", "null"];

function mutated(content) {
  const bytes = Buffer.from(content);
  const at = random(bytes.length);
  const spliced = (length, piece) => Buffer.concat([bytes.subarray(0, at), Buffer.from(piece), bytes.subarray(at + length)]);
  return pick([
    () => bytes.subarray(0, at),
    () => spliced(random(40), []),
    () => spliced(random(3), pick(pieces)),
    () => spliced(4, [255, 255, 255, pick([127, 255])]),
    () => spliced(1, [random(256)]),
    ...Array(3).fill(() => Buffer.from(bytes.toString("latin1").replace(/\d+/g, (old) => random(12) ? old : pick(numbers)), "latin1")),
  ])();
}

let [answered, refused] = [0, 0];
function attempt(op, request) {
  try {
    engine.call(op, request);
    answered += 1;
  } catch (error) {
    const shown = JSON.stringify({ ...request, files: undefined }, (_, value) => value?.type === "Buffer" ? Buffer.from(value).toString("latin1") : value);
    assert.ok(error.name === "EngineError" && !error.trapped && error.message, `${error.message}: ${shown}`);
    refused += 1;
  }
}

const thermostat = example("thermostat");
const { trace } = engine.run(thermostat, { ticks: 50, input: ["3:temp=15"], trace: true });
const others = [
  engine.compile(thermostat, { format: "model" }),
  engine.compile({ text: "automata: {states: {a: {}}}\nconfig: {name: a}" }, { strip: true }),
  ...["model", "project", "json"].map((format) => engine.convert(example("climate"), format).files[0].bytes),
];
for (let round = 0; round < rounds; round++) {
  const source = pick(examples);
  const garbled = { ...source, text: mutated(round % 2 ? source.text : pick(others)) };
  attempt("check", garbled);
  const format = pick(["yaml", "folder", "project", "json", "device", "svg"]);
  attempt(pick(["describe", "compile", "convert", "analyze", "run"]), { ...garbled, ...random(2) && { format }, ticks: 20, maxMarkings: 50 });
  attempt("replay", { trace: mutated(trace), toTick: 60 });
  const member = pick(["op", "text", "file", "files", "id", "zones", "ticks", "seed", "tick", "input", "map", "before", "tests", "maxMarkings", "capacities"]);
  const value = pick([null, true, -1, 0.5, 1e300, "", "x", [], [1], ["=", ":"], {}, { a: 1 }, { base64: "!" }]);
  attempt(pick(["check", "describe", "complete", "change", "run", "test", "analyze"]), { text: thermostat.text, ticks: 1, [member]: value });
}
assert.ok(answered > rounds && refused > rounds / 2, `${answered} answered, ${refused} refused`);
assert.throws(() => engine.call("nothing"), /"op" is "nothing"; accepted: check, describe/);
assert.throws(() => engine.run(thermostat, { ticks: -1 }), /ticks is "-1"; accepted: 0 to/);
assert.equal(engine.generation, 0);

/** The module with at most 16 MiB of memory: its memory section (5) is replaced. */
function withLittleMemory(bytes) {
  for (let start = 8, at = 8;; start = at) {
    const id = bytes[at++];
    let size = 0;
    for (let shift = 0, more = true; more; shift += 7) [size, more] = [size | (bytes[at] & 127) << shift, bytes[at++] > 127];
    at += size;
    if (id === 5) return Buffer.concat([bytes.subarray(0, start), Buffer.from([5, 5, 1, 1, 64, 0x80, 2]), bytes.subarray(at)]);
  }
}

const small = await Engine.load(withLittleMemory(moduleBytes));
for (const generation of [1, 2]) {
  assert.throws(() => small.check({ text: `[${"a, ".repeat(1_000_000)}]` }), { name: "EngineError", trapped: true });
  assert.equal(small.generation, generation);
  assert.ok(small.check(thermostat).valid);
}
