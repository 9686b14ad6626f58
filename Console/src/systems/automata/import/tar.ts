// Several files travel as one archive in the ustar format.

export interface Entry {
  path: string;
  bytes: Uint8Array;
}

const block = 512;
const padded = (size: number) => Math.ceil(size / block) * block;
const octal = (value: number, digits: number) => value.toString(8).padStart(digits, "0");

function header({ path, bytes }: Entry): Uint8Array {
  const result = new Uint8Array(block);
  const put = (at: number, text: string) => result.set(new TextEncoder().encode(text), at);
  const slash = path.lastIndexOf("/");
  const [folder, name] = [path.slice(0, Math.max(0, slash)), path.slice(slash + 1)];
  if (new Blob([name]).size > 100 || new Blob([folder]).size > 155) {
    throw new Error(`The path ${path} is too long for an archive.`);
  }
  put(0, name);
  put(
    100,
    `0000644\u00000000000\u00000000000\0${octal(bytes.length, 11)}\0${
      octal(Math.floor(Date.now() / 1000), 11)
    }\0        0`,
  );
  put(257, "ustar\u000000");
  put(345, folder);
  put(148, `${octal(result.reduce((sum, byte) => sum + byte, 0), 6)}\0`);
  return result;
}

export function packed(entries: readonly Entry[]): Blob {
  const parts = entries.flatMap((
    entry,
  ) => [header(entry), entry.bytes, new Uint8Array(padded(entry.bytes.length) - entry.bytes.length)]);
  return new Blob([...parts, new Uint8Array(2 * block)]);
}

const textAt = (bytes: Uint8Array, at: number, length: number) =>
  new TextDecoder().decode(bytes.subarray(at, at + length)).split("\0")[0];

/** What macOS, Windows and Git keep in a folder for themselves. */
const clutter = /(^|\/)(\._[^/]*|\.DS_Store|Thumbs\.db|desktop\.ini|\.git\/.*)$/;

/** The regular files of an archive; undefined for anything but an archive. */
export function unpacked(bytes: Uint8Array): Entry[] | undefined {
  if (textAt(bytes, 257, 5) !== "ustar") return undefined;
  const entries: Entry[] = [];
  let longPath: string | undefined;
  for (let at = 0; bytes[at];) {
    const size = parseInt(textAt(bytes, at + 124, 12), 8);
    if (!(size >= 0 && at + block + size <= bytes.length)) throw new Error("The archive is damaged.");
    const path = longPath ?? [textAt(bytes, at + 345, 155), textAt(bytes, at, 100)].join("/");
    const type = textAt(bytes, at + 156, 1);
    if (/^0?$/.test(type) && !clutter.test(path)) {
      entries.push({ path, bytes: bytes.subarray(at + block, at + block + size) });
    }
    // GNU tar and pax put a path that the header cannot hold in an entry before it.
    const extension = type === "L" || type === "x" ? textAt(bytes, at + block, size) : "";
    longPath = type === "L" ? extension : /^\d+ path=(.*)$/m.exec(extension)?.[1];
    at += block + padded(size);
  }
  return entries;
}
