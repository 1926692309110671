/**
 * Checks the arguments of the calls that take a key instead of a request object. Every unknown option is refused,
 * because these methods have never accepted any.
 */
import {
  READ_CONSISTENCIES,
  READ_FALLBACKS,
  type CallOptions,
  type KeyValueStore,
  type LeaseBinding,
  type ReadOptions,
} from "@aspenjs/kv";
import {
  is,
  assertLeaseBinding,
  CALL_FIELDS,
  computedLifetime,
  date,
  epochMsOf,
  options,
  signature,
  ttlUntil,
} from "@aspenjs/kv/internal";
import { environmentOf } from "../pipeline/keyspace.ts";
import type { GetOptions, PutOptions } from "./short-forms.ts";

const lease = is.where(
  "a lease or its id",
  (value) => typeof value === "number" || (is.isFields(value) && typeof value["id"] === "number"),
);
const LIFETIME_FIELDS = {
  ttlMs: is.optional(is.number),
  expiresAt: is.optional(date),
  lease: is.optional(lease),
  leaseId: is.optional(is.number),
};

const oneLifetime: is.Shape = (value) => {
  const { ttlMs, expiresAt, lease: held, leaseId, keepLifetime } = value as PutOptions;
  const given = [ttlMs, expiresAt, held, leaseId, keepLifetime || undefined].filter((field) => field !== undefined);
  return given.length <= 1 ? undefined : " must have at most one of ttlMs, expiresAt, lease, leaseId and keepLifetime";
};

function only(fields: Readonly<Record<string, is.Shape>>): is.Shape {
  return options(is.exactObject({ ...fields, ...CALL_FIELDS }));
}

function withLifetime(fields: Readonly<Record<string, is.Shape>>): is.Shape {
  return is.allOf(only({ ...LIFETIME_FIELDS, ...fields }), is.optional(oneLifetime));
}

const putOptions = withLifetime({ keepLifetime: is.optional(is.boolean) });
const getOptions = only({
  consistency: is.optional(is.oneOf(READ_CONSISTENCIES)),
  fallback: is.optional(is.oneOf(READ_FALLBACKS)),
});

export const CONVENIENCE_SIGNATURES = {
  get: signature('get("key")', { key: is.string, options: getOptions }),
  getMany: signature('getMany(["a", "b"])', { keys: is.listOf(is.string), options: getOptions }),
  has: signature('has("key")', { key: is.string, options: only({}) }),
  touch: signature('touch("key", { ttlMs: 60_000 })', {
    key: is.string,
    options: only({ ttlMs: is.optional(is.number) }),
  }),
  put: signature('put("key", value, { ttlMs: 60_000 }), or compareAndSwap("key", expected, value) for a condition', {
    key: is.string,
    value: is.present,
    options: putOptions,
  }),
  delete: signature('delete("key"), or deletePrefix("prefix/") for many keys', { key: is.string, options: only({}) }),
  count: signature('count("prefix/")', { prefix: is.optional(is.string), options: only({}) }),
  ttl: signature('ttl("key")', { key: is.string, options: only({}) }),
  deletePrefix: signature('deletePrefix("prefix/")', {
    prefix: is.string,
    options: only({ all: is.optional(is.boolean) }),
  }),
  compareAndSwap: signature('compareAndSwap("key", expectedOrUndefined, value, { ttlMs: 60_000 })', {
    key: is.string,
    expected: is.anything,
    value: is.present,
    options: putOptions,
  }),
  scan: signature('scan("prefix/", { limit: 10 })', {
    prefix: is.optional(is.string),
    options: only({ limit: is.optional(is.count), reverse: is.optional(is.boolean) }),
  }),
  watch: signature('for await (const change of watch("prefix/")) …', {
    prefix: is.optional(is.string),
    options: only({ fromRevision: is.optional(is.number) }),
  }),
  update: signature('update("key", (count = 0) => count + 1)', {
    key: is.string,
    change: is.callback,
    options: withLifetime({}),
  }),
};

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
