// Handles the Ed25519 keys of a swarm's voters and validators with WebCrypto. No daemon sees a private key.
import { ApiError, invalid } from "./errors.js";

/**
 * A named key pair. It is plain data, so a page can keep it in IndexedDB even if the private key is not extractable.
 */
export interface SigningKey {
  name: string;
  /** The public key in hex, as it appears in the spec of a Swarm. */
  key: string;
  privateKey: CryptoKey;
}

export interface KeyOptions {
  /** Lets `exportKey` and `saveKey` read the private key. False by default. */
  extractable?: boolean;
}

const ed25519 = { name: "Ed25519" };

/** Returns WebCrypto, or throws an error that says how to make it available. */
export function subtle(): SubtleCrypto {
  if (typeof crypto !== "undefined" && crypto.subtle) return crypto.subtle;
  const remedy = 'a page needs HTTPS or localhost, and Node 18 needs an import of "aether/node"';
  throw new ApiError(501, "UNIMPLEMENTED", `there is no WebCrypto here; ${remedy}`);
}

export function hexOf(bytes: ArrayBuffer | Uint8Array): string {
  return Array.from(new Uint8Array(bytes), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

function decodeBase64(text: string): Uint8Array {
  const binary = atob(text.replace(/\s/g, "").replace(/-/g, "+").replace(/_/g, "/"));
  return Uint8Array.from(binary, (character) => character.charCodeAt(0));
}

export async function generateKey(name: string, { extractable = false }: KeyOptions = {}): Promise<SigningKey> {
  const pair = await subtle().generateKey(ed25519, extractable, ["sign", "verify"]) as CryptoKeyPair;
  return { name, key: hexOf(await subtle().exportKey("raw", pair.publicKey)), privateKey: pair.privateKey };
}

/** Reads the text of a key file, as `aether swarm key` writes it. */
export async function importKey(
  name: string,
  pem: string,
  { extractable = false }: KeyOptions = {},
): Promise<SigningKey> {
  const body = /-----BEGIN PRIVATE KEY-----([^-]+)-----END PRIVATE KEY-----/.exec(pem)?.[1] ?? "";
  try {
    const der = decodeBase64(body);
    // WebCrypto reveals the public half only by exporting the private one.
    const extractableKey = await subtle().importKey("pkcs8", der, ed25519, true, ["sign"]);
    const { x = "" } = await subtle().exportKey("jwk", extractableKey);
    const privateKey = await subtle().importKey("pkcs8", der, ed25519, extractable, ["sign"]);
    return { name, key: hexOf(decodeBase64(x)), privateKey };
  } catch (error) {
    // Other errors mean that this host has no Ed25519.
    if (!["DataError", "InvalidCharacterError"].includes((error as Error).name)) throw error;
    throw invalid("pem", `of ${name} is not a private key`, "Ed25519 in PKCS #8, as `aether swarm key` writes it");
  }
}

/** Returns the private key as the text of a key file (PKCS #8 in PEM). */
export async function exportKey({ name, privateKey }: SigningKey): Promise<string> {
  if (!privateKey.extractable) {
    throw invalid("key", `of ${name} is not extractable`, "a key that was made or read with { extractable: true }");
  }
  const der = new Uint8Array(await subtle().exportKey("pkcs8", privateKey));
  const lines = btoa(String.fromCharCode(...der)).replace(/.{1,64}/g, "$&\n");
  return `-----BEGIN PRIVATE KEY-----\n${lines}-----END PRIVATE KEY-----\n`;
}

/** Signs a message, and returns the signature in hex. */
export async function sign({ privateKey }: SigningKey, message: Uint8Array): Promise<string> {
  return hexOf(await subtle().sign(ed25519, privateKey, message));
}
