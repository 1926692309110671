/**
 * One session with one peer over one link. Synchronous: it uses time through `Clock` and writes through `SessionLink`.
 *
 *   greeting ──hello──▶ greeted ──accept──▶ open ──▶ ended
 *
 * Two peers may open two sessions at once. The peer with the lower id, the decider, chooses the one that stays by
 * sending `accept`; the other side waits for it (TG1 to TG6 of SPEC.md). Every error leads to `ended`, which rejects
 * everything in flight in the same instant (TL3). An open session checks at every tick that its peer is alive (TL1,
 * TL2).
 */
import { ByteCursor } from "@aspenjs/codec/internal";
import type { PeerGate, PeerId } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock, type Logger } from "@aspenjs/runtime";
import { assert, type Ticker } from "@aspenjs/runtime/internal";
import { FrameDecoder } from "../frames/frame-decoder.ts";
import { FRAME_KINDS, PROTOCOL_VERSION, type FrameKind } from "../frames/frame-kind.ts";
import { decodeHello, encodeHello, type Hello } from "../frames/hello.ts";
import { OutgoingQueue } from "../frames/outgoing-queue.ts";
import { decodeWireError, encodeWireError } from "../frames/wire-error.ts";
import type { TransportLimits } from "../limits.ts";
import { ByteBudget } from "../protocols/byte-budget.ts";
import { OutgoingProtocolNames } from "../protocols/protocol-names.ts";
import type { RefusalLog } from "../protocols/refusal-log.ts";
import type { SessionContext } from "../protocols/session-context.ts";
import type { SessionLink } from "../session-backend.ts";
import { connectionLost, type ProtocolViolation, violation } from "../transport-error.ts";
import { FEW_SESSIONS_MAX, Liveness, RELAXING_PING_ID } from "./liveness.ts";
import type { SessionTraffic } from "./session-traffic.ts";

/** What the sessions of one endpoint share. */
export interface SessionEnvironment {
  readonly localPeerId: PeerId;
  readonly hello: Hello;
  readonly limits: TransportLimits;
  readonly clock: Clock;
  /** The shared timer that ticks every `sessionTickMs`, at which sessions check their timeouts. */
  readonly ticker: Ticker;
  readonly logger: Logger;
  readonly gate: PeerGate;
  readonly createTraffic: (context: SessionContext) => SessionTraffic;
  readonly refusals: RefusalLog;
  /** The memory budget for the received bodies of all sessions together. */
  readonly incomingBytes: ByteBudget;
  /** Whether this endpoint wants to be connected to the peer, as the members of a cluster do. */
  readonly isDesired: (peerId: PeerId) => boolean;
}

/** The callbacks by which a session reports its progress. It calls them synchronously, in the order listed here. */
export interface SessionObserver {
  readonly openCount: number;
  /**
   * Called when the peer's hello has arrived, if this side has the lower id and so decides whether the session opens.
   * The observer answers with `session.accept` or `session.end`.
   */
  onGreeted(session: Session, hello: Hello): void;
  onOpened(session: Session): void;
  onEnded(session: Session, error: AspenError): void;
}

type SessionState =
  | { readonly kind: "greeting"; readonly cancelTimer: CancelTimer }
  | { readonly kind: "greeted"; readonly cancelTimer: CancelTimer; readonly hello: Hello }
  | {
      readonly kind: "open";
      readonly cancelTick: CancelTimer;
      readonly hello: Hello;
      readonly openedAtMs: number;
      readonly traffic: SessionTraffic;
    }
  | { readonly kind: "ended"; readonly error: AspenError };

/** Makes the decoder stop when the handler of a frame has ended the session. */
const SESSION_ENDED: ProtocolViolation = violation("the session has ended");

export class Session {
  readonly peerId: PeerId;
  readonly isDialer: boolean;
  readonly #environment: SessionEnvironment;
  readonly #observer: SessionObserver;
  readonly #link: SessionLink;
  readonly #queue: OutgoingQueue;
  readonly #decoder: FrameDecoder;
  readonly #liveness: Liveness;
  #state: SessionState;
  /**
   * The number of the frame that was incomplete at the last tick, or -1. `#stalledTicks` counts the ticks for which it
   * has been incomplete.
   */
  #stalledAtFrame = -1;
  #stalledTicks = 0;

  constructor(link: SessionLink, environment: SessionEnvironment, observer: SessionObserver) {
    this.peerId = link.peerId;
    this.isDialer = link.isDialer;
    this.#link = link;
    this.#environment = environment;
    this.#observer = observer;
    const { clock, limits } = environment;
    this.#queue = new OutgoingQueue(link, clock, limits, () => this.#onOverflow());
    this.#decoder = new FrameDecoder(limits.handshakeFrameBytesMax, this.#onFrame);
    this.#liveness = new Liveness(limits);
    const cancelTimer = clock.setTimer(limits.handshakeTimeoutMs, () => this.#onHandshakeTimeout());
    this.#state = { kind: "greeting", cancelTimer };
  }

  /** Whether the session's bytes travel directly or through a relay at this moment. */
  get path(): "direct" | "relayed" {
    return this.#link.isRelayed === true ? "relayed" : "direct";
  }

  /** Sends hello. This is not in the constructor, so that the observer can register the session before any callback. */
  start(): void {
    this.#queue.write(FRAME_KINDS.hello, PROTOCOL_VERSION, encodeHello(this.#environment.hello));
    this.#attach();
  }

  /** Sends the error in place of hello. After a hello, a peer with the lower id would take the session for open. */
  refuse(error: AspenError): void {
    this.#attach();
    this.end(error);
  }

  #attach(): void {
    this.#link.attach({
      onData: (bytes, isLasting = false, mayFree = false) => this.#onData(bytes, isLasting, mayFree),
      onWritable: () => this.#queue.onWritable(),
      onClosed: () => this.#end(connectionLost(), "unavailable", "silently"),
    });
  }

  /** Whether this side decides which of two sessions stays. */
  get isDecider(): boolean {
    return this.#environment.localPeerId < this.peerId;
  }

  get kind(): SessionState["kind"] {
    return this.#state.kind;
  }

  /** The session's messages, requests and streams. Read it only while the session is open. */
  get traffic(): SessionTraffic {
    assert(this.#state.kind === "open", "only an open session has traffic");
    return this.#state.traffic;
  }

  get openedAtMs(): number {
    assert(this.#state.kind === "open", "only an open session has an opening time");
    return this.#state.openedAtMs;
  }

  get peerHello(): Hello {
    assert(this.#state.kind === "open", "only an open session has its peer's hello");
    return this.#state.hello;
  }

  /** The error that ended the session. Read it only after the session has ended. */
  get endedWith(): AspenError {
    assert(this.#state.kind === "ended", "only an ended session has an error");
    return this.#state.error;
  }

  accept(): void {
    assert(this.#state.kind === "greeted" && this.isDecider, "the decider accepts a session after the peer's hello");
    this.#queue.write(FRAME_KINDS.accept, 0);
    this.#open();
  }

  /** Sends the error as goodbye and closes the link. Calls in flight reject with `inFlight`. */
  end(error: AspenError, inFlight: "unavailable" | "shutting_down" = "unavailable"): void {
    this.#end(error, inFlight, "with goodbye");
  }

  #onData(bytes: Uint8Array, isLasting: boolean, mayFree: boolean): void {
    if (this.#state.kind === "ended") return;
    this.#liveness.onReceived();
    const fault = this.#decoder.push(bytes, isLasting, mayFree);
    if (fault === undefined || fault === SESSION_ENDED) return;
    this.#environment.refusals.refused(this.peerId, fault.message, "invalid_request");
    this.end(new AspenError("invalid_request", fault.message));
  }

  readonly #onFrame = (kind: FrameKind, id: number, body: Uint8Array): ProtocolViolation | undefined => {
    const fault = this.#dispatch(kind, id, body);
    return this.kind === "ended" ? SESSION_ENDED : fault;
  };

  #dispatch(kind: FrameKind, id: number, body: Uint8Array): ProtocolViolation | undefined {
    switch (kind) {
      case FRAME_KINDS.goodbye:
        return this.#onGoodbye(body);
      case FRAME_KINDS.hello:
        return this.#onHello(id, body);
      case FRAME_KINDS.accept:
        return this.#onAccept(body);
      case FRAME_KINDS.ping:
        if (body.byteLength > 0 || this.#state.kind === "greeting") return violation("a misplaced ping");
        if (id === RELAXING_PING_ID) this.#liveness.isRelaxed = true;
        this.#queue.onPing(id);
        return undefined;
      case FRAME_KINDS.pong:
        if (body.byteLength > 0) return violation("a pong has no body");
        this.#queue.onPong(id);
        return undefined;
      default:
        if (this.#state.kind !== "open") return violation("traffic before the session is open");
        return this.#state.traffic.onFrame(kind, id, body);
    }
  }

  #onHello(version: number, body: Uint8Array): ProtocolViolation | undefined {
    if (this.#state.kind !== "greeting") return violation("a second hello");
    if (version !== PROTOCOL_VERSION) {
      const details = { version: PROTOCOL_VERSION, offered: version };
      this.end(new AspenError("unsupported", "no common protocol version", { details }));
      return undefined;
    }
    const hello = decodeHello(body);
    if (hello === undefined) return violation("a hello is malformed");
    this.#decoder.setFrameBytesMax(this.#environment.limits.frameBytesMax);
    this.#state = { kind: "greeted", cancelTimer: this.#state.cancelTimer, hello };
    if (this.isDecider) this.#observer.onGreeted(this, hello);
    return undefined;
  }

  #onAccept(body: Uint8Array): ProtocolViolation | undefined {
    if (this.#state.kind !== "greeted" || this.isDecider || body.byteLength > 0) {
      return violation("a misplaced accept");
    }
    this.#open();
    return undefined;
  }

  #onGoodbye(body: Uint8Array): ProtocolViolation | undefined {
    const error = decodeWireError(body);
    if (error === undefined) return violation("an error is malformed");
    this.#end(error, "unavailable", "silently");
    return undefined;
  }

  #open(): void {
    assert(this.#state.kind === "greeted", "a session opens after both hellos");
    const { hello, cancelTimer } = this.#state;
    cancelTimer();
    const { clock, ticker } = this.#environment;
    const traffic = this.#createTraffic();
    const cancelTick = ticker.add(() => this.#tick());
    this.#state = { kind: "open", cancelTick, hello, openedAtMs: clock.nowMs(), traffic };
    this.#queue.measureLink();
    this.#observer.onOpened(this);
  }

  #createTraffic(): SessionTraffic {
    const { limits, clock, logger, gate, refusals, createTraffic, incomingBytes, isDesired } = this.#environment;
    const heldBytesMax = (): number => gate.heldBytesMax?.(this.peerId) ?? limits.incomingBytesMax;
    return createTraffic({
      peerId: this.peerId,
      isDialer: this.isDialer,
      limits,
      clock,
      logger: logger.child({ peerId: this.peerId }),
      gate,
      refusals,
      queue: this.#queue,
      outgoingNames: new OutgoingProtocolNames(this.#queue, limits),
      incomingBytes: new ByteBudget(() => Math.min(heldBytesMax(), limits.incomingBytesMax), {
        budget: incomingBytes,
        // Cluster members (desired peers) get a reserve beyond the shared budget, so that the bodies of clients cannot
        // use up the memory that a member's next body needs (TC7).
        reserveBytes: () => (isDesired(this.peerId) ? limits.incomingBytesMax : 0),
      }),
      cursor: new ByteCursor(),
      keepBody: (body) => this.#decoder.keepBody(body),
      keepMessage: (body) => this.#decoder.keepMessage(body),
      keepCallBody: (body) => this.#decoder.keepCallBody(body),
    });
  }

  #tick(): void {
    if (this.#state.kind !== "open") return;
    const isDesired = this.#environment.isDesired(this.peerId);
    const verdict = this.#liveness.tick(isDesired || this.#state.traffic.awaitsAnswer);
    if (verdict === "gone") {
      this.end(new AspenError("unavailable", "the peer was silent for too long"));
      return;
    }
    if (this.#hasStalledFrame() || this.#state.traffic.isStalled(this.#environment.clock.nowMs())) {
      this.end(new AspenError("timeout", "a frame was not completed in time"));
      return;
    }
    if (verdict === "ping") this.#queue.writeControl(FRAME_KINDS.ping, this.#liveness.silentTicks);
    else if (!isDesired && !this.#liveness.isRelaxed && this.#observer.openCount > FEW_SESSIONS_MAX) {
      this.#liveness.isRelaxed = true;
      this.#queue.writeControl(FRAME_KINDS.ping, RELAXING_PING_ID);
    }
  }

  /**
   * Whether one frame has been incomplete for longer than `frameTimeoutMs`, even if its bytes still trickle in (TL1).
   */
  #hasStalledFrame(): boolean {
    const { framesDecoded, isMidFrame } = this.#decoder;
    const isSameFrame = isMidFrame && framesDecoded === this.#stalledAtFrame;
    this.#stalledTicks = isSameFrame ? this.#stalledTicks + 1 : 0;
    this.#stalledAtFrame = isMidFrame ? framesDecoded : -1;
    return this.#stalledTicks * this.#environment.limits.sessionTickMs >= this.#environment.limits.frameTimeoutMs;
  }

  #onHandshakeTimeout(): void {
    this.end(new AspenError("timeout", "the handshake was not completed in time"));
  }

  #onOverflow(): void {
    this.end(new AspenError("resource_exhausted", "the peer does not read its answers"));
  }

  #end(error: AspenError, inFlight: "unavailable" | "shutting_down", how: "with goodbye" | "silently"): void {
    const state = this.#state;
    if (state.kind === "ended") return;
    this.#state = { kind: "ended", error };
    if (state.kind === "open") state.cancelTick();
    else state.cancelTimer();
    if (how === "with goodbye") this.#queue.close(FRAME_KINDS.goodbye, encodeWireError(error));
    else this.#queue.discard();
    if (state.kind === "open") {
      const lost = inFlight === "shutting_down" ? new AspenError(inFlight, "shutting down") : connectionLost(error);
      state.traffic.endAll(lost);
    }
    this.#link.close();
    this.#observer.onEnded(this, error);
  }
}
