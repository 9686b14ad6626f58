import { useRef } from "react";
import type { Description, Problem } from "aether/engine";
import { errorText } from "@/ui";
import { loadEngine } from "../engine";
import { useAnswer } from "../useAnswer";
import { inWorker } from "../workers";
import type { Checked, Question } from "./checkWorker";
import type { Files } from "./drafts";

const ask = inWorker<Question, Checked>(() => import("./checkWorker"));

export interface Check {
  /** The files that were checked last. */
  files: Files | undefined;
  problems: readonly Problem[];
  valid: boolean;
  /** Of the last files that were valid. */
  model: Description | undefined;
}

export function useCheck(main: string, files: Files): Check {
  const { question, answer, error } = useAnswer(files, async (files) => {
    const { module } = await loadEngine();
    return ask({ module, source: { text: files[main], file: main, files } });
  });
  const model = useRef<Description>();
  model.current = answer?.model ?? model.current;
  const failure: Problem[] = error ? [{ severity: "error", rule: "engine", message: errorText(error) }] : [];
  return { files: question, problems: answer?.problems ?? failure, valid: !!answer?.model, model: model.current };
}
