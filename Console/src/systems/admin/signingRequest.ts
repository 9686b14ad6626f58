// A key and its certificate signing request (RFC 2986), made in the browser so that the key is sent to nobody.
import { pem, utf8 } from "@/data/bytes";

type Bytes = number[];

/** One DER value of less than 64 KiB. */
function der(tag: number, ...parts: Bytes[]): Bytes {
  const body = parts.flat();
  const size = body.length;
  return [tag, ...(size < 128 ? [size] : size < 256 ? [0x81, size] : [0x82, size >> 8, size & 255]), ...body];
}

const sequence = (...parts: Bytes[]) => der(0x30, ...parts);

function integer(bigEndian: Bytes): Bytes {
  const digits = bigEndian.slice(bigEndian.findIndex((byte) => byte !== 0));
  return der(0x02, digits[0] >= 128 ? [0] : [], digits);
}

const commonName = der(0x06, [0x55, 0x04, 0x03]);
const ecdsaWithSha256 = der(0x06, [0x2a, 0x86, 0x48, 0xce, 0x3d, 0x04, 0x03, 0x02]);

/** Both in PEM; the key is P-256, as that of `aether pki issue`. */
export async function signingRequest(name: string): Promise<{ key: string; request: string }> {
  const { subtle } = crypto;
  const pair = await subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, true, ["sign"]);
  const subject = sequence(der(0x31, sequence(commonName, der(0x0c, [...utf8(name.slice(0, 64) || "-")]))));
  const publicKey = [...new Uint8Array(await subtle.exportKey("spki", pair.publicKey))];
  const body = sequence(integer([0]), subject, publicKey, der(0xa0));
  const raw = [
    ...new Uint8Array(await subtle.sign({ name: "ECDSA", hash: "SHA-256" }, pair.privateKey, Uint8Array.from(body))),
  ];
  const signature = der(0x03, [0], sequence(integer(raw.slice(0, 32)), integer(raw.slice(32))));
  return {
    key: pem("PRIVATE KEY", new Uint8Array(await subtle.exportKey("pkcs8", pair.privateKey))),
    request: pem("CERTIFICATE REQUEST", Uint8Array.from(sequence(body, sequence(ecdsaWithSha256), signature))),
  };
}
