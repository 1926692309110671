/**
 * Provides the session in which a client numbers its writes. The first write opens it through the log. The cluster ends
 * a session after an hour without writes, and the next write then opens another one.
 *
 * CS5  No write is begun in a session that may have ended for lack of use. If its first response were lost, the client
 *      could not tell whether the session had ended before or after the write, and so could not repeat it.
 */
import type { SessionReference } from "@aspenjs/protocol";
import { AspenError, type Clock, type Random } from "@aspenjs/runtime";
import { elapsedMs, now, type Moment } from "@aspenjs/store-kit/internal";
import type { PendingCall } from "../calls/pending-call.ts";
import type { RetryPolicy } from "../calls/retry-policy.ts";
import type { SharedCall } from "../connections/connection-gate.ts";
import { limits } from "../limits.ts";
import type { CallDriver } from "../sending/call-driver.ts";
import { SessionWindow, type OpenSession } from "./session-window.ts";

interface Opening extends SharedCall {
  /** Resolves when the session is open, or when opening it has failed. */
  readonly ended: Promise<void>;
}

type State =
  | { readonly kind: "none" }
  /**
   * The client no longer uses its session, which may or may not have ended. It is closed before another one is opened,
   * so that the cluster rejects a late duplicate of an abandoned write (CO3).
   */
  | { readonly kind: "left"; readonly reference: SessionReference }
  | ({ readonly kind: "opening" } & Opening)
  /** The cluster has seen the session in use at `usedAt` or later. The keeper last read the clock at `checkedAt`. */
  | { readonly kind: "open"; readonly session: OpenSession; usedAt: Moment; checkedAt: Moment };

/** After this time without writes a session is replaced. The rest of the hour allows for slow calls and drifting clocks. */
const IDLE_MS_MAX = 50 * 60_000;

/**
 * A session begins at a random number up to this one, because another client may have the same session id after a
 * rollback of the cluster (CS6 in SPEC.md). Much larger numbers would take four more bytes, and be slower in V8.
 */
const FIRST_SEQUENCE_MAX = 2 ** 30;

export class SessionKeeper {
  readonly #driver: CallDriver;
  readonly #clock: Clock;
  readonly #random: Random;
  #state: State = { kind: "none" };

  constructor(driver: CallDriver, clock: Clock, random: Random) {
    this.#driver = driver;
    this.#clock = clock;
    this.#random = random;
  }

  /** Returns the session for a new write, or `undefined` if the write has to `wait` for one. */
  current(): OpenSession | undefined {
    const state = this.#state;
    if (state.kind !== "open") return undefined;
    const { session } = state;
    if (!session.window.isEmpty) return session;
    // The session counts as used from before the write was sent, because a frozen process reads the response much
    // later.
    if (session.isUsed) state.usedAt = state.checkedAt;
    session.isUsed = false;
    state.checkedAt = now(this.#clock);
    if (elapsedMs(this.#clock, state.usedAt) < IDLE_MS_MAX) return session;
    this.leave();
    return undefined;
  }

  async wait(call: PendingCall): Promise<void> {
    const opening = this.#state.kind === "opening" ? this.#state : this.#open();
    call.blockedBy = opening;
    await opening.ended;
    call.blockedBy = undefined;
  }

  /** Forgets the session without closing it, because in a new cluster its id may belong to another client. */
  reset(): void {
    this.#state = { kind: "none" };
  }

  /** Notes that the cluster has ended this session. */
  forget(session: OpenSession): void {
    if (this.#state.kind === "open" && this.#state.session === session) this.#state = { kind: "none" };
  }

  /**
   * Stops using the session, and returns the reference for a `closeSession` request. Returns `undefined` if no session is
   * open or its window is full.
   */
  leave(): SessionReference | undefined {
    if (this.#state.kind !== "open") return undefined;
    const { sessionId, window } = this.#state.session;
    const sequence = window.take();
    if (sequence === undefined) return undefined;
    const reference = { sessionId, sequence, acknowledgedThrough: window.acknowledgedThrough };
    this.#state = { kind: "left", reference };
    return reference;
  }

  /** Opens one session for all waiting writes. If that fails, the writes that still wait open another. */
  #open(): Opening {
    const before = this.#state;
    const startedAt = now(this.#clock);
    let policy: RetryPolicy | undefined;
    const opened = this.#driver.run({ repeatability: "repeatable", isInternal: true }, async (call) => {
      policy = call.policy;
      if (before.kind === "left") {
        await this.#driver.request(call, "closeSession", () => ({ kind: "closeSession", session: before.reference }));
      }
      const sessionId = await this.#driver.request(call, "openSession", () => ({ kind: "openSession" }));
      const window = new SessionWindow(limits.callsInFlightMax, this.#random.below(FIRST_SEQUENCE_MAX));
      return { sessionId, window, waiting: [], isUsed: false };
    });
    const isWanted = (): boolean => this.#state.kind === "opening" && this.#state.ended === ended;
    const ended: Promise<void> = opened.then(
      (session) => {
        if (isWanted()) this.#state = { kind: "open", session, usedAt: startedAt, checkedAt: startedAt };
      },
      (error: unknown) => {
        if (isWanted()) this.#state = before;
        const hasTimedOut = error instanceof AspenError && error.details["deadlineMs"] !== undefined;
        if (!hasTimedOut) throw error;
      },
    );
    this.#state = {
      kind: "opening",
      ended,
      lastError: () => policy?.lastError,
      lastRefusal: () => policy?.lastRefusal,
    };
    return this.#state;
  }
}
