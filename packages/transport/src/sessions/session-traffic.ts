import type { AspenError, RequestOptions, SendOutcome, TransportStream } from "@aspenjs/api";
import { FRAME_KINDS, type FrameKind } from "../frames/frame-kind.ts";
import type { SessionContext } from "../protocols/session-context.ts";
import { IncomingRequests } from "../requests/incoming-requests.ts";
import { OneWayMessages } from "../requests/one-way-messages.ts";
import { OutgoingRequests } from "../requests/outgoing-requests.ts";
import { StreamTable } from "../streams/stream-table.ts";
import { violation, type ProtocolViolation } from "../transport-error.ts";

/** The buffered bytes and the open requests and streams of one session at this moment, for tests and diagnosis. */
export interface SessionLoad {
  readonly queuedBytes: number;
  readonly incomingBytes: number;
  readonly streamBytes: number;
  readonly outgoingRequests: number;
  readonly incomingRequests: number;
  readonly streams: number;
}

/** The messages, requests and streams of an open session. Dispatches each frame to its owner. */
export class SessionTraffic {
  readonly #context: SessionContext;
  readonly #messages: OneWayMessages;
  readonly #outgoingRequests: OutgoingRequests;
  readonly #incomingRequests: IncomingRequests;
  readonly #streams: StreamTable;

  constructor(context: SessionContext) {
    this.#context = context;
    this.#messages = new OneWayMessages(context);
    this.#outgoingRequests = new OutgoingRequests(context);
    this.#incomingRequests = new IncomingRequests(context);
    this.#streams = new StreamTable(context);
  }

  get load(): SessionLoad {
    return {
      queuedBytes: this.#context.queue.queuedBytes,
      incomingBytes: this.#context.incomingBytes.usedBytes,
      streamBytes: this.#streams.heldBytes,
      outgoingRequests: this.#outgoingRequests.size,
      incomingRequests: this.#incomingRequests.size,
      streams: this.#streams.size,
    };
  }

  get awaitsAnswer(): boolean {
    return this.#outgoingRequests.size > 0;
  }

  send(protocol: string, body: Uint8Array): SendOutcome {
    return this.#messages.send(protocol, body);
  }

  sendBulk(protocol: string, pieces: readonly Uint8Array[]): SendOutcome {
    return this.#messages.sendBulk(protocol, pieces);
  }

  request(protocol: string, body: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    return this.#outgoingRequests.request(protocol, body, options);
  }

  openStream(protocol: string, header: Uint8Array, options: RequestOptions): Promise<TransportStream> {
    return this.#streams.open(protocol, header, options);
  }

  onFrame(kind: FrameKind, id: number, body: Uint8Array): ProtocolViolation | undefined {
    switch (kind) {
      case FRAME_KINDS.message:
      case FRAME_KINDS.messagePart:
        return this.#messages.onMessage(id, body, kind === FRAME_KINDS.message);
      case FRAME_KINDS.request:
      case FRAME_KINDS.requestPart:
        return this.#incomingRequests.onRequest(id, body, kind === FRAME_KINDS.request);
      case FRAME_KINDS.response:
      case FRAME_KINDS.responsePart:
        return this.#outgoingRequests.onResponse(id, body, kind === FRAME_KINDS.response);
      case FRAME_KINDS.error:
        return this.#outgoingRequests.onError(id, body);
      case FRAME_KINDS.cancel:
        return body.byteLength === 0 ? this.#incomingRequests.onCancel(id) : violation("a cancel has no body");
      case FRAME_KINDS.name:
        return this.#context.incomingNames.declare(id, body);
      default:
        return this.#onStreamFrame(kind, id, body);
    }
  }

  /** Whether the peer has begun a message and stopped sending it. */
  isStalled(nowMs: number): boolean {
    return this.#messages.isStalled(nowMs);
  }

  endAll(error: AspenError): void {
    this.#outgoingRequests.endAll(error);
    this.#incomingRequests.endAll(error);
    this.#streams.endAll(error);
    this.#messages.endAll();
  }

  #onStreamFrame(kind: FrameKind, id: number, body: Uint8Array): ProtocolViolation | undefined {
    switch (kind) {
      case FRAME_KINDS.open:
        return this.#streams.onOpen(id, body);
      case FRAME_KINDS.chunk:
      case FRAME_KINDS.chunkPart:
        return this.#streams.onChunk(id, body, kind === FRAME_KINDS.chunk);
      case FRAME_KINDS.credit:
        return this.#streams.onCredit(id, body);
      case FRAME_KINDS.end:
        return body.byteLength === 0 ? this.#streams.onEnd(id) : violation("an end has no body");
      case FRAME_KINDS.abort:
        return this.#streams.onAbort(id, body);
      default:
        return violation("a misplaced frame");
    }
  }
}
