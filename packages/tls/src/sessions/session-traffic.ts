import type { RequestOptions, TransportStream } from "@aspenjs/ports";
import type { AspenError } from "@aspenjs/runtime";
import { FRAME_KINDS, type FrameKind } from "../frames/frame-kind.ts";
import { encodeWireError } from "../frames/wire-error.ts";
import type { SessionContext } from "../protocols/session-context.ts";
import { OutgoingRequests } from "../requests/outgoing-requests.ts";
import { StreamTable } from "../streams/stream-table.ts";
import { noHandler, violation, type ProtocolViolation } from "../transport-error.ts";

/**
 * The requests and streams that this side of an open session begins. Dispatches each frame to its owner. It answers the
 * peer's calls as an endpoint without handlers does; `ServingTraffic` handles them instead.
 */
export class SessionTraffic {
  protected readonly outgoingRequests: OutgoingRequests;
  protected readonly streams: StreamTable;
  readonly #context: SessionContext;
  #lastRefusedRequestId = 0;

  constructor(context: SessionContext) {
    this.#context = context;
    this.outgoingRequests = new OutgoingRequests(context);
    this.streams = new StreamTable(context);
  }

  get awaitsAnswer(): boolean {
    return this.outgoingRequests.size > 0;
  }

  request(protocol: string, body: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    return this.outgoingRequests.request(protocol, body, options);
  }

  openStream(protocol: string, header: Uint8Array, options: RequestOptions): Promise<TransportStream> {
    return this.streams.open(protocol, header, options);
  }

  onFrame(kind: FrameKind, id: number, body: Uint8Array): ProtocolViolation | undefined {
    switch (kind) {
      case FRAME_KINDS.response:
      case FRAME_KINDS.responsePart:
        return this.outgoingRequests.onResponse(id, body, kind === FRAME_KINDS.response);
      case FRAME_KINDS.error:
        return this.outgoingRequests.onError(id, body);
      case FRAME_KINDS.chunk:
      case FRAME_KINDS.chunkPart:
        return this.streams.onChunk(id, body, kind === FRAME_KINDS.chunk);
      case FRAME_KINDS.credit:
        return this.streams.onCredit(id, body);
      case FRAME_KINDS.end:
        return body.byteLength === 0 ? this.streams.onEnd(id) : violation("an end has no body");
      case FRAME_KINDS.abort:
        return this.streams.onAbort(id, body);
      case FRAME_KINDS.open:
        return this.streams.onOpen(id) ?? this.#refuse(FRAME_KINDS.abort, id);
      case FRAME_KINDS.request:
      case FRAME_KINDS.requestPart:
        // The later fragments of a request that has been refused are ignored (TC9).
        if (id <= this.#lastRefusedRequestId) return undefined;
        this.#lastRefusedRequestId = id;
        return this.#refuse(FRAME_KINDS.error, id);
      case FRAME_KINDS.name:
      case FRAME_KINDS.message:
      case FRAME_KINDS.messagePart:
      case FRAME_KINDS.cancel:
        return undefined;
      default:
        return violation("a misplaced frame");
    }
  }

  /** Whether the peer has begun a message and stopped sending it. Messages are not collected here, so none can stall. */
  isStalled(_nowMs: number): boolean {
    return false;
  }

  endAll(error: AspenError): void {
    this.outgoingRequests.endAll(error);
    this.streams.endAll(error);
  }

  #refuse(kind: FrameKind, id: number): undefined {
    this.#context.queue.writeControl(kind, id, encodeWireError(noHandler()));
    return undefined;
  }
}
