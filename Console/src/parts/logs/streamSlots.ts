/** Over HTTP/1.1, a browser has six connections to a server for all its tabs. The others stay free for requests. */
const streamsMax = 3;

function hasConnectionLimit(): boolean {
  const [navigation] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  // Browsers may leave the protocol empty.
  return !["h2", "h3"].includes(navigation?.nextHopProtocol);
}

/** Runs `stream` if this browser can spare a connection for it, and returns whether it did. */
export async function withStreamSlot(stream: () => Promise<void>): Promise<boolean> {
  // Locks exist only with TLS or on loopback.
  if (!hasConnectionLimit() || !navigator.locks) {
    await stream();
    return true;
  }
  for (let slot = 0; slot < streamsMax; slot++) {
    const hasRun = await navigator.locks.request(`aether.stream.${slot}`, { ifAvailable: true }, async (lock) => {
      if (lock) await stream();
      return lock !== null;
    });
    if (hasRun) return true;
  }
  return false;
}
