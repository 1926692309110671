/** Stores the values that are too large for an entry. `BlobStore` of `@aspenjs/blobs` implements it. */
export interface ValueStore {
  add(bytes: Uint8Array): Promise<{ readonly hash: string }>;
  /** Rejects with `not_found` for a value that has not been fetched yet. */
  read(hash: string): Promise<Uint8Array>;
  /** Checks whether the store has the value, without reading it. */
  has?(hash: string): Promise<boolean>;
  /**
   * Keeps garbage collection from removing any value while `work` adds values and then the entries that refer to them.
   */
  protect?<Result>(work: () => Promise<Result>): Promise<Result>;
}
