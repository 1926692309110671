import type { KeyValueStore } from "@aspenjs/kv";
import { assertKnownOptions, assertLeaseTtl, assertNoSurplus, wrongCall } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import { askingWrite } from "../environment/environment.ts";
import { environmentOf } from "../pipeline/keyspace.ts";
import type { Lease, LeaseOptions } from "./lease.ts";
import { elapsedMs, now, RenewedLease } from "./renewed-lease.ts";

const TTL_MS_DEFAULT = 10_000;
const GRANTS_MAX = 3;
const EXAMPLE = "lease({ ttlMs: 10_000 })";

/**
 * Grants a lease that renews itself. Closing the store's client revokes it.
 * @example
 * await using lease = await openLease(store, { ttlMs: 10_000 });
 * await store.write({ kind: "set", key: "workers/1", value, leaseId: lease.id });
 */
export async function openLease(store: KeyValueStore, options: LeaseOptions = {}): Promise<Lease> {
  assertNoSurplus<typeof openLease>("openLease", 2, arguments);
  assertKnownOptions(options, ["ttlMs", "deadlineMs", "signal"], EXAMPLE);
  const { ttlMs: givenMs = TTL_MS_DEFAULT, deadlineMs, signal } = options;
  if (typeof givenMs !== "number") throw wrongCall("options.ttlMs must be a number", EXAMPLE);
  const ttlMs = Math.ceil(givenMs);
  assertLeaseTtl(ttlMs);
  const { clock } = environmentOf(store);
  const start = clock.nowMs();
  for (let grants = 1; ; grants += 1) {
    throwIfAborted(signal);
    const calledAt = now(clock);
    const leftMs = deadlineMs === undefined ? undefined : Math.max(1, deadlineMs - (clock.nowMs() - start));
    // The caller's signal does not abort the grant, because only its response tells which lease must be revoked.
    const granting = grant(store, ttlMs, leftMs);
    const lease = await unlessAborted(granting, signal).catch((error: unknown) => {
      discard(granting);
      throw error;
    });
    // A grant that had to wait for a connection or an election has used up too much of its time to live, and is
    // repeated.
    const isFresh = elapsedMs(clock, calledAt) < ttlMs / 3;
    if (lease.isAlive && (isFresh || grants === GRANTS_MAX)) return lease;
    discard(granting);
    if (grants === GRANTS_MAX) {
      throw new AspenError(
        "timeout",
        `the cluster answers too slowly for a lease of ${ttlMs} ms; choose a longer ttlMs`,
      );
    }
  }
}

function grant(store: KeyValueStore, ttlMs: number, deadlineMs: number | undefined): Promise<RenewedLease> {
  const environment = environmentOf(store);
  const giveUp = new AbortController();
  const onSettled = environment.onClose(async (signal) => {
    signal.addEventListener("abort", () => giveUp.abort(signal.reason));
    await (await granting).end(new AspenError("shutting_down", "the client was closed", { retryable: false }));
  }, "leases");
  const calledAt = now(environment.clock);
  const granting = askingWrite(store, environment)(
    { kind: "leaseGrant", ttlMs },
    deadlineMs === undefined ? {} : { deadlineMs },
  ).then(
    ({ leaseId: id }) => new RenewedLease(store, { id, ttlMs, calledAt, giveUp: giveUp.signal, onSettled }),
    (error: unknown) => {
      onSettled();
      throw error;
    },
  );
  return granting;
}

/**
 * Revokes a lease that is not returned to the caller. A failure is ignored, because such a lease has no keys and
 * expires.
 */
function discard(granting: Promise<RenewedLease>): void {
  granting.then((lease) => lease.end(new AspenError("not_found", "the lease was not needed"))).catch(() => undefined);
}
