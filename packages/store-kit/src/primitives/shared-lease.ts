import type { KeyValueStore, LeaseId } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { outsideContext, sleep, throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import type { StoreEnvironment } from "../environment/environment.ts";
import type { Lease } from "../leases/lease.ts";
import { openLease } from "../leases/open-lease.ts";
import { environmentOf, setEnvironment } from "../pipeline/keyspace.ts";
import { AnySignal, type WaitOptions } from "./signals.ts";

interface Users {
  count: number;
  onNone?: () => void;
}

/**
 * The one lease that all keys of a `Coordination` are bound to. It is revoked when the `Coordination` or its client
 * closes.
 */
export class SharedLease {
  readonly ttlMs: number;
  readonly #store: KeyValueStore;
  readonly #closing: () => AbortSignal;
  readonly #users = new Map<LeaseId, Users>();
  #lease: Lease | undefined;
  #granting: Promise<Lease> | undefined;

  constructor(store: KeyValueStore, ttlMs: number, closing: () => AbortSignal) {
    this.ttlMs = ttlMs;
    this.#closing = closing;
    const write: KeyValueStore["write"] = async (command, options) => {
      if (command.kind === "leaseRevoke") await this.#untilUnused(command.leaseId);
      return store.write(command, options);
    };
    this.#store = setEnvironment({ ...store, write }, inBackground(environmentOf(store)));
  }

  /** Returns a live lease. The first call grants it, and so does the first call after it was lost. */
  async current({ signal }: WaitOptions = {}): Promise<Lease> {
    throwIfAborted(signal);
    throwIfAborted(this.#closing());
    if (this.#lease?.isAlive === true) return this.#lease;
    this.#granting ??= outsideContext(() => this.#grant()).finally(() => {
      this.#granting = undefined;
    });
    return unlessAborted(this.#granting, signal);
  }

  /**
   * Runs a write that binds keys to the lease. If the store rejects it because the lease has ended, which the next
   * renewal would find out only later, the write runs once more with a new lease.
   */
  async withLease<Value>(options: WaitOptions, write: (lease: Lease) => Promise<Value>): Promise<Value> {
    const lease = await this.current(options);
    try {
      return await write(lease);
    } catch (error) {
      if (!AspenError.isCode(error, "not_found")) throw error;
      void lease[Symbol.asyncDispose]();
      return write(await this.current(options));
    }
  }

  /**
   * Declares that work relies on the lease. Call the returned function once when the work has ended. Until then a lost
   * lease is not revoked, so the work has the last third of the time to live to stop before other processes take over.
   */
  retain({ id }: Lease): () => void {
    const users = this.#users.get(id) ?? { count: 0 };
    this.#users.set(id, users);
    users.count += 1;
    return () => {
      users.count -= 1;
      if (users.count > 0) return;
      if (this.#users.get(id) === users) this.#users.delete(id);
      users.onNone?.();
    };
  }

  async #grant(): Promise<Lease> {
    this.#lease = await openLease(this.#store, { ttlMs: this.ttlMs });
    return this.#lease;
  }

  async #untilUnused(leaseId: LeaseId): Promise<void> {
    const users = this.#users.get(leaseId);
    if (users === undefined) return;
    const waiting = new AnySignal(this.#closing());
    users.onNone = () => waiting.abort();
    await sleep(environmentOf(this.#store).clock, this.ttlMs / 3, waiting.signal);
    waiting.detach();
    this.#users.delete(leaseId);
  }
}

/**
 * Returns the environment with timers that do not keep the process alive. The lease outlasts the locks that use it, so
 * its renewals must not prevent an exit. While a lock is held, its watch keeps the process alive.
 */
function inBackground(environment: StoreEnvironment): StoreEnvironment {
  const { clock, retryClock, random } = environment;
  return {
    clock: clock.background ?? clock,
    retryClock: retryClock.background ?? retryClock,
    random,
    get epoch() {
      return environment.epoch;
    },
    get isClosed() {
      return environment.isClosed;
    },
    onClose: (cleanUp, phase) => environment.onClose(cleanUp, phase),
  };
}
