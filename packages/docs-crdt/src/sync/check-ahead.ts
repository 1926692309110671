import { tryDecode } from "@aspenjs/codec/internal";
import type { Clock } from "@aspenjs/runtime";
import { equalBytes } from "@aspenjs/runtime/internal";
import type { Replica } from "../document/replica.ts";
import { entryId } from "../entries/entry-id.ts";
import { decodeEntry, signedRow } from "../entries/entry.ts";

/**
 * Verifies the signatures of a message in advance, off the main thread or a few at a time, and caches the results.
 * Verifying all at once in JavaScript would block the page, and the tabs that wait for its lock, for a large part of a
 * second. This decides nothing: `accept` still checks every entry, with the cached results.
 */
export async function checkAhead(
  { checker, membership, set }: Replica,
  entries: readonly Uint8Array[],
  clock: Pick<Clock, "defer">,
): Promise<void> {
  if (!checker.canCheckAhead) return;
  const unknown = entries.flatMap((bytes) => {
    const signed = tryDecode(decodeEntry, bytes);
    if (signed === undefined) return [];
    const { entry, hash } = signed;
    const known = set.headOf(entryId(entry));
    if (known !== undefined && equalBytes(known.hash, hash)) return [];
    return [{ signer: entry.author, row: signedRow(membership.document, entry), signature: entry.signature }];
  });
  await checker.checkAhead(unknown, clock);
}
