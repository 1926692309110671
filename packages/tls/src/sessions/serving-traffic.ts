import type { SendOutcome } from "@aspenjs/ports";
import type { AspenError } from "@aspenjs/runtime";
import { FRAME_KINDS, type FrameKind } from "../frames/frame-kind.ts";
import { IncomingProtocolNames } from "../protocols/protocol-names.ts";
import type { ProtocolRegistry } from "../protocols/protocol-registry.ts";
import type { SessionContext } from "../protocols/session-context.ts";
import { IncomingRequests } from "../requests/incoming-requests.ts";
import { OneWayMessages } from "../requests/one-way-messages.ts";
import { ServedStreams } from "../streams/served-streams.ts";
import { violation, type ProtocolViolation } from "../transport-error.ts";
import { SessionTraffic } from "./session-traffic.ts";

/** The buffered bytes and the open requests and streams of one session at this moment, for tests and diagnosis. */
export interface SessionLoad {
  readonly queuedBytes: number;
  readonly incomingBytes: number;
  readonly streamBytes: number;
  readonly outgoingRequests: number;
  readonly incomingRequests: number;
  readonly streams: number;
}

/** Adds one-way messages, and the requests and streams that the peer begins, which go to the endpoint's handlers. */
export class ServingTraffic extends SessionTraffic {
  readonly #context: SessionContext;
  readonly #incomingNames: IncomingProtocolNames;
  readonly #messages: OneWayMessages;
  readonly #incomingRequests: IncomingRequests;
  readonly #servedStreams: ServedStreams;

  constructor(context: SessionContext, registry: ProtocolRegistry) {
    super(context);
    this.#context = context;
    this.#incomingNames = new IncomingProtocolNames(registry, context.limits);
    const serving = { ...context, incomingNames: this.#incomingNames };
    this.#messages = new OneWayMessages(serving);
    this.#incomingRequests = new IncomingRequests(serving);
    this.#servedStreams = new ServedStreams(serving, this.streams);
  }

  get load(): SessionLoad {
    return {
      queuedBytes: this.#context.queue.queuedBytes,
      incomingBytes: this.#context.incomingBytes.usedBytes,
      streamBytes: this.streams.heldBytes,
      outgoingRequests: this.outgoingRequests.size,
      incomingRequests: this.#incomingRequests.size,
      streams: this.streams.size,
    };
  }

  send(protocol: string, body: Uint8Array): SendOutcome {
    return this.#messages.send(protocol, body);
  }

  sendBulk(protocol: string, pieces: readonly Uint8Array[]): SendOutcome {
    return this.#messages.sendBulk(protocol, pieces);
  }

  override onFrame(kind: FrameKind, id: number, body: Uint8Array): ProtocolViolation | undefined {
    switch (kind) {
      case FRAME_KINDS.message:
      case FRAME_KINDS.messagePart:
        return this.#messages.onMessage(id, body, kind === FRAME_KINDS.message);
      case FRAME_KINDS.request:
      case FRAME_KINDS.requestPart:
        return this.#incomingRequests.onRequest(id, body, kind === FRAME_KINDS.request);
      case FRAME_KINDS.cancel:
        return body.byteLength === 0 ? this.#incomingRequests.onCancel(id) : violation("a cancel has no body");
      case FRAME_KINDS.name:
        return this.#incomingNames.declare(id, body);
      case FRAME_KINDS.open:
        return this.streams.onOpen(id) ?? this.#servedStreams.onOpen(id, body);
      default:
        return super.onFrame(kind, id, body);
    }
  }

  override isStalled(nowMs: number): boolean {
    return this.#messages.isStalled(nowMs);
  }

  override endAll(error: AspenError): void {
    this.outgoingRequests.endAll(error);
    this.#incomingRequests.endAll(error);
    this.streams.endAll(error);
    this.#messages.endAll();
  }
}
