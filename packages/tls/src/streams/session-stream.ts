import type { PeerId, TransportStream } from "@aspenjs/ports";
import type { AspenError } from "@aspenjs/runtime";
import { isBytes } from "@aspenjs/runtime/internal";
import { FRAME_KINDS } from "../frames/frame-kind.ts";
import { encodeWireError } from "../frames/wire-error.ts";
import type { SessionContext } from "../protocols/session-context.ts";
import { errorOfHandler, type ProtocolViolation, readerStopped, wrongCall } from "../transport-error.ts";
import { StreamReader } from "./stream-reader.ts";
import { StreamWriter } from "./stream-writer.ts";

export interface SessionStreamInit {
  readonly id: number;
  readonly protocol: string;
  readonly header: Uint8Array;
  readonly isOpenedByPeer: boolean;
  /** Called when both directions have ended. */
  readonly onEnded: (stream: SessionStream) => void;
}

/**
 * One stream of a session, with a `StreamReader` and a `StreamWriter`. It ends when both have ended, or by an abort.
 */
export class SessionStream implements TransportStream {
  readonly peerId: PeerId;
  readonly header: Uint8Array;
  readonly id: number;
  readonly protocol: string;
  readonly isOpenedByPeer: boolean;
  readonly #context: SessionContext;
  readonly #onEnded: (stream: SessionStream) => void;
  readonly #reader: StreamReader;
  readonly #writer: StreamWriter;
  #ungrantedBytes = 0;
  #isEnded = false;

  constructor(context: SessionContext, init: SessionStreamInit) {
    this.#context = context;
    this.peerId = context.peerId;
    this.header = init.header;
    this.id = init.id;
    this.protocol = init.protocol;
    this.isOpenedByPeer = init.isOpenedByPeer;
    this.#onEnded = init.onEnded;
    const { limits, queue, keepBody } = context;
    this.#reader = new StreamReader(limits, keepBody, (costBytes) => this.#grantTaken(costBytes));
    this.#writer = new StreamWriter(init.id, queue, limits, () => this.#checkEnded());
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  /** Bytes received and not read. */
  get heldBytes(): number {
    return this.#reader.heldBytes;
  }

  write(chunk: Uint8Array): Promise<void> {
    if (!isBytes(chunk)) {
      return Promise.reject(wrongCall("a chunk must be a Uint8Array; encode a text with TextEncoder"));
    }
    return this.#writer.write(chunk);
  }

  end(): Promise<void> {
    return this.#writer.end();
  }

  abort(error: Error): void {
    if (this.#isEnded) return;
    const answer = errorOfHandler(error, this.#context.logger, this.protocol);
    this.#context.queue.writeControl(FRAME_KINDS.abort, this.id, encodeWireError(answer));
    this.fail(answer);
  }

  [Symbol.asyncIterator](): AsyncIterator<Uint8Array, undefined> {
    return {
      next: () => this.#reader.next(),
      // The consumer has left its loop early. The abort tells the peer to stop sending.
      return: () => {
        if (!this.#reader.isEnded) this.abort(readerStopped());
        return Promise.resolve({ done: true, value: undefined });
      },
    };
  }

  /** Sends flow-control credit, which allows the peer to send this many more bytes on the stream. */
  grant(costBytes: number): void {
    this.#context.queue.writeControl(FRAME_KINDS.credit, this.id, undefined, costBytes);
  }

  onChunk(fragment: Uint8Array, isLast: boolean): ProtocolViolation | undefined {
    return this.#reader.onChunk(fragment, isLast);
  }

  onCredit(costBytes: number): ProtocolViolation | undefined {
    return this.#writer.onCredit(costBytes);
  }

  onEnd(): ProtocolViolation | undefined {
    const fault = this.#reader.onEnd();
    this.#checkEnded();
    return fault;
  }

  /**
   * Called after the stream's handler has returned. Ends this side's direction and discards what the peer still sends.
   */
  finish(): void {
    this.#reader.discard();
    if (this.#writer.isOpen) this.end().catch(() => this.#checkEnded());
    this.#checkEnded();
  }

  /**
   * Fails the stream because its session has ended. If the peer's direction had arrived completely, including its end,
   * it can still be read (TS4).
   */
  lose(error: AspenError): void {
    if (this.#isEnded) return;
    this.#reader.lose(error);
    this.#writer.fail(error);
    this.#checkEnded();
  }

  /** Ends both directions without telling the peer. */
  fail(error: AspenError): void {
    if (this.#isEnded) return;
    this.#reader.fail(error);
    this.#writer.fail(error);
    this.#checkEnded();
  }

  /**
   * Grants credit for bytes that the consumer has taken, but holds it back while the peer still has enough for the
   * largest chunk (TS2). Otherwise each small chunk would cost a credit frame in return.
   */
  #grantTaken(costBytes: number): void {
    const { streamWindowBytes, streamChunkBytesMax, streamChunkCostBytes } = this.#context.limits;
    this.#ungrantedBytes += costBytes;
    if (streamWindowBytes - this.#ungrantedBytes >= streamChunkBytesMax + streamChunkCostBytes) return;
    this.grant(this.#ungrantedBytes);
    this.#ungrantedBytes = 0;
  }

  #checkEnded(): void {
    if (this.#isEnded || !this.#reader.isEnded || !this.#writer.isEnded) return;
    this.#isEnded = true;
    this.#onEnded(this);
  }
}
