/** One-way messages in both directions, in order per protocol number. Invariants TM1 to TM4 of SPEC.md. */
import type { PeerId, ProtocolHandlers, SendOutcome } from "@aspenjs/ports";
import { BodyAssembly, copyBytes } from "../frames/body-assembly.ts";
import { FRAME_KINDS } from "../frames/frame-kind.ts";
import type { OutgoingLane } from "../frames/outgoing-lane.ts";
import { isOwnProtocol } from "../protocols/own-protocols.ts";
import { findHandler, type ServingContext } from "../protocols/session-context.ts";
import { tooLarge, violation, type ProtocolViolation } from "../transport-error.ts";

type MessageHandler = (peerId: PeerId, body: Uint8Array) => void;

type PartialMessage =
  | { readonly kind: "receiving"; readonly assembly: BodyAssembly; lastFragmentAtMs: number }
  /** The message was refused, or is too large for the memory that is left. Its remaining fragments are ignored. */
  | { readonly kind: "skipped" };

const SKIPPED: PartialMessage = { kind: "skipped" };

const messageHandlerOf = (handlers: ProtocolHandlers): MessageHandler | undefined => handlers.onMessage;

export class OneWayMessages {
  readonly #context: ServingContext;
  /** The queues of outgoing fragments, by protocol number. */
  readonly #lanes = new Map<number, OutgoingLane>();
  /** The incoming messages whose last fragment has not arrived yet, by protocol number. */
  readonly #partial = new Map<number, PartialMessage>();

  constructor(context: ServingContext) {
    this.#context = context;
  }

  /** Queues a copy of the message, so the caller may reuse the bytes afterwards. */
  send(protocol: string, body: Uint8Array): SendOutcome {
    return this.#send(protocol, [body], false);
  }

  /** Queues one message that consists of the pieces. */
  sendBulk(protocol: string, pieces: readonly Uint8Array[]): SendOutcome {
    return this.#send(protocol, pieces.length === 0 ? [new Uint8Array(0)] : pieces, true);
  }

  #send(protocol: string, pieces: readonly Uint8Array[], isBulk: boolean): SendOutcome {
    const { limits, queue, outgoingNames } = this.#context;
    const byteLength = pieces.reduce((sum, piece) => sum + piece.byteLength, 0);
    if (byteLength > limits.bodyBytesMax) throw tooLarge("a message", byteLength, limits.bodyBytesMax);
    if (!queue.hasRoom(byteLength)) return "overloaded";
    const number = isBulk ? outgoingNames.bulkNumberOf(protocol) : outgoingNames.numberOf(protocol);
    if (number === undefined) return "overloaded";
    const lane = this.#lanes.get(number);
    const first = pieces[0];
    if (
      first !== undefined &&
      pieces.length === 1 &&
      byteLength <= limits.fragmentBytesMax &&
      lane?.isEmpty !== false
    ) {
      queue.write(FRAME_KINDS.message, number, first);
      return "queued";
    }
    // A small message also goes through the lane if the lane is not empty, so that it cannot overtake an earlier, large
    // message with the same protocol number.
    const filled = this.#laneOf(number, lane);
    for (const [position, piece] of pieces.entries()) {
      const finalKind = position === pieces.length - 1 ? FRAME_KINDS.message : FRAME_KINDS.messagePart;
      filled.push({
        partKind: FRAME_KINDS.messagePart,
        finalKind,
        id: number,
        body: isBulk && isOwnProtocol(protocol) ? piece : copyBytes(piece),
      });
    }
    return "queued";
  }

  onMessage(number: number, fragment: Uint8Array, isLast: boolean): ProtocolViolation | undefined {
    const lookup = findHandler(this.#context, number, "message", messageHandlerOf);
    if (lookup.kind === "violation") return lookup;
    const partial = this.#partial.get(number);
    if (lookup.kind === "refused") {
      this.#drop(number, partial, isLast);
      return undefined;
    }
    if (isLast && partial === undefined) {
      this.#deliver(lookup.protocol, lookup.handler, this.#context.keepMessage(fragment));
      return undefined;
    }
    const fault = this.#addFragment(number, partial, fragment);
    if (fault !== undefined || !isLast) return fault;
    const whole = this.#partial.get(number);
    this.#drop(number, whole, isLast);
    if (whole?.kind === "receiving") this.#deliver(lookup.protocol, lookup.handler, whole.assembly.body());
    return undefined;
  }

  /** Whether the next fragment of a message is overdue (TM2). */
  isStalled(nowMs: number): boolean {
    for (const partial of this.#partial.values()) {
      if (partial.kind === "receiving" && nowMs - partial.lastFragmentAtMs > this.#context.limits.frameTimeoutMs) {
        return true;
      }
    }
    return false;
  }

  endAll(): void {
    for (const [number, partial] of this.#partial) this.#drop(number, partial, true);
  }

  #laneOf(number: number, known: OutgoingLane | undefined): OutgoingLane {
    const lane = known ?? this.#context.queue.openLane();
    this.#lanes.set(number, lane);
    return lane;
  }

  #addFragment(
    number: number,
    partial: PartialMessage | undefined,
    fragment: Uint8Array,
  ): ProtocolViolation | undefined {
    if (partial?.kind === "skipped") return undefined;
    const { limits, incomingBytes, clock, refusals, peerId } = this.#context;
    const receiving = partial ?? { kind: "receiving", assembly: new BodyAssembly(), lastFragmentAtMs: 0 };
    if (receiving.assembly.byteLength + fragment.byteLength > limits.bodyBytesMax) {
      return violation("a message is too large");
    }
    if (!incomingBytes.tryTake(fragment.byteLength)) {
      refusals.refused(peerId, "message", "resource_exhausted");
      this.#drop(number, receiving, false);
      return undefined;
    }
    receiving.assembly.add(fragment, this.#context.keepBody);
    receiving.lastFragmentAtMs = clock.nowMs();
    this.#partial.set(number, receiving);
    return undefined;
  }

  /** Frees the memory of a message. Unless its last fragment has arrived, the fragments still to come are skipped. */
  #drop(number: number, partial: PartialMessage | undefined, isLast: boolean): void {
    if (partial?.kind === "receiving") this.#context.incomingBytes.giveBack(partial.assembly.byteLength);
    if (isLast) this.#partial.delete(number);
    else this.#partial.set(number, SKIPPED);
  }

  #deliver(protocol: string, handler: MessageHandler, body: Uint8Array): void {
    try {
      handler(this.#context.peerId, body);
    } catch (error) {
      // Handlers must not throw. One that does has a bug, which is logged and does not end the session.
      this.#context.logger.log("error", "a message handler threw", { protocol, error });
    }
  }
}
