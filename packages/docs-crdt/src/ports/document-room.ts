/** Limits how much a replica stores. Deletions of existing values are always allowed, because they free space. */
export interface DocumentRoom {
  /** Rejects if a local write of this size does not fit. `isDeletion` is true if it consists only of deletions. */
  admitWrite(byteLength: number, isDeletion: boolean): Promise<void>;
  /** Throws if entries of this size from a peer do not fit. The synchronization is then retried later. */
  admitEntries(byteLength: number, peer: string): void;
}
