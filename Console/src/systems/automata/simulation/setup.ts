// The settings of a simulation, as options of the engine and of the command line.
import type { Source } from "aether/engine";
import type { SimulationOptions } from "aether/engine";

/** Empty texts stand for the defaults. */
export interface Setup {
  seed: string;
  tick: string;
  start: string;
  /** A fault schedule in YAML. */
  faults: string;
  readings: { name: string; bytes: Uint8Array }[];
  /** `NAME=INPUT`, one on each line. */
  map: string;
}

export const noSetup: Setup = { seed: "", tick: "", start: "", faults: "", readings: [], map: "" };
export const faultsFile = "faults.yaml";

const pairs = (setup: Setup) => setup.map.split("\n").map((line) => line.trim()).filter(Boolean);

export function requestOf(source: Source, setup: Setup): [Source, SimulationOptions] {
  // Apart from the draft's files, which may have the same names.
  const path = (name: string) => name in (source.files ?? {}) ? `simulation/${name}` : name;
  const hasFaults = setup.faults.trim() !== "";
  const files = Object.fromEntries(setup.readings.map(({ name, bytes }) => [path(name), bytes]));
  const map = pairs(setup).map((pair) => {
    const equals = pair.lastIndexOf("=");
    if (equals < 0) throw new Error(`"${pair}" maps no name; accepted: NAME=INPUT`);
    return [pair.slice(0, equals).trim(), pair.slice(equals + 1).trim()];
  });
  return [{ ...source, files: { ...source.files, ...files, [path(faultsFile)]: setup.faults } }, {
    seed: setup.seed.trim() || undefined,
    tick: setup.tick.trim() || undefined,
    start: setup.start.trim() || undefined,
    faults: hasFaults ? path(faultsFile) : undefined,
    ...setup.readings.length > 0 ? { inputs: Object.keys(files), map: Object.fromEntries(map) } : {},
  }];
}

/** The command that gives the same trace. */
export function commandOf(file: string, setup: Setup, ticks: number, inputs: readonly string[]): string[] {
  const option = (name: string, values: readonly string[]) =>
    values.filter((value) => value.trim() !== "").flatMap((value) => [`--${name}`, value]);
  return [
    ...["automaton", "run", file, "--ticks", String(ticks)],
    ...(["seed", "tick", "start"] as const).flatMap((name) => option(name, [setup[name].trim()])),
    ...option("faults", setup.faults.trim() ? [faultsFile] : []),
    ...option("inputs", setup.readings.map(({ name }) => name)),
    ...option("map", setup.readings.length > 0 ? pairs(setup) : []),
    ...option("input", inputs),
    ...["--trace", "-"],
  ];
}
