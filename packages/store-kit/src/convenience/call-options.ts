/** Converts the options of the convenience methods to the fields of a command and the options of a store. */
import type { CallOptions, KeyValueStore, LeaseBinding, ReadOptions } from "@aspenjs/kv";
import { assertLeaseBinding, computedLifetime, epochMsOf, ttlUntil } from "@aspenjs/kv/internal";
import { environmentOf } from "../pipeline/keyspace.ts";
import type { GetOptions, PutOptions } from "./short-forms.ts";

const NO_LIFETIME: LeaseBinding = {};

/** The fields of a command for the lifetime that the options name. @throws AspenError `invalid_request` */
export function lifetimeOf(store: KeyValueStore, given: PutOptions | undefined): LeaseBinding {
  if (given === undefined) return NO_LIFETIME;
  const { ttlMs, lease: held = given.leaseId, keepLifetime } = given;
  if (keepLifetime === true) return { keepLifetime };
  if (given.expiresAt !== undefined) {
    const expiresAt = epochMsOf("expiresAt", given.expiresAt);
    return store.clusterTime ? { expiresAt } : { ttlMs: ttlUntil(expiresAt, environmentOf(store).clock.wallMs()) };
  }
  const leased = held === undefined ? NO_LIFETIME : { leaseId: typeof held === "number" ? held : held.id };
  const lifetime = ttlMs === undefined ? leased : computedLifetime(ttlMs);
  assertLeaseBinding(lifetime);
  return lifetime;
}

/** Picks `deadlineMs` and `signal` from the options, because a store refuses other options instead of ignoring them. */
export function callOptionsOf(given: CallOptions | undefined): CallOptions | undefined {
  if (given === undefined) return undefined;
  const { deadlineMs, signal } = given;
  if (deadlineMs === undefined && signal === undefined) return undefined;
  return { ...(deadlineMs === undefined ? {} : { deadlineMs }), ...(signal === undefined ? {} : { signal }) };
}

export function readOptionsOf({ deadlineMs: _deadlineMs, signal: _signal, ...read }: GetOptions): ReadOptions {
  return read;
}
