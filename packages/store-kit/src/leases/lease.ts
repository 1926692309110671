import type { CallOptions, LeaseId } from "@aspenjs/kv";

/** The time to live of a new lease. The deadline and the signal apply to the grant only. */
export interface LeaseOptions extends CallOptions {
  /** How long the lease outlives a process that has crashed or is cut off. Default 10,000, at least 100. */
  readonly ttlMs?: number;
}

/**
 * A lease that renews itself until it is revoked or lost. The keys that are bound to it are deleted when it ends. Like
 * a listening server, it keeps the process running until it is revoked or its client is closed.
 *
 * It is lost when the cluster reports that it has ended, or when two thirds of its time to live have passed since the
 * last successful renewal was sent. So the holder learns of the loss before the cluster lets the lease expire, unless
 * its process is paused. A lost lease never returns: ask for a new one.
 */
export interface Lease extends AsyncDisposable {
  readonly id: LeaseId;
  readonly ttlMs: number;
  /**
   * Aborts when the lease is lost or revoked. The reason is an `AspenError`: `timeout` if it could not be renewed,
   * `not_found` if it has ended or was revoked, and `shutting_down` if its client was closed.
   */
  readonly signal: AbortSignal;
  /** Reads the clocks on each access, so it is `false` after a long pause or a suspend even before any timer runs. */
  readonly isAlive: boolean;
  /**
   * Ends the lease and deletes its keys. May be repeated. During an outage the call fails with `timeout` after its
   * deadline (default 10,000), and the lease keeps trying until its client is closed. Disposing of the lease does the
   * same, but does not fail.
   */
  revoke(options?: CallOptions): Promise<void>;
}
