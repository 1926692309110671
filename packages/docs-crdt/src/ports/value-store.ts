/** Takes the values that are too large for an entry. `BlobStore` of `@aspenjs/blobs` is one. */
export interface ValueStore {
  add(bytes: Uint8Array): Promise<{ readonly hash: string }>;
  /** Rejects with `not_found` for a value that has not been fetched yet. */
  read(hash: string): Promise<Uint8Array>;
  /** Whether the value is there, without reading it. */
  has?(hash: string): Promise<boolean>;
  /** Removes no value while the work runs, which adds values and then the entries that name them. */
  protect?<Result>(work: () => Promise<Result>): Promise<Result>;
}
