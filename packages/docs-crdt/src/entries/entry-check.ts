/** Whether an entry may be part of a document. A function of the entry alone, so all replicas agree: DE2 of SPEC.md. */
import { isGrantGenuine } from "../grants/grant.ts";
import type { KeyId } from "../keys/key-id.ts";
import type { SignatureChecker } from "../keys/signature-checker.ts";
import { signedRow, type Entry } from "./entry.ts";

export const US_PER_MS = 1_000;

/** Why an entry is refused. Replicas count each. */
export type EntryRefusal =
  /** These bytes are not an entry. */
  | "malformed"
  /** The signature of the author or of the grant is wrong, or belongs to another document. */
  | "forged"
  /** The grant does not allow writing this key. */
  | "notGranted"
  /** The ticket of this copy covers other keys. */
  | "outOfScope"
  /** Written after the grant had expired. */
  | "expired"
  /** Written after the document had revoked the author. */
  | "revoked"
  /** Dated so far ahead that it would have to wait, and no room is left. */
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
