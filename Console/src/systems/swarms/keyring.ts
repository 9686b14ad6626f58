// The keys of voters and validators. They stay in this browser, where not even the page can read them back.
import { ApiError, generateKey, importKey, type SigningKey } from "aether";
import { useEffect } from "react";
import { pem } from "@/data/bytes";
import { Signal, useSignal } from "@/data/signal";
import { readText, report } from "@/ui";

export type HeldKey = SigningKey;

/** A key that was just made: the only time at which it can be saved as a file. */
export interface NewKey extends HeldKey {
  der: Uint8Array;
}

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

export async function makeKey(name: string): Promise<NewKey> {
  const { privateKey } = await generateKey(name, { extractable: true });
  const der = new Uint8Array(await crypto.subtle.exportKey("pkcs8", privateKey));
  return { ...await importKey(name, pem("PRIVATE KEY", der)), der };
}

export const keyFile = (key: NewKey) => pem("PRIVATE KEY", key.der);

async function readKey(file: File): Promise<HeldKey> {
  const text = await readText(file, 1 << 16);
  try {
    return await importKey(file.name.replace(/\.pem$/, ""), text);
  } catch (error) {
    if (!(error instanceof ApiError && error.code === "INVALID")) throw error;
    throw new Error(`${file.name} is not a private key; accepted: Ed25519 in PKCS #8, as aether swarm key writes it`);
  }
}

/** Keeps all of them, or none if one is not a key. */
export async function importKeys(files: File[]): Promise<void> {
  for (const key of await Promise.all(files.map(readKey))) await keepKey(key);
}
