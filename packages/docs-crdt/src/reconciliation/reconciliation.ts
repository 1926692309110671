import { AspenError } from "@aspenjs/runtime";
import { assertDocument } from "../document/arguments.ts";
import { redateEntries } from "../document/redating.ts";
import { sharedPrefixes } from "../document/scope.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import { ALL_IDS } from "../entries/entry-id.ts";
import { limits } from "../limits.ts";
import { Differences } from "./differences.ts";
import { decodeMessage, encodeMessage, type SyncMessage } from "./message.ts";
import { RemoteProgress } from "./remote-progress.ts";
import { Reconciler } from "./reconciler.ts";

/** What two replicas have exchanged to become equal. */
export interface ReconciliationReport {
  readonly roundTrips: number;
  readonly sentEntries: number;
  /** How many received entries were new to this replica. */
  readonly receivedEntries: number;
  /** Why the replicas still differ, in one sentence for each reason. Absent if they are equal. */
  readonly heldBack?: readonly string[];
  /** How many of this replica's entries were dated in the future, and now have a corrected time. Absent if none. */
  readonly redatedEntries?: number;
}

/** Sends a message to the other replica and returns its response. */
export type Exchange = (message: SyncMessage) => Promise<SyncMessage>;

/** Runs work that needs the local replica, and keeps that replica open while it runs. */
export type Borrow = <Result>(work: () => Promise<Result>) => Promise<Result>;

interface ReconcileOptions {
  /** Whether the first message may have the newest entries, which the other replica probably lacks. Default: yes. */
  readonly hasNewsFirst?: boolean;
  /** Opens the local replica for each step. By default, the replica is assumed to stay open. */
  readonly borrow?: Borrow | undefined;
  /** Compares the two replicas directly, which saves a round trip if both are in this process. */
  readonly isEqual?: () => boolean;
}

/** Makes two replicas equal, or finds out in a second comparison which entries one side holds back (DX7). */
export async function reconcile(
  other: RemoteProgress,
  prefixes: readonly string[],
  exchange: Exchange,
  { hasNewsFirst = true, borrow = (work) => work(), isEqual }: ReconcileOptions = {},
): Promise<ReconciliationReport> {
  const totals = { roundTrips: 0, sentEntries: 0, receivedEntries: 0 };
  const comparison = { other, prefixes, exchange, borrow, totals };
  let redatedEntries = 0;
  const conclude = async (differences: Differences, position: number): Promise<readonly string[] | "again"> => {
    const { replica } = other;
    if (differences.isDelivered(replica)) other.noteEqual(position);
    if (redatedEntries > 0) return differences.describe(replica);
    const redate = (): number => redateEntries(replica, differences.heldThere(replica), differences.replacedUs);
    if (differences.heldThere(replica).length > 0) redatedEntries = await replica.inTurn(redate);
    if (redatedEntries === 0) return differences.describe(replica);
    await replica.flush();
    return "again";
  };
  for (;;) {
    const { position, isConfirmed } = await compareOrSend(comparison, hasNewsFirst);
    const differences = new Differences(position);
    if (!isConfirmed && isEqual?.() !== true) await compare(comparison, false, differences);
    const reasons = await borrow(() => conclude(differences, position));
    if (reasons === "again") continue;
    const heldBack = [...reasons, ...other.replica.own.heldBack];
    return { ...totals, ...(heldBack.length > 0 && { heldBack }), ...(redatedEntries > 0 && { redatedEntries }) };
  }
}

interface Comparison {
  readonly other: RemoteProgress;
  readonly prefixes: readonly string[];
  readonly exchange: Exchange;
  readonly borrow: Borrow;
  readonly totals: { roundTrips: number; sentEntries: number; receivedEntries: number };
  readonly isSendOnly?: boolean;
}

/**
 * Runs `compare`. If a browser's storage is full, it still sends the local changes before it throws, because the
 * browser may evict a full storage (DI5).
 */
async function compareOrSend(comparison: Comparison, hasNewsFirst: boolean): ReturnType<typeof compare> {
  try {
    return await compare(comparison, hasNewsFirst);
  } catch (error) {
    const isFull = comparison.other.replica.isShared && AspenError.isCode(error, "disk_full");
    if (isFull) await compare({ ...comparison, isSendOnly: true }, false);
    throw error;
  }
}

/**
 * Exchanges messages until neither side has anything to ask.
 * @returns the last local position at the start, and whether the final messages showed that all fingerprints match
 */
async function compare(
  { other, prefixes, exchange, borrow, totals, isSendOnly }: Comparison,
  hasNewsFirst: boolean,
  differences?: Differences,
): Promise<{ readonly position: number; readonly isConfirmed: boolean }> {
  const reconciler = (): Reconciler => new Reconciler(other.replica, prefixes, other, differences, isSendOnly);
  const begin = (): { readonly position: number; readonly first: SyncMessage } => {
    other.replica.admitDue();
    const { lastPosition } = other.replica.set;
    const entries = hasNewsFirst ? other.takeAllNews(prefixes, lastPosition) : [];
    return { position: lastPosition, first: { entries, parts: reconciler().opening } };
  };
  const { position, first } = await borrow(() => other.replica.inTurn(begin, { needsFingerprints: true }));
  let sentEntries = 0;
  let idleRoundTrips = 0;
  let isConfirmed = false;
  for (let message: SyncMessage = first; !isEmpty(message);) {
    const response = await exchange(message);
    const isFirst = message === first;
    const leftoverCount = other.leftovers?.count ?? 0;
    const { accepted, reply, isEqual, entryCount } = await borrow(async () => {
      const { replica } = other;
      const step = await replica.commit(() => reconciler().respond(response, isFirst));
      return { ...step, entryCount: replica.set.fingerprints.summary(ALL_IDS).count };
    });
    isConfirmed = isEqual || (isEmpty(response) && reconciler().isOpening(message.parts));
    totals.roundTrips += 1;
    totals.sentEntries += message.entries.length;
    totals.receivedEntries += accepted;
    sentEntries += message.entries.length;
    const isIdle = accepted === 0 && message.entries.length === 0 && (other.leftovers?.count ?? 0) <= leftoverCount;
    idleRoundTrips = isIdle ? idleRoundTrips + 1 : 0;
    if (sentEntries > 2 * entryCount + limits.repeatedEntriesMax || idleRoundTrips > limits.idleRoundTripsMax) {
      throw new AspenError("resource_exhausted", "the copies do not become equal: the peer repeats its requests");
    }
    message = reply;
  }
  return { position, isConfirmed };
}

function isEmpty({ entries, parts }: SyncMessage): boolean {
  return entries.length === 0 && parts.length === 0;
}

/** What {@link synchronize} has exchanged, with the number of bytes that it took. */
export interface SynchronizationReport extends ReconciliationReport {
  /** The bytes of all messages, in both directions together. */
  readonly byteLength: number;
}

/** Makes two replicas in this process equal in the keys that both may have. `DocumentSync` does so between peers. */
export async function synchronize(left: SharedDocument, right: SharedDocument): Promise<SynchronizationReport> {
  for (const document of [left, right]) assertDocument(document, "await synchronize(document, copy)");
  const names = { left: left.author, right: right.author };
  const report = await synchronizeAs(left, right, names);
  if (report.heldBack === undefined || left.replica.incoming.waitingCount === 0) return report;
  // Synchronize in the other direction too, because only the initiator can correct its future-dated entries.
  const { redatedEntries } = await synchronizeAs(right, left, { left: right.author, right: left.author });
  return redatedEntries === undefined ? report : await synchronizeAs(left, right, names);
}

/** @param names the names under which the two replicas remember each other for later synchronizations */
export async function synchronizeAs(
  left: SharedDocument,
  right: SharedDocument,
  names: { readonly left: string; readonly right: string },
): Promise<SynchronizationReport> {
  if (left.id !== right.id) throw new AspenError("invalid_request", "these are copies of different documents");
  const prefixes = sharedPrefixes(left.replica.prefixes, right.replica.prefixes);
  const seenByRight = new RemoteProgress(right.replica, names.left, right.room);
  const reconciler = new Reconciler(right.replica, prefixes, seenByRight);
  let byteLength = 0;
  const sent = (message: SyncMessage): SyncMessage => {
    const bytes = encodeMessage(message);
    byteLength += bytes.byteLength;
    return decodeMessage(bytes);
  };
  const { isShared, durablePosition, set } = right.replica;
  const lastPosition = isShared ? durablePosition : set.lastPosition;
  const exchange = async (message: SyncMessage): Promise<SyncMessage> => {
    const request = sent(message);
    const { reply } = await right.replica.commit(() => reconciler.respond(request));
    return sent(reply);
  };
  const report = await reconcile(new RemoteProgress(left.replica, names.right, left.room), prefixes, exchange, {
    isEqual: () => left.fingerprint === right.fingerprint,
  });
  if (report.heldBack === undefined) seenByRight.noteEqual(lastPosition);
  return { ...report, byteLength };
}
