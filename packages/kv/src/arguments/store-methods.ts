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
import { request, type FieldShapes } from "./request-shape.ts";
import * as is from "./shapes.ts";
import { CALL_FIELDS, options, signature, wrongCall, type Signature } from "./signature.ts";

/** Returns the check for the options of a method without a request object. */
export function callOptions(fields: Readonly<Record<string, is.Shape>> = {}): is.Shape {
  return options(is.exactObject({ ...fields, ...CALL_FIELDS }));
}

export const TRANSFER_FIELDS = { onProgress: is.nullable(is.callback) };

/** Builds the argument check for a method that takes a request and options. */
export function requestSignature(
  example: string | ((first: unknown) => string),
  parameter: Readonly<Record<string, is.Shape>>,
  moreOptions: Readonly<Record<string, is.Shape>> = {},
): Signature<2> {
  const assertTypes = signature(example, { ...parameter, options: callOptions(moreOptions) }).check;
  const check: Signature["check"] = (first, second, third, fourth) => {
    const problem = misplacedArgument(first, third ?? fourth);
    if (problem !== undefined) throw wrongCall(problem, typeof example === "string" ? example : example(first));
    assertTypes(first, second);
  };
  return { parameterCount: 2, check };
}

function misplacedArgument(given: unknown, surplus: unknown): string | undefined {
  if ((surplus ?? undefined) !== undefined) return "a call with a request takes its options as the second argument";
  if (!is.isFields(given) || (given["signal"] ?? given["deadlineMs"]) === undefined) return undefined;
  return `${given["signal"] ? "signal" : "deadlineMs"} belongs in the options, which are the second argument`;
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
  omitLargeValues: nullableFlag,
  continuation: is.optional(is.string),
};

const filter = is.tagged("kind", { key: request({ kind: is.anything, key: is.string }), ...RANGES });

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
  get: skippedIf(isBareGet, requestSignature('get({ key: "a" })', { request: request<GetRequest>(GET_FIELDS) })),
  getMulti: requestSignature('getMulti({ keys: ["a", "b"] })', {
    request: request<GetMultiRequest>({ ...READ_FIELDS, keys: is.listOf(is.string), omitLargeValues: nullableFlag }),
  }),
  scan: requestSignature('scan({ range: { kind: "prefix", prefix: "a/" }, limit: 100 })', {
    request: request<ScanRequest>({ ...SCAN_FIELDS, limit: amount, logTimeMs: amount }),
  }),
  watch: requestSignature('watch({ filter: { kind: "prefix", prefix: "a/" } }, { signal })', {
    request: request<WatchRequest>({
      filter,
      fromRevision: amount,
      withPrevious: flag,
      omitExpiredValues: flag,
      progressEveryMs: amount,
      omitLargeValues: nullableFlag,
    }),
  }),
  keepLeaseAlive: signature("keepLeaseAlive(leaseId)", { leaseId: is.number, options: callOptions() }),
  getLease: requestSignature("getLease({ leaseId })", {
    request: request<GetLeaseRequest>({ ...READ_FIELDS, leaseId: is.number, keysLimit: amount }),
  }),
  listLeases: requestSignature("listLeases({ limit: 100 })", {
    request: is.optional(request<ListLeasesRequest>({ ...READ_FIELDS, after: amount, limit: amount })),
  }),
};

const hash = is.satisfying(
  "64 hexadecimal digits",
  (value) => typeof value === "string" && /^[0-9a-f]{64}$/.test(value),
);
/** The further fields of a tag, a listed blob and the status of a blob. */
const LISTED_BLOB = { fields: ["name", "keyCount", "state", "copies"], marks: [] };

/** The further methods of a `LargeValueStore`. */
export const LARGE_VALUE_METHODS = {
  putStream: requestSignature(
    'putStream({ key: "a", source: createReadStream(path) })',
    {
      request: request<PutStreamRequest>({ key: is.string, source, byteLength: nullableAmount, ...LIFETIME_FIELDS }),
    },
    TRANSFER_FIELDS,
  ),
  getStream: requestSignature(
    'getStream({ key: "a" })',
    {
      request: request<GetStreamRequest>({ ...GET_FIELDS, start: amount, end: nullableAmount }),
    },
    TRANSFER_FIELDS,
  ),
  readBlob: {
    ...signature("readBlob(entry.blob)", {
      blob: request({ hash, byteLength: is.count }, LISTED_BLOB),
      options: callOptions(),
    }),
    span: false as const,
  },
  clusterTime: { ...signature("clusterTime()", { options: callOptions() }), span: false as const },
};
