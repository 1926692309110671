import type { SharedDocument } from "@aspenjs/docs-crdt";
import type { KeyTransfer } from "@aspenjs/kv";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";

export interface TransferredDocument {
  readonly row: CatalogedDocument;
  readonly document: SharedDocument;
}

export type SkippedKeys = Pick<KeyTransfer, "localKeys" | "outrankedKeys" | "unfitKeys">;

/**
 * An export or an import of keys between the cluster and documents. Each call compares both sides again, so it is safe
 * at any time.
 */
export interface KeyComparison {
  readonly documents: readonly TransferredDocument[];
  /** The key prefixes under which the cluster's keys and the documents are compared. */
  readonly prefixes: readonly string[];
  /** Whether this key is among those that are exported or imported. */
  concerns(key: string): boolean;
  /**
   * Makes the cluster and the documents agree on these keys.
   * @returns keys that have to be looked at again, since another writer came first or content is missing
   */
  settle(keys: readonly string[]): Promise<readonly string[]>;
  /** Why the transfer of a large value makes no progress. */
  readonly problem: string | undefined;
  skippedOf(documentId: string): SkippedKeys;
  changedOf(documentId: string): number;
}

export function isBelow(prefixes: readonly string[], key: string): boolean {
  return prefixes.some((prefix) => key.startsWith(prefix));
}
