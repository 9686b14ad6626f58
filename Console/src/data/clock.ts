/** The `Date` header has whole seconds and takes time to arrive, so smaller differences mean nothing. */
const toleranceMilliseconds = 5000;

let offsetMilliseconds = 0;

/** Learns from a response how far the browser's clock differs from the daemon's. */
export function compareClocks(response: Response): void {
  const difference = Date.parse(response.headers.get("date") ?? "") - Date.now();
  offsetMilliseconds = Math.abs(difference) > toleranceMilliseconds ? difference : 0;
}

/** Returns the daemon's time in Unix milliseconds. Times that the daemon reports are compared with this. */
export function daemonTime(): number {
  return Date.now() + offsetMilliseconds;
}
