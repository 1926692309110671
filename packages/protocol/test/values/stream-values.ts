/** Random requests and events of the streams for watches and for the log. */
import { limits, type KeyChange, type LogRecord, type WatchFilter } from "@aspenjs/kv";
import { ERROR_CODES } from "@aspenjs/runtime/internal";
import * as fc from "fast-check";
import type { LogStreamEvent, LogStreamRequest } from "../../src/streams/log-stream.ts";
import type { WatchStreamEvent, WatchStreamRequest } from "../../src/streams/watch-stream.ts";
import { keyRange, keyValueEntry, logCommand } from "./command-values.ts";
import { clusterState } from "./message-values.ts";

const plain = { noNullPrototype: true } as const;
const number = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER });
const optionalNumber = fc.option(number, { nil: undefined });
const key = fc.string({ unit: "grapheme", minLength: 1, maxLength: 20 });

const filter: fc.Arbitrary<WatchFilter> = fc.oneof(
  keyRange,
  key.map((name) => ({ kind: "key" as const, key: name })),
);

export const watchStreamRequest: fc.Arbitrary<WatchStreamRequest> = fc.oneof(
  fc.record(
    {
      kind: fc.constant("open" as const),
      watchId: number,
      filter,
      fromRevision: optionalNumber,
      withPrevious: fc.boolean(),
    },
    plain,
  ),
  fc.record({ kind: fc.constant("close" as const), watchId: number }, plain),
);

const keyChange: fc.Arbitrary<KeyChange> = fc
  .record({ entry: keyValueEntry, previous: fc.option(keyValueEntry, { nil: undefined }), isPut: fc.boolean() }, plain)
  .map(({ entry, previous, isPut }) => {
    const before = previous === undefined ? {} : { previous: { ...previous, key: entry.key } };
    return isPut ? { kind: "put", entry, ...before } : { kind: "delete", key: entry.key, ...before };
  });

export const watchStreamEvent: fc.Arbitrary<WatchStreamEvent> = fc.oneof(
  fc.record({ kind: fc.constant("opened" as const), watchId: number, fromRevision: number }, plain),
  fc.record(
    {
      kind: fc.constant("changes" as const),
      watchId: number,
      revision: number,
      isLastPart: fc.boolean(),
      changes: fc.array(keyChange, { minLength: 1, maxLength: 4 }),
    },
    plain,
  ),
  fc.record(
    {
      kind: fc.constant("ended" as const),
      watchId: number,
      code: fc.constantFrom(...ERROR_CODES),
      message: fc.string({ unit: "grapheme", maxLength: 20 }),
      firstRevision: optionalNumber,
    },
    plain,
  ),
  fc.record({ kind: fc.constant("progress" as const), revision: fc.maxSafeNat() }, plain),
);

export const logStreamRequest: fc.Arbitrary<LogStreamRequest> = fc.record(
  {
    fromIndex: optionalNumber,
    keyPrefixes: fc.array(fc.string({ unit: "grapheme", maxLength: 6 }), { maxLength: limits.logKeyPrefixesMax }),
  },
  plain,
);

const head = fc.record({ index: number, term: fc.maxSafeNat() }, plain);
const command = fc.tuple(logCommand, fc.boolean()).map(([{ logTimeMs, session, action }, isPartial]) => {
  const rest = { kind: "command" as const, logTimeMs, action, isPartial };
  return session === undefined
    ? rest
    : { ...rest, write: { sessionId: session.sessionId, sequence: session.sequence } };
});
const membership = clusterState.map((state) => ({ kind: "membership" as const, membership: state.membership }));

const logRecord: fc.Arbitrary<LogRecord> = fc
  .tuple(head, fc.oneof(fc.constant({ kind: "blank" as const }), membership, command))
  .map(([place, rest]) => ({ ...place, ...rest }));

export const logStreamEvent: fc.Arbitrary<LogStreamEvent> = fc.oneof(
  fc.record({ kind: fc.constant("opened" as const), fromIndex: number }, plain),
  logRecord.map((record) => ({ kind: "record" as const, record })),
  fc.record(
    { kind: fc.constant("progress" as const), throughIndex: fc.maxSafeNat(), committedIndex: fc.maxSafeNat() },
    plain,
  ),
  fc.record(
    {
      kind: fc.constant("ended" as const),
      code: fc.constantFrom(...ERROR_CODES),
      message: fc.string({ unit: "grapheme", maxLength: 20 }),
      firstIndex: optionalNumber,
    },
    plain,
  ),
);
