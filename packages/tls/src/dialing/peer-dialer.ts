import type { PeerId, RequestOptions } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { TransportLimits } from "../limits.ts";
import type { SessionBackend, SessionLink } from "../session-backend.ts";
import type { PeerSessions } from "../sessions/peer-sessions.ts";
import type { Session } from "../sessions/session.ts";
import { callerGaveUp, deadlinePassed, queueFull } from "../transport-error.ts";
import { AddressRace } from "./address-race.ts";

/** A dial whose link is open. It waits until its session, or another one with the same peer, is open. */
interface WaitingDial {
  readonly session: Session;
  readonly resolve: (peerId: PeerId) => void;
  readonly reject: (error: AspenError) => void;
}

/**
 * Turns addresses into open sessions. Calls for one address share one dial, and each keeps its own deadline. All
 * addresses of one peer are in one `AddressRace`, even when different callers gave them.
 */
export class PeerDialer {
  readonly #backend: SessionBackend;
  readonly #sessions: PeerSessions;
  readonly #clock: Clock;
  readonly #limits: TransportLimits;
  /** The running address races, keyed by peer id, or by address if the address names no peer. */
  readonly #races = new Map<string, AddressRace>();
  readonly #waiting = new Set<WaitingDial>();
  /** Remembers which connected peer answered at an address, for addresses that contain no peer id. */
  readonly #peersByAddress = new Map<string, PeerId>();
  #dials = 0;

  constructor(backend: SessionBackend, sessions: PeerSessions, clock: Clock, limits: TransportLimits) {
    this.#backend = backend;
    this.#sessions = sessions;
    this.#clock = clock;
    this.#limits = limits;
    sessions.watch(this);
  }

  connect(address: string, expected: PeerId | undefined, options: RequestOptions): Promise<PeerId> {
    const { signal, deadlineMs } = options;
    if (signal?.aborted === true) return Promise.reject(callerGaveUp(signal));
    const known = expected ?? this.#peersByAddress.get(address);
    if (known !== undefined && this.#sessions.open(known) !== undefined) return Promise.resolve(known);
    return new Promise((resolve, reject) => {
      const onAbort = (): void => settle(() => signal !== undefined && reject(callerGaveUp(signal)));
      const cancelTimer = this.#clock.setTimer(deadlineMs, () => settle(() => reject(deadlinePassed())));
      const settle = (finish: () => void): void => {
        cancelTimer();
        signal?.removeEventListener("abort", onAbort);
        finish();
      };
      signal?.addEventListener("abort", onAbort, { once: true });
      this.dial(address, expected).then(
        (peerId) => settle(() => resolve(peerId)),
        (error: unknown) => settle(() => reject(error)),
      );
    });
  }

  /**
   * Connects to the `expected` peer, or to any peer if it is undefined. Ends `connectTimeoutMs` after the turn of the
   * address has begun, or when the signals of all callers of this address have aborted.
   */
  dial(address: string, expected: PeerId | undefined, signal?: AbortSignal): Promise<PeerId> {
    const key = expected ?? address;
    const race = this.#races.get(key) ?? this.#createRace(key, expected);
    this.#races.set(key, race);
    return race.dial(address, signal);
  }

  /** Runs a dial of the backend, unless `dialsMax` dials are running already. */
  async openLink(expected: PeerId | undefined, dial: () => Promise<SessionLink>): Promise<SessionLink> {
    const { dialsMax } = this.#limits;
    if (this.#dials >= dialsMax) throw queueFull("dials", dialsMax);
    this.#dials += 1;
    try {
      const link = await dial();
      assert(expected === undefined || link.peerId === expected, "a backend connects to the expected peer or rejects");
      return link;
    } finally {
      this.#dials -= 1;
    }
  }

  stop(): void {
    const error = new AspenError("shutting_down", "shutting down");
    for (const race of [...this.#races.values()]) race.stop(error);
  }

  onOpened(session: Session): void {
    for (const dial of this.#waiting) {
      if (dial.session.peerId === session.peerId) dial.resolve(session.peerId);
    }
    this.#races.get(session.peerId)?.onConnected(session.peerId);
  }

  onEnded(session: Session, error: AspenError): void {
    for (const [address, peerId] of this.#peersByAddress) {
      if (peerId === session.peerId) this.#peersByAddress.delete(address);
    }
    for (const dial of this.#waiting) {
      // The error `conflict` means that the peer has kept another session, which will open on this side in a moment. So
      // the dial keeps waiting, and times out if that session never opens.
      if (dial.session === session && error.code !== "conflict") dial.reject(error);
    }
  }

  #createRace(key: string, expected: PeerId | undefined): AddressRace {
    return new AddressRace({
      clock: this.#clock,
      limits: this.#limits,
      dial: (address, signal) => this.openLink(expected, () => this.#backend.dial(address, expected, signal)),
      openSession: (address, link, signal) => this.#openSession(address, link, signal),
      onOver: () => this.#races.delete(key),
    });
  }

  async #openSession(address: string, link: SessionLink, signal: AbortSignal): Promise<PeerId> {
    const { peerId } = link;
    if (this.#sessions.open(peerId) === undefined) {
      const session = this.#sessions.adopt(link);
      if (session === undefined) throw new AspenError("resource_exhausted", "too many connections");
      await this.#untilOpen(session, signal);
    } else {
      // An address without a peer id may lead to a connected peer. A second session would fail the calls of the first.
      link.close();
    }
    if (this.#sessions.open(peerId) !== undefined && this.#peersByAddress.size < this.#limits.connectionsMax) {
      this.#peersByAddress.set(address, peerId);
    }
    return peerId;
  }

  #untilOpen(session: Session, signal: AbortSignal): Promise<PeerId> {
    if (this.#sessions.open(session.peerId) !== undefined) return Promise.resolve(session.peerId);
    if (session.kind === "ended") return Promise.reject(session.endedWith);
    return new Promise((resolve, reject) => {
      const settle = (finish: () => void): void => {
        this.#waiting.delete(dial);
        signal.removeEventListener("abort", onAbort);
        finish();
      };
      const dial: WaitingDial = {
        session,
        resolve: (peerId) => settle(() => resolve(peerId)),
        reject: (error) => settle(() => reject(error)),
      };
      const onAbort = (): void => dial.reject(callerGaveUp(signal));
      signal.addEventListener("abort", onAbort, { once: true });
      this.#waiting.add(dial);
    });
  }
}
