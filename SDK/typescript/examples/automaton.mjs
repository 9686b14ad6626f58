// node automaton.mjs thermostat.yaml: checks, compiles, runs and replays an automaton, without a daemon.
import { readFileSync } from "node:fs";
import { argv } from "node:process";
import { Simulation } from "aether/engine";
import { loadEngine } from "aether/node";

const engine = await loadEngine();
const source = { file: argv[2], text: readFileSync(argv[2]) };
console.log(`${engine.check(source).contents}; compiled: ${engine.compile(source).length} bytes`);

const run = engine.run(source, { seed: 7, ticks: 200, input: ["100:temp=17.5"], trace: true });
console.log(`trace ${run.traceHash}, replays: ${engine.replay(run.trace ?? "").identical ? "yes" : "no"}`);

const simulation = Simulation.open(engine, source, { seed: 7 });
simulation.setBreakpoints([{ state: "heating" }]);
simulation.run(10);
simulation.set("temp", 17.5);
const { tick, automata } = simulation.run(1000);
console.log(`${automata[0].states[0]} at tick ${tick}`);
simulation.close();
