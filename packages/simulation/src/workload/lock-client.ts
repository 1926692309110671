import type { LeaseId, TransactionCommand } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { AspenClient } from "@aspenjs/client";
import { ignoreAspenErrors, type SimulatedClient } from "../cluster/simulated-client.ts";
import type { LeaseLoss, LockHolding } from "../observation/client-events.ts";

export interface LockClientOptions {
  readonly client: SimulatedClient;
  readonly random: SeededRandom;
  readonly locks: readonly string[];
  /** How much faster a leader's clock may run, in parts per million. A lease may end that much earlier. */
  readonly driftPpmMax: number;
  readonly nowUs: () => number;
  readonly onHolding: (holding: LockHolding) => void;
  readonly onLeaseLost: (loss: LeaseLoss) => void;
  readonly isStopping: () => boolean;
}

interface HeldLease {
  readonly leaseId: LeaseId;
  readonly ttlMs: number;
  /** The lease must not end before this time unless it is revoked: a full TTL after the last keep-alive was sent. */
  aliveUntilUs: number;
}

/** The prefix of the keys of all locks. Each such key is deleted when its lease ends. */
export const LOCK_PREFIX = "lock/";

const TTL_MS = [300, 1_000, 3_000];
const KEEP_ALIVES_MAX = 6;
const PAUSE_MS_MAX = 4_000;
const LOCKS_PER_CONNECTION_MAX = 5;
const MILLION = 1_000_000;

/**
 * A client that takes locks, which are keys that exist only while their lease does. It relies on a lock for one TTL
 * from when it sent the last keep-alive that was answered. If the client dies, it reports nothing to the checker, and
 * its lease must expire before another client can take the lock.
 */
export class LockClient {
  readonly #options: LockClientOptions;
  readonly #random: SeededRandom;
  isIdle = true;

  constructor(options: LockClientOptions) {
    this.#options = options;
    this.#random = options.random;
  }

  async run(): Promise<void> {
    const { client, isStopping } = this.#options;
    while (!isStopping()) {
      this.isIdle = false;
      await ignoreAspenErrors(async () => {
        const connected = await client.connect();
        for (let left = this.#random.below(LOCKS_PER_CONNECTION_MAX); left >= 0 && !isStopping(); left -= 1) {
          await ignoreAspenErrors(() => this.#takeLock(connected));
          await client.sleep(this.#random.below(PAUSE_MS_MAX));
        }
        await connected.close();
      });
      this.isIdle = true;
      await client.sleep(this.#random.below(PAUSE_MS_MAX));
    }
  }

  async #takeLock(connected: AspenClient): Promise<void> {
    const { store } = connected;
    const lease = await this.#grantLease(connected);
    const lock = this.#random.pick(this.#options.locks);
    const { succeeded } = await store.write(acquisition(lock, this.#options.client.name, lease.leaseId));
    if (succeeded) await this.#holdLock(connected, lease, lock);
    // Two of three leases are revoked. The others are left to expire.
    if (this.#random.below(3) > 0) await store.write({ kind: "leaseRevoke", leaseId: lease.leaseId });
  }

  async #grantLease({ store }: AspenClient): Promise<HeldLease> {
    const ttlMs = this.#random.pick(TTL_MS);
    const sentUs = this.#options.nowUs();
    const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs });
    return { leaseId, ttlMs, aliveUntilUs: this.#aliveUntilUs(sentUs, ttlMs) };
  }

  async #holdLock(connected: AspenClient, lease: HeldLease, lock: string): Promise<void> {
    const { client, nowUs, onHolding } = this.#options;
    const fromUs = nowUs();
    try {
      for (let left = this.#random.below(KEEP_ALIVES_MAX); left > 0 && nowUs() < lease.aliveUntilUs; left -= 1) {
        await client.sleep(this.#random.below(lease.ttlMs));
        await ignoreAspenErrors(() => this.#keepAlive(connected, lease));
      }
    } finally {
      const untilUs = Math.min(nowUs(), lease.aliveUntilUs);
      const holder = client.name;
      if (client.process.isAlive && untilUs > fromUs) {
        onHolding({ lock, holder, leaseId: lease.leaseId, fromUs, untilUs });
      }
    }
  }

  async #keepAlive({ store }: AspenClient, lease: HeldLease): Promise<void> {
    const { nowUs, onLeaseLost, client } = this.#options;
    const { leaseId, ttlMs } = lease;
    const sentUs = nowUs();
    try {
      await store.keepLeaseAlive(leaseId, { deadlineMs: ttlMs });
      lease.aliveUntilUs = this.#aliveUntilUs(sentUs, ttlMs);
    } catch (error) {
      if (AspenError.isCode(error, "not_found")) {
        onLeaseLost({ holder: client.name, leaseId, toldUs: nowUs(), aliveUntilUs: lease.aliveUntilUs });
      }
      throw error;
    }
  }

  #aliveUntilUs(sentUs: number, ttlMs: number): number {
    return sentUs + Math.floor((ttlMs * 1_000 * MILLION) / (MILLION + this.#options.driftPpmMax));
  }
}

function acquisition(lock: string, holder: string, leaseId: LeaseId): TransactionCommand {
  const value = new TextEncoder().encode(holder);
  return {
    kind: "transaction",
    compares: [{ target: "version", key: lock, operator: "=", number: 0 }],
    success: [{ kind: "set", key: lock, value, leaseId }],
    failure: [],
  };
}
