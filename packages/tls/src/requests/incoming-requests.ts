/** Requests of the peer that this side handles. Invariants TC5 to TC9 of SPEC.md. */
import type { IncomingRequest, PeerId, ProtocolHandlers } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { DeadlineTimer, isBytes, NumberMap } from "@aspenjs/runtime/internal";
import { BodyAssembly, copyBytes } from "../frames/body-assembly.ts";
import { FRAME_KINDS } from "../frames/frame-kind.ts";
import type { OutgoingLane } from "../frames/outgoing-lane.ts";
import { encodeWireError } from "../frames/wire-error.ts";
import { isOwnProtocol } from "../protocols/own-protocols.ts";
import { findHandler, type ServingContext } from "../protocols/session-context.ts";
import {
  bytesUnauthorized,
  deadlinePassed,
  errorOfHandler,
  queueFull,
  tooLarge,
  violation,
  type ProtocolViolation,
} from "../transport-error.ts";

type RequestHandler = NonNullable<ProtocolHandlers["onRequest"]>;

interface ReceivingRequest {
  readonly kind: "receiving";
  readonly protocol: string;
  readonly handler: RequestHandler;
  readonly expiresAtMs: number;
  readonly assembly: BodyAssembly;
}

type RequestState = ReceivingRequest | RunningRequest;

const requestHandlerOf = (handlers: ProtocolHandlers): RequestHandler | undefined => handlers.onRequest;

export class IncomingRequests {
  readonly #context: ServingContext;
  readonly #requests = new NumberMap<RequestState>();
  readonly #deadlines: DeadlineTimer;
  #lastId = 0;
  #responseLane: OutgoingLane | undefined;

  constructor(context: ServingContext) {
    this.#context = context;
    this.#deadlines = new DeadlineTimer(context.clock, (nowMs) => this.#expire(nowMs));
  }

  get size(): number {
    return this.#requests.size;
  }

  onRequest(id: number, body: Uint8Array, isLast: boolean): ProtocolViolation | undefined {
    if (id > this.#lastId) {
      this.#lastId = id;
      return this.#begin(id, body, isLast);
    }
    const request = this.#requests.get(id);
    // The request was refused or cancelled before its body was complete. Fragments that the peer had already sent are
    // ignored (TC9).
    if (request === undefined) return undefined;
    if (request.kind === "running") return violation("a fragment after the last one of its request");
    return this.#continue(id, request, body, isLast);
  }

  onCancel(id: number): ProtocolViolation | undefined {
    if (id > this.#lastId) return violation("a cancel of no request");
    const request = this.#requests.get(id);
    if (request !== undefined) this.#abandon(id, request, new AspenError("timeout", "the caller gave up"));
    return undefined;
  }

  endAll(error: AspenError): void {
    this.#deadlines.stop();
    for (const [id, request] of this.#requests.entries()) this.#abandon(id, request, error);
  }

  #begin(id: number, body: Uint8Array, isLast: boolean): ProtocolViolation | undefined {
    const { cursor, clock, limits } = this.#context;
    cursor.reset(body);
    const protocolNumber = cursor.varint();
    const timeoutMs = cursor.varint();
    if (protocolNumber < 0 || timeoutMs < 0) return violation("a request's header is malformed");
    const fragment = cursor.rest();
    const lookup = findHandler(this.#context, protocolNumber, "request", requestHandlerOf);
    if (lookup.kind === "violation") return lookup;
    if (lookup.kind === "refused") return this.#refuse(id, lookup.error);
    if (this.#requests.size >= limits.incomingRequestsMax) {
      return this.#refuse(id, queueFull("requests", limits.incomingRequestsMax));
    }
    const { protocol, handler } = lookup;
    const expiresAtMs = clock.nowMs() + timeoutMs;
    this.#deadlines.ensure(expiresAtMs);
    if (!isLast) {
      const request: ReceivingRequest = {
        kind: "receiving",
        protocol,
        handler,
        expiresAtMs,
        assembly: new BodyAssembly(),
      };
      this.#requests.set(id, request);
      return this.#continue(id, request, fragment, isLast);
    }
    if (!this.#context.incomingBytes.tryTake(fragment.byteLength)) return this.#refuseBytes(id);
    this.#run(id, protocol, handler, expiresAtMs, this.#context.keepCallBody(fragment));
    return undefined;
  }

  #continue(id: number, request: ReceivingRequest, body: Uint8Array, isLast: boolean): ProtocolViolation | undefined {
    const { limits, incomingBytes } = this.#context;
    if (request.assembly.byteLength + body.byteLength > limits.bodyBytesMax) {
      return violation("a request is too large");
    }
    if (!incomingBytes.tryTake(body.byteLength)) {
      this.#remove(id, request.assembly.byteLength);
      return this.#refuseBytes(id);
    }
    request.assembly.add(body, this.#context.keepBody);
    if (isLast) this.#run(id, request.protocol, request.handler, request.expiresAtMs, request.assembly.body());
    return undefined;
  }

  #run(id: number, protocol: string, handler: RequestHandler, expiresAtMs: number, body: Uint8Array): void {
    const request = new RunningRequest(id, protocol, expiresAtMs, this.#context.peerId, body);
    this.#requests.set(id, request);
    let answer: Promise<Uint8Array>;
    try {
      answer =
        body.byteLength > this.#context.limits.promptBodyBytesMax ? this.#later(request, handler) : handler(request);
    } catch (error) {
      this.#fail(request, error);
      return;
    }
    // A handler in JavaScript may return its bytes without a promise.
    Promise.resolve(answer).then(
      (response) => this.#respond(request, response),
      (error: unknown) => this.#fail(request, error),
    );
  }

  /**
   * Calls the handler in the next turn of the event loop. Joining a large body and decoding it in the same turn would
   * block everything else for too long.
   */
  async #later(request: RunningRequest, handler: RequestHandler): Promise<Uint8Array> {
    await new Promise<void>((resolve) => this.#context.clock.defer(resolve));
    if (request.isCancelled) throw new AspenError("timeout", "the caller gave up");
    return handler(request);
  }

  #respond(request: RunningRequest, body: Uint8Array): void {
    if (!isBytes(body)) {
      this.#fail(request, new TypeError("a request handler answers with bytes"));
      return;
    }
    const { id } = request;
    this.#remove(id, request.bodyBytes);
    if (request.isCancelled) return;
    const { limits, queue } = this.#context;
    if (body.byteLength > limits.bodyBytesMax) {
      this.#refuse(id, tooLarge("a response", body.byteLength, limits.bodyBytesMax));
    } else if (!queue.hasRoom(body.byteLength)) {
      this.#refuse(id, queueFull("bytes queued", limits.outgoingBytesMax));
    } else if (body.byteLength <= limits.fragmentBytesMax) {
      queue.write(FRAME_KINDS.response, id, body);
    } else {
      // Medium-sized responses share one lane (queue of fragments), so they are sent one after the other (TQ3). If
      // their fragments were interleaved, all would complete at the very end, and the caller would be idle until then.
      const isShort = body.byteLength <= limits.promptBodyBytesMax;
      const lane = isShort ? (this.#responseLane ??= queue.openLane()) : queue.openLane();
      const lasting = isOwnProtocol(request.protocol) ? body : copyBytes(body);
      lane.push({ partKind: FRAME_KINDS.responsePart, finalKind: FRAME_KINDS.response, id, body: lasting });
    }
  }

  #fail(request: RunningRequest, error: unknown): void {
    this.#remove(request.id, request.bodyBytes);
    const answer = errorOfHandler(error, this.#context.logger, request.protocol);
    if (!request.isCancelled) this.#refuse(request.id, answer);
  }

  #expire(nowMs: number): number | undefined {
    let nextMs: number | undefined;
    for (const [id, request] of this.#requests.entries()) {
      if (request.kind === "running" && request.isCancelled) continue;
      if (request.expiresAtMs <= nowMs) this.#abandon(id, request, deadlinePassed());
      else if (nextMs === undefined || request.expiresAtMs < nextMs) nextMs = request.expiresAtMs;
    }
    return nextMs;
  }

  /** A handler that still runs keeps counting against `incomingRequestsMax` until it returns (TC6). */
  #abandon(id: number, request: RequestState, error: AspenError): void {
    if (request.kind === "running") request.cancel(error);
    else this.#remove(id, request.assembly.byteLength);
  }

  #remove(id: number, bodyBytes: number): void {
    this.#requests.delete(id);
    this.#context.incomingBytes.giveBack(bodyBytes);
  }

  #refuseBytes(id: number): undefined {
    const { limits, incomingBytes } = this.#context;
    const isLimitedByGate = incomingBytes.bytesMax < limits.incomingBytesMax;
    return this.#refuse(
      id,
      isLimitedByGate ? bytesUnauthorized() : queueFull("bytes received", limits.incomingBytesMax),
    );
  }

  #refuse(id: number, error: AspenError): undefined {
    this.#context.queue.writeControl(FRAME_KINDS.error, id, encodeWireError(error));
    return undefined;
  }
}

/**
 * A request whose handler is running. Its `AbortSignal` is created only when the handler reads it, because most
 * handlers never do.
 */
class RunningRequest implements IncomingRequest {
  readonly kind = "running";
  readonly id: number;
  readonly protocol: string;
  readonly expiresAtMs: number;
  readonly peerId: PeerId;
  readonly body: Uint8Array;
  /** The length of the body on arrival. The handler may transfer the body to a thread, which empties it here. */
  readonly bodyBytes: number;
  #controller: AbortController | undefined;
  #cancelledWith: AspenError | undefined;

  constructor(id: number, protocol: string, expiresAtMs: number, peerId: PeerId, body: Uint8Array) {
    this.id = id;
    this.protocol = protocol;
    this.expiresAtMs = expiresAtMs;
    this.peerId = peerId;
    this.body = body;
    this.bodyBytes = body.byteLength;
  }

  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController();
      if (this.#cancelledWith !== undefined) this.#controller.abort(this.#cancelledWith);
    }
    return this.#controller.signal;
  }

  get isCancelled(): boolean {
    return this.#cancelledWith !== undefined;
  }

  cancel(error: AspenError): void {
    if (this.#cancelledWith !== undefined) return;
    this.#cancelledWith = error;
    this.#controller?.abort(error);
  }
}
