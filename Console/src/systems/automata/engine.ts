import { Engine } from "aether/engine";
import { useEffect, useState } from "react";
import url from "web/toolchain.wasm";

let loading: Promise<Engine> | undefined;

/** The engine that all pages share. It is downloaded at the first call; after a failure, the next call tries again. */
export function loadEngine(): Promise<Engine> {
  return loading ??= Engine.load(fetch(url)).catch((error: unknown) => {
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
