/**
 * Client sessions: they make a retried write take effect once.
 *
 * The table is a function of the log: it sees log time and no clock. It is part of the state: of the checksum and of
 * every snapshot.
 *
 * Invariants
 * MS1  A write of an open session is applied at most once. Every retry gets the first result, or a refusal.
 * MS2  A sequence number that was used with one command is refused with another.
 * MS3  A sequence number that the client has acknowledged is refused: its result is dropped.
 * MS4  A sequence number more than `sessionWindowMax` beyond the acknowledged one is refused, and so is a new write of
 *      a client with too many unacknowledged bytes, or one that must follow a write whose result the session does not
 *      have. A refused write was not applied and may be retried.
 * MS5  A session ends when no command has used it for `sessionIdleMsMax` of log time. Beyond `sessionsMax` sessions, or
 *      beyond `sessionTableBytesMax` of results, the least recently used one ends; of several, the one opened first.
 *      From write level 1 on, the table holds more sessions (`sessionsMaxAt`).
 */
import type { CommandResult } from "@aspenjs/kv";
import { WRITE_LEVELS } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { SessionReference } from "@aspenjs/protocol";
import { sessionsMaxAt } from "../migrations/session-limit.ts";
import { stateMachineLimits, type SessionLimits } from "../limits.ts";
import { ResultWindow } from "./result-window.ts";
import { commandResultOf, keepResult, resultByteLength, storedResult, type SavedSession } from "./session-row.ts";

interface OpenSession {
  readonly sessionId: number;
  lastUsedMs: number;
  acknowledgedThrough: number;
  resultBytes: number;
  readonly results: ResultWindow;
}

/** Remembers the results of each client's latest writes, so that a retried write takes effect once. */
export class SessionTable {
  readonly #limits: SessionLimits;
  /** The open sessions, the least recently used first: every use moves its session to the end of the map. */
  readonly #sessions = new Map<number, OpenSession>();
  /** The most recently used session, which is at the end of `#sessions`. */
  #lastUsed: OpenSession | undefined;
  /**
   * A lower bound on `lastUsedMs` of all sessions. It lets `expire` skip looking for the map's first entry, which is
   * slow in a map whose entries are deleted and added all the time.
   */
  #oldestUseMs = Number.NEGATIVE_INFINITY;
  #resultBytes = 0;
  #changed = new Set<number>();

  constructor(saved: Iterable<SavedSession> = [], limits: SessionLimits = stateMachineLimits) {
    this.#limits = limits;
    const byLastUse = [...saved].sort(
      (left, right) => left.lastUsedMs - right.lastUsedMs || left.sessionId - right.sessionId,
    );
    for (const session of byLastUse) this.#restore(session);
  }

  get size(): number {
    return this.#sessions.size;
  }

  /** Ends the sessions that were idle for `sessionIdleMsMax` (MS5). Every command calls this first. */
  expire(logTimeMs: number): void {
    if (logTimeMs - this.#oldestUseMs < this.#limits.sessionIdleMsMax) return;
    for (const session of this.#sessions.values()) {
      this.#oldestUseMs = session.lastUsedMs;
      if (logTimeMs - session.lastUsedMs < this.#limits.sessionIdleMsMax) return;
      this.#remove(session);
    }
  }

  /**
   * Opens a session, and ends the least recently used ones if there are too many.
   * @param writeLevel the cluster's write level, which decides the limit on sessions
   */
  open(sessionId: number, logTimeMs: number, writeLevel: number = WRITE_LEVELS.first): void {
    assert(!this.#sessions.has(sessionId), "a log entry opens one session");
    const session = {
      sessionId,
      lastUsedMs: logTimeMs,
      acknowledgedThrough: 0,
      resultBytes: 0,
      results: new ResultWindow(),
    };
    this.#sessions.set(sessionId, session);
    this.#lastUsed = session;
    this.#changed.add(sessionId);
    const sessionsMax = sessionsMaxAt(writeLevel, this.#limits.sessionsMax);
    while (this.#sessions.size > sessionsMax) this.#remove(this.#leastRecentlyUsed(sessionId));
    this.#evict(sessionId);
  }

  has(sessionId: number): boolean {
    return this.#sessions.has(sessionId);
  }

  /** Ends a session, and returns whether it was open. */
  close(sessionId: number): boolean {
    const session = this.#sessions.get(sessionId);
    if (session !== undefined) this.#remove(session);
    return session !== undefined;
  }

  /**
   * Decides whether a write of a session is new.
   * @returns the response to a write that must not be applied: the first result for a retry, or a refusal. `undefined`
   * means that the caller applies the write and then calls `remember`.
   */
  settle(reference: SessionReference, digest: number, logTimeMs: number): CommandResult | undefined {
    const session = this.#sessions.get(reference.sessionId);
    if (session === undefined) return { kind: "sessionExpired" };
    this.#use(session, logTimeMs);
    this.#acknowledge(session, reference.acknowledgedThrough);
    const first = session.results.get(reference.sequence);
    if (first !== undefined) {
      if (first.digest !== digest) return { kind: "sequenceRefused", reason: "reused" };
      return commandResultOf(first);
    }
    if (reference.sequence <= session.acknowledgedThrough) return { kind: "sequenceRefused", reason: "acknowledged" };
    const isTooFarAhead =
      reference.after?.some((sequence) => session.results.get(sequence) === undefined) === true ||
      reference.sequence - session.acknowledgedThrough > this.#limits.sessionWindowMax ||
      session.resultBytes >= this.#limits.sessionResultBytesMax;
    return isTooFarAhead ? { kind: "sequenceRefused", reason: "tooFarAhead" } : undefined;
  }

  /** Keeps the result of a write for which `settle` has returned `undefined`. */
  remember({ sessionId, sequence }: SessionReference, digest: number, result: CommandResult): void {
    const session = this.#sessions.get(sessionId);
    assert(session !== undefined, "the session of a settled write is open");
    const first = keepResult(sequence, digest, result);
    const byteLength = resultByteLength(first);
    session.results.add(first);
    session.resultBytes += byteLength;
    this.#resultBytes += byteLength;
    this.#evict(sessionId);
  }

  saved(sessionId: number): SavedSession | undefined {
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return undefined;
    const { lastUsedMs, acknowledgedThrough } = session;
    return { sessionId, lastUsedMs, acknowledgedThrough, results: session.results.list().map(storedResult) };
  }

  sessionIds(): readonly number[] {
    return [...this.#sessions.keys()].sort((left, right) => left - right);
  }

  /** Ids of the sessions that were changed or ended since the last call, in ascending order. */
  takeChanges(): readonly number[] {
    const changed = [...this.#changed].sort((left, right) => left - right);
    this.#changed = new Set();
    return changed;
  }

  #restore(saved: SavedSession): void {
    assert(!this.#sessions.has(saved.sessionId), "a session is saved once");
    const results = new ResultWindow();
    for (const result of saved.results) results.add(result);
    const resultBytes = saved.results.reduce((sum, result) => sum + result.row.byteLength, 0);
    const { sessionId, lastUsedMs, acknowledgedThrough } = saved;
    this.#sessions.set(sessionId, { sessionId, lastUsedMs, acknowledgedThrough, resultBytes, results });
    this.#resultBytes += resultBytes;
  }

  #use(session: OpenSession, logTimeMs: number): void {
    session.lastUsedMs = logTimeMs;
    this.#changed.add(session.sessionId);
    // Clients send many writes in a row, which need not move their session again.
    if (session === this.#lastUsed) return;
    this.#sessions.delete(session.sessionId);
    this.#sessions.set(session.sessionId, session);
    this.#lastUsed = session;
  }

  #acknowledge(session: OpenSession, through: number): void {
    const from = session.acknowledgedThrough + 1;
    if (through < from) return;
    session.acknowledgedThrough = through;
    if (through - from < session.results.size) {
      for (let sequence = from; sequence <= through; sequence += 1) this.#forget(session, sequence);
    } else {
      for (const { sequence } of session.results.list()) if (sequence <= through) this.#forget(session, sequence);
    }
  }

  #forget(session: OpenSession, sequence: number): void {
    const kept = session.results.take(sequence);
    const byteLength = kept === undefined ? 0 : resultByteLength(kept);
    session.resultBytes -= byteLength;
    this.#resultBytes -= byteLength;
  }

  #evict(sessionInUse: number): void {
    while (this.#resultBytes > this.#limits.sessionTableBytesMax && this.#sessions.size > 1) {
      this.#remove(this.#leastRecentlyUsed(sessionInUse));
    }
  }

  /**
   * Returns the least recently used session other than `sessionInUse`. The lowest id breaks a tie, because the order of
   * the map is lost at a restart, and all replicas must choose the same session.
   */
  #leastRecentlyUsed(sessionInUse: number): OpenSession {
    let least: OpenSession | undefined;
    for (const session of this.#sessions.values()) {
      if (session.sessionId === sessionInUse) continue;
      if (least !== undefined && session.lastUsedMs > least.lastUsedMs) break;
      if (least === undefined || session.sessionId < least.sessionId) least = session;
    }
    assert(least !== undefined, "another session than the one in use is open");
    return least;
  }

  #remove(session: OpenSession): void {
    this.#sessions.delete(session.sessionId);
    if (session === this.#lastUsed) this.#lastUsed = undefined;
    this.#resultBytes -= session.resultBytes;
    this.#changed.add(session.sessionId);
  }
}
