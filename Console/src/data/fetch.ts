import { useCallback, useEffect, useState } from "react";
import { client } from "./client";

export interface Fetched<Value> {
  /** The last answer; it stays while the same path is fetched again. */
  data?: Value;
  error?: unknown;
  reload: () => void;
}

interface FetchOptions {
  query?: Record<string, string | number | boolean | undefined>;
  /** Repeats the request after so many milliseconds, while the tab is visible. Each is a line in the audit log. */
  every?: number;
  /** Repeats the request when this changes, such as a revision. */
  version?: string | number;
}

/** The JSON at a path of the API; nothing without a path. */
export function useFetch<Value>(path: string | undefined, options: FetchOptions = {}): Fetched<Value> {
  const { query, every, version } = options;
  const key = JSON.stringify([path, query]);
  const [result, setResult] = useState<{ key: string; data?: Value; error?: unknown }>();
  const [round, setRound] = useState(0);
  const reload = useCallback(() => setRound((count) => count + 1), []);
  useEffect(() => {
    if (path === undefined) return;
    const stop = new AbortController();
    let timer: number | undefined;
    const load = async (isFirst: boolean) => {
      try {
        if (isFirst || !document.hidden) {
          const data = await client.request<Value>("GET", path, { query, signal: stop.signal });
          if (!stop.signal.aborted) setResult({ key, data });
        }
      } catch (error) {
        if (!stop.signal.aborted) {
          setResult((last) => ({ key, data: last?.key === key ? last.data : undefined, error }));
        }
      }
      if (every && !stop.signal.aborted) timer = setTimeout(() => load(false), every);
    };
    load(true);
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [key, every, version, round]);
  return result?.key === key ? { data: result.data, error: result.error, reload } : { reload };
}
