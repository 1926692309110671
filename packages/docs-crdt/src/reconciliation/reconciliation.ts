import { AspenError } from "@aspenjs/api";
import type { Replica } from "../document/replica.ts";
import { sharedPrefixes } from "../document/scope.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import { ALL_IDS } from "../entries/entry-id.ts";
import { limits } from "../limits.ts";
import { decodeMessage, encodeMessage, type SyncMessage } from "./message.ts";
import { OtherCopy } from "./other-copy.ts";
import { Reconciler } from "./reconciler.ts";

export interface ReconciliationReport {
  readonly roundTrips: number;
  readonly sentEntries: number;
  /** Entries that changed this copy. */
  readonly receivedEntries: number;
}

/** Sends a message to the other copy and returns its answer. */
export type Exchange = (message: SyncMessage) => Promise<SyncMessage>;

/**
 * Makes two copies equal.
 * @param hasNewsFirst whether the first message may have the newest entries, which the other copy probably lacks
 */
export async function reconcile(
  replica: Replica,
  prefixes: readonly string[],
  other: OtherCopy,
  exchange: Exchange,
  hasNewsFirst = true,
): Promise<ReconciliationReport> {
  const reconciler = new Reconciler(replica, prefixes, other);
  const { set } = replica;
  const { lastPosition } = set;
  const news = hasNewsFirst ? other.takeAllNews(prefixes, lastPosition) : [];
  let message: SyncMessage = { entries: news, parts: reconciler.opening };
  let [roundTrips, sentEntries, receivedEntries, idleRoundTrips] = [0, 0, 0, 0];
  while (message.entries.length > 0 || message.parts.length > 0) {
    const { accepted, reply } = reconciler.answer(await exchange(message), roundTrips === 0);
    await replica.flush();
    roundTrips += 1;
    sentEntries += message.entries.length;
    receivedEntries += accepted;
    idleRoundTrips = accepted === 0 && message.entries.length === 0 ? idleRoundTrips + 1 : 0;
    const isRepeating = sentEntries > 2 * set.fingerprints.summary(ALL_IDS).count + limits.repeatedEntriesMax;
    if (isRepeating || idleRoundTrips > limits.idleRoundTripsMax) {
      throw new AspenError("resource_exhausted", "the copies do not become equal: the peer repeats its requests");
    }
    message = reply;
  }
  other.noteEqual(lastPosition);
  return { roundTrips, sentEntries, receivedEntries };
}

export interface SynchronizationReport extends ReconciliationReport {
  /** In both directions. */
  readonly byteLength: number;
}

/** Makes two copies in this process equal, as far as both may have the keys. `DocumentSync` does it between peers. */
export async function synchronize(left: SharedDocument, right: SharedDocument): Promise<SynchronizationReport> {
  return await synchronizeAs(left, right, { left: left.author, right: right.author });
}

/** @param names by which the two know each other again */
export async function synchronizeAs(
  left: SharedDocument,
  right: SharedDocument,
  names: { readonly left: string; readonly right: string },
): Promise<SynchronizationReport> {
  if (left.id !== right.id) throw new AspenError("invalid_request", "these are copies of different documents");
  const prefixes = sharedPrefixes(left.replica.prefixes, right.replica.prefixes);
  const seenByRight = new OtherCopy(right.replica, names.left, right.room);
  const reconciler = new Reconciler(right.replica, prefixes, seenByRight);
  let byteLength = 0;
  const sent = (message: SyncMessage): SyncMessage => {
    const bytes = encodeMessage(message);
    byteLength += bytes.byteLength;
    return decodeMessage(bytes);
  };
  const { lastPosition } = right.replica.set;
  const report = await reconcile(
    left.replica,
    prefixes,
    new OtherCopy(left.replica, names.right, left.room),
    async (message) => {
      const { reply } = reconciler.answer(sent(message));
      await right.replica.flush();
      return sent(reply);
    },
  );
  seenByRight.noteEqual(lastPosition);
  return { ...report, byteLength };
}
