// The keys of voters and validators. They stay in this browser, where not even the page can read them back.
import { useEffect } from "react";
import { fromBase64, hex, pem, utf8 } from "@/data/bytes";
import { Signal, useSignal } from "@/data/signal";
import { readText, report } from "@/ui";

export interface HeldKey {
  name: string;
  /** The public key in hex, as a Swarm has it. */
  key: string;
  privateKey: CryptoKey;
}

/** A key that was just made: the only time at which it can be saved as a file. */
export interface NewKey extends HeldKey {
  der: Uint8Array;
}

const ed25519 = { name: "Ed25519" };

function stored<T>(mode: IDBTransactionMode, use: (keys: IDBObjectStore) => IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const opening = indexedDB.open("aether.keys");
    opening.onupgradeneeded = () => opening.result.createObjectStore("keys", { keyPath: "key" });
    opening.onerror = () => reject(opening.error);
    opening.onsuccess = () => {
      const transaction = opening.result.transaction("keys", mode);
      const request = use(transaction.objectStore("keys"));
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error);
      opening.result.close();
    };
  });
}

const held = new Signal<HeldKey[]>([]);
const load = async () => held.set(await stored<HeldKey[]>("readonly", (keys) => keys.getAll()));

export function useKeys(): HeldKey[] {
  useEffect(() => void load().catch(report), []);
  return useSignal(held);
}

export const forgetKey = (key: string) => stored("readwrite", (keys) => keys.delete(key)).then(load);

export const keepKey = ({ name, key, privateKey }: HeldKey) =>
  stored("readwrite", (keys) => keys.put({ name, key, privateKey })).then(load);

async function fromDer(name: string, der: Uint8Array): Promise<HeldKey> {
  const { x } = await crypto.subtle.exportKey(
    "jwk",
    await crypto.subtle.importKey("pkcs8", der, ed25519, true, ["sign"]),
  );
  const privateKey = await crypto.subtle.importKey("pkcs8", der, ed25519, false, ["sign"]);
  return { name, key: hex(fromBase64(x ?? "")), privateKey };
}

export async function makeKey(name: string): Promise<NewKey> {
  const pair = await crypto.subtle.generateKey(ed25519, true, ["sign"]) as CryptoKeyPair;
  const der = new Uint8Array(await crypto.subtle.exportKey("pkcs8", pair.privateKey));
  return { ...await fromDer(name, der), der };
}

export const keyFile = (key: NewKey) => pem("PRIVATE KEY", key.der);

async function readKey(file: File): Promise<HeldKey> {
  const body = /-----BEGIN PRIVATE KEY-----([^-]+)-----END/.exec(await readText(file, 1 << 16))?.[1] ?? "";
  try {
    return await fromDer(file.name.replace(/\.pem$/, ""), fromBase64(body));
  } catch {
    throw new Error(`${file.name} is not a private key; accepted: Ed25519 in PKCS #8, as aether swarm key writes it`);
  }
}

/** Keeps all of them, or none if one is not a key. */
export async function importKeys(files: File[]): Promise<void> {
  for (const key of await Promise.all(files.map(readKey))) await keepKey(key);
}

export const sign = async (key: HeldKey, text: string) =>
  hex(new Uint8Array(await crypto.subtle.sign(ed25519, key.privateKey, utf8(text))));
