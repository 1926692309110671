import type { PeerId } from "@aspenjs/ports";
import type { Logger } from "@aspenjs/runtime";
import type { BiStream, Connection, RecvStream, SendStream } from "@number0/iroh";
import { peerIdOfPublicKey } from "@aspenjs/codec/internal";
import type { LinkReceiver, SessionLink } from "@aspenjs/transport";
import { limits } from "../limits.ts";

/** A QUIC connection with one stream. iroh moves it between the relay and direct paths. */
export class IrohLink implements SessionLink {
  readonly peerId: PeerId;
  readonly isDialer: boolean;
  readonly #connection: Connection;
  readonly #send: SendStream;
  readonly #recv: RecvStream;
  readonly #logger: Logger;
  readonly #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #isFull = false;
  #isClosing = false;
  #writing: Promise<void> | undefined;
  #receiver: LinkReceiver | undefined;

  constructor(connection: Connection, stream: BiStream, isDialer: boolean, logger: Logger) {
    this.peerId = peerIdOfPublicKey(Uint8Array.from(connection.remoteId().toBytes()));
    this.isDialer = isDialer;
    this.#connection = connection;
    this.#send = stream.send;
    this.#recv = stream.recv;
    this.#logger = logger;
  }

  get isRelayed(): boolean {
    return !this.#connection.paths().some(({ isSelected, isIp }) => isSelected && isIp);
  }

  attach(receiver: LinkReceiver): void {
    this.#receiver = receiver;
    void this.#read(receiver);
  }

  write(bytes: Uint8Array): boolean {
    if (this.#isClosing) return false;
    if (bytes.byteLength > 0) {
      this.#queue.push(bytes);
      this.#queuedBytes += bytes.byteLength;
      this.#writing ??= this.#write().catch(this.#end);
    }
    this.#isFull ||= this.#queuedBytes >= limits.linkQueueBytesMax;
    return !this.#isFull;
  }

  /**
   * Ends this side's stream and lets the peer close the connection when it has read everything, because closing a QUIC
   * connection discards unread data. After a timeout, this side closes it.
   */
  close(): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    setTimeout(this.#end, limits.closeTimeoutMs).unref();
    Promise.resolve(this.#writing)
      .then(() => this.#send.finish())
      .catch(this.#end);
  }

  async #read(receiver: LinkReceiver): Promise<void> {
    for (;;) {
      const numbers = await this.#recv.read(limits.pieceBytesMax).catch(this.#end);
      if (numbers === undefined || numbers.length === 0) break;
      if (!this.#isClosing) receiver.onData(bytesOf(numbers), true);
    }
    this.#end();
    receiver.onClosed();
  }

  async #write(): Promise<void> {
    while (this.#queuedBytes > 0) {
      await this.#send.writeAll(this.#takePiece());
      if (!this.#isFull || this.#isClosing || this.#queuedBytes >= limits.linkQueueBytesMax) continue;
      this.#isFull = false;
      this.#receiver?.onWritable();
    }
    this.#writing = undefined;
  }

  /**
   * Takes the next bytes from the queue as one array. It joins small writes, because each call of the binding passes
   * through another thread.
   */
  #takePiece(): number[] {
    const numbers: number[] = [];
    numbers.length = Math.min(this.#queuedBytes, limits.pieceBytesMax);
    for (let at = 0; at < numbers.length;) {
      const bytes = this.#queue.shift() ?? new Uint8Array();
      const count = Math.min(bytes.length, numbers.length - at);
      for (let index = 0; index < count; index += 1) numbers[at + index] = bytes[index] ?? 0;
      if (count < bytes.length) this.#queue.unshift(bytes.subarray(count));
      at += count;
    }
    this.#queuedBytes -= numbers.length;
    return numbers;
  }

  readonly #end = (error?: unknown): undefined => {
    if (error !== undefined && !this.#isClosing) this.#logger.log("debug", "a link over iroh broke", { error });
    this.#isClosing = true;
    this.#connection.close(0n, []);
  };
}

/**
 * Converts the binding's array with a loop, because `new Uint8Array(numbers)` takes 15 times as long for an array from
 * native code.
 */
function bytesOf(numbers: readonly number[]): Uint8Array {
  const bytes = new Uint8Array(numbers.length);
  for (let index = 0; index < bytes.length; index += 1) bytes[index] = numbers[index] ?? 0;
  return bytes;
}
