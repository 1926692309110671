/**
 * Holds all sessions of an endpoint, and keeps at most one per peer open (TG3 to TG7 of SPEC.md). When a second session
 * appears, the peer with the lower id (the decider) keeps the newer one, unless both peers have just dialled each other
 * at once.
 */
import type { PeerEvent, PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { isSameInstance, type Hello } from "../frames/hello.ts";
import type { SessionLink } from "../session-backend.ts";
import { forbidden, queueFull } from "../transport-error.ts";
import { RefusedLinks } from "./refused-links.ts";
import { Session, type SessionEnvironment } from "./session.ts";

/** Is told when any session opens or ends. `PeerDialer` uses this to wait for the sessions that it has dialled. */
export interface SessionWatcher {
  onOpened(session: Session): void;
  onEnded(session: Session, error: AspenError): void;
}

export class PeerSessions {
  readonly #environment: SessionEnvironment;
  readonly #emit: (event: PeerEvent) => void;
  readonly #dialled = new Set<Session>();
  readonly #accepted = new Set<Session>();
  /** The sessions that are still in their handshake, the oldest first. */
  readonly #handshakes = new Set<Session>();
  readonly #open = new Map<PeerId, Session>();
  /** The keys of `#open`, kept in order: with thousands of peers, sorting them for each caller would take milliseconds. */
  readonly #peerIds: PeerId[] = [];
  readonly #refused: RefusedLinks;
  #watcher: SessionWatcher | undefined;
  #isStopped = false;

  constructor(environment: SessionEnvironment, emit: (event: PeerEvent) => void) {
    this.#environment = environment;
    this.#refused = new RefusedLinks(environment.clock, environment.limits);
    this.#emit = emit;
  }

  watch(watcher: SessionWatcher): void {
    this.#watcher = watcher;
  }

  get connectedPeers(): readonly PeerId[] {
    return this.#peerIds.slice();
  }

  get openCount(): number {
    return this.#open.size;
  }

  open(peerId: PeerId): Session | undefined {
    return this.#open.get(peerId);
  }

  /** Starts a session over a new link, or refuses the link and tells the peer why. */
  adopt(link: SessionLink): Session | undefined {
    const { gate, refusals } = this.#environment;
    if (this.#isStopped) {
      link.close();
      return undefined;
    }
    const refusal = this.#makeRoom(link);
    if (refusal !== undefined) {
      refusals.refused(link.peerId, "connection", refusal.code);
      this.#refused.refuse(link, refusal);
      return undefined;
    }
    const session = new Session(link, this.#environment, this);
    this.#sessionsLike(link).add(session);
    this.#handshakes.add(session);
    if (gate.mayConnect(link.peerId)) session.start();
    else {
      refusals.refused(link.peerId, "connection", "forbidden");
      session.refuse(forbidden());
    }
    return session;
  }

  stop(): void {
    this.#isStopped = true;
    this.#refused.stop();
    const error = new AspenError("shutting_down", "shutting down");
    for (const session of [...this.#dialled, ...this.#accepted]) session.end(error, "shutting_down");
  }

  onGreeted(session: Session, hello: Hello): void {
    const existing = this.#open.get(session.peerId);
    if (existing !== undefined && this.#isCrossing(existing, session, hello)) {
      session.end(new AspenError("conflict", "another session with this peer has just been opened"));
      return;
    }
    // The peer would not have opened another session if its side of the old one were alive.
    existing?.end(new AspenError("conflict", "replaced by a newer session"));
    session.accept();
  }

  onOpened(session: Session): void {
    const existing = this.#open.get(session.peerId);
    existing?.end(new AspenError("conflict", "replaced by a newer session"));
    this.#handshakes.delete(session);
    if (!this.#open.has(session.peerId)) this.#peerIds.splice(this.#positionOf(session.peerId), 0, session.peerId);
    this.#open.set(session.peerId, session);
    this.#environment.logger.log("info", "connected", { peerId: session.peerId, isDialer: session.isDialer });
    this.#watcher?.onOpened(session);
    this.#emit({ kind: "connected", peerId: session.peerId });
  }

  onEnded(session: Session, error: AspenError): void {
    this.#sessionsLike(session).delete(session);
    this.#handshakes.delete(session);
    const wasOpen = this.#open.get(session.peerId) === session;
    if (wasOpen) {
      this.#open.delete(session.peerId);
      this.#peerIds.splice(this.#positionOf(session.peerId), 1);
    }
    this.#environment.logger.log("info", "session ended", { peerId: session.peerId, wasOpen, reason: error.message });
    this.#watcher?.onEnded(session, error);
    if (wasOpen) this.#emit({ kind: "disconnected", peerId: session.peerId });
  }

  #sessionsLike({ isDialer }: Pick<SessionLink, "isDialer">): Set<Session> {
    return isDialer ? this.#dialled : this.#accepted;
  }

  /** The position of the first peer id that is not less than this one. */
  #positionOf(peerId: PeerId): number {
    let from = 0;
    let to = this.#peerIds.length;
    while (from < to) {
      const middle = (from + to) >> 1;
      if ((this.#peerIds[middle] ?? peerId) < peerId) from = middle + 1;
      else to = middle;
    }
    return from;
  }

  #isCrossing(existing: Session, session: Session, hello: Hello): boolean {
    const { clock, limits } = this.#environment;
    return (
      existing.isDialer !== session.isDialer &&
      isSameInstance(existing.peerHello, hello) &&
      clock.nowMs() - existing.openedAtMs < limits.crossingDialsMs
    );
  }

  /**
   * Decides whether a new link fits within the limits. Desired peers (those that the endpoint stays connected to)
   * always fit, because a cluster needs the connections between its members more than those of clients. Other peers may
   * have `connectionsMax` incoming sessions, and as many outgoing ones (TG7). If too many handshakes run, the oldest
   * incoming one of a peer that is not desired is ended (TG6), since an honest peer completes its handshake quickly.
   * @returns the error with which to refuse the link, or `undefined` if it fits
   */
  #makeRoom({ peerId, isDialer }: SessionLink): AspenError | undefined {
    const { isDesired, limits, refusals } = this.#environment;
    const handshakes = [...this.#handshakes];
    const { connectionsMax, handshakesMax, handshakesPerPeerMax } = limits;
    if (handshakes.filter((session) => session.peerId === peerId).length >= handshakesPerPeerMax) {
      return queueFull("handshakes with one peer", handshakesPerPeerMax);
    }
    const sessions = this.#sessionsLike({ isDialer });
    const mayBeFull = sessions.size >= connectionsMax && !isDesired(peerId);
    if (mayBeFull && [...sessions].filter((session) => !isDesired(session.peerId)).length >= connectionsMax) {
      return queueFull("connections", connectionsMax);
    }
    if (handshakes.length < handshakesMax) return undefined;
    const oldest = handshakes.find((session) => !session.isDialer && !isDesired(session.peerId));
    if (oldest === undefined) return isDesired(peerId) ? undefined : queueFull("handshakes", handshakesMax);
    refusals.refused(oldest.peerId, "connection", "resource_exhausted");
    oldest.end(new AspenError("resource_exhausted", "too many connections wait for their handshake"));
    return undefined;
  }
}
