// Receipts of swarms. The module applies the rules of `aether swarm verify`; WebCrypto checks the signatures.
import type { Schemas } from "../contract.js";
import type { Engine } from "./index.js";

export interface ReceiptMember {
  id: string;
  /** Ed25519, in hex. */
  key: string;
  stake: number;
  signed: boolean;
}

export interface ValidReceipt {
  valid: true;
  /** Anybody can found a swarm: the receipt is worth something only if this is the expected one. */
  fingerprint: string;
  epoch: number;
  height: number;
  /** Of those who have signed. */
  stake: number;
  totalStake: number;
  /** Those of the epoch, against whose keys it was checked. */
  members: ReceiptMember[];
  initiative: { id: number; title: string; phase: string; votes: Record<string, string> } & Record<string, unknown>;
}

export type ReceiptVerdict = ValidReceipt | { valid: false; reason: string };

/** In hex. */
type Claim = Record<"key" | "message" | "signature", string>;

const bytesOf = (hex: string) => Uint8Array.from(hex.match(/../g) ?? [], (pair) => parseInt(pair, 16));

async function holds({ key, message, signature }: Claim): Promise<boolean> {
  try {
    const publicKey = await crypto.subtle.importKey("raw", bytesOf(key), "Ed25519", false, ["verify"]);
    return await crypto.subtle.verify("Ed25519", publicKey, bytesOf(signature), bytesOf(message));
  } catch (error) {
    // Only a bad key is a verdict; a host without Ed25519 cannot tell.
    if ((error as Error).name === "DataError") return false;
    throw error;
  }
}

/**
 * `document` is what `aether swarm receipt` prints or `SwarmHandle.receipt` returns. With `fingerprint`, the receipt of
 * another swarm is not valid.
 */
export async function verifyReceipt(
  engine: Engine,
  document: string | Uint8Array | Schemas["Receipt"],
  { fingerprint }: { fingerprint?: string } = {},
): Promise<ReceiptVerdict> {
  const receipt = typeof document === "string" || ArrayBuffer.isView(document) ? document : JSON.stringify(document);
  const first = engine.call<ReceiptVerdict | { signatures: Claim[] }>("receipt", { receipt, fingerprint });
  if (!("signatures" in first)) return first;
  return engine.call("receipt", { receipt, fingerprint, checked: await Promise.all(first.signatures.map(holds)) });
}
