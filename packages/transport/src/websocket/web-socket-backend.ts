/** The backend of a page or worker, which dials WebSockets and listens nowhere. Keeps TW5 to TW8 of SPEC.md. */
import type { PeerGate, PeerId } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock, type Random } from "@aspenjs/runtime";
import { ORIGIN_REFUSED_CODE } from "../origins/allowed-origins.ts";
import { callerGaveUp, type SessionBackend, type SessionLink } from "@aspenjs/tls/internal";
import { DialPauses } from "./dial-pauses.ts";
import type { Credentials } from "./identity-proof.ts";
import { KEY_BYTES, keyPairOf } from "./noise.ts";
import { onPageEvent, type PageEvent, type PageScope } from "./page-events.ts";
import {
  constructorError,
  dialableTargetOf,
  protocolsFor,
  webSocketTargetOf,
  type WebSocketTarget,
} from "./web-socket-address.ts";
import { WebSocketLink, type Socket } from "./web-socket-link.ts";

/**
 * No event tells a visible page, or a worker, that the device has slept. So a timer is set every `SLEEP_POLL_MS`, and
 * one that fires at least `SLEEP_MS_MIN` late is taken as a sign of sleep.
 */
const SLEEP_POLL_MS = 1_000;
const SLEEP_MS_MIN = 3_000;

export interface WebSocketBackendInit {
  readonly credentials: Credentials;
  readonly gate: Pick<PeerGate, "mayConnect">;
  readonly clock: Clock;
  readonly random: Random;
  readonly scope: PageScope;
  readonly openSocket: (url: string, protocols: string[]) => Socket;
}

export class WebSocketBackend implements SessionBackend {
  readonly localPeerId: PeerId;
  readonly addresses = [];
  readonly #init: WebSocketBackendInit;
  readonly #links = new Set<WebSocketLink>();
  readonly #pauses: DialPauses;
  #isCached = false;
  #stopListening: (() => void) | undefined;
  #cancelSleepPoll: CancelTimer | undefined;

  constructor(init: WebSocketBackendInit) {
    this.localPeerId = init.credentials.peerId;
    this.#init = init;
    this.#pauses = new DialPauses(init.clock, init.random);
  }

  start(): Promise<void> {
    this.#stopListening = onPageEvent(this.#init.scope, (event) => this.#onPageEvent(event));
    return Promise.resolve();
  }

  stop(): Promise<void> {
    this.#stopListening?.();
    this.#abortLinks(new AspenError("shutting_down", "shutting down"));
    return Promise.resolve();
  }

  peerIdOf(address: string): PeerId | undefined {
    return webSocketTargetOf(address)?.peerId;
  }

  refusalOf(address: string): AspenError | undefined {
    const target = dialableTargetOf(address, this.#init.scope.origin);
    return target instanceof AspenError ? target : undefined;
  }

  async dial(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    const target = dialableTargetOf(address, this.#init.scope.origin);
    if (target instanceof AspenError) throw target;
    const peerId = target.peerId ?? expected;
    if (expected !== undefined && peerId !== expected) {
      throw new AspenError("invalid_request", "the address names another peer");
    }
    if (signal.aborted) throw callerGaveUp(signal);
    const pause = this.#isCached ? cachedError() : this.#pauses.errorOf(address);
    if (pause !== undefined) throw pause;
    const link = this.#openLink(address, target, peerId);
    const onAbort = (): void => link.abort(callerGaveUp(signal));
    signal.addEventListener("abort", onAbort, { once: true });
    try {
      await link.opened;
      this.#pauses.onConnected(address);
      return link;
    } catch (error) {
      const hasFailed = error instanceof AspenError && !signal.aborted && error.details["isInterrupted"] !== true;
      if (hasFailed) this.#pauses.onFailed(address, error, this.#isOffline(target));
      throw error;
    } finally {
      signal.removeEventListener("abort", onAbort);
    }
  }

  #openLink(address: string, target: WebSocketTarget, expected: PeerId | undefined): WebSocketLink {
    const { credentials, clock, random, openSocket } = this.#init;
    let socket: Socket;
    try {
      socket = openSocket(target.url, protocolsFor(expected));
    } catch (cause) {
      throw constructorError(address, target, cause);
    }
    const link = new WebSocketLink({
      socket,
      clock,
      credentials,
      ephemeralKeys: keyPairOf(random.bytes(KEY_BYTES)),
      refusalOf: (peerId) => this.#refusalOfPeer(peerId, expected, target),
      errorOfClose: (code) => this.#errorOfClose(code, target),
      onReleased: () => {
        this.#links.delete(link);
        if (this.#links.size === 0) this.#cancelSleepPoll?.();
      },
    });
    if (this.#links.size === 0) this.#pollForSleep();
    this.#links.add(link);
    return link;
  }

  #refusalOfPeer(peerId: PeerId, expected: PeerId | undefined, { url }: WebSocketTarget): AspenError | undefined {
    if (expected !== undefined && peerId !== expected) {
      const message = `a node with another identity answers at ${url}; if the cluster was replaced, issue a new ticket`;
      return new AspenError("unavailable", message, { details: { expected, peerId, answeredBy: peerId } });
    }
    return this.#init.gate.mayConnect(peerId)
      ? undefined
      : new AspenError("forbidden", "this peer may not be connected");
  }

  /**
   * Returns the error for a WebSocket that has closed. It mostly lists likely causes, because a browser does not tell a
   * page why a WebSocket has failed.
   */
  #errorOfClose(code: number | undefined, target: WebSocketTarget): AspenError {
    const { url } = target;
    if (code === ORIGIN_REFUSED_CODE) {
      const origin = this.#init.scope.origin ?? "this origin";
      const message = `the node at ${url} refuses pages from ${origin}: add the origin to its allowed-origins`;
      return new AspenError("forbidden", message, { details: { origin } });
    }
    if (this.#isOffline(target)) return new AspenError("unavailable", "the device is offline");
    const remedy = "check that the node runs, and that connect-src of a Content-Security-Policy allows the address";
    return new AspenError("unavailable", `no connection to ${url}: ${remedy}`);
  }

  #isOffline({ isLoopback }: WebSocketTarget): boolean {
    return !isLoopback && this.#init.scope.navigator?.onLine === false;
  }

  #onPageEvent(event: PageEvent): void {
    // The links are closed, because a browser does not put a page with an open WebSocket into its back/forward cache
    // (TW8).
    if (event === "cached") {
      this.#isCached = true;
      this.#abortLinks(cachedError());
      return;
    }
    if (event === "woke") this.#isCached = false;
    // Open links are only checked and not closed, because Chromium also reports each new estimate of the network's
    // speed as a change.
    this.#pauses.clear();
    for (const link of [...this.#links]) {
      if (event === "online" && link.isOpening) link.abort(interrupted("the network has changed"));
      else link.check();
    }
  }

  #pollForSleep(): void {
    const { clock } = this.#init;
    const dueMs = clock.wallMs() + SLEEP_POLL_MS;
    this.#cancelSleepPoll = clock.setTimer(SLEEP_POLL_MS, () => {
      this.#pollForSleep();
      if (clock.wallMs() - dueMs >= SLEEP_MS_MIN) for (const link of [...this.#links]) link.check();
    });
  }

  #abortLinks(error: AspenError): void {
    for (const link of [...this.#links]) link.abort(error);
  }
}

function cachedError(): AspenError {
  return interrupted("the page is in the back/forward cache");
}

/** Returns the error for a dial that a page event has interrupted. It does not count as a failure of the address. */
function interrupted(message: string): AspenError {
  return new AspenError("unavailable", message, { details: { isInterrupted: true } });
}
