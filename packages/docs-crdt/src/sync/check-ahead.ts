import { tryDecode } from "@aspenjs/codec/internal";
import { equalBytes } from "@aspenjs/runtime/internal";
import type { Replica } from "../document/replica.ts";
import { entryId } from "../entries/entry-id.ts";
import { decodeEntry, signedRow } from "../entries/entry.ts";

/**
 * Has the browser check the signatures of a message off the main thread. In JavaScript they would hold up the page, and
 * the other tabs with it, for a large part of a second. It decides nothing: `accept` checks every entry as always.
 */
export async function checkAhead({ checker, membership, set }: Replica, entries: readonly Uint8Array[]): Promise<void> {
  if (!checker.canCheckAhead) return;
  await Promise.all(
    entries.map(async (bytes) => {
      const signed = tryDecode(decodeEntry, bytes);
      if (signed === undefined) return;
      const { entry, hash } = signed;
      const known = set.headOf(entryId(entry));
      if (known !== undefined && equalBytes(known.hash, hash)) return;
      await checker.checkAhead(entry.author, signedRow(membership.document, entry), entry.signature);
    }),
  );
}
