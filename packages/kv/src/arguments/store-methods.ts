/**
 * The tables of the store methods that take request objects. Every store and view checks its arguments with these rows.
 */
import type { GetStreamRequest, PutStreamRequest } from "../blobs/large-value-store.ts";
import type { GetLeaseRequest, ListLeasesRequest } from "../reads/lease-read.ts";
import {
  READ_CONSISTENCIES,
  READ_FALLBACKS,
  type GetMultiRequest,
  type GetRequest,
  type ReadOptions,
  type ScanRequest,
} from "../reads/read.ts";
import type { WatchRequest } from "../watches/watch.ts";
import {
  amount,
  command,
  exampleOfCommand,
  flag,
  LIFETIME_FIELDS,
  nullableAmount,
  nullableFlag,
  range,
  RANGES,
} from "./command-shapes.ts";
import {
  CONDITION,
  HISTORY,
  ignoredField,
  LIFETIME,
  NO_LIFETIME,
  PAGING,
  PREVIOUS,
  request,
  SELECTION,
  WAITING,
  type FieldShapes,
  type Topic,
} from "../compat/ignored-fields.ts";
import { NULLABLE_CALL_FIELDS, nullableOptions } from "../compat/null-options.ts";
import * as is from "./shapes.ts";
import { signature, wrongCall, type Signature } from "./signature.ts";

const ignoredOption = ignoredField(Object.keys(NULLABLE_CALL_FIELDS), [
  NO_LIFETIME,
  CONDITION,
  PREVIOUS,
  PAGING,
  HISTORY,
  SELECTION,
  WAITING,
]);
const CALL_NAMES = Object.keys(NULLABLE_CALL_FIELDS);

/** Returns the check for the options of a method without a request object. It also accepts `null`. */
export function callOptions(fields: Readonly<Record<string, is.Shape>> = {}, ...topics: readonly Topic[]): is.Shape {
  return nullableOptions(request({ ...NULLABLE_CALL_FIELDS, ...fields }, ...topics, NO_LIFETIME, CONDITION, WAITING));
}

export const TRANSFER_FIELDS = { onProgress: is.nullable(is.callback) };

/**
 * Builds the argument check for a method that takes a request and options. It refuses an option in the request, and a
 * request field in the options. A field that is in both is allowed, because the caller then passed one object twice.
 */
export function requestSignature(
  example: string | ((first: unknown) => string),
  parameter: Readonly<Record<string, is.Shape>>,
  moreOptions: Readonly<Record<string, is.Shape>> = {},
): Signature<2> {
  const assertTypes = signature(example, {
    ...parameter,
    options: nullableOptions(is.object({ ...NULLABLE_CALL_FIELDS, ...moreOptions })),
  }).check;
  const check: Signature["check"] = (first, second, third) => {
    assertTypes(first, second);
    const problem = misplacedField((first ?? NOTHING) as is.Fields, (second ?? NOTHING) as is.Fields, third);
    if (problem !== undefined) throw wrongCall(problem, typeof example === "string" ? example : example(first));
  };
  return { parameterCount: 2, check };
}

const NOTHING: is.Fields = {};

function misplacedField(given: is.Fields, call: is.Fields, third: unknown): string | undefined {
  if ((third ?? undefined) !== undefined) return "a call with a request takes its options as the second argument";
  if ((given["signal"] ?? given["deadlineMs"]) !== undefined) {
    const name = CALL_NAMES.find((field) => (given[field] ?? undefined) !== undefined && call[field] === undefined);
    if (name !== undefined) return `${name} belongs in the options, which are the second argument`;
  }
  for (const name in call) {
    if (name === "signal" || name === "deadlineMs" || call[name] === undefined || call[name] === given[name]) continue;
    const reason = ignoredOption(name, call);
    if (reason !== undefined) return is.unsupported("options", name, reason);
  }
  return undefined;
}

export const READ_FIELDS: FieldShapes<ReadOptions> = {
  consistency: is.optional(is.oneOf(READ_CONSISTENCIES)),
  fallback: is.optional(is.oneOf(READ_FALLBACKS)),
};
const GET_FIELDS = { ...READ_FIELDS, key: is.string, omitLargeValues: nullableFlag };
export const SCAN_FIELDS = {
  ...READ_FIELDS,
  range,
  reverse: flag,
  keysOnly: flag,
  continuation: is.optional(is.string),
};
export const SCAN_TOPICS = [SELECTION, PAGING, HISTORY];

const filter = is.tagged("kind", { key: request({ kind: is.anything, key: is.string }, SELECTION), ...RANGES });

export const source = is.where(
  "a Uint8Array, or an iterable or a stream of them",
  (value) => typeof value === "object" && value !== null && (Symbol.asyncIterator in value || Symbol.iterator in value),
);

function isBareSet(given: unknown): boolean {
  if (!is.isFields(given)) return false;
  for (const name in given) if (name !== "kind" && name !== "key" && name !== "value") return false;
  return given["kind"] === "set" && typeof given["key"] === "string" && given["value"] instanceof Uint8Array;
}

function isBareGet(given: unknown): boolean {
  if (!is.isFields(given)) return false;
  for (const name in given) if (name !== "key") return false;
  return typeof given["key"] === "string";
}

/**
 * Most calls are a `set` or `get` without options. `isBare` accepts those requests several times faster than the shapes
 * of the signature do.
 */
function skippedIf(isBare: (request: unknown) => boolean, { check }: Signature<2>): Signature<2> {
  return {
    parameterCount: 2,
    check: (given, call) => (call === undefined && isBare(given) ? undefined : check(given, call)),
  };
}

/** The methods of every `KeyValueStore`. */
export const STORE_METHODS = {
  write: skippedIf(isBareSet, requestSignature(exampleOfCommand, { command })),
  get: skippedIf(
    isBareGet,
    requestSignature('get({ key: "a" })', { request: request<GetRequest>(GET_FIELDS, SELECTION, HISTORY) }),
  ),
  getMulti: requestSignature('getMulti({ keys: ["a", "b"] })', {
    request: request<GetMultiRequest>(
      { ...READ_FIELDS, keys: is.listOf(is.string), omitLargeValues: nullableFlag },
      SELECTION,
      HISTORY,
    ),
  }),
  scan: requestSignature('scan({ range: { kind: "prefix", prefix: "a/" }, limit: 100 })', {
    request: request<ScanRequest>({ ...SCAN_FIELDS, limit: amount }, ...SCAN_TOPICS),
  }),
  watch: requestSignature('watch({ filter: { kind: "prefix", prefix: "a/" } }, { signal })', {
    request: request<WatchRequest>(
      { filter, fromRevision: amount, withPrevious: flag, progressEveryMs: amount },
      SELECTION,
      HISTORY,
      PREVIOUS,
    ),
  }),
  keepLeaseAlive: signature("keepLeaseAlive(leaseId)", { leaseId: is.number, options: callOptions() }),
  getLease: requestSignature("getLease({ leaseId })", {
    request: request<GetLeaseRequest>({ ...READ_FIELDS, leaseId: is.number, keysLimit: amount }),
  }),
  listLeases: requestSignature("listLeases({ limit: 100 })", {
    request: is.optional(request<ListLeasesRequest>({ ...READ_FIELDS, after: amount, limit: amount }, PAGING)),
  }),
};

/** The further methods of a `LargeValueStore`. */
export const LARGE_VALUE_METHODS = {
  putStream: requestSignature(
    'putStream({ key: "a", source: createReadStream(path) })',
    {
      request: request<PutStreamRequest>(
        { key: is.string, source, byteLength: nullableAmount, ...LIFETIME_FIELDS },
        LIFETIME,
        CONDITION,
      ),
    },
    TRANSFER_FIELDS,
  ),
  getStream: requestSignature(
    'getStream({ key: "a" })',
    {
      request: request<GetStreamRequest>(
        { ...GET_FIELDS, start: amount, end: nullableAmount },
        SELECTION,
        PAGING,
        HISTORY,
      ),
    },
    TRANSFER_FIELDS,
  ),
  readBlob: {
    ...signature("readBlob(entry.blob)", {
      blob: is.object({ hash: is.string, byteLength: is.count }),
      options: nullableOptions(is.object(NULLABLE_CALL_FIELDS)),
    }),
    span: false as const,
  },
  clusterTime: { ...signature("clusterTime()", { options: callOptions() }), span: false as const },
};
