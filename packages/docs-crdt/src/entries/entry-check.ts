/**
 * Checks the signatures and the grant of an entry (DE2 of SPEC.md). The result depends on the entry alone, so all
 * replicas agree on it.
 */
import { isGrantGenuine } from "../grants/grant.ts";
import type { KeyId } from "../keys/key-id.ts";
import type { SignatureChecker } from "../keys/signature-checker.ts";
import { signedRow, type Entry } from "./entry.ts";

export const US_PER_MS = 1_000;

/** Why an entry from a peer is refused. A replica counts its refusals for each reason. */
export type EntryRefusal =
  /** These bytes are not an entry. */
  | "malformed"
  /** The signature of the author or of the grant is wrong, or belongs to another document. */
  | "forged"
  /** The grant does not allow writing this key. */
  | "notGranted"
  /** The entry's key is outside the prefixes that the ticket of this replica covers. */
  | "outOfScope"
  /** The entry is dated after its grant expired. */
  | "expired"
  /** The entry is dated after the cutoff of its author's revocation. */
  | "revoked"
  /** The entry is dated so far ahead that it would have to wait, and too many entries are waiting already. */
  | "tooFarAhead";

export function entryProblem(checker: SignatureChecker, document: KeyId, entry: Entry): EntryRefusal | undefined {
  const { author, key, timeUs, grant, signature } = entry;
  if (grant === undefined) {
    if (author !== document) return "notGranted";
  } else {
    if (grant.access !== "write" || !key.startsWith(grant.prefix)) return "notGranted";
    if (grant.expiresAtMs !== undefined && timeUs > grant.expiresAtMs * US_PER_MS) return "expired";
    if (!isGrantGenuine(checker, document, grant)) return "forged";
  }
  return checker.isValid(author, signedRow(document, entry), signature) ? undefined : "forged";
}
