import { type Description, Engine, type Problem, type Source } from "aether/engine";
import { serve } from "../workers";

export const url = import.meta.url;

export interface Question {
  module: WebAssembly.Module;
  source: Source;
}

export interface Checked {
  problems: Problem[];
  /** Only of a valid source. */
  model?: Description;
}

let loading: Promise<Engine> | undefined;

serve(async ({ module, source }: Question): Promise<Checked> => {
  const engine = await (loading ??= Engine.load(module));
  const { valid, problems } = engine.check(source);
  return { problems, model: valid ? engine.describe(source) : undefined };
});
