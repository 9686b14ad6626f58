// Encodes and decodes messages in protobuf's wire format (protobuf.dev/programming-guides/encoding), by their schema.
//
// As in Aurae, requests and responses follow protobuf's JSON mapping: a response has 64-bit integers as strings, enums
// as names and bytes as Base64, and lacks the fields that have their default value.

export type Message = Record<string, unknown>;
/** An `enum` of TypeScript, which maps names to numbers and back. */
export type Enumeration = Record<string, string | number>;
type Integer = "int32" | "int64" | "uint32" | "uint64";
/** The protobuf type of a field's values. */
type Kind = Integer | "bool" | "string" | "bytes" | MessageType | Enumeration;
/** A field of a message. The keys of a map are always strings. */
type Field = [number: number, kind: Kind, label?: "optional" | "repeated" | "map"];

const VARINT = 0;
const FIXED64 = 1;
const DELIMITED = 2;
const FIXED32 = 5;

const RANGES: Record<Integer, [bigint, bigint]> = {
  int32: [-(2n ** 31n), 2n ** 31n - 1n],
  int64: [-(2n ** 63n), 2n ** 63n - 1n],
  uint32: [0n, 2n ** 32n - 1n],
  uint64: [0n, 2n ** 64n - 1n],
};

/** Encodes, decodes and converts the messages of one protobuf type. */
export class MessageType {
  readonly #schema: () => Record<string, Field>;
  #cached?: Map<string, Field>;

  /** Takes a function that returns the fields. They are read lazily, since messages refer to each other. */
  constructor(schema: () => Record<string, Field>) {
    this.#schema = schema;
  }

  get #fields(): Map<string, Field> {
    return this.#cached ??= new Map(Object.entries(this.#schema()));
  }

  /** Adds the default of each missing field, and drops what is not a field. */
  readonly fromPartial = (partial?: Message): Message => {
    const message: Message = {};
    for (const [name, [, kind, label]] of this.#fields) {
      const value = partial?.[name] ?? undefined;
      const complete = (item: unknown) => kind instanceof MessageType ? kind.fromPartial(item as Message) : item;
      if (label === "repeated") message[name] = ((value ?? []) as unknown[]).map(complete);
      else if (label === "map") message[name] = mapValues(value ?? {}, complete);
      else if (value !== undefined) message[name] = complete(value);
      else message[name] = label === "optional" ? undefined : defaultOf(kind);
    }
    return message;
  };

  readonly create = this.fromPartial;

  /** Turns a response into a message with numbers, enum values and defaults. */
  readonly fromJSON = (json: Message): Message => {
    const message = this.toJSON(json);
    for (const [name, [, kind, label]] of this.#fields) {
      const value = message[name];
      const convert = (item: unknown) => fromJSONValue(kind, item);
      if (value === undefined) continue;
      if (label === "repeated") message[name] = (value as unknown[]).map(convert);
      else message[name] = label === "map" ? mapValues(value as Message, convert) : convert(value);
    }
    return this.fromPartial(message);
  };

  readonly toJSON = (message: Message): Message => this.decode(this.encode(message, "message"));

  /** Returns the message in wire format. `path` is the name of the message in errors. */
  encode(message: unknown, path: string): Uint8Array {
    const parts: Uint8Array[] = [];
    for (const [name, value] of Object.entries(object(message, path))) {
      if (value === undefined || value === null) continue;
      const fieldPath = `${path}.${name}`;
      // The mapping also accepts the name in the schema.
      const field = this.#fields.get(name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase()));
      if (!field) {
        throw new TypeError(`${fieldPath} is unknown; accepted: ${[...this.#fields.keys()].join(", ") || "no fields"}`);
      }
      parts.push(encodeField(field, value, fieldPath));
    }
    return joined(parts);
  }

  decode(bytes: Uint8Array): Message {
    const found = readFields(bytes);
    const message: Message = {};
    for (const [name, [number, kind, label]] of this.#fields) {
      const values = found.get(number);
      if (!values) continue;
      if (label === "map") {
        message[name] = Object.fromEntries(values.map((entry) => decodeEntry(kind, entry as Uint8Array)));
      } else if (label === "repeated") {
        message[name] = values.flatMap((value) => unpacked(kind, value)).map((value) => decodeValue(kind, value));
      } else {
        message[name] = decodeValue(kind, values[values.length - 1]);
      }
    }
    return message;
  }
}

/** Returns the number of an enum value that is given by name or number, or -1 (`UNRECOGNIZED`) if it is unknown. */
export function enumFromJSON(values: Enumeration, value: unknown): number {
  const found = typeof value === "number" && value in values ? value : values[String(value)];
  return typeof found === "number" ? found : -1;
}

export function enumToJSON(values: Enumeration, value: number): string {
  return String(values[value] ?? "UNRECOGNIZED");
}

export function toBase64(bytes: Uint8Array): string {
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
}

export function fromBase64(text: string): Uint8Array {
  const characters = atob(text);
  return new Uint8Array(characters.length).map((_, index) => characters.charCodeAt(index));
}

function mapValues(map: object, change: (value: unknown) => unknown): Message {
  const present = Object.entries(map).filter(([, value]) => value !== undefined);
  return Object.fromEntries(present.map(([key, value]) => [key, change(value)]));
}

function defaultOf(kind: Kind): unknown {
  if (kind instanceof MessageType) return undefined;
  if (kind === "bytes") return new Uint8Array();
  if (kind === "string") return "";
  return kind === "bool" ? false : 0;
}

function fromJSONValue(kind: Kind, value: unknown): unknown {
  if (kind instanceof MessageType) return kind.fromJSON(value as Message);
  if (typeof kind === "object") return enumFromJSON(kind, value);
  if (kind === "bytes") return fromBase64(value as string);
  return kind === "int64" || kind === "uint64" ? Number(value) : value;
}

function isDelimited(kind: Kind): boolean {
  return kind === "string" || kind === "bytes" || kind instanceof MessageType;
}

// Writing

/** Returns the error for a value that does not fit its field. */
function invalid(path: string, value: unknown, accepted: string): TypeError {
  return new TypeError(`${path} is ${Deno.inspect(value).slice(0, 80)}; accepted: ${accepted}`);
}

/** Returns the value if it is an object other than an array, and throws otherwise. */
function object(value: unknown, path: string): object {
  if (typeof value !== "object" || value === null || Array.isArray(value)) throw invalid(path, value, "an object");
  return value;
}

function encodeField([number, kind, label]: Field, value: unknown, path: string): Uint8Array {
  if (label === "repeated") {
    if (!Array.isArray(value)) throw invalid(path, value, "an array");
    return joined(value.map((item, index) => tagged(number, wireValue(kind, item, `${path}[${index}]`))));
  }
  if (label === "map") {
    const entries = Object.entries(object(value, path)).map(([key, item]) =>
      joined([tagged(1, wireValue("string", key, path)), tagged(2, wireValue(kind, item, `${path}.${key}`))])
    );
    return joined(entries.map((entry) => tagged(number, entry)));
  }
  const wire = wireValue(kind, value, path);
  const isDefault = typeof wire === "bigint" ? wire === 0n : wire.length === 0;
  const hasPresence = label === "optional" || kind instanceof MessageType;
  return isDefault && !hasPresence ? new Uint8Array() : tagged(number, wire);
}

/** Checks a value against its kind, and returns it as a varint's number or as length-delimited bytes. */
function wireValue(kind: Kind, value: unknown, path: string): bigint | Uint8Array {
  if (kind instanceof MessageType) return kind.encode(value, path);
  if (typeof kind === "object") {
    const number = enumFromJSON(kind, value);
    if (number >= 0) return BigInt(number);
    throw invalid(path, value, Object.keys(kind).filter((name) => Number(kind[name]) >= 0).join(", "));
  }
  switch (kind) {
    case "bool":
      if (typeof value !== "boolean") throw invalid(path, value, "true, false");
      return BigInt(value);
    case "string":
      if (typeof value !== "string") throw invalid(path, value, "a string");
      return new TextEncoder().encode(value);
    case "bytes":
      if (value instanceof Uint8Array) return value;
      if (typeof value !== "string") throw invalid(path, value, "a Uint8Array, or Base64");
      return fromBase64(value);
    default:
      return integer(kind, value, path);
  }
}

/** Converts a number, bigint or decimal string to a bigint, and throws if it is not an integer in range. */
function integer(kind: Integer, value: unknown, path: string): bigint {
  const [least, most] = RANGES[kind];
  const isInteger = typeof value === "string"
    ? /^-?\d+$/.test(value)
    : typeof value === "bigint" || Number.isInteger(value);
  const number = isInteger ? BigInt(value as string | number | bigint) : undefined;
  if (number === undefined || number < least || number > most) {
    throw invalid(path, value, `an integer from ${least} to ${most}`);
  }
  return number;
}

/** Returns a value in wire format, preceded by the tag of its field. */
function tagged(number: number, value: bigint | Uint8Array): Uint8Array {
  if (typeof value === "bigint") return joined([varint(number << 3 | VARINT), varint(value)]);
  return joined([varint(number << 3 | DELIMITED), varint(value.length), value]);
}

function varint(value: number | bigint): Uint8Array {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, BigInt(value));
  for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return Uint8Array.of(...bytes, Number(rest));
}

function joined(parts: Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    bytes.set(part, offset);
    offset += part.length;
  }
  return bytes;
}

// Reading

/** Reads values in wire format from a buffer, in order. */
class Reader {
  private offset = 0;

  constructor(private readonly bytes: Uint8Array) {}

  get hasMore(): boolean {
    return this.offset < this.bytes.length;
  }

  take(count: number): Uint8Array {
    if (count > this.bytes.length - this.offset) throw new Error("the response is truncated");
    this.offset += count;
    return this.bytes.subarray(this.offset - count, this.offset);
  }

  varint(): bigint {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const [byte] = this.take(1);
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    throw new Error("the response has an integer of more than 64 bits");
  }

  value(wireType: number): bigint | Uint8Array {
    if (wireType === VARINT) return this.varint();
    if (wireType === DELIMITED) return this.take(Number(this.varint()));
    if (wireType === FIXED32 || wireType === FIXED64) return this.take(wireType === FIXED32 ? 4 : 8);
    throw new Error(`the response has the unknown wire type ${wireType}`);
  }
}

/** Returns the values of each field number, in order. */
function readFields(bytes: Uint8Array): Map<number, (bigint | Uint8Array)[]> {
  const found = new Map<number, (bigint | Uint8Array)[]>();
  const reader = new Reader(bytes);
  while (reader.hasMore) {
    const tag = Number(reader.varint());
    const values = found.get(tag >>> 3) ?? [];
    values.push(reader.value(tag & 7));
    found.set(tag >>> 3, values);
  }
  return found;
}

/** Splits a packed repeated field into its items. Any other value is a single item. */
function unpacked(kind: Kind, value: bigint | Uint8Array): (bigint | Uint8Array)[] {
  if (typeof value === "bigint" || isDelimited(kind)) return [value];
  const values: bigint[] = [];
  const reader = new Reader(value);
  while (reader.hasMore) values.push(reader.varint());
  return values;
}

/** Decodes one entry of a map, whose key is field 1 and whose value is field 2. */
function decodeEntry(kind: Kind, entry: Uint8Array): [string, unknown] {
  const found = readFields(entry);
  const key = found.get(1)?.pop() ?? new Uint8Array();
  const value = found.get(2)?.pop() ?? (isDelimited(kind) ? new Uint8Array() : 0n);
  return [decodeValue("string", key) as string, decodeValue(kind, value)];
}

function decodeValue(kind: Kind, value: bigint | Uint8Array): unknown {
  if ((typeof value === "bigint") === isDelimited(kind)) throw new Error("the response does not match its schema");
  if (typeof value !== "bigint") {
    if (kind instanceof MessageType) return kind.decode(value);
    return kind === "bytes" ? toBase64(value) : new TextDecoder("utf-8", { ignoreBOM: true }).decode(value);
  }
  if (kind === "bool") return value !== 0n;
  if (kind === "int64") return String(BigInt.asIntN(64, value));
  if (kind === "uint64") return String(value);
  if (kind === "uint32") return Number(value);
  const number = Number(BigInt.asIntN(32, value));
  return kind === "int32" ? number : (kind as Enumeration)[number] ?? number;
}
