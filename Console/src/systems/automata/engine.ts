import { Engine } from "aether/engine";
import { useEffect, useState } from "react";
import { showProgress } from "@/ui/command";

let loading: Promise<Engine> | undefined;

/** Waits while `make run` builds the engine, and shows the step that it is at. */
async function download(): Promise<Response> {
  try {
    for (;;) {
      const response = await fetch("/console/toolchain.wasm");
      if (response.ok) return response;
      const { error } = await response.json() as { error: { message: string } };
      if (response.status !== 503) throw new Error(error.message);
      showProgress(error.message);
      await new Promise((resolve) => setTimeout(resolve, 2000));
    }
  } finally {
    showProgress(undefined);
  }
}

/** The engine that all pages share. It is downloaded at the first call; after a failure, the next call tries again. */
export function loadEngine(): Promise<Engine> {
  return loading ??= Engine.load(download()).catch((error: unknown) => {
    loading = undefined;
    throw error;
  });
}

/** Neither member is set while the engine is loading. */
export function useEngine(): { engine?: Engine; error?: Error } {
  const [state, setState] = useState<{ engine?: Engine; error?: Error }>({});
  useEffect(() => {
    loadEngine().then((engine) => setState({ engine }), (error: Error) => setState({ error }));
  }, []);
  return state;
}
