/** The streams of one session, opened by this side or by the peer. Invariants TS1 to TS7 of SPEC.md. */
import type { RequestOptions, TransportStream } from "@aspenjs/ports";
import type { AspenError, CancelTimer } from "@aspenjs/runtime";
import { DeadlineTimer } from "@aspenjs/runtime/internal";
import { copyBytes } from "../frames/body-assembly.ts";
import { FRAME_KINDS } from "../frames/frame-kind.ts";
import { decodeWireError, encodeWireError } from "../frames/wire-error.ts";
import type { SessionContext } from "../protocols/session-context.ts";
import {
  callerGaveUp,
  deadlinePassed,
  forbidden,
  type ProtocolViolation,
  queueFull,
  tooLarge,
  violation,
} from "../transport-error.ts";
import { SessionStream } from "./session-stream.ts";

/** A stream that this side has opened, and that the peer has not accepted yet. */
interface OpeningStream {
  readonly kind: "opening";
  readonly stream: SessionStream;
  readonly expiresAtMs: number;
  readonly resolve: (stream: TransportStream) => void;
  readonly reject: (error: AspenError) => void;
  readonly stopListening: () => void;
}

type StreamState =
  | OpeningStream
  | { readonly kind: "open"; readonly stream: SessionStream }
  /** The peer has opened the stream, and this side's handler is still running. */
  | { readonly kind: "serving"; readonly stream: SessionStream }
  /** The handler has returned. The peer has until the timer fires to end its direction (TS6). */
  | { readonly kind: "lingering"; readonly stream: SessionStream; readonly cancelTimer: CancelTimer };

export class StreamTable {
  readonly #context: SessionContext;
  readonly #streams = new Map<number, StreamState>();
  readonly #deadlines: DeadlineTimer;
  /** The dialler uses odd ids and the other side even ones, so an id tells which side opened the stream. */
  #nextId: number;
  #lastPeersId: number;
  #openedLocally = 0;
  #openedByPeer = 0;

  constructor(context: SessionContext) {
    this.#context = context;
    this.#nextId = context.isDialer ? 1 : 2;
    this.#lastPeersId = context.isDialer ? 0 : -1;
    this.#deadlines = new DeadlineTimer(context.clock, (nowMs) => this.#expire(nowMs));
  }

  get size(): number {
    return this.#streams.size;
  }

  /** Bytes received on all streams and not read. */
  get heldBytes(): number {
    let heldBytes = 0;
    for (const { stream } of this.#streams.values()) heldBytes += stream.heldBytes;
    return heldBytes;
  }

  open(protocol: string, header: Uint8Array, options: RequestOptions): Promise<TransportStream> {
    const { limits, queue, outgoingNames, clock } = this.#context;
    const { signal } = options;
    if (signal?.aborted === true) return Promise.reject(callerGaveUp(signal));
    if (header.byteLength > limits.streamHeaderBytesMax) {
      return Promise.reject(tooLarge("a stream header", header.byteLength, limits.streamHeaderBytesMax));
    }
    if (this.#openedLocally >= limits.streamsMax) return Promise.reject(queueFull("streams", limits.streamsMax));
    const number = queue.hasRoom(header.byteLength) ? outgoingNames.numberOf(protocol) : undefined;
    if (number === undefined) return Promise.reject(queueFull("bytes queued", limits.outgoingBytesMax));
    const id = this.#nextId;
    this.#nextId += 2;
    this.#openedLocally += 1;
    queue.write(FRAME_KINDS.open, id, header, number, limits.streamWindowBytes);
    const stream = this.#createStream(id, protocol, copyBytes(header), false);
    const expiresAtMs = clock.nowMs() + options.deadlineMs;
    return new Promise((resolve, reject) => {
      const onAbort = (): void => {
        if (signal !== undefined) this.#cancelOpening(id, callerGaveUp(signal));
      };
      signal?.addEventListener("abort", onAbort, { once: true });
      const stopListening = (): void => signal?.removeEventListener("abort", onAbort);
      this.#streams.set(id, { kind: "opening", stream, expiresAtMs, resolve, reject, stopListening });
      this.#deadlines.ensure(expiresAtMs);
    });
  }

  /** Checks the id of a stream that the peer opens. The caller then accepts or refuses the stream. */
  onOpen(id: number): ProtocolViolation | undefined {
    if (!this.#isPeersStream(id) || id <= this.#lastPeersId) return violation("a stream id is out of order");
    this.#lastPeersId = id;
    return undefined;
  }

  /** Adds a stream that the peer has opened. Returns `undefined` if the peer has `streamsMax` streams already. */
  accept(id: number, protocol: string, header: Uint8Array): SessionStream | undefined {
    if (this.#openedByPeer >= this.#context.limits.streamsMax) return undefined;
    this.#openedByPeer += 1;
    const stream = this.#createStream(id, protocol, header, true);
    this.#streams.set(id, { kind: "serving", stream });
    return stream;
  }

  /** Keeps a stream whose handler has returned until it ends, and then cancels the timer. */
  linger(stream: SessionStream, cancelTimer: CancelTimer): void {
    this.#streams.set(stream.id, { kind: "lingering", stream, cancelTimer });
  }

  release(stream: SessionStream): void {
    if (!this.#streams.delete(stream.id)) return;
    if (stream.isOpenedByPeer) this.#openedByPeer -= 1;
    else this.#openedLocally -= 1;
  }

  onChunk(id: number, fragment: Uint8Array, isLast: boolean): ProtocolViolation | undefined {
    const state = this.#streams.get(id);
    if (state === undefined) return this.#checkKnown(id);
    const { stream } = state;
    if (stream.isOpenedByPeer && !this.#context.gate.mayUse(this.#context.peerId, stream.protocol)) {
      this.#context.refusals.refused(this.#context.peerId, "chunk", "forbidden", stream.protocol);
      stream.abort(forbidden());
      return undefined;
    }
    return stream.onChunk(fragment, isLast);
  }

  onCredit(id: number, body: Uint8Array): ProtocolViolation | undefined {
    const { cursor } = this.#context;
    cursor.reset(body);
    const costBytes = cursor.varint();
    if (costBytes < 0 || cursor.offset !== body.byteLength) return violation("credit is malformed");
    const state = this.#streams.get(id);
    if (state === undefined) return this.#checkKnown(id);
    if (state.kind === "opening") {
      this.#streams.set(id, { kind: "open", stream: state.stream });
      state.stopListening();
      state.resolve(state.stream);
    }
    return state.stream.onCredit(costBytes);
  }

  onEnd(id: number): ProtocolViolation | undefined {
    const state = this.#streams.get(id);
    return state === undefined ? this.#checkKnown(id) : state.stream.onEnd();
  }

  onAbort(id: number, body: Uint8Array): ProtocolViolation | undefined {
    const error = decodeWireError(body);
    if (error === undefined) return violation("an error is malformed");
    const state = this.#streams.get(id);
    if (state === undefined) return this.#checkKnown(id);
    this.#fail(state, error);
    return undefined;
  }

  endAll(error: AspenError): void {
    this.#deadlines.stop();
    for (const state of [...this.#streams.values()]) {
      state.stream.lose(error);
      if (state.kind === "opening") this.#rejectOpening(state, error);
    }
  }

  #createStream(id: number, protocol: string, header: Uint8Array, isOpenedByPeer: boolean): SessionStream {
    const onEnded = (stream: SessionStream): void => this.#onEnded(stream);
    return new SessionStream(this.#context, { id, protocol, header, isOpenedByPeer, onEnded });
  }

  #onEnded(stream: SessionStream): void {
    const state = this.#streams.get(stream.id);
    if (state === undefined || state.kind === "serving") return;
    if (state.kind === "lingering") state.cancelTimer();
    this.release(stream);
  }

  #fail(state: StreamState, error: AspenError): void {
    state.stream.fail(error);
    if (state.kind === "opening") this.#rejectOpening(state, error);
  }

  #rejectOpening(state: OpeningStream, error: AspenError): void {
    state.stopListening();
    state.reject(error);
  }

  #cancelOpening(id: number, error: AspenError): void {
    const state = this.#streams.get(id);
    if (state?.kind !== "opening") return;
    this.#context.queue.writeControl(FRAME_KINDS.abort, id, encodeWireError(error));
    this.#fail(state, error);
  }

  #expire(nowMs: number): number | undefined {
    let nextMs: number | undefined;
    for (const [id, state] of this.#streams) {
      if (state.kind !== "opening") continue;
      if (state.expiresAtMs <= nowMs) this.#cancelOpening(id, deadlinePassed());
      else if (nextMs === undefined || state.expiresAtMs < nextMs) nextMs = state.expiresAtMs;
    }
    return nextMs;
  }

  #isPeersStream(id: number): boolean {
    return id >= 1 && (id % 2 === 1) !== this.#context.isDialer;
  }

  /**
   * Checks a frame for a stream that is not in the table. That is allowed if the stream has ended, because the peer may
   * not know so yet. It is a violation if the id was never used.
   */
  #checkKnown(id: number): ProtocolViolation | undefined {
    const isKnown = this.#isPeersStream(id) ? id <= this.#lastPeersId : id >= 1 && id < this.#nextId;
    return isKnown ? undefined : violation("a frame of an unknown stream");
  }
}
