// The engine as a WebAssembly module, for browsers and Node.js.

/**
 * Compiles the module.
 * @param {Response | Uint8Array | ArrayBuffer} source
 * @returns {Promise<WebAssembly.Module>}
 */
export async function compile(source) {
  return source instanceof Uint8Array || source instanceof ArrayBuffer
    ? WebAssembly.compile(source)
    : WebAssembly.compileStreaming(source);
}

/**
 * Creates an instance: a function that takes a request and returns the answer, both as bytes. Each instance has its own
 * memory.
 * @param {WebAssembly.Module} module
 * @returns {Promise<(request: Uint8Array) => Uint8Array>}
 */
export async function instantiate(module) {
  const { exports } = await WebAssembly.instantiate(module, {});
  const memory = /** @type {WebAssembly.Memory} */ (exports.memory);
  const call = (/** @type {string} */ name, /** @type {number[]} */ ...words) =>
    /** @type {(...words: number[]) => number} */ (exports[name])(...words) >>> 0;
  return (request) => {
    const start = call("aether_request", request.length);
    new Uint8Array(memory.buffer, start, request.length).set(request);
    const length = call("aether_run");
    return new Uint8Array(memory.buffer, call("aether_answer"), length).slice();
  };
}

/**
 * Splits a file into records (length as little-endian u32, bytes).
 * @param {Uint8Array} records
 */
export function split(records) {
  const view = new DataView(records.buffer, records.byteOffset, records.byteLength);
  const parts = [];
  for (let at = 0; at < records.length; ) {
    const length = view.getUint32(at, true);
    parts.push(records.subarray(at + 4, at + 4 + length));
    at += 4 + length;
  }
  return parts;
}

/**
 * Joins parts into a file of records.
 * @param {Uint8Array[]} parts
 */
export function join(parts) {
  const records = new Uint8Array(parts.reduce((sum, part) => sum + 4 + part.length, 0));
  const view = new DataView(records.buffer);
  let at = 0;
  for (const part of parts) {
    view.setUint32(at, part.length, true);
    records.set(part, at + 4);
    at += 4 + part.length;
  }
  return records;
}
