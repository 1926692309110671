/**
 * The table of the methods that the client, namespaces and typed stores share. The methods that take a key reject every
 * unknown option.
 */
import {
  CALL_FIELDS,
  date,
  deletion,
  is,
  options,
  READ_CONSISTENCIES,
  READ_FALLBACKS,
  requestSignature,
  signature,
  STORE_METHODS,
  valueShapes,
  type Signature,
} from "@aspenjs/kv/internal";
import type { PutOptions } from "../convenience/short-forms.ts";
import { sync, passThrough } from "../methods/method-table.ts";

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

const typed = valueShapes(is.anything);

/** Whether the first argument of a call is a request object, as opposed to a key or prefix. */
export function isRequest(first: unknown): first is object {
  return is.isFields(first);
}

/** Returns the row of a method that takes either a key, as in `get("a")`, or a request, as in `get({ key: "a" })`. */
function either<Count>(withKey: Signature<Count>, withRequest: Signature): Signature<Count> {
  return {
    parameterCount: withKey.parameterCount,
    check: (first, second, third, fourth) =>
      (isRequest(first) ? withRequest : withKey).check(first, second, third, fourth),
  };
}

export const VIEW_METHODS = {
  get: either(signature('get("key")', { key: is.string, options: getOptions }), STORE_METHODS.get),
  getMany: signature('getMany(["a", "b"])', { keys: is.listOf(is.string), options: getOptions }),
  getMulti: STORE_METHODS.getMulti,
  has: signature('has("key")', { key: is.string, options: only({}) }),
  ttl: signature('ttl("key")', { key: is.string, options: only({}) }),
  count: signature('count("prefix/")', { prefix: is.optional(is.string), options: only({}) }),
  scan: either(
    signature('scan("prefix/", { limit: 10 })', {
      prefix: is.optional(is.string),
      options: only({ limit: is.optional(is.count), reverse: is.optional(is.boolean) }),
    }),
    STORE_METHODS.scan,
  ),
  // A generator checks its arguments itself, when its iteration begins.
  scanAll: sync(2),
  watch: either(
    signature('for await (const change of watch("prefix/")) …', {
      prefix: is.optional(is.string),
      options: only({ fromRevision: is.optional(is.number) }),
    }),
    STORE_METHODS.watch,
  ),
  mirror: passThrough(2),
  put: either(
    signature('put("key", value, { ttlMs: 60_000 }), or compareAndSwap("key", expected, value) for a condition', {
      key: is.string,
      value: is.present,
      options: putOptions,
    }),
    requestSignature('put("a", value) or put({ key: "a", value, ttlMs: 60_000 })', { request: typed.set }),
  ),
  putMulti: requestSignature('putMulti([{ key: "a", value }])', { pairs: is.listOf(typed.pair) }),
  touch: signature('touch("key", { ttlMs: 60_000 })', {
    key: is.string,
    options: only({ ttlMs: is.optional(is.number) }),
  }),
  update: signature('update("key", (count = 0) => count + 1)', {
    key: is.string,
    change: is.callback,
    options: withLifetime({}),
  }),
  compareAndSwap: either(
    signature('compareAndSwap("key", expectedOrUndefined, value, { ttlMs: 60_000 })', {
      key: is.string,
      expected: is.anything,
      value: is.present,
      options: putOptions,
    }),
    requestSignature('compareAndSwap({ key: "a", expected: { kind: "absent" }, value })', {
      request: typed.compareAndSwap,
    }),
  ),
  compareAndDelete: requestSignature('compareAndDelete({ key: "a", expected: { kind: "value", value } })', {
    request: typed.compareAndDelete,
  }),
  delete: either(
    signature('delete("key"), or deletePrefix("prefix/") for many keys', { key: is.string, options: only({}) }),
    requestSignature('delete("a") or delete({ key: "a" })', { request: deletion }),
  ),
  deletePrefix: signature('deletePrefix("prefix/")', {
    prefix: is.string,
    options: only({ all: is.optional(is.boolean) }),
  }),
};
