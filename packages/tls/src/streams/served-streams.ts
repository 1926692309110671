/** Runs the handlers of the streams that the peer opens. The streams themselves are in the session's `StreamTable`. */
import type { ProtocolHandlers, TransportStream } from "@aspenjs/ports";
import type { AspenError } from "@aspenjs/runtime";
import { copyBytes } from "../frames/body-assembly.ts";
import { FRAME_KINDS } from "../frames/frame-kind.ts";
import { encodeWireError } from "../frames/wire-error.ts";
import { findHandler, type ServingContext } from "../protocols/session-context.ts";
import { deadlinePassed, errorOfHandler, type ProtocolViolation, queueFull, violation } from "../transport-error.ts";
import type { SessionStream } from "./session-stream.ts";
import type { StreamTable } from "./stream-table.ts";

type StreamHandler = (stream: TransportStream) => Promise<void>;

const streamHandlerOf = (handlers: ProtocolHandlers): StreamHandler | undefined => handlers.onStream;

export class ServedStreams {
  readonly #context: ServingContext;
  readonly #table: StreamTable;

  constructor(context: ServingContext, table: StreamTable) {
    this.#context = context;
    this.#table = table;
  }

  onOpen(id: number, body: Uint8Array): ProtocolViolation | undefined {
    const { cursor, limits } = this.#context;
    cursor.reset(body);
    const protocolNumber = cursor.varint();
    const windowBytes = cursor.varint();
    if (protocolNumber < 0 || windowBytes < 0) return violation("a stream's header is malformed");
    const header = copyBytes(cursor.rest());
    if (header.byteLength > limits.streamHeaderBytesMax) return violation("a stream's header is too large");
    const lookup = findHandler(this.#context, protocolNumber, "stream", streamHandlerOf);
    if (lookup.kind === "violation") return lookup;
    if (lookup.kind === "refused") return this.#refuse(id, lookup.error);
    const stream = this.#table.accept(id, lookup.protocol, header);
    if (stream === undefined) return this.#refuse(id, queueFull("streams", limits.streamsMax));
    const fault = stream.onCredit(windowBytes);
    stream.grant(limits.streamWindowBytes);
    this.#serve(stream, lookup.handler);
    return fault;
  }

  #serve(stream: SessionStream, handler: StreamHandler): void {
    let served: Promise<void>;
    try {
      // A handler in JavaScript may return no promise.
      served = Promise.resolve(handler(stream));
    } catch (error) {
      served = Promise.reject(error);
    }
    served.then(
      () => this.#onServed(stream),
      (error: unknown) => {
        stream.abort(errorOfHandler(error, this.#context.logger, stream.protocol));
        this.#table.release(stream);
      },
    );
  }

  /** A stream counts against `streamsMax` until its handler has returned and both directions have ended (TS6). */
  #onServed(stream: SessionStream): void {
    stream.finish();
    if (stream.isEnded) {
      this.#table.release(stream);
      return;
    }
    const { clock, limits } = this.#context;
    const cancelTimer = clock.setTimer(limits.streamLingerMs, () => stream.abort(deadlinePassed()));
    this.#table.linger(stream, cancelTimer);
  }

  #refuse(id: number, error: AspenError): undefined {
    this.#context.queue.writeControl(FRAME_KINDS.abort, id, encodeWireError(error));
    return undefined;
  }
}
