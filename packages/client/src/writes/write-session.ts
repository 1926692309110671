/**
 * Makes every write take effect once, however often it is sent. Each write has one sequence number in a session of the
 * cluster. The state machine recognises a retried write by both, and answers it with the first result.
 *
 * The first write opens the session through the log. When the session has expired, the next write opens another one.
 *
 * CS1  A retried write keeps its session and number as long as an earlier try may still take effect.
 * CS2  A write gets a new number only after an answer that proves that no try of it took effect.
 * CS3  The number of a write is settled when its call ends, with or without an answer. If a copy of the write arrives later, the
 *      state machine refuses it.
 * CS4  When the session has expired and an earlier try may have taken effect, the outcome cannot be found out any more. The
 *      call fails with an unknown outcome, and the write is not repeated.
 */
import {
  AspenError,
  type CallOptions,
  type CommandResult,
  type Random,
  type WriteCommand,
  type WriteResult,
} from "@aspenjs/api";
import { writeRefusalError } from "@aspenjs/api/internal";
import { assert, unreachable } from "@aspenjs/runtime/internal";
import type { SessionReference } from "@aspenjs/protocol";
import type { CallDriver } from "../calls/call-driver.ts";
import type { PendingCall, SharedCall } from "../calls/pending-call.ts";
import type { RetryPolicy } from "../calls/retry-policy.ts";
import { limits } from "../limits.ts";
import { SessionWindow } from "./session-window.ts";

interface OpenSession {
  readonly kind: "open";
  readonly sessionId: number;
  readonly window: SessionWindow;
  /** Resumes the writes that wait until the window has room. */
  waiting: (() => void)[];
}

interface OpeningSession extends SharedCall {
  readonly kind: "opening";
  /** Resolves when the session is open, or when opening it has failed. */
  readonly ended: Promise<void>;
}

type SessionState = { readonly kind: "none" } | OpeningSession | OpenSession;

interface WriteNumber {
  readonly session: OpenSession;
  readonly sequence: number;
}

const NONE: SessionState = { kind: "none" };

export class WriteSession {
  readonly #driver: CallDriver;
  readonly #random: Random;
  #state: SessionState = NONE;

  constructor(driver: CallDriver, random: Random) {
    this.#driver = driver;
    this.#random = random;
  }

  write(command: WriteCommand, options: CallOptions | undefined): Promise<WriteResult> {
    return this.#driver.run({ ...options, repeatability: "repeatable" }, (call) => this.#write(call, command));
  }

  /** The reference for the request that closes the session. `undefined` when none is open. Later writes open another. */
  detach(): SessionReference | undefined {
    const state = this.#state;
    if (state.kind !== "open") return undefined;
    this.#state = NONE;
    const sequence = state.window.take();
    return sequence === undefined ? undefined : referenceOf({ session: state, sequence });
  }

  async #write(call: PendingCall, command: WriteCommand): Promise<WriteResult> {
    let number = this.#nextNumber(call) ?? (await this.#takeNumber(call));
    for (;;) {
      const { session, sequence } = number;
      const result = await this.#driver.request(call, "write", () => {
        return { kind: "write", session: referenceOf({ session, sequence }), command };
      });
      if (result.kind === "written") return result.result;
      number = await this.#afterRefusal(call, number, result);
    }
  }

  /** The number for the next try. @throws AspenError if the write must not be tried again */
  async #afterRefusal(
    call: PendingCall,
    number: WriteNumber,
    result: Exclude<CommandResult, { readonly kind: "written" }>,
  ): Promise<WriteNumber> {
    switch (result.kind) {
      case "sessionExpired":
        if (this.#state === number.session) this.#state = NONE;
        if (call.policy.mayHaveTakenEffect) throw outcomeUnknown();
        return this.#takeNumber(call);
      case "sequenceRefused":
        if (result.reason !== "tooFarAhead") throw unexpected(`refused as ${result.reason}`);
        await call.wait(call.policy.nextBackOffMs(this.#random));
        // Taking a new number settles this one, which may be the one that blocks the window.
        return call.policy.mayHaveTakenEffect ? number : this.#takeNumber(call);
      case "refused":
        throw writeRefusalError(result.reason);
      case "sessionOpened":
      case "sessionClosed":
      case "leasesTouched":
        throw unexpected(`answered with ${result.kind}`);
      default:
        return unreachable(result);
    }
  }

  /** `undefined` while no session is open, or its window is full. Settles the number that the call had before. */
  #nextNumber(call: PendingCall): WriteNumber | undefined {
    call.onEnd?.();
    call.onEnd = undefined;
    const session = this.#state;
    const sequence = session.kind === "open" ? session.window.take() : undefined;
    if (session.kind !== "open" || sequence === undefined) return undefined;
    call.onEnd = () => settle(session, sequence);
    return { session, sequence };
  }

  async #takeNumber(call: PendingCall): Promise<WriteNumber> {
    for (;;) {
      const number = this.#nextNumber(call);
      if (number !== undefined) return number;
      const state = this.#state;
      if (state.kind === "open") {
        await new Promise<void>((resolve) => state.waiting.push(resolve));
      } else {
        const opening = state.kind === "opening" ? state : this.#open();
        call.blockedBy = opening;
        await opening.ended;
        call.blockedBy = undefined;
      }
      call.assertPending();
    }
  }

  /** Opens one session for all waiting writes. If that fails, the writes that still wait open another. */
  #open(): OpeningSession {
    let policy: RetryPolicy | undefined;
    const opened = this.#driver.run({ repeatability: "repeatable", isInternal: true }, (call) => {
      policy = call.policy;
      return this.#driver.request(call, "openSession", () => ({ kind: "openSession" }));
    });
    const ended = opened.then(
      (sessionId) => {
        const window = new SessionWindow(limits.callsInFlightMax);
        this.#state = { kind: "open", sessionId, window, waiting: [] };
      },
      (error: unknown) => {
        this.#state = NONE;
        const hasTimedOut = error instanceof AspenError && error.details["deadlineMs"] !== undefined;
        if (!hasTimedOut) throw error;
      },
    );
    const opening: OpeningSession = {
      kind: "opening",
      ended,
      lastError: () => policy?.lastError,
      lastRefusal: () => policy?.lastRefusal,
    };
    this.#state = opening;
    return opening;
  }
}

function referenceOf({ session, sequence }: WriteNumber): SessionReference {
  const { acknowledgedThrough } = session.window;
  assert(sequence > acknowledgedThrough, "a write that is sent is not acknowledged yet");
  return { sessionId: session.sessionId, sequence, acknowledgedThrough };
}

function settle(session: OpenSession, sequence: number): void {
  const before = session.window.acknowledgedThrough;
  session.window.settle(sequence);
  if (session.window.acknowledgedThrough === before || session.waiting.length === 0) return;
  const { waiting } = session;
  session.waiting = [];
  for (const resume of waiting) resume();
}

function outcomeUnknown(): AspenError {
  return new AspenError("timeout", "the session expired before the write was answered: it may have taken effect", {
    details: { outcome: "unknown" },
    retryable: false,
  });
}

function unexpected(what: string): AspenError {
  return new AspenError("internal", `a write was ${what}`, { details: { outcome: "unknown" } });
}
