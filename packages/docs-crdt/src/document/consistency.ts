/**
 * Checks that the entries of a replica agree with the index rows that are derived from them. Most damage to a file
 * makes the two disagree.
 */
import { hexToBytes, joinBytes, textToBytes } from "@aspenjs/runtime/internal";
import { headBytes } from "../entries/entry-head.ts";
import { entryId, isValueId } from "../entries/entry-id.ts";
import { SetHash } from "../fingerprints/set-hash.ts";
import { isGrantGenuine } from "../grants/grant.ts";
import { keyBytes } from "../keys/key-id.ts";
import { SignatureChecker } from "../keys/signature-checker.ts";
import type { SortedStore } from "../ports/sorted-store.ts";
import { compareBytes, LAST } from "../rows/byte-order.ts";
import { NUMBER_BYTES, numberAt, Table } from "../rows/table.ts";
import { EntrySet } from "./entry-set.ts";
import { decodeMembership } from "./membership.ts";

/**
 * Reads the whole replica, and compares its entries with its indexes.
 * @returns a description of the first disagreement, or `undefined` if there is none
 * @throws AspenError `corrupt` for a row that cannot be read
 */
export function findInconsistency(store: SortedStore): string | undefined {
  return membershipProblem(store) ?? entriesProblem(store) ?? fingerprintsProblem(store);
}

function membershipProblem(store: SortedStore): string | undefined {
  const stored = new Table(store, "m").get(textToBytes("membership"));
  if (stored === undefined) return countRows(store, "m") === 0 ? undefined : "its keys are missing";
  const { document, owner, grants } = decodeMembership(stored);
  const checker = new SignatureChecker();
  const isGenuine = grants.every((grant) => isGrantGenuine(checker, document, grant));
  return isGenuine && (owner?.id ?? document) === document ? undefined : "its keys do not match its grants";
}

function entriesProblem(store: SortedStore): string | undefined {
  const set = new EntrySet(store);
  const counts = { e: 0, a: 0, d: 0, v: 0, h: 0 };
  const has = (table: keyof typeof counts, key: Uint8Array, value: Uint8Array = new Uint8Array(0)): boolean => {
    counts[table] += 1;
    const stored = new Table(store, table).get(key);
    return stored !== undefined && compareBytes(stored, value) === 0;
  };
  for (const { position, signed } of set.entriesAfter(0)) {
    const { entry, hash } = signed;
    const id = entryId(entry);
    const blob = entry.content.kind === "blob" ? hexToBytes(entry.content.hash) : undefined;
    const isWhole =
      has("e", id, headBytes({ hash, timeUs: entry.timeUs, position })) &&
      has("a", joinBytes([keyBytes(entry.author), id])) &&
      (isValueId(id) || has("d", id)) &&
      (blob === undefined || (has("v", id, blob) && has("h", joinBytes([blob, id]))));
    if (!isWhole) return `the entry for ${JSON.stringify(entry.key)} has changed`;
  }
  const isComplete = Object.entries(counts).every(([table, count]) => countRows(store, table) === count);
  return isComplete ? undefined : "entries are missing";
}

function fingerprintsProblem(store: SortedStore): string | undefined {
  const set = new EntrySet(store);
  const blocks = [...new Table(store, "b").rows()];
  let total = 0;
  for (const [order, { key, value }] of blocks.entries()) {
    const sum = SetHash.ofNothing();
    let count = 0;
    for (const { head } of set.headsIn({ from: key, before: blocks[order + 1]?.key ?? LAST })) {
      sum.add(SetHash.ofElement(head.hash));
      count += 1;
    }
    total += count;
    const isRight = count === numberAt(value, 0) && compareBytes(sum.bytes, value.subarray(NUMBER_BYTES)) === 0;
    if (!isRight) return "a fingerprint does not match its entries";
  }
  return total === countRows(store, "e") ? undefined : "fingerprints are missing";
}

function countRows(store: SortedStore, table: string): number {
  let count = 0;
  for (const _ of new Table(store, table).rows()) count += 1;
  return count;
}
