import { useEffect, useRef, useState } from "react";

/** The value, but changing at most once a second, so that what depends on it has time to load. */
export function useSlowly<Value>(value: Value): Value {
  const [shown, setShown] = useState(value);
  const latest = useRef(value);
  latest.current = value;
  useEffect(() => {
    const timer = setInterval(() => setShown(latest.current), 1000);
    return () => clearInterval(timer);
  }, []);
  return shown;
}
