// Simulations through the SDK, compared with the command line. Arguments: the module, and a folder with the automata.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import {
  Engine,
  parseLines,
  Simulation,
  type SimulationOptions,
  type View,
} from "../../../../../../SDK/typescript/src/engine/index.js";

const engine = await Engine.load(readFileSync(process.argv[2]));
process.chdir(process.argv[3]);
const names = readdirSync(".").filter((name) => name.endsWith(".yaml"));
const files = Object.fromEntries(names.map((name) => [name, readFileSync(name, "utf8")]));
const open = (file: string, options?: SimulationOptions) =>
  Simulation.open(engine, { file, text: files[file], files }, options);

function aether(...words: string[]): string {
  const { status, stdout, stderr } = spawnSync("aether", ["automaton", ...words], {
    encoding: "utf8",
    maxBuffer: 1 << 28,
  });
  // A run in which a script error stops an automaton ends with 1.
  assert.equal(status, words[1] === "failing.yaml" ? 1 : 0, `${words.join(" ")}: ${stdout.slice(-2000)} ${stderr}`);
  return stdout;
}

let state = 1;
const random = (count: number) => (state = state * 48271 % 2147483647) % count;

function poke(simulation: Simulation): void {
  for (const { id, variables, events } of simulation.about.automata) {
    for (const { name, type, direction, wired } of variables) {
      if (direction !== "input" || wired || name === "heard" || random(2)) continue;
      simulation.set(name, type === "bool" ? random(2) === 0 : type === "string" ? "play" : random(40), id);
    }
    if (events.length > 0 && random(2)) simulation.raise(events[random(events.length)], id);
  }
}

// Every example gives the command line's trace, also after going back and asking why, and becomes a test that passes.
for (const file of names.filter((name) => !/test|faults|reasons|frail/.test(name))) {
  const options = { seed: "7", ...file === "greenhouse.yaml" ? { faults: "faults.yaml" } : {} };
  const simulation = open(file, options);
  const visited: View[] = [];
  for (let round = 0; round < 12 && !simulation.view.pause; round++) {
    poke(simulation);
    visited.push(simulation.view);
    const { tick, lines } = simulation.run(simulation.view.tick + 1 + random(3) * random(200));
    const taken = simulation.explain().flatMap((verdicts, part) =>
      simulation.about.automata[part].transitions.filter((_, at) => verdicts[at].reason === "taken")
    );
    const traced = parseLines(lines).filter((line) => line.kind === "transition" && line.tick === tick);
    assert.deepEqual(taken.map(({ name }) => name).sort(), traced.map((line) => line.transition).sort(), file);
  }
  const last = simulation.view;
  for (const view of [visited[visited.length >> 1], visited[0], visited[visited.length - 1], last]) {
    const again = simulation.seek(view.tick);
    assert.deepEqual([again.hash, again.automata], [view.hash, view.automata], file);
  }
  const flags = [...Object.entries(options), ...simulation.inputs()?.map((text) => ["input", text]) ?? []];
  const expected = aether(
    "run",
    file,
    `--ticks=${last.tick}`,
    "--trace=-",
    ...flags.map(([name, value]) => `--${name}=${value}`),
  );
  assert.equal([...simulation.trace({ work: 100 })].join(""), expected, file);
  assert.equal(parseLines(expected).at(-1)?.hash, last.hash, file);

  const recorded = Simulation.ofTrace(engine, "\uFEFF" + expected.replaceAll("\n", "\r\n"));
  assert.deepEqual([recorded.seek(last.tick).hash, recorded.about.recordedHash], [last.hash, last.hash], file);
  recorded.close();

  const test = simulation.toTest(file)("recorded");
  for (const { path, content } of test) writeFileSync(path, content);
  assert.match(aether("test", test[0].path), /^ok {4}recorded/);
  simulation.close();
  console.log(file);
}

{
  const simulation = open("reasons.yaml");
  assert.deepEqual(simulation.explain(), []);
  simulation.step();
  simulation.set("level", 3);
  simulation.step();
  const [verdicts] = simulation.explain();
  const named = Object.fromEntries(
    simulation.about.automata[0].transitions.map(({ name }, at) => [name, verdicts[at]]),
  );
  assert.deepEqual(verdicts.map(({ reason }) => reason), Object.keys(named).map((name) => name.split("_")[0]));
  assert.deepEqual(named.conditionFalse.reads, [{ name: "level", value: 3 }, { name: "seen", value: 41 }]);
  const details = {
    waiting: { left: 980 },
    debouncing: { left: 50 },
    blocked: { by: "waiting" },
    outranked: { by: "taken" },
    displaced: { by: "taken_inside" },
  };
  for (const [name, detail] of Object.entries(details)) assert.deepEqual(named[name], { ...named[name], ...detail });

  assert.throws(() => simulation.set("level", "high"), /level is "high"; accepted: a value of type int/);
  assert.throws(() => simulation.set("height", 1), /no input "height"; accepted: level/);
  assert.throws(() => simulation.setBreakpoints([{ condition: "levl == 3" }]), /no variable "levl"; accepted: level/);
  assert.throws(() => simulation.setBreakpoints([{ condition: "level >" }]), /column/);
  assert.throws(() => Simulation.ofTrace(engine, "time,temp\n"), /line 1/);
  simulation.setBreakpoints([{ condition: "math.floor(now() / 10) == 50 and active('D')" }, { state: "D2" }]);
  assert.deepEqual([simulation.run(1000).tick, simulation.run(1000).tick, simulation.view.pause?.reason], [
    50,
    100,
    "breakpoint",
  ]);

  // A step of a test cannot both set and raise, so this needs a file of readings.
  simulation.set("level", 50);
  simulation.raise("ring");
  simulation.run(110);
  const test = simulation.toTest("reasons.yaml")("both");
  assert.deepEqual(test.map(({ path }) => path), ["reasons.test.yaml", "reasons.test-inputs.jsonl"]);
  for (const { path, content } of test) writeFileSync(path, content);
  assert.match(aether("test", test[0].path), /^ok {4}both/);
  simulation.close();
}

{
  // A long run keeps its early ticks within reach, and the peaks of its values, in memory that does not grow.
  files["saw.yaml"] = `{version: 0.0.1, config: {name: saw}, variables: {n: {type: int, direction: output}}, automata: {
    states: {A: {code: "n = now() == 50000 and 999 or (n + 1) % 7"}}, transitions: {t: {from: A, to: A, condition: n < 0}}}}`;
  const simulation = open("saw.yaml");
  const early = simulation.run(1234);
  const memory = () =>
    (engine as unknown as { exports: { memory: WebAssembly.Memory } }).exports.memory.buffer.byteLength;
  const runTo = (tick: number) => {
    while (simulation.view.tick < tick) simulation.run(tick, { work: 300 });
    return memory();
  };
  const settled = runTo(60_000);
  assert.ok(runTo(240_000) <= settled + (1 << 20));
  const { values = [] } = simulation.samples(["n"]).get("n") ?? {};
  assert.ok(values.length < 2048 && values.includes(999));
  assert.equal(simulation.seek(early.tick).hash, early.hash);
}
