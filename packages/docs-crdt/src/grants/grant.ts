/**
 * Grants are the permissions of authors, signed with the document's key. An author writes only the keys that a grant
 * covers, and only until it expires (DG1 of SPEC.md) or the author is revoked (DG2).
 */
import type { Cell, Row, RowReader } from "@aspenjs/codec";
import type { SigningKey } from "@aspenjs/protocol";
import { assertEndsInSeparator, SIGNATURE_BYTES } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { keyBytes, type KeyId } from "../keys/key-id.ts";
import type { SignatureChecker } from "../keys/signature-checker.ts";
import { limits } from "../limits.ts";

export const GRANT_ACCESSES = ["read", "write"] as const;
/** What a grant allows its holder to do. */
export type GrantAccess = (typeof GRANT_ACCESSES)[number];

/** Lets an author read, or read and write, the keys that start with a prefix. */
export interface Grant {
  readonly access: GrantAccess;
  readonly author: KeyId;
  /** The grant covers the keys that start with this prefix. The empty prefix covers all keys. */
  readonly prefix: string;
  /** When the grant expires, in milliseconds since 1970, or `undefined` if it never does. */
  readonly expiresAtMs: number | undefined;
  readonly signature: Uint8Array;
}

/** @throws AspenError `invalid_request` */
export function assertGrantPrefix(prefix: string): void {
  assertEndsInSeparator(prefix);
  const isValid = prefix.isWellFormed() && !prefix.includes("\0");
  if (isValid && utf8ByteLength(prefix) <= limits.grantPrefixBytesMax) return;
  const message = `the prefix of a grant is text of at most ${limits.grantPrefixBytesMax} bytes, without U+0000`;
  throw new AspenError("invalid_request", message);
}

export function issueGrant(document: SigningKey, terms: Omit<Grant, "signature">): Grant {
  return { ...terms, signature: document.sign(signedRow(document.id, terms)) };
}

export function copyGrant(grant: Grant): Grant {
  return { ...grant, signature: new Uint8Array(grant.signature) };
}

export function isGrantGenuine(checker: SignatureChecker, document: KeyId, grant: Grant): boolean {
  return checker.isValidAgain(document, signedRow(document, grant), grant.signature);
}

function signedRow(document: KeyId, { access, author, prefix, expiresAtMs }: Omit<Grant, "signature">): Row {
  return ["aspen document grant", keyBytes(document), access, keyBytes(author), prefix, expiresAtMs ?? null];
}

/** Encodes a grant as a cell of a row. The author is left out, because the enclosing row contains it. */
export function grantCell({ access, prefix, expiresAtMs, signature }: Grant): Cell {
  return [access, prefix, expiresAtMs ?? null, signature];
}

/** @throws DecodeError */
export function readGrant(row: RowReader, author: KeyId): Grant {
  const cells = row.row("grant");
  const access = cells.word("access", GRANT_ACCESSES);
  const prefix = cells.text("prefix", limits.grantPrefixBytesMax);
  const expiresAtMs = cells.optional((cell) => cell.integer("expiresAtMs"));
  const signature = cells.fixedBytes("signature", SIGNATURE_BYTES);
  cells.end();
  return { access, author, prefix, expiresAtMs, signature };
}
