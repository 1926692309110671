import type { CommandResult, KeyChange, KeyDeadline } from "@aspenjs/kv";
import { encodeChanges, type SavedChanges } from "../../src/history/change-row.ts";
import { encodeSessionResult, type SavedSession } from "../../src/sessions/session-row.ts";
import { membershipOf } from "../../src/testing/log-script.ts";

const RESULTS: readonly CommandResult[] = [
  { kind: "written", result: { kind: "setMulti", revision: 7 } },
  { kind: "written", result: { kind: "compare", outcome: "conflict", revision: 1, actual: undefined } },
  { kind: "sessionClosed" },
  { kind: "sequenceRefused", reason: "tooFarAhead" },
  { kind: "refused", reason: "leaseNotFound" },
  { kind: "written", result: { kind: "leaseGrant", revision: 7, leaseId: 300, ttlMs: 10_000 } },
  {
    kind: "written",
    result: {
      kind: "transaction",
      revision: 8,
      succeeded: true,
      results: [
        {
          kind: "get",
          entry: { key: "k", value: Uint8Array.of(1), createRevision: 8, modRevision: 8, version: 1, leaseId: 7 },
        },
        { kind: "set" },
        { kind: "delete", deletedCount: 1, previous: [] },
        { kind: "scan", entries: [], count: 3, isTruncated: false },
      ],
    },
  },
];

export const session: SavedSession = {
  sessionId: 300,
  lastUsedMs: 1_700_000_000_000,
  acknowledgedThrough: 1,
  results: RESULTS.map((result, position) => encodeSessionResult(position + 2, position * 70_000, result)),
};

export const membership = { logId: { term: 1, index: 1 }, membership: membershipOf([1, 2]) };

const before = { key: "b", value: Uint8Array.of(1, 2), createRevision: 5, modRevision: 5, version: 1, leaseId: 7 };

export const expiry = { ttlMs: 60_000, deadlineMs: 1_700_000_060_000 };

/** Five keys at revision 300. */
export const changes: readonly KeyChange[] = [
  { kind: "put", entry: { key: "a", value: Uint8Array.of(1), createRevision: 300, modRevision: 300, version: 1 } },
  {
    kind: "put",
    entry: { key: "b", value: new Uint8Array(), createRevision: 5, modRevision: 300, version: 2, leaseId: 70_000 },
    previous: before,
  },
  { kind: "delete", key: "c", previous: { ...before, key: "c" } },
  { kind: "delete", key: "d" },
  {
    kind: "put",
    entry: { key: "e", value: new Uint8Array(), createRevision: 300, modRevision: 300, version: 1, expiry },
  },
];

export const touches: readonly KeyDeadline[] = [
  { key: "f", deadlineMs: 1 },
  { key: "g", deadlineMs: expiry.deadlineMs },
];

export const savedChanges: readonly SavedChanges[] = [
  { revision: 299, logTimeMs: 1_699_999_999_000, content: encodeChanges([]) },
  { revision: 300, logTimeMs: 1_700_000_000_000, content: encodeChanges(changes) },
];
