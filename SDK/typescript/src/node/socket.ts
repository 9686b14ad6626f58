// The client's side of RFC 6455, since Node has no WebSocket that takes an authority, headers or a Unix socket.
import { Buffer } from "node:buffer";
import { randomBytes } from "node:crypto";
import type { Socket } from "node:net";
import { bytesOf } from "../streams.js";

const opcodes = { continuation: 0, text: 1, binary: 2, close: 8, ping: 9, pong: 10 };
const states = { open: 1, closing: 2, closed: 3 };
const messageBytesMax = 64 << 20;

/** Has the members of a browser's `WebSocket` that matter once it is open, and can pause. */
export class NodeSocket extends EventTarget {
  readyState = states.open;
  readonly binaryType = "arraybuffer";
  onmessage?: (event: Event) => void;
  onclose?: (event: Event) => void;
  private status = { code: 1006, reason: "" };
  private unread: Uint8Array[] = [];
  private unreadBytes = 0;
  /** No frame is complete with fewer. */
  private neededBytes = 2;
  private message = { opcode: 0, parts: [] as Uint8Array[], size: 0 };

  constructor(private readonly socket: Socket, head: Uint8Array, readonly protocol: string) {
    super();
    socket.setNoDelay(true);
    socket.setTimeout(0);
    socket.setKeepAlive(true, 15_000);
    // "close" follows.
    socket.on("error", () => undefined);
    socket.on("end", () => socket.destroy());
    // Nothing is delivered before the caller, who continues in a microtask, has set its handlers.
    const started = new Promise<void>((resolve) => setTimeout(resolve));
    void started.then(() => {
      this.receive(head);
      socket.on("data", (bytes) => this.receive(bytes));
    });
    socket.on("close", () => void started.then(() => this.finish()));
  }

  get bufferedAmount(): number {
    return this.socket.writableLength;
  }

  send(data: string | ArrayBuffer | Uint8Array): void {
    if (this.readyState !== states.open) return;
    if (typeof data === "string") this.write(opcodes.text, bytesOf(data));
    else this.write(opcodes.binary, data instanceof Uint8Array ? data : new Uint8Array(data));
  }

  close(code = 1000, reason = ""): void {
    if (this.readyState !== states.open) return;
    this.write(opcodes.close, new Uint8Array([code >> 8, code & 255, ...bytesOf(reason)]));
    this.readyState = states.closing;
    this.socket.resume();
    const timer = setTimeout(() => this.socket.destroy(), 2000);
    this.socket.on("close", () => clearTimeout(timer));
  }

  pause(): void {
    if (this.readyState === states.open) this.socket.pause();
  }

  resume(): void {
    this.socket.resume();
  }

  private finish(): void {
    if (this.readyState === states.closed) return;
    this.readyState = states.closed;
    this.emit(Object.assign(new Event("close"), this.status), this.onclose);
  }

  private emit(event: Event, handler?: (event: Event) => void): void {
    handler?.(event);
    this.dispatchEvent(event);
  }

  private write(opcode: number, payload: Uint8Array): void {
    const size = payload.length;
    const start = size < 126 ? 6 : size < 65536 ? 8 : 14;
    const frame = new Uint8Array(start + size);
    const view = new DataView(frame.buffer);
    frame.set([0x80 | opcode, 0x80 | (start === 6 ? size : start === 8 ? 126 : 127)]);
    if (start === 8) view.setUint16(2, size);
    if (start === 14) view.setUint32(6, size);
    const mask = randomBytes(4);
    frame.set(mask, start - 4);
    for (let at = 0; at < size; at++) frame[start + at] = payload[at] ^ mask[at & 3];
    this.socket.write(frame);
  }

  private receive(piece: Uint8Array): void {
    this.unread.push(piece);
    this.unreadBytes += piece.length;
    if (this.unreadBytes < this.neededBytes) return;
    let bytes = Buffer.concat(this.unread);
    for (this.neededBytes = 2; bytes.length >= this.neededBytes;) {
      const short = bytes[1] & 127;
      const start = short < 126 ? 2 : short === 126 ? 4 : 10;
      this.neededBytes = start;
      if (bytes.length < start) break;
      const size = start === 2 ? short : bytes.subarray(2, start).reduce((sum, byte) => sum * 256 + byte, 0);
      if (this.message.size + size > messageBytesMax) {
        this.status = { code: 1009, reason: "a message has more than 64 MiB" };
        return this.socket.destroy();
      }
      this.neededBytes = start + size;
      if (bytes.length < this.neededBytes) break;
      this.take(bytes[0] & 15, bytes[0] >= 0x80, bytes.subarray(start, start + size));
      bytes = bytes.subarray(start + size);
      this.neededBytes = 2;
    }
    this.unread = [bytes];
    this.unreadBytes = bytes.length;
  }

  private take(opcode: number, isFinal: boolean, payload: Uint8Array): void {
    if (opcode === opcodes.close) {
      const code = payload.length < 2 ? 1005 : payload[0] << 8 | payload[1];
      this.status = { code, reason: new TextDecoder().decode(payload.subarray(2)) };
      this.close();
      return this.socket.end();
    }
    if (this.readyState !== states.open || opcode === opcodes.pong) return;
    if (opcode === opcodes.ping) return this.write(opcodes.pong, payload);
    if (opcode !== opcodes.continuation) this.message.opcode = opcode;
    this.message.parts.push(payload);
    this.message.size += payload.length;
    if (!isFinal) return;
    const { parts, opcode: type } = this.message;
    this.message = { opcode: 0, parts: [], size: 0 };
    const whole = parts.length === 1 ? payload : Buffer.concat(parts);
    // A copy, since a Buffer shares its memory with others.
    const data = type === opcodes.text ? new TextDecoder().decode(whole) : new Uint8Array(whole).buffer;
    this.emit(Object.assign(new Event("message"), { data }), this.onmessage);
  }
}
