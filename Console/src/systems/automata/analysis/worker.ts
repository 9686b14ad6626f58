import { type Analysis, type AnalyzeOptions, Engine, EngineError, type Source } from "aether/engine";
import { serve } from "../workers";
import { layOut, type NetLayout } from "./netLayout";

export const url = import.meta.url;

export interface Question {
  module: WebAssembly.Module;
  source: Source;
  options: AnalyzeOptions;
}

export interface Answer {
  analysis: Analysis;
  layout: NetLayout;
}

serve(async ({ module, source, options }: Question): Promise<Answer> => {
  const engine = await Engine.load(module);
  try {
    const analysis = engine.analyze(source, options);
    return { analysis, layout: layOut(analysis.net) };
  } catch (error) {
    if (!(error instanceof EngineError && error.trapped)) throw error;
    throw new Error(`The analysis failed, probably for lack of memory; explore fewer markings (${error.message})`);
  }
});
