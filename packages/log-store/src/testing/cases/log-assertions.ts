import { deepEqual, equal, fail } from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import type { LogEntry, LogIndex, LogReadOutcome, LogStore, StorageOutcome } from "@aspenjs/ports";
import { AspenError, AssertionFailure } from "@aspenjs/runtime";
import { readWholeLog } from "../log-workload.ts";
import type { ModelLog } from "../model-log.ts";

/** Converts commands to plain bytes, so that a `Buffer` of the same content compares equal. */
function plain(entry: LogEntry): LogEntry {
  if (entry.payload.kind !== "command") return entry;
  return { ...entry, payload: { kind: "command", command: Uint8Array.from(entry.payload.command) } };
}

export function assertSameEntries(actual: readonly LogEntry[], expected: readonly LogEntry[]): void {
  equal(actual.length, expected.length);
  const wanted = expected.map(plain);
  // `deepEqual` would describe the difference byte by byte, which takes gigabytes for a large command.
  const wrong = actual.find((entry, position) => !isDeepStrictEqual(plain(entry), wanted[position]));
  if (wrong !== undefined) fail(`entry ${wrong.index} differs from the expected one`);
}

export function assertSameLog(store: LogStore, model: ModelLog): void {
  deepEqual(store.state, model.state);
  deepEqual(store.termRuns(), model.termRuns);
  assertSameEntries(readWholeLog(store), model.entries);
  assertSizes(store, model.entries);
  assertMemberships(store, model.entries);
}

/**
 * Checks the sizes that a store reports. Its encoding is its own choice, so each entry must only be larger than its
 * command, and the sizes must add up.
 */
function assertSizes(store: LogStore, entries: readonly LogEntry[]): void {
  if (store.byteLength === undefined) return;
  let byteLength = 0;
  for (const { index, payload } of entries) {
    const entryBytes = store.byteLength(index, index + 1);
    equal(entryBytes > (payload.kind === "command" ? payload.command.byteLength : 0), true, `size of entry ${index}`);
    byteLength += entryBytes;
  }
  equal(store.byteLength(0, store.state.last.index + 1), byteLength);
}

function assertMemberships(store: LogStore, entries: readonly LogEntry[]): void {
  if (store.membershipsAfter === undefined) return;
  const expected = entries.flatMap(({ term, index, payload }) =>
    payload.kind === "membership" ? [{ logId: { term, index }, membership: payload.membership }] : [],
  );
  deepEqual(store.membershipsAfter(0), expected);
  const last = expected.at(-1)?.logId.index ?? 0;
  deepEqual(store.membershipsAfter(last), []);
}

export async function assertDone(outcome: Promise<StorageOutcome>): Promise<void> {
  deepEqual(await outcome, { kind: "done" });
}

export function entriesOf(outcome: LogReadOutcome): readonly LogEntry[] {
  if (outcome.kind !== "entries") throw new Error(`expected entries, got ${outcome.kind}`);
  return outcome.entries;
}

export function assertIndexes(outcome: LogReadOutcome, expected: readonly LogIndex[]): void {
  deepEqual(
    entriesOf(outcome).map((entry) => entry.index),
    expected,
  );
}

export async function assertIntact(store: LogStore, entryCount: number): Promise<void> {
  deepEqual(await store.verify(), { kind: "intact", entryCount });
}

/** Asserts that an illegal call fails with `invalid_request` or an assertion, at once or through its promise, and changes nothing. */
export async function assertRefused(store: LogStore, call: () => unknown): Promise<void> {
  const before = store.state;
  let failure: unknown;
  try {
    await call();
  } catch (error) {
    failure = error;
  }
  const isRefusal = failure instanceof AssertionFailure || AspenError.isCode(failure, "invalid_request");
  equal(isRefusal, true, `expected a refusal, got ${String(failure)}`);
  deepEqual(store.state, before);
}
