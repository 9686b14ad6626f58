// Reads and writes the key files of `aether swarm key`.
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import * as process from "node:process";
import { ApiError, invalid } from "../errors.js";
import { exportKey, generateKey, hexOf, importKey, type KeyOptions, type SigningKey } from "../keys.js";

export interface KeyFileOptions {
  /**
   * The path of the key file. The default is ~/.aether/keys/NAME.pem, or keys/NAME.pem beside the file that
   * AETHER_CONFIG names.
   */
  file?: string;
}

function defaultFile(name: string): string {
  if (!/^(?!-)[a-z0-9-]{1,63}(?<!-)$/i.test(name)) {
    throw invalid("name", `is "${name}"`, "1 to 63 of a-z, A-Z, 0-9 and -, not starting or ending with -");
  }
  const { AETHER_CONFIG, HOME, USERPROFILE } = process.env;
  const folder = AETHER_CONFIG === undefined ? join(HOME ?? USERPROFILE ?? ".", ".aether") : dirname(AETHER_CONFIG);
  return join(folder, "keys", `${name}.pem`);
}

/** Reads a key file. Like the CLI, it refuses a file that other users can access. */
export async function loadKey(name: string, options: KeyFileOptions & KeyOptions = {}): Promise<SigningKey> {
  const file = options.file ?? defaultFile(name);
  const status = fs.statSync(file, { throwIfNoEntry: false });
  if (!status) throw new ApiError(404, "NOT_FOUND", `there is no key of ${name}: ${file} does not exist`);
  if (!status.isFile()) throw invalid("file", `${file} is not a regular file`, "a key file");
  if (process.platform !== "win32" && (status.mode & 0o077) !== 0) {
    throw invalid(
      "file",
      `${file} has mode ${(status.mode & 0o777).toString(8)}`,
      "a file that only its owner can access (chmod 600)",
    );
  }
  return await importKey(name, new TextDecoder().decode(fs.readFileSync(file)), options);
}

/** Writes an extractable key with mode 600, and returns the file's path. It never replaces a file. */
export async function saveKey(key: SigningKey, { file = defaultFile(key.name) }: KeyFileOptions = {}): Promise<string> {
  const pem = await exportKey(key);
  fs.mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const temporaryFile = `${file}.${hexOf(randomBytes(8))}`;
  const descriptor = fs.openSync(temporaryFile, "wx", 0o600);
  try {
    fs.writeFileSync(descriptor, pem);
    fs.fsyncSync(descriptor);
    // Readers never see half a key, and unlike a rename, a link fails if the file exists.
    fs.linkSync(temporaryFile, file);
  } catch (error) {
    if ((error as { code?: string }).code !== "EEXIST") throw error;
    throw new ApiError(409, "ALREADY_EXISTS", `${file} exists, and a key is never replaced`);
  } finally {
    fs.closeSync(descriptor);
    fs.unlinkSync(temporaryFile);
  }
  return file;
}

/** Loads a key, and creates it first if there is none, as `aether swarm key` does. */
export async function ensureKey(name: string, options: KeyFileOptions & KeyOptions = {}): Promise<SigningKey> {
  if (!fs.existsSync(options.file ?? defaultFile(name))) {
    try {
      await saveKey(await generateKey(name, { extractable: true }), options);
    } catch (error) {
      // Another program has created the key in the meantime.
      if (!(error instanceof ApiError && error.code === "ALREADY_EXISTS")) throw error;
    }
  }
  return await loadKey(name, options);
}
