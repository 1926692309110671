/** Requests of this side that wait for their response. Invariants TC1 to TC4 of SPEC.md. */
import { VARINT_MAX } from "@aspenjs/codec/internal";
import type { RequestOptions } from "@aspenjs/ports";
import type { AspenError } from "@aspenjs/runtime";
import { DeadlineTimer, NumberMap } from "@aspenjs/runtime/internal";
import { BodyAssembly } from "../frames/body-assembly.ts";
import { FRAME_KINDS } from "../frames/frame-kind.ts";
import type { OutgoingLane } from "../frames/outgoing-lane.ts";
import { decodeWireError } from "../frames/wire-error.ts";
import type { SessionContext } from "../protocols/session-context.ts";
import {
  callerGaveUp,
  deadlinePassed,
  type ProtocolViolation,
  queueFull,
  tooLarge,
  violation,
} from "../transport-error.ts";

interface PendingRequest {
  readonly expiresAtMs: number;
  /** The rest of a large request body, while it is being sent. */
  readonly lane: OutgoingLane | undefined;
  /** The received part of a response body. */
  readonly response: BodyAssembly;
  readonly resolve: (body: Uint8Array) => void;
  readonly reject: (error: AspenError) => void;
  readonly stopListening: (() => void) | undefined;
}

export class OutgoingRequests {
  readonly #context: SessionContext;
  readonly #requests = new NumberMap<PendingRequest>();
  readonly #deadlines: DeadlineTimer;
  #lastId = 0;

  constructor(context: SessionContext) {
    this.#context = context;
    this.#deadlines = new DeadlineTimer(context.clock, (nowMs) => this.#expire(nowMs));
  }

  get size(): number {
    return this.#requests.size;
  }

  request(protocol: string, body: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    const { limits, queue, outgoingNames } = this.#context;
    if (options.signal?.aborted === true) return Promise.reject(callerGaveUp(options.signal));
    if (body.byteLength > limits.bodyBytesMax) {
      return Promise.reject(tooLarge("a request", body.byteLength, limits.bodyBytesMax));
    }
    if (this.#requests.size >= limits.outgoingRequestsMax) {
      return Promise.reject(queueFull("requests", limits.outgoingRequestsMax));
    }
    const number = queue.hasRoom(body.byteLength) ? outgoingNames.numberOf(protocol) : undefined;
    if (number === undefined) return Promise.reject(queueFull("bytes queued", limits.outgoingBytesMax));
    return new Promise((resolve, reject) => {
      const id = this.#lastId + 1;
      this.#lastId = id;
      const lane = this.#write(id, number, body, options.deadlineMs);
      const expiresAtMs = this.#context.clock.nowMs() + options.deadlineMs;
      const stopListening = options.signal === undefined ? undefined : this.#listen(id, options.signal);
      this.#requests.set(id, { expiresAtMs, lane, response: new BodyAssembly(), resolve, reject, stopListening });
      this.#deadlines.ensure(expiresAtMs);
      if (options.isUrgent === true) queue.flushEarly();
    });
  }

  onResponse(id: number, fragment: Uint8Array, isLast: boolean): ProtocolViolation | undefined {
    const request = this.#requests.get(id);
    if (request === undefined) return this.#checkKnown(id);
    const { limits, incomingBytes } = this.#context;
    const { response } = request;
    if (response.byteLength + fragment.byteLength > limits.bodyBytesMax) return violation("a response is too large");
    if (isLast && response.byteLength === 0) {
      this.#remove(id, request);
      request.resolve(this.#context.keepCallBody(fragment));
      return undefined;
    }
    if (!incomingBytes.tryTake(fragment.byteLength)) {
      this.#cancel(id, request, queueFull("bytes received", limits.incomingBytesMax));
      return undefined;
    }
    response.add(fragment, this.#context.keepBody);
    if (!isLast) return undefined;
    this.#remove(id, request);
    request.resolve(response.body());
    return undefined;
  }

  onError(id: number, body: Uint8Array): ProtocolViolation | undefined {
    const error = decodeWireError(body);
    if (error === undefined) return violation("an error is malformed");
    const request = this.#requests.get(id);
    if (request === undefined) return this.#checkKnown(id);
    this.#remove(id, request);
    request.reject(error);
    return undefined;
  }

  endAll(error: AspenError): void {
    this.#deadlines.stop();
    for (const [id, request] of this.#requests.entries()) {
      this.#remove(id, request);
      request.reject(error);
    }
  }

  /**
   * Queues a request. Its first fragment is queued at once, so that requests start in the order of their ids (TC1). The
   * rest of a large body goes into a new lane (a queue of fragments), which is returned.
   */
  #write(id: number, number: number, body: Uint8Array, deadlineMs: number): OutgoingLane | undefined {
    const { limits, queue } = this.#context;
    const timeoutMs = Math.min(Math.max(1, Math.ceil(deadlineMs)), VARINT_MAX);
    if (body.byteLength <= limits.fragmentBytesMax) {
      queue.write(FRAME_KINDS.request, id, body, number, timeoutMs);
      return undefined;
    }
    queue.write(FRAME_KINDS.requestPart, id, body.subarray(0, limits.fragmentBytesMax), number, timeoutMs);
    const lane = queue.openLane();
    const rest = body.subarray(limits.fragmentBytesMax);
    lane.push({ partKind: FRAME_KINDS.requestPart, finalKind: FRAME_KINDS.request, id, body: rest });
    return lane;
  }

  #listen(id: number, signal: AbortSignal): () => void {
    const onAbort = (): void => {
      const request = this.#requests.get(id);
      if (request !== undefined) this.#cancel(id, request, callerGaveUp(signal));
    };
    signal.addEventListener("abort", onAbort, { once: true });
    return () => signal.removeEventListener("abort", onAbort);
  }

  #expire(nowMs: number): number | undefined {
    let nextMs: number | undefined;
    for (const [id, request] of this.#requests.entries()) {
      if (request.expiresAtMs <= nowMs) this.#cancel(id, request, deadlinePassed());
      else if (nextMs === undefined || request.expiresAtMs < nextMs) nextMs = request.expiresAtMs;
    }
    return nextMs;
  }

  #cancel(id: number, request: PendingRequest, error: AspenError): void {
    this.#remove(id, request);
    this.#context.queue.writeControl(FRAME_KINDS.cancel, id);
    request.reject(error);
  }

  #remove(id: number, request: PendingRequest): void {
    this.#requests.delete(id);
    request.stopListening?.();
    if (request.lane !== undefined) this.#context.queue.clearLane(request.lane);
    this.#context.incomingBytes.giveBack(request.response.byteLength);
  }

  /**
   * Checks a response for which no request is pending. That is allowed if the request was cancelled, because the peer
   * may answer before it receives the cancel. It is a violation if the id was never used.
   */
  #checkKnown(id: number): ProtocolViolation | undefined {
    return id >= 1 && id <= this.#lastId ? undefined : violation("a response to no request");
  }
}
